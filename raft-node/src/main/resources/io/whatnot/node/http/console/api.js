// What the console asks nodes: docs/servers/monitoring.md, "The API".

let token = sessionStorage.getItem('token');

export class Refused extends Error {
  constructor(status, { code = 'INTERNAL', message = `the node answered ${status}`, oldestRevision = '0' }) {
    super(message);
    this.code = code;
    this.oldestRevision = oldestRevision;
  }
}

/** Whether the node would refuse the same request again. */
export const isFinal = (problem) => ['PERMISSION_DENIED', 'INVALID_ARGUMENT', 'INVALID_PATH', 'UNSUPPORTED'].includes(problem.code);

const headers = () => (token ? { Authorization: `Bearer ${token}` } : {});

const answer = async (response) => {
  const text = await response.text();
  const body = text.startsWith('{') ? JSON.parse(text) : {};
  if (!response.ok) throw new Refused(response.status, body);
  return body;
};

/** Without a limit, a node that hangs would leave the page with its last, healthy state. */
const READ_MILLIS_MAX = 10_000;

/** A read of the protocol, by its name and fields. */
export const read = async (name, fields = {}) =>
  answer(await fetch(`/api/v1/${name}?${new URLSearchParams(fields)}`, { headers: headers(), signal: AbortSignal.timeout(READ_MILLIS_MAX) }));

/** The node itself gives up after 10 s. */
const SEND_MILLIS_MAX = 12_000;

/** What changes something. */
export const send = async (name, body) =>
  answer(await fetch(`/api/v1/${name}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...headers() },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(SEND_MILLIS_MAX),
  }));

export const login = async (user, password) => {
  ({ token } = await send('login', { user, password }));
  sessionStorage.setItem('token', token);
};

export const logout = () => {
  token = null;
  sessionStorage.removeItem('token');
  localStorage.removeItem('namespace');
  window.history.replaceState(null, '', '#/cluster');
};

/** All pages of an element's children, one after the other; ends early if `wanted` says no. `isFolder` marks those that have children. */
export async function* pages(fields, wanted = () => true) {
  let view = '0', after = fields.path;
  for (let more = true; more && wanted();) {
    const { page, folders } = await read('console/browse', { ...fields, view, after });
    const parents = new Set(folders), elements = page.elements ?? [];
    yield elements.map((element) => ({ ...element, isFolder: parents.has(element.path) }));
    ({ more = false, view = '0' } = page);
    after = elements.at(-1)?.path ?? after;
  }
}

/** The frames of one watch. Throws when the node ends the watch or the connection is lost. */
export async function* frames(fields, signal) {
  const response = await fetch(`/api/v1/watch?${new URLSearchParams(fields)}`, { headers: headers(), signal });
  if (!response.ok) await answer(response);
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  try {
    for (let text = ''; ;) {
      const { done, value } = await reader.read();
      if (done) throw new Error('the connection was closed');
      const events = (text + value).split('\n\n');
      text = events.pop();
      for (const event of events) {
        const frame = JSON.parse(event.slice('data: '.length));
        if (frame.ended) throw new Refused(response.status, frame.ended.refused ?? {});
        yield frame;
      }
    }
  } finally {
    reader.cancel().catch(() => {}); // it has failed already
  }
}

/**
 * Calls `tell` with each frame of a watch, until the function that this returns is called. When the watch ends, it calls `ended` with the reason,
 * and begins a new watch unless the reason is final. A hidden page has no watch, because all tabs share six connections to a node.
 * That pause is no failure, so it does not call `ended`.
 */
export const watch = (fields, tell, ended) => {
  const stop = new AbortController();
  let attempt = new AbortController();
  document.addEventListener('visibilitychange', () => { if (document.hidden) attempt.abort(); }, { signal: stop.signal });
  (async () => {
    while (!stop.signal.aborted) {
      attempt = new AbortController();
      try {
        if (!document.hidden) for await (const frame of frames(fields, AbortSignal.any([stop.signal, attempt.signal]))) tell(frame);
      } catch (problem) {
        if (stop.signal.aborted) return;
        if (!attempt.signal.aborted) ended(problem);
        if (isFinal(problem)) return;
      }
      await new Promise((resolve) => { setTimeout(resolve, document.hidden ? 200 : 1000); });
    }
  })();
  return () => stop.abort();
};

let clock = { time: 0, seen: 0, runs: false };

/** The cluster time of now. An answer has only the `time` of the last entry of the log, which is old in a quiet cluster. */
export const runningTime = (time) => Math.max(time, clock.time + (clock.runs ? performance.now() - clock.seen : 0));

/** Sets the page's cluster clock by the leader's status. Without one it stops, as the cluster's own clock may. */
export const followClock = (leader) => {
  clock = { time: leader ? Number(leader.time ?? 0) : runningTime(0), seen: performance.now(), runs: !!leader };
};

/** Finds a text in another, whatever their case. */
export const indexOfText = (whole, part) => {
  const found = new RegExp(part.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&'), 'iu').exec(whole ?? '');
  return found && [found.index, found.index + found[0].length];
};

/** The address of a view within the console. */
export const link = (view, namespace = '', path = '/') =>
  `#/${view}/${encodeURIComponent(namespace)}${path === '/' ? '' : path.split('/').map(encodeURIComponent).join('/')}`;

export const parentOf = (path) => path.slice(0, Math.max(1, path.lastIndexOf('/')));

/** The paths above a path, from the root down. */
export const ancestorsOf = (path) => (path === '/' ? [] : [...ancestorsOf(parentOf(path)), parentOf(path)]);

/** Names the characters that take no room, or that turn the text around. */
export const visible = (text) =>
  text.replace(/[\u200B\u202A-\u202E\u2066-\u2069\uFEFF]/g, (c) => `⟨U+${c.charCodeAt(0).toString(16).toUpperCase()}⟩`);

/** The text of a value, or nothing if it is not text. */
export const textOf = ({ bytes = '' } = {}) => {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(Uint8Array.from(atob(bytes), (c) => c.charCodeAt(0)));
    return text.includes('\0') ? null : visible(text); // Kubernetes' protobuf is often valid UTF-8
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

const PREVIEW_MAX = 200;

/** A value in one line. */
export const preview = (value) => {
  if (!value?.bytes) return '';
  const text = textOf(value);
  return text === null ? size(atob(value.bytes).length) : text.slice(0, PREVIEW_MAX).replace(/\s*[\r\n]\s*/g, ' ');
};

export const count = (number) => Number(number ?? 0).toLocaleString('en');
