import { copyOfBytes, fromBase64, quote, segment, splitStream, toBase64, toBytes, unquote } from './bytes.js';
import { RingoError, hadNoEffect, errorOf, undefinedIfMissing } from './errors.js';
import { Gateways } from './gateways.js';
import { lines, parse } from './replies.js';
import { only } from './options.js';
import { Table } from './table.js';
import { describe, metadataToSend, rawValueQuery, versionId } from './versions.js';

export { RingoError } from './errors.js';

const WRITE_SECONDS = 10;
const READ_SECONDS = 30;
const STATUS_SECONDS = 5;
/** Minimum idle timeout of a follow or watch stream. It spans several of the gateway's heartbeats. */
const FOLLOW_TIMEOUT_MS = 15_000;
/** Delay before a truncated scan resumes. */
const RESUME_BACKOFF_MS = 200;
const MIB = 1024 * 1024;
const BATCH_ITEMS = 500;
const STREAM_SECONDS = 60;

export class Ringo {
  #gateways;
  #timeout;

  constructor(addresses = defaultAddresses(), given = {}) {
    const { token = environment('RINGO_TOKEN'), timeout } = only(given, 'token timeout');
    this.#gateways = new Gateways([addresses].flat(), token?.trim());
    this.#timeout = timeout;
  }

  async create(domain, given = {}) {
    const { replicas, keep, keepSize, lock, compliance, timeout } = only(
      given,
      'replicas keep keepSize lock compliance timeout',
    );
    const query = { create: true, replicas, keep, 'keep-size': keepSize, lock, compliance };
    await this.#acknowledged('POST', data(domain), query, { timeout });
  }

  async delete(domain, given = {}) {
    const { timeout } = only(given, 'timeout');
    await this.json('DELETE', data(domain), {}, { timeout, canRetry: hadNoEffect });
  }

  async put(domain, key, value, given = {}) {
    const { metadata: givenMetadata, time, ifAbsent, idempotencyKey: givenKey, timeout } = only(
      given,
      'metadata time ifAbsent idempotencyKey timeout',
    );
    const metadata = withTime(metadataToSend(givenMetadata), time);
    const path = metadata || ifAbsent ? pathOfVersions(domain, key) : pathOfKey(domain, key);
    const isNewKey = givenKey === undefined;
    const idempotencyKey = isNewKey ? randomKey() : givenKey;
    const isStream = !(value instanceof Blob) && typeof value?.[Symbol.asyncIterator] === 'function';
    const source = {};
    const body = isStream ? splitStream(value, source) : value instanceof Blob ? value : toBytes(value);
    const extraSeconds = isStream ? STREAM_SECONDS : (2 * (body.size ?? body.length)) / MIB;
    const headers = {
      'Idempotency-Key': idempotencyKey,
      ...(metadata && { 'Ringo-Metadata': toBase64(JSON.stringify(metadata)) }),
      ...(ifAbsent && { 'If-None-Match': '*' }),
    };
    const options = { timeout, extraSeconds, body, isNewKey, headers, canRetry: () => !isStream };
    try {
      const [, , id] = await this.#acknowledged('POST', path, {}, options);
      return id;
    } catch (error) {
      if (source.failure) {
        // The request's error says only that the connection was lost.
        throw source.failure;
      }
      if (error instanceof RingoError) {
        Object.assign(error, { idempotencyKey });
      }
      throw error;
    }
  }

  async putMany(domain, items, given = {}) {
    const { idempotencyKey: givenKey, timeout } = only(given, 'idempotencyKey timeout');
    const isNewKey = givenKey === undefined;
    const idempotencyKey = isNewKey ? randomKey() : givenKey;
    let stored = 0;
    for await (const batch of batches(items)) {
      const options = { timeout, extraSeconds: (2 * batch.size) / MIB, body: batch.lines.join(''), isNewKey };
      options.headers = { 'Idempotency-Key': `${idempotencyKey}-${stored}`, 'Content-Type': 'application/x-ndjson' };
      const read = async (reply) => {
        let item = stored;
        for await (const result of lines(reply)) {
          if (result[0] !== 'ok') {
            // The reply's status may be that of another item, so only the line's code counts.
            throw Object.assign(errorOf(200, reply.headers, JSON.stringify(result)), { item });
          }
          item++;
        }
      };
      await this.call('POST', data(domain), { batch: true }, options, read).catch((error) => {
        throw error instanceof RingoError ? Object.assign(error, { item: error.item ?? stored, idempotencyKey }) : error;
      });
      stored += batch.lines.length;
    }
    return stored;
  }

  async get(domain, key, given = {}) {
    const { since, until, anyReplica, partial, timeout } = only(given, 'since until anyReplica partial timeout');
    const query = { ...times(since, until), read: anyReplica ? 'any' : undefined, partial };
    const headers = { Accept: 'application/json' };
    const read = async (reply) => {
      const found = [];
      try {
        for await (const { value } of lines(reply)) {
          found.push(fromBase64(value));
        }
      } catch (error) {
        throw error.code === 'incomplete' ? Object.assign(error, { values: found }) : error;
      }
      return found;
    };
    return (
      (await this.call('GET', pathOfKey(domain, key), query, { timeout, headers }, read).catch(undefinedIfMissing)) ?? []
    );
  }

  async getOne(domain, key, options) {
    return this.#getBytes(domain, key, 'latest', options);
  }

  async getFirst(domain, key, options) {
    return this.#getBytes(domain, key, 'first', options);
  }

  async #getBytes(domain, key, version, given = {}) {
    const { since, until, anyReplica, partial, timeout } = only(given, 'since until anyReplica partial timeout');
    const query = { ...rawValueQuery(version), ...times(since, until), read: anyReplica ? 'any' : undefined, partial };
    const read = (reply) => reply.framed().bytes();
    return this.call('GET', pathOfKey(domain, key), query, { timeout }, read).catch(undefinedIfMissing);
  }

  async getLatest(domain, key, options = {}) {
    only(options, 'since until anyReplica partial timeout');
    return this.#getStored(pathOfKey(domain, key), { latest: true, ...times(options.since, options.until) }, options);
  }

  async getVersion(domain, key, id, options = {}) {
    only(options, 'anyReplica partial timeout');
    return this.#getStored(pathOfKey(domain, key), { version: versionId(id) }, options);
  }

  async #getStored(path, selection, { anyReplica, partial, timeout }) {
    const query = { ...selection, read: anyReplica ? 'any' : undefined, partial };
    const headers = { Accept: 'application/json' };
    const read = async (reply) => {
      const line = parse(await reply.text());
      return { value: fromBase64(line.value), ...describe(line) };
    };
    return this.call('GET', path, query, { timeout, headers }, read).catch(undefinedIfMissing);
  }

  async *versions(domain, key, options = {}) {
    only(options, 'after limit since until partial timeout');
    const query = { versions: true, ...times(options.since, options.until) };
    for await (const line of this.#listing(pathOfKey(domain, key), query, options)) {
      yield { ...describe(line), size: line.size, sha256: line.sha256 };
    }
  }

  async *getStream(domain, key, given = {}) {
    const { version, partial, timeout } = only(given, 'version partial timeout');
    let offset = 0;
    let tag;
    for (;;) {
      const begin = offset;
      const headers = offset ? { Range: `bytes=${offset}-`, 'If-Range': tag } : {};
      const reply = await this.call(
        'GET',
        pathOfKey(domain, key),
        { ...rawValueQuery(version), partial },
        { timeout, headers },
        (opened) => opened.framed(),
      );
      if (offset && reply.status !== 206) {
        reply.close();
        throw new RingoError('value-changed', "The key's value changed during the download. Restart the download.");
      }
      tag = reply.headers.get('etag');
      try {
        for await (const part of reply.parts(this.idleTimeout(timeout))) {
          offset += part.length;
          yield part;
        }
        return;
      } catch (error) {
        if (!error.isRetryable || offset === begin || !tag) {
          throw error;
        }
      }
    }
  }

  async erase(domain, key, given = {}) {
    const { timeout = this.#timeout ?? READ_SECONDS } = only(given, 'timeout');
    // A retry would also erase the values that were put in between.
    return this.json('DELETE', pathOfKey(domain, key), {}, { timeout, canRetry: hadNoEffect });
  }

  async eraseVersion(domain, key, id, given = {}) {
    const { timeout = this.#timeout ?? READ_SECONDS } = only(given, 'timeout');
    return this.json('DELETE', pathOfVersions(domain, key), { version: versionId(id) }, { timeout });
  }

  async *keys(domain, options = {}) {
    yield* this.keysAt(data(domain), options);
  }

  async *list(domain, given = {}) {
    const { prefix = '', delimiter = '/', ...options } = only(given, 'prefix delimiter after limit partial timeout');
    if (toBytes(delimiter).length === 0) {
      throw new TypeError('A delimiter must not be empty.');
    }
    for await (const line of this.#listing(data(domain), { keys: true, prefix, delimiter }, options)) {
      yield { name: unquote(line.path), isFolder: line.folder };
    }
  }

  async *entries(domain, given = {}) {
    const { from, limit, since, until, follow = false, skipExpired, partial, timeout } = only(
      given,
      'from limit since until follow skipExpired partial timeout',
    );
    const query = { follow, ...times(since, until), from, limit, 'skip-expired': skipExpired, partial };
    const advance = (line) => {
      query.from = line.next;
      query.limit = limit === undefined || !line.path ? query.limit : query.limit - 1;
    };
    for await (const line of this.resumable(data(domain), query, lines, advance, { timeout, isEndless: follow })) {
      if (line.path) {
        const { id, time, metadata } = describe(line);
        yield { key: unquote(line.path), value: fromBase64(line.value), id, time, metadata, next: line.next };
      }
    }
  }

  async domains(given = {}) {
    const { timeout } = only(given, 'timeout');
    const found = [];
    const reply = await this.call('GET', '/mon/data', {}, { timeout }, (opened) => opened);
    for await (const { path, table = false, chunks } of lines(reply, this.idleTimeout(timeout))) {
      found.push({ name: new TextDecoder().decode(unquote(path)), bytes: unquote(path), table, chunks });
    }
    return found;
  }

  table(name) {
    return new Table(this, name);
  }

  async health(given = {}) {
    const { timeout = this.#timeout ?? STATUS_SECONDS } = only(given, 'timeout');
    return this.json('GET', '/mon/ring/health', {}, { timeout });
  }

  /** @internal Milliseconds to wait for the next part of a stream. */
  idleTimeout(timeout) {
    return 1000 * (timeout ?? this.#timeout ?? READ_SECONDS);
  }

  /** @internal Seconds for which a write is retried. */
  writeTimeout(timeout) {
    return timeout ?? this.#timeout ?? WRITE_SECONDS;
  }

  /** @internal The keys of a domain or table. */
  async *keysAt(path, given = {}) {
    const { prefix = '', ...options } = only(given, 'prefix after limit partial timeout');
    for await (const line of this.#listing(path, { keys: true, prefix }, options)) {
      yield unquote(line.path);
    }
  }

  /** The lines of a list of keys or versions. */
  #listing(path, selection, { after, limit, partial, timeout }) {
    const query = { ...selection, after: after === undefined ? undefined : toBytes(after), limit, partial };
    const advance = (line) => {
      query.after = query.versions ? line.id : unquote(line.path);
      query.limit = limit === undefined ? undefined : query.limit - 1;
    };
    return this.resumable(path, query, lines, advance, { timeout });
  }

  /** @internal A scan or watch that resumes from its last cursor after a lost connection. */
  async *resumable(path, query, read, advance, { timeout, isEndless = false }) {
    const retryWindow = this.idleTimeout(timeout);
    const idleTimeout = isEndless ? Math.max(retryWindow, FOLLOW_TIMEOUT_MS) : retryWindow;
    const headers = { Accept: query.watch ? 'text/event-stream' : 'application/x-ndjson' };
    let failingSince;
    while (query.limit !== 0) {
      try {
        const reply = await this.call('GET', path, query, { timeout, headers }, (opened) => opened);
        for await (const item of read(reply, idleTimeout)) {
          failingSince = undefined;
          if (item) {
            advance(item);
            yield item;
          }
        }
        return;
      } catch (error) {
        failingSince ??= Date.now();
        if (!error.isRetryable || Date.now() - failingSince > retryWindow) {
          throw Object.assign(error, { next: error.next ?? query.from });
        }
        await new Promise((resolve) => setTimeout(resolve, RESUME_BACKOFF_MS));
      }
    }
  }

  /** @internal Sends a request and parses the JSON response. */
  async json(method, path, query, options) {
    return this.call(method, path, query, options, (reply) => reply.json());
  }

  /** @internal Sends a request and reads its response, with retries. */
  async call(method, path, query, options, read) {
    const { timeout, extraSeconds = 0, canRetry, isNewKey } = options;
    const body = copyOfBytes(options.body);
    const seconds = timeout ?? this.#timeout ?? (method === 'GET' ? READ_SECONDS : WRITE_SECONDS) + extraSeconds;
    let noAttemptApplied = true;
    // A batch can fail after it has stored some of its items.
    let wasAccepted = false;
    const attempt = async (readTimeout) => {
      // A shorter server-side timeout leaves time for the response to arrive.
      const target = path + search({ ...query, timeout: Math.min(60_000, Math.ceil(readTimeout * 0.9)) });
      try {
        const isKeyUnused = isNewKey && noAttemptApplied && !wasAccepted;
        const headers = isKeyUnused ? { ...options.headers, 'Ringo-Unused-Key': 'true' } : options.headers;
        const reply = await this.#gateways.open(method, target, { headers, body, readTimeout });
        wasAccepted = true;
        return await read(reply);
      } catch (error) {
        if (error instanceof RingoError) {
          // An earlier attempt may have done what this one could not.
          noAttemptApplied &&= hadNoEffect(error);
          error.stored = noAttemptApplied ? false : null;
        }
        throw error;
      }
    };
    return this.#gateways.retry(seconds, attempt, canRetry);
  }

  /** Sends a write and returns the elements after "ok" in its response. */
  async #acknowledged(method, path, query, options) {
    return this.call(method, path, query, options, async (reply) => {
      const result = await reply.json();
      if (result[0] !== 'ok') {
        throw errorOf(reply.status, reply.headers, JSON.stringify(result));
      }
      return result.slice(1);
    });
  }
}

function data(domain) {
  return `/mon/data/${segment(domain)}`;
}

function pathOfKey(domain, key) {
  return `${data(domain)}/${segment(key)}`;
}

function pathOfVersions(domain, key) {
  return `/mon/versions/${segment(domain)}/${segment(key)}`;
}

function search(query) {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== false);
  return `?${given.map(([name, value]) => (value === true ? name : `${name}=${quote(typeof value === 'number' ? String(value) : value)}`)).join('&')}`;
}

function times(since, until) {
  const seconds = (time) => (time === undefined ? undefined : Math.ceil(new Date(time).getTime() / 1000));
  return { since: seconds(since), until: seconds(until) };
}

/**
 * Adds the time of an event to the metadata of a put. A gateway of 0.3.0 refuses it there, and would ignore it
 * elsewhere. A string is left to the gateway, which refuses one without an offset.
 */
function withTime(metadata, time) {
  if (time === undefined) {
    return metadata;
  }
  return { ...metadata, time: typeof time === 'string' ? time : new Date(time).toISOString() };
}

async function* batches(items) {
  let batch = { lines: [], size: 0 };
  for await (const [key, value, given, time] of items) {
    const metadata = withTime(metadataToSend(given), time);
    const more = metadata ? `,"metadata":${JSON.stringify(metadata)}` : '';
    // Neither encoding has a character that JSON would escape.
    const line = `{"path":"${quote(key)}","value":"${toBase64(value)}"${more}}\n`;
    if (batch.lines.length === BATCH_ITEMS || (batch.size > 0 && batch.size + line.length > MIB)) {
      yield batch;
      batch = { lines: [], size: 0 };
    }
    batch.lines.push(line);
    batch.size += line.length;
  }
  if (batch.size > 0) {
    yield batch;
  }
}

function randomKey() {
  return Array.from({ length: 3 }, () => Math.random().toString(36).slice(2)).join('');
}

function environment(name) {
  return globalThis.process?.env?.[name];
}

function defaultAddresses() {
  if (globalThis.document) {
    const { protocol, hostname, port } = globalThis.location;
    return `${protocol}//${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`;
  }
  return (environment('RINGO_URL') || 'http://127.0.0.1:15000').split(',');
}
