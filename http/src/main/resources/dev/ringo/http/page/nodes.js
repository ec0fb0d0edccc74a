// The node table (state, disk, memory, requests, metadata log, version) and the replicas that are catching up.

import { bytes, counted, hostOf, nameOf, nodeName, short, span, time } from './format.js';
import { Bar, Outdated, useMore } from './components.js';
import { html } from './preact.js';

const PAGE_SIZE = 8;

/** Returns the severity and label of a node's state, checking the worst conditions first. */
function stateOf(node, health) {
  if (node.missing) return ['bad', `missing since ${time(new Date(node.missing))}`];
  if (!node.ok) return ['bad', 'unreachable'];
  if (node.disk_error) return ['bad', 'read-only'];
  if (health?.slow_stores?.includes(node.node)) return ['warn', 'slow disk'];
  if (!node.on_ring) return ['warn', 'joining or leaving'];
  return node.damaged > 0 ? ['warn', counted(node.damaged, 'damaged region')] : ['ok', 'up'];
}

const RANKS = ['bad', 'warn', 'ok'];

/** Merges the members with the missing nodes, which may no longer be members. Unhealthy nodes come first. */
function all(nodes, health) {
  const missing = (health?.missing_nodes ?? []).map(({ node, since }) => ({ node, missing: since }));
  return [...missing, ...nodes.filter(({ node }) => !missing.some((one) => one.node === node))]
    .map((node) => ({ ...node, state: stateOf(node, health) }))
    .sort((one, other) => RANKS.indexOf(one.state[0]) - RANKS.indexOf(other.state[0]));
}

function forecast(node) {
  if (node.disk_growth === undefined) return 'forecast after an hour';
  if (node.disk_full_in === undefined) return 'not growing';
  return node.disk_full_in > 365 ? 'not full within a year' : `full in ${span(node.disk_full_in * 86400)}`;
}

/** What is left excludes the reserve that a node keeps free. */
function Disk({ node }) {
  if (!node.disk_size) return html`<span class="dim">${node.ok && !node.disk_error ? 'none: all in memory' : 'unknown'}</span>`;
  const used = node.disk_size - node.disk_free;
  return html`
    <${Bar} share=${1 - node.disk_available / node.disk_size} /> ${bytes(used)} of ${bytes(node.disk_size)} used,${' '}
    ${node.disk_available === 0 ? 'full' : html`${bytes(node.disk_available)} left, <span data-soon=${node.disk_full_in < 14}>${forecast(node)}</span>`}`;
}

const Memory = ({ node }) => (node.ok
  ? html`<${Bar} share=${node.stored / node.stored_max} /> ${bytes(node.stored)} of ${bytes(node.stored_max)}` : '–');

function requests(node, load) {
  const report = load?.find((one) => one.node === node.node && one.ok);
  if (!report) return '–';
  const seconds = report.seconds * report.puts.length;
  const rate = (counts) => short(counts.reduce((sum, number) => sum + number, 0) / seconds);
  return `${rate(report.puts)} puts, ${rate(report.gets)} gets per second`;
}

function roleOf(node, log) {
  const copy = log?.copies.find((one) => one.node === node.node);
  if (!copy) return '–';
  return copy.lag === undefined ? copy.role : `${copy.role}, lag ${copy.lag}`;
}

const Quorum = ({ log }) => log && html`
  <p><b>Metadata log:</b> ${log.leader
    ? `${log.voters_up} of ${counted(log.voters, 'voter')} up, led by ${nodeName(log.leader)}` : `no leader; ${log.problem}`}.</p>`;

const Row = ({ node, load, log, onChoose }) => html`
  <tr data-state=${node.state[0]}>
    <th scope="row">
      <button type="button" class="link" title=${`Show the domains on ${node.node}`} onClick=${() => onChoose(node.node)}>${nodeName(node.node)}</button>
      <span class="dim">${hostOf(node.node)}</span>
    </th>
    <td class="state" title=${node.disk_error}>${node.state[1]}</td>
    <td data-title="Disk"><${Disk} node=${node} /></td>
    <td data-title="Memory"><${Memory} node=${node} /></td>
    <td data-title="Requests">${requests(node, load)}</td>
    <td data-title="Metadata log">${roleOf(node, log)}</td>
    <td data-title="Version">${node.version || '–'}</td>
  </tr>`;

function Moving({ health }) {
  const [shown, more] = useMore(health.moving, 3);
  return health.catching_up > 0 && html`
    <h3>${counted(health.catching_up, 'replica is', 'replicas are')} catching up</h3>
    <ul class="moving">
      ${shown.map((replica) => html`
        <li key=${replica.id + replica.node}>
          <${Bar} share=${replica.entries / Math.max(1, replica.entries + replica.behind)} />
          <bdi>${nameOf(replica.domain, replica.path)}</bdi> on ${nodeName(replica.node)}: ${replica.behind > 0 ? `${counted(replica.behind, 'entry', 'entries')} behind` : 'starting'}
        </li>`)}
    </ul>
    ${more}`;
}

export function Nodes({ nodes, error, health, load, onChoose }) {
  const rows = all(nodes ?? [], health);
  const reachable = rows.filter((node) => node.ok).length;
  const [shown, more] = useMore(rows, PAGE_SIZE);
  const failure = html`<${Outdated} what="The list of nodes is" error=${error} />`;
  if (!nodes) return failure;
  return html`
    <section aria-labelledby="nodes">
      <h2 id="nodes">Nodes <small>${reachable === rows.length ? rows.length : `${reachable} of ${rows.length} reachable`}</small></h2>
      ${failure}
      <table class="nodes">
        <thead><tr>${['Node', 'State', 'Disk', 'Replica memory', 'Requests', 'Metadata log', 'Version'].map((title) => html`<th scope="col">${title}</th>`)}</tr></thead>
        <tbody>${shown.map((node) => html`<${Row} key=${node.node} log=${health?.metadata} ...${{ node, load, onChoose }} />`)}</tbody>
      </table>
      ${more}
      <${Quorum} log=${health?.metadata} />
      ${health && html`<${Moving} health=${health} />`}
    </section>`;
}
