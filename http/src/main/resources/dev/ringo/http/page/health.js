// The health summary: what is wrong, since when and where, what still works, and what to do.

import { bytes, count, counted, hostOf, nodeName, span, time, visible } from './format.js';
import { html } from './preact.js';

/** Only the summary speaks of replication, because a single node has none. */
const HEADLINES = {
  ok: 'The cluster is healthy.',
  'node missing': 'All data is available, but a node is missing.',
  'slow store': 'All data is available, but a disk is slow.',
  'needs attention': 'All data is available, but the cluster needs attention.',
  'mirror stopped': 'All data is available, but the mirror has stopped.',
  'standby behind': 'All data is available, but a standby is behind its source.',
  degraded: 'All data is available, but a background job needs attention.',
  'under-replicated': 'All data is available, but some is under-replicated.',
  'certificate expired': 'The certificate of a node has expired.',
  'read-only': 'All data can be read, but some nodes reject writes.',
  'some domains unavailable': 'Some domains cannot be read or written.',
  unavailable: 'Nothing can be written, and reads are limited.',
};

/** Returns the cluster's state, or the most urgent warning if that is `ok`. */
export function stateOf({ state, advice, missing_nodes: missing, slow_stores: slow, standby }) {
  if (state !== 'ok') return state;
  if (advice) return missing.length > 0 ? 'node missing' : slow?.length > 0 ? 'slow store' : 'needs attention';
  return standby?.stopped > 0 ? 'mirror stopped' : standby?.warning ? 'standby behind' : state;
}

const ago = (text) => `${time(new Date(text))}, ${span((Date.now() - new Date(text)) / 1000)} ago`;

/** The affected nodes, each with a reason. */
function nodesOf(health) {
  return [
    ...health.missing_nodes.map(({ node, since }) => ({ node, reason: `unreachable since ${time(new Date(since))}` })),
    ...health.unreachable.filter((node) => !health.missing_nodes.some((missing) => missing.node === node))
      .map((node) => ({ node, reason: 'unreachable' })),
    // The summary already gives the reasons for the first three.
    ...health.read_only_nodes.map(({ node, reason }, i) => ({ node, reason: i > 2 && reason })),
    ...(health.slow_stores ?? []).map((node) => ({ node, reason: 'slow disk' })),
  ];
}

/** Derives the title of a guide's section from its anchor, or that of a whole guide from its path. */
const titleOf = (page) => page.split(/[/#]/).at(-1).replaceAll('-', ' ');

const Advice = ({ advice }) => html`
  <dt>Still works</dt><dd>${advice.works}</dd>
  <dt>What to do</dt>
  <dd>
    <p>${advice.todo}</p>
    ${advice.command && html`<pre tabindex="0" aria-label="Command">${advice.command.split(' ').map((word) => html`<span>${word}</span> `)}</pre>`}
    <p><a href=${`/page/guide.html?${advice.page}`} target="_blank">Step by step: ${titleOf(advice.page)}</a></p>
  </dd>`;

const Rebuild = ({ rebuild }) => rebuild?.replicas_left > 0 && html`
  <p><b>Rebuild:</b> ${counted(rebuild.replicas_left, 'replica')} (${bytes(rebuild.bytes_left)}) left, ${rebuild.seconds_left === undefined
    ? 'time unknown' : `${bytes(rebuild.bytes_per_second)}/s, about ${span(rebuild.seconds_left)} to go`}.</p>`;

const Indexing = ({ index }) => index?.pending > 0 && html`
  <p><b>Indexing:</b> ${count(index.indexed)} of ${counted(index.indexed + index.pending, 'sealed replica')} done.</p>`;

const Standbys = ({ standby: { domains, slowest, lag_seconds: lag, incomplete, stopped, problems, warning } }) => html`
  <div class="standbys">
    ${domains > 0 && html`<p><b>Standbys:</b> ${count(domains)}. The slowest${slowest && `, ${visible(slowest)},`} ${lag === undefined
      ? 'has never been level with its source' : `has a lag of ${span(lag)}`}.</p>`}
    ${incomplete > 0 && lag !== undefined && html`<p>${counted(incomplete, 'standby has', 'standbys have')} never been level.</p>`}
    ${warning && stopped === 0 && html`<p class="lost">${warning} <a href="/page/guide.html?operations/second-site#watch-the-lag" target="_blank">What to do</a></p>`}
    ${stopped > 0 && html`
      <p class="lost"><b>The mirror has stopped</b> for ${counted(stopped, 'bucket or domain', 'buckets or domains')}.${' '}
        <a href="/page/guide.html?operations/second-site#if-a-bucket-stops" target="_blank">What to do</a></p>
      <ul>${problems.map(({ domain, reason }) => html`<li key=${domain}><b>${visible(domain)}</b>: ${reason}</li>`)}</ul>`}
  </div>`;

export function Health({ health }) {
  const nodes = nodesOf(health);
  const offline = [...health.unavailable_domains ?? [], ...health.unavailable_tables ?? []];
  // The full names of nodes have a row of their own.
  const summary = health.summary.split(' Missing: ')[0].replace(/ringo-(\w{8})\w{24}@\S+/g, '$1');
  const state = stateOf(health);
  return html`
    <section class="health" data-state=${state}>
      <div role="status">
        <h1>${HEADLINES[state] ?? state}</h1>
        <p class="lead">${summary}</p>
        ${health.insecure && html`<p><b>Insecure:</b> anyone who can reach this node can read and change everything.</p>`}
        ${health.in_memory && html`<p><b>In memory:</b> ${health.in_memory.length >= health.nodes + health.joining + health.leaving_nodes
          ? 'all data is lost when the nodes stop'
          : `${health.in_memory.map(nodeName).join(', ')}. Such a node loses its replicas when it stops`}.</p>`}
      </div>
      ${health.removal_paused && health.metadata?.leader && html`<p><b>Removal is paused:</b> ${health.removal_paused}.</p>`}
      <${Rebuild} rebuild=${health.rebuild} />
      <${Indexing} index=${health.index} />
      ${health.backup && html`<p><b>Last good backup:</b> ${ago(health.backup.time)}.</p>`}
      ${health.standby && html`<${Standbys} standby=${health.standby} />`}
      ${(health.state !== 'ok' || health.advice) && html`
        <dl>
          ${health.since && html`<dt>Since</dt><dd>${ago(health.since)}</dd>`}
          ${nodes.length > 0 && html`<dt>Where</dt><dd><ul>${nodes.slice(0, 5).map(({ node, reason }) => html`
            <li key=${node}><b title=${node}>${nodeName(node)}</b> ${hostOf(node)} ${reason}</li>`)}
            ${nodes.length > 5 && html`<li>and ${counted(nodes.length - 5, 'other node')}</li>`}</ul></dd>`}
          ${offline.length > 0 && html`<dt>Unavailable</dt><dd>${offline.join(', ')}</dd>`}
          ${health.awaited_nodes && html`<dt>Bring back</dt><dd>${health.awaited_nodes.map((node) => `${nodeName(node)} ${hostOf(node)}`).join(', ')}</dd>`}
          ${health.advice && html`<${Advice} advice=${health.advice} />`}
        </dl>`}
    </section>`;
}
