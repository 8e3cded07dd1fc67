// The state of the cluster, as every page shows it.
import { html } from './ui.js';
import { Refused, duration } from './api.js';

/**
 * @typedef {object} Status a node's StatusReply, or why there is none
 * @property {string} node
 * @property {string} [problem]
 * @property {string} [role]
 * @property {{ here?: boolean, endpoint?: string }} [leader]
 * @property {string} [recoveryLeftMillis]
 */

/**
 * The time left of a recovery in milliseconds; 0 if there is none. The leader knows it best.
 *
 * @param {Status[] | null} nodes
 */
export const recoveryLeft = (nodes) => {
  const exact = Number(nodes?.find((node) => node.leader?.here)?.recoveryLeftMillis ?? 0);
  // The leader may not have answered.
  return exact || Math.max(0, ...(nodes ?? []).map((node) => Number(node.recoveryLeftMillis ?? 0)));
};

/** @param {number} millis */
export const timeLeft = (millis) => `${duration(Math.ceil(millis / 1000) * 1000)} left`;

/**
 * What is certain if the page's node has no leader. A silent node may lead the others.
 *
 * @param {Status[]} nodes
 * @param {Status} [own] the node that serves the page
 */
export const withoutLeader = (nodes, own) => (nodes.some((node) => node.problem || node.leader?.here) ? `${own?.node ?? 'This node'} reaches no leader` : 'No node leads');

/** @param {Status} [own] */
const isCutOff = (own) => !!own && !own.leader?.endpoint && !own.leader?.here;

/**
 * @param {Status[] | null} nodes
 * @param {Status | undefined} own
 * @param {Error | null} problem
 * @returns {[string, string]} a class and a text
 */
const summary = (nodes, own, problem) => {
  if (problem) return ['bad', problem instanceof Refused ? 'Status refused' : 'This node does not answer'];
  if (!nodes) return ['', 'Asking …'];
  const leader = nodes.find((node) => node.leader?.here), silent = nodes.filter((node) => node.problem).length;
  if (!leader || isCutOff(own)) return ['bad', withoutLeader(nodes, own)];
  if (recoveryLeft(nodes)) return ['bad', 'Recovering'];
  if (silent) return ['warn', `${silent} of ${nodes.length} nodes silent`];
  const unready = nodes.find(({ role = '' }) => !['leader', 'follower', 'learner'].includes(role));
  if (unready) return ['warn', `${unready.node} is ${unready.role}`];
  return ['good', `${nodes.length} ${nodes.length === 1 ? 'node' : 'nodes'}, ${leader.node} leads`];
};

/** @param {{ nodes: Status[] | null, own?: Status, problem: Error | null }} props */
export const Health = ({ nodes, own, problem }) => {
  const [kind, text] = summary(nodes, own, problem);
  return html`<span class=${`health ${kind}`} role="status">${text}</span>`;
};

/**
 * A node without a leader still answers reads, from a state that no longer changes.
 *
 * @param {{ own?: Status }} props
 */
export const Outdated = ({ own }) => isCutOff(own) && html`<div class="refusal outdated" role="alert">
  <p><strong>${own?.node} knows no leader, so this page may be out of date.</strong> If this lasts, open the console of another node.</p></div>`;

/** @param {{ nodes: Status[] | null }} props */
export const Recovery = ({ nodes }) => {
  const left = recoveryLeft(nodes), hasLeader = nodes?.some((node) => node.leader?.here);
  return left > 0 && html`<aside class="recovery">
    <p><strong role="alert">The cluster is recovering, and refuses writes and new locks.</strong> <strong class="left">${timeLeft(left)}${hasLeader ? '' : ' after the election'}</strong></p>
    <details><summary>Why, and how to end it</summary>
      <p>The cluster may have lost locks that clients still count on. It waits until their sessions must have ended.
        If those clients are stopped, an administrator can end the wait: <code>whatnot admin end-recovery --accept-overlapping-locks</code></p></details>
  </aside>`;
};
