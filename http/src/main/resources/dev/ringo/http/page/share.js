// Creates a link to one version of an object.

import { Copyable, Field, Prompt } from './components.js';
import * as objects from './objects.js';
import { html, useState } from './preact.js';
import { caller } from './rights.js';

/**
 * Says when a presigned link ends. The link has the server's time, and ends early with the credentials that signed it.
 *
 * @param {string} link
 */
function endOf(link) {
  const query = new URL(link).searchParams;
  const signed = Date.parse(String(query.get('X-Amz-Date')).replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:'));
  const asked = signed + 1000 * Number(query.get('X-Amz-Expires'));
  const end = Math.min(asked, Date.parse(caller().expires ?? '') || Infinity);
  const reason = end < asked ? `, when your ${caller().person ? 'sign-on' : 'token'} expires` : '';
  return `This link ends at ${new Date(end).toLocaleString('sv-SE')}${reason}.`;
}

/** @typedef {{ bucket: import('./bulk.js').Bucket, version: import('./bulk.js').Version }} Props */

/** @param {Props} props */
export function Share({ bucket, version }) {
  const [link, setLink] = useState('');
  const forget = () => setLink('');
  const action = async (/** @type {Record<string, HTMLInputElement>} */ { validity, endpoint }) => {
    forget();
    setLink(await objects.share(bucket, version, validity.value, endpoint.value.replace(/\/$/, '')));
    return ' ';
  };
  return html`
    <${Prompt} label="Share" button="Create link" read=${async () => forget()} action=${action}>
      <p>Anybody with the link can download this content. The link ends early if the content is deleted or overwritten for good, or if your token is revoked.</p>
      <${Field} label="Valid for">
        <select name="validity" onChange=${forget}><option value="1h">1 hour</option><option value="1d">1 day</option><option value="7d">7 days</option></select>
      <//>
      <${Field} label="S3 endpoint"><input name="endpoint" type="url" placeholder="this node's" onInput=${forget} /><//>
      ${link && html`<p role="status" data-state="done">${endOf(link)}</p><${Copyable} label="the link" text=${link} />`}
    <//>`;
}
