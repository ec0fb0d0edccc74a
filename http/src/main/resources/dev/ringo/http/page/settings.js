// The settings of a bucket. The forms add common rules; other rules are listed, and stay as they are.

import { leaf, parseXml, serialize, setQuota, textOf } from './api.js';
import { Coding } from './coding.js';
import { Confirm, Field, Form, Lazy, errorMessage, useRequest } from './components.js';
import { Replicas } from './domain.js';
import { bytes, counted } from './format.js';
import * as objects from './objects.js';
import { html } from './preact.js';
import { LOCK_MODES } from './properties.js';
import { Tags } from './tags.js';

const DISABLED = leaf('Status', 'Disabled');

/** Describes an element by its leaves, such as "Prefix: logs/, Days: 30". */
const describe = (element) => [...element.querySelectorAll('*')].filter((one) => one.children.length === 0 && one.textContent && one.localName !== 'ID')
  .map((one) => `${one.localName.replace(/\B[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)}: ${one.textContent}`).join(', ');

/** A format converts between a setting's document and the texts of its rules. */
const xmlFormat = (root) => ({
  split: (text) => [...parseXml(text).children].map(serialize),
  join: (rules) => `<${root}>${rules.join('')}</${root}>`,
  describe: (rule) => describe(parseXml(rule)),
});

const POLICY = {
  split: (text) => JSON.parse(text).Statement.map((rule) => JSON.stringify(rule)),
  join: (rules) => `{"Statement":[${rules}]}`,
  describe: (rule) => {
    const { Action, Resource } = JSON.parse(rule);
    return `Anybody: ${Action.join(', ')} on ${Resource.join(', ').replaceAll('arn:aws:s3:::', '')}`;
  },
};

/** A list of rules, and a form whose fields `ruleFrom` turns into another one, after the question that `ask` returns. */
function Rules({ bucket, changes, onChange, title, name, format, none, loss, button, ruleFrom, ask, children }) {
  const read = () => objects.setting(bucket, name).then((text) => (text ? format.split(text) : []));
  const { value: rules, error } = useRequest(read, [changes]);
  // Reads again, as somebody else may have changed the rules since the page was opened.
  const change = async (edit) => {
    const edited = edit(await read());
    await objects.configure(bucket, name, edited.length > 0 ? format.join(edited) : '');
    onChange();
  };
  return html`
    <section class="setting" aria-label=${title}>
      <h3>${title}</h3>
      <p role="status">${error ? errorMessage(error) : rules?.length === 0 && none}</p>
      ${rules?.map((rule) => html`
        <div class="buttons" key=${rule}>${format.describe(rule)}
          ${rule.includes(DISABLED) && html`
            <${Confirm} label="Enable" isDangerous action=${() => change((all) => all.map((one) => (one === rule ? one.replace(DISABLED, leaf('Status', 'Enabled')) : one)))}>
              Enable this rule? What is due is deleted within minutes.
            <//>`}
          <${Confirm} label="Remove rule" action=${() => change((all) => all.filter((other) => other !== rule))}>Remove this rule? ${loss} No object is lost.<//>
        </div>`)}
      <${Form} label=${button} buttons=${[button]} dangerous=${button} ask=${ask} action=${(fields) => change((all) => [...all, ruleFrom(fields)])}><div class="fields">${children}</div><//>
    </section>`;
}

const lifecycleRule = ({ prefix, what, days }) => {
  const [action, field] = what.value.split(' ');
  return `<Rule><Status>Enabled</Status><Filter>${leaf('Prefix', prefix.value)}</Filter><${action}>${leaf(field, days.value)}</${action}></Rule>`;
};

const corsRule = ({ origin, methods }) => `<CORSRule>${leaf('AllowedOrigin', origin.value.replace(/\/$/, ''))}
  ${methods.value.split(' ').map((method) => leaf('AllowedMethod', method)).join('')}${leaf('AllowedHeader', '*')}${leaf('ExposeHeader', 'ETag')}</CORSRule>`;

function defaultRetention(lock) {
  const [mode, days, years] = ['Mode', 'Days', 'Years'].map((name) => textOf(lock, name));
  return mode ? `By default, a new version cannot be deleted for ${counted(Number(days ?? years), days ? 'day' : 'year')}. ${LOCK_MODES[mode]}`
    : 'A new version is locked only on request.';
}

function Quota({ bucket, onChange }) {
  const save = async ({ quota }) => {
    await setQuota(bucket.path, quota.value);
    onChange();
    return 'Saved.';
  };
  return html`
    <section class="setting" aria-label="Quota">
      <h3>Quota</h3>
      <p>${bucket.quota ? `Uploads are refused from ${bytes(bucket.quota)} on.` : 'None.'}</p>
      <${Form} label="Set quota" buttons=${['Set quota']} action=${save}>
        <div class="fields"><${Field} label="Quota in GB"><input name="quota" type="number" min="0.001" step="any" placeholder="none" /><//></div>
      <//>
    </section>`;
}

export function Settings(props) {
  const { bucket, versioning, onChange } = props;
  const { value: lock } = useRequest(() => objects.setting(bucket, 'object-lock').then((text) => text && parseXml(text)));
  const [verb, status, effect] = versioning === 'Enabled' ? ['Suspend', 'Suspended', 'New objects will be lost when they are overwritten or deleted.']
    : ['Enable', 'Enabled', 'Overwritten and deleted objects will keep their space.'];
  const toggle = () => objects.setVersioning(bucket, status).then(onChange);
  const remove = () => objects.deleteBucket(bucket).then(() => { location.hash = '#/'; });
  const scope = ({ prefix }) => (prefix.value ? html`under <code>${prefix.value}</code>` : html`<b>in the whole bucket</b>`);
  const grant = ({ prefix }) => JSON.stringify({ Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `arn:aws:s3:::${bucket.domain}/${prefix.value}*` });
  const prefix = () => html`<${Field} label="Prefix"><input name="prefix" placeholder="the whole bucket" autocomplete="off" spellcheck="false" /><//>`;
  return html`
    <section class="setting" aria-label="Versioning">
      <h3>Versioning</h3>
      <div class="buttons">${versioning ?? 'Off'}${lock ? `, with object lock. ${defaultRetention(lock)}`
        : html`<${Confirm} label=${verb} isDangerous=${versioning === 'Enabled'} action=${toggle}>${effect}<//>`}</div>
    </section>
    <${Quota} ...${props} />
    <${Rules} ...${props} title="Public access" name="policy" format=${POLICY} none="Every request needs an access key." button="Make public" ruleFrom=${grant}
      ask=${(fields) => html`Let anybody who reaches the S3 port download all objects ${scope(fields)}, without a key? That includes future ones.`}
      loss="Public links that depend on it stop working.">
      ${prefix()}
    <//>
    <${Rules} ...${props} title="Lifecycle" name="lifecycle" format=${xmlFormat('LifecycleConfiguration')} none="No rule deletes anything." button="Add lifecycle rule" ruleFrom=${lifecycleRule}
      ask=${(fields) => html`Delete ${fields.what.selectedOptions[0].text} ${scope(fields)} after ${counted(Number(fields.days.value), 'day')}? What is already due is deleted within minutes.`}
      loss="It stops deleting.">
      <${Field} label="Delete"><select name="what">
        <option value="NoncurrentVersionExpiration NoncurrentDays">old versions</option>
        <option value="Expiration Days">objects, including existing ones</option>
        <option value="AbortIncompleteMultipartUpload DaysAfterInitiation">incomplete uploads</option>
      </select><//>
      ${prefix()}
      <${Field} label="After days"><input name="days" type="number" min="1" required /><//>
    <//>
    <${Rules} ...${props} title="CORS" name="cors" format=${xmlFormat('CORSConfiguration')} button="Add CORS rule" ruleFrom=${corsRule}
      ask=${({ origin, methods }) => `Let pages from ${origin.value} ${methods.selectedOptions[0].text} in this bucket? While tokens are off, they need no key.`}
      loss="Its origins lose access, unless it is the last rule: then the default applies again."
      none="Any web page can send signed requests. While tokens are off, only pages from localhost can.">
      <${Field} label="Origin"><input name="origin" required placeholder="https://app.example.com" /><//>
      <${Field} label="May"><select name="methods"><option value="GET HEAD">read</option><option value="GET HEAD PUT POST DELETE">read and write</option></select><//>
    <//>
    <section class="setting" aria-label="Tags"><h3>Tags</h3><${Tags} ...${props} /></section>
    <${Lazy} summary="Erasure coding"><${Coding} key=${bucket.path} domain=${bucket} /><//>
    <${Lazy} summary="Replica placement"><${Replicas} domain=${bucket} /><//>
    <section class="setting" aria-label="Delete">
      <h3>Delete</h3>
      <p>Only a bucket without objects, versions and delete markers can be deleted.</p>
      <${Confirm} label="Delete bucket" kind="quiet" isDangerous action=${remove}>Delete <bdi>${bucket.domain}</bdi> and its settings? This is refused unless it is empty.<//>
    </section>`;
}
