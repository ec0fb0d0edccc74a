// A value with its time and size: a picture, JSON, text, or bytes.

import * as api from './api.js';
import { bytes, time } from './format.js';
import { wordsOf } from './parts.js';
import { html, useState } from './preact.js';

const SHOWN = 4000;
const SHOWN_BYTES = 256;

/** How pictures begin, in base64. */
const PICTURES = { png: /^iVBORw0KGgo/, jpeg: /^\/9j\//, gif: /^R0lGOD/, webp: /^UklG.{8}RUJQ/ };

const TOKEN = /"(?:[^"\\]|\\.)*"|[[\]{},:]|[^\s[\]{},:"]+/g;

/** Breaks as much of JSON into lines as can be shown, and leaves its numbers and names as they are written. */
function indented(json) {
  let depth = 0;
  const line = () => `\n${'  '.repeat(depth)}`;
  return json.match(TOKEN).slice(0, SHOWN + 1).reduce((text, token) => {
    if ('[{'.includes(token)) {
      depth += 1;
      return text + token + line();
    } else if (']}'.includes(token)) {
      depth -= 1;
      return text.trimEnd() + (/[[{]$/.test(text.trimEnd()) ? '' : line()) + token;
    }
    return text + (token === ',' ? token + line() : token === ':' ? ': ' : token);
  }, '');
}

function isJson(text) {
  try {
    return typeof JSON.parse(text) === 'object';
  } catch {
    return false;
  }
}

function hex(data) {
  const rows = [];
  for (let at = 0; at < Math.min(data.length, SHOWN_BYTES); at += 8) {
    const row = [...data.subarray(at, at + 8)];
    rows.push(`${row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ').padEnd(26)}${row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('')}`);
  }
  return rows.join('\n');
}

function textOf(data) {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(data);
    return /[\u0000-\u0008\u000e-\u001f]/.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** What is shown of a value, and whether that is all. */
function previewOf(base64, data) {
  const picture = Object.keys(PICTURES).find((type) => PICTURES[type].test(base64));
  if (picture) return { picture: `data:image/${picture};base64,${base64}` };
  const text = textOf(data);
  if (text === null) return { text: hex(data), isCut: data.length > SHOWN_BYTES };
  const whole = isJson(text) ? indented(text) : text;
  return { text: whole.slice(0, SHOWN), isCut: whole.length > SHOWN };
}

function download(data, name) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([data], { type: 'application/octet-stream' }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10000);
}

/** A link to a long value. With a token it is a button, as the browser sends none with a link. */
function Whole({ path, name }) {
  const [error, setError] = useState(null);
  const get = () => api.download(path).then((data) => download(data, name), setError);
  return api.isSignedIn()
    ? html`<button type="button" class="quiet" onClick=${get}>Download</button><span role="status">${error && wordsOf(error)}</span>`
    : html`<a href=${path} download=${name}>Download</a>`;
}

/**
 * One value.
 *
 * @param first where the gateway has the first value of a key, however long it is
 */
export function Value({ value, name, first }) {
  const isHere = value.value !== undefined;
  const data = isHere && Uint8Array.from(atob(value.value), (sign) => sign.charCodeAt(0));
  const { picture, text, isCut } = isHere ? previewOf(value.value, data) : {};
  return html`
    <li>
      <p>
        ${value.time && html`<time>${time(new Date(value.time * 1000))}</time> `}<span class="dim">${bytes(value.size)}${isCut && ', its beginning'}</span>
        ${isHere ? html`<button type="button" class="quiet" onClick=${() => download(data, name)}>Download</button>`
          : first ? html`<${Whole} path=${first} name=${name} />` : html`<span>is too long to be shown: <code>./ringo get</code> prints it</span>`}
      </p>
      ${picture && html`<img src=${picture} alt="The value is a picture" />`}
      ${text && html`<pre tabindex="0" aria-label="Value">${text}</pre>`}
    </li>`;
}
