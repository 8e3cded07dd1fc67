// The search of the tree. The node searches in bounded steps.
import { html, useEffect, useState } from './ui.js';
import { count, indexOfText, read } from './api.js';
import { timeOfDay } from './axis.js';
import { Problem } from './poll.js';

const TYPING_MILLIS = 300;
/** The page asks before it goes beyond these numbers of matches and of steps. */
const MATCHES = 200, STEPS = 20;

/**
 * @typedef {{ after: string, view: string }} Next
 * @typedef {{ matches: { path: string, excerpt: string }[], searched: number, next?: Next }} Found
 */

/** @param {{ whole: string, part: string }} props */
const Marked = ({ whole, part }) => {
  const [at, end] = indexOfText(whole, part) ?? [-1, -1];
  return at < 0 ? whole : html`${whole.slice(0, at)}<mark>${whole.slice(at, end)}</mark>${whole.slice(end)}`;
};

/**
 * The elements whose path or value contains a text. Give it a new key for each text.
 *
 * @param {{ namespace: string, text: string, selected: string, select: (path: string) => void }} props
 */
export const Matches = ({ namespace, text, selected, select }) => {
  const [found, setFound] = useState(/** @type {Found} */ ({ matches: [], searched: 0 }));
  const [problem, setProblem] = useState(/** @type {Error | null} */ (null));
  const [began] = useState(Date.now), [busy, setBusy] = useState(true), [round, setRound] = useState(0);
  useEffect(() => {
    let stopped = false;
    const search = async () => {
      // A new round takes a new view, because the node keeps a view for only a minute.
      let all = found, next = found.next && { ...found.next, view: '0' };
      for (let steps = 0; steps < STEPS && all.matches.length < found.matches.length + MATCHES; steps++) {
        const step = /** @type {Found} */ (await read('console/search', { namespace, text, ...next }));
        if (stopped) return;
        ({ next } = step);
        all = { matches: [...all.matches, ...step.matches], searched: all.searched + step.searched, next };
        setFound(all);
        if (!next) return;
      }
    };
    setBusy(true);
    setProblem(null);
    const timer = setTimeout(() => search().catch(setProblem).finally(() => setBusy(false)), round ? 0 : TYPING_MILLIS);
    return () => { stopped = true; clearTimeout(timer); };
  }, [round]);
  const further = () => setRound(round + 1);
  const summary = `${count(found.matches.length)} found in ${found.next ? 'the first' : 'all'} ${count(found.searched)} elements, as they were at ${timeOfDay(began)}`;
  return html`<div class="rows matches">
      <${Problem} what="The search failed" problem=${problem} retry=${further} />
      ${found.matches.map(({ path, excerpt }) => html`<button key=${path} aria-pressed=${path === selected} onClick=${() => select(path)}>
        <span class="path"><${Marked} whole=${path} part=${text} /></span> <span class="value"><${Marked} whole=${excerpt} part=${text} /></span></button>`)}
    </div>
    <footer><span role="status">${busy ? 'Searching …' : !problem && summary}</span>
      ${!busy && found.next && html`<button class="quiet" onClick=${further}>Search further</button>`}</footer>`;
};
