// The grants of a token as people write and read them: NAME, NAME* or BUCKET/PREFIX*.

import { ApiError, encode } from './api.js';
import { nameIn } from './format.js';

/** @typedef {import('./rights.js').Permission} Permission */

/** @type {Permission[]} */
const PERMISSIONS = ['read', 'append', 'write', 'purge', 'admin'];

/**
 * What people often write that would be stored as a name and match nothing, each with its hint.
 *
 * @type {[RegExp, string][]}
 */
const MISTAKES = [
  [/^([a-z][a-z0-9+.-]*:\/\/|arn:)/i, 'Leave out s3:// or arn:, and begin with the bucket, as in shared/app/.'],
  [/^\//, 'Begin with the bucket, not with a slash, as in shared/app/.'],
  [/\*./, 'A * can only stand at the end, as in logs-* or shared/app/*. Keys cannot be matched by their ending.'],
  [/^[^/]*[\s;]|\/\s/, 'Separate names with commas, as in photos, salaries. If a name has a space, write it as %20.'],
  [/^[^/]*["'\\?]/, 'Write names without quotes, backslashes or question marks. If a name has one, percent-encode it.'],
  [/\/.*[^/*]$/, 'End a prefix with / for a folder, or with * for all keys that start with it.'],
];

/**
 * Encodes a part of a grant, in which %XX stands for a byte. That is how a name can have a slash, a comma or a space.
 *
 * @param {string} text
 */
const encodePart = (text) => encode(text).replace(/%25([0-9a-f]{2})/gi, '%$1');

/** @param {string} text */
function parseGrant(text) {
  const hint = MISTAKES.find(([mistake]) => mistake.test(text))?.[1];
  if (hint) throw new ApiError(`"${text}" is not a name or a prefix. ${hint}`);
  const [name, ...folders] = text.replace(/\*$/, '').split('/');
  const isPrefix = text.endsWith('*') || folders.length > 0;
  return [encodePart(name), ...folders.map(encode)].join('/') + (isPrefix ? '*' : '');
}

/**
 * Returns the percent-encoded grants in a comma-separated list. Throws an error with a hint for a likely mistake.
 *
 * @param {string} list
 */
export function parseGrants(list) {
  const given = list.split(',').map((one) => one.trim()).filter(Boolean);
  if (given.length === 0) throw new ApiError('Name a bucket, domain or table, or write * for all.');
  return given.map(parseGrant);
}

/**
 * The first slash starts a key prefix, so a slash in a name stays %2F.
 *
 * @param {string} grant
 */
const showGrant = (grant) => nameIn(grant.replace(/^[^/]*/, (name) => name.replace(/%2F/gi, '%252F')));

/**
 * Returns a text such as "read photos, logs-*; write photos".
 *
 * @param {Partial<Record<Permission, string[]>>} grants
 */
export const showGrants = (grants) =>
  PERMISSIONS.flatMap((one) => (grants[one]?.length ? `${one} ${grants[one].map(showGrant).join(', ')}` : [])).join('; ');
