// The console's entry point. It shows the cluster as seen by the node that serves it.

import * as api from './api.js';
import { Domain } from './domain.js';
import { Domains } from './domains.js';
import { nameIn, time } from './format.js';
import { Charts } from './charts.js';
import { Nodes } from './nodes.js';
import { Field, Form, byLength, usePoll, errorMessage } from './components.js';
import { html, render, useEffect, useState } from './preact.js';
import { Health } from './health.js';
import { Uploads, clearUploads } from './upload.js';

/** Returns the domain and the key or folder in the URL fragment as path segments. The URL is untrusted input. */
function useRoute() {
  const read = () => {
    const [path, target] = location.hash.slice(2).split('/').filter(api.isSegment);
    return { path, target, isFolder: /%2F\/$/i.test(location.hash) };
  };
  const [route, setRoute] = useState(read);
  useEffect(() => {
    const change = () => setRoute(read());
    addEventListener('hashchange', change);
    return () => removeEventListener('hashchange', change);
  }, []);
  return route;
}

const ConnectionAlert = ({ error, at }) => html`
  <p class="lost" role="alert">${errorMessage(error)} ${at ? `Last updated at ${time(at)}. ` : ''}Open the console of another node, or wait: this page keeps retrying.</p>`;

function Cluster() {
  const { path, target, isFolder } = useRoute();
  const [node, setNode] = useState(null);
  const health = usePoll(api.health, 2000);
  const nodes = usePoll(api.nodes, 5000);
  const minute = usePoll(api.lastMinute, 10000);
  const hour = usePoll(api.lastHour, 30000);
  const domains = usePoll(api.domains, byLength(10000));
  const opened = domains.value?.find((domain) => domain.path === path);
  const state = health.value?.state;
  useEffect(() => { document.title = !state || state === 'ok' ? 'Ringo' : `${state} – Ringo`; }, [state]);
  const choose = (name) => {
    setNode(name);
    location.hash = '#/';
    document.getElementById('domains')?.focus();
  };
  return html`
    <main data-stale=${Boolean(health.error)}>
      ${health.error && html`<${ConnectionAlert} ...${health} />`}
      ${health.value ? html`<${Health} health=${health.value} />` : !health.error && html`<p role="status">Loading …</p>`}
      ${nodes.value && html`<${Nodes} nodes=${nodes.value} health=${health.value} load=${minute.value} onChoose=${choose} />`}
      ${path && domains.value && !opened && html`
        <p class="lost" role="alert"><bdi>${nameIn(path)}</bdi> is not in the list. It does not exist${api.isSignedIn() && ', or your token may not read it'}.</p>`}
      ${opened ? html`<${Domain} key=${path} listed=${opened} target=${target} isFolder=${isFolder} health=${health.value} />`
        : html`<${Domains} key=${node} all=${domains.value} health=${health.value} error=${domains.error} refresh=${domains.refresh} node=${node} onAnyNode=${() => setNode(null)} />`}
      ${hour.value && html`<${Charts} nodes=${hour.value} />`}
      <${Uploads} />
    </main>`;
}

/** Asks for a token, which is kept until the tab is closed. */
function SignIn({ reason, onDone }) {
  const action = async ({ token }) => {
    await api.signIn(token.value.trim());
    onDone();
  };
  return html`
    <main>
      <section aria-labelledby="sign-in">
        <h1 id="sign-in">Sign in</h1>
        <p>${reason} <a href="/page/guide.html?run/tokens" target="_blank">How to get a token</a></p>
        <${Form} label="Sign in" buttons=${['Sign in']} action=${action}>
          <${Field} label="Token"><input name="token" type="password" required autofocus autocomplete="off" /><//>
        <//>
      </section>
    </main>`;
}

function Console() {
  const [reason, setReason] = useState('');
  useEffect(() => api.whenUnauthorized(setReason), []);
  const signOut = () => {
    clearUploads();
    api.signOut();
    setReason('You are signed out.');
  };
  return html`
    <header>
      <img src="/page/icon.svg" alt="" width="24" height="24" /> <b>Ringo</b> <span class="dim">${location.host}</span>
      ${!reason && api.isSignedIn() && html`<button type="button" class="link" onClick=${signOut}>Sign out</button>`}
    </header>
    ${reason ? html`<${SignIn} reason=${reason} onDone=${() => setReason('')} />` : html`<${Cluster} />`}`;
}

render(html`<${Console} />`, document.body);
