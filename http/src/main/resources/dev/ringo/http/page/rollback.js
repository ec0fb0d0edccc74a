// Makes the objects of a versioned bucket's folder read as they did at an earlier time.

import { ApiError } from './api.js';
import { planRollback, startRollback } from './bulk.js';
import { Confirm, Field } from './components.js';
import { bytes, count, counted, nameIn } from './format.js';
import { html, useRef } from './preact.js';

/** @typedef {import('./bulk.js').RollbackPlan} Plan */

/** @param {Plan} plan */
function Question({ bucket, prefix, to, restore, remove, size, failed, failures, warning }) {
  const place = html`<b><bdi>${nameIn(bucket.path)}/${nameIn(prefix)}</bdi></b>`;
  const time = to.toLocaleString('sv-SE');
  return html`
    ${restore + remove === 0 ? html`<p>Nothing in ${place} ${failed > 0 || warning ? 'can be rolled back to' : 'has changed since'} ${time}.</p>` : html`
      <p>Roll ${place} back to ${time}?</p>
      <p>This restores ${counted(restore, 'object')} (${bytes(size)}), and adds a delete marker to ${counted(remove, 'object')} that did not exist then. No version is removed.</p>`}
    ${warning && html`<p class="notice">${warning}</p>`}
    ${failed > 0 && html`
      <p class="notice">${counted(failed, 'object')} cannot be rolled back${failed > failures.length && `. The first ${count(failures.length)} are`}:</p>
      <pre class="named" tabindex="0">${failures.map(({ path, message }) => `${nameIn(path)}: ${message}`).join('\n')}</pre>`}`;
}

/** @param {{ bucket: import('./bulk.js').Bucket, prefix: string }} props */
export function Rollback({ bucket, prefix }) {
  const input = useRef();
  const read = async (/** @type {AbortSignal} */ signal) => {
    const to = new Date(input.current.value);
    if (Number.isNaN(to.getTime())) throw new ApiError('Enter a date and a time first.');
    return planRollback(bucket, prefix, to, signal);
  };
  return html`
    <div class="buttons rollback">
      <p>Make everything under <b><bdi>${nameIn(bucket.path)}/${nameIn(prefix)}</bdi></b> read as it did at an earlier time. You see what would change before it does.</p>
      <${Field} label=${`Time (${Intl.DateTimeFormat().resolvedOptions().timeZone})`}><input type="datetime-local" step="1" ref=${input} /><//>
      <${Confirm} label="Roll back" kind="" read=${read} action=${startRollback} button=${(/** @type {Plan} */ plan) => plan.restore + plan.remove > 0 && 'Roll back'}>
        ${(/** @type {Plan} */ plan) => html`<${Question} ...${plan} />`}
      <//>
    </div>`;
}
