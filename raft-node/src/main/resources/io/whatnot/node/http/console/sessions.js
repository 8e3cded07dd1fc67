import { html, useEffect, useState } from './ui.js';
import { count, duration, link, read, send } from './api.js';
import { Caching } from './caching.js';
import { Problem } from './poll.js';

const PAGES = 5; // of a thousand sessions
const SHOWN = 200;

/** The sessions of all clients, asked for each second, and less often the more there are. */
const useSessions = () => {
  const [state, set] = useState({ sessions: null, more: false, problem: null });
  useEffect(() => {
    let stopped = false, timer;
    const load = async () => {
      const sessions = [];
      let pages = 0, more = !document.hidden;
      try {
        for (; more && pages < PAGES && !stopped; pages++) {
          const { sessions: page } = await read('listSessions', { after: sessions.at(-1)?.session.session ?? 0 });
          sessions.push(...page.sessions ?? []);
          more = page.more ?? false;
        }
        if (pages && !stopped) set({ sessions, more, problem: null });
      } catch (e) {
        if (!stopped) set((last) => ({ ...last, problem: e }));
        if (e.code === 'PERMISSION_DENIED') return; // asking again would only fill the audit log
      }
      if (!stopped) timer = setTimeout(load, 1000 * Math.max(1, pages));
    };
    load();
    return () => { stopped = true; clearTimeout(timer); };
  }, []);
  return state;
};

/** What one session holds and waits for, and how to end it. */
export const Session = ({ session, isLimited, confirm }) => {
  const [trace, setTrace] = useState(null), [problem, setProblem] = useState(null);
  useEffect(() => {
    let stopped = false;
    const load = () => {
      if (!document.hidden) {
        read('traceSession', { session }).then(
          ({ sessionTrace }) => { if (!stopped) { setTrace(sessionTrace); setProblem(null); } },
          (e) => {
            if (!stopped) setProblem(e);
            if (['INVALID_ARGUMENT', 'PERMISSION_DENIED'].includes(e.code)) clearInterval(timer); // it has ended, or is not for this user
          });
      }
    };
    load();
    const timer = setInterval(load, 1000);
    return () => { stopped = true; clearInterval(timer); };
  }, [session]);
  if (problem) return html`<${Problem} what="The session can't be read" problem=${problem} />`;
  if (!trace) return null;
  const end = () => confirm({
    title: 'End this session?',
    text: `All locks of ${trace.session?.name} end, and its ephemeral elements are deleted. The client is notified.`,
    button: 'End the session',
    action: () => send('endSession', { session }),
  });
  return html`<dl>
      <dt>Session</dt><dd>${session}</dd>
      ${trace.session?.user && html`<dt>User</dt><dd>${trace.session.user}</dd>`}
      <dt>Ttl</dt><dd>${duration(Number(trace.ttl))}</dd>
      <dt>Without a heartbeat</dt><dd>ends in ${duration(Number(trace.remaining ?? 0))}</dd>
    </dl>
    <ul class="plain">${(trace.requests ?? []).map(({ namespace, targets = [], request, position }) => html`
      <li key=${request.sequence}>${request.waiting ? `waits at position ${position} for` : 'holds'} ${targets.map((target) => target.path).join(', ')} in ${namespace} <${Caching} lock=${request} /></li>`)}</ul>
    ${trace.more && html`<p class="quiet">and more: <code>whatnot session ${session}</code></p>`}
    ${!isLimited && html`<button class="danger" onClick=${end}>End the session</button>`}`;
};

const matches = ({ session: { session, name = '', user = '' } }, text) =>
  session === text || name.toLowerCase().includes(text) || user.toLowerCase().includes(text);

export const Sessions = ({ namespace, path, isLimited, confirm }) => {
  const { sessions, more, problem } = useSessions(), [text, setText] = useState('');
  const selected = path.slice(1);
  const select = (session) => { window.location.replace(link('sessions', namespace, `/${session}`)); };
  const failure = html`<${Problem} what="The sessions can't be read" problem=${problem} />`;
  if (!sessions) return problem ? failure : html`<p class="empty">Asking the node …</p>`;
  const found = sessions.filter((each) => matches(each, text.trim().toLowerCase()));
  const chosen = sessions.find(({ session }) => session.session === selected);
  return html`${failure}<section class="split">
    <div class="card tree">
      <header class="filters"><input type="search" placeholder="Client, user or number" aria-label="Client, user or number" value=${text} onInput=${(event) => setText(event.target.value)} /></header>
      <div class="rows"><table class="list">
        <thead><tr><th>Client</th><th class="number">Holds</th><th class="number">Waits</th><th class="number" title="elements that end with the session">Ephemeral</th><th class="number" title="unless the client sends a heartbeat">Ends in</th></tr></thead>
        <tbody>${found.slice(0, SHOWN).map(({ session: { session, name, user }, leases, waiting, ephemerals, remaining }) => html`
          <tr key=${session} class=${session === selected ? 'selected' : ''} onClick=${() => select(session)}>
            <td><button class="quiet" aria-pressed=${session === selected}>${name || `session ${session}`}</button>${user && html`<small>${user}</small>`}</td>
            <td class="number">${count(leases)}</td><td class=${`number ${waiting ? 'warn' : ''}`}>${count(waiting)}</td><td class="number">${count(ephemerals)}</td>
            <td class="number">${duration(Number(remaining ?? 0))}</td></tr>`)}</tbody></table></div>
      <footer>${count(found.length)} ${found.length === 1 ? 'session' : 'sessions'}${isLimited ? ' of your user' : ''}${found.length > SHOWN ? `, the first ${SHOWN} shown` : ''}${more ? html`, and more: <code>whatnot sessions</code>` : ''}</footer>
    </div>
    <aside class="card details">${selected
      ? html`<h2>${chosen?.session.name || `session ${selected}`}</h2>
        ${chosen || more ? html`<${Session} key=${selected} session=${selected} isLimited=${isLimited} confirm=${confirm} />` : html`<p class="quiet">${isLimited ? 'Your user has no session with this id. It may have ended.' : 'No session has this id. It may have ended.'}</p>`}`
      : html`<p class="quiet">Choose a session to see what it holds and waits for.</p>`}</aside>
  </section>`;
};
