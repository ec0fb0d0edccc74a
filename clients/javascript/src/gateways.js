import { concat } from './bytes.js';
import { RingoError, errorOf } from './errors.js';
import { exchange, isFramed } from './exchange.js';

const PORT = 15000;
const DISCOVERY_INTERVAL_MS = 60_000;
const NOT_SENT = new Set([
  'CONNECT_TIMEOUT',
  'EAI_AGAIN',
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'UND_ERR_CONNECT_TIMEOUT',
]);
const UNTRUSTED = /CERT|SELF_SIGNED|UNABLE_TO_VERIFY/;
const decoder = new TextDecoder();

/** Sends requests to the nodes of a cluster, with retries, failover and node discovery. */
export class Gateways {
  #seeds;
  #addresses;
  #current = 0;
  #headers;
  #nextDiscovery = 0;

  constructor(addresses, token) {
    this.#seeds = addresses.map(origin);
    this.#addresses = this.#seeds;
    this.#headers = token ? { Authorization: `Bearer ${token}` } : {};
  }

  /**
   * Retries with exponential backoff until success, a permanent error, or the deadline.
   *
   * @param seconds time after which no further attempt begins
   * @param attempt receives the maximum time without progress, in milliseconds
   * @param canRetry decides whether an error allows another attempt
   */
  async retry(seconds, attempt, canRetry = () => true) {
    const end = Date.now() + seconds * 1000;
    for (let backoff = 50; ; backoff = Math.min(1000, backoff * 2)) {
      const remaining = Math.max(1, end - Date.now());
      const address = this.#addresses[this.#current];
      try {
        // Reserve time for failover, in case this node is unresponsive.
        const done = await attempt(this.#addresses.length > 1 && canRetry(undefined) ? remaining / 2 : remaining);
        this.#discover();
        return done;
      } catch (error) {
        if (!(error instanceof RingoError)) {
          throw error;
        }
        const wait = Math.max((error.retryAfter ?? 0) * 1000, backoff * (0.5 + Math.random() / 2));
        const isRetryable = error.code === 'redirected' ? this.#follow(error.address) : error.isRetryable;
        // Fail over even if this call is not retried, unless a concurrent call already has.
        const isNodeFailure = error.isRetryable || error.code === 'outcome-unknown';
        if (isNodeFailure && this.#addresses[this.#current] === address) {
          this.#current = (this.#current + 1) % this.#addresses.length;
        }
        if (!isRetryable || !canRetry(error) || wait + backoff >= end - Date.now()) {
          throw error;
        }
        await new Promise((resolve) => setTimeout(resolve, wait));
      }
    }
  }

  /**
   * Sends a request.
   *
   * @param readTimeout milliseconds without progress while sending and, by default, while receiving
   */
  async open(method, target, { headers = {}, body, readTimeout }) {
    const address = this.#addresses[this.#current];
    const allHeaders = validateHeaders({ ...this.#headers, ...headers });
    let sent;
    const abort = () => sent.abort();
    const within = (start, milliseconds = readTimeout) => withTimeout(start, milliseconds, abort, address);
    const response = await within((onProgress) => {
      sent = exchange(address + target, { method, headers: allHeaders, body, onProgress });
      return sent.response;
    });
    const reply = new Reply(response, abort, (idleTimeout) => within(response.read, idleTimeout));
    if (response.status === 0 || (response.status >= 300 && response.status < 400 && response.status !== 304)) {
      const location = response.headers.get('location');
      abort();
      throw redirected(address, location && new URL(location, address).origin);
    }
    // A batch that stores nothing has an error status, and still a line for each item.
    const hasItemResults = method === 'POST' && response.headers.get('content-type') === 'application/x-ndjson';
    if ((response.status < 300 || hasItemResults) && !(method === 'GET' && response.headers.get('ringo-result') === 'no-such-domain')) {
      return reply;
    }
    throw errorOf(response.status, response.headers, await reply.text());
  }

  /** Switches to a redirect's target if it is a known address. The token must not be sent anywhere else. */
  #follow(address) {
    const index = this.#addresses.indexOf(address);
    this.#current = index < 0 ? this.#current : index;
    return index >= 0;
  }

  /** Discovers the other nodes, assuming the same port, if this node is addressed by its advertised name. */
  async #discover() {
    if (Date.now() < this.#nextDiscovery) {
      return;
    }
    this.#nextDiscovery = Date.now() + DISCOVERY_INTERVAL_MS;
    const { protocol, hostname, port } = new URL(this.#addresses[this.#current]);
    try {
      const nodes = await (await this.open('GET', '/mon/ring/nodes', { readTimeout: 5000 })).json();
      const hosts = nodes.map(({ node }) => node.slice(node.indexOf('@') + 1));
      if (hosts.includes(hostname.replace(/[[\]]/g, ''))) {
        const found = hosts.map((host) =>
          origin(`${protocol}//${host.includes(':') ? `[${host}]` : host}:${port || defaultPort(protocol)}`),
        );
        // The given addresses come last, as their machines may have been replaced.
        this.#addresses = [...new Set([this.#addresses[this.#current], ...found, ...this.#seeds])];
        this.#current = 0;
      }
    } catch {
      // Keep using the known addresses. Discovery is retried in a minute.
    }
  }
}

/** A streaming response with a timeout on each read. */
class Reply {
  #abort;
  #read;
  #isFramed;

  constructor(response, abort, read) {
    this.status = response.status;
    this.headers = response.headers;
    this.#abort = abort;
    this.#read = read;
    this.#isFramed = isFramed(response);
  }

  /** Returns this reply, unless a truncated body would look whole. A value has no end marker, unlike a list. */
  framed() {
    if (!this.#isFramed) {
      this.close();
      throw new RingoError('cut-off', 'The response has no length and may be truncated. A proxy must keep Content-Length.');
    }
    return this;
  }

  /**
   * Yields the parts of the body as they arrive.
   *
   * @param idleTimeout milliseconds to wait for each part; by default, the request's timeout applies
   */
  async *parts(idleTimeout) {
    const length = Number(this.headers.get('content-length'));
    let size = 0;
    let isComplete = false;
    try {
      for (let part; (part = await this.#read(idleTimeout)); ) {
        size += part.length;
        yield part;
      }
      isComplete = true;
      // fetch may report a truncated response as complete.
      if (size < length) {
        throw new RingoError('cut-off', 'The response was truncated.');
      }
    } catch (error) {
      throw error.code === 'connection-lost'
        ? new RingoError('cut-off', 'The response was truncated.', { cause: error })
        : error;
    } finally {
      if (!isComplete) {
        this.#abort();
      }
    }
  }

  /** Discards the body. */
  close() {
    this.#abort();
  }

  async bytes() {
    const parts = [];
    for await (const part of this.parts()) {
      parts.push(part);
    }
    return concat(parts);
  }

  async text() {
    return decoder.decode(await this.bytes());
  }

  async json() {
    const text = await this.text();
    try {
      return JSON.parse(text);
    } catch {
      throw errorOf(this.status, this.headers, text);
    }
  }
}

/** Awaits the result of `start`, which receives a function that restarts the timeout. */
async function withTimeout(start, milliseconds, abort, address) {
  let timedOut = false;
  let isSettled = false;
  let timer;
  const expire = () => {
    timedOut = true;
    abort();
  };
  const restart = () => {
    clearTimeout(timer);
    timer = isSettled ? undefined : setTimeout(expire, milliseconds);
  };
  try {
    restart();
    return await start(restart);
  } catch (error) {
    if (timedOut) {
      throw new RingoError(
        'timeout',
        `${address} did not respond in time. Raise the timeout, or check the cluster's health.`,
      );
    }
    const reason = error?.cause?.code ?? '';
    if (NOT_SENT.has(reason)) {
      const message = `No connection to ${address} (${reason}). Is a node running there, and is this its HTTP port?`;
      throw new RingoError('no-connection', message, { stored: false, cause: error });
    }
    if (UNTRUSTED.test(reason)) {
      const message = `The certificate of ${address} is not trusted (${reason}). Start Node.js with NODE_EXTRA_CA_CERTS=ca.crt, the cluster's CA certificate.`;
      throw new RingoError('untrusted', message, { stored: false, cause: error });
    }
    if (error instanceof TypeError) {
      throw new RingoError('connection-lost', `The connection to ${address} was lost before the response.`, {
        cause: error,
      });
    }
    throw error;
  } finally {
    isSettled = true;
    clearTimeout(timer);
  }
}

/** Rejects invalid headers early. They would be reported as a lost connection, or sent as Latin-1 instead of UTF-8. */
function validateHeaders(headers) {
  for (const [name, value] of Object.entries(headers)) {
    if (/[^\0-\x7f]/.test(value)) {
      throw new TypeError(`${name} must contain only ASCII characters.`);
    }
    // The error of fetch would quote the value, which may be a token.
    if (/[\0\r\n]/.test(value)) {
      throw new TypeError(`${name} must be a single line of text.`);
    }
  }
  return headers;
}

function redirected(from, to) {
  const message = `${from} redirected to ${to ?? 'another address'}. Add that address to the client if it belongs to your cluster.`;
  return new RingoError('redirected', message, { stored: false, address: to });
}

function origin(address) {
  const absolute = address.includes('://') ? address : `http://${address}`;
  const url = URL.canParse?.(absolute) === false ? undefined : new URL(absolute);
  if (!url || !/^https?:$/.test(url.protocol) || url.pathname !== '/' || url.search) {
    throw new TypeError(`'${address}' is not a valid address: use HOST:${PORT} or https://HOST:${PORT}.`);
  }
  // The default is Ringo's port, so 80 and 443 must be explicit.
  if (!url.port && !/:\d+\/?$/.test(absolute)) {
    url.port = String(PORT);
  }
  return url.origin;
}

function defaultPort(protocol) {
  return protocol === 'https:' ? 443 : 80;
}
