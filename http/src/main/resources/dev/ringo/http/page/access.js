// The page of access keys. Each is a token, and works with both APIs.

import * as api from './api.js';
import { Confirm, Copyable, Field, Form, errorMessage, useMore, usePoll } from './components.js';
import { time } from './format.js';
import { parseGrants, showGrants } from './grants.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { administersCluster, caller, changesTokens } from './rights.js';

const ABOUT = html`<a href="/page/guide.html?operations/tokens" target="_blank">About tokens</a>`;

/** The name and the permissions of whoever is signed in. */
export function Identity() {
  const { name, person, granted } = caller();
  const rights = administersCluster() ? 'administrator' : showGrants(granted) || 'no permissions';
  return html`<span class="person"><b><bdi>${person ? `${person} (role ${name})` : name}</bdi></b> <bdi class="dim" title=${rights}>${rights}</bdi></span>`;
}

function Secrets({ created }) {
  const box = useRef();
  useEffect(() => {
    box.current.focus({ preventScroll: true });
    box.current.scrollIntoView({ block: 'center' });
  }, [created]);
  return html`
    <div class="secrets" role="status" tabindex="-1" ref=${box}>
      <p><b>Copy the secrets of ${created.name} now. They are not shown again.</b></p>
      <dl>
        ${created.secret_access_key ? html`
          <dt>Access key</dt><dd><${Copyable} label="the access key" text=${created.access_key_id} /></dd>
          <dt>Secret key</dt><dd><${Copyable} label="the secret key" text=${created.secret_access_key} /></dd>`
          : html`<dt>Access key</dt><dd>None, until all nodes have the same ringo.http.s3.master-key-file.</dd>`}
        <dt>Token</dt><dd><${Copyable} label="the token" text=${created.token} /></dd>
      </dl>
    </div>`;
}

function NewKey({ onCreated }) {
  const { no_access_keys: noAccessKeys } = caller();
  const create = async ({ name, may, names, days }) => {
    const list = parseGrants(names.value).join(',');
    const query = [...may.value.split(' ').map((permission) => `${permission}=${list}`), days.value && `expires=${days.value}d`];
    onCreated(await api.createToken(name.value, query.filter(Boolean).join('&')));
  };
  return html`
    <${Form} label="New access key" buttons=${[noAccessKeys ? 'Create a token only' : 'Create']} action=${create}>
      <h3>New access key</h3>
      ${noAccessKeys && html`<p class="notice">${noAccessKeys} Until then you get only a token, which S3 clients cannot use. ${ABOUT}</p>`}
      <div class="fields">
        <${Field} label="Name"><input name="name" required autocomplete="off" spellcheck="false" /><//>
        <${Field} label="May"><select name="may">
          <option value="read write">read and write</option><option value="read">read</option><option value="append">only add</option><option value="read purge">read, write and destroy versions</option><option value="admin">administer</option>
        </select><//>
        <${Field} label="Buckets, domains and tables"><input name="names" required placeholder="photos, logs-*, shared/app/" autocomplete="off" spellcheck="false" /><//>
        <${Field} label="Expires after days"><input name="days" type="number" min="1" placeholder="never" /><//>
      </div>
      <p class="dim">Separate names with commas. <code>*</code> matches all names, and <code>logs-*</code> all names with that prefix. <code>shared/app/</code> matches the keys in the bucket <code>shared</code> that start with <code>app/</code>, over S3 and in this console.</p>
    <//>`;
}

function TokenRow({ token, onRevoked }) {
  const { name, trust, expires } = token;
  const isExpired = new Date(expires) <= new Date();
  const isOwn = name === caller().name;
  return html`
    <tr class=${isExpired && 'dim'}>
      <th scope="row">${name} ${isExpired && html`<span class="tag expired">expired</span>`}</th>
      <td>${showGrants(token)}${trust && html`<div class="dim">Role for ${trust.claim} = ${trust.value} at ${trust.issuer}</div>`}</td>
      <td class="wide">${expires ? time(new Date(expires)) : 'never'}</td>
      <td>${changesTokens() && html`
        <${Confirm} label="Revoke" isDangerous action=${() => api.revokeToken(name).then(onRevoked)}>
          Revoke ${name}? ${isExpired ? 'It has expired, so this only frees its name.' : 'Its share links and temporary credentials stop working too.'}${isOwn && ' You are signed in with it, and will be signed out.'}
        <//>`}</td>
    </tr>`;
}

function Tokens() {
  const { value: tokens, error, refresh } = usePoll(api.tokens, 30000);
  const [created, setCreated] = useState();
  const [shown, more] = useMore(tokens ?? [], 50);
  const forget = (name) => {
    setCreated((last) => (last?.name === name ? undefined : last));
    refresh();
  };
  return html`
    <p role="status">${error ? html`${errorMessage(error)} ${ABOUT}` : !tokens && 'Loading …'}</p>
    ${tokens && html`
      <table class="tokens">
        <thead><tr><th scope="col">Name</th><th scope="col">Permissions</th><th scope="col" class="wide">Expires</th><td /></tr></thead>
        <tbody>${shown.map((token) => html`<${TokenRow} key=${token.name} token=${token} onRevoked=${() => forget(token.name)} />`)}</tbody>
      </table>
      ${more}
      ${!changesTokens() ? html`<p class="notice">With single sign-on or other temporary credentials, you cannot create or revoke keys. Sign in with an administrator's token for that. ${ABOUT}</p>`
        : html`<${NewKey} onCreated=${(token) => { setCreated(token); refresh(); }} />`}`}
    ${created && html`<${Secrets} created=${created} />`}`;
}

export const AccessKeys = () => html`
  <section aria-labelledby="access">
    <h2 id="access">Access keys</h2>
    ${administersCluster() ? html`<${Tokens} />` : html`<p>Only an administrator of the whole cluster can see and create access keys. ${ABOUT}</p>`}
  </section>`;
