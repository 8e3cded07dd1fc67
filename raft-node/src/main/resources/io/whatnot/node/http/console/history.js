// Reads the newest events from the node's history for watches.
import { Refused, frames, read } from './api.js';

/** All namespaces share the revisions, so a quiet namespace needs a wide window. Each window is ten times as wide as the last. */
const FIRST_WINDOW = 200n;

/** @typedef {{ revision: string, time?: string, at?: number }} Event the protocol's Event, with its revision and time of day */

/**
 * The last `most` events after one revision and up to another, oldest first.
 *
 * @param {string} namespace
 * @param {bigint} after
 * @param {bigint} until
 * @param {number} most
 * @param {AbortSignal} signal
 * @returns {Promise<Event[]>}
 */
const between = async (namespace, after, until, most, signal) => {
  /** @type {Event[]} */
  let found = [];
  let hasStarted = false;
  const start = after ? { after } : { fromBeginning: true };
  for await (const { started, events, progress } of frames({ namespace, recursive: true, ...start }, signal)) {
    hasStarted ||= !!started;
    if (hasStarted && progress && !progress.behind && BigInt(progress.revision ?? 0) >= until) break;
    if (!events) continue;
    const revision = BigInt(events.revision);
    if (revision > until) break;
    found = [...found, ...events.events.map((/** @type {Event} */ event) => ({ ...event, revision: events.revision }))].slice(-most);
    if (revision === until && events.last) break;
  }
  return found;
};

/**
 * Finds the time of day of cluster times. The node keeps that with its history of waits.
 *
 * @param {string} namespace
 * @returns {Promise<(time: number) => number | undefined>}
 */
const clockOf = async (namespace) => {
  /** @type {{ from?: string, until?: string, offset?: string }[]} */
  const spans = await read('listWaits', { namespace, limit: 1 }).then(({ waits }) => waits.clock ?? [], () => []); // an event without a time shows its revision
  return (time) => {
    const span = spans.findLast(({ from = 0, until = 0 }) => Number(from) <= time && time <= Number(until));
    return span && time + Number(span.offset ?? 0);
  };
};

/**
 * Calls `tell` with ever older events, each time newest first, until there are `most` or the node has no older ones.
 *
 * @param {string} namespace
 * @param {string} revision the revision to go back from
 * @param {number} most
 * @param {(events: Event[]) => void} tell
 * @param {AbortSignal} signal
 * @param {bigint} [known] the caller has the events up to this revision
 * @returns {Promise<boolean>} false if the node has dropped events that were asked for
 */
export const readHistory = async (namespace, revision, most, tell, signal, known = 0n) => {
  const timeOf = await clockOf(namespace);
  let until = BigInt(revision), oldest = known, left = most;
  for (let width = FIRST_WINDOW; until > oldest && left > 0;) {
    const after = until - width > oldest ? until - width : oldest;
    try {
      const events = await between(namespace, after, until, left, signal);
      tell(events.reverse().map((event) => ({ ...event, at: timeOf(Number(event.time ?? 0)) })));
      left -= events.length;
      until = after;
      width *= 10n;
    } catch (problem) {
      if (!(problem instanceof Refused) || problem.code !== 'COMPACTED') throw problem;
      oldest = BigInt(problem.oldestRevision);
      if (oldest <= after) return false;
    }
  }
  return oldest === known || left <= 0;
};
