// Questions to the gateway. Names and keys are bytes; in a path they are percent-encoded.

const PATIENCE = 5000;
const READ_PATIENCE = 15000;
const WRITE_PATIENCE = 65000;

/** The most characters of one line that are kept: a value of 4 MiB in base64. */
const LONGEST_LINE = 5_600_000;

/** A refusal in words, with the gateway's code for it if there is one. */
export class Refused extends Error {
  constructor(message, code) {
    super(message);
    this.code = code;
  }
}

export const encode = (text) =>
  encodeURIComponent(text.isWellFormed?.() === false ? text.toWellFormed() : text)
    .replace(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`);

/** Whether a text is one part of a path. Browsers would take any other text for several parts. */
export const isPart = (text) => /^(?:[A-Za-z0-9\-._~]|%[0-9A-Fa-f]{2})+$/.test(text);

/** Turns a typed name or key into a part of a path. */
export function pathOf(text, isEncoded) {
  if (!isEncoded) return encode(text);
  if (!isPart(text)) {
    throw new Refused('A percent-encoded name has only letters, digits, - . _ ~ and %XX.');
  }
  return text;
}

async function refusalIn(response) {
  const text = (await response.text()).slice(0, 2000);
  try {
    const body = JSON.parse(text);
    return new Refused(String(body.message ?? body), body.code);
  } catch {
    return new Refused(text || `status ${response.status}`);
  }
}

/** The place of the token, which lasts as long as the tab. */
const TOKEN = 'ringo-token';

let onUnauthorized = () => {};

/** Sets the function that is given the reason when the gateway wants another token. */
export const whenUnauthorized = (call) => { onUnauthorized = call; };

export const isSignedIn = () => sessionStorage.getItem(TOKEN) !== null;

export const signOut = () => sessionStorage.removeItem(TOKEN);

/** Sends a request; fails if the node refuses it, or does not begin to answer in time. */
async function send(path, options = {}, patience = PATIENCE) {
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), patience);
  const token = sessionStorage.getItem(TOKEN);
  const headers = { ...(token && { Authorization: `Bearer ${token}` }), ...options.headers };
  try {
    const response = await fetch(path, { cache: 'no-store', ...options, headers, signal: abort.signal });
    if (!response.ok) {
      const refusal = await refusalIn(response);
      // Not for a token that is tried, or if the user has signed in with another one meanwhile.
      if (response.status === 401 && !options.headers?.Authorization && token === sessionStorage.getItem(TOKEN)) {
        signOut();
        onUnauthorized(refusal.message);
      }
      throw refusal;
    }
    return response;
  } finally {
    clearTimeout(timer);
  }
}

const json = async (path) => (await send(path)).json();

/** Keeps a token if the gateway accepts it. */
export async function signIn(token) {
  if (!/^[!-~]+$/.test(token)) throw new Refused('A token has no blanks, and only ASCII characters.');
  await send('/mon/ring/leave', { headers: { Authorization: `Bearer ${token}` } }, READ_PATIENCE);
  sessionStorage.setItem(TOKEN, token);
}

export const download = async (path) => (await send(path, {}, 30000)).blob();

export const health = () => json('/mon/ring/health?timeout=2000');
export const nodes = () => json('/mon/ring/nodes?detail&timeout=2000');
export const lastMinute = () => json('/mon/ring/load?last=12&timeout=2000');
export const lastHour = () => json('/mon/ring/load?hour&timeout=2000');
export const copiesOf = (path) => json(`/mon/domains/domain?name=${path}&detail&timeout=3000`);
export const copiesOn = (node) => json(`/mon/domains/node?name=${encode(node)}&detail&timeout=3000`);

/** Reads the lines of a reply, of a very long one the beginning, until the caller has enough. */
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
      } else if (rest.length > LONGEST_LINE) {
        yield rest;
        return;
      }
    }
  } finally {
    reader.cancel().catch(() => {});
  }
}

/** Collects the items of a reply whose last line says whether all came. */
async function itemsOf(response, most = Infinity, read = JSON.parse) {
  const items = [];
  for await (const line of linesOf(response)) {
    const item = read(line);
    if (item.end === false) throw new Refused(item.message);
    if (item.end) return { items, isWhole: true };
    if (items.length === most) break;
    items.push(item);
  }
  return { items, isWhole: false };
}

export async function domains() {
  const { items, isWhole } = await itemsOf(await send('/mon/data?size', {}, 15000));
  if (!isWhole) throw new Refused('The list of domains broke off.');
  return items;
}

const kindOf = (domain) => (domain.table ? 'table' : 'data');

/** Lists the first keys that begin with a text, behind one that is on the list already. */
export async function keys(domain, prefix, after, most) {
  const path = `/mon/${kindOf(domain)}/${domain.path}?keys&prefix=${encode(prefix)}&after=${after}&limit=${most + 1}`;
  return itemsOf(await send(path, {}, READ_PATIENCE), most);
}

/** Reads one value; of one that is too long to be shown only what stands before it. */
function valueIn(line) {
  const head = /^\{"id":"(\w+)","time":(\d+),"size":(\d+)/.exec(line);
  return head && !line.endsWith('}') ? { id: head[1], time: Number(head[2]), size: Number(head[3]) } : JSON.parse(line);
}

/** Gets the values of a key, of a table's key one with its version. */
export async function values(domain, key, most) {
  try {
    const path = `/mon/${kindOf(domain)}/${domain.path}/${key}?timeout=10000`;
    const response = await send(path, { headers: { Accept: 'application/json' } }, READ_PATIENCE);
    return domain.table ? { items: [await response.json()], isWhole: true } : await itemsOf(response, most, valueIn);
  } catch (error) {
    if (error.code === 'no-such-key') return { items: [], isWhole: true };
    throw error;
  }
}

/** The gateway answers a create or a put that failed with status 200 too. */
async function accepted(response) {
  const [word, ...rest] = await response.json();
  if (word !== 'ok') throw new Refused(rest.join(' '));
  return rest;
}

export async function createDomain(path, options) {
  const response = await send(`/mon/data/${path}?${['create', ...options].join('&')}`, { method: 'POST' }, WRITE_PATIENCE);
  await accepted(response);
  return response.headers.get('Ringo-Replicas');
}

export const createTable = (path, options) =>
  send(`/mon/table/${path}?${['create', ...options].join('&')}`, { method: 'POST' }, WRITE_PATIENCE);

/** Puts a value; one that is sent again with the same idempotency key is stored once. */
export const put = async (domain, key, body, idempotencyKey) =>
  accepted(await send(`/mon/data/${domain.path}/${key}`, {
    method: 'POST',
    body,
    headers: { 'Content-Type': 'application/octet-stream', 'Idempotency-Key': idempotencyKey },
  }, WRITE_PATIENCE));

/** The condition that a table's key still has a version, 0 if it had no value; none if it was not looked up. */
const ifStill = (version) =>
  (version === undefined ? {} : version === 0 ? { 'If-None-Match': '*' } : { 'If-Match': `"${version}"` });

export const set = async (table, key, body, version) =>
  (await send(`/mon/table/${table.path}/${key}`, {
    method: 'PUT', body, headers: { 'Content-Type': 'application/octet-stream', ...ifStill(version) },
  }, WRITE_PATIENCE)).json();

export const remove = (table, key, version) =>
  send(`/mon/table/${table.path}/${key}`, { method: 'DELETE', headers: ifStill(version) }, WRITE_PATIENCE);
