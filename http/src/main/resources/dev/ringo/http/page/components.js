// Components and hooks shared by the sections of the console.

import { ApiError } from './api.js';
import { count } from './format.js';
import { html, useEffect, useRef, useState } from './preact.js';

const MAX_BACKOFF_MS = 30000;
const COPIED_MS = 2000;
const CANCEL = 'Cancel';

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

/** Says that the last poll of something has failed, so that what is shown is not taken for the present state. */
export const Outdated = ({ what, error }) => error && html`<p role="status">${what} not up to date: ${errorMessage(error)}</p>`;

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
 * @param dangerous the label of the button that exposes or destroys data, or a list of them
 * @param ask receives the fields and the label of a dangerous button, and returns the question that it asks first, or a promise of it
 * @param keepsFields whether the fields stay after the action, as they should in a form that edits a setting
 * @param onCancel is called for the button Cancel, instead of the action
 */
export function Form({ label, buttons, action, dangerous, ask, keepsFields, onCancel, children }) {
  const [status, setStatus] = useState({});
  const [asked, setAsked] = useState();
  const isDangerous = (button) => [dangerous].flat().includes(button);
  const submit = (event) => {
    event.preventDefault();
    const form = event.currentTarget;
    const button = event.submitter?.value ?? buttons[0];
    if (status.state === 'busy') return;
    if (button === CANCEL && onCancel) onCancel();
    else if (ask && isDangerous(button)) setAsked({ form, button });
    else run(form, button);
  };
  const run = async (form, button) => {
    setStatus({ state: 'busy', message: 'Working …' });
    try {
      setStatus({ state: 'done', message: await action(form.elements, button) });
      if (!keepsFields) form.reset();
    } catch (error) {
      const isKnown = error instanceof ApiError;
      setStatus({ state: 'failed', message: isKnown ? error.message : 'The node did not respond. The request may still have succeeded.' });
    }
  };
  const styleOf = (name, i) => (isDangerous(name) ? `danger ${ask ? 'quiet' : ''}` : (i > 0 && buttons[0] !== CANCEL) || name === CANCEL ? 'quiet' : '');
  return html`
    ${asked && html`
      <${Question} label=${asked.button} isDangerous read=${() => ask(asked.form.elements, asked.button)}
        action=${() => { run(asked.form, asked.button); }} onClose=${() => setAsked()}>${(question) => question}<//>`}
    <form aria-label=${label} onSubmit=${submit}>
      ${children}
      <div class="buttons">
        ${buttons.map((name, i) => html`
          <button key=${name} class=${styleOf(name, i)} value=${name} formnovalidate=${name === CANCEL} aria-disabled=${status.state === 'busy'}>${name}${ask && isDangerous(name) && ' …'}</button>`)}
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

/**
 * A modal form that reads the server's present state when it opens. Until that has arrived, it can only be cancelled.
 *
 * @param read receives a signal that aborts when the dialog closes, and returns the state
 * @param rereads whether to read the state again before the action, and to ask again if it has changed
 * @param button the label of the button that acts, or a function of the state. If there is none, nothing can be done
 * @param action receives the fields and the state. The dialog closes after it, unless it returns a message
 * @param children the content, or a function of the state that returns it
 */
function Dialog({ label, title, read, rereads, button = label, action, isDangerous, isCancelFirst, onClose, children }) {
  const dialog = useRef();
  const [closing] = useState(() => new AbortController());
  const [{ state, error, isRead }, setResult] = useState({ isRead: !read });
  const load = async () => {
    const present = await read(closing.signal);
    setResult({ state: present, isRead: true });
    return present;
  };
  useEffect(() => {
    dialog.current.showModal();
    if (read) load().catch((failure) => setResult({ error: failure }));
    return () => closing.abort();
  }, []);
  useEffect(() => { if (read && !isCancelFirst) dialog.current.querySelector('input, select, textarea')?.focus(); }, [isRead]);
  const given = (value) => (typeof value === 'function' ? value(state) : value);
  const acts = isRead && given(button);
  const answer = async (fields) => {
    const present = rereads && await load().catch((failure) => { throw new ApiError(`Nothing was done. ${errorMessage(failure)}`); });
    if (rereads && JSON.stringify(present) !== JSON.stringify(state)) throw new ApiError('This has changed meanwhile, so nothing was done. Read it again.');
    closing.signal.throwIfAborted();
    return (await action(fields, state)) || dialog.current?.close();
  };
  return html`
    <dialog ref=${dialog} aria-label=${label} onclose=${onClose}>
      <${Form} label=${label} buttons=${(isCancelFirst ? [CANCEL, acts] : [acts, CANCEL]).filter(Boolean)} dangerous=${isDangerous && acts}
        action=${answer} onCancel=${() => dialog.current.close()} keepsFields>
        ${title && html`<h3>${title}</h3>`}
        ${isRead ? given(children) : error ? html`<p class="lost" role="alert">${errorMessage(error)}</p>` : html`<p>Loading …</p>`}
      <//>
    </dialog>`;
}

/** Asks the question in its children. Cancel comes first, so that the Enter key does no harm. The action receives the state. */
const Question = ({ action, children, ...dialog }) => html`
  <${Dialog} ...${dialog} isCancelFirst action=${async (_, state) => { await action(state); }}>
    ${(state) => html`<div>${typeof children === 'function' ? children(state) : children}</div>`}<//>`;

/** Returns a component for a button that opens a dialog. The dialog receives its other properties. */
const opening = (Opened, usualKind) => function Opener({ kind = usualKind, ...dialog }) {
  const [isOpen, setOpen] = useState(false);
  return html`
    <button type="button" class=${`${kind} ${dialog.isDangerous ? 'danger' : ''}`} onClick=${() => setOpen(true)}>${dialog.label} …</button>
    ${isOpen && html`<${Opened} ...${dialog} onClose=${() => setOpen(false)} />`}`;
};

/** A button that asks the question in its children before it runs its action. See Question and Dialog. */
export const Confirm = opening(Question, 'link');

/** A button that opens a form with its children. See Dialog. */
export const Prompt = opening((dialog) => html`<${Dialog} title=${dialog.label} ...${dialog} />`, 'quiet');

/** A text, and a button that copies it. */
export function Copyable({ label, text }) {
  const [result, setResult] = useState();
  const shown = useRef();
  const copy = async () => {
    // Browsers offer the clipboard's API only over HTTPS and on localhost.
    getSelection().selectAllChildren(shown.current);
    const isCopied = await (navigator.clipboard?.writeText(text).then(() => true, () => false)) || document.execCommand('copy');
    setResult(isCopied ? 'Copied' : 'Press Ctrl-C');
    setTimeout(setResult, COPIED_MS);
  };
  return html`
    <div class="copyable"><pre ref=${shown}>${text}</pre><button type="button" class="quiet" aria-label=${result ?? `Copy ${label}`} onClick=${copy}>${result ?? 'Copy'}</button></div>`;
}
