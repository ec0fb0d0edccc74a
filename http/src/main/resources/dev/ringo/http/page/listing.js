// The pages of a bucket's listing that the user has asked for so far.

import * as objects from './objects.js';
import { html, useEffect, useRef, useState } from './preact.js';

const PAGE_SIZE = 100;

/** @typedef {{ folders?: string[], versions?: import('./bulk.js').Version[], next?: string | false, error?: Error }} Listing */

/**
 * Returns the pages so far, and a button that adds the next.
 *
 * @param {import('./bulk.js').Bucket} bucket
 * @param {string} prefix
 * @param {{ withVersions: boolean, skipsOld?: boolean, withFolders?: boolean }} options
 * @param {number} changes the listing starts again when this changes
 * @returns {Listing & { more: unknown }}
 */
export function useListing(bucket, prefix, options, changes) {
  const [listing, setListing] = useState({});
  const request = useRef(0);
  const query = `${prefix} ${options.withVersions} ${options.skipsOld}`;
  const load = async (/** @type {Listing} */ { folders = [], versions = [], next }) => {
    request.current += 1;
    const requestId = request.current;
    const loaded = await objects.list(bucket, prefix, { ...options, after: next || '', limit: PAGE_SIZE }).then(
      (page) => ({ ...page, folders: [...folders, ...page.folders], versions: [...versions, ...page.versions] }), (error) => ({ error }));
    if (request.current === requestId) setListing({ ...loaded, query });
  };
  useEffect(() => { load({}); }, [query, changes]);
  // The rows of another query must not be selected in the belief that they match this one.
  if (listing.query !== query) return { more: false };
  return { ...listing, more: listing.next && html`<button type="button" class="quiet" onClick=${() => load(listing)}>Show more</button>` };
}
