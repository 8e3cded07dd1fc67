import { html, render, useEffect, useRef, useState } from './preact.js';
import { Refused, link, login, logout, read } from './api.js';
import { Cluster } from './cluster.js';
import { Tree } from './tree.js';
import { Locks } from './locks.js';
import { Sessions } from './sessions.js';
import { Events } from './events.js';

const POLL_MILLIS = 1000;
const HISTORY = 300; // five minutes
const VIEWS = { cluster: ['Cluster', Cluster], tree: ['Tree', Tree], locks: ['Locks', Locks], sessions: ['Sessions', Sessions], events: ['Events', Events] };
const OF_CLUSTER = ['cluster', 'sessions']; // the others show a namespace

/** Where we are: #/VIEW/NAMESPACE/PATH, so that every place can be linked to. */
const place = () => {
  const [, view, namespace = '', ...path] = window.location.hash.split('/');
  return { view: VIEWS[view] ? view : 'cluster', namespace: decodeURIComponent(namespace), path: `/${path.map(decodeURIComponent).join('/')}` };
};

const usePlace = () => {
  const [now, set] = useState(place);
  useEffect(() => {
    const changed = () => set(place());
    window.addEventListener('hashchange', changed);
    return () => window.removeEventListener('hashchange', changed);
  }, []);
  return now;
};

/** Asks all nodes each second, while somebody looks, and keeps what they said. */
const useCluster = (signedIn) => {
  const [state, set] = useState({ nodes: null, history: [], changes: [], problem: null });
  useEffect(() => {
    let stopped = false, timer;
    const ask = async () => {
      if (!document.hidden) {
        try {
          const nodes = (await read('nodes')).nodes.sort((a, b) => a.node.localeCompare(b.node, 'en', { numeric: true }));
          if (!stopped) set((last) => next(last, nodes));
        } catch (problem) {
          if (!stopped) set((last) => ({ ...last, problem }));
        }
      }
      if (!stopped) timer = setTimeout(ask, POLL_MILLIS);
    };
    ask();
    return () => { stopped = true; clearTimeout(timer); };
  }, [signedIn]);
  return state;
};

const next = (last, nodes) => {
  const leader = nodes.find(({ leader }) => leader?.here);
  const known = last.changes[0];
  const now = leader ? `${leader.node} leads since term ${leader.term}` : 'No node leads';
  return {
    nodes,
    problem: null,
    history: [...last.history.slice(1 - HISTORY), { at: performance.now(), nodes }],
    changes: known?.text === now ? last.changes : [{ at: new Date(), text: now, leads: !!leader }, ...last.changes].slice(0, 50),
  };
};

const Login = ({ done }) => {
  const [problem, setProblem] = useState('');
  const submit = async (event) => {
    event.preventDefault();
    const form = new FormData(event.target);
    try {
      await login(form.get('user'), form.get('password'));
      done();
    } catch (e) { setProblem(e.message); }
  };
  return html`<main class="login"><form class="card" onSubmit=${submit}>
    <img src="icon.svg" alt="" width="48" height="48" />
    <h1>Sign in</h1>
    <label>Name <input name="user" autocomplete="username" required autofocus /></label>
    <label>Password <input name="password" type="password" autocomplete="current-password" required /></label>
    ${problem && html`<p class="problem" role="alert">${problem}</p>`}
    <button class="primary">Sign in</button>
  </form></main>`;
};

const Health = ({ nodes, problem }) => {
  if (problem) return html`<span class="health bad" role="status">This node does not answer</span>`;
  if (!nodes) return html`<span class="health">Asking …</span>`;
  const leader = nodes.find((node) => node.leader?.here);
  const silent = nodes.filter((node) => node.problem).length;
  if (!leader) return html`<span class="health bad" role="status">No node leads</span>`;
  return html`<span class=${silent ? 'health warn' : 'health good'} role="status">
    ${silent ? `${silent} of ${nodes.length} nodes silent` : `${nodes.length} ${nodes.length === 1 ? 'node' : 'nodes'}, ${leader.node} leads`}</span>`;
};

const useNamespaces = (revision, signedIn) => {
  const [all, set] = useState([]);
  useEffect(() => {
    read('listNamespaces').then(({ namespaces }) => set((namespaces.namespaces ?? []).map(({ name }) => name))).catch(() => {}); // the health says why
  }, [revision, signedIn]);
  return all;
};

/** Asks before something is done to others. */
const Confirm = ({ ask, close }) => {
  const dialog = useRef(null), [problem, setProblem] = useState('');
  useEffect(() => {
    setProblem('');
    if (ask) dialog.current.showModal(); else dialog.current.close();
  }, [ask]);
  const go = async () => {
    try {
      await ask.action();
      close();
    } catch (e) { setProblem(e.message); }
  };
  return html`<dialog ref=${dialog} onClose=${close}>${ask && html`
    <h2>${ask.title}</h2><p>${ask.text}</p>
    ${problem && html`<p class="problem" role="alert">${problem}</p>`}
    <div class="buttons"><button onClick=${close}>Close</button><button class="danger" onClick=${go}>${ask.button}</button></div>`}</dialog>`;
};

const Console = () => {
  const [signedIn, setSignedIn] = useState(0), [ask, setAsk] = useState(null);
  const now = usePlace(), cluster = useCluster(signedIn);
  const status = cluster.nodes?.find((node) => !node.problem);
  const namespaces = useNamespaces(status?.namespaces, signedIn);
  useEffect(() => { document.title = `${VIEWS[now.view][0]} – ${status?.cluster ?? 'Whatnot'}`; }, [now.view, status?.cluster]);
  if (cluster.problem instanceof Refused && cluster.problem.code === 'UNAUTHENTICATED') {
    return html`<${Login} done=${() => setSignedIn(signedIn + 1)} />`;
  }
  const namespace = now.namespace || namespaces[0] || '';
  const [, View] = VIEWS[now.view];
  const choose = (event) => { window.location.hash = link(now.view, event.target.value); };
  return html`
    <header>
      <a class="name" href="#/cluster"><img src="icon.svg" alt="" width="28" height="28" /><strong>${status?.cluster ?? 'Whatnot'}</strong></a>
      <nav>${Object.entries(VIEWS).map(([view, [title]]) => html`
        <a key=${view} href=${link(view, view === 'cluster' ? '' : namespace)} aria-current=${view === now.view ? 'page' : null}>${title}</a>`)}</nav>
      ${!OF_CLUSTER.includes(now.view) && html`<label class="namespace"><span>Namespace</span>
        <select value=${namespace} onChange=${choose}>
          ${[...new Set([...namespaces, namespace])].sort().map((name) => html`<option key=${name} value=${name} selected=${name === namespace}>${name}</option>`)}
        </select></label>`}
      <${Health} nodes=${cluster.nodes} problem=${cluster.problem} />
      ${sessionStorage.getItem('token') && html`<button class="quiet" onClick=${() => { logout(); setSignedIn(signedIn + 1); }}>Sign out</button>`}
    </header>
    <main>${OF_CLUSTER.includes(now.view) || namespace
      ? html`<${View} key=${`${now.view} ${namespace} ${signedIn}`} ...${cluster} namespace=${namespace} path=${now.path} time=${Number(status?.time ?? 0)} confirm=${setAsk} />`
      : html`<div class="empty"><h2>There is no data yet</h2><p>The first write creates a namespace:</p><code>scripts/whatnot put /greeting hello</code></div>`}</main>
    <${Confirm} ask=${ask} close=${() => setAsk(null)} />`;
};

render(html`<${Console} />`, document.body);
