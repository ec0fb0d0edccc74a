// The page of a domain or table: its keys, a key's values, a put form, and its replicas.

import * as api from './api.js';
import { useFinishedWork } from './background.js';
import { replicasOf } from './domains.js';
import { bytes, count, counted, nameIn, nameOf, nodeName } from './format.js';
import { Coding } from './coding.js';
import { Lazy, usePoll, useRequest, errorMessage } from './components.js';
import { Keys, folderOf } from './keys.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { Put } from './put.js';
import { isStandby, may } from './rights.js';
import { DefaultTtl, TableKey } from './table.js';
import { DropZone } from './upload.js';
import { Versions } from './value.js';

const CHUNKS = 10;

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

function Compression({ domain }) {
  const { value, error } = useRequest(async () => (await api.send(`/mon/compression/${domain.path}`, {}, api.READ_TIMEOUT_MS)).json());
  if (!value) return html`<p role="status">${error ? errorMessage(error) : 'Loading …'}</p>`;
  return html`
    <p>Compression is ${value.compression}.${value['stored-bytes'] > 0 && ` All replicas together take ${bytes(value['stored-bytes'])} on the disks.`}</p>
    <ul>${(value.replicas ?? []).map(({ status, count: many, description }) => html`<li key=${status}>${counted(many, 'replica')}: ${description}</li>`)}</ul>`;
}

/** How the cluster stores a bucket, domain or table. */
export const Storage = ({ domain }) => html`
  ${!domain.table && html`
    <${Lazy} summary="Compression"><${Compression} domain=${domain} /><//>
    <${Lazy} summary="Erasure coding"><${Coding} domain=${domain} /><//>`}
  <${Lazy} summary="Replica placement"><${Replicas} domain=${domain} /><//>`;

export function Domain({ domain, target, isFolder, health, onEdit }) {
  const heading = useRef();
  const path = isFolder ? undefined : target;
  const folder = domain.table ? '' : folderOf(target ?? '');
  const [edits, setEdits] = useState(0);
  const changes = edits + useFinishedWork();
  const onChange = () => {
    setEdits((many) => many + 1);
    onEdit();
  };
  useEffect(() => heading.current.focus(), [target, isFolder]);
  const mayRead = may('read', domain);
  const name = nameOf(domain.domain, domain.path);
  return html`
    <section aria-labelledby="domain" class="domain">
      <h2 id="domain" tabindex="-1" ref=${heading}><bdi>${name}</bdi>${target && html` <span class="dim">/</span> <bdi>${nameIn(target)}</bdi>`}</h2>
      <p class="dim">${domain.table ? 'Table' : 'Domain'}${domain.size !== undefined && `, ${counted(domain.entries, domain.table ? 'key' : 'entry', domain.table ? 'keys' : 'entries')}, ${bytes(domain.size)}`},
        ${` replicas: ${replicasOf(domain, health)}`}${isStandby(domain) && '. This is a standby: only its mirror writes to it.'}</p>
      <div class="split">
        ${mayRead ? html`<${Keys} key=${folder} chosen=${path} ...${{ domain, folder, changes }} />` : html`<p>You may not read its keys.</p>`}
        <div key=${`${folder} ${path}`}>
          ${domain.table ? html`<${TableKey} table=${domain} ...${{ path, changes, onChange }} />` : html`
            ${path && mayRead && html`<${Versions} ...${{ domain, path, changes, onChange }} />`}
            ${may('add', domain) && html`<${DropZone} ...${{ domain, folder }} /><${Put} ...${{ domain, folder, path, onChange }} />`}`}
        </div>
      </div>
      ${mayRead && html`${domain.table && html`<${DefaultTtl} table=${domain} />`}<${Storage} domain=${domain} />`}
    </section>`;
}
