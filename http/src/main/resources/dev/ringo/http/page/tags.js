// The tags of an object's version, or of a bucket.

import { Confirm, Field, Prompt, errorMessage, useRequest } from './components.js';
import { visible } from './format.js';
import * as objects from './objects.js';
import { html } from './preact.js';
import { may } from './rights.js';

export function Tags({ bucket, version = { path: '' }, changes, onChange }) {
  const { value: tags, error } = useRequest(() => objects.tags(bucket, version), [changes]);
  // Reads again, as somebody else may have changed the other tags since the page was opened.
  const replace = async (key, ...added) => {
    const others = (await objects.tags(bucket, version)).filter((tag) => tag.key !== key);
    await objects.setTags(bucket, version, [...others, ...added]);
    onChange();
  };
  if (!tags) return html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`;
  const mayChange = version.path ? may('write', bucket, version.path) : may('admin', bucket);
  return html`
    <div class="tags">
      ${tags.length === 0 && 'None'}
      ${tags.map(({ key, value }) => html`
        <div class="buttons" key=${key}>
          <code>${visible(key)} = ${visible(value)}</code>
          ${mayChange && html`<${Confirm} label="Remove tag" isDangerous action=${() => replace(key)}>Remove the tag <bdi>${visible(key)}</bdi>? Only the tag is lost.<//>`}
        </div>`)}
      ${mayChange && html`<div>
        <${Prompt} label="Add or change a tag" button="Set tag" kind="link" action=${({ key, value }) => replace(key.value, { key: key.value, value: value.value })}>
          <${Field} label="Tag key"><input name="key" required autocomplete="off" spellcheck="false" /><//>
          <${Field} label="Tag value"><input name="value" autocomplete="off" spellcheck="false" /><//>
        <//>
      </div>`}
    </div>`;
}
