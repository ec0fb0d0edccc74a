// The versions of a domain's key with their metadata, and downloads.

import * as api from './api.js';
import { bytes, counted, fileName, time, visible } from './format.js';
import { Confirm, errorMessage } from './components.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { Preview } from './preview.js';
import { may } from './rights.js';

const VERSIONS = 100;

/** Older and larger versions are previewed only on request. */
const AUTO_PREVIEWS = 10;
export const MAX_AUTO_PREVIEW_BYTES = 4 * 2 ** 20;

export function download(data, name) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([data], { type: 'application/octet-stream' }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10000);
}

/** A button, because a link cannot send the token. */
export function Download({ path, read, kind = 'quiet' }) {
  const [{ isBusy, error }, setState] = useState({});
  const start = async () => {
    if (isBusy) return;
    setState({ isBusy: true });
    try {
      download(await read(), fileName(path));
      setState({});
    } catch (failure) {
      setState({ error: failure });
    }
  };
  return html`
    <button type="button" class=${kind} aria-disabled=${isBusy} onClick=${start}>${isBusy ? 'Downloading …' : 'Download'}</button>
    ${error && html`<span role="status" data-state="failed">${errorMessage(error)}</span>`}`;
}

function Metadata({ version: { id, size, sha256, metadata: { type, encoding, disposition, user = {} } = {} } }) {
  const modified = new Date(1000 * (user.mtime || NaN));
  const rows = [
    ['Version', id], ['Size', counted(size, 'byte')], ['SHA-256', sha256], ['Type', type], ['Encoding', encoding], ['Disposition', disposition],
    ['Modified', Number.isNaN(modified.getTime()) ? undefined : time(modified)], ...Object.entries(user)];
  return html`
    <details>
      <summary>Metadata</summary>
      <dl>${rows.map(([name, value]) => value !== undefined && html`<dt>${name}</dt><dd>${visible(value)}</dd>`)}</dl>
    </details>`;
}

function Version({ domain, path, version, isNewest, isRecent, onErased }) {
  const [showsPreview, setShowsPreview] = useState(isRecent && version.size <= MAX_AUTO_PREVIEW_BYTES);
  const { type, encoding } = version.metadata ?? {};
  const erase = async () => {
    const isDone = await api.eraseVersion(domain, path, version);
    onErased(isDone ? `Erased version ${version.id}.` : `Some nodes have yet to erase version ${version.id}. "ringo erasures" shows their progress.`);
  };
  return html`
    <li>
      <p>
        <time>${time(new Date(version.time * 1000))}</time>
        ${isNewest && html`<span class="tag">newest</span>`}
        <span class="dim">${[bytes(version.size), type, encoding].filter(Boolean).join(', ')}</span>
        ${!showsPreview && html`<button type="button" class="quiet" onClick=${() => setShowsPreview(true)}>Preview</button>`}
        <${Download} path=${path} read=${() => api.storedBytes(domain, path, version)} />
        ${may('admin', domain) && html`
          <${Confirm} label="Erase version" kind="quiet" isDangerous action=${erase}>
            Erase version ${version.id} from the disks of all nodes? Its content is lost, and cannot be restored.
            Backups need <a href="/page/guide.html?operations/keep#erase-from-backups" target="_blank">a further step</a>.
          <//>`}
      </p>
      ${showsPreview && html`<${Preview} type=${type} read=${(maxBytes, signal) => api.decodedBytes(domain, path, version, maxBytes, signal)} />`}
      <${Metadata} version=${version} />
    </li>`;
}

/** Appends the next page. Pages start with the oldest version, so the newest is read separately until they reach it. */
async function nextPage(domain, path, before) {
  const page = await api.versions(domain, path, before.at(-1)?.id, VERSIONS);
  const list = { ...page, items: [...before, ...page.items] };
  if (page.isComplete) return list;
  return api.newestVersion(domain, path).then(
    (newest) => (list.items.some(({ id }) => id === newest?.id) ? list : { ...list, newest }),
    (error) => ({ ...list, warning: errorMessage(error) }));
}

/** The versions of a key, newest first. */
export function Versions({ domain, path, changes, onChange }) {
  const [{ items, newest, isComplete, warning, error }, setList] = useState({});
  const [notice, setNotice] = useState('');
  const request = useRef(0);
  const load = (before) => {
    request.current += 1;
    const requestId = request.current;
    nextPage(domain, path, before).catch((failure) => ({ error: failure })).then((list) => request.current === requestId && setList(list));
  };
  useEffect(() => load([]), [changes]);
  if (!items) return html`<p role="status">${notice} ${error ? errorMessage(error) : 'Loading …'}</p>`;
  const onErased = (message) => {
    setNotice(message);
    onChange();
  };
  const rows = (newest ? [...items, newest] : [...items]).reverse().map((version, i) => html`
    <${Version} key=${version.id} ...${{ domain, path, version, onErased }} isRecent=${i < AUTO_PREVIEWS}
      isNewest=${i === 0 && !domain.bucket && !warning && (isComplete || version === newest)} />`);
  const total = `${isComplete && !warning ? '' : 'At least '}${counted(rows.length, 'version')}`;
  if (!isComplete) {
    rows.splice(newest ? 1 : 0, 0, html`<li key="gap"><button type="button" class="quiet" onClick=${() => load(items)}>Show omitted versions</button></li>`);
  }
  return html`
    <p role="status" data-state="done">${notice}</p>
    <p role="status">${rows.length === 0 && !warning ? 'This key has no value.' : total}</p>
    ${warning && html`<p role="alert">Incomplete: ${warning}</p>`}
    <ol class="values">${rows}</ol>`;
}
