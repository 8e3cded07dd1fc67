import { html, useEffect, useMemo, useReducer, useRef, useState } from './ui.js';
import { ancestorsOf, count, duration, isFinal, link, pages, parentOf, preview, read, runningTime, size, textOf, visible, watch } from './api.js';
import { ImpliedParents } from './keys.js';
import { LockList, lockKind, useLocks } from './locks.js';
import { Problem, usePoll } from './poll.js';
import { clientName, groupBy, targetsOf } from './queues.js';
import { Matches } from './search.js';

const ROW = 28; // pixels, as in console.css

/** What is known of a namespace: which elements there are, and of those that were opened, which are below. */
class Elements {
  constructor() {
    this.children = new Map(); // By path: those right below, in order. Only of elements that were opened.
    this.elements = new Map();
    // A page of children can be older than an event that came before it. So this keeps, by the folder that is being read, the last event of each child.
    this.overtaking = new Map();
  }

  put(element) {
    const known = this.elements.get(element.path);
    this.elements.set(element.path, { ...known, ...element });
    const siblings = this.children.get(parentOf(element.path));
    if (!known && siblings && element.path !== '/') siblings.splice(place(siblings, element.path), 0, element.path);
  }

  /** Whether an element has children. The node says so for closed ones. */
  isFolder(path) {
    return this.children.get(path)?.length > 0 || (this.elements.get(path)?.isFolder ?? false);
  }

  mark(path, isFolder) {
    if (this.elements.has(path)) this.put({ path, isFolder });
  }

  remove(path) {
    this.elements.delete(path);
    this.children.delete(path);
    const siblings = this.children.get(parentOf(path)) ?? [], at = place(siblings, path);
    if (siblings[at] === path) siblings.splice(at, 1);
  }

  /**
   * Those that are shown, from the top down, with their depth. `locked` has the paths of locks and their ancestors, by their parents. One that
   * is no element has nothing to read, so it is always open.
   */
  rows(locked) {
    const rows = [];
    const add = (path, depth) => {
      rows.push([path, depth]);
      if ((path === '/' || this.elements.has(path)) && !this.children.has(path)) return;
      const own = this.children.get(path) ?? [], others = [...locked.get(path) ?? []].filter((child) => !this.elements.has(child));
      for (const child of others.length ? [...own, ...others].sort() : own) add(child, depth + 1);
    };
    add('/', 0);
    return rows;
  }
}

const nameOf = (path) => (path === '/' ? '/' : path.slice(path.lastIndexOf('/') + 1));

/** Where a path stands in a sorted list, or would. */
const place = (sorted, path) => {
  let low = 0, high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle] < path) low = middle + 1; else high = middle;
  }
  return low;
};

/**
 * The elements of a namespace, kept up to date, and how to open and close one of them. `starts` are the paths at which the user's rights begin:
 * the tree shows the way to them, although the node lists no element that the user may not read.
 */
const useElements = (namespace, holdsKeys, path, starts) => {
  const elements = useRef(new Elements()), timer = useRef(0), latest = useRef(null);
  const [version, changed] = useReducer((last) => last + 1, 0), [loading, setLoading] = useState(null);
  const [unread, setUnread] = useState(null), [stale, setStale] = useState(null), [attempt, setAttempt] = useState(0);
  const soon = () => { timer.current ||= requestAnimationFrame(() => { timer.current = 0; changed(); }); };
  const isOpen = (at) => elements.current.children.has(at);
  latest.current = path;
  useEffect(() => setUnread((last) => (last && isFinal(last.problem) ? null : last)), [path]); // the user has moved on from a refused path
  const open = async (at) => {
    const tree = elements.current, children = [], isWanted = () => tree === elements.current && tree.children.get(at) === children;
    if (isOpen(at)) return;
    const events = new Map();
    tree.children.set(at, children);
    tree.overtaking.set(at, events);
    starts.flatMap(ancestorsOf).filter((way) => way !== '/' && parentOf(way) === at).forEach((way) => tree.put({ path: way, isFolder: true }));
    setLoading(at);
    try {
      for await (const page of pages({ namespace, path: at, values: true }, isWanted)) {
        if (isWanted()) page.forEach((element) => { tree.put(element); events.get(element.path)?.(); });
        soon();
      }
      if (isWanted()) tree.mark(at, false); // its children say it from now on
      setUnread((last) => (last?.path === at ? null : last));
    } catch (problem) {
      if (isWanted()) close(at);
      setUnread({ path: at, problem });
    }
    if (tree.overtaking.get(at) === events) tree.overtaking.delete(at);
    setLoading(null);
  };
  const close = (at) => {
    elements.current.mark(at, elements.current.isFolder(at));
    [...elements.current.children.keys()].filter((below) => below === at || below.startsWith(at === '/' ? '/' : `${at}/`))
      .forEach((below) => {
        elements.current.children.get(below).forEach((child) => elements.current.elements.delete(child));
        elements.current.children.delete(below);
      });
    changed();
  };
  const openAll = async (paths) => {
    const tree = elements.current;
    for (const at of paths) if (tree === elements.current && (at === '/' || isOpen(parentOf(at)))) await open(at);
  };
  useEffect(() => {
    let hasBegun = false, parents = null;
    const begin = () => {
      const opened = [...elements.current.children.keys()];
      hasBegun = true;
      elements.current = new Elements();
      parents = holdsKeys ? new ImpliedParents(namespace, elements.current, soon) : null;
      setUnread(null);
      openAll([...ancestorsOf(latest.current), latest.current, ...opened]);
    };
    return watch({ namespace, recursive: true, changes: 'CHANGE_ADDED,CHANGE_EDITED,CHANGE_DELETED,CHANGE_PRUNED' }, ({ started, events }) => {
      if (started) { setStale(null); begin(); }
      for (const { path: at, change, value, version: edition, actor } of events?.events ?? []) {
        const apply = () => {
          if (change === 'CHANGE_ADDED') parents?.added(at);
          if (change === 'CHANGE_DELETED' && parents) parents.deleted(at);
          else if (change === 'CHANGE_DELETED' || change === 'CHANGE_PRUNED') elements.current.remove(at);
          else if (isOpen(parentOf(at)) || at === '/') elements.current.put({ path: at, value, version: edition, actor, modRevision: events.revision, at: Date.now() });
          else elements.current.mark(parentOf(at), true);
        };
        apply();
        elements.current.overtaking.get(parentOf(at))?.set(at, apply);
      }
      if (events) soon();
    }, (problem) => { setStale(problem); if (!hasBegun) begin(); });
  }, [namespace, holdsKeys, attempt, starts.join('\n')]);
  return {
    elements: elements.current, version, loading, unread, stale, isOpen,
    toggle: (at) => (isOpen(at) ? close(at) : open(at)),
    reveal: (at) => openAll(ancestorsOf(at)),
    retry: () => setAttempt(attempt + 1),
  };
};

/** The paths at which a user may begin to read in a namespace. */
const startsOf = ({ readable = [] }, namespace) => readable
  .filter(({ namespaces = '' }) => (namespaces.endsWith('*') ? namespace.startsWith(namespaces.slice(0, -1)) : namespaces === namespace))
  .map(({ path }) => path).sort();

/** Each lease and request once for each of its targets. */
const byTarget = (locks) => locks.flatMap((lock) => targetsOf(lock).map((target) => ({ ...lock, target })));

/** By path: its holders and requests, how many of them are below it, and which of its children lead to some. */
const marksOf = (locks) => {
  const held = byTarget(locks.held), waiting = byTarget(locks.waiting.map(({ request }) => request)), below = new Map(), ways = new Map();
  const add = ({ target: { path } }, kind) => ancestorsOf(path).forEach((above, depth, all) => {
    if (!below.has(above)) below.set(above, { held: 0, waiting: 0, isPartial: locks.more });
    below.get(above)[kind]++;
    ways.set(above, (ways.get(above) ?? new Set()).add(all[depth + 1] ?? path));
  });
  held.forEach((lock) => add(lock, 'held'));
  waiting.forEach((request) => add(request, 'waiting'));
  const pathOf = ({ target }) => target.path;
  return { held: groupBy(held, pathOf), waiting: groupBy(waiting, pathOf), below, ways, prefixes: held.filter(({ target }) => target.scope === 'SCOPE_PREFIX') };
};

const NAMES_SHOWN = 3;

const Holders = ({ locks }) => html`<span class=${`lock ${lockKind(locks[0]).className}`} title=${`${lockKind(locks[0]).title}: ${locks.map(clientName).join(', ')}`}>
  ${lockKind(locks[0]).sign} ${locks.slice(0, NAMES_SHOWN).map(clientName).join(', ')}${locks.length > NAMES_SHOWN ? ` and ${count(locks.length - NAMES_SHOWN)} more` : ''}</span>`;

const Below = ({ held, waiting, isPartial }) => html`<span class="lock below" title="Locks and waiting requests below this element">
  ○ ${isPartial ? 'at least ' : ''}${[held && `${count(held)} held`, waiting && `${count(waiting)} waiting`].filter(Boolean).join(', ')} below</span>`;

const Row = ({ path, depth, element, open, isLeaf, holders, requests, below, covered, selected, onSelect, onToggle }) => {
  const fresh = element?.at > Date.now() - 1500;
  return html`<div class=${`row ${selected ? 'selected' : ''} ${covered ? 'covered' : ''} ${fresh ? 'fresh' : ''}`} role="treeitem" aria-level=${depth + 1}
      aria-expanded=${isLeaf ? null : open} aria-selected=${selected} style=${{ paddingLeft: `${depth * 18 + 6}px` }} onClick=${onSelect} onDblClick=${onToggle}>
    ${isLeaf ? html`<span class="twist"></span>` : html`
      <button class="twist" tabindex="-1" aria-hidden="true" onClick=${(event) => { event.stopPropagation(); onToggle(); }}>${open ? '▾' : '▸'}</button>`}
    <span class=${`path ${element || path === '/' ? '' : 'quiet'}`} title=${element || path === '/' ? path : `${path} is not registered`}>${visible(nameOf(path))}</span>
    ${holders && html`<${Holders} locks=${holders} />`}
    ${requests && html`<span class="lock below">${count(requests.length)} waiting</span>`}
    ${below && !open && !isLeaf && html`<${Below} ...${below} />`}
    <span class="value">${preview(element?.value)}</span>
  </div>`;
};

const Value = ({ found, left, holdsKeys }) => {
  const shown = textOf(found.value);
  return found.path ? html`
      ${found.value?.bytes && html`<pre>${shown ?? `${size(atob(found.value.bytes).length)} of binary data:\n${[...atob(found.value.bytes)].slice(0, 64).map((c) => c.charCodeAt(0).toString(16).padStart(2, '0')).join(' ')}`}</pre>`}
      <dl>
        <dt>Version</dt><dd>${count(found.version)}</dd>
        ${!holdsKeys && html`<dt>Last changed by</dt><dd>${found.actor?.name ?? '–'}</dd>`}
        <dt>Revision</dt><dd>${found.modRevision}</dd>
        ${found.value?.contentType && html`<dt>Type</dt><dd>${found.value.contentType}</dd>`}
        ${found.ttl && html`<dt>${holdsKeys ? 'Ttl of its lease' : 'Ttl'}</dt><dd>${duration(Number(found.ttl))}</dd>`}
        ${left !== null && html`<dt>Expires in</dt><dd>${duration(left)}</dd>`}
        ${found.ephemeralSession && html`<dt>Ends with</dt><dd>session ${found.ephemeralSession}</dd>`}
      </dl>` : html`<p class="quiet">${holdsKeys ? 'No key has this path.' : 'This element is not registered.'}</p>`;
};

const Details = ({ namespace, holdsKeys, path, ...rest }) => {
  const { value, problem, retry } = usePoll(async () => {
    const { result, time, deadline } = await read('console/element', { namespace, path });
    return { element: result.found.element ?? {}, left: deadline ? deadline - runningTime(time) : null };
  }, [namespace, path]);
  return html`<aside class="card details" aria-live="off">
    <h2>${path}</h2>
    <p class="links"><a href=${link('locks', namespace, path)}>Locks here and below</a><a href=${link('timeline', namespace, path)}>Timeline of waits</a></p>
    <${Problem} what="The element can't be read" problem=${problem} retry=${retry} />
    ${value && html`<${Value} found=${value.element} left=${value.left} holdsKeys=${holdsKeys} /><${LockList} namespace=${namespace} path=${path} ...${rest} />`}
  </aside>`;
};

const covers = (lock, path) => lock.target.scope === 'SCOPE_PREFIX'
  && (lock.target.path === '/' || path === lock.target.path || path.startsWith(`${lock.target.path}/`));

export const Tree = ({ namespace, holdsKeys, path: asked, identity, isLimited, confirm }) => {
  const starts = isLimited ? startsOf(identity, namespace) : [], [hasChosen, setChosen] = useState(false);
  const path = asked === '/' && !hasChosen ? starts[0] ?? '/' : asked;
  const { elements, version, loading, unread, stale, isOpen, toggle, reveal, retry } = useElements(namespace, holdsKeys, path, starts);
  const allLocks = useLocks(namespace, '/', 'scope_prefix'), locks = allLocks.value ?? { held: [], waiting: [] };
  const marks = useMemo(() => marksOf(locks), [allLocks.value]), [text, setText] = useState(''), wanted = useRef(path);
  const rows = useMemo(() => elements.rows(marks.ways), [elements, version, marks]);
  const box = useRef(null), [top, setTop] = useState(0), [height, setHeight] = useState(600);
  const select = (at) => { setChosen(true); window.location.replace(link('tree', namespace, at)); };
  useEffect(() => {
    const sized = new ResizeObserver(([{ contentRect }]) => setHeight(contentRect.height));
    sized.observe(box.current);
    return () => sized.disconnect();
  }, []);
  useEffect(() => { wanted.current = path; }, [elements]); // a new watch reads all rows again
  useEffect(() => { // Scrolls to the element of a link or a search, when its row is there.
    const at = text ? -1 : rows.findIndex(([each]) => each === wanted.current);
    if (at < 0) return;
    wanted.current = null;
    if (at * ROW < box.current.scrollTop || (at + 1) * ROW > box.current.scrollTop + box.current.clientHeight) box.current.scrollTop = (at - 5) * ROW;
    setTop(box.current.scrollTop);
  }, [rows, text]);
  useEffect(() => {
    if (text || !isOpen('/') || rows.some(([each]) => each === path)) return;
    wanted.current = path;
    reveal(path);
  }, [path, text]);
  const search = (typed) => { wanted.current = path; setText(typed); };
  const move = (event) => {
    const at = rows.findIndex(([each]) => each === path), [current] = rows[at] ?? ['/'];
    const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: rows.length - 1, PageDown: at + 20, PageUp: at - 20 }[event.key];
    if (to !== undefined) {
      const next = Math.max(0, Math.min(rows.length - 1, to));
      select(rows[next][0]);
      if (next * ROW < box.current.scrollTop) box.current.scrollTop = next * ROW;
      if ((next + 1) * ROW > box.current.scrollTop + height) box.current.scrollTop = (next + 1) * ROW - height;
    } else if (event.key === 'ArrowRight' && !isOpen(current)) toggle(current);
    else if (event.key === 'ArrowLeft') { if (isOpen(current)) toggle(current); else select(parentOf(current)); }
    else if (event.key === 'Enter' || event.key === ' ') toggle(current);
    else return;
    event.preventDefault();
  };
  const first = Math.max(0, Math.floor(top / ROW) - 10);
  return html`
  <${Problem} what=${`The elements below ${unread?.path} can't be read`} problem=${unread?.problem} retry=${retry} />
  <${Problem} what="The tree does not show changes" problem=${stale} retry=${retry} />
  <${Problem} what="The tree does not show the current locks" problem=${allLocks.problem} retry=${allLocks.retry} />
  <section class="split">
    <div class="card tree">
      <header class="filters"><input type="search" placeholder="Search paths and values" aria-label="Search paths and values" value=${text} onInput=${(event) => search(event.target.value)} />
        ${text && html`<button onClick=${() => search('')}>Show in the tree</button>`}</header>
      ${text && html`<${Matches} key=${text} namespace=${namespace} text=${text} selected=${path} select=${select} />`}
      <div class="rows" hidden=${!!text} ref=${box} role="tree" aria-label=${`Elements of ${namespace}`} tabindex="0" onKeyDown=${move} onScroll=${(event) => setTop(event.target.scrollTop)}>
        <div class="all" style=${{ height: `${rows.length * ROW}px` }}>
          <div style=${{ transform: `translateY(${first * ROW}px)` }}>
            ${rows.slice(first, first + Math.ceil(height / ROW) + 20).map(([each, depth]) => html`<${Row} key=${each} path=${each} depth=${depth}
              element=${elements.elements.get(each)} open=${isOpen(each)} isLeaf=${each !== '/' && !elements.isFolder(each) && !(elements.elements.has(each) && marks.ways.has(each))}
              holders=${marks.held.get(each)} requests=${marks.waiting.get(each)} below=${marks.below.get(each)} covered=${marks.prefixes.some((lock) => covers(lock, each))}
              selected=${each === path} onSelect=${() => select(each)} onToggle=${() => toggle(each)} />`)}
          </div>
        </div>
      </div>
      <footer hidden=${!!text}>${count(rows.length)} shown${loading ? `, reading ${loading} …` : ''}${locks.more ? '; there are too many locks to mark them all' : ''}<span class="legend"><span class="lock element">● element</span> <span class="lock prefix">◆ all below</span></span></footer>
    </div>
    <${Details} key=${path} namespace=${namespace} holdsKeys=${holdsKeys} path=${path} isLimited=${isLimited} confirm=${confirm} />
  </section>`;
};
