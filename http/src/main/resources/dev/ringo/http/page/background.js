// Work that belongs to the tab, so that it continues while the user browses: uploads, and work on many objects.

import { useEffect, useState } from './preact.js';

const changes = new EventTarget();
let finishedRuns = 0;

/** Tells the pages that some work has made progress. */
export const notify = () => changes.dispatchEvent(new Event('change'));

/**
 * Renders again when the result of `select` changes.
 *
 * @template T
 * @param {() => T} select
 * @returns {T}
 */
export function useProgress(select) {
  const [value, setValue] = useState(select);
  useEffect(() => {
    const update = () => setValue(select());
    update();
    changes.addEventListener('change', update);
    return () => changes.removeEventListener('change', update);
  }, []);
  return value;
}

/** Returns a number that grows whenever some work has ended. */
export const useFinishedWork = () => useProgress(() => finishedRuns);

/**
 * Runs some work. Until it ends, the browser asks before it closes the tab.
 *
 * @param {() => Promise<void>} work
 */
export async function inBackground(work) {
  const guard = (/** @type {Event} */ event) => event.preventDefault();
  addEventListener('beforeunload', guard);
  try {
    await work();
  } finally {
    removeEventListener('beforeunload', guard);
    finishedRuns += 1;
    notify();
  }
}
