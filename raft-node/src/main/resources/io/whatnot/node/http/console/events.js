import { html, useEffect, useRef, useState } from './preact.js';
import { count, textOf, watch } from './api.js';

const KEPT = 1000;
const KINDS = {
  ADDED: 'added', EDITED: 'edited', DELETED: 'deleted', PRUNED: 'pruned', LOCKED: 'locked', UNLOCKED: 'unlocked', CLAIMED: 'claimed', RELEASED: 'released',
};
const CAUSES = { CAUSE_EXPIRED: 'expired', CAUSE_SESSION_ENDED: 'session ended', CAUSE_ADMIN: 'by an administrator' };

export const Events = ({ namespace }) => {
  const [events, setEvents] = useState([]), [kinds, setKinds] = useState(new Set(Object.keys(KINDS))), [text, setText] = useState('');
  const [paused, setPaused] = useState(false), [missed, setMissed] = useState(false);
  const waiting = useRef([]), isPaused = useRef(false);
  isPaused.current = paused;
  useEffect(() => {
    const stop = watch({ namespace, recursive: true }, ({ events: frame, ended }) => {
      if (ended) setMissed(true);
      for (const event of frame?.events ?? []) waiting.current.push({ ...event, revision: frame.revision, at: new Date() });
      waiting.current.splice(0, waiting.current.length - KEPT);
    }, () => setMissed(true));
    const timer = setInterval(() => {
      if (!isPaused.current && waiting.current.length > 0) {
        const news = waiting.current.splice(0).reverse();
        setEvents((last) => [...news, ...last].slice(0, KEPT));
      }
    }, 250);
    return () => { stop(); clearInterval(timer); };
  }, [namespace]);
  const toggle = (kind) => {
    const now = new Set(kinds);
    if (!now.delete(kind)) now.add(kind);
    setKinds(now);
  };
  const shown = events.filter((event) => kinds.has(event.change.slice(7)) && (!text || event.path.includes(text) || event.actor?.name?.includes(text)));
  return html`<section class="card events">
    <header class="filters">
      <input type="search" placeholder="Path or client" aria-label="Path or client" value=${text} onInput=${(event) => setText(event.target.value)} />
      <div role="group" aria-label="Kinds of events">${Object.entries(KINDS).map(([kind, name]) => html`
        <button key=${kind} class=${`chip ${name}`} aria-pressed=${kinds.has(kind)} onClick=${() => toggle(kind)}>${name}</button>`)}</div>
      <button onClick=${() => setPaused(!paused)}>${paused ? 'Continue' : 'Pause'}</button>
    </header>
    ${missed && html`<p class="warn">Some events are missing: there were too many for the browser, or the connection was lost.</p>`}
    ${shown.length === 0 ? html`<p class="quiet">${events.length ? 'No matching events.' : `Waiting for events in ${namespace} …`}</p>` : html`
    <div class="scroll"><table><thead><tr><th>Time</th><th>What</th><th>Path</th><th>By</th><th>Value</th></tr></thead>
      <tbody>${shown.slice(0, 200).map((event) => html`<tr key=${`${event.revision} ${event.index ?? 0}`}>
        <td><time title=${`revision ${event.revision}`}>${event.at.toLocaleTimeString()}</time></td>
        <td><span class=${`chip ${KINDS[event.change.slice(7)]}`}>${KINDS[event.change.slice(7)]}</span></td>
        <td class="path">${event.path}</td>
        <td>${event.actor?.name}${CAUSES[event.cause] ? html`<small>${CAUSES[event.cause]}</small>` : ''}</td>
        <td class="value">${event.value ? textOf(event.value)?.slice(0, 200) : event.note}</td></tr>`)}</tbody></table></div>
    ${shown.length > 200 && html`<p class="quiet">and ${count(shown.length - 200)} older ones</p>`}`}
  </section>`;
};
