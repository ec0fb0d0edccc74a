// Displays a value with its time and size, as an image, JSON, text or a hex dump.

import * as api from './api.js';
import { bytes, time } from './format.js';
import { errorMessage } from './components.js';
import { html, useState } from './preact.js';

const MAX_PREVIEW_CHARS = 4000;
const MAX_PREVIEW_BYTES = 256;

/** Magic numbers of image formats, in base64. */
const IMAGE_TYPES = { png: /^iVBORw0KGgo/, jpeg: /^\/9j\//, gif: /^R0lGOD/, webp: /^UklG.{8}RUJQ/ };

const TOKEN = /"(?:[^"\\]|\\.)*"|[[\]{},:]|[^\s[\]{},:"]+/g;

/** Pretty-prints the displayed part of a JSON text, preserving its numbers and strings verbatim. */
function indented(json) {
  let depth = 0;
  const line = () => `\n${'  '.repeat(depth)}`;
  return json.match(TOKEN).slice(0, MAX_PREVIEW_CHARS + 1).reduce((text, token) => {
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
  for (let at = 0; at < Math.min(data.length, MAX_PREVIEW_BYTES); at += 8) {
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

/** Returns the preview of a value and whether it is truncated. */
function previewOf(base64, data) {
  const image = Object.keys(IMAGE_TYPES).find((type) => IMAGE_TYPES[type].test(base64));
  if (image) return { image: `data:image/${image};base64,${base64}` };
  const text = textOf(data);
  if (text === null) return { text: hex(data), isTruncated: data.length > MAX_PREVIEW_BYTES };
  const formatted = isJson(text) ? indented(text) : text;
  return { text: formatted.slice(0, MAX_PREVIEW_CHARS), isTruncated: formatted.length > MAX_PREVIEW_CHARS };
}

function download(data, name) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([data], { type: 'application/octet-stream' }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10000);
}

/** A download link for a large value. With a token it is a button, because a link cannot send the token. */
function DownloadLink({ path, name }) {
  const [error, setError] = useState(null);
  const get = () => api.download(path).then((data) => download(data, name), setError);
  return api.isSignedIn()
    ? html`<button type="button" class="quiet" onClick=${get}>Download</button><span role="status">${error && errorMessage(error)}</span>`
    : html`<a href=${path} download=${name}>Download</a>`;
}

/**
 * One value.
 *
 * @param first the download URL, if this is the key's first value
 */
export function Value({ value, name, first }) {
  const isLoaded = value.value !== undefined;
  const data = isLoaded && Uint8Array.from(atob(value.value), (char) => char.charCodeAt(0));
  const { image, text, isTruncated } = isLoaded ? previewOf(value.value, data) : {};
  return html`
    <li>
      <p>
        ${value.time && html`<time>${time(new Date(value.time * 1000))}</time> `}<span class="dim">${bytes(value.size)}${isTruncated && ', preview truncated'}</span>
        ${isLoaded ? html`<button type="button" class="quiet" onClick=${() => download(data, name)}>Download</button>`
          : first ? html`<${DownloadLink} path=${first} name=${name} />` : html`<span>too large to display: use <code>./ringo get</code></span>`}
      </p>
      ${image && html`<img src=${image} alt="Image preview of the value" />`}
      ${text && html`<pre tabindex="0" aria-label="Value">${text}</pre>`}
    </li>`;
}
