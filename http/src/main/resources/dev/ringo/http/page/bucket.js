// The page of a bucket: a folder's objects, an object's versions, or the settings.

import { ApiError, encode, parseXml, person, textOf } from './api.js';
import { Confirm, Copyable, Field, Prompt, errorMessage, useRequest } from './components.js';
import { ObjectCount } from './count.js';
import { linkTo } from './domains.js';
import { bytes, counted, nameIn, partsOf, time } from './format.js';
import { folderOf, linkToFolder } from './keys.js';
import * as objects from './objects.js';
import { usePublicBadge } from './policy.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { Preview } from './preview.js';
import { Properties } from './properties.js';
import { Settings } from './settings.js';
import { DropZone, useFinishedUploads } from './upload.js';
import { Download, MAX_AUTO_PREVIEW_BYTES, Versions } from './value.js';

const PAGE_SIZE = 100;

/** Returns the pages of a listing so far, and a function that adds the next. */
function useListing(bucket, prefix, options, changes) {
  const [listing, setListing] = useState({});
  const request = useRef(0);
  const load = async ({ folders = [], versions = [], next }) => {
    request.current += 1;
    const requestId = request.current;
    const loaded = await objects.list(bucket, prefix, { ...options, after: next, limit: PAGE_SIZE }).then(
      (page) => ({ ...page, folders: [...folders, ...page.folders], versions: [...versions, ...page.versions] }), (error) => ({ error }));
    if (request.current === requestId) setListing(loaded);
  };
  useEffect(() => { load({}); }, [prefix, options.withVersions, changes]);
  return { ...listing, more: listing.next && html`<button type="button" class="quiet" onClick=${() => load(listing)}>Show more</button>` };
}

/** Returns the label for deleting objects, and what it loses. */
const deletionIn = (versioning) => ({
  Enabled: ['Delete, keep versions', 'Nothing is lost: "Show deleted" finds the versions, which keep their space and can be restored.'],
  Suspended: ['Delete, lose version null', 'What was written while versioning was off or suspended is lost. Other versions can be restored.'],
}[versioning] ?? ['Delete permanently', 'The content is lost, and cannot be restored.']);

/** The selected keys, and what can be done with them. */
function Selection({ bucket, versioning, selected, select, onChange }) {
  const [label, loss] = deletionIn(versioning);
  // One by one, because the XML of DeleteObjects cannot express every key.
  const deleteAll = async () => {
    let done = 0;
    try {
      for (; done < selected.length; done += 1) await objects.remove(bucket, { path: selected[done] });
    } catch (error) {
      throw new ApiError(`Deleted ${done} of ${selected.length}, and stopped at ${nameIn(selected[done])}: ${errorMessage(error)}`);
    } finally {
      select(selected.slice(0, done), false);
      onChange();
    }
  };
  return html`
    <div class="buttons selection">
      <b>${counted(selected.length, 'object')} selected</b>
      <button type="button" class="link count" onClick=${() => select(selected, false)}>Select none</button>
      <${Confirm} label=${label} kind="quiet" isDangerous action=${deleteAll}>
        Delete ${counted(selected.length, 'object')}? ${loss}
        <pre tabindex="0">${selected.map(nameIn).join('\n')}</pre>
      <//>
    </div>`;
}

function NewFolder({ bucket, folder }) {
  const create = async ({ name }) => {
    const path = folder + encode(`${name.value.replace(/^\/+|\/+$/g, '')}/`);
    await objects.createFolder(bucket, path).catch((error) => error.status === 412 || Promise.reject(error));
    location.hash = linkToFolder(bucket, path);
  };
  return html`
    <${Prompt} label="New folder" button="Create" action=${create}>
      <${Field} label="Name"><input name="name" required pattern=".*[^\\/].*" autocomplete="off" spellcheck="false" /><//>
    <//>`;
}

function Folder({ bucket, folder, versioning, badge, changes, onChange }) {
  const [find, setFind] = useState('');
  const [withVersions, setWithVersions] = useState(false);
  const { folders, versions, more, error } = useListing(bucket, folder + encode(find), { withVersions, withFolders: true }, changes);
  const name = (path) => nameIn(partsOf(path).slice(partsOf(folder).length - 1).join('%2F') || path);
  const [selected, setSelected] = useState([]);
  const select = (paths, isOn) => setSelected((all) => [...all.filter((path) => !paths.includes(path)), ...(isOn ? paths : [])]);
  const checkbox = (label, paths) => paths?.length > 0 && html`
    <input type="checkbox" aria-label=${label} checked=${paths.every((path) => selected.includes(path))} onChange=${(event) => select(paths, event.currentTarget.checked)} />`;
  const selectable = versions?.filter(({ isLatest, isMarker }) => isLatest && !isMarker).map(({ path }) => path);
  return html`
    <div class="buttons tools">
      <input type="search" aria-label="Find by prefix" placeholder="Find by prefix" autocomplete="off" spellcheck="false"
        value=${find} onInput=${(event) => setFind(event.currentTarget.value)} />
      ${versioning && html`<label class="check"><input type="checkbox" onChange=${(event) => setWithVersions(event.currentTarget.checked)} /> Show deleted</label>`}
      <span class="dim count"><${ObjectCount} ...${{ bucket, changes }} prefix=${folder} /></span>
      <${NewFolder} ...${{ bucket, folder }} />
      <${DropZone} domain=${bucket} folder=${folder} asksToReplace=${versioning !== 'Enabled'} />
    </div>
    <table class="objects">
      <thead><tr><td>${checkbox('Select all shown objects', selectable)}</td><th scope="col">Name</th><th scope="col">Size</th><th scope="col" class="wide">Modified</th></tr></thead>
      <tbody>
        ${folders?.map((path) => html`
          <tr key=${path}><td /><th scope="row" colspan="3"><a class="folder" href=${linkToFolder(bucket, path)}><bdi>${name(path)}</bdi></a> ${badge(path, true)}</th></tr>`)}
        ${versions?.filter(({ isLatest }) => isLatest).map(({ path, size, modified, isMarker }) => html`
          <tr key=${path}>
            <td>${!isMarker && checkbox(`Select ${name(path)}`, [path])}</td>
            <th scope="row"><a href=${linkTo(bucket, path)}><bdi>${name(path)}</bdi></a> ${badge(path)}${path === folder && html`<span class="tag">this folder</span>`}</th>
            <td>${isMarker ? html`<span class="tag">deleted</span>` : bytes(size)}</td><td class="wide">${time(modified)}</td>
          </tr>`)}
      </tbody>
    </table>
    ${more}
    ${selected.length > 0 && html`<${Selection} ...${{ bucket, versioning, selected, select, onChange }} />`}
    <p role="status">${error ? errorMessage(error) : !versions ? 'Loading …' : !more && folders.length + versions.length === 0 && 'No objects.'}</p>`;
}

function Share({ bucket, version }) {
  const [url, setUrl] = useState('');
  const action = async ({ validity, endpoint }) => {
    setUrl(await objects.share(bucket, version, validity.value, endpoint.value.replace(/\/$/, '')));
    return 'Created.';
  };
  return html`
    <${Prompt} label="Share" button="Create link" isDangerous action=${action}>
      <p>Anybody with the link can download this version, until it expires or your token is revoked.${person() && ' It also expires eight hours after you signed in.'}</p>
      <${Field} label="Valid for"><select name="validity"><option value="1h">1 hour</option><option value="1d">1 day</option><option value="7d">7 days</option></select><//>
      <${Field} label="S3 endpoint"><input name="endpoint" type="url" placeholder="this node's" /><//>
      ${url && html`<${Copyable} label="the link" text=${url} />`}
    <//>`;
}

function Content({ bucket, version }) {
  const [isWanted, setWanted] = useState(version.size <= MAX_AUTO_PREVIEW_BYTES);
  const { value: headers, error } = useRequest(() => objects.headersOf(bucket, version));
  if (!isWanted) return html`<button type="button" class="quiet" onClick=${() => setWanted(true)}>Preview ${bytes(version.size)}</button>`;
  if (!headers) return html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`;
  return html`<${Preview} type=${headers.get('Content-Type')} read=${(maxBytes, signal) => objects.decodedBytes(bucket, version, maxBytes, signal)} />`;
}

/** The version that is being looked at: its actions, content and properties. */
function ShownVersion({ bucket, version, versioning, onChange }) {
  const { path, size, modified, isLatest } = version;
  const [deletion, loss] = deletionIn(versioning);
  return html`
    <div class="buttons tools">
      <${Download} path=${path} kind="" read=${() => objects.storedBytes(bucket, version)} />
      <span class="dim count">${bytes(size)}, ${time(modified)} ${!isLatest && html`<span class="notice">This is an old version.</span>`}</span>
      <${Share} ...${{ bucket, version }} />
      ${isLatest && html`
        <${Confirm} label=${deletion} kind="quiet" isDangerous action=${() => objects.remove(bucket, { path }).then(onChange)}>Delete this object? ${loss}<//>`}
    </div>
    <div class="values shown">
      <div class="content"><${Content} ...${{ bucket, version }} /></div>
      <${Properties} ...${{ bucket, version }} />
    </div>`;
}

function VersionRow({ bucket, version, versioning, isShown, onShow, onChange }) {
  const { path, id, size, modified, isLatest, isMarker } = version;
  const successor = isLatest ? ' The previous version, if any, becomes current.' : '';
  const ask = (label, isDangerous, question, action) => html`<${Confirm} ...${{ label, isDangerous }} action=${() => action().then(onChange)}>${question}<//>`;
  const isSuspended = versioning !== 'Enabled';
  return html`
    <li class="buttons" aria-current=${isShown}>
      <time>${time(modified)}</time>
      ${(isMarker || isLatest) && html`<span class="tag">${isMarker ? 'delete marker' : 'current'}</span>`}
      <span class="dim count">${!isMarker && `${bytes(size)}, `}version ${id}</span>
      ${!isMarker && !isShown && html`<button type="button" class="link" onClick=${onShow}>View</button>`}
      ${!isMarker && html`<${Download} path=${path} kind="link" read=${() => objects.storedBytes(bucket, version)} />`}
      ${!isMarker && !isLatest && ask('Restore', isSuspended, `Make a copy of this version the current one?${
        isSuspended ? ' Versioning is suspended, so it replaces the version null for good.' : ''}`, () => objects.restore(bucket, version))}
      ${isMarker ? ask('Remove delete marker', true, `Remove this delete marker? No content is lost.${successor}`, () => objects.remove(bucket, version))
        : ask('Delete version permanently', true, `Delete version ${id}? Its content is lost, and cannot be restored.${successor}`, () => objects.remove(bucket, version))}
    </li>`;
}

function ObjectPage({ bucket, path, versioning, changes, onChange }) {
  const { versions, more, error } = useListing(bucket, path, { withVersions: true }, changes);
  const [chosen, choose] = useState();
  const [showsErasure, setShowsErasure] = useState(false);
  useEffect(() => choose(), [versions?.[0]?.id]);
  if (!versions) return html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`;
  const own = versions.filter((version) => decodeURIComponent(version.path) === decodeURIComponent(path));
  const keyOf = ({ id, modified }) => `${id} ${modified.getTime()}`;
  const shown = own.find((version) => version.id === chosen) ?? own[0];
  const shared = { bucket, versioning, onChange };
  return html`
    <p role="status">${own.length === 0 ? 'There is no such object.' : own[0].isMarker && 'This object is deleted.'}</p>
    ${shown && !shown.isMarker && html`<${ShownVersion} key=${keyOf(shown)} version=${shown} ...${shared} />`}
    ${own.length > 0 && (versioning || own.length > 1) && html`
      <h3>Versions</h3>
      <ol class="history">
        ${own.map((version) => html`<${VersionRow} key=${keyOf(version)} version=${version} isShown=${version === shown} onShow=${() => choose(version.id)} ...${shared} />`)}
      </ol>
      ${own.length === versions.length && more}`}
    <button type="button" class="link danger" aria-expanded=${showsErasure} onClick=${() => setShowsErasure(!showsErasure)}>Erase versions from all disks …</button>
    ${showsErasure && html`
      <p class="dim">After a permanent deletion, the bytes stay on the disks until they are compacted. Erasing removes them now.</p>
      <${Versions} domain=${bucket} ...${{ path, changes, onChange }} />`}`;
}

function Usage({ size, quota, requests }) {
  return size !== undefined && html`
    <span class="dim" title="Includes old versions, unfinished uploads, and deleted objects until they are compacted">
      Stored: ${bytes(size)}${quota && ` of a quota of ${bytes(quota)}`}${size >= quota && html`. <strong>Uploads are refused.</strong>`}
      ${requests !== undefined && ` · ${counted(requests, 'request')} to this node`}
    </span>`;
}

export function Bucket({ bucket, target = '', isFolder, showsSettings, health, onEdit }) {
  const heading = useRef();
  const [edits, setEdits] = useState(0);
  const changes = edits + useFinishedUploads();
  const { value: versioning } = useRequest(async () => textOf(parseXml(await objects.setting(bucket, 'versioning')), 'Status'), [edits, target]);
  const badge = usePublicBadge(bucket, health, [edits, target]);
  const shared = { bucket, versioning, badge, changes, onChange: () => setEdits((many) => many + 1) };
  useEffect(() => { if (changes > 0) onEdit(); }, [changes]);
  useEffect(() => heading.current.focus(), [target, isFolder, showsSettings]);
  const parts = partsOf(target);
  const last = showsSettings ? 'Settings' : nameIn(parts.at(-1));
  return html`
    <section aria-labelledby="domain">
      <div class="buttons tools">
        <h2 id="domain" tabindex="-1" ref=${heading}>
          <a href=${linkTo(bucket)}><bdi>${nameIn(bucket.path)}</bdi></a>
          ${parts.slice(0, -1).map((name, i) => html` / <a href=${linkToFolder(bucket, `${parts.slice(0, i + 1).join('%2F')}%2F`)}><bdi>${nameIn(name) || '/'}</bdi></a>`)}
          ${last && html` / <bdi>${last}</bdi>`}
        </h2>
        <span class="count">${badge(target, isFolder || !target)}</span>
        <${Usage} ...${bucket} />
        ${!showsSettings && html`<a href=${`#settings/${bucket.path}`}>Settings</a>`}
      </div>
      ${showsSettings ? html`<${Settings} health=${health} ...${shared} />`
        : target && !isFolder ? html`<${ObjectPage} key=${target} path=${target} ...${shared} />`
          : html`<${Folder} key=${target} folder=${folderOf(target)} ...${shared} />`}
    </section>`;
}
