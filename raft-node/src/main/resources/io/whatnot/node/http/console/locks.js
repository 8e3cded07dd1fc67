import { html, useState } from './ui.js';
import { Refused, count, duration, link, read, runningTime, send } from './api.js';
import { Caching } from './caching.js';
import { Graph } from './graph.js';
import { Problem, usePoll } from './poll.js';
import { arranged, clientName, filtered, groupBy, id, numbered, pathsOf, who } from './queues.js';
import { Session } from './sessions.js';

/** What is held and waited for at a path, or also below it, asked for each second. */
export const useLocks = (namespace, path, scope, paused = false) => usePoll(async () => {
  const { result: { locks: { held = [], waiting = [], more = false, time = 0 } }, details } = await read('console/locks', { namespace, path, scope });
  const whole = (lock) => ({ ...lock, ...details[id(lock)], ...(lock.target.slots && { targets: [] }) });
  return { held: held.map(whole), waiting: numbered(waiting.map((each) => ({ ...each, request: whole(each.request) }))), more, time: runningTime(Number(time)) };
}, [namespace, path], { paused });

const slots = (number) => `${count(number)} ${Number(number) === 1 ? 'slot' : 'slots'}`;

export const lockKind = ({ target }) => {
  if (target.slots) return { sign: '▣', className: 'claim', title: `${slots(target.slots)} of a pool` };
  const shared = target.mode === 'MODE_SHARED' ? 'shared' : 'exclusive';
  return target.scope === 'SCOPE_PREFIX'
    ? { sign: '◆', className: 'prefix', title: `a lock on this element and everything below, ${shared}` }
    : { sign: '●', className: 'element', title: `a lock on this element, ${shared}` };
};

const age = (lock, time) => duration(time - Number(lock.since ?? 0));

/** The request may have been granted since the operator saw it. Beside 0.7: its leader may keep the cluster at level 14, which can't check that, so the page does. */
const cancel = async (request, namespace) => {
  const { session, sequence, target: { path } } = request;
  try {
    await send('revoke', { session, sequence, onlyWaiting: true });
  } catch (problem) {
    if (problem.code !== 'UNSUPPORTED') throw problem;
    const { locks: { waiting = [] } } = await read('listLocks', { namespace, path, scope: 'scope_element', consistency: 'linearizable' });
    if (!waiting.some((each) => id(each.request) === id(request))) throw new Refused(0, { message: 'The request no longer waits, so it was left alone.' });
    await send('revoke', { session, sequence });
  }
};

/** Nothing for a user who would be refused. */
const Revoke = ({ lock, namespace, confirm }) => lock.mayEnd && html`<button class="quiet" onClick=${() => confirm({
  title: lock.waiting ? 'Cancel this request?' : 'End this lock?',
  text: `${who(lock)} ${lock.waiting ? 'waits for' : 'holds'} ${pathsOf(lock).join(', ')}${lock.label ? ` (“${lock.label}”)` : ''}. The client is notified${lock.waiting ? '' : ', and waiting requests go on unless another holder blocks them'}.`,
  button: lock.waiting ? 'Cancel the request' : 'End the lock',
  action: () => (lock.waiting ? cancel(lock, namespace) : send('revoke', { session: lock.session, sequence: lock.sequence })),
})}>${lock.waiting ? 'Cancel' : 'End'}</button>`;

const because = (blockers, isLimited) => {
  if (blockers.length === 0) return isLimited ? 'of a lock or request that you may not read, or of a recovery' : 'other requests are first, or the cluster is recovering';
  const holders = blockers.filter((blocker) => !blocker.waiting), named = holders.length ? holders : blockers;
  const first = named.slice(0, 2).map((blocker) => `${who(blocker)} ${blocker.waiting ? 'waits before it for' : 'holds'} ${blocker.target.path}`);
  return first.join(', and ') + (named.length > 2 ? ', and others' : '');
};

/** The first `most` items, and a button for the others. */
const Folded = ({ items, most, show, what }) => {
  const [isOpen, setOpen] = useState(false);
  if (items.length <= most + 1) return items.map(show);
  return html`${items.slice(0, isOpen ? items.length : most).map(show)}
    <button class="quiet fold" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>${isOpen ? 'Show fewer' : `Show ${count(items.length - most)} more`} ${what}</button>`;
};

/** The requests for one path, in their order. */
const Queue = ({ queue: { path, waiting }, namespace, time, confirm, isLimited }) => html`<section class="queue">
  <h3><span class="path">${path}</span> <span class="quiet">${count(waiting.length)} waiting</span></h3>
  <${Folded} items=${waiting} most=${3} what="requests" show=${({ request, place, blockers = [] }) => html`<div class="request" key=${id(request)}>
    <span class="position" title=${`Place ${place} in the queue for ${path}`}>${place}</span>
    <div><strong>${who(request)}</strong> has waited for ${age(request, time)}${request.label && html` <span class="tag">${request.label}</span>`}
      <small>because ${because(blockers, isLimited)}</small></div>
    <${Revoke} lock=${request} namespace=${namespace} confirm=${confirm} />
  </div>`} /></section>`;

const Queues = ({ queues, ...rest }) => html`<${Folded} items=${queues} most=${3} what="queues"
  show=${(queue) => html`<${Queue} key=${`${queue.path} ${queue.waiting[0].request.target.pool}`} queue=${queue} ...${rest} />`} />`;

const Held = ({ lock, queues = [], namespace, time, confirm, ...rest }) => html`<article class="held">
  <header><span class=${`lock ${lockKind(lock).className}`} title=${lockKind(lock).title}>${lockKind(lock).sign}</span>
    <a href=${link('tree', namespace, lock.target.path)}><strong class="path">${lock.target.path}</strong></a>
    ${pathsOf(lock).length > 1 && html`<span class="tag" title=${pathsOf(lock).join(', ')}>and ${count(pathsOf(lock).length - 1)} more</span>`}
    <span>${who(lock)}</span>
    <span class="quiet" title=${lock.remaining ? `ends in ${duration(Number(lock.remaining))} unless the client extends it` : ''}>for ${age(lock, time)}</span>
    ${lock.target.slots && html`<span class="tag">${slots(lock.target.slots)}</span>`}
    <${Caching} lock=${lock} />
    ${lock.label && html`<span class="tag">${lock.label}</span>`}
    <${Revoke} lock=${lock} namespace=${namespace} confirm=${confirm} /></header>
  <${Queues} queues=${queues} namespace=${namespace} time=${time} confirm=${confirm} ...${rest} />
</article>`;

/** Each lock with its queues, longest first. Each request is listed once. */
const HeldList = ({ locks, ...rest }) => {
  const { held, others } = arranged(locks);
  return html`<${Folded} items=${held} most=${50} what="locks" show=${({ lock, queues }) => html`<${Held} key=${id(lock)} lock=${lock} queues=${queues} ...${rest} />`} />
    ${others.length > 0 && html`<article class="held"><header class="quiet">Waiting for no lock of this list</header><${Queues} queues=${others} ...${rest} /></article>`}`;
};

/** What holds or waits for a path. */
export const LockList = ({ path, ...rest }) => {
  const { value: locks, problem, retry } = useLocks(rest.namespace, path, 'scope_element');
  return html`<${Problem} what="Its locks can't be read" problem=${problem} retry=${retry} />
    ${locks && (locks.held.length + locks.waiting.length > 0
      ? html`<div><${HeldList} locks=${locks} time=${locks.time} ...${rest} /></div>`
      : !problem && html`<p class="quiet">${rest.isLimited ? 'No lock that you may read is on it.' : 'No lock is on it.'}</p>`)}`;
};

const POOLS_MAX = 20;

/** A semaphore pool: how much of it is claimed, by whom, and who is in line. */
const Pool = ({ path, held, waiting, paused, ...rest }) => {
  const { value, problem } = usePoll(() => read('describePool', { namespace: rest.namespace, path, limit: 1 }), [rest.namespace, path], { paused });
  const { size, used = 0, waiting: inLine = 0 } = value?.pool.pool ?? {};
  return html`<article class="pool">
    <header><strong class="path">${path}</strong>${size && html`<meter min="0" max=${size} value=${used} aria-hidden="true"></meter>
      <span>${count(used)} of ${slots(size)} claimed${inLine > 0 ? `, ${count(inLine)} waiting` : ''}</span>`}</header>
    <${Problem} what="The pool's size can't be read" problem=${problem} />
    <${Folded} items=${held} most=${5} what="claims" show=${(claim) => html`<${Held} key=${id(claim)} lock=${claim} ...${rest} />`} />
    ${waiting.length > 0 && html`<${Queue} queue=${{ path, waiting }} ...${rest} />`}
  </article>`;
};

/** The pools that somebody has claimed slots of, or waits for; those with the longest queues first. */
const Pools = ({ locks, ...rest }) => {
  const held = groupBy(locks.held, ({ target }) => target.pool), waiting = groupBy(locks.waiting, ({ request }) => request.target.pool);
  const pools = [...new Set([...held.keys(), ...waiting.keys()])].filter(Boolean)
    .map((path) => ({ path, held: held.get(path) ?? [], waiting: waiting.get(path) ?? [] }))
    .sort((a, b) => b.waiting.length - a.waiting.length || (a.path < b.path ? -1 : 1));
  return pools.length > 0 && html`<div class="card"><h2>Semaphore pools</h2>
    ${pools.slice(0, POOLS_MAX).map((pool) => html`<${Pool} key=${pool.path} ...${pool} ...${rest} />`)}
    ${pools.length > POOLS_MAX && html`<p class="quiet">and ${count(pools.length - POOLS_MAX)} more</p>`}</div>`;
};

const Clients = ({ locks, isLimited, confirm }) => {
  const [session, setSession] = useState(null);
  const sessions = new Map([...locks.held, ...locks.waiting.map(({ request }) => request)].map((lock) => [lock.session, clientName(lock)]));
  return html`<div class="card"><h2>Sessions</h2>
    <ul class="sessions">${[...sessions].map(([each, name]) => html`<li key=${each}><button class="quiet" aria-pressed=${each === session} onClick=${() => setSession(each === session ? null : each)}>${name}</button></li>`)}</ul>
    ${session && html`<${Session} key=${session} session=${session} isLimited=${isLimited} confirm=${confirm} />`}</div>`;
};

const Overview = ({ locks, paused, ...rest }) => {
  // Claims are shown with their pool.
  const plain = { held: locks.held.filter(({ target }) => !target.slots), waiting: locks.waiting.filter(({ request }) => !request.target.slots) };
  return html`<section class="columns wide">
    <div class="stack">
      ${plain.held.length + plain.waiting.length > 0 && html`<div class="card"><h2>Locks and their queues</h2><${HeldList} locks=${plain} ...${rest} /></div>`}
      <${Pools} locks=${locks} paused=${paused} ...${rest} />
    </div>
    <div class="stack"><${Graph} waiting=${locks.waiting} time=${rest.time} /><${Clients} locks=${locks} isLimited=${rest.isLimited} confirm=${rest.confirm} /></div>
  </section>`;
};

const LocksAt = ({ namespace, path, confirm, isLimited }) => {
  const [text, setText] = useState(''), [paused, setPaused] = useState(false);
  const { value: all, problem, retry } = useLocks(namespace, path, 'scope_prefix', paused), locks = all && filtered(all, text);
  const part = (kind) => `${text.trim() ? `${count(locks[kind].length)} of ` : ''}${count(all[kind].length)} ${kind}`;
  const nothing = () => (all.held.length + all.waiting.length > 0
    ? html`<p class="empty">No lock or request ${all.more ? 'of this incomplete list ' : ''}matches the filter.</p>`
    : html`<div class="empty"><h2>Nothing ${isLimited ? 'that you may read ' : ''}is locked in ${namespace}${path === '/' ? '' : ` at ${path}`}</h2>
      <p>Earlier waits are in the <a href=${link('timeline', namespace, path)}>timeline</a>.</p></div>`);
  return html`<header class="filters toolbar">
      <input type="search" placeholder="Path, client or label" aria-label="Path, client or label" value=${text} onInput=${(event) => setText(event.target.value)}
        onKeyDown=${(event) => { if (event.key === 'Enter' && text.startsWith('/')) window.location.hash = link('locks', namespace, text.replace(/(.)\/+$/, '$1')); }} />
      <div>${all && html`<strong>${part('held')}, ${part('waiting')}</strong>`}
        ${path !== '/' && html`<span>at <span class="path">${path}</span> · <a href=${link('locks', namespace)}>show all</a></span>`}
        ${all?.more && html`<span class="warn">There are more. Type a path and press Enter to see its locks.</span>`}
        ${paused && html`<span class="tag warn">paused</span>`}</div>
      <button onClick=${() => setPaused(!paused)}>${paused ? 'Continue' : 'Pause'}</button>
    </header>
    <${Problem} what=${all ? 'These locks may be out of date' : 'The locks can\'t be read'} problem=${problem} retry=${retry} />
    ${!all ? !problem && html`<p class="empty">Asking the node …</p>`
      : locks.held.length + locks.waiting.length === 0 ? nothing()
        : html`<${Overview} locks=${locks} paused=${paused} namespace=${namespace} time=${all.time} confirm=${confirm} isLimited=${isLimited} />`}`;
};

export const Locks = (props) => html`<${LocksAt} key=${props.path} ...${props} />`;
