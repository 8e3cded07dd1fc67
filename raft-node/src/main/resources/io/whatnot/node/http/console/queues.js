// Arranges the answer of listLocks: which queue belongs to which lock, and which client waits for which.

/**
 * @typedef {{ path: string, scope?: string, mode?: string, slots?: string, pool?: string }} Target
 * @typedef {object} Lock a lease or a waiting request; the protocol's Blocker
 * @property {string} session
 * @property {string} sequence
 * @property {Target} target the first one that the list has found
 * @property {Target[]} [targets] all that the user may read; a blocker has none
 * @property {boolean} [mayEnd]
 * @property {boolean} [waiting]
 * @property {{ name?: string, user?: string }} [holder]
 * @property {string} [owner]
 * @property {string} [label]
 * @property {string} [since]
 * @property {'CACHING_CACHED' | 'CACHING_RECALLED'} [caching]
 *
 * @typedef {{ request: Lock, blockers?: Lock[], place: number }} Waiting `place` counts the requests for the same path or pool, from 1
 * @typedef {{ path: string, waiting: Waiting[] }} Queue
 * @typedef {{ held: Lock[], waiting: Waiting[] }} Locks
 *
 * @typedef {object} Branch a client that others wait for
 * @property {Lock} client one of its leases or requests
 * @property {Lock[]} blocking its leases and requests that block others
 * @property {Waiting} [waits] its own first waiting request
 * @property {Branch[]} branches the clients that wait for it, and block others
 * @property {Queue[]} queues the other requests that wait for it
 * @property {number} size the number of requests that wait for it, also indirectly
 * @property {Lock} [circle] for a root: the client in its own tree that it waits for
 */

/** @param {{ session: string, sequence: string }} lock */
export const id = ({ session, sequence }) => `${session}.${sequence}`;

/** @param {Pick<Lock, 'holder' | 'session'>} lock */
export const clientName = ({ holder, session }) => holder?.name || `session ${session}`;

/** @param {Pick<Lock, 'holder' | 'session' | 'owner' | 'caching'>} lock the owner of a cached lease only repeats its id */
export const who = (lock) => `${clientName(lock)}${lock.owner && !lock.caching ? `, ${lock.owner}` : ''}`;

/** @param {Lock} lock */
export const targetsOf = ({ target, targets }) => (targets?.length ? targets : [target]);

/** @param {Lock} lock */
export const pathsOf = (lock) => targetsOf(lock).map(({ path }) => path);

/** @param {Lock} lock */
const ownerOf = ({ session, owner = '' }) => `${session} ${owner}`;

/** @param {Lock} lock */
const lineOf = ({ target }) => (target.pool ? `pool ${target.pool}` : target.path);

/**
 * @template T
 * @param {T[]} items
 * @param {(item: T) => string} key
 * @returns {Map<string, T[]>}
 */
export const groupBy = (items, key) => {
  const groups = new Map();
  for (const item of items) {
    if (!groups.has(key(item))) groups.set(key(item), []);
    groups.get(key(item)).push(item);
  }
  return groups;
};

/**
 * Gives each request its place among those for the same path. The protocol's position also counts requests for other paths, so it has gaps in such a list.
 *
 * @param {Omit<Waiting, 'place'>[]} waiting in order of arrival
 * @returns {Waiting[]}
 */
export const numbered = (waiting) => {
  const lengths = new Map();
  return waiting.map((each) => {
    const line = lineOf(each.request);
    lengths.set(line, (lengths.get(line) ?? 0) + 1);
    return { ...each, place: lengths.get(line) };
  });
};

/**
 * The queue of each path or pool, longest first.
 *
 * @param {Waiting[]} waiting
 * @returns {Queue[]}
 */
export const queuesOf = (waiting) => [...groupBy(waiting, ({ request }) => lineOf(request)).values()]
  .map((queue) => ({ path: queue[0].request.target.pool ?? queue[0].request.target.path, waiting: queue }))
  .sort((a, b) => b.waiting.length - a.waiting.length || (a.path < b.path ? -1 : 1));

/**
 * Keeps the requests that contain a text or wait for a lock that does, and the locks that contain it. It also keeps the holders that block
 * those requests. If no holder blocks a request, it follows the first request ahead of it.
 *
 * @param {Locks} locks
 * @param {string} text
 * @returns {Locks}
 */
export const filtered = (locks, text) => {
  const wanted = text.trim().toLowerCase();
  if (!wanted) return locks;
  /** @param {Lock} lock */
  const matches = (lock) => [...pathsOf(lock), who(lock), lock.label, lock.holder?.user].some((part) => part?.toLowerCase().includes(wanted));
  const kept = new Set(locks.held.filter(matches).map(id));
  const found = locks.waiting.filter(({ request, blockers = [] }) => matches(request) || blockers.some((each) => !each.waiting && (matches(each) || kept.has(id(each)))));
  const requests = new Map(locks.waiting.map((each) => [id(each.request), each])), ahead = new Set(found);
  for (const { request, blockers = [] } of ahead) { // it also visits those that it adds
    kept.add(id(request));
    const holders = blockers.filter((each) => !each.waiting), first = holders.length ? undefined : blockers.map((each) => requests.get(id(each))).find(Boolean);
    holders.forEach((each) => kept.add(id(each)));
    if (first) ahead.add(first);
  }
  return { held: locks.held.filter((lock) => kept.has(id(lock))), waiting: locks.waiting.filter(({ request }) => kept.has(id(request))) };
};

/**
 * Puts each queue under one lock: the first that blocks it, or else the lock of the queue ahead of it.
 *
 * @param {Locks} locks
 * @returns {{ held: { lock: Lock, queues: Queue[], length: number }[], others: Queue[] }} `others` wait for no lock of the list
 */
export const arranged = ({ held, waiting }) => {
  const listed = new Set(held.map(id));
  /** @type {Map<string, string | undefined>} */
  const causes = new Map();
  for (const { request, blockers = [] } of waiting) {
    causes.set(id(request), blockers.map((each) => (listed.has(id(each)) ? id(each) : causes.get(id(each)))).find(Boolean));
  }
  const queues = groupBy(queuesOf(waiting), (queue) => queue.waiting.map(({ request }) => causes.get(id(request))).find(Boolean) ?? '');
  return {
    held: held
      .map((lock) => {
        const own = queues.get(id(lock)) ?? [];
        return { lock, queues: own, length: own.reduce((sum, queue) => sum + queue.waiting.length, 0) };
      })
      .sort((a, b) => b.length - a.length),
    others: queues.get('') ?? [],
  };
};

/**
 * Who waits for whom, as trees, largest first. Each request hangs on one blocker, so that no lines cross: the first holder,
 * or else a request for another path. Requests without a known blocker are left out.
 *
 * @param {Waiting[]} waiting in order of arrival
 * @returns {Branch[]}
 */
export const forest = (waiting) => {
  /** @type {Map<string, Lock>} */
  const causes = new Map();
  for (const { request, blockers = [] } of waiting) {
    const cause = blockers.find((each) => !each.waiting)
      ?? blockers.map((each) => (lineOf(each) === lineOf(request) ? causes.get(id(each)) : each)).find(Boolean)
      ?? blockers[0];
    if (cause) causes.set(id(request), cause);
  }
  const blocked = waiting.filter(({ request }) => causes.has(id(request)));
  /** @param {Waiting} each */
  const causeOf = ({ request }) => /** @type {Lock} */ (causes.get(id(request)));
  const behind = groupBy(blocked, (each) => ownerOf(causeOf(each)));
  const own = groupBy(blocked.filter((each) => ownerOf(each.request) !== ownerOf(causeOf(each))), ({ request }) => ownerOf(request));
  const placed = new Set();

  /** @type {(owner: string) => Branch} */
  const grow = (owner) => {
    placed.add(owner);
    const requests = behind.get(owner) ?? [], branches = [], leaves = [];
    for (const each of requests) {
      const waiter = ownerOf(each.request);
      if (!behind.has(waiter) || own.get(waiter)?.[0] !== each) leaves.push(each);
      else if (!placed.has(waiter)) branches.push(grow(waiter)); // otherwise it is the root of a circle
    }
    return {
      client: causeOf(requests[0]),
      blocking: [...new Map(requests.map((each) => [id(causeOf(each)), causeOf(each)])).values()],
      waits: own.get(owner)?.[0],
      branches: branches.sort((a, b) => b.size - a.size),
      queues: queuesOf(leaves),
      size: requests.length + branches.reduce((sum, branch) => sum + branch.size, 0),
    };
  };

  const roots = [];
  for (const start of behind.keys()) {
    if (placed.has(start)) continue;
    let owner = start;
    for (const passed = new Set(); own.has(owner) && !passed.has(owner);) {
      passed.add(owner);
      owner = ownerOf(causeOf((own.get(owner) ?? [])[0]));
    }
    const root = grow(owner);
    roots.push({ ...root, circle: root.waits && causeOf(root.waits) });
  }
  return roots.sort((a, b) => b.size - a.size);
};
