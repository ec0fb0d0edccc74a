// Whether everything is well, and if not: what is wrong, since when, where, what still works, and what to do.

import { counted, hostOf, nodeName, span, time } from './format.js';
import { html } from './preact.js';

const HEADLINES = {
  ok: 'Everything is well.',
  'node missing': 'All data has its copies, but a node is missing.',
  'under-replicated': 'All data is there, but in too few copies.',
  'read-only': 'All data can be read, but not every node takes new values.',
  'some domains unavailable': 'Some domains cannot be read or written.',
  unavailable: 'No domain can be read or written.',
};

const ago = (text) => `${time(new Date(text))}, ${span((Date.now() - new Date(text)) / 1000)} ago`;

/** The nodes that the trouble is on, each with a reason or a time. */
function nodesOf(health) {
  return [
    ...health.missing_nodes.map(({ node, since }) => ({ node, reason: `does not answer since ${time(new Date(since))}` })),
    ...health.away.filter((node) => !health.missing_nodes.some((missing) => missing.node === node))
      .map((node) => ({ node, reason: 'does not answer' })),
    // The sentence has the reasons of the first three.
    ...health.read_only_nodes.map(({ node, reason }, i) => ({ node, reason: i > 2 && reason })),
  ];
}

/** The guide's name is in its address. */
const titleOf = (page) => page.replace('run/', '').replaceAll('-', ' ');

const Advice = ({ advice }) => html`
  <dt>Still works</dt><dd>${advice.works}</dd>
  <dt>What to do</dt>
  <dd>
    <p>${advice.todo}</p>
    ${advice.command && html`<pre tabindex="0" aria-label="Command">${advice.command.split(' ').map((word) => html`<span>${word}</span> `)}</pre>`}
    <p><a href=${`/page/guide.html?${advice.page}`} target="_blank">Step by step: ${titleOf(advice.page)}</a></p>
  </dd>`;

export function Verdict({ health }) {
  const nodes = nodesOf(health);
  // The full names of nodes have a row of their own.
  const sentence = health.summary.split(' Missing: ')[0].replace(/ringo-(\w{8})\w{24}@\S+/g, '$1');
  const state = health.state === 'ok' && health.advice ? 'node missing' : health.state;
  return html`
    <section class="verdict" data-state=${state}>
      <div role="status">
        <h1>${HEADLINES[state] ?? state}</h1>
        <p class="lead">${sentence}</p>
        ${health.insecure && html`<p><b>Insecure:</b> whoever reaches this node can read and change everything.</p>`}
      </div>
      ${state !== 'ok' && html`
        <dl>
          ${health.since && html`<dt>Since</dt><dd>${ago(health.since)}</dd>`}
          ${nodes.length > 0 && html`<dt>Where</dt><dd><ul>${nodes.slice(0, 5).map(({ node, reason }) => html`
            <li key=${node}><b title=${node}>${nodeName(node)}</b> ${hostOf(node)} ${reason}</li>`)}
            ${nodes.length > 5 && html`<li>and ${counted(nodes.length - 5, 'other node')}</li>`}</ul></dd>`}
          ${health.advice && html`<${Advice} advice=${health.advice} />`}
        </dl>`}
    </section>`;
}
