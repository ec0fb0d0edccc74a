// The page of an object: its content, its properties and its versions.

import { encode } from './api.js';
import { errorMessage, useRequest } from './components.js';
import { Erasure } from './erasure.js';
import { bytes, time } from './format.js';
import { folderOf } from './keys.js';
import { useListing } from './listing.js';
import * as objects from './objects.js';
import { html, useEffect, useState } from './preact.js';
import { Preview } from './preview.js';
import { Properties } from './properties.js';
import { may } from './rights.js';
import { Delete, Purge, Restore, Selection, useSelection } from './selection.js';
import { Share } from './share.js';
import { Download, MAX_AUTO_PREVIEW_BYTES } from './value.js';

/**
 * @typedef {import('./bulk.js').Bucket} Bucket
 * @typedef {import('./bulk.js').Version} Version
 * @typedef {{ bucket: Bucket, version: Version }} Props
 */

/** @param {Props} props */
function Content({ bucket, version }) {
  const [isWanted, setWanted] = useState(version.size <= MAX_AUTO_PREVIEW_BYTES);
  const { value: headers, error } = useRequest(() => objects.headersOf(bucket, version));
  if (!isWanted) return html`<button type="button" class="quiet" onClick=${() => setWanted(true)}>Preview ${bytes(version.size)}</button>`;
  if (!headers) return html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`;
  const read = (/** @type {number} */ maxBytes, /** @type {AbortSignal} */ signal) => objects.decodedBytes(bucket, version, maxBytes, signal);
  return html`<${Preview} type=${headers.get('Content-Type')} read=${read} />`;
}

/**
 * The version that is being looked at: its actions, content and properties.
 *
 * @param {Props} props
 */
function ShownVersion({ bucket, version }) {
  const { path, size, modified, isLatest } = version;
  return html`
    <div class="buttons tools">
      <${Download} path=${path} kind="" read=${() => objects.storedBytes(bucket, version)} />
      <span class="dim count">${bytes(size)}, ${time(modified)} ${!isLatest && html`<span class="notice">This is an old version.</span>`}</span>
      <${Share} ...${{ bucket, version }} />
      ${isLatest && html`<${Delete} bucket=${bucket} selection=${[{ path }]} />`}
    </div>
    <div class="values shown">
      <div class="content"><${Content} ...${{ bucket, version }} /></div>
      <${Properties} ...${{ bucket, version }} />
    </div>`;
}

/** @param {Props & { checkbox: unknown, isShown: boolean, onShow: () => void }} props */
function VersionRow({ bucket, version, checkbox, isShown, onShow }) {
  const { path, id, size, modified, isLatest, isMarker } = version;
  const target = { bucket, selection: [version], kind: 'link' };
  return html`
    <li class="buttons" aria-current=${isShown}>
      ${checkbox}
      <time>${time(modified)}</time>
      ${(isMarker || isLatest) && html`<span class="tag">${isMarker ? 'delete marker' : 'current'}</span>`}
      <span class="dim count">${!isMarker && `${bytes(size)}, `}version ${id}</span>
      ${!isMarker && !isShown && html`<button type="button" class="link" onClick=${onShow}>View</button>`}
      ${!isMarker && html`<${Download} path=${path} kind="link" read=${() => objects.storedBytes(bucket, version)} />`}
      ${!isMarker && !isLatest && html`<${Restore} ...${target} />`}
      <${Purge} ...${target} />
    </li>`;
}

/**
 * @param {{ bucket: Bucket, path: string, versioning?: string, changes: number, onChange: () => void }} props
 */
export function ObjectPage({ bucket, path, versioning, changes, onChange }) {
  const { versions, more, error } = useListing(bucket, path, { withVersions: true }, changes);
  const [chosen, choose] = useState();
  const [selection, select, checkbox] = useSelection([changes]);
  useEffect(() => choose(), [versions?.[0]?.id]);
  if (!versions) return html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`;
  const own = versions.filter((version) => version.path === encode(decodeURIComponent(path)));
  const keyOf = (/** @type {Version} */ { id, modified }) => `${id} ${modified.getTime()}`;
  const shown = own.find((version) => version.id === chosen) ?? own[0];
  const hasVersions = ['Enabled', 'Suspended'].includes(versioning ?? '') || own.some(({ id, isMarker }) => id !== 'null' || isMarker);
  const hasMore = own.length === versions.length && more;
  const selectAll = () => select([{ path: own[0].path, isAll: true }]);
  const isAll = selection[0]?.isAll;
  const box = (/** @type {string} */ label, /** @type {Version[]} */ rows) => !isAll && checkbox(label, rows);
  return html`
    <p role="status">${own.length === 0 ? 'There is no such object.' : own[0].isMarker && 'This object is deleted.'}</p>
    ${shown && !shown.isMarker && html`<${ShownVersion} key=${keyOf(shown)} bucket=${bucket} version=${shown} />`}
    ${own.length > 0 && hasVersions && html`
      <div class="buttons versions">${box('Select all shown versions', own)}<h3>Versions</h3></div>
      <ol class="history">
        ${own.map((version) => html`
          <${VersionRow} key=${keyOf(version)} ...${{ bucket, version }} checkbox=${box(`Select version ${version.id}`, [version])}
            isShown=${version === shown} onShow=${() => choose(version.id)} />`)}
      </ol>
      ${hasMore}
      <${Selection} ...${{ bucket, selection }} folder=${folderOf(own[0].path)} hasVersions summary=${isAll ? 'Selected: the whole object' : undefined} onClear=${() => select([])}>
        ${hasMore && !isAll && html`<button type="button" class="link" onClick=${selectAll}>Select the whole object</button>`}
      <//>`}
    ${may('admin', bucket) && html`<${Erasure} ...${{ bucket, path, changes, onChange }} exists=${own.some(({ isMarker }) => !isMarker)} />`}`;
}
