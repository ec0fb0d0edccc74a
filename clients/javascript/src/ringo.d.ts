/** A name or key: bytes, or a string that is encoded as UTF-8. */
export type Name = string | Uint8Array;

/** Bytes, or text that is stored as UTF-8. */
export type Bytes = string | ArrayBuffer | ArrayBufferView;

/** A Date, Unix time in milliseconds, or a string such as `2026-12-01T08:00:00Z`. */
export type Time = Date | number | string;

export interface Timeout {
  /** Seconds for which a call is retried, and may make no progress. A slow transfer may take longer. */
  timeout?: number;
}

export interface ReadOptions extends Timeout {
  /** Reads from the nearest replica, which is faster but may be stale. */
  anyReplica?: boolean;
}

export interface PartialRead {
  /** Ignores entries that only missing nodes may have, instead of failing with `incomplete` or `unavailable`. */
  partial?: boolean;
}

export interface TimeRange {
  /** Only values of this time or later. */
  since?: Time;
  /** Only values from before this time. */
  until?: Time;
}

export interface KeySearch extends Timeout {
  /** Only keys with this prefix. */
  prefix?: Name;
  /** Only keys greater than this one. */
  after?: Name;
  /** Maximum number of keys. */
  limit?: number;
}

/** The immutable metadata of a value. A put with invalid metadata fails with `bad-metadata`. */
export interface Metadata {
  /** The `Content-Type`. */
  type?: string;
  /** The `Content-Encoding`. The client never compresses or decompresses. */
  encoding?: string;
  /** The `Content-Disposition`. */
  disposition?: string;
  /** Up to 64 pairs and 8,192 bytes of UTF-8. Names are lower-case HTTP tokens. */
  user?: Record<string, string>;
}

export interface PutOptions extends Timeout {
  /** Without any, the type of a `Blob` is stored. */
  metadata?: Metadata;
  /** When the event happened. Queries by time use it instead of the time of the put. */
  time?: Time;
  /** Fails with `key-exists` if the key has a value. Of concurrent puts, exactly one succeeds. */
  ifAbsent?: boolean;
  /** Identifies the put for ten minutes; random by default. */
  idempotencyKey?: string;
}

export type Item = [key: Name, value: Bytes, metadata?: Metadata, time?: Time];

/** One value of a key. */
export interface StoredValue {
  value: Uint8Array;
  id: string;
  time: Date;
  metadata: Metadata;
}

/** Describes one value of a key. */
export interface Version extends Omit<StoredValue, 'value'> {
  /** In bytes. */
  size: number;
  /** In lower-case hex. Multipart objects have none. */
  sha256?: string;
}

export interface KeyOrFolder {
  /** A key, or the common prefix of a folder's keys, which ends with the delimiter. */
  name: Uint8Array;
  isFolder: boolean;
}

export interface Entry extends StoredValue {
  key: Uint8Array;
  /** The cursor to resume after this entry. */
  next: string;
}

export interface Health {
  /** `ok`, or what is wrong. */
  state: string;
  /** A human-readable description of the state. */
  summary: string;
  /** The nodes whose disks are much slower than those of their peers. */
  slow_stores: string[];
  [field: string]: unknown;
}

/**
 * A client for one Ringo cluster. Calls are retried until their timeout, by default 10 seconds for writes and 30 for
 * reads.
 */
export class Ringo {
  /**
   * @param addresses of nodes, such as `https://10.0.0.1:15000`. The client discovers the others if they use
   *   the same port. By default `RINGO_URL`, or the node on this machine; in a browser the page's own server.
   */
  constructor(
    addresses?: string | string[],
    options?: Timeout & {
      /** By default `RINGO_TOKEN`. */
      token?: string;
    },
  );

  /**
   * Creates a domain, with all of its retention policy or not at all.
   *
   * @throws RingoError with `domain-exists` if the name is taken
   */
  create(
    domain: Name,
    options?: Timeout & {
      /** Total number of replicas, 3 by default. */
      replicas?: number;
      /** The age at which values expire, like `90d`. */
      keep?: string;
      /** The size above which the oldest values expire, like `500GB`. */
      keepSize?: string;
      /** The UTC date before which nothing is removed, like `2030-12-31`. */
      lock?: string;
      /** Like `lock`, but it can never be shortened. */
      compliance?: string;
    },
  ): Promise<void>;

  /**
   * Permanently deletes a domain and all its values.
   *
   * @throws RingoError whose `stored` is null if the outcome is unknown. Check before retrying: another client may have
   *   recreated the domain.
   */
  delete(domain: Name, options?: Timeout): Promise<void>;

  /**
   * Appends a value to a key exactly once, and returns the entry id. In a bucket without versioning, it replaces the
   * value.
   *
   * @param value a stream is sent as it is read and cannot be retried automatically; a `Blob` can
   * @throws RingoError whose `stored` is false if the value was not stored, or null if the outcome is unknown. Retry
   *   within ten minutes with the error's `idempotencyKey`.
   */
  put(
    domain: Name,
    key: Name,
    value: Bytes | Blob | AsyncIterable<Bytes>,
    options?: PutOptions,
  ): Promise<string>;

  /**
   * Adds many values of up to 1 MiB, and returns their number.
   *
   * @throws RingoError whose `item` is the index of the first item that failed. The items before it are stored.
   */
  putMany(
    domain: Name,
    items: Iterable<Item> | AsyncIterable<Item>,
    options?: Timeout & { idempotencyKey?: string },
  ): Promise<number>;

  /** Returns all values of a key in the order of their puts. */
  get(domain: Name, key: Name, options?: ReadOptions & TimeRange & PartialRead): Promise<Uint8Array[]>;

  /** Returns the current value of a key: its newest one. Returns undefined if there is none, as for a deleted S3 object. */
  getOne(domain: Name, key: Name, options?: ReadOptions & TimeRange & PartialRead): Promise<Uint8Array | undefined>;

  /** Returns the oldest value of a key, or undefined if there is none. */
  getFirst(domain: Name, key: Name, options?: ReadOptions & TimeRange & PartialRead): Promise<Uint8Array | undefined>;

  /** Returns the newest value of a key with its metadata, or undefined if there is none. */
  getLatest(domain: Name, key: Name, options?: ReadOptions & TimeRange & PartialRead): Promise<StoredValue | undefined>;

  /** Returns the value with an id from `put` or `versions`, or undefined if the key does not have it. */
  getVersion(domain: Name, key: Name, id: string, options?: ReadOptions & PartialRead): Promise<StoredValue | undefined>;

  /**
   * Lists the versions of a key without their bytes, oldest first. `after` is the id to continue after.
   *
   * @throws RingoError with `invalid` if the version to continue after has been erased or has expired
   */
  versions(
    domain: Name,
    key: Name,
    options?: Timeout & TimeRange & PartialRead & { after?: string; limit?: number },
  ): AsyncGenerator<Version, void>;

  /**
   * Irreversibly erases one value of a key from the files of all nodes. `values` is 0 if it was already erased.
   *
   * @throws RingoError with `no-such-key` if the key never had that version
   */
  eraseVersion(domain: Name, key: Name, id: string, options?: Timeout): ReturnType<Ringo['erase']>;

  /**
   * Streams a large value, and resumes after a lost connection. `version` is an id, or `'first'` for the oldest
   * value; the default is the current one.
   *
   * @throws RingoError with `value-changed` if the stream would resume with another value
   */
  getStream(
    domain: Name,
    key: Name,
    options?: Timeout & PartialRead & { version?: string },
  ): AsyncGenerator<Uint8Array, void>;

  /**
   * Irreversibly erases all values of a key from the files of all nodes. If `backups_need_sync` is true, a restore into
   * another cluster can bring them back until the next `ringo backup` or `ringo erasures --sync`.
   */
  erase(
    domain: Name,
    key: Name,
    options?: Timeout,
  ): Promise<{ values: number; backups_need_sync?: boolean; [nodes: string]: unknown }>;

  /** Lists keys in the order of their bytes. */
  keys(domain: Name, options?: KeySearch & PartialRead): AsyncGenerator<Uint8Array, void>;

  /** Like `keys`, but groups the keys that contain the delimiter (by default `/`) after the prefix into folders. */
  list(domain: Name, options?: KeySearch & PartialRead & { delimiter?: Name }): AsyncGenerator<KeyOrFolder, void>;

  /** Lists the entries of a domain in the order of their puts. */
  entries(
    domain: Name,
    options?: Timeout &
      PartialRead &
      TimeRange & {
        /** The cursor to resume from: the `next` of an entry. */
        from?: string;
        limit?: number;
        /** Waits for new entries instead of ending. */
        follow?: boolean;
        /** Continues after entries that expired before they were read, instead of failing with `expired`. */
        skipExpired?: boolean;
      },
  ): AsyncGenerator<Entry, void>;

  /** Lists the domains and tables that the token may read. */
  domains(options?: Timeout): Promise<{ name: string; bytes: Uint8Array; table: boolean; chunks: number }[]>;

  /** Returns a table, which need not exist yet. Sends nothing. */
  table(name: Name): Table;

  /** Returns the state of the cluster. */
  health(options?: Timeout): Promise<Health>;
}

export interface Versioned {
  value: Uint8Array;
  version: number;
  /** When the key expires, by the cluster's clock. */
  deadline?: Date;
}

/** How long a key of a table lives: a time in seconds, for ever (`none`), or until its deadline (`keep`). */
export type TimeToLive = number | 'none' | 'keep';

export interface Expiry extends Timeout {
  /** By default, a put gives the table's default, and an update or increment keeps the key's deadline. */
  ttl?: TimeToLive;
}

export interface Condition extends Timeout {
  /** Writes only if the key has this version; 0 means no value. */
  version?: number;
}

/** A watch event. `next` is the cursor to resume after it. */
export type Change =
  | { type: 'put'; key: Uint8Array; value: Uint8Array; version: number; deadline?: Date; next: string }
  /** A client has deleted the key, or it has `expired`. */
  | { type: 'delete'; key: Uint8Array; version: number; expired?: true; next: string }
  /** All changes from before the watch started have been delivered. */
  | { type: 'caught-up'; next: string }
  /** The watch fell too far behind: discard the keys that this covers. Their current values follow. */
  | { type: 'reset'; covers(key: Name): boolean; next: string };

/**
 * A mutable, versioned map.
 *
 * A conditional write throws a RingoError with `version-conflict` and the current `version` if the versions differ. If
 * an error's `stored` is null, the write may still be applied: read the key before writing again.
 */
export class Table {
  private constructor();

  /** Creates the table. `ttl` is the time to live of the puts that give none, in whole seconds. */
  create(options?: Timeout & { partitions?: number; replicas?: number; onAllNodes?: boolean; ttl?: number }): Promise<void>;

  /** Returns the time to live of the puts that give none, in seconds. */
  defaultTtl(options?: Timeout): Promise<number | undefined>;

  /** Changes the default for later puts to whole seconds, or removes it. Keys keep their deadlines. */
  setDefaultTtl(ttl: number | 'none', options?: Timeout): Promise<void>;

  /** Permanently deletes the table. Fails like `Ringo.delete`. */
  drop(options?: Timeout): Promise<void>;

  /** Returns the value of a key, or undefined if it has none. */
  get(key: Name, options?: ReadOptions): Promise<Uint8Array | undefined>;

  /** Returns the value of a key with its version and deadline, or undefined if it has none. */
  fetch(key: Name, options?: ReadOptions): Promise<Versioned | undefined>;

  /** Reads many keys, each at its own moment. Returns for each what `fetch` would, in the order of the keys. */
  getAll(keys: readonly Name[] | ReadonlySet<Name>, options?: ReadOptions): Promise<(Versioned | undefined)[]>;

  /** Sets a key, replaces its deadline, and returns its new version. */
  put(key: Name, value: Bytes, options?: Condition & Expiry): Promise<number>;

  /**
   * Sets a key to the result of a function, atomically, and returns that. After a conflict, the function is called
   * again, until the timeout; then the error is `version-conflict`.
   */
  update(key: Name, change: (value: Uint8Array | undefined) => Bytes | Promise<Bytes>, options?: Expiry): Promise<Uint8Array>;

  /**
   * Adds to the value of a key, atomically, and returns the sum. The value is a decimal integer of 64 bits, and counts
   * as 0 if there is none. If an error's `stored` is null, the increment may count, so a retry could count twice.
   *
   * @param addend 1 by default
   */
  increment(key: Name, addend?: number | bigint, options?: Expiry): Promise<bigint>;

  /**
   * Gives a key a new deadline, keeps its value, and returns its new version. Fails with `version-conflict` if it has
   * no value.
   *
   * @param ttl seconds from now; `none` removes the deadline
   */
  extend(key: Name, ttl: number | 'none', options?: Condition): Promise<number>;

  /** Deletes a key, and returns the version of this change. */
  delete(key: Name, options?: Condition): Promise<number>;

  /** Returns the number of keys. */
  size(options?: Timeout): Promise<number>;

  /** Lists all keys and values in no particular order. A truncated list must be restarted. */
  entries(options?: Timeout): AsyncGenerator<Versioned & { key: Uint8Array }, void>;

  /** Lists keys in the order of their bytes. */
  keys(options?: KeySearch): AsyncGenerator<Uint8Array, void>;

  /** Follows the changes of the table, or of one key, until you leave the loop. */
  watch(
    options?: Timeout & {
      key?: Name;
      /** `start` delivers the current contents first; a change's `next` resumes after it. Default: new changes. */
      from?: string;
    },
  ): AsyncGenerator<Change, void>;
}

/** A failure, with a message that says what to do. */
export class RingoError extends Error {
  /** A stable error code; see `clients/README.md` and `docs/reference/errors.md`. */
  readonly code: string;
  /** The status of the reply, 0 if there was none. */
  readonly status: number;
  /** For a write: `false` if it definitely had no effect, `null` if the outcome is unknown. */
  readonly stored: boolean | null;
  /** With this key, the same put can be retried safely for ten minutes. */
  readonly idempotencyKey?: string;
  /** The version that the key of a table has instead of the expected one. */
  readonly version?: number;
  /** For a get that is `incomplete`: the values that were found. */
  readonly values?: Uint8Array[];
  /** The index of the item that failed. */
  readonly item?: number;
  /** The cursor from which a scan or watch can resume. */
  readonly next?: string;
  /** Whether the same request may succeed a little later. */
  get isRetryable(): boolean;
}
