// The total of the stored data, and this node's S3 endpoint.

import * as api from './api.js';
import { errorMessage, usePoll } from './components.js';
import { bytes, counted } from './format.js';
import { html } from './preact.js';
import { caller, readsPrefixes } from './rights.js';

function TotalData({ isHealthy }) {
  const { value: total, error } = usePoll(api.totalData, (last) => Math.max(30000, 30 * (last?.count ?? 0)));
  if (error || !total) return html`<span class="dim">${error ? `Unknown. ${errorMessage(error)}` : 'Loading …'}</span>`;
  if (readsPrefixes() && total.count === 0) return html`<span class="dim">Unknown. Key prefixes are not counted.</span>`;
  return html`
    <b>${!(isHealthy && total.isComplete && !readsPrefixes()) && 'at least '}${bytes(total.size)}</b>
    <span class="dim">before replication, in ${counted(total.count, 'bucket, domain or table', 'buckets, domains and tables')}</span>`;
}

function Endpoint({ port }) {
  if (port === undefined) return html`<b>Off</b><span class="dim">Start this node with <code>--s3-port 9000</code>.</span>`;
  if (port === 0) return html`<b>On a random port</b><span class="dim">Choose one with <code>--s3-port 9000</code>.</span>`;
  return html`<b class="endpoint">${location.protocol}//${location.hostname}:${port}</b><span class="dim">This node's port. A proxy or container may publish another.</span>`;
}

export const Overview = ({ health }) => html`
  <section aria-label="Overview">
    <dl class="overview">
      <div><dt>Total data${caller().name && ' that you may read'}</dt><dd><${TotalData} key=${health.state} isHealthy=${['ok', 'degraded'].includes(health.state) && health.unreachable.length === 0} /></dd></div>
      <div><dt>S3 endpoint</dt><dd><${Endpoint} port=${health.s3_port} /></dd></div>
    </dl>
  </section>`;
