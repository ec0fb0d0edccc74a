// The settings of a bucket. The forms add common rules; other rules are listed, and stay as they are.

import { ApiError, leaf, parseXml, serialize, setQuota, textOf } from './api.js';
import { Confirm, Field, Form, errorMessage, useRequest } from './components.js';
import { Storage } from './domain.js';
import { bytes, counted } from './format.js';
import * as objects from './objects.js';
import { html } from './preact.js';
import { LOCK_MODES } from './properties.js';
import { isStandby, may } from './rights.js';
import { describeCors, describeLifecycle } from './rules.js';
import { Tags } from './tags.js';

const DISABLED = leaf('Status', 'Disabled');

/** A format converts between a setting's document and the texts of its rules. */
const xmlFormat = (root, describe) => ({
  split: (text) => [...parseXml(text).children].map(serialize),
  join: (rules) => `<${root}>${rules.join('')}</${root}>`,
  describe: (rule) => describe(parseXml(rule)),
});

const POLICY = {
  split: (text) => JSON.parse(text).Statement.map((rule) => JSON.stringify(rule)),
  join: (rules) => `{"Statement":[${rules}]}`,
  describe: (rule) => {
    const { Action, Resource, Condition } = JSON.parse(rule);
    return `Anybody: ${Action.join(', ')} on ${Resource.join(', ').replaceAll('arn:aws:s3:::', '')}${Condition ? `, if ${JSON.stringify(Condition)}` : ''}`;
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
  const replace = (rule, ...others) => change((all) => {
    if (!all.includes(rule)) throw new ApiError('Somebody has changed or removed this rule meanwhile. Reload the page.');
    return all.flatMap((one) => (one === rule ? others : [one]));
  });
  const add = (fields) => change((all) => {
    const rule = ruleFrom(fields);
    if (all.some((one) => format.describe(one) === format.describe(rule))) throw new ApiError('This rule already exists.');
    return [...all, rule];
  }).then(() => 'Added.');
  const mayChange = may('admin', bucket);
  return html`
    <section class="setting" aria-label=${title}>
      <h3>${title}</h3>
      <p role="status">${error ? `Unknown. ${errorMessage(error)}` : !rules ? 'Loading …' : rules.length === 0 && none}</p>
      ${rules?.map((rule) => html`
        <div class="buttons" key=${rule}><span>${format.describe(rule)}</span>
          ${mayChange && rule.includes(DISABLED) && html`
            <${Confirm} label="Enable" isDangerous action=${() => replace(rule, rule.replace(DISABLED, leaf('Status', 'Enabled')))}>
              Enable this rule? What is due is deleted within minutes.
            <//>`}
          ${mayChange && html`<${Confirm} label="Remove rule" action=${() => replace(rule)}>Remove this rule? ${loss} No object is lost.<//>`}
        </div>`)}
      ${mayChange && html`<${Form} label=${button} buttons=${[button]} dangerous=${button} ask=${ask} action=${add} keepsFields><div class="fields">${children}</div><//>`}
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

function Versioning({ bucket, changes, onChange }) {
  const { value, error } = useRequest(() => Promise.all(['versioning', 'object-lock'].map((name) => objects.setting(bucket, name))), [changes]);
  const [versioning, lock] = value ? [textOf(parseXml(value[0]), 'Status') ?? 'Off', value[1] && parseXml(value[1])] : [];
  const [verb, status, effect] = versioning === 'Enabled' ? ['Suspend', 'Suspended', 'New objects will be lost when they are overwritten or deleted.']
    : ['Enable', 'Enabled', 'Overwritten and deleted objects will keep their space.'];
  return html`
    <section class="setting" aria-label="Versioning">
      <h3>Versioning</h3>
      <div class="buttons">${error ? `Unknown. ${errorMessage(error)}` : versioning ?? 'Loading …'}${lock ? `, with object lock. ${defaultRetention(lock)}`
        : value && may('admin', bucket) && html`
          <${Confirm} key=${verb} label=${verb} isDangerous=${versioning === 'Enabled'} action=${() => objects.setVersioning(bucket, status).then(onChange)}>${effect}<//>`}</div>
    </section>`;
}

function Quota({ bucket, onChange }) {
  const save = (gigabytes) => setQuota(bucket.path, gigabytes).then(onChange);
  const mayChange = may('admin', bucket);
  return html`
    <section class="setting" aria-label="Quota">
      <h3>Quota</h3>
      <div class="buttons">
        <span>${bucket.quota ? `Uploads are refused from ${bytes(bucket.quota)} on.` : 'None.'}</span>
        ${mayChange && bucket.quota && html`<${Confirm} label="Remove quota" action=${() => save('')}>Let this bucket grow without a limit?<//>`}
      </div>
      ${mayChange && html`
        <${Form} label="Set quota" buttons=${['Set quota']} action=${({ quota }) => save(quota.value).then(() => 'Saved.')} keepsFields>
          <div class="fields"><${Field} label="Quota in GB"><input name="quota" type="number" min="0.001" step="any" required /><//></div>
        <//>`}
    </section>`;
}

export function Settings(props) {
  const { bucket } = props;
  if (!may('read', bucket)) return html`<p>The settings need the permission to read the whole bucket.</p>`;
  const remove = () => objects.deleteBucket(bucket).then(() => { location.hash = '#/'; });
  const scope = ({ prefix }) => (prefix.value ? html`under <code>${prefix.value}</code>` : html`<b>in the whole bucket</b>`);
  const grant = ({ prefix }) => JSON.stringify({ Effect: 'Allow', Principal: '*', Action: ['s3:GetObject'], Resource: [`arn:aws:s3:::${bucket.domain}/${prefix.value}*`] });
  const prefix = () => html`<${Field} label="Prefix"><input name="prefix" placeholder="the whole bucket" autocomplete="off" spellcheck="false" /><//>`;
  return html`
    ${isStandby(bucket) && html`<p>This bucket is a standby: its mirror copies these settings from the source.</p>`}
    <${Versioning} ...${props} />
    <${Quota} ...${props} />
    <${Rules} ...${props} title="Public access" name="policy" format=${POLICY} none="Every request needs an access key." button="Make public" ruleFrom=${grant}
      ask=${(fields) => html`Let anybody who reaches the S3 port download all objects ${scope(fields)}, without a key? That includes future ones.`}
      loss="Public links that depend on it stop working.">
      ${prefix()}
    <//>
    <${Rules} ...${props} title="Lifecycle" name="lifecycle" format=${xmlFormat('LifecycleConfiguration', describeLifecycle)} none="No rule deletes anything." button="Add lifecycle rule" ruleFrom=${lifecycleRule}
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
    <${Rules} ...${props} title="CORS" name="cors" format=${xmlFormat('CORSConfiguration', describeCors)} button="Add CORS rule" ruleFrom=${corsRule}
      ask=${({ origin, methods }) => `Let pages from ${origin.value} ${methods.selectedOptions[0].text} in this bucket? While tokens are off, they need no key.`}
      loss="Its origins lose access, unless it is the last rule: then the default applies again."
      none="Any web page can send signed requests. While tokens are off, only pages from localhost can.">
      <${Field} label="Origin"><input name="origin" required placeholder="https://app.example.com" /><//>
      <${Field} label="May"><select name="methods"><option value="GET HEAD">read</option><option value="GET HEAD PUT POST DELETE">read and write</option></select><//>
    <//>
    <section class="setting" aria-label="Tags"><h3>Tags</h3><${Tags} ...${props} /></section>
    <${Storage} domain=${bucket} />
    ${may('store', bucket) && html`<section class="setting" aria-label="Delete">
      <h3>Delete</h3>
      <p>Only a bucket without objects, versions and delete markers can be deleted.</p>
      <${Confirm} label="Delete bucket" kind="quiet" isDangerous action=${remove}>Delete <bdi>${bucket.domain}</bdi> and its settings? This is refused unless it is empty.<//>
    </section>`}`;
}
