import { MAX_PART_SIZE, splitStream, toBytes } from './bytes.js';

/**
 * @typedef {Pick<typeof import('node:http'), 'request'>} Protocol
 *
 * @typedef {object} Request
 * @property {string} method
 * @property {Record<string, string>} headers
 * @property {string | Uint8Array<ArrayBuffer> | Blob | AsyncIterable<Uint8Array>} [body]
 * @property {() => void} onProgress is called for each part of a large body
 *
 * @typedef {object} Response
 * @property {number} status 0 for a redirect in a browser
 * @property {{ get(name: string): string | null }} headers by their names in lower case
 * @property {() => Promise<Uint8Array | undefined>} read returns the next part of the body, or undefined at its end
 *
 * @typedef {object} Exchange A failure of the network is a TypeError with a cause, as in fetch.
 * @property {Promise<Response>} response
 * @property {() => void} abort
 */

const CONNECT_TIMEOUT_MS = 10_000;

/**
 * The fetch of Node.js takes several times the CPU time of its modules for HTTP, which are used instead where they can
 * be loaded without an import. An import would fail in browsers and their bundlers.
 *
 * @type {(NodeJS.Process & { getBuiltinModule?: (name: string) => Protocol }) | undefined}
 */
const node = globalThis.process?.versions?.undici ? globalThis.process : undefined;
const http = node?.getBuiltinModule?.('node:http');
const https = node?.getBuiltinModule?.('node:https');

/**
 * Sends a request, and follows no redirect.
 *
 * @param {string} url
 * @param {Request} request
 * @returns {Exchange}
 */
export function exchange(url, request) {
  const protocol = url.startsWith('https:') ? https : http;
  return protocol ? withModule(protocol, url, inParts(request)) : withFetch(url, inParts(request));
}

/**
 * Whether more than the end of the connection delimits a body. A browser may use HTTP/2, which needs neither a length
 * nor chunks for that, and has no `Connection` header.
 *
 * @param {Response} response
 * @returns {boolean}
 */
export function isFramed({ headers }) {
  const mayBeHttp2 = !node && headers.get('connection') === null;
  return mayBeHttp2 || headers.get('content-length') !== null || headers.get('transfer-encoding') !== null;
}

/**
 * Turns a large body into parts, which show progress. Browsers cannot send a stream over HTTP/1.1.
 *
 * @param {Request} request
 * @returns {Request}
 */
function inParts(request) {
  const { body } = request;
  if (body === undefined || isStream(body) || !globalThis.process?.versions?.node) {
    return request;
  }
  if (body instanceof Blob) {
    const headers = { ...request.headers, 'Content-Length': `${body.size}`, ...(body.type && { 'Content-Type': body.type }) };
    return { ...request, headers, body: splitStream(body.stream(), {}) };
  }
  if (body.length <= MAX_PART_SIZE) {
    return request;
  }
  const bytes = toBytes(body);
  return { ...request, headers: { ...request.headers, 'Content-Length': `${bytes.length}` }, body: splitStream([bytes], {}) };
}

/**
 * @param {Request['body']} body
 * @returns {body is AsyncIterable<Uint8Array>}
 */
function isStream(body) {
  return typeof body === 'object' && !(body instanceof Blob) && Symbol.asyncIterator in body;
}

/**
 * @param {string} url
 * @param {Request} request
 * @returns {Exchange}
 */
function withFetch(url, { method, headers, body, onProgress }) {
  /** @param {AsyncIterable<Uint8Array>} parts */
  async function* observed(parts) {
    for await (const part of parts) {
      onProgress();
      yield part;
    }
  }
  const controller = new AbortController();
  const content = /** @type {RequestInit} */ (isStream(body) ? { body: observed(body), duplex: 'half' } : { body });
  const response = fetch(url, { method, headers, redirect: 'manual', signal: controller.signal, ...content }).then(
    (opened) => {
      const reader = opened.body?.getReader();
      return { status: opened.status, headers: opened.headers, read: async () => (await reader?.read())?.value };
    },
  );
  return { response, abort: () => controller.abort() };
}

/**
 * @param {Protocol} protocol
 * @param {string} url
 * @param {Request} request
 * @returns {Exchange}
 */
function withModule(protocol, url, { method, headers, body, onProgress }) {
  const request = protocol.request(url, { method, headers });
  /** @type {(cause?: unknown) => void} */
  let fail = () => {};
  /** @type {Promise<Response>} */
  const response = new Promise((resolve, reject) => {
    fail = (cause) => reject(networkError(cause));
    request.on('error', fail);
    request.on('response', (message) => resolve(responseOf(request, message)));
  });
  if (!request.reusedSocket) {
    limitConnecting(request);
  }
  if (isStream(body)) {
    upload(request, body, onProgress).catch((cause) => request.destroy(new Error('The body cannot be read.', { cause })));
  } else {
    request.end(body);
  }
  const abort = () => {
    request.destroy();
    // A request emits no error while it waits for a connection of the agent, or after a switch of protocols.
    fail();
  };
  return { response, abort };
}

/** @param {import('node:http').ClientRequest} request */
function limitConnecting(request) {
  request.once('socket', (socket) => {
    if (socket.connecting) {
      const fail = () => request.destroy(Object.assign(new Error('Connecting timed out.'), { code: 'CONNECT_TIMEOUT' }));
      const timer = setTimeout(fail, CONNECT_TIMEOUT_MS);
      const stop = () => clearTimeout(timer);
      socket.once('encrypted' in socket ? 'secureConnect' : 'connect', stop).once('close', stop);
    }
  });
}

/**
 * Writes one part at a time. A `pipeline` would discard the response if the node refuses the body before its end.
 *
 * @param {import('node:http').ClientRequest} request
 * @param {AsyncIterable<Uint8Array>} parts
 * @param {() => void} onProgress
 */
async function upload(request, parts, onProgress) {
  /** @type {(value?: unknown) => void} */
  let resume = () => {};
  request.once('close', () => resume());
  for await (const part of parts) {
    if (request.destroyed) {
      return;
    }
    onProgress();
    await new Promise((resolve) => request.write(part, (resume = resolve)));
  }
  request.end();
}

/**
 * @param {import('node:http').ClientRequest} request
 * @param {import('node:http').IncomingMessage} message
 * @returns {Response}
 */
function responseOf(request, message) {
  const parts = message[Symbol.asyncIterator]();
  const read = async () => {
    const { done, value } = await parts.next().catch((cause) => Promise.reject(networkError(cause)));
    if (done && !request.writableEnded) {
      // The node has answered, and does not need the rest of the body.
      request.destroy();
    }
    // A Buffer behaves differently, and may share its memory with others.
    return done ? undefined : new Uint8Array(value);
  };
  return { status: message.statusCode ?? 0, headers: { get: (name) => message.headers[name]?.toString() ?? null }, read };
}

/** @param {unknown} cause */
function networkError(cause) {
  return new TypeError('The request failed.', { cause });
}
