// Formats numbers, times and names for display.

const INTEGER = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const UNITS = ['kB', 'MB', 'GB', 'TB', 'PB'];
const INVISIBLE = /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]/g;

export const count = (value) => INTEGER.format(value);

export const counted = (value, one, many = `${one}s`) => `${count(value)} ${value === 1 ? one : many}`;

/** Formats a number, with decimals only if it is small. */
export const short = (value) => (value >= 10 || value === 0 ? count(value) : value.toFixed(value >= 0.1 ? 1 : 2));

export function bytes(value) {
  if (value < 1000) return `${count(value)} B`;
  const power = Math.min(UNITS.length, Math.floor(Math.log10(value) / 3));
  return `${short(value / 1000 ** power)} ${UNITS[power - 1]}`;
}

export const millis = (value) => (value >= 1000 ? `${short(value / 1000)} s` : `${short(value)} ms`);

/** Formats a local time such as 2026-12-20 14:02:11, omitting the date if it is today. */
export function time(date) {
  const [day, clock] = date.toLocaleString('sv-SE').split(' ');
  return day === new Date().toLocaleDateString('sv-SE') ? clock : `${day} ${clock}`;
}

/** Formats a duration in its largest unit. */
export function span(seconds) {
  const [unit, size] = [['day', 86400], ['hour', 3600], ['minute', 60], ['second', 1]].find(([, one]) => seconds >= 1.5 * one) ?? ['second', 1];
  return counted(Math.max(1, Math.round(seconds / size)), unit);
}

/** Abbreviates a node name to the first digits of its id. Addresses are returned unchanged. */
export const nodeName = (name) => name.replace(/^ringo-(\w{8}).*/, '$1');

export const hostOf = (name) => (name.startsWith('ringo-') ? name.slice(name.indexOf('@') + 1) : '');

/** Replaces invisible and bidirectional control characters with their code points. */
export const visible = (text) =>
  text.replace(INVISIBLE, (char) => `[U+${char.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}]`);

/** The display name of a domain or key: percent-encoded if it is not valid UTF-8. */
export const nameOf = (text, path) => visible(text.includes('\ufffd') ? path : text);

/** The display name of a path segment. */
export function nameIn(path) {
  try {
    return nameOf(decodeURIComponent(path), path);
  } catch {
    return path;
  }
}

/** Splits a percent-encoded key into its folders and its file name. */
export const partsOf = (path) => path.split(/%2F/i);

export const fileName = (path) => nameIn(partsOf(path).findLast(Boolean) ?? 'value');
