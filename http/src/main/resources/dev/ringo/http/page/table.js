// The parts of a table's page: a key's value and deadline, the form that changes it, and the default time to live.

import { ApiError } from './api.js';
import { Confirm, Field, Form, Prompt, errorMessage, usePoll, useRequest } from './components.js';
import { bytes, counted, nameIn, span, time } from './format.js';
import { html, useRef, useState } from './preact.js';
import { Preview } from './preview.js';
import { EntryFields, keyIn, valueIn } from './put.js';
import { may } from './rights.js';
import * as tables from './tables.js';
import { Download } from './value.js';

/**
 * @typedef {import('./put.js').Fields} Fields
 * @typedef {import('./tables.js').Row} Row
 * @typedef {import('./tables.js').Table} Table
 */

const REPLACE = 'Replace';
const DELETE = 'Delete key permanently';
const POLL_MS = 10000;

/** @param {{ placeholder?: string }} props what applies if the field stays empty; without that, it is required */
const TtlField = ({ placeholder }) => html`
  <${Field} label="Time to live in seconds"><input name="ttl" type="number" min="1" required=${!placeholder} placeholder=${placeholder} /><//>`;

/**
 * A number field also accepts texts such as 1e3.
 *
 * @param {Fields} fields
 */
const ttlIn = ({ ttl }) => ttl.value && String(ttl.valueAsNumber);

/**
 * The buttons that set and remove a time to live.
 *
 * @param {{ name: string, isSet: boolean, save: (ttl: string) => Promise<unknown>, effect: string, loss: string }} props
 */
const TtlButtons = ({ name, isSet, save, effect, loss }) => html`
  <${Prompt} label=${`Set ${name}`} button="Save" kind="link" action=${async (/** @type {Fields} */ fields) => void (await save(ttlIn(fields)))}>
    <p>${effect}</p><${TtlField} />
  <//>
  ${isSet && html`<${Confirm} label=${`Remove ${name}`} action=${() => save('none')}>${loss}<//>`}`;

/** @param {{ table: Table, path: string, row: Row, onChange: () => void }} props */
function Value({ table, path, row: { version, blob, deadline }, onChange }) {
  if (!blob) return html`<p role="status">This key has no value.</p>`;
  /** @param {string} ttl */
  const extend = (ttl) => tables.write('POST', table, `${path}?extend&ttl=${ttl}`, version).finally(onChange);
  return html`
    <p role="status">Version ${version}</p>
    <div class="buttons">
      <span>${deadline ? `Deadline: ${time(new Date(deadline))}` : 'No deadline.'}</span>
      ${may('write', table) && html`
        <${TtlButtons} name="deadline" isSet=${Boolean(deadline)} save=${extend}
          effect="The key is deleted after this time, counted from now." loss="Keep this key until somebody deletes it?" />`}
    </div>
    <div class="values">
      <div key=${version}>
        <p><span class="dim">${bytes(blob.size)}</span><${Download} path=${path} read=${() => blob} /></p>
        <${Preview} read=${(/** @type {number} */ maxBytes) => blob.slice(0, maxBytes)} />
      </div>
    </div>`;
}

/**
 * Sets or deletes a key, on condition that it is still as the user last saw it: on the page, or else in the question.
 *
 * @param {{ table: Table, path?: string, row?: Row, onChange: () => void }} props
 */
function Edit({ table, path, row, onChange }) {
  const [isOtherKey, setOtherKey] = useState(false);
  const asked = useRef();
  const replaces = Boolean(row?.version) && !isOtherKey;
  /** @type {(fields: Fields, button: string) => Promise<unknown>} */
  const ask = async (fields, button) => {
    const key = keyIn(fields, { path });
    const present = await tables.read(table, key);
    if (present.version === 0) {
      onChange();
      throw new ApiError(`The key ${nameIn(key)} has no value, so nothing was changed.`);
    }
    asked.current = replaces ? row : present;
    return html`${button === DELETE ? 'Delete' : 'Overwrite'} the key <bdi>${nameIn(key)}</bdi>? Its value is lost, and cannot be restored.`;
  };
  /** @type {(fields: Fields, button: string) => Promise<string>} */
  const action = async (fields, button) => {
    const key = keyIn(fields, { path });
    const { version, deadline } = [REPLACE, DELETE].includes(button) ? asked.current : { version: 0, deadline: undefined };
    // Without a time to live, a put would replace the key's deadline by the table's default.
    const ttl = ttlIn(fields) || (version > 0 && (deadline ? 'keep' : 'none'));
    const written = button === DELETE
      ? tables.write('DELETE', table, key, version)
      : tables.write('PUT', table, ttl ? `${key}?ttl=${ttl}` : key, version, valueIn(fields));
    // Reload after a conflict too, to show the other writer's value.
    await written.finally(onChange);
    setOtherKey(false);
    return `${button === DELETE ? 'Deleted' : 'Stored'}: ${nameIn(key)}.`;
  };
  /** @param {{ currentTarget: HTMLInputElement }} event */
  const onKey = ({ currentTarget }) => setOtherKey(currentTarget.value !== currentTarget.defaultValue);
  return html`
    <${Form} label="Put a value" buttons=${[replaces ? REPLACE : 'Set', DELETE]} dangerous=${[REPLACE, DELETE]} ...${{ ask, action }}>
      <h4>Set a key</h4>
      <${EntryFields} ...${{ path, onKey }} />
      <${TtlField} placeholder=${replaces ? 'as it is' : "the table's default"} />
    <//>`;
}

/** @param {{ table: Table, path?: string, changes: number, onChange: () => void }} props */
export function TableKey({ changes, ...props }) {
  const { table, path } = props;
  const isShown = path && may('read', table);
  const { value: row, error } = useRequest(async () => (isShown ? tables.read(table, path) : undefined), [changes]);
  return html`
    ${isShown && (row ? html`<${Value} row=${row} ...${props} />` : html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`)}
    ${may('write', table) && html`<${Edit} row=${row} ...${props} />`}`;
}

/** @param {{ table: Table }} props */
export function DefaultTtl({ table }) {
  const { value, error, refresh } = usePoll(() => tables.defaultTtl(table), POLL_MS);
  const ttl = value?.ttl;
  const text = ttl ? `New keys expire after ${counted(ttl, 'second')}${ttl >= 90 ? ` (about ${span(ttl)})` : ''}.` : 'None: new keys do not expire.';
  return html`
    <section class="setting" aria-label="Default time to live">
      <h3>Default time to live</h3>
      <div class="buttons">
        <span>${error ? `Unknown. ${errorMessage(error)}` : value ? text : 'Loading …'}</span>
        ${may('admin', table) && html`
          <${TtlButtons} name="default" isSet=${Boolean(ttl)} save=${(/** @type {string} */ next) => tables.setDefaultTtl(table, next).finally(refresh)}
            effect="Keys that are set without a time to live are deleted after this time. Existing keys keep their deadlines."
            loss="Keep new keys until somebody deletes them? Existing keys keep their deadlines." />`}
      </div>
    </section>`;
}
