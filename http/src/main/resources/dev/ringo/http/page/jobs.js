// The background jobs, summed over the nodes, and the items on which they keep failing or have stalled.

import * as api from './api.js';
import { Outdated, usePoll } from './components.js';
import { count, counted, nodeName, time, visible } from './format.js';
import { html } from './preact.js';

const SEVERITIES = { retrying: 'warn', stalled: 'bad', failing: 'bad' };
const at = (text) => time(new Date(text));

const Row = ({ job }) => html`
  <tr data-state=${SEVERITIES[job.state] ?? 'ok'}>
    <th scope="row">${job.name}</th>
    <td class="state">${job.state}</td>
    <td>${count(job.backlog)}</td>
    <td>${count(job.failed)}</td>
    <td>${job.last_success ? at(job.last_success) : '–'}</td>
    <td>${job.last_error ? `${at(job.last_error.since)}: ${visible(job.last_error.cause)}` : '–'}</td>
  </tr>`;

export function Jobs() {
  const { value, error } = usePoll(api.jobs, 5000);
  const failure = html`<${Outdated} what="The list of background jobs is" error=${error} />`;
  if (!value) return failure;
  const unknown = [...value.unreachable, ...value.not_reporting];
  return html`
    <section class="jobs" aria-labelledby="jobs">
      <h2 id="jobs">Background jobs <small>${value.jobs.filter((job) => job.state !== 'idle').length} of ${value.jobs.length} busy</small></h2>
      ${failure}
      ${value.jobs.flatMap((job) => job.problems.map(({ node, since, item, cause }) => html`
        <p class="lost">${job.name} on ${nodeName(node)} since ${at(since)}: <bdi>${visible(item)}</bdi>: <bdi>${visible(cause)}</bdi></p>`))}
      ${unknown.length > 0 && html`<p>No report from ${unknown.map(nodeName).join(', ')}.</p>`}
      <details>
        <summary>Show ${counted(value.jobs.length, 'job')}</summary>
        <div class="scroll" role="region" aria-label="Jobs" tabindex="0"><table>
          <thead><tr>${['Job', 'State', 'Backlog', 'Failed', 'Last success', 'Last error'].map((title) => html`<th scope="col">${title}</th>`)}</tr></thead>
          <tbody>${value.jobs.map((job) => html`<${Row} key=${job.name} job=${job} />`)}</tbody>
        </table></div>
      </details>
    </section>`;
}
