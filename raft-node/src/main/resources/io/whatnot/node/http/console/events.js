import { html, useEffect, useRef, useState } from './ui.js';
import { count, indexOfText, preview, visible, watch } from './api.js';
import { timeOfDay } from './axis.js';
import { readHistory } from './history.js';
import { Problem } from './poll.js';

const KEPT = 1000;
const SHOWN = 200;
const KINDS = {
  ADDED: 'added', EDITED: 'edited', DELETED: 'deleted', PRUNED: 'pruned', LOCKED: 'locked', UNLOCKED: 'unlocked', CLAIMED: 'claimed', RELEASED: 'released',
};
const CAUSES = { CAUSE_EXPIRED: 'expired', CAUSE_SESSION_ENDED: 'session ended', CAUSE_ADMIN: 'by an administrator' };

/** The events of a namespace, newest first: those that the node still has, and then the new ones. */
const useEvents = (namespace, paused) => {
  const [events, setEvents] = useState([]), [problem, setProblem] = useState(null), [gap, setGap] = useState(''), [attempt, setAttempt] = useState(0);
  const [past, setPast] = useState({ isLoading: true, problem: null }), isPaused = useRef(false);
  isPaused.current = paused;
  useEffect(() => {
    const waiting = [], reading = new AbortController();
    let hasStarted = false, lastEnd = null;
    let known = null; // the page has all events up to this revision; null within a revision
    const older = (found) => setEvents((last) => [...last, ...found].slice(0, KEPT));
    const missing = (why) => setGap(`Events before ${timeOfDay(Date.now())} may be missing, because the watch had to start again: ${why}.`);
    /** Reads the events of the time in which the page was hidden. Newer events wait behind a placeholder. */
    const catchUp = async (until) => {
      const placeholder = { isPlaceholder: true }, found = [];
      waiting.push(placeholder);
      const isWhole = known !== null && known <= BigInt(until)
        && await readHistory(namespace, until, KEPT, (some) => found.push(...some), reading.signal, known).catch(() => false);
      if (!isWhole) missing('the page was hidden');
      if (waiting.includes(placeholder)) waiting.splice(waiting.indexOf(placeholder), 1, ...found.reverse());
    };
    setEvents([]);
    const stop = watch({ namespace, recursive: true }, ({ started, progress, events: frame }) => {
      if (started) {
        const after = started.after ?? '0';
        setProblem(null);
        if (!hasStarted) readHistory(namespace, after, SHOWN, older, reading.signal).then(() => setPast({}), (failure) => setPast({ problem: failure }));
        else if (lastEnd) missing(lastEnd.message);
        else catchUp(after);
        hasStarted = true;
        lastEnd = null;
        known = BigInt(after);
      }
      if (frame) known = frame.last ? BigInt(frame.revision) : null;
      if (progress && !progress.behind && known !== null && BigInt(progress.revision ?? 0) > known) known = BigInt(progress.revision);
      for (const event of frame?.events ?? []) waiting.push({ ...event, revision: frame.revision, at: Date.now() });
      waiting.splice(0, waiting.length - KEPT);
    }, (why) => { lastEnd = why; setProblem(why); });
    const timer = setInterval(() => {
      if (!isPaused.current && waiting.length > 0 && !waiting.some((each) => each.isPlaceholder)) {
        const news = waiting.splice(0).reverse();
        setEvents((last) => [...news, ...last].slice(0, KEPT));
      }
    }, 250);
    return () => { stop(); reading.abort(); clearInterval(timer); };
  }, [namespace, attempt]);
  return { events, problem, gap, past, retry: () => setAttempt(attempt + 1) };
};

export const Events = ({ namespace, isLimited }) => {
  const [kinds, setKinds] = useState(new Set(Object.keys(KINDS))), [text, setText] = useState(''), [paused, setPaused] = useState(false);
  const { events, problem, gap, past, retry } = useEvents(namespace, paused);
  const none = past.isLoading ? 'Reading recent events …' : `This node has no recent events${isLimited ? ' that you may watch' : ''} in ${namespace}. New ones appear here.`;
  const toggle = (kind) => {
    const now = new Set(kinds);
    if (!now.delete(kind)) now.add(kind);
    setKinds(now);
  };
  const shown = events.filter((event) => kinds.has(event.change.slice(7)) && (!text || indexOfText(event.path, text) || indexOfText(event.actor?.name, text)));
  return html`<section class="card events">
    <header class="filters">
      <input type="search" placeholder="Path or client" aria-label="Path or client" value=${text} onInput=${(event) => setText(event.target.value)} />
      <div role="group" aria-label="Kinds of events">${Object.entries(KINDS).map(([kind, name]) => html`
        <button key=${kind} class=${`chip ${name}`} aria-pressed=${kinds.has(kind)} onClick=${() => toggle(kind)}>${name}</button>`)}</div>
      <button onClick=${() => setPaused(!paused)}>${paused ? 'Continue' : 'Pause'}</button>
    </header>
    <${Problem} what="New events can't be shown" problem=${problem} retry=${retry} />
    <${Problem} what="Earlier events can't be read" problem=${problem ? null : past.problem} />
    ${gap && html`<p class="warn">${gap}</p>`}
    ${events.length >= KEPT && html`<p class="warn">The page keeps only the last ${count(KEPT)} events, so older ones are missing.</p>`}
    ${shown.length === 0 ? !problem && html`<p class="quiet">${events.length ? 'No matching events.' : none}</p>` : html`
    <div class="scroll"><table><thead><tr><th>Time</th><th>What</th><th>Path</th><th>By</th><th>Value</th></tr></thead>
      <tbody>${shown.slice(0, SHOWN).map((event) => html`<tr key=${`${event.revision} ${event.index ?? 0}`}>
        <td><time title=${`revision ${event.revision}`}>${event.at ? timeOfDay(event.at) : `revision ${event.revision}`}</time></td>
        <td><span class=${`chip ${KINDS[event.change.slice(7)]}`}>${KINDS[event.change.slice(7)]}</span></td>
        <td class="path">${visible(event.path)}</td>
        <td>${event.actor?.name}${CAUSES[event.cause] ? html`<small>${CAUSES[event.cause]}</small>` : ''}</td>
        <td class="value">${event.value ? preview(event.value) : event.note}</td></tr>`)}</tbody></table></div>
    ${shown.length > SHOWN && html`<p class="quiet">and ${count(shown.length - SHOWN)} older ones</p>`}`}
  </section>`;
};
