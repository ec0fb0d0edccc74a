// The console's entry point. It shows the cluster as seen by the node that serves it.

import * as api from './api.js';
import { AccessKeys, Identity } from './access.js';
import { Bucket } from './bucket.js';
import { Domain } from './domain.js';
import { Domains } from './domains.js';
import { nameIn, time } from './format.js';
import { Charts } from './charts.js';
import { Jobs } from './jobs.js';
import { Nodes } from './nodes.js';
import { Overview } from './overview.js';
import { Outdated, usePoll, errorMessage } from './components.js';
import { html, render, useEffect, useState } from './preact.js';
import { Health, stateOf } from './health.js';
import { administersCluster, caller, setCaller } from './rights.js';
import { JobAccount } from './selection.js';
import * as session from './session.js';
import { SignIn, isReturning } from './sign-in.js';
import { Uploads } from './upload.js';

/** Reads the URL fragment `#PAGE/DOMAIN/KEY`. The page of data has no name, and reads any query itself. The URL is untrusted input. */
function useRoute() {
  const read = () => {
    const [place] = location.hash.slice(1).split('?');
    const [page, ...names] = (place || 'cluster').split('/');
    const [path, target] = names.filter(api.isSegment);
    return { page, path, target, isFolder: /%2F\/$/i.test(place) };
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

function Cluster({ health, onChoose }) {
  const nodes = usePoll(api.nodes, 5000);
  const minute = usePoll(api.lastMinute, 10000);
  const hour = usePoll(api.lastHour, 30000);
  return html`
    ${health.value ? html`<${Health} health=${health.value} />` : !health.error && html`<p role="status">Loading …</p>`}
    ${health.value && html`<${Overview} health=${health.value} />`}
    <${Nodes} nodes=${nodes.value} error=${nodes.error} health=${health.value} load=${minute.value} onChoose=${onChoose} />
    <${Jobs} />
    <${Charts} nodes=${hour.value} error=${hour.error} />`;
}

function Data({ route: { page, path, target, isFolder }, health, node, onAnyNode }) {
  const { value: opened, at, error, refresh } = usePoll(async () => path && api.domain(path), 10000);
  if (path && !at) return html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`;
  const outdated = html`<${Outdated} what="This page is" error=${error} />`;
  if (opened?.bucket) return html`${outdated}<${Bucket} bucket=${opened} showsSettings=${page === 'settings'} onEdit=${refresh} ...${{ target, isFolder, health }} />`;
  if (opened) return html`${outdated}<${Domain} domain=${opened} onEdit=${refresh} ...${{ target, isFolder, health }} />`;
  return html`
    ${outdated}
    ${path && !error && html`
      <p class="lost" role="alert"><bdi>${nameIn(path)}</bdi> is not in the list. It does not exist${caller().name && ', or your token may not read it'}.</p>`}
    <${Domains} key=${node} ...${{ health, node, onAnyNode }} />`;
}

function Page({ route }) {
  const [node, setNode] = useState(null);
  const health = usePoll(api.health, 2000);
  const state = health.value ? stateOf(health.value) : 'ok';
  useEffect(() => { document.title = state === 'ok' ? 'Ringo' : `${state} – Ringo`; }, [state]);
  const choose = (name) => {
    setNode(name);
    location.hash = '#/';
  };
  return html`
    <main data-stale=${Boolean(health.error)}>
      ${health.error && html`<${ConnectionAlert} ...${health} />`}
      ${route.page !== 'cluster' && state !== 'ok' && html`<p class="lost">State of the cluster: <a href="#cluster">${state}</a></p>`}
      ${route.page === 'cluster' ? html`<${Cluster} health=${health} onChoose=${choose} />`
        : route.page === 'access' ? html`<${AccessKeys} />`
          : html`<${Data} key=${route.path} ...${{ route, node }} health=${health.value} onAnyNode=${() => setNode(null)} />`}
      <div class="panels"><${JobAccount} /><${Uploads} /></div>
    </main>`;
}

const Pages = ({ page }) => html`
  <nav aria-label="Pages">
    ${[['#cluster', 'Cluster', ['cluster']], ['#/', 'Data', ['', 'settings']], administersCluster() && ['#access', 'Access keys', ['access']]].filter(Boolean).map(([href, title, pages]) => html`
      <a href=${href} aria-current=${pages.includes(page) && 'page'}>${title}</a>`)}
  </nav>`;

const Header = ({ children }) => html`
  <header><img src="/page/icon.svg" alt="" width="24" height="24" /> <b>Ringo</b> <span class="dim wide">${location.host}</span>${children}</header>`;

/** Asks who is signed in. It keeps asking, because an administrator can change a token's permissions. */
async function identify() {
  setCaller(await api.caller());
  session.begin();
}

function SignedIn({ onRefused }) {
  const route = useRoute();
  const { at, error } = usePoll(identify, 10000);
  useEffect(() => { if (error?.status === 401) onRefused(error.message); }, [error]);
  return html`
    <${Header}>
      ${at && html`<${Pages} page=${route.page} />`}
      ${at && caller().name && html`<${Identity} />`}
      ${session.token() && html`<button type="button" class="link" onClick=${() => session.end('You are signed out.')}>Sign out</button>`}
    <//>
    ${at ? html`<${Page} route=${route} />`
      : html`<main>${error && error.status !== 401 ? html`<${ConnectionAlert} error=${error} />` : html`<p role="status">Loading …</p>`}</main>`}`;
}

function Console() {
  const [reason, setReason] = useState(isReturning ? 'You can also use a token.' : session.whyEnded);
  return reason ? html`<${Header} /><${SignIn} reason=${reason} onDone=${() => setReason('')} />` : html`<${SignedIn} onRefused=${setReason} />`;
}

render(html`<${Console} />`, document.body);
