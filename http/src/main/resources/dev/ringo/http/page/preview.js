// Previews a value as an image, audio, video, PDF, JSON, text or a hex dump.
//
// Values and their types are untrusted. A blob: URL has the console's origin and lacks the gateway's sandbox, so it
// only gets a type that cannot run script there. SVG gets a data: URL, whose origin is opaque. HTML is shown as source.

import { ApiError } from './api.js';
import { html, useEffect, useState } from './preact.js';

const MAX_PREVIEW_CHARS = 4000;
const MAX_PREVIEW_BYTES = 256;
const HEAD_BYTES = 4 * 2 ** 20;
const MAX_MEDIA_BYTES = 128 * 2 ** 20;

const SVG = 'image/svg+xml';
const PDF = 'application/pdf';

/** The types that are safe in a blob: URL. None has a "+", because browsers may treat any +xml type as a document. */
const PASSIVE_TYPES = /^(image\/(a?png|jpeg|gif|webp|avif|bmp|x-icon|vnd\.microsoft\.icon)|(audio|video)\/[a-z0-9.-]+|application\/pdf)$/;

const MAGIC_NUMBERS = {
  'image/png': /^\x89PNG\r\n/, 'image/jpeg': /^\xff\xd8\xff/, 'image/gif': /^GIF8[79]a/, 'image/webp': /^RIFF.{4}WEBP/s, [PDF]: /^%PDF-/,
};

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

/** Decodes a text, or returns null for binary data. A partial text may end within a character. */
function textOf(data, type, isPartial) {
  try {
    const charset = /;\s*charset="?([\w-]+)/i.exec(type)?.[1] ?? 'utf-8';
    const text = new TextDecoder(charset, { fatal: true }).decode(data, { stream: isPartial });
    return /[\u0000-\u0008\u000e-\u001f]/.test(text) ? null : text;
  } catch {
    return null;
  }
}

function textPreview(data, type, isPartial) {
  const text = textOf(data, type, isPartial);
  if (text === null) return { text: hex(data), isTruncated: data.length > MAX_PREVIEW_BYTES };
  const formatted = isJson(text) ? indented(text) : text;
  return { text: formatted.slice(0, MAX_PREVIEW_CHARS), isTruncated: isPartial || formatted.length > MAX_PREVIEW_CHARS };
}

/** Returns the stored type if it can be displayed as media, or else the type that the first bytes reveal, if any. */
function mediaTypeOf(data, type) {
  const essence = type.split(';')[0].trim().toLowerCase();
  if (essence === SVG || PASSIVE_TYPES.test(essence)) return essence;
  const start = String.fromCharCode(...data.subarray(0, 12));
  return Object.keys(MAGIC_NUMBERS).find((known) => MAGIC_NUMBERS[known].test(start));
}

const dataUrlOf = (blob) => new Promise((resolve, reject) => {
  const reader = new FileReader();
  reader.onload = () => resolve(reader.result);
  reader.onerror = () => reject(reader.error);
  reader.readAsDataURL(blob);
});

/** Loads a preview. Its URL is valid until the signal aborts. */
async function load(read, type, signal) {
  const head = await read(HEAD_BYTES + 1, signal);
  const isPartial = head.size > HEAD_BYTES;
  const data = new Uint8Array(await head.arrayBuffer());
  const fallback = textPreview(data, type, isPartial);
  const mediaType = mediaTypeOf(data, type);
  if (!mediaType) return fallback;
  if (mediaType === PDF && navigator.pdfViewerEnabled === false) return { note: 'This browser has no PDF viewer. Download the file.' };
  const blob = new Blob([isPartial ? await read(MAX_MEDIA_BYTES + 1, signal) : head], { type: mediaType });
  if (blob.size > MAX_MEDIA_BYTES) return { note: 'The file is too large for a preview. Download it.' };
  if (mediaType === SVG) return { fallback, mediaType, url: await dataUrlOf(blob) };
  signal.throwIfAborted();
  const url = URL.createObjectURL(blob);
  signal.addEventListener('abort', () => URL.revokeObjectURL(url));
  return { fallback, mediaType, url };
}

function Media({ mediaType, url, onError }) {
  if (mediaType === PDF) return html`<iframe src=${`${url}#navpanes=0&view=FitH`} title="PDF preview of the value" />`;
  const [kind] = mediaType.split('/');
  return kind === 'image' ? html`<img src=${url} alt="Image preview of the value" onError=${onError} />`
    : html`<${kind} src=${url} controls preload="metadata" aria-label="Preview of the value" onError=${onError} />`;
}

/**
 * The preview of one immutable value.
 *
 * @param read receives a maximum length in bytes and an abort signal, and returns the start of the value as a Blob
 */
export function Preview({ read, type = '' }) {
  const [{ note, text, isTruncated, fallback, mediaType, url }, setPreview] = useState({ note: 'Loading …' });
  useEffect(() => {
    const abort = new AbortController();
    load(read, type, abort.signal).then(setPreview,
      (error) => setPreview({ note: error instanceof ApiError ? error.message : 'The value could not be loaded or decoded.' }));
    return () => abort.abort();
  }, []);
  const onError = () => setPreview({ ...fallback, note: `This browser cannot display the value as ${mediaType}.` });
  return html`
    ${note && html`<p class="dim">${note}</p>`}
    ${url && html`<${Media} ...${{ mediaType, url, onError }} />`}
    ${text && html`<pre tabindex="0" aria-label="Value">${text}</pre>`}
    ${isTruncated && html`<p class="dim">The preview is truncated.</p>`}`;
}
