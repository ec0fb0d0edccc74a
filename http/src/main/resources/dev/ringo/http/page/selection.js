// The controls for work on many objects: what is selected, the questions, and the account of the running job.

import { useProgress } from './background.js';
import * as bulk from './bulk.js';
import { Confirm, useMore } from './components.js';
import { bytes, count, counted, fileName, nameIn } from './format.js';
import { requireVersioning } from './objects.js';
import { html, useEffect, useState } from './preact.js';
import { may } from './rights.js';
import { download } from './value.js';

/**
 * @typedef {import('./bulk.js').Selected} Selected
 * @typedef {import('./bulk.js').Plan} Plan
 * @typedef {{ bucket: import('./bulk.js').Bucket, selection: Selected[], kind?: string }} Target
 */

/** @type {Record<string, [string, string]>} the button that deletes objects under each versioning, and what it loses */
const DELETIONS = {
  Enabled: ['Delete, keep versions', 'Nothing is lost: "Show deleted" finds the versions, which keep their space and can be restored.'],
  Suspended: ['Delete, lose version null', 'Versioning is suspended. What was written while it was off or suspended is lost. Other versions can be restored.'],
  Off: ['Delete permanently', 'The content is lost, and cannot be restored.'],
  Unknown: ['Delete', 'You may not see whether this bucket keeps versions. If it does not, the content is lost, and cannot be restored.'],
};

/** @param {Selected} selected */
const labelOf = ({ path, id, isPrefix }) => `${nameIn(path)}${isPrefix ? '…' : ''}${id ? `, version ${id}` : ''}`;

/** @param {Selected} selected */
const keyOf = ({ path, id, isPrefix }) => `${path} ${id} ${isPrefix}`;

/**
 * Returns the selected rows of a list, a function that replaces them, and one that renders the checkbox of some rows.
 *
 * @param {unknown[]} inputs the selection is emptied when one of them changes, so that it has nothing that is out of sight
 * @returns {[Selected[], (selection: Selected[]) => void, (label: string, rows: Selected[]) => unknown]}
 */
export function useSelection(inputs) {
  const [selection, select] = useState([]);
  useEffect(() => select([]), inputs);
  const keys = new Set(selection.map(keyOf));
  const checkbox = (/** @type {string} */ label, /** @type {Selected[]} */ rows) => {
    const isChecked = rows.every((row) => keys.has(keyOf(row)));
    const toggle = () => {
      const own = new Set(rows.map(keyOf));
      select([...selection.filter((/** @type {Selected} */ row) => !own.has(keyOf(row))), ...(isChecked ? [] : rows)]);
    };
    return rows.length > 0 && html`<input type="checkbox" aria-label=${label} checked=${isChecked} onChange=${toggle} />`;
  };
  return [selection, select, checkbox];
}

/**
 * A button that counts, asks, and starts a job.
 *
 * @param {Target & { label: string, isDangerous?: boolean, read: (signal: AbortSignal) => Promise<Plan>, start: (plan: Plan) => void,
 *   button?: (plan: Plan) => string, question: (plan: Plan) => string, nothing: string }} props
 */
function Work({ bucket, kind = 'quiet', label, isDangerous, read, start, button = () => label, question, nothing }) {
  const action = async (/** @type {Plan} */ plan) => {
    await requireVersioning(bucket, plan.versioning);
    start(plan);
  };
  return html`
    <${Confirm} ...${{ label, kind, isDangerous, read, action }} button=${(/** @type {Plan} */ plan) => plan.total > 0 && button(plan)}>
      ${(/** @type {Plan} */ plan) => html`
        ${plan.total > 0 ? question(plan) : nothing}
        <pre class="named" tabindex="0">${plan.selection.map(labelOf).join('\n')}</pre>`}
    <//>`;
}

/**
 * @param {Target} target
 * @param {import('./bulk.js').Action} action
 * @param {string} verb
 * @param {string} noun
 */
const doing = (target, action, verb, noun) => ({
  ...target,
  read: (/** @type {AbortSignal} */ signal) => bulk.plan(target.bucket, target.selection, action, signal),
  start: (/** @type {Plan} */ plan) => bulk.start(plan, verb, noun),
});

/** @param {Plan} plan */
const amount = ({ total, size }) => `${counted(total, 'object')} (${bytes(size)})`;

/**
 * @param {Target} target
 * @param {import('./rights.js').Action} action
 */
const allows = ({ bucket, selection }, action) => selection.every(({ path }) => may(action, bucket, path));

/** @param {Target} target */
export const Delete = (target) => allows(target, 'write') && html`
  <${Work} ...${doing(target, bulk.DELETE, 'Deleted', 'object')} label="Delete" isDangerous nothing="There is no current object to delete."
    button=${(/** @type {Plan} */ plan) => DELETIONS[plan.versioning][0]}
    question=${(/** @type {Plan} */ plan) => `Delete ${amount(plan)}? ${DELETIONS[plan.versioning][1]}`} />`;

/** @param {Target} target */
export function Purge(target) {
  const { selection } = target;
  const areMarkers = selection.every(({ id, isMarker }) => id && isMarker);
  const plural = selection.length > 1 ? 's' : '';
  const label = areMarkers ? `Remove delete marker${plural}` : selection.every(({ id }) => id) ? `Delete version${plural} permanently` : 'Delete all versions';
  const question = (/** @type {Plan} */ { total, markers, size }) => `${total === markers ? `Remove ${counted(markers, 'delete marker')}? No content is lost.`
    : `Delete ${counted(total - markers, 'version')} (${bytes(size)})${markers > 0 ? ` and ${counted(markers, 'delete marker')}` : ''}? The content is lost, and cannot be restored.`
  } The newest version that remains of an object becomes current.`;
  return allows(target, areMarkers ? 'write' : 'purge') && html`
    <${Work} ...${doing(target, bulk.PURGE, 'Removed', 'version')} ...${{ label, question }} isDangerous nothing="There is no such version." />`;
}

/** @param {Target} target */
export function Restore(target) {
  const copies = target.selection.some(({ id, isMarker }) => id && !isMarker);
  const question = (/** @type {Plan} */ plan) => `Restore ${amount(plan)}? ${!copies ? 'The delete markers are removed. No content is lost.'
    : `A copy of the newest selected version of each becomes current. ${plan.versioning === 'Enabled' ? 'No content is lost.'
      : `${plan.versioning === 'Suspended' ? 'Versioning is suspended, so' : 'If versioning is suspended,'} it replaces the version null for good.`}`}`;
  return allows(target, 'write') && html`
    <${Work} ...${doing(target, bulk.RESTORE, 'Restored', 'object')} label="Restore" question=${question}
      nothing="There is nothing to restore. Select deleted objects that have a version left, or old versions." />`;
}

/** @param {Target & { folder: string }} target */
function DownloadAll({ folder, ...target }) {
  const { bucket, selection } = target;
  const save = (/** @type {Blob} */ archive) => download(archive, `${fileName(folder || bucket.path)}.zip`);
  return html`
    <${Work} ...${target} label="Download" nothing="There is no content to download."
      read=${(/** @type {AbortSignal} */ signal) => bulk.planDownload(bucket, selection, signal)}
      start=${(/** @type {Plan} */ plan) => bulk.startDownload(plan, folder, save)}
      question=${(/** @type {Plan} */ plan) => `Download ${amount(plan)} as one ZIP archive?`} />`;
}

/**
 * What can be done with the selection.
 *
 * @param {Target & { folder: string, hasVersions: boolean, summary?: string, onClear: () => void, children?: unknown }} props
 */
export function Selection({ bucket, selection, folder, hasVersions, summary, onClear, children }) {
  const target = { bucket, selection };
  return selection.length > 0 && html`
    <div class="buttons selection">
      <b>${summary ?? `${count(selection.length)} selected`}</b>
      ${children}
      <button type="button" class="link count" onClick=${onClear}>Select none</button>
      <${DownloadAll} ...${target} folder=${folder} />
      ${hasVersions && html`<${Restore} ...${target} />`}
      ${!selection.some(({ id }) => id) && html`<${Delete} ...${target} />`}
      ${hasVersions && html`<${Purge} ...${target} />`}
    </div>`;
}

/** The progress of the job, and then its result. */
export function JobAccount() {
  const [job] = useProgress(() => [bulk.currentJob()]);
  const [failures, more] = useMore(job?.failures ?? [], 5);
  if (!job) return null;
  const { verb, noun, total, done, failed, unknown, skipped, note, isRunning } = job;
  const remarks = [
    note,
    job.warning,
    failed > 0 && `${count(failed)} failed${failed > job.failures.length ? `, of which the first ${count(job.failures.length)} are listed` : ''}.`,
    !isRunning && unknown > 0 && `The outcome for ${count(unknown)} is unknown.`,
    skipped > 0 && `Left alone: ${count(skipped)}, written after the count.`,
  ].filter(Boolean).join(' ');
  return html`
    <aside class="uploads" aria-label="Work on objects">
      <div class="buttons">
        <b role="status" data-state=${isRunning ? 'busy' : remarks ? 'failed' : 'done'}>
          ${verb} ${count(done)} of ${counted(total, noun)} in <bdi>${nameIn(job.place)}</bdi>. ${remarks}
        </b>
        <button type="button" class="quiet" onClick=${isRunning ? () => job.stop('Canceled.') : bulk.dismissJob}>${isRunning ? 'Cancel' : 'Close'}</button>
      </div>
      ${isRunning && html`<progress aria-label="Progress" max=${total} value=${done + failed} />`}
      ${failures.length > 0 && html`
        <ul>${failures.map((/** @type {import('./bulk.js').Failure} */ failure) => html`<li><bdi>${labelOf(failure)}</bdi>: ${failure.message}</li>`)}</ul>`}
      ${more}
    </aside>`;
}
