// The lock, metadata and tags of an object's version.

import { errorMessage, useRequest } from './components.js';
import { time, visible } from './format.js';
import * as objects from './objects.js';
import { html, useState } from './preact.js';
import { Tags } from './tags.js';

const SHOWN_HEADERS = /^(etag|content-(type|encoding|disposition|language)|cache-control|x-amz-meta-)/;

export const LOCK_MODES = {
  COMPLIANCE: 'Nobody can override that (compliance mode).',
  GOVERNANCE: 'Only an administrator can override that (governance mode).',
};

function retention(headers) {
  const mode = headers.get('x-amz-object-lock-mode');
  const until = new Date(headers.get('x-amz-object-lock-retain-until-date'));
  if (!mode) return undefined;
  return until > new Date(headers.get('Date')) ? `This version cannot be deleted until ${time(until)}. ${LOCK_MODES[mode]}` : `Ended at ${time(until)}.`;
}

export function Properties({ bucket, version }) {
  const [changes, setChanges] = useState(0);
  const { value: headers, error } = useRequest(() => objects.headersOf(bucket, version), [changes]);
  if (!headers) return html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`;
  const rows = [
    ['Lock', retention(headers)],
    ['Legal hold', headers.get('x-amz-object-lock-legal-hold') === 'ON' && 'This version cannot be deleted until the hold is released.']];
  return html`
    <dl>
      ${rows.map(([name, text]) => text && html`<dt>${name}</dt><dd class="notice">${text}</dd>`)}
      ${[...headers].filter(([name]) => SHOWN_HEADERS.test(name)).map(([name, value]) => html`<dt>${name}</dt><dd>${visible(value)}</dd>`)}
      <dt>Tags</dt><dd><${Tags} ...${{ bucket, version, changes }} onChange=${() => setChanges((many) => many + 1)} /></dd>
    </dl>`;
}
