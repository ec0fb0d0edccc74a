// Requests to the gateway. Names and keys are bytes, percent-encoded in paths.

const TIMEOUT_MS = 5000;
const READ_TIMEOUT_MS = 15000;
const WRITE_TIMEOUT_MS = 65000;

/** Maximum characters buffered per line: a 4 MiB value in base64. */
const MAX_LINE_LENGTH = 5_600_000;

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

async function parseError(response) {
  const text = (await response.text()).slice(0, 2000);
  try {
    const body = JSON.parse(text);
    return new ApiError(String(body.message ?? body), body.code);
  } catch {
    return new ApiError(text || `status ${response.status}`);
  }
}

/** The sessionStorage key of the token, which lasts as long as the tab. */
const TOKEN = 'ringo-token';

let onUnauthorized = () => {};

/** Registers a callback that receives the error message when the gateway requires a new token. */
export const whenUnauthorized = (call) => { onUnauthorized = call; };

export const isSignedIn = () => sessionStorage.getItem(TOKEN) !== null;

export const signOut = () => sessionStorage.removeItem(TOKEN);

/** Sends a request. Throws on an error status, or if the response does not start within the timeout. */
async function send(path, options = {}, timeoutMs = TIMEOUT_MS) {
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), timeoutMs);
  const token = sessionStorage.getItem(TOKEN);
  const headers = { ...(token && { Authorization: `Bearer ${token}` }), ...options.headers };
  try {
    const response = await fetch(path, { cache: 'no-store', ...options, headers, signal: abort.signal });
    if (!response.ok) {
      const error = await parseError(response);
      error.status = response.status;
      // Ignore sign-in attempts, and requests made with a previous token.
      if (response.status === 401 && !options.headers?.Authorization && token === sessionStorage.getItem(TOKEN)) {
        signOut();
        onUnauthorized(error.message);
      }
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
  await send('/mon/ring/leave', { headers: { Authorization: `Bearer ${token}` } }, READ_TIMEOUT_MS);
  sessionStorage.setItem(TOKEN, token);
}

export const download = async (path) => (await send(path, {}, 30000)).blob();

export const health = () => json('/mon/ring/health?timeout=2000');
export const nodes = () => json('/mon/ring/nodes?detail&timeout=2000');
export const lastMinute = () => json('/mon/ring/load?last=12&timeout=2000');
export const lastHour = () => json('/mon/ring/load?hour&timeout=2000');
export const replicasOf = (path, first, last) => json(`/mon/domains/domain?name=${path}&chunks=${first}-${last}&detail&timeout=3000`);
export const replicasOn = (node) => json(`/mon/domains/node?name=${encode(node)}&detail&timeout=3000`, READ_TIMEOUT_MS);

/** Yields the lines of a response. An oversized line is truncated and ends the iteration. */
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
      } else if (rest.length > MAX_LINE_LENGTH) {
        yield rest;
        return;
      }
    }
  } finally {
    reader.cancel().catch(() => {});
  }
}

/** Collects the items of an NDJSON response. Its end marker shows whether the list is complete. */
async function itemsOf(response, limit = Infinity, read = JSON.parse) {
  const items = [];
  for await (const line of linesOf(response)) {
    const item = read(line);
    if (item.end === false) throw new ApiError(item.message);
    if (item.end) return { items, isComplete: true, warning: item.incomplete };
    if (items.length === limit) break;
    items.push(item);
  }
  return { items, isComplete: false };
}

export async function domains() {
  const { items, isComplete } = await itemsOf(await send('/mon/data?size', {}, 15000));
  if (!isComplete) throw new ApiError('The list of domains was truncated.');
  return items;
}

export const domain = async (path) => (await itemsOf(await send(`/mon/data?size&name=${path}`))).items[0];

const kindOf = (domain) => (domain.table ? 'table' : 'data');

/** Lists one page of the keys with a prefix, starting after the given key. */
export async function keys(domain, prefix, after, limit) {
  const path = `/mon/${kindOf(domain)}/${domain.path}?keys&prefix=${encode(prefix)}&after=${after}&limit=${limit + 1}`;
  return itemsOf(await send(path, {}, READ_TIMEOUT_MS), limit);
}

/** Parses a value. For one that is too large to display, returns only the metadata. */
function parseValue(line) {
  const head = /^\{"id":"(\w+)","time":(\d+),"size":(\d+)/.exec(line);
  return head && !line.endsWith('}') ? { id: head[1], time: Number(head[2]), size: Number(head[3]) } : JSON.parse(line);
}

/** Returns the values of a domain's key, or the value and version of a table's key. */
export async function values(domain, key, limit) {
  try {
    const path = `/mon/${kindOf(domain)}/${domain.path}/${key}?timeout=10000`;
    const response = await send(path, { headers: { Accept: 'application/json' } }, READ_TIMEOUT_MS);
    if (domain.table) return { items: [await response.json()], isComplete: true };
    return { warning: response.headers.get('Ringo-Incomplete'), ...await itemsOf(response, limit, parseValue) };
  } catch (error) {
    if (error.code === 'no-such-key') return { items: [], isComplete: true };
    throw error;
  }
}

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

export const createTable = (path, options) =>
  send(`/mon/table/${path}?${['create', ...options].join('&')}`, { method: 'POST' }, WRITE_TIMEOUT_MS);

/** Puts a value; one that is sent again with the same idempotency key is stored once. */
export const put = async (domain, key, body, idempotencyKey, isKeyUnused) =>
  requireOk(await send(`/mon/data/${domain.path}/${key}`, {
    method: 'POST',
    body,
    headers: { 'Content-Type': 'application/octet-stream', 'Idempotency-Key': idempotencyKey, 'Ringo-Unused-Key': `${isKeyUnused}` },
  }, WRITE_TIMEOUT_MS));

/** Precondition headers for a version: 0 requires a missing key, undefined means unconditional. */
const precondition = (version) =>
  (version === undefined ? {} : version === 0 ? { 'If-None-Match': '*' } : { 'If-Match': `"${version}"` });

export const set = async (table, key, body, version) =>
  (await send(`/mon/table/${table.path}/${key}`, {
    method: 'PUT', body, headers: { 'Content-Type': 'application/octet-stream', ...precondition(version) },
  }, WRITE_TIMEOUT_MS)).json();

export const remove = (table, key, version) =>
  send(`/mon/table/${table.path}/${key}`, { method: 'DELETE', headers: precondition(version) }, WRITE_TIMEOUT_MS);
