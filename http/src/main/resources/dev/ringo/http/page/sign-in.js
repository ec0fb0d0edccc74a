// Signing in, with a token or through the identity provider. Either lasts until the tab is closed.

import * as api from './api.js';
import { Field, Form, errorMessage, useRequest } from './components.js';
import { html, useEffect, useState } from './preact.js';
import * as session from './session.js';

/** The sessionStorage key of a sign-in that this tab has begun, and of the page that it was on. */
const PENDING = 'ringo-sign-in';

/** The parameters with which the provider has redirected here. They are untrusted, and leave the URL at once. */
let redirect = new URLSearchParams(location.search);
const pending = JSON.parse(sessionStorage.getItem(PENDING)) ?? { attempt: '', hash: '' };
export const isReturning = redirect.has('state');
if (isReturning) {
  sessionStorage.removeItem(PENDING);
  history.replaceState(null, '', `/${pending.hash}`);
}

async function begin() {
  const { url, attempt } = await api.beginSignIn(session.asksForAccount());
  sessionStorage.setItem(PENDING, JSON.stringify({ attempt, hash: location.hash }));
  location.assign(url);
}

/** Returns the person's name and roles, once. */
async function finish() {
  if (!redirect.has('state')) return undefined;
  const form = redirect;
  redirect = new URLSearchParams();
  form.set('attempt', pending.attempt);
  // If no role trusts this account, the next attempt must be able to choose another.
  session.setAsksForAccount(true);
  return api.finishSignIn(form);
}

function Provider({ offer, onDone }) {
  const { value: person, error } = useRequest(finish);
  const assume = async ({ token }) => {
    await api.signIn(token);
    session.setAsksForAccount(false);
    onDone();
  };
  const [failure, setFailure] = useState();
  useEffect(() => { if (person?.roles.length === 1) assume(person.roles[0]).catch(setFailure); }, [person]);
  if (person?.roles.length > 1) {
    return html`
      <${Form} label="Choose a role" buttons=${['Continue']} action=${({ chosen }) => assume(person.roles[chosen.selectedIndex])}>
        <${Field} label=${`Role for ${person.name}`}><select name="chosen">${person.roles.map(({ role }) => html`<option>${role}</option>`)}</select><//>
      <//>`;
  }
  return html`
    ${(error ?? failure) && html`<p class="lost" role="alert">${errorMessage(error ?? failure)}</p>`}
    ${offer?.console && (new URL(offer.console).origin === location.origin
      ? html`<${Form} label="Single sign-on" buttons=${['Use single sign-on']} action=${begin} />`
      : html`<p>Single sign-on is at <a href=${offer.console}>${offer.console}</a>.</p>`)}`;
}

export function SignIn({ reason, onDone }) {
  const { value: offer } = useRequest(api.signInOffer);
  const isFirstVisit = reason.startsWith('A token is required');
  const action = async ({ token }) => {
    await api.signIn(token.value.trim());
    onDone();
  };
  return html`
    <main>
      <section aria-labelledby="sign-in">
        <h1 id="sign-in">Sign in</h1>
        <${Provider} ...${{ offer, onDone }} />
        <p>${!isFirstVisit ? reason : offer?.console ? 'You can also use a token.' : 'A token is required.'}</p>
        <p>Enter your token, or the RINGO_SECRET_KEY with which the node was started. <a href="/page/guide.html?operations/tokens" target="_blank">How to get a token</a></p>
        <${Form} label="Sign in" buttons=${['Sign in']} action=${action}>
          <${Field} label="Token"><input name="token" type="password" required autofocus autocomplete="off" /><//>
        <//>
      </section>
    </main>`;
}
