// The keys of a table, or of one folder of a domain. A folder is a percent-encoded prefix that is empty or ends with a slash.

import * as api from './api.js';
import { errorMessage } from './components.js';
import { linkTo } from './domains.js';
import { nameIn, partsOf } from './format.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { useView, withView } from './view.js';

const KEYS = 100;

const join = (folders) => folders.map((name) => `${name}%2F`).join('');

export const folderOf = (path) => join(partsOf(path).slice(0, -1));

/** The final slash distinguishes a folder from a key of the same name. */
export const linkToFolder = (domain, folder) => (folder ? `${linkTo(domain, folder)}/` : linkTo(domain));

function Parents({ domain, folder }) {
  const names = partsOf(folder).slice(0, -1);
  return html`
    <nav aria-label="Folders">
      <a href=${linkTo(domain)}>Top</a>
      ${names.map((name, i) => html` › <a href=${linkToFolder(domain, join(names.slice(0, i + 1)))}><bdi>${nameIn(name) || '/'}</bdi></a>`)}
    </nav>`;
}

/** A paginated list of the folder's keys and subfolders with the entered prefix. */
export function Keys({ domain, folder, chosen, changes }) {
  const [{ find = '' }, setView] = useView();
  const [{ items, isComplete = true, error }, setKeys] = useState({});
  const request = useRef(0);
  /** Appends the next page. Responses to superseded requests are ignored. */
  const load = (before) => {
    request.current += 1;
    const requestId = request.current;
    const show = (change) => request.current === requestId && setKeys(change);
    api.keys(domain, folder + api.encode(find), before.at(-1)?.path ?? '', KEYS).then(
      (page) => show({ ...page, items: [...before, ...page.items] }),
      (failure) => show({ items: before, isComplete: before.length === 0, error: failure }));
  };
  useEffect(() => load([]), [domain.path, find, changes]);
  /** The search stays while the list does. */
  const linkToKey = (path) => withView(linkTo(domain, path), domain.table || folderOf(path) === folder ? { find } : {});
  const open = (event) => {
    event.preventDefault();
    if (find) location.hash = linkToKey(folder + api.encode(find));
  };
  const relative = (path) => partsOf(path).slice(partsOf(folder).length - 1).join('%2F') || path;
  return html`
    <div class="keys">
      ${folder && html`<${Parents} ...${{ domain, folder }} />`}
      <form class="find" onSubmit=${open}>
        <input type="search" aria-label="Key" placeholder="Key starts with …" autocomplete="off" spellcheck="false"
          value=${find} onInput=${(event) => setView({ find: event.currentTarget.value })} />
        <button>Open</button>
      </form>
      <ul>
        ${items?.map(({ path, folder: isFolder }) => html`
          <li key=${path}><a href=${isFolder ? linkToFolder(domain, path) : linkToKey(path)} class=${isFolder && 'folder'}
            aria-current=${path === chosen && 'true'}><bdi>${nameIn(relative(path))}</bdi></a></li>`)}
      </ul>
      ${!isComplete && html`<button type="button" class="quiet" onClick=${() => load(items)}>More keys</button>`}
      <p role="status">${error ? errorMessage(error) : items?.length === 0 && (find ? 'No keys match this prefix.' : 'No keys yet.')}</p>
    </div>`;
}
