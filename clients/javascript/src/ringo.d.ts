/** A name or key: bytes, or text that stands for its UTF-8. */
export type Name = string | Uint8Array;

/** Bytes, or text that is stored as UTF-8. */
export type Bytes = string | ArrayBuffer | ArrayBufferView;

/** A moment: a date, milliseconds since 1970, or text such as `2026-12-01T08:00:00Z`. */
export type Time = Date | number | string;

export interface Timeout {
  /** Seconds for the whole call, with all attempts. For streams, the seconds until the next part. */
  timeout?: number;
}

export interface Reading extends Timeout {
  /** Asks the nearest copy alone: quicker, but the newest values may be missing. */
  anyReplica?: boolean;
}

export interface Span {
  /** Only values that were put at this time or later. */
  since?: Time;
  /** Only values that were put before this time. */
  until?: Time;
}

export interface KeySearch extends Timeout {
  /** The text or bytes with which the keys begin. */
  prefix?: Name;
  /** The key behind which the keys begin. */
  after?: Name;
  /** The most keys to return. */
  limit?: number;
}

export interface Entry {
  key: Uint8Array;
  value: Uint8Array;
  id: string;
  time: Date;
  /** The place behind this entry, to go on from later. */
  next: string;
}

export interface Health {
  /** `ok`, or what is wrong. */
  state: string;
  /** The same for people. */
  summary: string;
  [figure: string]: unknown;
}

/**
 * The nodes of a Ringo cluster. Calls are repeated until they are answered or their time is up: 10 seconds for
 * writes, 30 for reads.
 */
export class Ringo {
  /**
   * @param addresses of nodes, such as `https://10.0.0.1:15000`. The client finds the others by itself if they have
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
   * Creates a domain.
   *
   * @throws RingoError with `domain-exists` if the name is taken
   */
  create(
    domain: Name,
    options?: Timeout & { /** Total number of replicas, 3 by default. */ replicas?: number },
  ): Promise<void>;

  /**
   * Deletes a domain with all of its values, for good.
   *
   * @throws RingoError whose `stored` is null if the domain may be deleted, now or later. Look whether it exists before
   *   you delete it again: others may have created it anew.
   */
  delete(domain: Name, options?: Timeout): Promise<void>;

  /**
   * Adds a value under a key, exactly once, and returns the id of the entry.
   *
   * @param value a stream is sent as it is read, and cannot be repeated after a failure. A `Blob` can.
   * @throws RingoError whose `stored` is false if the value is not stored. If it is null, nobody knows: put the same
   *   value again within ten minutes with the error's `idempotencyKey`.
   */
  put(
    domain: Name,
    key: Name,
    value: Bytes | Blob | AsyncIterable<Bytes>,
    options?: Timeout & { idempotencyKey?: string },
  ): Promise<string>;

  /**
   * Adds many values of up to 1 MiB, and returns their number.
   *
   * @throws RingoError whose `item` is the number, from 0, of the first item that failed. The items before it are stored.
   */
  putMany(
    domain: Name,
    items: Iterable<[Name, Bytes]> | AsyncIterable<[Name, Bytes]>,
    options?: Timeout & { idempotencyKey?: string },
  ): Promise<number>;

  /** Returns all values of a key in the order of their puts. */
  get(domain: Name, key: Name, options?: Reading & Span): Promise<Uint8Array[]>;

  /** Returns the first value of a key, which never changes, or undefined if there is none. */
  getOne(domain: Name, key: Name, options?: Reading & Span): Promise<Uint8Array | undefined>;

  /** Reads the first value of a key in parts, for large values. A lost connection goes on where it was. */
  getStream(domain: Name, key: Name, options?: Timeout): AsyncGenerator<Uint8Array, void>;

  /** Erases all values of a key from the files of all nodes, for good. */
  erase(domain: Name, key: Name, options?: Timeout): Promise<{ values: number; [nodes: string]: unknown }>;

  /** Lists keys in the order of their bytes. */
  keys(domain: Name, options?: KeySearch): AsyncGenerator<Uint8Array, void>;

  /** Lists the entries of a domain in the order of their puts. */
  entries(
    domain: Name,
    options?: Timeout &
      Span & {
        /** The `next` of the entry behind which the list begins. */
        from?: string;
        limit?: number;
        /** Waits for new entries instead of ending. */
        follow?: boolean;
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
}

export interface Condition extends Timeout {
  /** Writes only if the key has this version; 0 means no value. */
  version?: number;
}

/** A change of a table. `next` is the place behind it, to go on from later. */
export type Change =
  | { type: 'put'; key: Uint8Array; value: Uint8Array; version: number; next: string }
  | { type: 'delete'; key: Uint8Array; version: number; next: string }
  /** All that was there when the watch began has come. */
  | { type: 'caught-up'; next: string }
  /** The watch was away for too long: forget the keys that this covers. Those that exist follow. */
  | { type: 'reset'; covers(key: Name): boolean; next: string };

/**
 * A map whose values change.
 *
 * Writes throw a RingoError with `version-conflict` if the key has another version, which is the error's `version`. If
 * `stored` of an error is null, the write may be done, now or later: read the key before you write again.
 */
export class Table {
  private constructor();

  create(options?: Timeout & { partitions?: number; replicas?: number; onAllNodes?: boolean }): Promise<void>;

  /** Deletes the table, for good. It fails as `Ringo.delete` does. */
  drop(options?: Timeout): Promise<void>;

  /** Returns the value of a key, or undefined if it has none. */
  get(key: Name, options?: Reading): Promise<Uint8Array | undefined>;

  /** Returns the value of a key with its version, or undefined if it has none. */
  fetch(key: Name, options?: Reading): Promise<Versioned | undefined>;

  /** Sets a key, and returns its new version. */
  put(key: Name, value: Bytes, options?: Condition): Promise<number>;

  /** Deletes a key, and returns the version of this change. */
  delete(key: Name, options?: Condition): Promise<number>;

  /** Returns the number of keys. */
  size(options?: Timeout): Promise<number>;

  /** Lists all keys with their values, in no order. If the list breaks off, begin again. */
  entries(options?: Timeout): AsyncGenerator<Versioned & { key: Uint8Array }, void>;

  /** Lists keys in the order of their bytes. */
  keys(options?: KeySearch): AsyncGenerator<Uint8Array, void>;

  /** Follows the changes of the table, or of one key, until you leave the loop. */
  watch(
    options?: Timeout & {
      key?: Name;
      /** `start` begins with what is there, the `next` of a change behind it. By default, the watch begins now. */
      from?: string;
    },
  ): AsyncGenerator<Change, void>;
}

/** A failure, with a message that says what to do. */
export class RingoError extends Error {
  /** A word that never changes. The pages `clients/README.md` and `docs/errors.md` explain each. */
  readonly code: string;
  /** The status of the reply, 0 if there was none. */
  readonly status: number;
  /** Whether a write is done: `false` if it is not and never will be, `null` if nobody knows. */
  readonly stored: boolean | null;
  /** With this key, the same put can be repeated safely for ten minutes. */
  readonly idempotencyKey?: string;
  /** The version that the key of a table has instead of the expected one. */
  readonly version?: number;
  /** The number of the item that failed, from 0. */
  readonly item?: number;
  /** The place from which a list or watch can go on. */
  readonly next?: string;
  /** Whether the same request may succeed a little later. */
  get isPassing(): boolean;
}
