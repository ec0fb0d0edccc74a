import { crc32, fromBase64, quote, segment, toBytes, unquote } from './bytes.js';
import { RingoError, hadNoEffect, undefinedIfMissing } from './errors.js';
import { only } from './options.js';
import { changes, lines, parse } from './replies.js';

const MAX_KEYS_PER_GET = 10_000;
const MAX_BYTES_PER_GET = 1024 * 1024;
/** Maximum delay before an update tries again. */
const MAX_PAUSE_MS = 100;

export class Table {
  #ringo;
  #path;
  #ttlPath;

  constructor(ringo, name) {
    this.#ringo = ringo;
    this.#path = `/mon/table/${segment(name)}`;
    this.#ttlPath = `/mon/ttl/${segment(name)}`;
  }

  async create(given = {}) {
    const { partitions, replicas, onAllNodes = false, ttl, timeout } = only(given, 'partitions replicas onAllNodes ttl timeout');
    const query = { create: true, partitions, replicas: onAllNodes ? 'all' : replicas, ttl: ttlToSend(ttl) };
    await this.#ringo.json('POST', this.#path, query, { timeout });
  }

  async defaultTtl(given = {}) {
    const { timeout } = only(given, 'timeout');
    return (await this.#ringo.json('GET', this.#ttlPath, {}, { timeout })).ttl ?? undefined;
  }

  async setDefaultTtl(ttl, given = {}) {
    const { timeout } = only(given, 'timeout');
    await this.#ringo.json('POST', this.#ttlPath, { ttl: ttlToSend(ttl ?? null) }, { timeout, canRetry: hadNoEffect });
  }

  async drop(given = {}) {
    const { timeout } = only(given, 'timeout');
    await this.#ringo.json('DELETE', this.#path, {}, { timeout, canRetry: hadNoEffect });
  }

  async get(key, options) {
    return (await this.fetch(key, options))?.value;
  }

  async fetch(key, given = {}) {
    const { anyReplica, timeout } = only(given, 'anyReplica timeout');
    const query = { read: anyReplica ? 'any' : undefined };
    const read = async (reply) => ({
      value: await reply.framed().bytes(),
      version: Number(reply.headers.get('etag').slice(1, -1)),
      ...deadlineOf(reply.headers.get('ringo-deadline')),
    });
    return this.#ringo.call('GET', this.#key(key), query, { timeout }, read).catch(undefinedIfMissing);
  }

  async getAll(keys, given = {}) {
    const { anyReplica, timeout } = only(given, 'anyReplica timeout');
    if (typeof keys === 'string' || ArrayBuffer.isView(keys)) {
      throw new TypeError('getAll takes a list of keys, not one key.');
    }
    const paths = [...keys].map((key) => quote(key));
    const query = { get: true, read: anyReplica ? 'any' : undefined };
    const options = { timeout: this.#ringo.idleTimeout(timeout) / 1000, headers: { 'Content-Type': 'application/json' } };
    const read = async (reply) => {
      const found = [];
      for await (const line of lines(reply)) {
        found.push(line);
      }
      return found;
    };
    const found = new Map();
    for (const body of keyLists(new Set(paths))) {
      for (const line of await this.#ringo.call('POST', this.#path, query, { ...options, body }, read)) {
        found.set(quote(unquote(line.path)), versioned(line));
      }
    }
    return paths.map((path) => found.get(path));
  }

  async put(key, value, given = {}) {
    const { version, ttl, timeout } = only(given, 'version ttl timeout');
    return (await this.#write('PUT', key, { version, ttl, timeout, body: toBytes(value) })).version;
  }

  async update(key, change, given = {}) {
    const { ttl, timeout: givenTimeout } = only(given, 'ttl timeout');
    const timeout = this.#ringo.writeTimeout(givenTimeout);
    const end = performance.now() + timeout * 1000;
    for (;;) {
      const old = await this.fetch(key, { timeout }).catch((error) => {
        throw error instanceof RingoError ? Object.assign(error, { stored: false }) : error;
      });
      const value = toBytes(await change(old?.value));
      const kept = old && (old.deadline ? 'keep' : 'none');
      try {
        await this.put(key, value, { version: old?.version ?? 0, ttl: ttl === undefined ? kept : ttl, timeout });
        return value;
      } catch (error) {
        if (error.code !== 'version-conflict' || performance.now() >= end) {
          throw error;
        }
      }
      await new Promise((resolve) => setTimeout(resolve, Math.random() * MAX_PAUSE_MS));
    }
  }

  async increment(key, addend = 1, given = {}) {
    const { ttl, timeout } = only(given, 'ttl timeout');
    if (typeof addend !== 'bigint' && !Number.isSafeInteger(addend)) {
      throw new TypeError('The addend must be a bigint, or an integer that a number holds exactly.');
    }
    // JSON.parse would round a sum above 2 ** 53, so the sum is parsed as a string.
    const read = async (reply) => parse((await reply.text()).replace(/("value":\s*)(-?\d+)/, '$1"$2"'));
    return BigInt((await this.#write('POST', key, { ttl, timeout, query: { increment: String(addend) }, read })).value);
  }

  async extend(key, ttl, given = {}) {
    const { version, timeout } = only(given, 'version timeout');
    if (version === 0) {
      throw new TypeError('A key with version 0 has no value to extend.');
    }
    return (await this.#write('POST', key, { version, ttl: ttl ?? null, timeout, query: { extend: true } })).version;
  }

  async delete(key, given = {}) {
    const { version, timeout } = only(given, 'version timeout');
    if (version === 0) {
      throw new TypeError('A key with version 0 has no value to delete.');
    }
    return (await this.#write('DELETE', key, { version, timeout })).version;
  }

  async size(given = {}) {
    const { timeout } = only(given, 'timeout');
    return (await this.#ringo.json('GET', this.#path, { size: true }, { timeout })).size;
  }

  async *entries(given = {}) {
    const { timeout } = only(given, 'timeout');
    const reply = await this.#ringo.call('GET', this.#path, {}, { timeout }, (opened) => opened);
    for await (const line of lines(reply, this.#ringo.idleTimeout(timeout))) {
      yield { key: unquote(line.path), ...versioned(line) };
    }
  }

  async *keys(options = {}) {
    yield* this.#ringo.keysAt(this.#path, options);
  }

  async *watch(given = {}) {
    const { key, from, timeout } = only(given, 'key from timeout');
    const query = { watch: true, from };
    const advance = (change) => {
      query.from = change.next;
    };
    const path = key === undefined ? this.#path : this.#key(key);
    for await (const change of this.#ringo.resumable(path, query, changes, advance, { timeout, isEndless: true })) {
      const { partition, partitions } = change;
      yield change.type === 'reset'
        ? { type: 'reset', next: change.next, covers: (name) => crc32(toBytes(name)) % partitions === partition }
        : { ...change, ...deadlineOf(change.deadline) };
    }
  }

  async #write(method, key, { version, ttl, timeout, body, query, read = (reply) => reply.json() }) {
    if (typeof version === 'number' && version > Number.MAX_SAFE_INTEGER) {
      // Rounded, it could be the version of somebody else's write.
      throw new RangeError(`The version ${version} is too large for JavaScript. Use a table whose name was dropped less often.`);
    }
    const headers = {};
    if (version !== undefined) {
      headers[version === 0 ? 'If-None-Match' : 'If-Match'] = version === 0 ? '*' : `"${version}"`;
    }
    const options = { timeout, headers, body, canRetry: hadNoEffect };
    return this.#ringo.call(method, this.#key(key), { ...query, ttl: ttlToSend(ttl) }, options, async (reply) => {
      const fields = await read(reply);
      // A gateway of 0.3.0 ignores the time to live of a put, and refuses the other new writes.
      if (typeof ttl === 'number' && !reply.headers.get('ringo-terms')) {
        throw new RingoError('ttl-ignored', 'The node has set the key without a deadline. Delete the key, and upgrade all nodes.');
      }
      return fields;
    });
  }

  #key(key) {
    return `${this.#path}/${segment(key)}`;
  }
}

/** Returns the query parameter of a time to live, rounded up to milliseconds. */
function ttlToSend(ttl) {
  if (ttl === undefined || ttl === 'none' || ttl === 'keep') {
    return ttl;
  }
  if (!Number.isFinite(ttl) || ttl <= 0) {
    throw new TypeError(`A time to live must be a positive number of seconds, 'none' or 'keep', not ${ttl}.`);
  }
  // Without the rounding, the binary fraction of 1.1 would add a millisecond.
  return Math.max(1, Math.ceil(Math.round(ttl * 1e6) / 1000)) / 1000;
}

function deadlineOf(text) {
  return text ? { deadline: new Date(text) } : {};
}

function versioned({ value, version, deadline }) {
  return { value: fromBase64(value), version, ...deadlineOf(deadline) };
}

/** Splits percent-encoded keys into JSON arrays that a gateway accepts. */
function* keyLists(paths) {
  let items = [];
  let size = 1;
  for (const path of paths) {
    const item = JSON.stringify({ path });
    if (items.length === MAX_KEYS_PER_GET || (items.length > 0 && size + item.length >= MAX_BYTES_PER_GET)) {
      yield `[${items}]`;
      [items, size] = [[], 1];
    }
    items.push(item);
    size += item.length + 1;
  }
  if (items.length > 0) {
    yield `[${items}]`;
  }
}
