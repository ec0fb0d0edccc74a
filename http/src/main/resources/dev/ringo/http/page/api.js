// Requests to the gateway. Names and keys are bytes, percent-encoded in paths.

import * as session from './session.js';

const TIMEOUT_MS = 5000;
export const READ_TIMEOUT_MS = 15000;
export const WRITE_TIMEOUT_MS = 65000;

/** An error with a message for the user, and the gateway's error code if there is one. */
export class ApiError extends Error {
  constructor(message, code) {
    super(message);
    this.code = code;
  }
}

export const encode = (text) =>
  encodeURIComponent(text.isWellFormed?.() === false ? text.toWellFormed() : text)
    .replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);

/** Whether a string is a single percent-encoded path segment. Browsers might split any other string. */
export const isSegment = (text) => /^(?:[A-Za-z0-9\-._~]|%[0-9A-Fa-f]{2})+$/.test(text);

/** Converts a name or key entered by the user to a path segment. */
export function pathOf(text, isEncoded) {
  if (!isEncoded) return encode(text);
  if (!isSegment(text)) {
    throw new ApiError('A percent-encoded name has only letters, digits, - . _ ~ and %XX.');
  }
  return text;
}

/** Returns the root of a document of the S3 API. */
export const parseXml = (text) => new DOMParser().parseFromString(text, 'application/xml').documentElement;

export const textOf = (element, name) => element.querySelector(name)?.textContent;

export const serialize = (node) => new XMLSerializer().serializeToString(node);

export const leaf = (name, text) => `<${name}>${serialize(new Text(text))}</${name}>`;

export const errorIn = (root) => new ApiError(textOf(root, 'Message'), textOf(root, 'Code'));

async function parseError(response) {
  const text = (await response.text()).slice(0, 2000);
  if (text.startsWith('<?xml')) return errorIn(parseXml(text));
  try {
    const body = JSON.parse(text);
    return new ApiError(String(body.message ?? body), body.code);
  } catch {
    return new ApiError(text || `status ${response.status}`);
  }
}

/**
 * Like fetch, which cannot report the progress of an upload.
 *
 * @param onProgress receives the number of bytes sent
 */
const fetchWithProgress = (path, { method, headers, body, signal }, onProgress) => new Promise((resolve, reject) => {
  const request = new XMLHttpRequest();
  request.open(method, path);
  Object.entries(headers).forEach(([name, value]) => request.setRequestHeader(name, value));
  request.upload.onprogress = (event) => onProgress(event.loaded);
  request.onloadend = () => (request.status === 0 ? reject(new Error('no response'))
    : resolve(new Response(request.responseText || null, { status: request.status, headers: { ETag: request.getResponseHeader('ETag') } })));
  signal.addEventListener('abort', () => request.abort());
  request.send(body);
});

/** Sends a request. Throws on an error status, or if neither upload progress nor a response arrives within the timeout. */
export async function send(path, { onProgress, signal, ...options } = {}, timeoutMs = TIMEOUT_MS) {
  // The browser would drop such a segment, and send the request to another resource.
  if (/\/(\.|%2e){1,2}(\/|\?|$)/i.test(path)) throw new ApiError('Browsers cannot address the names "." and "..". Use the command line.');
  signal?.throwIfAborted();
  const abort = new AbortController();
  signal?.addEventListener('abort', () => abort.abort());
  let timer;
  const restartTimer = () => {
    clearTimeout(timer);
    timer = setTimeout(() => abort.abort(), timeoutMs);
  };
  restartTimer();
  const token = session.token();
  const headers = { ...(token && { Authorization: `Bearer ${token}` }), ...options.headers };
  const request = { cache: 'no-store', ...options, headers, signal: abort.signal };
  try {
    const response = await (onProgress ? fetchWithProgress(path, request, (sent) => { restartTimer(); onProgress(sent); }) : fetch(path, request));
    if (!response.ok) {
      const error = await parseError(response);
      error.status = response.status;
      if (response.status === 401) session.refused(error.message);
      throw error;
    }
    return response;
  } finally {
    clearTimeout(timer);
  }
}

const json = async (path, timeoutMs) => (await send(path, {}, timeoutMs)).json();

/** Keeps a token if the gateway accepts it. */
export async function signIn(token) {
  if (!/^[!-~]+$/.test(token)) throw new ApiError('A token contains only ASCII characters and no spaces.');
  await send('/mon/caller', { headers: { Authorization: `Bearer ${token}` } }, READ_TIMEOUT_MS);
  session.keep(token);
}

export const caller = () => json('/mon/caller', READ_TIMEOUT_MS);

export const signInOffer = () => json('/mon/sign-in');
export const beginSignIn = async (asksForAccount) => (await send(`/mon/sign-in${asksForAccount ? '?login' : ''}`, { method: 'POST' }, WRITE_TIMEOUT_MS)).json();
export const finishSignIn = async (form) => (await send('/mon/sign-in?finish', { method: 'POST', body: form }, WRITE_TIMEOUT_MS)).json();

export const health = () => json('/mon/ring/health?timeout=2000');
export const jobs = () => json('/mon/ring/jobs?timeout=2000');
export const nodes = () => json('/mon/ring/nodes?detail&timeout=2000');
export const lastMinute = () => json('/mon/ring/load?last=12&timeout=2000');
export const lastHour = () => json('/mon/ring/load?hour&timeout=2000');
export const replicasOf = (path, first, last) => json(`/mon/domains/domain?name=${path}&chunks=${first}-${last}&detail&timeout=3000`);

/** Yields the lines of a response. */
async function* linesOf(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      rest += value;
      if (value.includes('\n')) {
        const lines = rest.split('\n');
        rest = lines.pop();
        yield* lines;
      }
    }
  } finally {
    reader.cancel().catch(() => {});
  }
}

/** Collects the items of an NDJSON response. Its end marker shows whether the list is complete. */
async function itemsOf(response, limit = Infinity, { allowsIncomplete } = {}) {
  const items = [];
  for await (const line of linesOf(response)) {
    const item = JSON.parse(line);
    if (item.code === 'incomplete' && allowsIncomplete) return { items, isComplete: true, warning: item.message };
    if (item.end === false) throw new ApiError(item.message);
    if (item.end) return { items, isComplete: true, warning: item.incomplete, matches: item.matches };
    if (items.length === limit) break;
    items.push(item);
  }
  return { items, isComplete: false };
}

/** Returns the first domains that match a search, and the number of all matches. */
export async function domains({ find, node, order, limit }) {
  const query = ['size', 'usable', `limit=${limit}`, find && `contains=${encode(find)}`, node && `node=${encode(node)}`, order !== 'name' && `order=${order}`];
  const { items, matches, isComplete } = await itemsOf(await send(`/mon/data?${query.filter(Boolean).join('&')}`, {}, 15000));
  if (!isComplete) throw new ApiError('The list of domains was truncated.');
  return { items, matches };
}

/** Counts the readable domains, and adds up their bytes. The sum is not complete if one has no known size. */
export async function totalData() {
  const { items, isComplete } = await itemsOf(await send('/mon/data?size', {}, READ_TIMEOUT_MS));
  if (!isComplete) throw new ApiError('The list of domains was truncated.');
  return { count: items.length, size: items.reduce((sum, { size = 0 }) => sum + size, 0), isComplete: items.every(({ size }) => size !== undefined) };
}

export const domain = async (path) => (await itemsOf(await send(`/mon/data?size&usable&name=${path}`, {}, 15000))).items[0];

export const tokens = async () => (await itemsOf(await send('/mon/tokens', {}, READ_TIMEOUT_MS))).items;

export const createToken = async (name, query) => (await send(`/mon/tokens/${encode(name)}?${query}`, { method: 'POST' }, WRITE_TIMEOUT_MS)).json();

export const revokeToken = (name) => send(`/mon/tokens/${encode(name)}`, { method: 'DELETE' }, WRITE_TIMEOUT_MS);

const kindOf = (domain) => (domain.table ? 'table' : 'data');

/** Lists one page of the keys with a percent-encoded prefix, after the given key. Only domains have folders. */
export async function keys(domain, prefix, after, limit) {
  const path = `/mon/${kindOf(domain)}/${domain.path}?keys${domain.table ? '' : '&delimiter=%2F'}&prefix=${prefix}&after=${after}&limit=${limit + 1}`;
  return itemsOf(await send(path, {}, READ_TIMEOUT_MS), limit);
}

export const AS_JSON = { headers: { Accept: 'application/json' } };

export function blobOf(base64) {
  const chars = atob(base64);
  const data = new Uint8Array(chars.length);
  for (let i = 0; i < data.length; i += 1) data[i] = chars.charCodeAt(i);
  return new Blob([data]);
}

async function listVersions(domain, key, query, limit) {
  const response = await send(`/mon/data/${domain.path}/${key}?versions&${query}&timeout=10000`, {}, READ_TIMEOUT_MS);
  return itemsOf(response, limit, { allowsIncomplete: true });
}

/** Lists one page of a key's versions without their bytes, oldest first. */
export const versions = (domain, key, after, limit) => listVersions(domain, key, `limit=${limit + 1}${after ? `&after=${after}` : ''}`, limit);

export const newestVersion = async (domain, key) => (await listVersions(domain, key, 'latest')).items[0];

function getVersion(domain, key, { id }, options) {
  return send(`/mon/data/${domain.path}/${key}?version=${id}&timeout=10000`, options, READ_TIMEOUT_MS);
}

/** Returns a version's bytes as stored. The JSON form keeps the browser from undoing a content encoding. */
export const storedBytes = async (domain, key, version) => (version.metadata?.encoding
  ? blobOf((await (await getVersion(domain, key, version, AS_JSON)).json()).value)
  : (await getVersion(domain, key, version)).blob());

/** Returns the first bytes of a version, after the browser has undone its content encoding. */
export async function decodedBytes(domain, key, version, maxBytes, signal) {
  const headers = version.size > maxBytes && !version.metadata?.encoding ? { Range: `bytes=0-${maxBytes - 1}` } : {};
  return firstBytes(await getVersion(domain, key, version, { headers, signal }), maxBytes);
}

export async function firstBytes(response, maxBytes) {
  const reader = response.body.getReader();
  const parts = [];
  for (let size = 0; size <= maxBytes;) {
    const { done, value } = await reader.read();
    if (done) break;
    parts.push(value);
    size += value.length;
  }
  reader.cancel().catch(() => {});
  return new Blob(parts).slice(0, maxBytes);
}

/** Erases one version. Returns whether all nodes have finished. */
export const eraseVersion = async (domain, key, { id }) =>
  (await send(`/mon/versions/${domain.path}/${key}?version=${id}`, { method: 'DELETE' }, WRITE_TIMEOUT_MS)).status === 200;

/** Checks the body, because the gateway reports some failed creates and puts with status 200. */
async function requireOk(response) {
  const [status, ...rest] = await response.json();
  if (status !== 'ok') throw new ApiError(rest.join(' '));
  return rest;
}

export async function createDomain(path, options) {
  const response = await send(`/mon/data/${path}?${['create', ...options].join('&')}`, { method: 'POST' }, WRITE_TIMEOUT_MS);
  await requireOk(response);
  return response.headers.get('Ringo-Replicas');
}

export const setReplicas = (path, count) => send(`/mon/replicas/${path}?replicas=${count}`, { method: 'POST' }, WRITE_TIMEOUT_MS);

/** Sets a quota in GB, or removes it if that is an empty text. */
export const setQuota = (path, gigabytes) =>
  send(`/mon/retention/${path}?quota=${gigabytes ? Math.round(gigabytes * 1e9) : 'off'}`, { method: 'POST' }, WRITE_TIMEOUT_MS);

export const coding = (path) => json(`/mon/coding/${path}`);

export const setCoding = (path, code, days) =>
  send(`/mon/coding/${path}?code=${encodeURIComponent(code)}&after=${days}d`, { method: 'POST' }, WRITE_TIMEOUT_MS);

export const createTable = (path, options) =>
  send(`/mon/table/${path}?${['create', ...options].join('&')}`, { method: 'POST' }, WRITE_TIMEOUT_MS);

export const newIdempotencyKey = () =>
  [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, '0')).join('');

const metadataOf = (file) => ({ type: file.type.trim() || undefined, user: { mtime: String(file.lastModified / 1000) } });

/**
 * Puts a text, or a file with its type and modification time. A retry with the same idempotency key is stored once.
 *
 * @param isKeyUnused whether this is the first attempt with the idempotency key
 * @param options may have an abort `signal`, and `onProgress`, which receives the number of bytes sent
 */
export async function put(domain, key, body, idempotencyKey, { isKeyUnused, ...options }) {
  const isFile = body instanceof File;
  const headers = {
    'Content-Type': 'application/octet-stream',
    'Idempotency-Key': idempotencyKey,
    'Ringo-Unused-Key': `${isKeyUnused}`,
    ...(isFile && { 'Ringo-Metadata': btoa(JSON.stringify(metadataOf(body))) }),
  };
  const path = `/mon/${isFile ? 'versions' : 'data'}/${domain.path}/${key}`;
  return requireOk(await send(path, { method: 'POST', body, headers, ...options }, WRITE_TIMEOUT_MS));
}
