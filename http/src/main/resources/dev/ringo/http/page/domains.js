// The list of domains and tables, and the form for new ones.

import * as api from './api.js';
import { bytes, count, nameOf, nodeName } from './format.js';
import { Check, Field, Form, usePoll, errorMessage } from './components.js';
import { ObjectCount } from './count.js';
import { createBucket, setVersioning } from './objects.js';
import { usePublicBadge } from './policy.js';
import { html, useEffect, useRef, useState } from './preact.js';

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

async function create({ name, kind, replicas, partitions, everywhere, noindex, encoded, versioning, lock, quota }) {
  const path = api.pathOf(name.value, encoded.checked);
  if (kind.value === 'bucket') {
    await createBucket(path, lock.checked);
    try {
      if (versioning.checked) await setVersioning({ path }, 'Enabled');
      if (quota.value) await api.setQuota(path, quota.value);
      if (replicas.value) await api.setReplicas(path, replicas.value);
    } catch (error) {
      throw new api.ApiError(`The bucket was created, but not with all its settings: ${errorMessage(error)}`);
    }
    return 'Created.';
  }
  const isTable = kind.value === 'table';
  const options = [
    replicas.value && !(isTable && everywhere.checked) && `replicas=${replicas.value}`,
    isTable && everywhere.checked && 'replicas=all',
    isTable && partitions.value && `partitions=${partitions.value}`,
    !isTable && noindex.checked && 'noindex'].filter(Boolean);
  const fewer = await (isTable ? api.createTable : api.createDomain)(path, options);
  return typeof fewer === 'string' ? `Created with ${fewer} replicas: there are too few nodes.` : 'Created.';
}

const New = ({ onCreated }) => html`
  <details class="new">
    <summary>New bucket, domain or table</summary>
    <${Form} label="New bucket, domain or table" buttons=${['Create']} action=${async (fields) => {
      const message = await create(fields);
      onCreated();
      return message;
    }}>
      <div class="fields">
        <${Field} label="Name"><input name="name" required autocomplete="off" spellcheck="false" /><//>
        <${Field} label="Kind"><select name="kind"><option value="bucket">bucket: objects, as in S3</option><option value="domain">domain: immutable values</option><option value="table">table: mutable values</option></select><//>
        <${Field} label="Replicas"><input name="replicas" type="number" min="1" max="100" placeholder="default" /><//>
      </div>
      <div class="fields for-bucket">
        <${Field} label="Quota in GB"><input name="quota" type="number" min="0.001" step="any" placeholder="none" /><//>
        <${Check} name="versioning" label="keep old versions" />
        <${Check} name="lock" label="object lock, and versioning for good" />
      </div>
      <details>
        <summary>Advanced options</summary>
        <div class="fields">
          <${Field} label="Partitions of a table"><input name="partitions" type="number" min="1" max="1024" placeholder="default" /><//>
          <${Check} name="everywhere" label="table with a replica on every node" />
          <${Check} name="noindex" label="domain with noindex" />
          <${Check} name="encoded" label="the name is percent-encoded" />
        </div>
      </details>
    <//>
  </details>`;

function Row({ domain, health }) {
  const name = nameOf(domain.domain, domain.path);
  const badge = usePublicBadge(domain, health);
  return html`
    <tr>
      <th scope="row"><div class="name"><a href=${linkTo(domain)} title=${name}><bdi>${name}</bdi></a>${[domain.table && 'table', domain.bucket && 'bucket']
        .map((tag) => tag && html`<span class="tag">${tag}</span>`)}${badge('', true)}</div></th>
      <td>${domain.size === undefined ? '–' : bytes(domain.size)}</td>
      <td class="wide">${domain.bucket ? html`<${ObjectCount} bucket=${domain} isBrief />` : domain.entries === undefined ? '–' : count(domain.entries)}</td>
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
  const [find, setFind] = useState('');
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
        <input type="search" aria-label="Find a domain or table" placeholder="Find by name" autocomplete="off" spellcheck="false"
          value=${find} onInput=${(event) => setFind(event.currentTarget.value)} />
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
        : !found ? 'Loading …' : shown.length > 0 ? '' : find || node ? 'No matches.' : 'There are none yet.'}</p>
      <${New} onCreated=${refresh} />
    </section>`;
}
