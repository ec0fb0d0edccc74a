// The erasure coding of a bucket or domain: its setting, and how far the conversion has come.

import * as api from './api.js';
import { Field, Form, Outdated, errorMessage, usePoll } from './components.js';
import { bytes, counted } from './format.js';
import { html } from './preact.js';
import { may } from './rights.js';

const POLL_MS = 2000;
const CODES = ['4+2', '3+2', 'off'];

export function Coding({ domain }) {
  const { value: coding, error, refresh } = usePoll(() => api.coding(domain.path), POLL_MS);
  if (!coding) return html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`;
  const save = async ({ code, days }) => {
    await api.setCoding(domain.path, code.value, days.value);
    refresh();
    return 'Saved.';
  };
  const isOn = coding.code !== 'off';
  // A delay that is no whole number of days leaves the field empty, so that it is not replaced unnoticed.
  const presentDays = isOn ? /^(\d+)d$/.exec(coding.after)?.[1] : '7';
  return html`
    <${Outdated} what="This is" error=${error} />
    <p>
      ${isOn ? `${coding.code}, for chunks older than ${coding.after}.` : 'Off.'}
      ${coding['coded-bytes'] > 0 && ` ${bytes(coding['coded-bytes'])} are coded, which saves ${bytes(coding['saved-bytes'])} on the disks.`}
      ${coding.shortage && html` <strong>${coding.shortage}.</strong>`}
    </p>
    <ul>${(coding.chunks ?? []).map(({ status, count, description }) => html`<li key=${status}>${counted(count, 'chunk')}: ${description}</li>`)}</ul>
    ${may('store', domain) && html`
      <${Form} label="Erasure coding" buttons=${['Set coding']} action=${save} dangerous="Set coding" keepsFields
        ask=${({ code }) => `Set the coding to ${code.value}? Chunks that have been converted stay so.`}>
        <${Field} label="Code"><select name="code">${[...new Set([isOn ? coding.code : CODES[0], ...CODES])].map((code) => html`<option key=${code} value=${code}>${code}</option>`)}</select><//>
        <${Field} label="After days"><input name="days" type="number" min="1" defaultValue=${presentDays} required /><//>
        <p class="dim">A conversion cannot be undone.</p>
      <//>`}`;
}
