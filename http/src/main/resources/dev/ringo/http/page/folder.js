// The page of a bucket's folder: its subfolders, objects and versions.

import { encode } from './api.js';
import { Field, Prompt, errorMessage } from './components.js';
import { ObjectCount } from './count.js';
import { linkTo } from './domains.js';
import { bytes, nameIn, partsOf, time } from './format.js';
import { folderOf, linkToFolder } from './keys.js';
import { useListing } from './listing.js';
import * as objects from './objects.js';
import { html, useState } from './preact.js';
import { may, prefixes } from './rights.js';
import { Rollback } from './rollback.js';
import { Selection, useSelection } from './selection.js';
import { FolderSizes } from './space.js';
import { DropZone } from './upload.js';
import { useView, withView } from './view.js';

/**
 * @typedef {import('./bulk.js').Version} Version
 * @typedef {import('./view.js').View} View
 * @typedef {object} Props
 * @property {import('./bulk.js').Bucket} bucket
 * @property {string} folder
 * @property {string} [versioning] missing until it has been read
 * @property {(path: string, isFolder?: boolean) => unknown} badge
 * @property {number} changes
 */

/**
 * Returns the part of a view that stays on in other folders.
 *
 * @param {View} view
 */
export const lasting = (view) => ({ ...view, find: '' });

/** @param {Props} props */
function NewFolder({ bucket, folder }) {
  const create = async (/** @type {{ name: HTMLInputElement }} */ { name }) => {
    const path = folder + encode(`${name.value.replace(/^\/+|\/+$/g, '')}/`);
    await objects.createFolder(bucket, path).catch((error) => error.status === 412 || Promise.reject(error));
    location.hash = linkToFolder(bucket, path);
  };
  return html`
    <${Prompt} label="New folder" button="Create" action=${create}>
      <${Field} label="Name"><input name="name" required pattern=".*[^\\/].*" autocomplete="off" spellcheck="false" /><//>
    <//>`;
}

/**
 * Stands in for the listing of a folder that the caller may not list.
 *
 * @param {Props} props
 */
function GrantedPrefixes({ bucket, folder }) {
  const granted = [...new Set([...prefixes('read', bucket), ...prefixes('add', bucket)])].filter((prefix) => prefix !== folder);
  const linkOf = (/** @type {string} */ prefix) => withView(linkToFolder(bucket, folderOf(prefix)), { find: nameIn(partsOf(prefix).at(-1)) });
  return html`
    <p role="status">You may not list this folder.${granted.length > 0 && ' You have access to the names that start with:'}</p>
    <ul>${granted.map((prefix) => html`<li><a href=${linkOf(prefix)}><bdi>${nameIn(prefix)}</bdi></a></li>`)}</ul>`;
}

/** @param {Props & { view: View }} props */
function Rows({ bucket, folder, versioning, badge, changes, view }) {
  const prefix = folder + encode(view.find ?? '');
  const withVersions = Boolean(view.deleted || view.versions);
  const { folders = [], versions, more, error } = useListing(bucket, prefix, { withVersions, skipsOld: !view.versions, withFolders: true }, changes);
  const [selection, select, checkbox] = useSelection([prefix, view.deleted, view.versions, changes]);
  const shown = versions?.filter(({ isLatest }) => isLatest || view.versions) ?? [];
  const name = (/** @type {string} */ path) => nameIn(partsOf(path).slice(partsOf(folder).length - 1).join('%2F') || path);
  const ofFolder = (/** @type {string} */ path) => ({ path, isPrefix: true });
  const ofVersion = (/** @type {Version} */ { path, id, isMarker }) => ({ path, isMarker, id: view.versions ? id : undefined });
  const rows = [...folders.map(ofFolder), ...shown.map(ofVersion)];
  const isAll = selection[0]?.isAll;
  const box = isAll ? (/** @type {string} */ label) => html`<input type="checkbox" aria-label=${label} checked disabled />` : checkbox;
  const everything = view.find ? 'all that match' : 'all in this folder';
  const all = { ...ofFolder(prefix), isAll: true };
  return html`
    <table class="objects">
      <thead><tr><td>${box('Select all shown', rows)}</td><th scope="col">Name</th><th scope="col">Size</th><th scope="col" class="wide">Modified</th></tr></thead>
      <tbody>
        ${folders.map((path) => html`
          <tr key=${path}>
            <td>${box(`Select ${name(path)}`, [ofFolder(path)])}</td>
            <th scope="row" colspan="3"><a class="folder" href=${withView(linkToFolder(bucket, path), lasting(view))}><bdi>${name(path)}</bdi></a> ${badge(path, true)}</th>
          </tr>`)}
        ${shown.map((version) => {
    const { path, id, size, modified, isMarker, isLatest } = version;
    return html`
          <tr key=${`${path} ${id}`} class=${!isLatest && 'old'}>
            <td>${box(`Select ${name(path)}${view.versions ? `, version ${id}` : ''}`, [ofVersion(version)])}</td>
            <th scope="row">
              <a href=${withView(linkTo(bucket, path), lasting(view))}><bdi>${name(path)}</bdi></a>
              ${' '}${isLatest ? badge(path) : html`<span class="tag">old version</span>`}${path === folder && html`<span class="tag">this folder</span>`}
            </th>
            <td>${isMarker ? html`<span class="tag">${view.versions ? 'delete marker' : 'deleted'}</span>` : bytes(size)}</td><td class="wide">${time(modified)}</td>
          </tr>`;
  })}
      </tbody>
    </table>
    ${more}
    <${Selection} ...${{ bucket, folder, selection }} hasVersions=${versioning !== 'Off'} summary=${isAll ? `Selected: ${everything}` : undefined} onClear=${() => select([])}>
      ${!isAll && html`<button type="button" class="link" onClick=${() => select([all])}>Select ${everything}</button>`}
    <//>
    <p role="status">${error ? errorMessage(error) : !versions ? 'Loading …'
    : !more && rows.length === 0 && (view.find ? 'No name in this folder starts with that.' : 'No objects.')}</p>
    ${versions && rows.length === 0 && view.find && may('admin', bucket) && html`
      <a href=${linkTo(bucket, prefix)}>Look for deleted content of this name that can be erased</a>`}`;
}

/** @param {Props} props */
export function Folder(props) {
  const { bucket, folder, versioning, changes } = props;
  const [view, setView] = useView();
  const mayList = may('read', bucket, folder);
  const toggle = (/** @type {string} */ name, /** @type {string} */ label) => html`
    <label class="check"><input type="checkbox" checked=${Boolean(view[name])} onChange=${() => setView({ [name]: view[name] ? '' : 'on' })} /> ${label}</label>`;
  const [showsRollback, setShowsRollback] = useState(false);
  const prefix = folder + encode(view.find ?? '');
  const mayFind = may('read', bucket, prefix);
  const mayRollBack = ['Enabled', 'Unknown'].includes(versioning ?? '') && mayFind && may('write', bucket, prefix);
  const showsSizes = view.sizes && mayList;
  const mayAdd = prefixes('add', bucket).some((granted) => folderOf(granted) === folder) || may('add', bucket, folder);
  return html`
    <div class="buttons tools">
      <input type="search" aria-label="Find by the start of the name" placeholder="Name starts with …" autocomplete="off" spellcheck="false"
        value=${view.find ?? ''} onInput=${(/** @type {{ currentTarget: HTMLInputElement }} */ event) => setView({ find: event.currentTarget.value, sizes: '' })} />
      <span class="dim count">${mayList && html`<${ObjectCount} ...${{ bucket, changes }} prefix=${folder} />`}</span>
      ${may('add', bucket, folder) && html`<${NewFolder} ...${props} />`}
      ${mayAdd && html`<${DropZone} domain=${bucket} folder=${folder} />`}
    </div>
    <div class="buttons tools">
      ${mayFind && !showsSizes && (versioning !== 'Off' || view.deleted || view.versions) && [toggle('deleted', 'Show deleted'), toggle('versions', 'Show versions')]}
      ${mayList && toggle('sizes', 'Show folder sizes')}
      ${mayRollBack && html`<button type="button" class="link last" aria-expanded=${showsRollback} onClick=${() => setShowsRollback(!showsRollback)}>Undo changes since …</button>`}
    </div>
    ${mayRollBack && showsRollback && html`<${Rollback} ...${{ bucket, prefix }} />`}
    ${showsSizes ? html`<${FolderSizes} ...${props} view=${lasting(view)} />` : mayFind ? html`<${Rows} ...${props} view=${view} />` : html`<${GrantedPrefixes} ...${props} />`}`;
}
