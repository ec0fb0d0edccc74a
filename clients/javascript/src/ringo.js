import { fromBase64, quote, segment, smallParts, toBytes, unquote } from './bytes.js';
import { RingoError, didNothing, errorOf, undefinedIfMissing } from './errors.js';
import { Gateways } from './gateways.js';
import { lines } from './replies.js';
import { Table } from './table.js';

export { RingoError } from './errors.js';

const WRITE_SECONDS = 10;
const READ_SECONDS = 30;
const STATUS_SECONDS = 5;
/** Milliseconds. While nothing new comes, the gateway sends a sign of life every few seconds. */
const SILENCE = 15_000;
/** Milliseconds before a list that was cut off goes on. */
const RESUME_PAUSE = 200;
const MIB = 1024 * 1024;
const BATCH_ITEMS = 500;
const STREAM_SECONDS = 60;

export class Ringo {
  #gateways;
  #timeout;

  constructor(addresses = defaultAddresses(), { token = environment('RINGO_TOKEN'), timeout } = {}) {
    this.#gateways = new Gateways([addresses].flat(), token?.trim());
    this.#timeout = timeout;
  }

  async create(domain, { replicas, timeout } = {}) {
    const query = { create: true, replicas };
    await this.#acknowledged('POST', data(domain), query, { timeout });
  }

  async delete(domain, { timeout } = {}) {
    await this.json('DELETE', data(domain), {}, { timeout, canRepeat: didNothing });
  }

  async put(domain, key, value, { idempotencyKey = randomKey(), timeout } = {}) {
    const isStream = !(value instanceof Blob) && typeof value?.[Symbol.asyncIterator] === 'function';
    const source = {};
    const body = isStream ? smallParts(value, source) : value instanceof Blob ? value : toBytes(value);
    const more = isStream ? STREAM_SECONDS : (2 * (body.size ?? body.length)) / MIB;
    const options = { timeout, more, body, headers: { 'Idempotency-Key': idempotencyKey }, canRepeat: () => !isStream };
    try {
      const [, , id] = await this.#acknowledged('POST', pathOfKey(domain, key), {}, options);
      return id;
    } catch (failed) {
      if (source.failure) {
        // fetch says only that the connection was lost.
        throw source.failure;
      }
      if (failed instanceof RingoError) {
        Object.assign(failed, { idempotencyKey });
      }
      throw failed;
    }
  }

  async putMany(domain, items, { idempotencyKey = randomKey(), timeout } = {}) {
    let stored = 0;
    for await (const batch of batches(items)) {
      const options = { timeout, more: (2 * batch.size) / MIB, body: batch.lines.join('') };
      options.headers = { 'Idempotency-Key': `${idempotencyKey}-${stored}`, 'Content-Type': 'application/x-ndjson' };
      const read = async (reply) => {
        let item = stored;
        for await (const answer of lines(reply)) {
          if (answer[0] !== 'ok') {
            throw Object.assign(errorOf(reply.status, reply.headers, JSON.stringify(answer)), { item });
          }
          item++;
        }
      };
      await this.call('POST', data(domain), { batch: true }, options, read).catch((failed) => {
        throw failed instanceof RingoError ? Object.assign(failed, { item: failed.item ?? stored, idempotencyKey }) : failed;
      });
      stored += batch.lines.length;
    }
    return stored;
  }

  async get(domain, key, { since, until, anyReplica, timeout } = {}) {
    const query = { ...times(since, until), read: anyReplica ? 'any' : undefined };
    const headers = { Accept: 'application/json' };
    const read = async (reply) => {
      const found = [];
      for await (const { value } of lines(reply)) {
        found.push(fromBase64(value));
      }
      return found;
    };
    return (
      (await this.call('GET', pathOfKey(domain, key), query, { timeout, headers }, read).catch(undefinedIfMissing)) ?? []
    );
  }

  async getOne(domain, key, { since, until, anyReplica, timeout } = {}) {
    const query = { single: true, ...times(since, until), read: anyReplica ? 'any' : undefined };
    return this.call('GET', pathOfKey(domain, key), query, { timeout }, (reply) => reply.bytes()).catch(undefinedIfMissing);
  }

  async *getStream(domain, key, { timeout } = {}) {
    let place = 0;
    let tag;
    for (;;) {
      const begin = place;
      const headers = place ? { Range: `bytes=${place}-`, 'If-Range': tag } : {};
      const reply = await this.call(
        'GET',
        pathOfKey(domain, key),
        { single: true },
        { timeout, headers },
        (opened) => opened,
      );
      if (place && reply.status !== 206) {
        throw new RingoError(
          'value-changed',
          'The key has another first value now: its domain was made anew. Begin again.',
        );
      }
      tag = reply.headers.get('etag');
      try {
        for await (const part of reply.parts(this.pause(timeout))) {
          place += part.length;
          yield part;
        }
        return;
      } catch (failed) {
        if (!failed.isPassing || place === begin || !tag) {
          throw failed;
        }
      }
    }
  }

  async erase(domain, key, { timeout = this.#timeout ?? READ_SECONDS } = {}) {
    return this.json('DELETE', pathOfKey(domain, key), {}, { timeout });
  }

  async *keys(domain, options = {}) {
    yield* this.keysAt(data(domain), options);
  }

  async *entries(domain, { from, limit, since, until, follow = false, timeout } = {}) {
    const query = { follow, ...times(since, until), from, limit };
    const advance = (line) => {
      query.from = line.next;
      query.limit = limit === undefined || !line.path ? query.limit : query.limit - 1;
    };
    for await (const line of this.resumed(data(domain), query, lines, advance, { timeout, isEndless: follow })) {
      if (line.path) {
        const { id, time, next } = line;
        yield { key: unquote(line.path), value: fromBase64(line.value), id, time: new Date(time * 1000), next };
      }
    }
  }

  async domains({ timeout } = {}) {
    const found = [];
    const reply = await this.call('GET', '/mon/data', {}, { timeout }, (opened) => opened);
    for await (const { path, table = false, chunks } of lines(reply, this.pause(timeout))) {
      found.push({ name: new TextDecoder().decode(unquote(path)), bytes: unquote(path), table, chunks });
    }
    return found;
  }

  table(name) {
    return new Table(this, name);
  }

  async health({ timeout = this.#timeout ?? STATUS_SECONDS } = {}) {
    return this.json('GET', '/mon/ring/health', {}, { timeout });
  }

  /** @internal The most milliseconds until the next part of a stream. */
  pause(timeout) {
    return 1000 * (timeout ?? this.#timeout ?? READ_SECONDS);
  }

  /** @internal The keys of a domain or table. */
  async *keysAt(path, { prefix = '', after, limit, timeout } = {}) {
    const query = { keys: true, prefix, after: after === undefined ? undefined : toBytes(after), limit };
    const advance = (line) => {
      query.after = unquote(line.path);
      query.limit = limit === undefined ? undefined : query.limit - 1;
    };
    for await (const line of this.resumed(path, query, lines, advance, { timeout })) {
      yield unquote(line.path);
    }
  }

  /** @internal A list or watch that goes on where it was after a lost connection. */
  async *resumed(path, query, read, advance, { timeout, isEndless = false }) {
    const patience = this.pause(timeout);
    const pause = isEndless ? Math.max(patience, SILENCE) : patience;
    const headers = { Accept: query.watch ? 'text/event-stream' : 'application/x-ndjson' };
    let failingSince;
    while (query.limit !== 0) {
      try {
        const reply = await this.call('GET', path, query, { timeout, headers }, (opened) => opened);
        for await (const item of read(reply, pause)) {
          failingSince = undefined;
          if (item) {
            advance(item);
            yield item;
          }
        }
        return;
      } catch (failed) {
        failingSince ??= Date.now();
        if (!failed.isPassing || Date.now() - failingSince > patience) {
          throw Object.assign(failed, { next: failed.next ?? query.from });
        }
        await new Promise((resolve) => setTimeout(resolve, RESUME_PAUSE));
      }
    }
  }

  /** @internal The JSON that a request is answered with. */
  async json(method, path, query, options) {
    return this.call(method, path, query, options, (reply) => reply.json());
  }

  /** @internal Makes a request until it is answered and its reply is read. */
  async call(method, path, query, options, read) {
    const { timeout, more = 0, headers, body, canRepeat } = options;
    const seconds = timeout ?? this.#timeout ?? (method === 'GET' ? READ_SECONDS : WRITE_SECONDS) + more;
    let isSurelyNotDone = true;
    const attempt = async (limit, whole) => {
      // The gateway answers before the client gives up.
      const target = path + search({ ...query, timeout: Math.min(60_000, Math.ceil(limit * 0.9)) });
      try {
        return await read(await this.#gateways.open(method, target, { headers, body, limit, whole }));
      } catch (failed) {
        if (failed instanceof RingoError) {
          // An earlier attempt may have done what this one could not.
          isSurelyNotDone &&= didNothing(failed);
          failed.stored = isSurelyNotDone ? false : null;
        }
        throw failed;
      }
    };
    return this.#gateways.retry(seconds, attempt, canRepeat);
  }

  /** The parts behind "ok" in the answer to a write. */
  async #acknowledged(method, path, query, options) {
    return this.call(method, path, query, options, async (reply) => {
      const answer = await reply.json();
      if (answer[0] !== 'ok') {
        throw errorOf(reply.status, reply.headers, JSON.stringify(answer));
      }
      return answer.slice(1);
    });
  }
}

function data(domain) {
  return `/mon/data/${segment(domain)}`;
}

function pathOfKey(domain, key) {
  return `${data(domain)}/${segment(key)}`;
}

function search(query) {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== false);
  return `?${given.map(([name, value]) => (value === true ? name : `${name}=${quote(typeof value === 'number' ? String(value) : value)}`)).join('&')}`;
}

function times(since, until) {
  const seconds = (time) => (time === undefined ? undefined : Math.ceil(new Date(time).getTime() / 1000));
  return { since: seconds(since), until: seconds(until) };
}

async function* batches(items) {
  let batch = { lines: [], size: 0 };
  for await (const [key, value] of items) {
    const bytes = toBytes(value);
    // Strings take no more arguments than that at once.
    const pieces = [];
    for (let place = 0; place < bytes.length; place += 8192) {
      pieces.push(String.fromCharCode(...bytes.subarray(place, place + 8192)));
    }
    const line = `${JSON.stringify({ path: quote(key), value: btoa(pieces.join('')) })}\n`;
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
