// The page of a domain or table: its keys, a key's values, a put form, and its replicas.

import * as api from './api.js';
import { linkTo, replicasOf } from './domains.js';
import { bytes, count, counted, nameIn, nameOf, nodeName } from './format.js';
import { Coding } from './coding.js';
import { Check, Field, Form, Lazy, usePoll, errorMessage } from './components.js';
import { Keys, folderOf } from './keys.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { DropZone, useFinishedUploads } from './upload.js';
import { TableValue, Versions } from './value.js';

const CHUNKS = 10;

const REPLACE = 'Replace';
const DELETE = 'Delete key permanently';

/** Puts a value. For a table, sets or deletes a key on condition that its version has not changed. */
function Put({ domain, folder, path, version, onDone }) {
  const pending = useRef({});
  /** Resubmitting the same value after a failure reuses the idempotency key. */
  const put = async (at, body) => {
    const what = `${at}\n${body instanceof File ? `${body.name} ${body.size} ${body.lastModified}` : body}`;
    const isNew = pending.current.what !== what;
    if (isNew) pending.current = { what, id: api.newIdempotencyKey() };
    await api.put(domain, at, body, pending.current.id, { isKeyUnused: isNew });
    pending.current = {};
  };
  const name = nameIn(path ?? folder);
  /** The prefilled key or folder keeps its bytes, which its display name may not have. */
  const pathOf = (text, isEncoded) => {
    const parent = nameIn(folder);
    if (text === name) return path ?? folder;
    return text.startsWith(parent) ? folder + api.pathOf(text.slice(parent.length), isEncoded) : api.pathOf(text, isEncoded);
  };
  const action = async ({ key, value, file, encoded }, button) => {
    const at = pathOf(key.value, encoded.checked);
    const body = file.files[0] ?? value.value;
    const seen = at === path ? version : undefined;
    try {
      if (button === DELETE) await api.remove(domain, at, seen || undefined);
      else await (domain.table ? api.set(domain, at, body, seen ?? 0) : put(at, body));
    } finally {
      // Reload after a conflict too, to show the other writer's value.
      onDone();
    }
    return `${button === DELETE ? 'Deleted' : 'Stored'}: ${nameIn(at)}.`;
  };
  return html`
    <${Form} label="Put a value" buttons=${domain.table ? [version ? REPLACE : 'Set', DELETE] : ['Put']} action=${action}
      dangerous=${[REPLACE, DELETE]} ask=${({ key }, button) => html`${button === DELETE ? 'Delete' : 'Overwrite'} the key <bdi>${key.value}</bdi>? Its value is lost, and cannot be restored.`}>
      <h4>${domain.table ? 'Set a key' : path ? 'Add a value' : 'Put a value'}</h4>
      <${Field} label="Key"><input name="key" required autocomplete="off" spellcheck="false"
        key=${path ?? folder} defaultValue=${name} /><//>
      <${Field} label="Value"><textarea name="value" rows="3" spellcheck="false" /><//>
      <div class="fields">
        <${Field} label="or a file"><input name="file" type="file" /><//>
        <${Check} name="encoded" label="the key is percent-encoded" />
      </div>
    <//>`;
}

function roleOf(replica) {
  if (replica.owner) return 'owner';
  if (!replica.in_sync) return replica.assigned ? 'out of sync' : 'to be dropped';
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
export function Replicas({ domain }) {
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

export function Domain({ domain, target, isFolder, health }) {
  const heading = useRef();
  const path = isFolder ? undefined : target;
  const folder = domain.table ? '' : folderOf(target ?? '');
  const [edits, setEdits] = useState(0);
  const changes = edits + useFinishedUploads();
  const onChange = () => setEdits((many) => many + 1);
  const [row, setRow] = useState({});
  useEffect(() => heading.current.focus(), [target, isFolder]);
  useEffect(() => {
    let isCurrent = true;
    if (path && domain.table) {
      api.tableValue(domain, path).then((found) => isCurrent && setRow({ path, ...found }), (error) => isCurrent && setRow({ path, error }));
    }
    return () => { isCurrent = false; };
  }, [path, changes]);
  const known = row.path === path ? row : {};
  const name = nameOf(domain.domain, domain.path);
  return html`
    <section aria-labelledby="domain" class="domain">
      <h2 id="domain" tabindex="-1" ref=${heading}><bdi>${name}</bdi>${target && html` <span class="dim">/</span> <bdi>${nameIn(target)}</bdi>`}</h2>
      <p class="dim">${domain.table ? 'Table' : 'Domain'}${domain.size !== undefined && `, ${counted(domain.entries, domain.table ? 'key' : 'entry', domain.table ? 'keys' : 'entries')}, ${bytes(domain.size)}`},
        ${` replicas: ${replicasOf(domain, health)}`}</p>
      <div class="split">
        <${Keys} key=${folder} chosen=${path} ...${{ domain, folder, changes }} />
        <div>
          ${path && (domain.table ? html`<${TableValue} ...${known} />` : html`<${Versions} key=${path} ...${{ domain, path, changes, onChange }} />`)}
          ${!domain.table && html`<${DropZone} ...${{ domain, folder }} />`}
          <${Put} ...${{ domain, folder, path }} version=${known.version} onDone=${onChange} />
        </div>
      </div>
      ${!domain.table && html`<${Lazy} summary="Erasure coding"><${Coding} key=${domain.path} domain=${domain} /><//>`}
      <${Lazy} summary="Replica placement"><${Replicas} domain=${domain} /><//>
    </section>`;
}
