// The page of a bucket: a folder's objects, an object's versions, or the settings.

import { encode, parseXml, textOf } from './api.js';
import { Confirm, Field, Form, Lazy, errorMessage, useRequest } from './components.js';
import { ObjectCount } from './count.js';
import { linkTo } from './domains.js';
import { bytes, nameIn, partsOf, time, visible } from './format.js';
import { folderOf, linkToFolder } from './keys.js';
import * as objects from './objects.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { Preview } from './preview.js';
import { Settings } from './settings.js';
import { DropZone, useFinishedUploads } from './upload.js';
import { Download, MAX_AUTO_PREVIEW_BYTES, Versions } from './value.js';

const PAGE_SIZE = 100;
const SHOWN_HEADERS = /^(etag|content-(type|encoding|disposition|language)|cache-control|x-amz-(meta-|object-lock-|expiration))/;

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

const deletionNote = (versioning) => (versioning === 'Enabled' ? 'The versions stay, and can be restored.' : 'This cannot be undone.');

function Folder({ bucket, folder, versioning, changes, onChange }) {
  const [find, setFind] = useState('');
  const [withVersions, setWithVersions] = useState(false);
  const { folders, versions, more, error } = useListing(bucket, folder + encode(find), { withVersions, withFolders: true }, changes);
  const name = (path) => nameIn(partsOf(path).slice(partsOf(folder).length - 1).join('%2F') || path);
  return html`
    <div class="buttons tools">
      <input type="search" aria-label="Find by prefix" placeholder="Find by prefix" autocomplete="off" spellcheck="false"
        value=${find} onInput=${(event) => setFind(event.currentTarget.value)} />
      ${versioning && html`<label class="check"><input type="checkbox" onChange=${(event) => setWithVersions(event.currentTarget.checked)} /> Show deleted</label>`}
      <span class="dim count"><${ObjectCount} ...${{ bucket, changes }} prefix=${folder} /></span>
      <${DropZone} domain=${bucket} folder=${folder} />
    </div>
    <table class="objects">
      <thead><tr><th scope="col">Name</th><th scope="col">Size</th><th scope="col" class="wide">Modified</th><td /></tr></thead>
      <tbody>
        ${folders?.map((path) => html`
          <tr key=${path}><th scope="row" colspan="4"><a class="folder" href=${linkToFolder(bucket, path)}><bdi>${name(path)}</bdi></a></th></tr>`)}
        ${versions?.filter(({ isLatest }) => isLatest).map(({ path, size, modified, isMarker }) => html`
          <tr key=${path}>
            <th scope="row"><a href=${linkTo(bucket, path)}><bdi>${name(path)}</bdi></a></th>
            <td>${isMarker ? html`<span class="tag">deleted</span>` : bytes(size)}</td><td class="wide">${time(modified)}</td>
            <td>${!isMarker && html`
              <${Confirm} label="Delete" action=${() => objects.remove(bucket, { path }).then(onChange)}>Delete <bdi>${name(path)}</bdi>? ${deletionNote(versioning)}<//>`}</td>
          </tr>`)}
      </tbody>
    </table>
    ${more}
    <p role="status">${error ? errorMessage(error) : !versions ? 'Loading …' : !more && folders.length + versions.length === 0 && 'No objects.'}</p>`;
}

function Share({ bucket, version }) {
  const [url, setUrl] = useState('');
  const action = async ({ validity, endpoint }) => setUrl(await objects.share(bucket, version, validity.value, endpoint.value.replace(/\/$/, '')));
  return html`
    <${Form} label="Share" buttons=${['Create link']} action=${action}>
      <div class="fields">
        <${Field} label="Valid for"><select name="validity"><option value="1h">1 hour</option><option value="1d">1 day</option><option value="7d">7 days</option></select><//>
        <${Field} label="S3 endpoint"><input name="endpoint" type="url" placeholder="this node's" /><//>
      </div>
      ${url && html`<${Field} label="Anybody with this link can download it"><input readonly key=${url} defaultValue=${url} onFocus=${(event) => event.currentTarget.select()} /><//>`}
    <//>`;
}

function Content({ bucket, version }) {
  const { value: headers, error } = useRequest(() => objects.headersOf(bucket, version));
  if (!headers) return html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`;
  return html`
    <${Preview} type=${headers.get('Content-Type')} read=${(maxBytes, signal) => objects.decodedBytes(bucket, version, maxBytes, signal)} />
    <dl>${[...headers].filter(([name]) => SHOWN_HEADERS.test(name)).map(([name, value]) => html`<dt>${name}</dt><dd>${visible(value)}</dd>`)}</dl>`;
}

function Version({ bucket, version, versioning, onChange }) {
  const { path, id, size, modified, isLatest, isMarker } = version;
  const ask = (label, question, action) => html`<${Confirm} label=${label} action=${() => action().then(onChange)}>${question}<//>`;
  return html`
    <li>
      <div class="buttons">
        <time>${time(modified)}</time>
        ${(isMarker || isLatest) && html`<span class="tag">${isMarker ? 'delete marker' : 'current'}</span>`}
        <span class="dim count">${[!isMarker && bytes(size), versioning && `version ${id}`].filter(Boolean).join(', ')}</span>
        ${!isMarker && html`<${Download} path=${path} read=${() => objects.storedBytes(bucket, version)} />`}
        ${!isMarker && !isLatest && ask('Restore', `Make a copy of this version the current one?${
          versioning === 'Enabled' ? '' : ' Versioning is suspended, so it replaces the version null for good.'}`, () => objects.restore(bucket, version))}
        ${!isMarker && isLatest && ask('Delete', `Delete this object? ${deletionNote(versioning)}`, () => objects.remove(bucket, { path }))}
        ${versioning && ask('Remove', `Remove version ${id} permanently?${isLatest ? ' The previous one becomes current.' : ''}`, () => objects.remove(bucket, version))}
      </div>
      ${!isMarker && html`
        <${Lazy} summary="Share"><${Share} ...${{ bucket, version }} /><//>
        <${Lazy} summary="Preview and metadata" isOpen=${isLatest && size <= MAX_AUTO_PREVIEW_BYTES}><${Content} ...${{ bucket, version }} /><//>`}
    </li>`;
}

function ObjectVersions({ bucket, path, versioning, changes, onChange }) {
  const { versions, more, error } = useListing(bucket, path, { withVersions: true }, changes);
  if (!versions) return html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`;
  const own = versions.filter((version) => decodeURIComponent(version.path) === decodeURIComponent(path));
  return html`
    <p role="status">${own.length === 0 ? 'There is no such object.' : own[0].isMarker && 'This object is deleted.'}</p>
    <ol class="values history">
      ${own.map((version) => html`<${Version} key=${`${version.id} ${version.modified}`} ...${{ bucket, version, versioning, onChange }} />`)}
    </ol>
    ${own.length === versions.length && more}
    <${Lazy} summary="Erase versions from all disks"><${Versions} domain=${bucket} ...${{ path, changes, onChange }} /><//>`;
}

function Usage({ size, quota }) {
  return size !== undefined && html`
    <span class="dim" title="Includes old versions, unfinished uploads, and deleted objects until they are compacted">
      Stored: ${bytes(size)}${quota && ` of a quota of ${bytes(quota)}`}${size >= quota && html`. <strong>Uploads are refused.</strong>`}
    </span>`;
}

export function Bucket({ bucket, target = '', isFolder, showsSettings, health }) {
  const heading = useRef();
  const [edits, setEdits] = useState(0);
  const changes = edits + useFinishedUploads();
  const { value: versioning } = useRequest(async () => textOf(parseXml(await objects.setting(bucket, 'versioning')), 'Status'), [edits, target]);
  const shared = { bucket, versioning, changes, onChange: () => setEdits((many) => many + 1) };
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
        <span class="count">${health?.public_buckets?.includes(bucket.domain) && html`<span class="tag">public</span>`}</span>
        <${Usage} ...${bucket} />
        ${!showsSettings && html`<a href=${`#settings/${bucket.path}`}>Settings</a>`}
      </div>
      ${showsSettings ? html`<${Settings} ...${shared} />`
        : target && !isFolder ? html`<${ObjectVersions} key=${target} path=${target} ...${shared} />`
          : html`<${Folder} key=${target} folder=${folderOf(target)} ...${shared} />`}
    </section>`;
}
