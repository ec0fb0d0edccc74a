// Uploads dropped or chosen files, one at a time. The queue belongs to the tab, so it continues while the user browses.

import * as api from './api.js';
import { inBackground, notify, useProgress } from './background.js';
import { Confirm, useMore } from './components.js';
import { bytes, count, counted, nameIn } from './format.js';
import * as objects from './objects.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { may } from './rights.js';

const MAX_FILES = 10000;
const TOO_MANY = `The console uploads up to ${count(MAX_FILES)} files at a time. Use "ringo import" for more.`;

/** Each upload is pending until it has `isStored` or an `error`. It keeps its idempotency key for retries. */
let uploads = [];
/** The AbortController of the request in flight, if there is one. */
let inFlight;

const isPending = (upload) => !upload.isStored && !upload.error;

const skipPending = () => uploads.filter(isPending).forEach((upload) => { upload.error = 'Skipped.'; });

/** Whether an upload may destroy an object. A token may have the right to add objects, but not to list them. */
const wouldReplace = async ({ domain, key }) =>
  may('read', domain, key) && await objects.versioningOf(domain) !== 'Enabled' && objects.exists(domain, key);

async function send(upload, signal) {
  const onProgress = (sent) => {
    upload.sent = sent;
    notify();
  };
  const isKeyUnused = !upload.wasAttempted;
  upload.wasAttempted = true;
  try {
    onProgress(0);
    upload.wouldReplace = upload.asksToReplace && await wouldReplace(upload);
    if (upload.wouldReplace) throw new api.ApiError('An object has this name, and may be lost.');
    await (upload.domain.bucket ? objects.put(upload.domain, upload.key, upload.file, { onProgress, signal })
      : api.put(upload.domain, upload.key, upload.file, upload.idempotencyKey, { isKeyUnused, onProgress, signal }));
    Object.assign(upload, { isStored: true, error: undefined });
  } catch (error) {
    upload.error = error instanceof api.ApiError ? error.message
      : `${signal.aborted ? 'Canceled.' : 'The node did not respond, or the file is too large or unreadable.'} It may have been stored.`;
    if (error.status === 401 || error.status === 403) skipPending();
  }
}

async function drain() {
  notify();
  if (inFlight) return;
  await inBackground(async () => {
    for (let next = uploads.find(isPending); next; next = uploads.find(isPending)) {
      inFlight = new AbortController();
      await send(next, inFlight.signal);
    }
    inFlight = undefined;
  });
}

function enqueue(domain, folder, files) {
  const added = files.map(({ name, file }) => ({ domain, key: folder + api.encode(name), file, asksToReplace: domain.bucket, sent: 0, idempotencyKey: api.newIdempotencyKey() }));
  // Retrying an earlier failure would hide the newer version of its file.
  const keys = new Set(added.map(({ key }) => key));
  const isSuperseded = (upload) => upload.domain.path === domain.path && keys.has(upload.key);
  const kept = uploads.filter((upload) => (upload.error ? !isSuperseded(upload) : inFlight));
  if (files.length === 0) throw new api.ApiError('There are no files to upload.');
  if (kept.length + files.length > MAX_FILES) throw new api.ApiError(TOO_MANY);
  uploads = [...kept, ...added];
  drain();
}

function cancel() {
  skipPending();
  inFlight?.abort();
}

function retry() {
  uploads.forEach((upload) => Object.assign(upload, { error: undefined, sent: 0 }));
  drain();
}

function replace() {
  uploads.filter((upload) => upload.wouldReplace).forEach((upload) => Object.assign(upload, { error: undefined, asksToReplace: false }));
  drain();
}

function clearUploads() {
  cancel();
  uploads = [];
  notify();
}

/** Appends the files of a File or FileSystemEntry, with their relative names. */
async function collect(source, parent, files) {
  const name = source.webkitRelativePath || parent + source.name;
  if (source.isDirectory) {
    const reader = source.createReader();
    const nextBatch = () => new Promise((resolve, reject) => { reader.readEntries(resolve, reject); });
    for (let batch = await nextBatch(); batch.length > 0; batch = await nextBatch()) {
      for (const entry of batch) await collect(entry, `${name}/`, files);
    }
  } else {
    if (files.length === MAX_FILES) throw new api.ApiError(TOO_MANY);
    files.push({ name, file: source instanceof File ? source : await new Promise((resolve, reject) => { source.file(resolve, reject); }) });
  }
}

/** Accepts files for a folder. They can be dropped anywhere, because a near miss would make the browser open them. */
export function DropZone({ domain, folder }) {
  const [isOver, setOver] = useState(false);
  const [error, setError] = useState('');
  const fileInput = useRef();
  const folderInput = useRef();
  const add = useRef();
  add.current = async (sources) => {
    try {
      setError('');
      const files = [];
      for (const source of sources) await collect(source, '', files);
      enqueue(domain, folder, files);
    } catch (failure) {
      setError(failure instanceof api.ApiError ? failure.message : `Nothing was uploaded, because a file is unreadable: ${failure.message}`);
    }
  };
  useEffect(() => {
    const abort = new AbortController();
    const on = (type, listener) => addEventListener(type, listener, { signal: abort.signal });
    // A preview that is dragged within the page counts as a file too.
    let isFromPage = false;
    on('dragstart', () => { isFromPage = true; });
    on('dragend', () => { isFromPage = false; });
    const onDrag = (event) => {
      if (isFromPage || !event.dataTransfer.types.includes('Files') || event.target.type === 'file') return;
      event.preventDefault();
      setOver(event.type === 'dragover');
      if (event.type === 'drop') add.current([...event.dataTransfer.items].map((item) => item.webkitGetAsEntry() ?? item.getAsFile()).filter(Boolean));
    };
    ['dragover', 'dragleave', 'drop'].forEach((type) => on(type, onDrag));
    return () => abort.abort();
  }, []);
  const onChoose = ({ currentTarget: input }) => {
    add.current([...input.files]);
    input.value = '';
  };
  return html`
    <div class="drop" data-over=${isOver}>
      <p>Drop files or folders to upload them to <b><bdi>${nameIn(domain.path)}/${nameIn(folder)}</bdi></b></p>
      <div class="buttons">
        <button type="button" class="quiet" onClick=${() => folderInput.current.click()}>${domain.bucket ? 'Upload folder' : 'Choose a folder'}</button>
        <button type="button" class=${!domain.bucket && 'quiet'} onClick=${() => fileInput.current.click()}>${domain.bucket ? 'Upload' : 'Choose files'}</button>
      </div>
      <input type="file" multiple hidden ref=${fileInput} onChange=${onChoose} />
      <input type="file" webkitdirectory hidden ref=${folderInput} onChange=${onChoose} />
      <p role="status" data-state="failed">${error}</p>
    </div>`;
}

/** The progress and the failures of the uploads. */
export function Uploads() {
  const all = useProgress(() => [...uploads]);
  const [failures, more] = useMore(all.filter((upload) => upload.error), 5);
  if (all.length === 0) return null;
  const current = all.find(isPending);
  const stored = all.filter((upload) => upload.isStored);
  const existing = all.filter((upload) => upload.wouldReplace && may('write', upload.domain, upload.key)).length;
  const sizeOf = (some) => some.reduce((sum, { file }) => sum + file.size, 0);
  const sent = sizeOf(stored) + (current?.sent ?? 0);
  const total = sizeOf(all.filter((upload) => !upload.error));
  return html`
    <aside class="uploads" aria-label="Uploads">
      <div class="buttons">
        <b role="status" data-state=${current ? 'busy' : failures.length > 0 ? 'failed' : 'done'}>Stored ${count(stored.length)} of ${counted(all.length, 'file')}.</b>
        ${!current && all.some((upload) => upload.error && !upload.wouldReplace) && html`<button type="button" onClick=${retry}>Retry</button>`}
        ${!current && existing > 0 && html`
          <${Confirm} label="Replace" kind="quiet" isDangerous action=${replace}>Replace ${counted(existing, 'object')}? Unless the bucket keeps their versions, their content is lost, and cannot be restored.<//>`}
        <button type="button" class="quiet" onClick=${current ? cancel : clearUploads}>${current ? 'Cancel' : 'Close'}</button>
      </div>
      ${current && html`
        <progress aria-label="Bytes sent" max=${total || 1} value=${sent} />
        <p class="dim">${bytes(sent)} of ${bytes(total)}: <bdi>${nameIn(current.key)}</bdi></p>`}
      ${failures.length > 0 && html`<ul>${failures.map(({ key, error }) => html`<li><bdi>${nameIn(key)}</bdi>: ${error}</li>`)}</ul>`}
      ${more}
    </aside>`;
}
