// The fields for a key and its value, and the form that puts them into a domain.

import * as api from './api.js';
import { Check, Field, Form } from './components.js';
import { nameIn } from './format.js';
import { html, useRef } from './preact.js';

/**
 * @typedef {Record<string, HTMLInputElement>} Fields
 * @typedef {{ folder?: string, path?: string }} Place the open folder and key, percent-encoded
 */

/** @param {Place & { onKey?: (event: Event) => void }} props */
export const EntryFields = ({ folder = '', path, onKey }) => html`
  <${Field} label="Key">
    <input name="key" required autocomplete="off" spellcheck="false" defaultValue=${nameIn(path ?? folder)} onInput=${onKey} />
  <//>
  <${Field} label="Value"><textarea name="value" rows="3" spellcheck="false" /><//>
  <div class="fields">
    <${Field} label="or a file"><input name="file" type="file" /><//>
    <${Check} name="encoded" label="the key is percent-encoded" />
  </div>`;

/**
 * Returns the entered key, percent-encoded. The prefilled key or folder keeps its bytes, which its display name may not have.
 *
 * @param {Fields} fields
 * @param {Place} place
 */
export function keyIn({ key: { value: text }, encoded }, { folder = '', path = folder }) {
  const parent = nameIn(folder);
  if (text === nameIn(path)) return path;
  return text.startsWith(parent)
    ? folder + api.pathOf(text.slice(parent.length), encoded.checked)
    : api.pathOf(text, encoded.checked);
}

/** @param {Fields} fields */
export const valueIn = ({ file, value }) => file.files?.[0] ?? value.value;

/** @param {Place & { domain: import('./rights.js').Domain, onChange: () => void }} props */
export function Put({ domain, onChange, ...place }) {
  const pending = useRef({});
  /**
   * Resubmitting the same value after a failure reuses the idempotency key.
   *
   * @param {Fields} fields
   */
  const put = async (fields) => {
    const key = keyIn(fields, place);
    const body = valueIn(fields);
    const what = `${key}\n${body instanceof File ? `${body.name} ${body.size} ${body.lastModified}` : body}`;
    const isNew = pending.current.what !== what;
    if (isNew) pending.current = { what, id: api.newIdempotencyKey() };
    await api.put(domain, key, body, pending.current.id, { isKeyUnused: isNew }).finally(onChange);
    pending.current = {};
    return `Stored: ${nameIn(key)}.`;
  };
  return html`
    <${Form} label="Put a value" buttons=${['Put']} action=${put}>
      <h4>${place.path ? 'Add a value' : 'Put a value'}</h4>
      <${EntryFields} ...${place} />
    <//>`;
}
