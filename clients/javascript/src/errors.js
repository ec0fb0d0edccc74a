/** The original Erlang gateway reports errors as plain strings without a code. */
const CODES = {
  'domain already exists': 'domain-exists',
  "Domain doesn't exist": 'no-such-domain',
  'Key not found': 'no-such-key',
  'Unknown domain': 'no-such-domain',
  'Request timeout': 'timeout',
  'Empty ring': 'no-nodes',
  'Key too large': 'bad-key',
};

const TRANSIENT = new Set([
  'busy',
  'connection-lost',
  'cut-off',
  'no-connection',
  'no-nodes',
  'timeout',
  'too-many-connections',
  'too-many-requests',
  'unavailable',
]);

export class RingoError extends Error {
  constructor(code, message, { status = 0, stored = null, cause, ...details } = {}) {
    super(message, cause === undefined ? undefined : { cause });
    Object.assign(this, { name: 'RingoError', code, status, stored, ...details });
  }

  /** Whether the same request may succeed a little later. */
  get isRetryable() {
    return TRANSIENT.has(this.code);
  }
}

/** Converts an error response to a RingoError. */
export function errorOf(status, headers, text) {
  let body;
  try {
    body = JSON.parse(text);
  } catch {
    body = undefined;
  }
  if (Array.isArray(body) && body[0] === 'error') {
    body = body.length === 2 ? body[1] : { code: body[1], message: body[2] };
  }
  if (typeof body === 'string') {
    body = { code: CODES[body] ?? 'refused', message: body };
  }
  let code = body?.code;
  let message = body?.message;
  const result = headers.get('ringo-result');
  if (result === 'no-such-domain') {
    [code, message] = [result, 'The domain does not exist: create it first.'];
  }
  if (!code) {
    code = status === 503 || status === 408 ? 'unavailable' : 'unexpected-reply';
    message = `Unexpected response: is this the address of a Ringo node? Status ${status}: ${text.slice(0, 200)}`;
  }
  const isFault = code === 'unexpected-reply' || code === 'internal';
  const isRefused = status < 500 && !isFault && !TRANSIENT.has(code);
  const stored = isRefused || status === 429 || result === 'not-stored' ? false : null;
  const details = code === 'version-conflict' ? { version: body.version } : {};
  return new RingoError(code, message, {
    status,
    stored,
    ...details,
    retryAfter: Number(headers.get('retry-after')) || 0,
  });
}

/** Whether a write definitely had no effect. A non-idempotent write may be retried only then. */
export function hadNoEffect(error) {
  return error?.stored === false;
}

/** Maps `no-such-key` to undefined and rethrows other errors. */
export function undefinedIfMissing(error) {
  if (error.code === 'no-such-key') {
    return undefined;
  }
  throw error;
}
