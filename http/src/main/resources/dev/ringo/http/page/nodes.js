// The nodes: state, disk, memory, requests, version; and the copies that move between them.

import { bytes, counted, hostOf, nameOf, nodeName, short, span, time } from './format.js';
import { Bar, useMore } from './parts.js';
import { html } from './preact.js';

const FIRST = 8;

/** The state of a node in words, the worse the sooner in the list. */
function stateOf(node) {
  if (node.missing) return ['bad', `missing since ${time(new Date(node.missing))}`];
  if (!node.ok) return ['bad', 'does not answer'];
  if (node.disk_error) return ['bad', 'takes no values'];
  if (!node.on_ring) return ['warn', 'joins or leaves'];
  return node.damaged > 0 ? ['warn', counted(node.damaged, 'damaged place')] : ['ok', 'up'];
}

const RANKS = ['bad', 'warn', 'ok'];

/** Joins the members with the missing nodes, which may be members no more; troubled ones come first. */
function all(nodes, health) {
  const missing = (health?.missing_nodes ?? []).map(({ node, since }) => ({ node, missing: since }));
  return [...missing, ...nodes.filter(({ node }) => !missing.some((one) => one.node === node))]
    .map((node) => ({ ...node, state: stateOf(node) }))
    .sort((one, other) => RANKS.indexOf(one.state[0]) - RANKS.indexOf(other.state[0]));
}

function forecast(node) {
  if (node.disk_growth === undefined) return 'forecast after an hour';
  if (node.disk_full_in === undefined) return 'does not grow';
  return node.disk_full_in > 365 ? 'not full within a year' : `full in ${span(node.disk_full_in * 86400)}`;
}

function Disk({ node }) {
  if (!node.disk_size) return html`<span class="dim">${node.ok ? 'none: all in memory' : '–'}</span>`;
  const used = node.disk_size - node.disk_available;
  if (node.disk_available === 0) return html`<${Bar} share=${1} /> full`;
  return html`<${Bar} share=${used / node.disk_size} /> ${bytes(node.disk_available)} left, <span data-soon=${node.disk_full_in < 14}>${forecast(node)}</span>`;
}

const Memory = ({ node }) => (node.ok
  ? html`<${Bar} share=${node.stored / node.stored_max} /> ${bytes(node.stored)} of ${bytes(node.stored_max)}` : '–');

function requests(node, load) {
  const report = load?.find((one) => one.node === node.node && one.ok);
  if (!report) return '–';
  const seconds = report.seconds * report.puts.length;
  const rate = (counts) => short(counts.reduce((sum, number) => sum + number, 0) / seconds);
  return `${rate(report.puts)} puts, ${rate(report.gets)} gets a second`;
}

const Row = ({ node, load, onChoose }) => html`
  <tr data-state=${node.state[0]}>
    <th scope="row">
      <button type="button" class="link" title=${`Show the domains on ${node.node}`} onClick=${() => onChoose(node.node)}>${nodeName(node.node)}</button>
      <span class="dim">${hostOf(node.node)}</span>
    </th>
    <td class="state" title=${node.disk_error}>${node.state[1]}</td>
    <td data-title="Disk"><${Disk} node=${node} /></td>
    <td data-title="Memory"><${Memory} node=${node} /></td>
    <td data-title="Requests">${requests(node, load)}</td>
    <td data-title="Version">${node.version || '–'}</td>
  </tr>`;

function Moving({ health }) {
  const [shown, more] = useMore(health.moving, 3);
  return health.catching_up > 0 && html`
    <h3>${counted(health.catching_up, 'copy is', 'copies are')} being filled</h3>
    <ul class="moving">
      ${shown.map((copy) => html`
        <li key=${copy.id + copy.node}>
          <${Bar} share=${copy.entries / Math.max(1, copy.entries + copy.behind)} />
          <bdi>${nameOf(copy.domain, copy.path)}</bdi> on ${nodeName(copy.node)}: ${copy.behind > 0 ? `${counted(copy.behind, 'entry', 'entries')} to go` : 'begins'}
        </li>`)}
    </ul>
    ${more}`;
}

export function Nodes({ nodes, health, load, onChoose }) {
  const rows = all(nodes, health);
  const answering = rows.filter((node) => node.ok).length;
  const [shown, more] = useMore(rows, FIRST);
  return html`
    <section aria-labelledby="nodes">
      <h2 id="nodes">Nodes <small>${answering === rows.length ? rows.length : `${answering} of ${rows.length} answer`}</small></h2>
      <table class="nodes">
        <thead><tr>${['Node', 'State', 'Disk', 'Memory for copies', 'Requests', 'Version'].map((title) => html`<th scope="col">${title}</th>`)}</tr></thead>
        <tbody>${shown.map((node) => html`<${Row} key=${node.node} ...${{ node, load, onChoose }} />`)}</tbody>
      </table>
      ${more}
      ${health && html`<${Moving} health=${health} />`}
    </section>`;
}
