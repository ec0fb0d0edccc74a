// Components and hooks shared by the sections of the console.

import { ApiError } from './api.js';
import { count } from './format.js';
import { html, useEffect, useRef, useState } from './preact.js';

const MAX_BACKOFF_MS = 30000;

/**
 * Polls a request. Pauses while the page is hidden, and backs off exponentially on errors.
 *
 * @param intervalMs delay between a response and the next request, or a function of the response that returns it
 * @return the last response and its time, any error since then, and a function that refreshes immediately
 */
export function usePoll(request, intervalMs) {
  const [state, setState] = useState({});
  const refresh = useRef();
  useEffect(() => {
    let timer;
    let failures = 0;
    let newest = 0;
    let latest;
    const run = async () => {
      clearTimeout(timer);
      if (document.hidden) return;
      newest += 1;
      const requestId = newest;
      try {
        const value = await request();
        if (requestId !== newest) return;
        failures = 0;
        latest = value;
        setState({ value, at: new Date() });
      } catch (error) {
        if (requestId !== newest) return;
        failures += 1;
        setState(({ value, at }) => ({ value, at, error }));
      }
      const delay = typeof intervalMs === 'function' ? intervalMs(latest) : intervalMs;
      timer = setTimeout(run, failures === 0 ? delay : Math.min(MAX_BACKOFF_MS, delay * 2 ** (failures - 1)));
    };
    refresh.current = run;
    document.addEventListener('visibilitychange', run);
    run();
    return () => {
      newest = Infinity;
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', run);
    };
  }, []);
  return { ...state, refresh: () => refresh.current() };
}

/** Returns the message to display for a failed request. */
export const errorMessage = (error) => (error instanceof ApiError ? error.message : 'The node is not responding.');

/** Shows the first items of a long list, and more at the press of a button. */
export function useMore(items, first) {
  const [limit, setLimit] = useState(first);
  const button = items.length > limit && html`
    <button type="button" class="quiet" onClick=${() => setLimit(limit * 5)}>Show more of ${count(items.length)}</button>`;
  return [items.slice(0, limit), button];
}

/** A progress bar; `share` is between 0 and 1. */
export const Bar = ({ share }) => html`
  <span class="bar" data-full=${share > 0.9}><span style=${{ width: `${100 * Math.min(1, Math.max(0, share))}%` }} /></span>`;

export const Field = ({ label, children }) => html`<label class="field"><span>${label}</span>${children}</label>`;

export const Check = ({ label, name }) => html`<label class="check"><input type="checkbox" name=${name} /> ${label}</label>`;

/**
 * A form that submits without navigating and displays the result.
 *
 * @param buttons the button labels, the default first
 * @param action receives the fields and the label of the pressed button, and returns the message to display
 */
export function Form({ label, buttons, action, children }) {
  const [status, setStatus] = useState({});
  const submit = async (event) => {
    event.preventDefault();
    if (status.state === 'busy') return;
    const form = event.currentTarget;
    const button = event.submitter?.value ?? buttons[0];
    setStatus({ state: 'busy', message: 'Working …' });
    try {
      setStatus({ state: 'done', message: await action(form.elements, button) });
      form.reset();
    } catch (error) {
      const isKnown = error instanceof ApiError;
      setStatus({ state: 'failed', message: isKnown ? error.message : 'The node did not respond. The request may still have succeeded.' });
    }
  };
  return html`
    <form aria-label=${label} onSubmit=${submit}>
      ${children}
      <div class="buttons">
        ${buttons.map((name, i) => html`<button class=${i > 0 && 'quiet'} value=${name} aria-disabled=${status.state === 'busy'}>${name}</button>`)}
        <span role="status" data-state=${status.state}>${status.message}</span>
      </div>
    </form>`;
}

/** Sends a request, and again whenever one of its inputs changes. Returns its `value` or its `error`. */
export function useRequest(request, inputs = []) {
  const [state, setState] = useState({});
  useEffect(() => {
    let isCurrent = true;
    request().then((value) => ({ value }), (error) => ({ error })).then((result) => isCurrent && setState(result));
    return () => { isCurrent = false; };
  }, inputs);
  return state;
}

/** A disclosure whose content exists only while it is open. */
export function Lazy({ summary, isOpen = false, children }) {
  const [open, setOpen] = useState(isOpen);
  return html`<details open=${open} onToggle=${(event) => setOpen(event.currentTarget.open)}><summary>${summary}</summary>${open && children}</details>`;
}

/** A button that asks the question in its children before it runs its action. */
export function Confirm({ label, action, children }) {
  const [asks, setAsks] = useState(false);
  const dialog = useRef();
  useEffect(() => dialog.current?.showModal(), [asks]);
  const answer = async (_, button) => {
    if (button === label) await action();
    dialog.current?.close();
  };
  return html`
    <button type="button" class="link" onClick=${() => setAsks(true)}>${label} …</button>
    ${asks && html`
      <dialog ref=${dialog} aria-label=${label} onclose=${() => setAsks(false)}>
        <${Form} label=${label} buttons=${['Cancel', label]} action=${answer}><div>${children}</div><//>
      </dialog>`}`;
}
