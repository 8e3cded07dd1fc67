import { html, useEffect, useMemo, useReducer, useRef, useState } from './preact.js';
import { count, duration, link, pages, read, size, textOf, watch } from './api.js';
import { LockList, lockKind, useLocks } from './locks.js';

const ROW = 28; // pixels, as in console.css
const TEXT_MAX = 200;

/** What is known of a namespace: which elements there are, and of those that were opened, which are below. */
class Elements {
  constructor() {
    this.children = new Map(); // By path: those right below, in order. Only of elements that were opened.
    this.elements = new Map();
  }

  put(element) {
    const known = this.elements.get(element.path);
    this.elements.set(element.path, { ...known, ...element });
    const siblings = this.children.get(parentOf(element.path));
    if (!known && siblings && element.path !== '/') siblings.splice(place(siblings, element.path), 0, element.path);
  }

  remove(path) {
    this.elements.delete(path);
    this.children.delete(path);
    const siblings = this.children.get(parentOf(path)) ?? [], at = place(siblings, path);
    if (siblings[at] === path) siblings.splice(at, 1);
  }

  /** Those that are shown, from the top down, with their depth. */
  rows() {
    const rows = [];
    const add = (path, depth) => {
      rows.push([path, depth]);
      for (const child of this.children.get(path) ?? []) add(child, depth + 1);
    };
    add('/', 0);
    return rows;
  }
}

const parentOf = (path) => path.slice(0, Math.max(1, path.lastIndexOf('/')));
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

/** The elements of a namespace, kept up to date, and how to open and close one of them. */
const useElements = (namespace, path) => {
  const elements = useRef(new Elements()), timer = useRef(0);
  const [version, changed] = useReducer((last) => last + 1, 0), [loading, setLoading] = useState(null);
  const soon = () => { timer.current ||= requestAnimationFrame(() => { timer.current = 0; changed(); }); };
  const isOpen = (at) => elements.current.children.has(at);
  const open = async (at) => {
    if (isOpen(at)) return;
    elements.current.children.set(at, []);
    setLoading(at);
    for await (const page of pages({ namespace, path: at, values: true }, () => isOpen(at))) {
      page.forEach((element) => elements.current.put(element));
      soon();
    }
    setLoading(null);
  };
  const close = (at) => {
    [...elements.current.children.keys()].filter((below) => below === at || below.startsWith(at === '/' ? '/' : `${at}/`))
      .forEach((below) => {
        elements.current.children.get(below).forEach((child) => elements.current.elements.delete(child));
        elements.current.children.delete(below);
      });
    changed();
  };
  const begin = async () => {
    const opened = [...elements.current.children.keys()];
    elements.current = new Elements();
    const way = path.split('/').slice(1).map((_, i, names) => `/${names.slice(0, i + 1).join('/')}`);
    for (const at of new Set(['/', ...way, ...opened])) await open(at);
  };
  useEffect(() => {
    begin();
    return watch({ namespace, recursive: true, changes: 'CHANGE_ADDED,CHANGE_EDITED,CHANGE_DELETED,CHANGE_PRUNED' }, ({ events }) => {
      for (const { path: at, change, value, version: edition, actor } of events?.events ?? []) {
        if (change === 'CHANGE_DELETED' || change === 'CHANGE_PRUNED') elements.current.remove(at);
        else if (isOpen(parentOf(at)) || at === '/') elements.current.put({ path: at, value, version: edition, actor, modRevision: events.revision, at: Date.now() });
      }
      if (events) soon();
    }, begin);
  }, [namespace]);
  return { elements: elements.current, version, loading, isOpen, toggle: (at) => (isOpen(at) ? close(at) : open(at)) };
};

/** The value in a line. */
const preview = (value) => {
  if (!value?.bytes) return '';
  const text = textOf(value);
  return text === null ? size(atob(value.bytes).length) : text.slice(0, TEXT_MAX).replace(/\s+/g, ' ');
};

const Row = ({ path, depth, element, open, isLeaf, lock, covered, selected, onSelect, onToggle }) => {
  const fresh = element?.at > Date.now() - 1500;
  return html`<div class=${`row ${selected ? 'selected' : ''} ${covered ? 'covered' : ''} ${fresh ? 'fresh' : ''}`} role="treeitem" aria-level=${depth + 1}
      aria-expanded=${open} aria-selected=${selected} style=${{ paddingLeft: `${depth * 18 + 6}px` }} onClick=${onSelect} onDblClick=${onToggle}>
    <button class="twist" tabindex="-1" aria-hidden="true" onClick=${(event) => { event.stopPropagation(); onToggle(); }}>${isLeaf ? '·' : open ? '▾' : '▸'}</button>
    <span class="path">${nameOf(path)}</span>
    ${lock && html`<span class=${`lock ${lockKind(lock).className}`} title=${lockKind(lock).title}>${lockKind(lock).sign} ${lock.holder?.name}</span>`}
    <span class="value">${preview(element?.value)}</span>
  </div>`;
};

const Details = ({ namespace, path, locks, time, confirm }) => {
  const [found, setFound] = useState(null);
  useEffect(() => {
    let stopped = false;
    const load = () => read('get', { namespace, path }).then((answer) => { if (!stopped) setFound(answer.found.element ?? {}); }, () => {});
    load();
    const timer = setInterval(load, 1000);
    return () => { stopped = true; clearInterval(timer); };
  }, [namespace, path]);
  if (!found) return html`<aside class="card details"></aside>`;
  const text = textOf(found.value);
  let shown = text;
  try { if (/^\s*[[{]/.test(text)) shown = JSON.stringify(JSON.parse(text), null, 2); } catch { /* it only looked like JSON */ }
  return html`<aside class="card details" aria-live="off">
    <h2>${path}</h2>
    ${found.path ? html`
      ${found.value?.bytes && html`<pre>${shown ?? `${size(atob(found.value.bytes).length)} of binary data:\n${[...atob(found.value.bytes)].slice(0, 64).map((c) => c.charCodeAt(0).toString(16).padStart(2, '0')).join(' ')}`}</pre>`}
      <dl>
        <dt>Version</dt><dd>${count(found.version)}</dd>
        <dt>Last changed by</dt><dd>${found.actor?.name ?? '–'}</dd>
        <dt>Revision</dt><dd>${found.modRevision}</dd>
        ${found.value?.contentType && html`<dt>Type</dt><dd>${found.value.contentType}</dd>`}
        ${found.ttl && html`<dt>Expires in</dt><dd>${duration(Number(found.ttl))}</dd>`}
        ${found.ephemeralSession && html`<dt>Ends with</dt><dd>session ${found.ephemeralSession}</dd>`}
      </dl>` : html`<p class="quiet">This element is not registered.</p>`}
    <${LockList} locks=${locks} path=${path} time=${time} confirm=${confirm} />
  </aside>`;
};

const covers = (lock, path) => lock.target.scope === 'SCOPE_PREFIX'
  && (lock.target.path === '/' || path === lock.target.path || path.startsWith(`${lock.target.path}/`));

export const Tree = ({ namespace, path, time, confirm }) => {
  const { elements, version, loading, isOpen, toggle } = useElements(namespace, path), locks = useLocks(namespace);
  const rows = useMemo(() => elements.rows(), [elements, version]);
  const box = useRef(null), [top, setTop] = useState(0), [height, setHeight] = useState(600);
  const select = (at) => { window.location.replace(link('tree', namespace, at)); };
  useEffect(() => {
    const sized = new ResizeObserver(([{ contentRect }]) => setHeight(contentRect.height));
    sized.observe(box.current);
    return () => sized.disconnect();
  }, []);
  const held = new Map(locks.held.map((lock) => [lock.target.path, lock]));
  const prefixes = locks.held.filter((lock) => lock.target.scope === 'SCOPE_PREFIX');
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
  return html`<section class="split">
    <div class="card tree">
      <div class="rows" ref=${box} role="tree" aria-label=${`Elements of ${namespace}`} tabindex="0" onKeyDown=${move} onScroll=${(event) => setTop(event.target.scrollTop)}>
        <div class="all" style=${{ height: `${rows.length * ROW}px` }}>
          <div style=${{ transform: `translateY(${first * ROW}px)` }}>
            ${rows.slice(first, first + Math.ceil(height / ROW) + 20).map(([each, depth]) => html`<${Row} key=${each} path=${each} depth=${depth}
              element=${elements.elements.get(each)} open=${isOpen(each)} isLeaf=${elements.children.get(each)?.length === 0 && loading !== each} lock=${held.get(each)} covered=${prefixes.some((lock) => covers(lock, each))}
              selected=${each === path} onSelect=${() => select(each)} onToggle=${() => toggle(each)} />`)}
          </div>
        </div>
      </div>
      <footer>${count(rows.length)} shown${loading ? `, reading ${loading} …` : ''}<span class="legend"><span class="lock element">● element</span> <span class="lock prefix">◆ all below</span></span></footer>
    </div>
    <${Details} key=${path} namespace=${namespace} path=${path} locks=${locks} time=${time} confirm=${confirm} />
  </section>`;
};
