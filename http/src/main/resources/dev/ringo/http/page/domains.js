// The list of buckets, domains and tables.

import * as api from './api.js';
import { bytes, count, nameOf, nodeName } from './format.js';
import { usePoll, errorMessage } from './components.js';
import { ObjectCount } from './count.js';
import { New } from './create.js';
import { usePublicBadge } from './policy.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { creatableNames, isStandby, may } from './rights.js';
import { useView } from './view.js';

const PAGE_SIZE = 10;
const TYPING_PAUSE_MS = 150;

/** Describes a domain's replicas. Only a healthy cluster is known to have the configured number. */
export function replicasOf(domain, health) {
  const configured = domain.replicas === 'all' ? 'every node' : count(domain.replicas);
  if (['ok', 'degraded'].includes(health?.state)) return health.nodes < domain.replicas ? `${health.nodes} of ${configured}` : configured;
  const up = health && health.nodes + health.leaving_nodes - health.unreachable.length;
  return up < domain.replicas ? `at most ${count(up)} of ${configured}` : `up to ${configured}`;
}

export const linkTo = (domain, key) => `#/${domain.path}${key === undefined ? '' : `/${key}`}`;

function Row({ domain, health }) {
  const name = nameOf(domain.domain, domain.path);
  const badge = usePublicBadge(domain, health);
  return html`
    <tr>
      <th scope="row"><div class="name"><a href=${linkTo(domain)} title=${name}><bdi>${name}</bdi></a>${[domain.table && 'table', domain.bucket && 'bucket', isStandby(domain) && 'standby']
        .map((tag) => tag && html`<span class="tag">${tag}</span>`)}${badge('', true)}</div></th>
      <td>${domain.size === undefined ? '–' : bytes(domain.size)}</td>
      <td class="wide">${domain.bucket && may('read', domain, '') ? html`<${ObjectCount} bucket=${domain} isBrief />` : domain.entries === undefined ? '–' : count(domain.entries)}</td>
      <td>${replicasOf(domain, health)}</td>
    </tr>`;
}

/** Polls a search, less often if the node has many domains to go through. */
function useSearch(search) {
  const latest = useRef(search);
  const poll = usePoll(() => api.domains(latest.current), (found) => Math.max(10000, 10 * (found?.matches ?? 0)));
  useEffect(() => {
    const timer = latest.current !== search && setTimeout(poll.refresh, TYPING_PAUSE_MS);
    latest.current = search;
    return () => clearTimeout(timer);
  }, Object.values(search));
  return poll;
}

export function Domains({ health, node, onAnyNode }) {
  const [{ find = '' }, setView] = useView();
  const [order, setOrder] = useState('name');
  const [limit, setLimit] = useState(PAGE_SIZE);
  const { value: found, error, refresh } = useSearch({ find: find.trim(), node, order, limit });
  const shown = found?.items ?? [];
  const head = (title, by, wide) => html`
    <th scope="col" class=${wide && 'wide'} aria-sort=${order === by ? (by === 'name' ? 'ascending' : 'descending') : 'none'}>
      <button type="button" class="link" onClick=${() => setOrder(by)}>${title}</button>
    </th>`;
  return html`
    <section aria-labelledby="domains">
      <h2 id="domains" tabindex="-1">Buckets, domains and tables <small>${found && count(found.matches)}</small></h2>
      <div class="find">
        <input type="search" aria-label="Find a domain or table" placeholder="Name contains …" autocomplete="off" spellcheck="false"
          value=${find} onInput=${(event) => setView({ find: event.currentTarget.value })} />
        ${node && html`<button type="button" class="quiet" onClick=${onAnyNode}>only on ${nodeName(node)} <span aria-hidden="true">×</span><span class="unseen">: show all</span></button>`}
      </div>
      ${shown.length > 0 && html`
        <table class="domains">
          <thead><tr>${head('Name', 'name')}${head('Stored', 'size')}${head('Items', 'entries', true)}<th scope="col">Replicas</th></tr></thead>
          <tbody>${shown.map((domain) => html`<${Row} key=${domain.path} domain=${domain} health=${health} />`)}</tbody>
        </table>`}
      ${shown.length < found?.matches && html`
        <button type="button" class="quiet" onClick=${() => setLimit(shown.length * 5)}>Show more of ${count(found.matches)}</button>`}
      <p role="status">${error ? `The list is not up to date: ${errorMessage(error)}`
        : !found ? 'Loading …' : shown.length > 0 ? '' : find || node ? 'No matches.'
          : may('read', { path: '' }) ? 'There are none yet.' : 'There are none that you may use.'}</p>
      ${creatableNames().length > 0 && html`<${New} onCreated=${refresh} />`}
    </section>`;
}
