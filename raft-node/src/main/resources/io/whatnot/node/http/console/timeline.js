// The node's history of waits: who waited when, for whom, and how it ended.
import { html, useEffect, useState } from './ui.js';
import { count, duration, link, read } from './api.js';
import { TimeAxis, percent, ticks, timeOfDay } from './axis.js';
import { lockKind } from './locks.js';
import { Problem, usePoll } from './poll.js';
import { id, who } from './queues.js';

/** @import { Lock, Target } from './queues.js' */
/**
 * The protocol's Waits and its parts. Times are milliseconds since 1970, by the node's clock.
 *
 * @typedef {Lock & { from?: string, blocked?: string, ended?: string }} Blocker
 * @typedef {object} Wait
 * @property {string} session
 * @property {string} sequence
 * @property {{ name?: string, user?: string }} [client]
 * @property {string} [owner]
 * @property {string} [label]
 * @property {Target[]} targets
 * @property {string} since
 * @property {string} [waited]
 * @property {string} [outcome]
 * @property {string} [position]
 * @property {Blocker[]} [blockers]
 * @property {string} [moreBlockers]
 *
 * @typedef {{ kind: string, from: string, until: string }} Period
 * @typedef {{ now: string, since?: string, matched?: string, waits?: Wait[], periods?: Period[], dropped?: { longest?: string, until: string }[] }} Waits
 * @typedef {{ from: number, to: number }} Span
 */

const LIMIT = 200;
const MINUTE = 60_000, HOUR = 60 * MINUTE;
const RANGES = [MINUTE, 5 * MINUTE, 15 * MINUTE, HOUR, 6 * HOUR, 24 * HOUR, 7 * 24 * HOUR];

/** @type {Record<string, [string, string]>} a text and a class */
const OUTCOMES = {
  WAIT_ONGOING: ['still waits', 'ongoing'],
  WAIT_GRANTED: ['granted', 'granted'],
  WAIT_TIMED_OUT: ['timed out', 'failed'],
  WAIT_DEADLOCK: ['deadlock', 'failed'],
  WAIT_DENIED: ['rights removed', 'failed'],
  WAIT_REVOKED: ['ended by an administrator', 'failed'],
  WAIT_REMOVED: ['pool or namespace changed', 'failed'],
  WAIT_CANCELLED: ['cancelled', 'left'],
  WAIT_SESSION_ENDED: ['session ended', 'left'],
};
/** @type {Record<string, string>} */
const ENDINGS = { CAUSE_REQUEST: 'released', CAUSE_EXPIRED: 'expired', CAUSE_SESSION_ENDED: 'session ended', CAUSE_ADMIN: 'ended by an administrator' };
/** @type {Record<string, string>} */
const PERIODS = { PERIOD_RECOVERY: 'recovery', PERIOD_NO_LEADER: 'no leader', PERIOD_NOT_RECORDED: 'not recorded' };

/** @param {number} millis */
const exactly = (millis) => (millis < 1000 ? `${millis} ms` : millis < MINUTE ? `${(millis / 1000).toFixed(1)} s` : duration(millis));

/** @type {(start: number, end: number, span: Span) => { left: string, width: string }} */
const placed = (start, end, { from, to }) => ({ left: `${percent(start, from, to)}%`, width: `${percent(end, from, to) - percent(start, from, to)}%` });

/** @param {{ target: Target }} props */
const Place = ({ target }) => html`<span class="path" title=${lockKind({ target }).title}>${lockKind({ target }).sign} ${target.path}</span>`;

/**
 * A blocker's row: a faint bar from its own beginning, which is solid where it blocked the wait.
 *
 * @param {{ blocker: Blocker, span: Span }} props
 */
const Blocking = ({ blocker, span }) => {
  const from = Number(blocker.from), blocked = Number(blocker.blocked ?? 0);
  return html`<div class="lane blocker">
    <div>${who(blocker)}<small>${blocker.waiting ? 'was ahead for' : 'held'} <${Place} target=${blocker.target} />${blocker.label && ` “${blocker.label}”`}</small></div>
    <div class="track"><span class="bar before" style=${placed(Number(blocker.since ?? from), from, span)} /><span class="bar holding" style=${placed(from, from + blocked, span)} /></div>
    <div class="number">${exactly(blocked)}<small>${ENDINGS[blocker.ended ?? '']}</small></div>
  </div>`;
};

/** @param {{ wait: Wait, recorded: number, span: Span, open: boolean, toggle: () => void, zoom: (span: Span) => void, namespace: string }} props */
const Row = ({ wait, recorded, span, open, toggle, zoom, namespace }) => {
  const since = Number(wait.since), waited = Number(wait.waited ?? 0), { blockers = [], targets } = wait;
  const [outcome, kind] = OUTCOMES[wait.outcome ?? 'WAIT_ONGOING'] ?? ['ended', 'left'];
  const [main] = blockers.toSorted((a, b) => Number(a.waiting ?? 0) - Number(b.waiting ?? 0) || Number(b.blocked ?? 0) - Number(a.blocked ?? 0));
  const others = new Set(blockers.map(id)).size - 1 + Number(wait.moreBlockers ?? 0), margin = Math.max(2000, waited / 4);
  return html`<li class=${open ? 'wait open' : 'wait'}>
    <button class="lane" aria-expanded=${open} onClick=${toggle}>
      <div><strong>${who({ ...wait, holder: wait.client })}</strong>
        <small><${Place} target=${targets[0]} />${targets.length > 1 && ` and ${targets.length - 1} more`}${wait.label && ` “${wait.label}”`}</small></div>
      <div><div class="track"><span class=${`bar ${kind}`} style=${placed(since, since + waited, span)} /></div>
        <small>${timeOfDay(since)}${main && html`, behind ${who(main)}, which ${main.waiting ? 'was ahead for' : 'held'} <${Place} target=${main.target} />${others > 0 && `, and ${count(others)} more`}`}</small></div>
      <div class="number"><strong>${since < recorded ? 'at least ' : ''}${exactly(waited)}</strong><small class=${kind}>${outcome}</small></div>
    </button>
    ${open && html`
      ${blockers.map((blocker) => html`<${Blocking} key=${`${id(blocker)} ${blocker.waiting} ${blocker.from}`} blocker=${blocker} span=${span} />`)}
      <footer><span class="quiet">Request ${id(wait)}${wait.client?.user && ` of user ${wait.client.user}`}${wait.position && `, position ${wait.position} on arrival`},
        ${' '}from ${timeOfDay(since)}${kind !== 'ongoing' && ` to ${timeOfDay(since + waited)}`}.
        ${wait.moreBlockers && ` ${count(wait.moreBlockers)} more blockers are not listed.`}${blockers.length === 0 && ' The node knows no blocker that you may read.'}</span>
        <button class="quiet" onClick=${() => zoom({ from: since - margin, to: since + waited + margin })}>Zoom in</button>
        <a href=${link('tree', namespace, targets[0].path)}>Show in Tree</a></footer>`}
  </li>`;
};

/**
 * Says what the list lacks.
 *
 * @param {{ history: Waits, from: number }} props
 */
const Gaps = ({ history: { waits = [], matched = '0', since = '0', dropped = [] }, from }) => html`<p class="quiet">
  ${Number(matched) > waits.length && `These are the ${count(waits.length)} longest of ${count(matched)} waits. Choose a path or a shorter time to see the others. `}
  ${Number(since) > from && `This node's history begins at ${timeOfDay(Number(since))}. `}
  ${dropped.length > 0 && `For lack of room, the node has dropped some waits of up to ${exactly(Math.max(...dropped.map(({ longest = 0 }) => Number(longest))))}.`}</p>`;

/** @param {{ waits: Wait[], recorded: number, periods: Period[], span: Span, zoom: (span: Span) => void, namespace: string }} props */
const Lanes = ({ waits, recorded, periods, span, zoom, namespace }) => {
  const [open, setOpen] = useState('');
  const most = window.innerWidth < 1000 ? 4 : 8;
  return html`<div class="lanes">
    <div class="lane top"><div>Who waited</div><${TimeAxis} ...${span} most=${most} /><div class="number">Waited</div></div>
    <div class="lane backdrop"><div /><div>
      ${ticks(span.from, span.to, most).map(({ at }) => html`<i key=${at} style=${{ left: `${percent(at, span.from, span.to)}%` }} />`)}
      ${periods.filter(({ until }) => Number(until) > span.from).map(({ kind, from, until }) => html`
        <span key=${`${kind} ${from}`} class="period" style=${placed(Number(from), Number(until), span)}>${PERIODS[kind]}</span>`)}</div></div>
    <ol>${waits.map((wait) => {
      const key = `${id(wait)} ${wait.since}`;
      return html`<${Row} key=${key} wait=${wait} recorded=${recorded} span=${span} zoom=${zoom} namespace=${namespace} open=${key === open} toggle=${() => setOpen(key === open ? '' : key)} />`;
    })}</ol>
  </div>`;
};

/**
 * The value of a datetime-local input.
 *
 * @param {number} millis
 */
const localInput = (millis) => new Date(millis - new Date(millis).getTimezoneOffset() * MINUTE).toISOString().slice(0, 19);

/** @param {{ namespace: string, path: string }} props */
export const Timeline = ({ namespace, path }) => {
  // An `until` of 0 follows the node's clock.
  const [{ range, until }, setView] = useState({ range: HOUR, until: 0 });
  const [typed, setTyped] = useState(path), [longestFirst, setLongestFirst] = useState(true), [clock] = useState({ ahead: NaN });
  useEffect(() => setTyped(path), [path]);
  const { value, problem, retry } = usePoll(async () => {
    /** @type {(fields: object) => Promise<Waits>} */
    const ask = async (fields) => {
      const { waits } = await read('listWaits', { namespace, path, ...fields });
      clock.ahead = Number(waits.now) - Date.now();
      return waits;
    };
    if (Number.isNaN(clock.ahead)) await ask({ limit: 1 });
    const from = Math.max(1, (until || Date.now() + clock.ahead) - range);
    return { from, until, history: await ask({ from, to: until, limit: LIMIT }) };
  }, [namespace, path, range, until], { millis: 2000 });

  const now = Number(value?.history.now ?? Date.now());
  /** @param {number} to */
  const moveTo = (to) => setView({ range, until: to > 0 && to < now ? Math.round(to) : 0 });
  /** @param {Span} span */
  const zoom = ({ from, to }) => setView({ range: Math.ceil((to - from) / 1000) * 1000, until: Math.round(to) });
  /** @param {SubmitEvent} event */
  const filter = (event) => {
    event.preventDefault();
    window.location.hash = link('timeline', namespace, `/${typed.replace(/^\/+|\/+$/g, '')}`);
  };
  /** @type {(use: (value: string) => void) => (event: Event) => void} */
  const withValue = (use) => (event) => use(/** @type {HTMLInputElement} */ (event.target).value);

  const waits = (value?.history.waits ?? []).toSorted((a, b) => (longestFirst ? 0 : Number(b.since) - Number(a.since)));
  const first = Math.min(now, ...waits.map(({ since }) => Number(since)));
  // The live view leaves out the empty time before its first wait.
  const span = value && (value.until ? { from: value.from, to: value.until } : { from: Math.max(value.from, first - Math.max(2000, (now - first) / 20)), to: now });
  return html`<section class="card timeline">
    <header class="filters">
      <form onSubmit=${filter}><input type="search" class="path" placeholder="/path" aria-label="Path" value=${typed} onInput=${withValue(setTyped)} /><button>Filter</button></form>
      <select aria-label="Time range" value=${range} onChange=${withValue((millis) => setView({ range: Number(millis), until }))}>
        ${[...new Set([...RANGES, range])].sort((a, b) => a - b).map((millis) => html`<option key=${millis} value=${millis}>${until ? '' : 'Last '}${duration(millis)}</option>`)}</select>
      ${until > 0 && html`<label>until <input type="datetime-local" step="1" defaultValue=${localInput(until)} key=${until} onBlur=${withValue((time) => moveTo(Date.parse(time)))}
        onKeyDown=${(/** @type {KeyboardEvent} */ event) => event.key === 'Enter' && /** @type {HTMLElement} */ (event.target).blur()} /></label>`}
      <div><button onClick=${() => moveTo((until || now) - range / 2)}>Earlier</button>
        <button disabled=${!until} onClick=${() => moveTo(until + range / 2)}>Later</button>
        <button onClick=${() => setView(until ? { range: RANGES.includes(range) ? range : HOUR, until: 0 } : { range: span ? Math.ceil((now - span.from) / 1000) * 1000 : range, until: now })}>${until ? 'Now' : 'Pause'}</button></div>
      <div class="choice" role="group" aria-label="Order">
        <button class="quiet" aria-pressed=${longestFirst} onClick=${() => setLongestFirst(true)}>Longest first</button>
        <button class="quiet" aria-pressed=${!longestFirst} onClick=${() => setLongestFirst(false)}>Newest first</button></div>
    </header>
    <${Problem} what="The history of waits can't be read" problem=${problem} retry=${retry} />
    ${!value && !problem && html`<p class="quiet">Asking the node …</p>`}
    ${value && html`<${Gaps} history=${value.history} from=${value.from} />
      ${waits.length > 0
        ? html`<${Lanes} waits=${waits} recorded=${Number(value.history.since ?? 0)} periods=${value.history.periods ?? []} span=${span} zoom=${zoom} namespace=${namespace} />`
        : html`<div class="empty"><h2>No waits to show at ${path}</h2><p>from ${timeOfDay(value.from)} to ${timeOfDay(value.until || now)}</p></div>`}`}
  </section>`;
};
