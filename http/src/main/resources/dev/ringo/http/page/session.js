// The session of this tab. A loaded page serves only one session: every end of it loads the page again, so that no
// upload, draft, selection, running job or secret is left for whoever signs in next.

/** The sessionStorage keys of the token, and of the reason why the last session ended. They last as long as the tab. */
const TOKEN = 'ringo-token';
const ENDED = 'ringo-ended';

/** The localStorage key that is set while the identity provider may remember somebody else. It holds for all tabs. */
const ASKS_FOR_ACCOUNT = 'ringo-asks-for-account';

let own = sessionStorage.getItem(TOKEN);

/** @type {'waiting' | 'begun' | 'ended'} */
let phase = 'waiting';

/** Why the previous session of this tab ended, if that has loaded this page. */
export const whyEnded = sessionStorage.getItem(ENDED);
sessionStorage.removeItem(ENDED);

export const token = () => own;

/** @param {string} accepted */
export function keep(accepted) {
  own = accepted;
  sessionStorage.setItem(TOKEN, accepted);
}

/** Records that the page shows what a caller may see. While tokens are off, that needs no token. */
export function begin() {
  if (phase === 'waiting') phase = 'begun';
}

function discardPage() {
  phase = 'ended';
  own = null;
  // The node may not answer at once, and the URL names the last bucket and key.
  document.body.hidden = true;
  history.replaceState(null, '', '/');
  location.reload();
}

/** @param {string} reason is shown with the next sign-in */
export function end(reason) {
  if (phase === 'ended') return;
  sessionStorage.removeItem(TOKEN);
  sessionStorage.setItem(ENDED, reason);
  setAsksForAccount(true);
  discardPage();
}

/**
 * Ends the session, if there is one, because the gateway requires another token.
 *
 * @param {string} reason
 */
export function refused(reason) {
  if (phase === 'begun' || own) end(reason);
}

export const asksForAccount = () => localStorage.getItem(ASKS_FOR_ACCOUNT) !== null;

/** @param {boolean} asks */
export function setAsksForAccount(asks) {
  if (asks) localStorage.setItem(ASKS_FOR_ACCOUNT, '');
  else localStorage.removeItem(ASKS_FOR_ACCOUNT);
}

// Running work asks before the page is left, but must not keep an ended session's page open.
addEventListener('beforeunload', (event) => phase === 'ended' && event.stopImmediatePropagation(), { capture: true });

// Back can restore a page from memory, whose session may have ended in a later page of this tab.
addEventListener('pageshow', (event) => {
  if (event.persisted && own !== sessionStorage.getItem(TOKEN)) discardPage();
});
