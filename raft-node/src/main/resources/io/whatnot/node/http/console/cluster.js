import { html } from './preact.js';
import { count, size } from './api.js';

const many = (number = 0, what) => `${count(number)} ${what}${Number(number) === 1 ? '' : what.endsWith('h') ? 'es' : 's'}`;
const counter = (node, name) => Number(node?.counters?.[name] ?? 0);

const sum = (grown) => grown.reduce((a, b) => a + b, 0);

/** How much a counter of each node has grown a second, between each two answers, and put together. */
const rates = (history, value, together = sum) => history.slice(1).map(({ at, nodes }, i) => {
  const before = new Map(history[i].nodes.map((node) => [node.node, node]));
  const grown = nodes.map((node) => {
    const last = before.get(node.node);
    // A node that was silent, or has started again, has counted from elsewhere.
    return node.problem || !last || last.problem ? 0 : Math.max(0, value(node) - value(last));
  });
  return together(grown) / ((at - history[i].at) / 1000);
});

/** A line over time, with its newest value in words. */
const Chart = ({ title, values, text }) => {
  const width = 300, height = 64, top = Math.max(...values, 1e-9) * 1.15, shown = Math.max(values.length, 60);
  const x = (i) => width - (values.length - 1 - i) * (width / (shown - 1));
  const points = values.map((value, i) => `${x(i).toFixed(1)},${(height - (value / top) * height).toFixed(1)}`);
  return html`<figure class="card chart">
    <figcaption>${title}</figcaption>
    <strong>${values.length ? text(values.at(-1)) : '–'}</strong>
    <svg viewBox="0 0 ${width} ${height}" preserveAspectRatio="none" role="img" aria-label=${`${title}, the last ${Math.ceil(shown / 60)} min`}>
      ${points.length > 1 && html`
        <polygon points=${`${x(0).toFixed(1)},${height} ${points.join(' ')} ${width},${height}`} />
        <polyline points=${points.join(' ')} />`}
    </svg>
  </figure>`;
};

const Node = ({ node, newest }) => {
  if (node.problem) {
    return html`<article class="card node silent"><header><h2>${node.node}</h2><span class="tag bad">silent</span></header><p>${node.problem}</p></article>`;
  }
  const leads = node.leader?.here, behind = newest - Number(node.appliedIndex ?? 0);
  const heap = counter(node, 'heap_bytes') / counter(node, 'heap_bytes_max');
  return html`<article class=${`card node ${leads ? 'leads' : ''}`}>
    <header><h2>${node.node}</h2><span class=${`tag ${leads ? 'accent' : ''}`}>${node.role}</span></header>
    <dl>
      <dt>Address</dt><dd>${node.members?.find((member) => member.node === node.node)?.endpoint}</dd>
      <dt>Applied</dt><dd>${count(node.appliedIndex)}${behind > 100 ? html` <span class="warn">${count(behind)} behind</span>` : ''}</dd>
      <dt>Clients</dt><dd>${many(node.connections, 'stream')}, ${many(node.watches, 'watch')}</dd>
      <dt>Heap</dt><dd><meter min="0" max="1" high="0.85" value=${heap}></meter> ${size(counter(node, 'heap_bytes'))}</dd>
      <dt>Version</dt><dd>${node.version}, level ${node.featureLevel}</dd>
    </dl>
  </article>`;
};

export const Cluster = ({ nodes, history, changes }) => {
  if (!nodes) return html`<p class="empty">Asking the nodes …</p>`;
  const known = nodes.filter((node) => !node.problem);
  const newest = Math.max(...known.map((node) => Number(node.appliedIndex ?? 0)));
  const state = known.find((node) => Number(node.appliedIndex ?? 0) === newest);
  const counted = (name) => (node) => counter(node, name);
  const commits = rates(history, counted('commits')), micros = rates(history, counted('commit_micros'));
  const refused = {};
  known.forEach((node) => Object.keys(node.counters ?? {}).filter((name) => name.startsWith('refused_')).forEach((name) => {
    refused[name.slice(8)] = (refused[name.slice(8)] ?? 0) + counter(node, name);
  }));
  return html`
    <section class="numbers">
      ${[['Elements', count(state?.elements)], ['Held locks and claims', count(state?.leases)], ['Waiting requests', count(state?.waiting)],
        ['Sessions', count(state?.sessions)], ['State', size(Number(state?.stateBytes ?? 0))]]
        .map(([name, value]) => html`<div key=${name}><span>${name}</span><strong>${value}</strong></div>`)}
    </section>
    <section class="nodes">${nodes.map((node) => html`<${Node} key=${node.node} node=${node} newest=${newest} />`)}</section>
    <section class="charts">
      <${Chart} title="Requests a second" text=${(value) => count(Math.round(value))}
        values=${rates(history, counted('requests_applied'), (grown) => Math.max(...grown))} />
      <${Chart} title="Commit latency" text=${(value) => (value ? `${(value / 1000).toFixed(1)} ms` : '–')}
        values=${micros.map((sum, i) => (commits[i] ? sum / commits[i] : 0))} />
      <${Chart} title="Reads a second" text=${(value) => count(Math.round(value))} values=${rates(history, counted('reads'))} />
    </section>
    <section class="columns">
      <div class="card"><h2>Who leads</h2>
        <ol class="log">${changes.map(({ at, text, leads }) => html`<li key=${at}><time>${at.toLocaleTimeString()}</time> <span class=${leads ? '' : 'bad'}>${text}</span></li>`)}</ol></div>
      <div class="card"><h2>Refused, since each node started</h2>
        ${Object.keys(refused).length
          ? html`<table><tbody>${Object.entries(refused).sort(([, a], [, b]) => b - a).map(([code, times]) => html`
              <tr key=${code}><th scope="row">${code.toUpperCase()}</th><td class="number">${count(times)}</td></tr>`)}</tbody></table>`
          : html`<p class="quiet">Nothing yet.</p>`}</div>
    </section>`;
};
