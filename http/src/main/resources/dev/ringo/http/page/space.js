// Which folders take the space. The cluster keeps no such counter, so all versions are listed.

import { Bar, errorMessage, useMore } from './components.js';
import { bytes, count, counted, nameIn, partsOf } from './format.js';
import { linkToFolder } from './keys.js';
import * as objects from './objects.js';
import { html, useEffect, useState } from './preact.js';
import { withView } from './view.js';

/** @typedef {{ path: string, objects: number, size: number, old: number }} Usage `size` includes the bytes of `old` versions */

const UPDATE_EVERY = 5000;

/**
 * The subfolders of a folder, the largest first.
 *
 * @param {{ bucket: import('./bulk.js').Bucket, folder: string, view: import('./view.js').View, changes: number }} props
 */
export function FolderSizes({ bucket, folder, view, changes }) {
  const [{ usages = [], seen = 0, isComplete, error }, setState] = useState({});
  const depth = partsOf(folder).length;
  useEffect(() => {
    const abort = new AbortController();
    /** @type {Map<string, Usage>} */
    const sums = new Map();
    let listed = 0;
    const show = (/** @type {object} */ end) => setState({ usages: [...sums.values()].sort((a, b) => b.size - a.size), seen: listed, ...end });
    (async () => {
      for await (const { path, size, isLatest, isMarker } of objects.listAll(bucket, folder, { withVersions: true, signal: abort.signal })) {
        const parts = partsOf(path);
        const parent = parts.length > depth ? `${parts.slice(0, depth).join('%2F')}%2F` : folder;
        const sum = sums.get(parent) ?? { path: parent, objects: 0, size: 0, old: 0 };
        sums.set(parent, { path: parent, objects: sum.objects + Number(isLatest && !isMarker), size: sum.size + size, old: sum.old + (isLatest ? 0 : size) });
        listed += 1;
        if (listed % UPDATE_EVERY === 0) show({});
      }
      show({ isComplete: true });
    })().catch((failure) => abort.signal.aborted || setState({ error: failure }));
    return () => abort.abort();
  }, [changes]);
  const [shown, more] = useMore(usages, 20);
  const total = usages.reduce((/** @type {number} */ sum, /** @type {Usage} */ { size }) => sum + size, 0);
  return html`
    <p role="status">${error ? errorMessage(error) : isComplete ? `${bytes(total)} in all, with old versions.` : `Counting … ${counted(seen, 'version')} so far.`}</p>
    ${shown.length > 0 && html`
      <table class="objects sizes" aria-label="Folder sizes">
        <thead><tr><th scope="col">Folder</th><th scope="col">Size</th><th scope="col">Old versions</th><th scope="col" class="wide">Objects</th></tr></thead>
        <tbody>
          ${shown.map((/** @type {Usage} */ usage) => html`
            <tr key=${usage.path}>
              <th scope="row">
                ${usage.path === folder ? 'Objects in this folder itself' : html`
                  <a class="folder" href=${withView(linkToFolder(bucket, usage.path), view)}><bdi>${nameIn(partsOf(usage.path).at(-2))}/</bdi></a>`}
                <${Bar} share=${usage.size / (total || 1)} />
              </th>
              <td>${bytes(usage.size)}</td><td>${bytes(usage.old)}</td><td class="wide">${count(usage.objects)}</td>
            </tr>`)}
        </tbody>
      </table>`}
    ${more}`;
}
