// The number and size of the current objects under a prefix. The cluster keeps no such counter, so they are listed.

import { errorMessage } from './components.js';
import { bytes, counted } from './format.js';
import * as objects from './objects.js';
import { html, useEffect, useState } from './preact.js';

/** Counts some pages of 1,000 objects, and all on request. A whole bucket has one size, which is the stored one. */
export function ObjectCount({ bucket, prefix = '', changes, isBrief }) {
  const [maxPages, setMaxPages] = useState(isBrief ? 1 : 5);
  const [total, setTotal] = useState();
  useEffect(() => {
    const abort = new AbortController();
    (async () => {
      for (let sum = { count: 0, size: 0, pages: 0, next: '' }; sum.next !== false && sum.pages < maxPages;) {
        const { versions, next } = await objects.list(bucket, prefix, { after: sum.next, signal: abort.signal });
        sum = { count: sum.count + versions.length, size: versions.reduce((all, { size }) => all + size, sum.size), pages: sum.pages + 1, next };
        setTotal(sum);
      }
    })().catch((error) => abort.signal.aborted || setTotal({ error }));
    return () => abort.abort();
  }, [changes, maxPages]);
  if (!total) return '–';
  if (total.error) return html`<span title=${errorMessage(total.error)}>not counted</span>`;
  return html`${total.next && 'at least '}${counted(total.count, 'object')}${!isBrief && html`${prefix && `, ${bytes(total.size)} in this folder`}
    ${total.next && total.pages === maxPages && html`. <button type="button" class="link" onClick=${() => setMaxPages(Infinity)}>Count all</button>`}`}`;
}
