// Erases an object's content from all disks: what was deleted or overwritten, and the versions that still exist.

import { ApiError, eraseVersion } from './api.js';
import { Confirm, errorMessage, useRequest } from './components.js';
import { bytes, counted, time } from './format.js';
import * as objects from './objects.js';
import { html, useState } from './preact.js';
import { Versions } from './value.js';

/**
 * @typedef {{ id: string, time: number, size: number }} Remains the bytes of a version that no longer exists
 * @typedef {{ bucket: import('./bulk.js').Bucket, path: string, exists: boolean, changes: number, onChange: () => void }} Props
 */

/** @param {Props} props */
function DeletedContent({ bucket, path, changes, onChange }) {
  const read = () => objects.deletedContent(bucket, path);
  const { value, error } = useRequest(read, [changes]);
  const [notice, setNotice] = useState('');
  const erase = async (/** @type {{ versions: Remains[] }} */ { versions }) => {
    let erased = 0;
    let isEverywhere = true;
    try {
      for (; erased < versions.length; erased += 1) isEverywhere = await eraseVersion(bucket, path, versions[erased]) && isEverywhere;
    } catch (failure) {
      throw new ApiError(`Stopped after ${erased} of ${versions.length}: ${errorMessage(failure)}`);
    } finally {
      const what = counted(erased, 'deleted version');
      setNotice(erased > 0 && (isEverywhere ? `Erased ${what}.` : `Some nodes have yet to erase ${what}. "ringo erasures" shows their progress.`));
      onChange();
    }
  };
  if (!value) return html`<p role="status">${notice} ${error ? errorMessage(error) : 'Loading …'}</p>`;
  return html`
    <p role="status">${notice || (value.versions.length === 0 && 'No deleted or overwritten content is left to erase.')}</p>
    ${value.versions.length > 0 && html`
      <ol class="history" aria-label="Deleted or overwritten content">
        ${value.versions.map((/** @type {Remains} */ one) => html`
          <li class="buttons"><time>${time(new Date(one.time * 1000))}</time><span class="tag">deleted or overwritten</span><span class="dim">${bytes(one.size)}</span></li>`)}
      </ol>
      <${Confirm} label="Erase deleted content" kind="quiet" isDangerous read=${read} action=${erase}>
        ${(/** @type {{ versions: Remains[], more: boolean }} */ { versions, more }) => html`
          Erase ${counted(versions.length, 'deleted or overwritten version')} from the disks of all nodes? Existing versions stay.
          ${more && ' There are more, which are listed afterwards.'} Backups need <a href="/page/guide.html?operations/keep#erase-from-backups" target="_blank">a further step</a>.`}
      <//>`}`;
}

/** @param {Props} props */
export function Erasure(props) {
  const { bucket, path, exists, changes, onChange } = props;
  const [isOpen, setOpen] = useState(false);
  return html`
    <button type="button" class="link danger" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>Erase versions from all disks …</button>
    ${isOpen && html`
      <p class="dim">The bytes of deleted and overwritten content stay on the disks until they are compacted. Erasing removes them now.</p>
      <${DeletedContent} ...${props} />
      ${exists && html`<h3>Existing content</h3><${Versions} domain=${bucket} ...${{ path, changes, onChange }} />`}`}`;
}
