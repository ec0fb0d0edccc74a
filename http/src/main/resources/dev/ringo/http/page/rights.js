// What the signed-in caller may do. Pages ask here before they offer a control.
// The gateway reports the grants, with the permissions that each includes, and checks every request itself.

/**
 * @typedef {'read' | 'append' | 'write' | 'purge' | 'admin'} Permission
 * @typedef {{ path: string, bucket?: boolean, standby?: boolean }} Domain a line of the list of domains
 * @typedef {object} Caller the reply of /mon/caller
 * @property {string} [name] the token's name; missing while tokens are off
 * @property {string} [person] the name of whoever has temporary credentials of that token
 * @property {string} [expires]
 * @property {Record<Permission, string[]>} granted the token's percent-encoded grants: NAME, NAME* or BUCKET/PREFIX*
 * @property {Record<Permission, string[]>} may the same, with those of the permissions that include each
 * @property {string} [no_access_keys] why a new token would get no S3 access key
 */

/**
 * The permission that each action needs, and whether a standby allows it.
 *
 * @satisfies {Record<string, [Permission, boolean]>}
 */
const ACTIONS = {
  read: ['read', true],
  /** Upload a new object, create a folder, or put a value into a domain. */
  add: ['append', false],
  /** Replace, delete or tag an object, remove a delete marker, or set or delete a key of a table. */
  write: ['write', false],
  /** Destroy a version in a bucket that has or had versioning. */
  purge: ['purge', false],
  /** Erase, create a domain, or change the settings that a mirror copies. */
  admin: ['admin', false],
  /** Change how this cluster stores a domain: set its replicas or its erasure coding, or delete it. */
  store: ['admin', true],
};

/** @typedef {keyof typeof ACTIONS} Action */

const NOTHING = { read: [], append: [], write: [], purge: [], admin: [] };

/** @type {Caller} */
let current = { granted: NOTHING, may: NOTHING };

/** Returns who is signed in. No page is shown before that is known. */
export const caller = () => current;

/** @param {Caller} reported */
export function setCaller(reported) {
  current = reported;
}

/**
 * Returns one character for each byte, because the same bytes have several percent-encodings.
 *
 * @param {string} encoded
 */
export const bytesOf = (encoded) => encoded.replace(/%([0-9a-f]{2})/gi, (_, hex) => String.fromCharCode(parseInt(hex, 16)));

/**
 * @param {string} pattern NAME or NAME*
 * @param {string} path
 */
const matches = (pattern, path) =>
  pattern.endsWith('*') ? bytesOf(path).startsWith(bytesOf(pattern.slice(0, -1))) : bytesOf(path) === bytesOf(pattern);

/** @param {Domain} domain */
export const isStandby = (domain) => Boolean(domain.standby);

/**
 * Returns the percent-encoded key prefixes under which an action is allowed, sorted, and none within another.
 * That is `['']` for the whole domain, and `[]` for nothing. Slashes are %2F, as in the console's other keys.
 *
 * @param {Action} action
 * @param {Domain} domain
 * @returns {string[]}
 */
export function prefixes(action, domain) {
  const [permission, worksOnStandby] = ACTIONS[action];
  if (isStandby(domain) && !worksOnStandby) return [];
  const granted = current.may[permission].flatMap((grant) => {
    const [name, ...folders] = grant.split('/');
    if (!matches(name, domain.path)) return [];
    if (folders.length === 0) return [''];
    return domain.bucket ? [folders.join('%2F').slice(0, -1)] : [];
  });
  return granted.sort().filter((prefix, i) => !granted.slice(0, i).some((other) => matches(`${other}*`, prefix)));
}

/**
 * Whether an action is allowed on a key, or on all keys with that prefix. Without a key, it must be allowed on the
 * whole domain: a grant for a key prefix, even an empty one, gives no access to settings or to the native API.
 *
 * @param {Action} action
 * @param {Domain} domain
 * @param {string} [key] percent-encoded; '' is the top folder
 */
export const may = (action, domain, key) =>
  prefixes(action, key === undefined ? { ...domain, bucket: false } : domain).some((prefix) =>
    matches(`${prefix}*`, key ?? ''),
  );

/** Whether some of the caller's grants to read are for key prefixes, whose size the cluster does not know. */
export const readsPrefixes = () => current.may.read.some((grant) => grant.includes('/'));

/** Returns the names that the caller may give to a new bucket, domain or table, each as NAME or NAME*. */
export const creatableNames = () => current.may.admin.filter((grant) => !grant.includes('/'));

/** Whether the caller may see all tokens and manage nodes. */
export const administersCluster = () => current.may.admin.includes('*');

/** Whether the caller may create and revoke tokens, which temporary credentials never may. */
export const changesTokens = () => administersCluster() && !current.person;
