// What a page shows, such as its search. It is the query of the URL's fragment, so Back, a reload and a link keep it.

import { useEffect, useState } from './preact.js';

/** @typedef {Record<string, string | undefined>} View */

/** @returns {View} */
const read = () => Object.fromEntries(new URLSearchParams(location.hash.replace(/^[^?]*/, '')));

/**
 * Adds a view to a link within the console. Empty values are left out.
 *
 * @param {string} link
 * @param {View} view
 */
export function withView(link, view) {
  const query = new URLSearchParams(Object.entries(view).flatMap(([name, value]) => (value ? [[name, value]] : [])));
  return String(query) ? `${link}?${query}` : link;
}

/**
 * Returns the view, and a function that changes some of its values without adding an entry to the history.
 *
 * @returns {[View, (change: View) => void]}
 */
export function useView() {
  const [, setHash] = useState(location.hash);
  useEffect(() => {
    const update = () => setHash(location.hash);
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return [read(), (change) => {
    history.replaceState(null, '', withView(location.hash.split('?')[0] || '#', { ...read(), ...change }));
    setHash(location.hash);
  }];
}
