// Describes a bucket's lifecycle and CORS rules in sentences.

import { textOf } from './api.js';
import { counted, visible } from './format.js';

/** @type {(rule: Element, selector: string) => string[]} */
const textsOf = (rule, selector) => [...rule.querySelectorAll(selector)].map((one) => visible(one.textContent ?? ''));

/** @param {Element} rule */
function scopeOf(rule) {
  const prefix = textOf(rule, 'Prefix');
  const conditions = [
    ...[...rule.querySelectorAll('Tag')].map((tag) => `tagged ${textsOf(tag, 'Key, Value').join(' = ')}`),
    ...textsOf(rule, 'ObjectSizeGreaterThan').map((size) => `larger than ${counted(Number(size), 'byte')}`),
    ...textsOf(rule, 'ObjectSizeLessThan').map((size) => `smaller than ${counted(Number(size), 'byte')}`),
  ];
  const place = prefix ? `under “${visible(prefix)}”` : 'in the whole bucket';
  return conditions.length > 0 ? `${place}, if ${conditions.join(' and ')},` : place;
}

/**
 * Returns one sentence for each action of a lifecycle rule.
 *
 * @param {Element} rule
 */
export function describeLifecycle(rule) {
  const scope = scopeOf(rule);
  /** @type {(name: string, unit?: string) => string | undefined} */
  const amount = (name, unit = 'day') => textsOf(rule, name).map((text) => counted(Number(text), unit))[0];
  const [age, oldAge, uploadAge] = [amount('Days'), amount('NoncurrentDays'), amount('DaysAfterInitiation')];
  const kept = amount('NewerNoncurrentVersions', 'old version');
  const date = textOf(rule, 'Date')?.slice(0, 10);
  const except = kept ? `, but keep the newest ${kept} of each object` : '';
  const actions = [
    age && `Delete objects ${scope} ${age} after they were stored.`,
    date && `Delete all objects ${scope} from ${date} (UTC) on.`,
    (oldAge || kept) && `Delete old versions ${scope}${oldAge ? ` ${oldAge} after they were replaced` : ''}${except}.`,
    textOf(rule, 'ExpiredObjectDeleteMarker') === 'true' && `Remove delete markers ${scope} that have no version left.`,
    uploadAge && `Abort incomplete uploads ${scope} ${uploadAge} after they began.`,
  ].filter(Boolean);
  return `${textOf(rule, 'Status') === 'Disabled' ? 'Disabled: ' : ''}${actions.join(' ') || `Delete nothing ${scope}.`}`;
}

/** @param {Element} rule */
export function describeCors(rule) {
  const headers = textsOf(rule, 'AllowedHeader');
  const limit = headers.includes('*') ? '' : `, with ${headers.length > 0 ? `the headers ${headers.join(', ')}` : 'no headers of their own'}`;
  return `Pages from ${textsOf(rule, 'AllowedOrigin').join(', ')} may send ${textsOf(rule, 'AllowedMethod').join(', ')}${limit}.`;
}
