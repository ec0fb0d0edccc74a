// The page of a domain or table: its keys, a key's values, a put form, and its replicas.

import * as api from './api.js';
import { linkTo, replicasOf } from './domains.js';
import { bytes, count, counted, nameIn, nameOf, nodeName } from './format.js';
import { Check, Field, Form, usePoll, errorMessage } from './components.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { Value } from './value.js';

const KEYS = 100;
const VALUES = 100;
const CHUNKS = 10;

const newIdempotencyKey = () =>
  [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, '0')).join('');

/** A paginated list of the keys with the entered prefix. */
function Keys({ domain, chosen, changes }) {
  const [find, setFind] = useState('');
  const [{ items = [], isComplete = true, error }, setKeys] = useState({});
  const request = useRef(0);
  /** Appends the next page. Responses to superseded requests are ignored. */
  const load = (before) => {
    request.current += 1;
    const requestId = request.current;
    const show = (change) => request.current === requestId && setKeys(change);
    api.keys(domain, find, before.at(-1)?.path ?? '', KEYS).then(
      (page) => show({ ...page, items: [...before, ...page.items] }),
      (failure) => show((old) => ({ ...old, error: failure })));
  };
  useEffect(() => load([]), [domain.path, find, changes]);
  const open = (event) => {
    event.preventDefault();
    if (find) location.hash = linkTo(domain, api.encode(find));
  };
  return html`
    <div class="keys">
      <form class="find" onSubmit=${open}>
        <input type="search" aria-label="Key" placeholder="Key or prefix" autocomplete="off" spellcheck="false"
          value=${find} onInput=${(event) => setFind(event.currentTarget.value)} />
        <button>Open</button>
      </form>
      <ul>
        ${items.map(({ key, path }) => html`
          <li key=${path}><a href=${linkTo(domain, path)} aria-current=${path === chosen && 'true'}><bdi>${nameOf(key, path)}</bdi></a></li>`)}
      </ul>
      ${!isComplete && html`<button type="button" class="quiet" onClick=${() => load(items)}>More keys</button>`}
      <p role="status">${error ? errorMessage(error) : items.length === 0 && (find ? 'No keys match this prefix.' : 'No keys yet.')}</p>
    </div>`;
}

function Values({ domain, path, values }) {
  if (values.error) return html`<p role="status">${errorMessage(values.error)}</p>`;
  if (!values.items) return html`<p role="status">Loading …</p>`;
  return html`
    <p role="status">${values.items.length === 0 ? 'This key has no value.'
      : `${domain.table ? `Version ${values.items[0].version}` : counted(values.items.length, 'value')}${values.isComplete ? '' : ', and more that are not shown'}`}</p>
    ${values.warning && html`<p role="alert">Incomplete: ${values.warning}</p>`}
    <ol class="values">
      ${values.items.map((value, i) => html`<${Value} key=${value.id ?? value.version} ...${{ value, name: `${nameIn(path)}${i > 0 ? `-${i + 1}` : ''}` }}
        first=${i === 0 && `/mon/data/${domain.path}/${path}?single`} />`)}
    </ol>`;
}

/** Puts a value. For a table, sets or deletes a key on condition that its version has not changed. */
function Put({ domain, path, version, onDone }) {
  const pending = useRef({});
  /** Resubmitting the same value after a failure reuses the idempotency key. */
  const put = async (at, body) => {
    const what = `${at}\n${body instanceof File ? `${body.name} ${body.size} ${body.lastModified}` : body}`;
    const isNew = pending.current.what !== what;
    if (isNew) pending.current = { what, id: newIdempotencyKey() };
    await api.put(domain, at, body, pending.current.id, isNew);
    pending.current = {};
  };
  const action = async ({ key, value, file, encoded }, button) => {
    const at = key.dataset.path && key.dataset.shown === key.value ? key.dataset.path : api.pathOf(key.value, encoded.checked);
    const body = file.files[0] ?? value.value;
    const seen = at === path ? version : undefined;
    try {
      if (button === 'Delete') await api.remove(domain, at, seen || undefined);
      else await (domain.table ? api.set(domain, at, body, seen) : put(at, body));
    } finally {
      // Reload after a conflict too, to show the other writer's value.
      onDone();
    }
    return `${button === 'Delete' ? 'Deleted' : 'Stored'}: ${nameIn(at)}.`;
  };
  const name = path && nameIn(path);
  return html`
    <${Form} label="Put a value" buttons=${domain.table ? ['Set', 'Delete'] : ['Put']} action=${action}>
      <h4>${domain.table ? 'Set a key' : path ? 'Add a value' : 'Put a value'}</h4>
      <${Field} label="Key"><input name="key" required autocomplete="off" spellcheck="false"
        key=${path} defaultValue=${name ?? ''} data-path=${path} data-shown=${name} /><//>
      <${Field} label="Value"><textarea name="value" rows="3" spellcheck="false" /><//>
      <div class="fields">
        <${Field} label="or a file"><input name="file" type="file" /><//>
        <${Check} name="encoded" label="the key is percent-encoded" />
      </div>
    <//>`;
}

function roleOf(replica) {
  if (replica.owner) return 'owner';
  if (!replica.voter) return replica.assigned ? 'learner' : 'to be dropped';
  if (!replica.assigned) return 'moving away';
  return replica.behind > 0 ? `catching up: ${count(replica.behind)} behind` : 'in sync';
}

function ReplicaPage({ domain, first, last }) {
  const { value = [], error } = usePoll(() => api.replicasOf(domain.path, first, last), 5000);
  const ordered = [...value].sort((one, other) => other.chunk - one.chunk || other.owner - one.owner);
  const titles = [domain.table ? 'Partition' : 'Chunk', 'Node', 'State', 'Entries', 'Size', 'Log', 'Epoch'];
  return html`
    <p role="status">${error && (error.status === 404 ? 'These chunks have no replicas. They may have expired.' : errorMessage(error))}</p>
    <div class="scroll" tabindex="0" role="region" aria-label="Replicas">
      <table>
        <thead><tr>${titles.map((title) => html`<th scope="col">${title}</th>`)}</tr></thead>
        <tbody>${ordered.map((replica) => html`
          <tr key=${replica.id + replica.node}>
            <td title=${replica.id}>${replica.chunk}${replica.open ? '' : ', sealed'}</td><td title=${replica.node}>${nodeName(replica.node)}</td><td>${roleOf(replica)}</td>
            <td>${count(replica.num_entries)}</td><td>${bytes(replica.size)}</td><td>${count(replica.last)}</td><td>${replica.epoch}</td>
          </tr>`)}</tbody>
      </table>
    </div>`;
}

/** Pages through the chunks, starting with the newest. */
function Replicas({ domain }) {
  const newest = domain.chunks - 1;
  const [chosen, choose] = useState(Infinity);
  const last = Math.max(0, Math.min(chosen, newest));
  const first = Math.max(0, last - CHUNKS + 1);
  return html`
    ${domain.chunks > CHUNKS && html`
      <div class="find">
        <button type="button" class="quiet" disabled=${last === newest} onClick=${() => choose(last + CHUNKS)}>Later</button>
        <button type="button" class="quiet" disabled=${first === 0} onClick=${() => choose(first - 1)}>Earlier</button>
        <input type="number" min="0" max=${newest} aria-label="Go to number" placeholder=${`Go to 0 – ${newest}`}
          onChange=${({ currentTarget: { value } }) => choose(value === '' ? Infinity : Math.trunc(value))} />
      </div>`}
    <${ReplicaPage} key=${last} ...${{ domain, first, last }} />`;
}

export function Domain({ listed, path, health }) {
  // A long list of domains is refreshed too rarely for this page.
  const { value: domain = listed } = usePoll(() => api.domain(listed.path), 10000);
  const heading = useRef();
  const [changes, setChanges] = useState(0);
  const [values, setValues] = useState({});
  const [showsReplicas, setShowsReplicas] = useState(false);
  useEffect(() => heading.current.focus(), [path]);
  useEffect(() => {
    let isCurrent = true;
    if (path) {
      api.values(domain, path, VALUES).then((found) => isCurrent && setValues({ path, ...found }), (error) => isCurrent && setValues({ path, error }));
    }
    return () => { isCurrent = false; };
  }, [path, changes]);
  const known = values.path === path ? values : {};
  const version = known.items && (known.items[0]?.version ?? 0);
  const name = nameOf(domain.domain, domain.path);
  return html`
    <section aria-labelledby="domain" class="domain">
      <nav aria-label="Breadcrumb"><a href="#/">Domains and tables</a></nav>
      <h2 id="domain" tabindex="-1" ref=${heading}><bdi>${name}</bdi>${path && html` <span class="dim">/</span> <bdi>${nameIn(path)}</bdi>`}</h2>
      <p class="dim">${domain.table ? 'Table' : 'Domain'}${domain.size !== undefined && `, ${counted(domain.entries, domain.table ? 'key' : 'entry', domain.table ? 'keys' : 'entries')}, ${bytes(domain.size)}`},
        ${` replicas: ${replicasOf(domain, health)}`}</p>
      <div class="split">
        <${Keys} domain=${domain} chosen=${path} changes=${changes} />
        <div>
          ${path && html`<${Values} ...${{ domain, path, values: known }} />`}
          <${Put} ...${{ domain, path, version }} onDone=${() => setChanges((many) => many + 1)} />
        </div>
      </div>
      <details onToggle=${(event) => setShowsReplicas(event.currentTarget.open)}>
        <summary>Replica placement</summary>
        ${showsReplicas && html`<${Replicas} domain=${domain} />`}
      </details>
    </section>`;
}
