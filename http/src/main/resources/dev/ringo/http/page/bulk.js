// All work on many objects: it is counted first, then runs in the background, and accounts for each object.

import { ApiError } from './api.js';
import { inBackground, notify } from './background.js';
import { errorMessage } from './components.js';
import { bytes, count } from './format.js';
import * as objects from './objects.js';

/**
 * @typedef {import('./rights.js').Domain} Bucket
 * @typedef {{ path: string, id?: string, etag?: string, size: number, modified: Date, isMarker: boolean, isLatest: boolean }} Version
 * @typedef {Version & { markers?: Version[] }} Item an object or version to work on, and the markers that hide it
 * @typedef {{ path: string, id?: string, isPrefix?: boolean, isMarker?: boolean, isAll?: boolean }} Selected a prefix, object or version
 * @typedef {{ versions: Version[], chosen?: Version[] }} History a key's versions, newest first, and the selected ones
 * @typedef {{ path: string, id?: string, message: string }} Failure
 *
 * @typedef {object} Action
 * @property {boolean} withVersions whether it needs all versions of a key, or only the current one
 * @property {(history: History) => Item[]} pick returns the items that it works on
 * @property {(bucket: Bucket, items: Item[], job: Job) => Promise<void>} [apply] changes a batch, and tells the job
 * @property {number} batchSize
 *
 * @typedef {object} Plan what an action would do
 * @property {Bucket} bucket
 * @property {Selected[]} selection
 * @property {Action} action
 * @property {string} versioning
 * @property {number} total the number of items
 * @property {number} size their bytes
 * @property {number} markers how many of them are delete markers
 * @property {Set<number>} counted the fingerprints of the items. Their times would not do, as an import keeps earlier ones
 */

const BATCH_SIZE = 1000;
const BATCHES_IN_FLIGHT = 3;
const MAX_LISTED_FAILURES = 1000;

/** A browser holds a fingerprint of each counted item. */
const MAX_COUNTED = 5e6;

/** A browser holds the whole archive until it is saved. */
const MAX_ARCHIVE_BYTES = 1e9;
const MAX_ARCHIVE_FILES = 10000;

/** The account of one run. */
class Job {
  done = 0;
  failed = 0;
  /** The items of requests without a clear reply. They may have been done. */
  unknown = 0;
  /** The items that were left alone, because their keys were written after the count. */
  skipped = 0;
  /** @type {Failure[]} */
  failures = [];
  /** Why the job stopped early. */
  note = '';
  /** @type {string | undefined} what else the user must know */
  warning;
  isRunning = true;
  stopping = new AbortController();

  /**
   * @param {string} verb in the past tense, such as "Deleted"
   * @param {string} noun what is counted, such as "object"
   * @param {number} total
   * @param {string} place the percent-encoded name of the bucket
   */
  constructor(verb, noun, total, place) {
    this.verb = verb;
    this.noun = noun;
    this.total = total;
    this.place = place;
  }

  /**
   * @param {number} attempted
   * @param {Failure[]} failures those of the attempted items that failed
   */
  record(attempted, failures = []) {
    this.done += attempted - failures.length;
    this.failed += failures.length;
    this.failures.push(...failures.slice(0, MAX_LISTED_FAILURES - this.failures.length));
    notify();
  }

  /**
   * Starts no further requests. Those in flight finish, so that the account stays true.
   *
   * @param {string} reason
   */
  stop(reason) {
    this.note ||= reason;
    this.stopping.abort();
    notify();
  }
}

/** @type {Job | undefined} */
let current;

export const currentJob = () => current;

export function dismissJob() {
  current = undefined;
  notify();
}

/**
 * Runs a job in the background. There is one at a time, so that none works on what another has counted.
 *
 * @param {Job} job
 * @param {() => Promise<void>} work
 */
function launch(job, work) {
  if (current?.isRunning) throw new ApiError('Other work on objects is still running. Wait for it, or cancel it.');
  current = job;
  notify();
  inBackground(async () => {
    await work().catch((error) => job.stop(`Stopped: ${errorMessage(error)}`));
    job.isRunning = false;
  });
}

/**
 * Yields the history of each selected key. A key is complete before it is yielded, so working on it never removes the
 * version after which the listing continues.
 *
 * @param {Bucket} bucket
 * @param {Selected[]} selection no entry may lie within a selected prefix
 * @param {boolean} withVersions
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<History>}
 */
async function* histories(bucket, selection, withVersions, signal) {
  for (const [index, { path, id, isPrefix }] of selection.entries()) {
    if (selection.findIndex((other) => other.path === path) < index) continue;
    const ids = id && selection.filter((other) => other.path === path).map((other) => other.id);
    const limit = isPrefix ? BATCH_SIZE : withVersions ? 100 : 2;
    const complete = (/** @type {Version[]} */ versions) => ({ versions, chosen: ids ? versions.filter((one) => ids.includes(one.id)) : undefined });
    /** @type {Version[]} */
    let versions = [];
    for await (const version of objects.listAll(bucket, path, { limit, withVersions, signal })) {
      if (!isPrefix && version.path !== path) break;
      if (versions.length > 0 && versions[0].path !== version.path) {
        yield complete(versions);
        versions = [];
      }
      versions.push(version);
    }
    if (versions.length > 0) yield complete(versions);
  }
}

/**
 * Sends one request for an item. A refusal is that item's failure, and any other error stops the job.
 *
 * @param {Job} job
 * @param {Item} item
 * @param {() => Promise<unknown>} request
 */
async function attempt(job, item, request) {
  try {
    await request();
    job.record(1);
  } catch (error) {
    if (!objects.isRefusal(error)) throw error;
    job.record(1, [{ ...item, message: errorMessage(error) }]);
  }
}

/**
 * Deletes objects, or removes versions, and accounts for the items that they stand for.
 *
 * @param {Bucket} bucket
 * @param {Item[]} batch
 * @param {Job} job
 */
async function remove(bucket, batch, job) {
  if (batch.length === 0 || job.stopping.signal.aborted) return;
  job.unknown += batch.length;
  const errors = await objects.removeAll(bucket, batch.flatMap((item) => item.markers ?? [item]));
  const ofItems = batch[0].markers ? [...new Map(errors.map((error) => [error.path, error])).values()] : errors;
  const unclear = ofItems.filter(({ isRefusal }) => !isRefusal);
  const replaced = ofItems.filter(({ code }) => code === 'PreconditionFailed');
  // An object that another client has deleted meanwhile is no failure.
  const refused = ofItems.filter(({ isRefusal, code }) => isRefusal && code !== 'PreconditionFailed' && code !== 'NoSuchKey');
  job.unknown -= batch.length - unclear.length;
  job.skipped += replaced.length;
  job.record(batch.length - unclear.length - replaced.length, refused);
  if (unclear.length > 0) throw new ApiError(unclear[0].message);
}

/** @type {Action} */
export const DELETE = { withVersions: false, pick: ({ versions }) => versions, apply: remove, batchSize: BATCH_SIZE };

/**
 * Removes the oldest versions first, so that an interruption does not make an old one current.
 *
 * @type {Action}
 */
export const PURGE = { ...DELETE, withVersions: true, pick: ({ versions, chosen = versions }) => [...chosen].reverse() };

/**
 * Copies the newest selected version of a key. Without one, it removes the markers that hide a deleted object.
 *
 * @type {Action}
 */
export const RESTORE = {
  withVersions: true,
  batchSize: BATCH_SIZE,
  pick({ versions, chosen }) {
    const wanted = chosen?.find(({ isMarker }) => !isMarker);
    if (wanted) return wanted.isLatest ? [] : [wanted];
    const depth = versions.findIndex(({ isMarker }) => !isMarker);
    return depth > 0 && (!chosen || chosen[0]?.isLatest) ? [{ ...versions[depth], markers: versions.slice(0, depth) }] : [];
  },
  async apply(bucket, items, job) {
    for (const item of items.filter(({ markers }) => !markers)) {
      if (job.stopping.signal.aborted) return;
      job.unknown += 1;
      await attempt(job, item, () => objects.restore(bucket, item));
      job.unknown -= 1;
    }
    await remove(bucket, items.filter(({ markers }) => markers), job);
  },
};

/** @param {Version} version */
const identityOf = ({ path, id, etag, modified }) => `${path} ${id} ${etag} ${modified.getTime()}`;

/**
 * Returns 53 bits that identify an item, and change when its key is written.
 *
 * @param {Item} item
 * @param {History} history
 */
function fingerprintOf(item, { versions }) {
  const text = `${identityOf(item)} ${identityOf(versions[0])}`;
  const hash = (/** @type {number} */ oddFactor) => {
    let state = oddFactor;
    for (let i = 0; i < text.length; i += 1) {
      state = Math.imul(state ^ text.charCodeAt(i), oddFactor);
      state ^= state >>> 15;
    }
    return state >>> 0;
  };
  return (hash(0x9e3779b1) >>> 11) * 2 ** 32 + hash(0x85ebca6b);
}

/**
 * Counts what an action would do.
 *
 * @param {Bucket} bucket
 * @param {Selected[]} selection
 * @param {Action} action
 * @param {AbortSignal} signal
 * @param {(plan: Plan) => void} [check] sees the count as it grows, and throws to end it
 * @returns {Promise<Plan>}
 */
export async function plan(bucket, selection, action, signal, check) {
  const sum = { bucket, selection, action, versioning: await objects.versioningOf(bucket), total: 0, size: 0, markers: 0, counted: new Set() };
  for await (const history of histories(bucket, selection, action.withVersions, signal)) {
    for (const item of action.pick(history)) {
      sum.total += 1;
      sum.size += item.size;
      sum.markers += Number(item.isMarker);
      sum.counted.add(fingerprintOf(item, history));
    }
    if (sum.total > MAX_COUNTED) throw new ApiError(`The console works on up to ${count(MAX_COUNTED)} objects or versions at a time. Select less, or use an S3 client.`);
    check?.(sum);
  }
  return sum;
}

/**
 * Lists the selection again, and works on its batches while the listing continues.
 *
 * @param {Plan} planned
 * @param {(items: Item[]) => Promise<void>} apply
 * @param {Job} job
 */
async function execute(planned, apply, job) {
  const { bucket, selection, action } = planned;
  const { signal } = job.stopping;
  /** @type {Promise<void>[]} */
  const inFlight = [];
  const submit = async (/** @type {Item[]} */ items) => {
    if (inFlight.length === BATCHES_IN_FLIGHT) await inFlight.shift();
    signal.throwIfAborted();
    inFlight.push(apply(items).catch((error) => job.stop(`Stopped: ${errorMessage(error)}`)));
  };
  try {
    /** @type {Item[]} */
    const batch = [];
    for await (const history of histories(bucket, selection, action.withVersions, signal)) {
      for (const item of action.pick(history)) {
        if (planned.counted.has(fingerprintOf(item, history))) batch.push(item);
        else job.skipped += 1;
      }
      while (batch.length >= action.batchSize) {
        await submit(batch.splice(0, action.batchSize));
        // What remains belongs to the same key, whose versions must be removed in order.
        if (batch.length > 0) await inFlight.at(-1);
      }
    }
    if (batch.length > 0) await submit(batch);
  } finally {
    await Promise.all(inFlight);
  }
}

/**
 * Starts what a plan has counted.
 *
 * @param {Plan} planned
 * @param {string} verb
 * @param {string} noun
 */
export function start(planned, verb, noun) {
  const job = new Job(verb, noun, planned.total, planned.bucket.path);
  const { bucket, action, versioning } = planned;
  launch(job, () => execute(planned, async (items) => {
    // The question has said what is lost, and that depends on the versioning.
    await objects.requireVersioning(bucket, versioning);
    await action.apply?.(bucket, items, job);
  }, job));
}

/**
 * Counts a download, and refuses one that is too large.
 *
 * @param {Bucket} bucket
 * @param {Selected[]} selection
 * @param {AbortSignal} signal
 */
export function planDownload(bucket, selection, signal) {
  /** @type {Action} */
  const action = {
    withVersions: selection.some(({ id }) => id),
    batchSize: 1,
    pick: ({ versions, chosen = [versions[0]] }) => chosen.filter(({ isMarker }) => !isMarker),
  };
  return plan(bucket, selection, action, signal, ({ total, size }) => {
    if (total > MAX_ARCHIVE_FILES || size > MAX_ARCHIVE_BYTES) {
      throw new ApiError(`The console downloads up to ${count(MAX_ARCHIVE_FILES)} objects and ${bytes(MAX_ARCHIVE_BYTES)} at a time. Select less, or use an S3 client.`);
    }
  });
}

/**
 * Starts to pack what a plan has counted into one ZIP archive.
 *
 * @param {Plan} planned
 * @param {string} folder the names in the archive are relative to it
 * @param {(archive: Blob) => void} save
 */
export function startDownload(planned, folder, save) {
  const job = new Job('Packed', 'object', planned.total, planned.bucket.path);
  const { signal } = job.stopping;
  launch(job, async () => {
    try {
      const archive = new (await import('./archive.js')).Archive();
      const pack = async (/** @type {Item} */ item) =>
        archive.add(decodeURIComponent(item.path).slice(decodeURIComponent(folder).length), item, await objects.storedBytes(planned.bucket, item, signal));
      await execute(planned, ([item]) => attempt(job, item, () => pack(item)), job);
      signal.throwIfAborted();
      const packed = await archive.finish();
      signal.throwIfAborted();
      if (job.done > 0) save(packed);
    } catch (error) {
      job.stop(`Stopped: ${errorMessage(error)}`);
      job.warning = 'No archive was saved.';
    }
  });
}

/**
 * @typedef {object} RollbackPlan what a rollback would do
 * @property {Bucket} bucket
 * @property {string} prefix
 * @property {Date} to
 * @property {number} restore the number of objects that get an earlier content
 * @property {number} size their bytes
 * @property {number} remove the number of objects that get a delete marker
 * @property {number} failed the number of objects that stay as they are
 * @property {Failure[]} failures
 * @property {string} [warning]
 */

/**
 * Counts what a rollback would do. The cluster decides that for each key.
 *
 * @param {Bucket} bucket
 * @param {string} prefix
 * @param {Date} to
 * @param {AbortSignal} signal
 */
export async function planRollback(bucket, prefix, to, signal) {
  /** @type {RollbackPlan} */
  const sum = { bucket, prefix, to, restore: 0, size: 0, remove: 0, failed: 0, failures: [] };
  for await (const { keys, warning } of objects.rollback('GET', bucket, prefix, to, signal)) {
    sum.warning ??= warning;
    for (const key of keys) {
      sum[key.action === 'restore' ? 'restore' : key.action === 'delete' ? 'remove' : 'failed'] += 1;
      if (key.action === 'restore') sum.size += key.size;
      if (key.message && sum.failures.length < MAX_LISTED_FAILURES) sum.failures.push(key);
    }
  }
  return sum;
}

/** @param {RollbackPlan} planned */
export function startRollback({ bucket, prefix, to, restore, remove: removed, failed }) {
  const job = new Job('Rolled back', 'object', restore + removed + failed, bucket.path);
  launch(job, async () => {
    try {
      for await (const { keys, warning, next } of objects.rollback('POST', bucket, prefix, to)) {
        job.total = Math.max(job.total, job.done + job.failed + keys.length);
        job.record(keys.length, keys.filter((/** @type {{ action: string }} */ { action }) => action !== 'restore' && action !== 'delete'));
        job.warning = warning;
        if (next && job.stopping.signal.aborted) return;
      }
    } catch (error) {
      if (!objects.isRefusal(error)) job.warning = 'More may have been rolled back. Repeat the rollback to complete it.';
      throw error;
    }
  });
}
