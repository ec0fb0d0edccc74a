// The requests about a table's keys and times to live. Keys are percent-encoded.

import { AS_JSON, READ_TIMEOUT_MS, WRITE_TIMEOUT_MS, blobOf, send } from './api.js';

/**
 * @typedef {import('./rights.js').Domain} Table
 * @typedef {{ version: number, blob?: Blob, deadline?: string }} Row a missing key has version 0
 */

/**
 * @param {Table} table
 * @param {string} key
 * @returns {Promise<Row>}
 */
export const read = (table, key) =>
  send(`/mon/table/${table.path}/${key}?timeout=10000`, AS_JSON, READ_TIMEOUT_MS).then(
    async (response) => {
      const { version, deadline, value } = await response.json();
      return { version, deadline, blob: blobOf(value) };
    },
    (error) => (error.code === 'no-such-key' ? { version: 0 } : Promise.reject(error)),
  );

/**
 * Changes a key only if it still has a version, so that nobody's write is lost unseen.
 *
 * @param {'PUT' | 'POST' | 'DELETE'} method
 * @param {Table} table
 * @param {string} target the key and the query
 * @param {number} version
 * @param {Blob | string} [body]
 */
export function write(method, table, target, version, body) {
  const condition = version === 0 ? { 'If-None-Match': '*' } : { 'If-Match': `"${version}"` };
  const headers = { 'Content-Type': 'application/octet-stream', ...condition };
  return send(`/mon/table/${table.path}/${target}`, { method, body, headers }, WRITE_TIMEOUT_MS);
}

/**
 * @param {Table} table
 * @returns {Promise<{ ttl: number | null }>} in seconds
 */
export const defaultTtl = async (table) => (await send(`/mon/ttl/${table.path}`, {}, READ_TIMEOUT_MS)).json();

/**
 * @param {Table} table
 * @param {string} ttl seconds, or `none`
 */
export const setDefaultTtl = (table, ttl) => send(`/mon/ttl/${table.path}?ttl=${ttl}`, { method: 'POST' }, WRITE_TIMEOUT_MS);
