import { html, render, useEffect, useRef, useState } from './ui.js';
import { Refused, followClock, link, login, logout, read } from './api.js';
import { Cluster } from './cluster.js';
import { Tree } from './tree.js';
import { Locks } from './locks.js';
import { Sessions } from './sessions.js';
import { Events } from './events.js';
import { Timeline } from './timeline.js';
import { sampled } from './chart.js';
import { Health, Outdated, Recovery, recoveryLeft, timeLeft, withoutLeader } from './health.js';
import { Problem, usePoll } from './poll.js';

const POLL_MILLIS = 1000;
const VIEWS = {
  cluster: ['Cluster', Cluster], tree: ['Tree', Tree], locks: ['Locks', Locks], timeline: ['Timeline', Timeline], sessions: ['Sessions', Sessions], events: ['Events', Events],
};
const OF_CLUSTER = ['cluster', 'sessions']; // the others show a namespace

/** Where we are: #/VIEW/NAMESPACE/PATH, so that every place can be linked to. */
const place = () => {
  const [, view, namespace = '', ...path] = window.location.hash.split('/');
  return { view: Object.hasOwn(VIEWS, view) ? view : 'cluster', namespace: decoded(namespace), path: `/${path.map(decoded).join('/')}` };
};

/** A typed address may have a bare percent sign. */
const decoded = (part) => {
  try { return decodeURIComponent(part); } catch { return part; }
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
const useCluster = () => {
  const [state, set] = useState({ nodes: null, history: [], changes: [], problem: null });
  useEffect(() => {
    let stopped = false, timer;
    const ask = async () => {
      let pause = POLL_MILLIS;
      if (!document.hidden) {
        try {
          const { nodes, answeredBy } = await read('nodes');
          nodes.sort((a, b) => a.node.localeCompare(b.node, 'en', { numeric: true }));
          followClock(nodes.find(({ leader }) => leader?.here));
          if (!stopped) set((last) => next(last, nodes, nodes.find(({ node }) => node === answeredBy)));
        } catch (problem) {
          followClock(null);
          if (!stopped) set((last) => ({ ...last, problem }));
          if (problem.code === 'UNAUTHENTICATED') pause *= 10; // each refusal goes to the audit log
        }
      }
      if (!stopped) timer = setTimeout(ask, pause);
    };
    ask();
    return () => { stopped = true; clearTimeout(timer); };
  }, []);
  return state;
};

/** `own` is the status of the node that serves the page. */
const next = (last, nodes, own) => {
  const leader = nodes.find(({ leader }) => leader?.here);
  const known = last.changes[0];
  const now = leader ? `${leader.node} leads, elected in term ${leader.term}` : withoutLeader(nodes, own);
  const elected = Number(leader?.leaderSinceMillis ?? 0);
  return {
    nodes,
    own,
    problem: null,
    history: sampled(last.history, nodes),
    changes: known?.text === now ? last.changes : [{ at: elected || Date.now(), isExact: elected > 0, text: now, leads: !!leader }, ...last.changes].slice(0, 50),
  };
};

const Login = ({ why, done }) => {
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
    <small>The node says: ${why.message}</small>
  </form></main>`;
};

/** Who is signed in, and the namespaces that this user may see, largest first. */
const readAccount = async () => {
  const [{ result: { identity }, rights }, { namespaces: { namespaces = [] } }] = await Promise.all([read('console/identity'), read('listNamespaces')]);
  const keyNamespaces = namespaces.filter(({ holdsKeys }) => holdsKeys).map(({ name }) => name);
  return { identity, rights, keyNamespaces, namespaces: namespaces.sort((a, b) => Number(b.elements ?? 0) - Number(a.elements ?? 0)).map(({ name }) => name) };
};

/** The namespace of the address; else the last one that this browser showed; else the largest. */
const useNamespace = (asked, all = []) => {
  const first = useRef('');
  useEffect(() => { if (asked) localStorage.setItem('namespace', asked); }, [asked]);
  first.current = asked || ([first.current, localStorage.getItem('namespace'), all[0]].find((name) => all.includes(name)) ?? '');
  return first.current;
};

const User = ({ identity: { accessControl, user, roles = [], administrator } }) => (accessControl
  ? html`<span class="user" title=${`Signed in as ${user}, with ${roles.length ? `the roles ${roles.join(', ')}` : 'no role'}`}>
      <strong>${user}</strong><small>${administrator ? 'administrator' : roles.join(', ') || 'no role'}</small></span>`
  : html`<span class="user" title="Anyone who can reach this node may do everything"><small>No access control</small></span>`);

const NoNamespace = ({ isLimited }) => (isLimited
  ? html`<div class="empty"><h2>There is no namespace that you may read</h2><p>An administrator can give you a role.</p></div>`
  : html`<div class="empty"><h2>There is no data yet</h2><p>The first write creates a namespace:</p><code>whatnot put /greeting hello</code></div>`);

/** Asks before something is done to others. Each question has its own dialog, so that a late answer can't reach the next one. */
const Confirm = ({ ask, closed }) => {
  const dialog = useRef(null), isSending = useRef(false), [problem, setProblem] = useState(''), [busy, setBusy] = useState(false);
  useEffect(() => { dialog.current.showModal(); }, []);
  const close = () => dialog.current?.close();
  const go = async () => {
    if (isSending.current) return;
    isSending.current = true;
    setBusy(true);
    setProblem('');
    try {
      await ask.action();
      close();
    } catch (e) {
      setProblem(e instanceof Refused ? e.message : `The node does not answer (${e.message}). The request may still take effect.`);
    }
    isSending.current = false;
    setBusy(false);
  };
  return html`<dialog ref=${dialog} onClose=${closed}>
    <h2>${ask.title}</h2><p>${ask.text}</p>
    ${problem && html`<p class="problem" role="alert">${problem}</p>`}
    <div class="buttons"><button onClick=${close}>Close</button>
      <button class="danger" disabled=${busy} onClick=${go}>${busy ? 'Waiting for the node …' : ask.button}</button></div></dialog>`;
};

/** The pages of one user. */
const Console = ({ changeUser }) => {
  const [ask, setAsk] = useState(null), now = usePlace(), cluster = useCluster();
  const status = cluster.nodes?.find((node) => !node.problem), left = recoveryLeft(cluster.nodes);
  const account = usePoll(() => (status ? readAccount() : null), [!status, status?.namespaces], { millis: 2000 });
  const { identity, rights, namespaces, keyNamespaces } = account.value ?? {}, namespace = useNamespace(now.namespace, namespaces);
  const title = `${left ? `Recovering, ${timeLeft(left)} – ` : ''}${VIEWS[now.view][0]} – ${status?.cluster ?? 'Whatnot'}`;
  useEffect(() => { document.title = title; }, [title]);
  if (cluster.problem instanceof Refused && cluster.problem.code === 'UNAUTHENTICATED') return html`<${Login} why=${cluster.problem} done=${changeUser} />`;
  const [, View] = VIEWS[now.view], isOfCluster = OF_CLUSTER.includes(now.view), isLimited = identity?.accessControl && !identity.administrator;
  const choose = (event) => { window.location.hash = link(now.view, event.target.value); };
  return html`
    <div class="top-bar"><header>
      <a class="name" href="#/cluster"><img src="icon.svg" alt="" width="28" height="28" /><strong>${status?.cluster ?? 'Whatnot'}</strong></a>
      <nav>${Object.entries(VIEWS).map(([view, [name]]) => html`
        <a key=${view} href=${link(view, view === 'cluster' ? '' : namespace)} aria-current=${view === now.view ? 'page' : null}>${name}</a>`)}</nav>
      ${!isOfCluster && namespace && html`<label class="namespace"><span>Namespace</span>
        <select aria-label="Namespace" value=${namespace} onChange=${choose}>
          ${[...new Set([...namespaces ?? [], namespace])].sort().map((name) => html`<option key=${name} value=${name} selected=${name === namespace}>${name}</option>`)}
        </select></label>`}
      <${Health} nodes=${cluster.nodes} own=${cluster.own} problem=${cluster.problem} />
      ${identity && html`<${User} identity=${identity} />`}
      ${sessionStorage.getItem('token') && html`<button class="quiet" onClick=${() => { logout(); changeUser(); }}>Sign out</button>`}
    </header><${Recovery} nodes=${cluster.nodes} /></div>
    <main>
      <${Problem} what="The cluster's status can't be read" problem=${cluster.problem} />
      ${!cluster.problem && html`<${Outdated} own=${cluster.own} />`}
      <${Problem} what="Your rights and namespaces can't be read" problem=${cluster.problem ? null : account.problem} retry=${account.retry} />
      ${isOfCluster || (identity && namespace)
        ? html`<${View} key=${isOfCluster ? now.view : `${now.view} ${namespace} ${isLimited ? rights : ''}`} ...${cluster} namespace=${namespace} holdsKeys=${keyNamespaces?.includes(namespace)} path=${now.path} identity=${identity} isLimited=${isLimited} confirm=${setAsk} />`
        : identity && html`<${NoNamespace} isLimited=${isLimited} />`}</main>
    ${ask && html`<${Confirm} key=${ask} ask=${ask} closed=${() => setAsk(null)} />`}`;
};

/** Starts anew for each user, so that nothing of the last one stays on the page. */
const App = () => {
  const [user, setUser] = useState(0);
  return html`<${Console} key=${user} changeUser=${() => setUser(user + 1)} />`;
};

render(html`<${App} />`, document.body);
