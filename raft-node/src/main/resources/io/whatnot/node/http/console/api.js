// What the console asks nodes: docs/monitoring.md, "The API".

let token = sessionStorage.getItem('token');

export class Refused extends Error {
  constructor(status, { code = 'INTERNAL', message = `the node answered ${status}` }) {
    super(message);
    this.code = code;
  }
}

const headers = () => (token ? { Authorization: `Bearer ${token}` } : {});

const answer = async (response) => {
  const text = await response.text();
  const body = text.startsWith('{') ? JSON.parse(text) : {};
  if (!response.ok) throw new Refused(response.status, body);
  return body;
};

/** A read of the protocol, by its name and fields. */
export const read = async (name, fields = {}) =>
  answer(await fetch(`/api/v1/${name}?${new URLSearchParams(fields)}`, { headers: headers() }));

/** What changes something. */
export const send = async (name, body) =>
  answer(await fetch(`/api/v1/${name}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...headers() },
    body: JSON.stringify(body),
  }));

export const login = async (user, password) => {
  ({ token } = await send('login', { user, password }));
  sessionStorage.setItem('token', token);
};

export const logout = () => {
  token = null;
  sessionStorage.removeItem('token');
};

/** All pages of a list, one after the other; ends early if `wanted` says no. */
export async function* pages(fields, wanted = () => true) {
  let view = '0', after = fields.path;
  for (let more = true; more && wanted();) {
    const { page } = await read('list', { ...fields, view, after });
    const elements = page.elements ?? [];
    yield elements;
    ({ more = false, view = '0' } = page);
    after = elements.at(-1)?.path;
  }
}

/**
 * Calls `tell` with each frame of a watch, until the function that this returns is called. When the connection is lost, or the node has forgotten what was missed, it
 * begins anew and calls `lost` before.
 */
export const watch = (fields, tell, lost = () => {}) => {
  const stop = new AbortController();
  const once = async () => {
    const response = await fetch(`/api/v1/watch?${new URLSearchParams(fields)}`, { headers: headers(), signal: stop.signal });
    if (!response.ok) await answer(response);
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let text = ''; ;) {
      const { done, value } = await reader.read();
      if (done) return;
      const events = (text + value).split('\n\n');
      text = events.pop();
      for (const event of events) tell(JSON.parse(event.slice('data: '.length)));
    }
  };
  (async () => {
    while (!stop.signal.aborted) {
      await once().catch((e) => { if (!stop.signal.aborted) console.info(`the watch starts again: ${e.message}`); });
      if (stop.signal.aborted) return;
      lost();
      await new Promise((resolve) => { setTimeout(resolve, 1000); });
    }
  })();
  return () => stop.abort();
};

/** The address of a view within the console. */
export const link = (view, namespace = '', path = '/') =>
  `#/${view}/${encodeURIComponent(namespace)}${path === '/' ? '' : path.split('/').map(encodeURIComponent).join('/')}`;

/** The text of a value, or nothing if it is not text. */
export const textOf = ({ bytes = '' } = {}) => {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(Uint8Array.from(atob(bytes), (c) => c.charCodeAt(0)));
  } catch {
    return null;
  }
};

/** 1 min 5 s, of milliseconds. */
export const duration = (millis) => {
  const seconds = Math.max(0, Math.round(millis / 1000));
  const units = [['d', 86400], ['h', 3600], ['min', 60], ['s', 1]];
  const first = units.findIndex(([, size]) => seconds >= size);
  if (first < 0) return '0 s';
  return units.slice(first, first + 2)
    .map(([unit, size], i) => [Math.floor((i ? seconds % units[first][1] : seconds) / size), unit])
    .filter(([count], i) => count || !i)
    .map((part) => part.join(' ')).join(' ');
};

/** 1.2 MB, of bytes. */
export const size = (bytes) => {
  const unit = Math.min(4, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${(bytes / 1000 ** unit).toFixed(unit && bytes / 1000 ** unit < 10 ? 1 : 0)} ${['B', 'kB', 'MB', 'GB', 'TB'][unit]}`;
};

export const count = (number) => Number(number ?? 0).toLocaleString('en');
