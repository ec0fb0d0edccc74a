// The form for a new bucket, domain or table.

import * as api from './api.js';
import { Check, Field, Form, errorMessage } from './components.js';
import { nameIn } from './format.js';
import { setVersioning } from './objects.js';
import { html } from './preact.js';
import { creatableNames, may } from './rights.js';

/** @typedef {Record<string, HTMLInputElement>} Fields */

/** The gateway checks the finer rules. It would take what follows a slash for the key of an object. */
const BUCKET_NAME = /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/;

/**
 * Rewords the errors for a name that another kind has, which are written for reads and writes.
 *
 * @param {api.ApiError} error
 */
function explain(error) {
  if (error.code === 'is-a-domain') throw new api.ApiError('A bucket or domain with this name already exists.');
  throw ['is-a-table', 'NoSuchBucket'].includes(error.code) ? new api.ApiError('A table with this name already exists.') : error;
}

/**
 * @param {string} path
 * @param {Fields} fields
 */
async function createBucket(path, { replicas, versioning, lock, quota }) {
  if (!BUCKET_NAME.test(nameIn(path))) {
    throw new api.ApiError(
      'A bucket name has 3 to 63 lower-case letters, digits, dots and hyphens, and begins and ends with a letter or digit.',
    );
  }
  // Without the condition, S3 reports success for an existing bucket, whose settings would then be changed.
  const headers = { 'Ringo-Command': 's3', 'If-None-Match': '*', 'x-amz-bucket-object-lock-enabled': `${lock.checked}` };
  await api.send(`/mon/s3/${path}/`, { method: 'PUT', headers }, api.WRITE_TIMEOUT_MS).catch(explain);
  try {
    if (versioning.checked) await setVersioning({ path }, 'Enabled');
    if (quota.value) await api.setQuota(path, quota.value);
    if (replicas.value) await api.setReplicas(path, replicas.value);
  } catch (error) {
    throw new api.ApiError(`The bucket was created, but not with all its settings: ${errorMessage(error)}`);
  }
}

/**
 * Returns the message to display.
 *
 * @param {Fields} fields
 */
async function create(fields) {
  const { name, kind, replicas, partitions, everywhere, noindex, encoded } = fields;
  const path = api.pathOf(name.value, encoded.checked);
  if (!may('admin', { path })) {
    throw new api.ApiError(`You may create only these names: ${creatableNames().map(nameIn).join(', ')}.`);
  }
  if (kind.value === 'bucket') {
    await createBucket(path, fields);
    return 'Created.';
  }
  const isTable = kind.value === 'table';
  const options = [
    isTable && everywhere.checked ? 'replicas=all' : replicas.value && `replicas=${replicas.value}`,
    isTable && partitions.value && `partitions=${partitions.value}`,
    !isTable && noindex.checked && 'noindex',
  ].filter(Boolean);
  const fewer = await (isTable ? api.createTable : api.createDomain)(path, options).catch(explain);
  return typeof fewer === 'string' ? `Created with ${fewer} replicas: there are too few nodes.` : 'Created.';
}

/** @param {{ onCreated: () => void }} props */
export const New = ({ onCreated }) => html`
  <details class="new">
    <summary>New bucket, domain or table</summary>
    <${Form} label="New bucket, domain or table" buttons=${['Create']} action=${(/** @type {Fields} */ fields) => create(fields).finally(onCreated)}>
      <div class="fields">
        <${Field} label="Name"><input name="name" required autocomplete="off" spellcheck="false" /><//>
        <${Field} label="Kind"><select name="kind"><option value="bucket">bucket: objects, as in S3</option><option value="domain">domain: immutable values</option><option value="table">table: mutable values</option></select><//>
        <${Field} label="Replicas"><input name="replicas" type="number" min="1" max="100" placeholder="default" /><//>
      </div>
      <div class="fields for-bucket">
        <${Field} label="Quota in GB"><input name="quota" type="number" min="0.001" step="any" placeholder="none" /><//>
        <${Check} name="versioning" label="keep old versions" />
        <${Check} name="lock" label="object lock, and versioning for good" />
      </div>
      <details>
        <summary>Advanced options</summary>
        <div class="fields">
          <${Field} label="Partitions of a table"><input name="partitions" type="number" min="1" max="1024" placeholder="default" /><//>
          <${Check} name="everywhere" label="table with a replica on every node" />
          <${Check} name="noindex" label="domain with noindex" />
          <${Check} name="encoded" label="the name is percent-encoded" />
        </div>
      </details>
    <//>
  </details>`;
