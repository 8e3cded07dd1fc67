import { html, useEffect, useState } from './preact.js';
import { count, duration, read, send } from './api.js';
import { Session } from './sessions.js';

/** What is held and waited for in a namespace, asked for each second. */
export const useLocks = (namespace) => {
  const [locks, set] = useState({ held: [], waiting: [], more: false, isLoading: true });
  useEffect(() => {
    let stopped = false;
    const load = () => {
      if (!document.hidden) {
        read('listLocks', { namespace, scope: 'scope_prefix' })
          .then(({ locks: { held = [], waiting = [], more = false } }) => { if (!stopped) set({ held, waiting, more }); }, () => {}); // the health says why
      }
    };
    load();
    const timer = setInterval(load, 1000);
    return () => { stopped = true; clearInterval(timer); };
  }, [namespace]);
  return locks;
};

const slots = (number) => `${count(number)} ${Number(number) === 1 ? 'slot' : 'slots'}`;

export const lockKind = ({ target }) => {
  if (target.slots) return { sign: '▣', className: 'claim', title: `${slots(target.slots)} of a pool` };
  const shared = target.mode === 'MODE_SHARED' ? 'shared' : 'exclusive';
  return target.scope === 'SCOPE_PREFIX'
    ? { sign: '◆', className: 'prefix', title: `a lock on this element and everything below, ${shared}` }
    : { sign: '●', className: 'element', title: `a lock on this element, ${shared}` };
};

const id = ({ session, sequence }) => `${session}.${sequence}`;
const who = ({ holder, session, owner }) => `${holder?.name || `session ${session}`}${owner ? `, ${owner}` : ''}`;
const since = (lock, time) => (lock.since && time ? duration(time - Number(lock.since)) : '–');

const revoke = (lock, confirm) => confirm({
  title: lock.waiting ? 'Cancel this request?' : 'End this lock?',
  text: `${who(lock)} ${lock.waiting ? 'waits for' : 'holds'} ${lock.target.path}${lock.label ? ` (“${lock.label}”)` : ''}. The client is notified${lock.waiting ? '' : ', and the next request in the queue gets the lock'}.`,
  button: lock.waiting ? 'Cancel the request' : 'End the lock',
  action: () => send('revoke', { session: lock.session, sequence: lock.sequence }),
});

const because = (blockers) => {
  if (blockers.length === 0) return 'other requests are first';
  const first = blockers.slice(0, 2).map((blocker) => `${who(blocker)} ${blocker.waiting ? 'waits before it for' : 'holds'} ${blocker.target.path}`);
  return first.join(', and ') + (blockers.length > 2 ? `, and ${blockers.length - 2} more` : '');
};

const Queue = ({ waiting, time, confirm }) => html`<ol class="queue">${waiting.map(({ request, position, blockers = [] }) => html`
  <li key=${id(request)}>
    <span class="position">${position}</span>
    <div><strong>${who(request)}</strong> waits for ${request.target.path} since ${since(request, time)}${request.label && html`, “${request.label}”`}
      <small>because ${because(blockers)}</small></div>
    <button class="quiet" onClick=${() => revoke(request, confirm)}>Cancel</button>
  </li>`)}</ol>`;

const behind = (lock, waiting) => waiting.filter(({ blockers = [] }) => blockers.some((blocker) => id(blocker) === id(lock)));

const Held = ({ lock, waiting, time, confirm }) => html`<article class="held">
  <header><span class=${`lock ${lockKind(lock).className}`} title=${lockKind(lock).title}>${lockKind(lock).sign}</span>
    <strong class="path">${lock.target.path}</strong>
    <span>${who(lock)}</span>
    <span class="quiet" title=${lock.remaining ? `ends in ${duration(Number(lock.remaining))} unless the client extends it` : ''}>since ${since(lock, time)}</span>
    ${lock.target.slots && html`<span class="tag">${slots(lock.target.slots)}</span>`}
    ${lock.label && html`<span class="tag">${lock.label}</span>`}
    <button class="quiet" onClick=${() => revoke(lock, confirm)}>End</button></header>
  ${waiting.length > 0 && html`<${Queue} waiting=${waiting} time=${time} confirm=${confirm} />`}
</article>`;

/** What holds or waits for a path. */
export const LockList = ({ locks, path, time, confirm }) => {
  const concerns = ({ target }) => target.path === path
    || (target.scope === 'SCOPE_PREFIX' && (target.path === '/' || path.startsWith(`${target.path}/`)));
  const held = locks.held.filter(concerns);
  if (held.length === 0) return html`<p class="quiet">No lock is on it.</p>`;
  return held.map((lock) => html`<${Held} key=${id(lock)} lock=${lock} waiting=${behind(lock, locks.waiting)} time=${time} confirm=${confirm} />`);
};

const POOLS_MAX = 20;
const CLAIMS_MAX = 100;

/** A semaphore pool: how much of it is claimed, by whom, and who is in line. */
const Pool = ({ namespace, path, time, confirm }) => {
  const [found, setFound] = useState(null);
  useEffect(() => {
    let stopped = false;
    const load = () => {
      if (!document.hidden) {
        read('describePool', { namespace, path, limit: CLAIMS_MAX }).then(({ pool }) => { if (!stopped) setFound(pool); }, () => {}); // the health says why
      }
    };
    load();
    const timer = setInterval(load, 1000);
    return () => { stopped = true; clearInterval(timer); };
  }, [namespace, path]);
  if (!found?.pool) return null;
  const { pool: { size, used = 0, claims = 0, waiting: inLine = 0 }, held = [], waiting = [] } = found;
  const left = claims - held.length + (inLine - waiting.length);
  return html`<article class="pool">
    <header><strong class="path">${path}</strong><meter min="0" max=${size} value=${used} aria-hidden="true"></meter>
      <span>${count(used)} of ${slots(size)} claimed${inLine > 0 ? `, ${count(inLine)} waiting` : ''}</span></header>
    ${held.map((claim) => html`<${Held} key=${id(claim)} lock=${claim} waiting=${[]} time=${time} confirm=${confirm} />`)}
    ${waiting.length > 0 && html`<${Queue} waiting=${waiting} time=${time} confirm=${confirm} />`}
    ${left > 0 && html`<p class="quiet">and ${count(left)} more</p>`}
  </article>`;
};

/** The pools that somebody has claimed slots of, or waits for; those with the longest queues first. */
const Pools = ({ locks, ...rest }) => {
  const queues = new Map(locks.held.filter(({ target }) => target.pool).map(({ target }) => [target.pool, 0]));
  locks.waiting.forEach(({ request: { target } }) => { if (target.pool) queues.set(target.pool, (queues.get(target.pool) ?? 0) + 1); });
  const pools = [...queues].sort(([a, first], [b, second]) => second - first || (a < b ? -1 : 1));
  return pools.length > 0 && html`<div class="card"><h2>Semaphore pools</h2>
    ${pools.slice(0, POOLS_MAX).map(([path]) => html`<${Pool} key=${path} path=${path} ...${rest} />`)}
    ${pools.length > POOLS_MAX && html`<p class="quiet">and ${count(pools.length - POOLS_MAX)} more</p>`}</div>`;
};

const NODES_MAX = 40;

/** Who waits for whom, as a picture: who holds something and waits for nobody is on the left. */
const Graph = ({ waiting }) => {
  const names = new Map(), edges = new Set();
  const key = (each) => `${each.session} ${each.owner ?? ''}`;
  waiting.forEach(({ request, blockers = [] }) => {
    names.set(key(request), who(request));
    blockers.forEach((blocker) => {
      names.set(key(blocker), who(blocker));
      if (key(blocker) !== key(request)) edges.add(`${key(request)}\n${key(blocker)}`);
    });
  });
  const arrows = [...edges].map((edge) => edge.split('\n')), columns = new Map([...names.keys()].map((each) => [each, 0]));
  for (let round = 0; round < columns.size; round++) { // A column further right than all it waits for; a circle ends with the rounds.
    arrows.forEach(([from, to]) => columns.set(from, Math.min(8, Math.max(columns.get(from), columns.get(to) + 1))));
  }
  const shown = [...names.keys()].sort((a, b) => columns.get(a) - columns.get(b)).slice(0, NODES_MAX), rows = [];
  const places = new Map(shown.map((each) => {
    const column = columns.get(each), row = rows[column] ?? 0;
    rows[column] = row + 1;
    return [each, [column * 220 + 8, row * 52 + 8]];
  }));
  const width = 220 * rows.length, height = 52 * Math.max(...rows.map((row) => row ?? 0)) + 16;
  return html`<div class="graph"><svg width=${width} height=${height} viewBox=${`0 0 ${width} ${height}`} role="img" aria-label="Who waits for whom">
    <defs><marker id="arrow" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto-start-reverse"><path d="M0 0L8 4L0 8z" /></marker></defs>
    ${arrows.filter(([from, to]) => places.has(from) && places.has(to)).map(([from, to]) => {
      const [fromX, fromY] = places.get(from), [toX, toY] = places.get(to), x = toX + 172;
      return html`<path key=${`${from} ${to}`} class="edge" d=${`M${fromX} ${fromY + 18}C${fromX - 24} ${fromY + 18} ${x + 24} ${toY + 18} ${x} ${toY + 18}`} marker-end="url(#arrow)" />`;
    })}
    ${shown.map((each) => {
      const [x, y] = places.get(each), name = names.get(each);
      return html`<g key=${each} transform=${`translate(${x} ${y})`} class=${columns.get(each) ? 'waits' : 'holds'}><title>${name}</title>
        <rect width="172" height="36" rx="8" /><text x="86" y="23">${name.length > 22 ? `${name.slice(0, 21)}…` : name}</text></g>`;
    })}
  </svg>${names.size > NODES_MAX && html`<p class="quiet">and ${names.size - NODES_MAX} more</p>`}</div>`;
};

export const Locks = ({ namespace, time, confirm }) => {
  const locks = useLocks(namespace), [session, setSession] = useState(null);
  const waiting = locks.waiting.filter(({ request }) => !request.target.slots); // who waits for slots is shown with the pool
  const sorted = locks.held.filter((lock) => !lock.target.slots).map((lock) => [lock, behind(lock, waiting)]).sort(([, a], [, b]) => b.length - a.length);
  const sessions = new Map([...locks.held, ...locks.waiting.map(({ request }) => request)].map((lock) => [lock.session, lock.holder?.name || `session ${lock.session}`]));
  if (locks.isLoading) return html`<p class="empty">Asking the node …</p>`;
  if (locks.held.length === 0) return html`<div class="empty"><h2>Nothing is locked in ${namespace}</h2><p>To see a lock here:</p><code>scripts/whatnot -n ${namespace} lock /job -- sleep 60</code></div>`;
  return html`
    ${locks.waiting.length > 0 && html`<section class="card"><h2>Who waits for whom</h2><${Graph} waiting=${locks.waiting} /></section>`}
    <section class="columns wide">
      <div class="stack">
        ${sorted.length > 0 && html`<div class="card"><h2>${count(sorted.length)}${locks.more ? ' and more' : ''} held, ${count(waiting.length)} waiting</h2>
          ${sorted.map(([lock, queue]) => html`<${Held} key=${`${id(lock)} ${lock.target.path}`} lock=${lock} waiting=${queue} time=${time} confirm=${confirm} />`)}</div>`}
        <${Pools} locks=${locks} namespace=${namespace} time=${time} confirm=${confirm} />
      </div>
      <div class="card"><h2>Sessions</h2>
        <ul class="sessions">${[...sessions].map(([each, name]) => html`<li key=${each}><button class="quiet" aria-pressed=${each === session} onClick=${() => setSession(each === session ? null : each)}>${name}</button></li>`)}</ul>
        ${session && html`<${Session} key=${session} session=${session} confirm=${confirm} />`}</div>
    </section>`;
};
