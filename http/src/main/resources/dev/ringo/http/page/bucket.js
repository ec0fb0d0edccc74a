// The page of a bucket: a folder's objects, an object's versions, or the settings.

import { useFinishedWork } from './background.js';
import { errorMessage, useRequest } from './components.js';
import { linkTo } from './domains.js';
import { Folder, lasting } from './folder.js';
import { bytes, counted, nameIn, partsOf } from './format.js';
import { folderOf, linkToFolder } from './keys.js';
import { ObjectPage } from './object-page.js';
import * as objects from './objects.js';
import { usePublicBadge } from './policy.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { isStandby, may } from './rights.js';
import { Settings } from './settings.js';
import { useView, withView } from './view.js';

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
  const changes = edits + useFinishedWork();
  const { value: versioning, error } = useRequest(() => objects.versioningOf(bucket), [changes, target]);
  const view = lasting(useView()[0]);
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
          <a href=${withView(linkTo(bucket), view)}><bdi>${nameIn(bucket.path)}</bdi></a>
          ${parts.slice(0, -1).map((name, i) => html` / <a href=${withView(linkToFolder(bucket, `${parts.slice(0, i + 1).join('%2F')}%2F`), view)}><bdi>${nameIn(name) || '/'}</bdi></a>`)}
          ${last && html` / <bdi>${last}</bdi>`}
        </h2>
        <span class="count">${isStandby(bucket) && html`<span class="tag public">standby</span> `}${badge(target, isFolder || !target)}</span>
        <${Usage} ...${bucket} />
        ${!showsSettings && may('read', bucket) && html`<a href=${`#settings/${bucket.path}`}>Settings</a>`}
      </div>
      ${isStandby(bucket) && html`
        <p class="dim">Only the mirror writes to this bucket, until it is <a href="/page/guide.html?operations/second-site#fail-over" target="_blank">promoted</a>.</p>`}
      ${error && !showsSettings && html`<p class="notice" role="alert">It is unknown whether this bucket keeps versions: ${errorMessage(error)}</p>`}
      ${showsSettings ? html`<${Settings} health=${health} ...${shared} />`
        : target && !isFolder ? html`<${ObjectPage} key=${target} path=${target} ...${shared} />`
          : html`<${Folder} key=${target} folder=${folderOf(target)} ...${shared} />`}
    </section>`;
}
