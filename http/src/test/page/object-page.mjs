// A bucket's page says what the server will do, and offers only what the caller may do.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { answer, ask, bucketPage, finished } from './bucket-page.mjs';
import { Cluster, freePorts, until } from './cluster.mjs';
import { nightly } from './nightly.mjs';
import { DESK, cluster, isAccessible, newPage } from './support.mjs';

const controls = async (page) => (await page.locator('main section').getByRole('button').allTextContents()).map((text) => text.trim());

async function share(page, validity) {
  await page.getByLabel('Valid for').selectOption(validity);
  await page.getByRole('button', { name: 'Create link' }).click();
  const link = await page.locator('.copyable pre').textContent();
  const [, end] = /ends at ([\d-]+ [\d:]+)/.exec(await page.getByRole('dialog').textContent());
  return { link, end: new Date(end.replace(' ', 'T')).getTime() };
}

/** Returns no bytes for a directory, or for a file that the node has just removed. */
function bytesOf(file) {
  try {
    return readFileSync(file);
  } catch {
    return Buffer.alloc(0);
  }
}

test('the question before a deletion comes from the present versioning, and never from a failed request', async (t) => {
  const { page, put, text, setVersioning, visit } = await bucketPage(t, 'page-versioning');
  await put(['k'], 'only copy');
  await setVersioning('Enabled');
  await visit('k');
  await page.locator('.shown pre').waitFor();
  await setVersioning('Suspended');
  await ask(page, 'Delete', 'Versioning is suspended. What was written while it was off or suspended is lost.');
  await answer(page, 'Cancel');

  await setVersioning('Enabled');
  await ask(page, 'Delete', 'Nothing is lost');
  await setVersioning('Suspended');
  await page.getByRole('dialog').getByRole('button', { name: 'Delete, keep versions' }).click();
  await page.getByText('The versioning of the bucket has changed meanwhile.').waitFor();
  await answer(page, 'Cancel');

  await page.route(/\?versioning/, (route) => route.abort());
  await page.reload();
  await page.getByText('It is unknown whether this bucket keeps versions').waitFor();
  await ask(page, 'Delete', 'The node is not responding.');
  assert.deepEqual(await page.getByRole('dialog').getByRole('button').allTextContents(), ['Cancel']);
  assert.equal(await text('k'), 'only copy');
});

test('an upload asks before it replaces an object, if versioning was suspended meanwhile', async (t) => {
  const { page, put, text, setVersioning, visit } = await bucketPage(t, 'page-upload');
  await put(['k'], 'only copy');
  await setVersioning('Enabled');
  await visit();
  await page.getByRole('button', { name: 'Undo changes since' }).waitFor();
  await setVersioning('Suspended');
  await page.locator('input[type=file][multiple]').setInputFiles({ name: 'k', mimeType: 'text/plain', buffer: Buffer.from('new') });
  await page.getByText('An object has this name').waitFor();
  assert.equal(await text('k'), 'only copy');
});

test('deleted and overwritten content is erased from the disk', async (t) => {
  const { page, put, text, visit, directory } = await bucketPage(t, 'page-erase');
  const [overwritten, deleted] = [0, 1].map(() => randomBytes(24).toString('base64'));
  const isOnDisk = (content) => readdirSync(directory, { recursive: true }).some((file) => bytesOf(join(directory, file)).includes(content));
  const erase = async () => {
    await ask(page, 'Erase deleted content', 'Erase 1 deleted or overwritten version');
    await answer(page, 'Erase deleted content');
    await page.getByText('Erased 1 deleted version.').waitFor();
    await page.getByRole('list', { name: 'Deleted or overwritten content' }).waitFor({ state: 'detached' });
  };
  for (const content of [overwritten, deleted]) await put(['k'], content);
  assert.deepEqual([overwritten, deleted].map(isOnDisk), [true, true]);
  await visit('k');
  await page.getByRole('button', { name: 'Erase versions from all disks' }).click();
  await page.getByText('deleted or overwritten', { exact: true }).waitFor();
  await isAccessible(page, 'an erasure');
  await erase();
  assert.deepEqual([isOnDisk(overwritten), await text('k')], [false, deleted]);

  await ask(page, 'Delete', 'The content is lost');
  await answer(page, 'Delete permanently');
  await finished(page, 'Deleted 1 of 1 object in page-erase.');
  await page.getByRole('link', { name: 'page-erase' }).click();
  await page.getByPlaceholder('Name starts with').fill('k');
  await page.getByRole('link', { name: 'Look for deleted content' }).click();
  await page.getByRole('button', { name: 'Erase versions from all disks' }).click();
  await erase();
  assert.equal(isOnDisk(deleted), false);
});

test('a link says when it ends, and never serves other content', async (t) => {
  const { page, put, send, visit } = await bucketPage(t, 'page-share');
  await put(['k'], 'shared');
  await visit('k');
  await page.getByRole('button', { name: 'Share …' }).click();
  const { link, end } = await share(page, '7d');
  assert.ok(Math.abs(end - Date.now() - 7 * 86_400_000) < 120_000);
  assert.equal(await page.getByLabel('Valid for').inputValue(), '7d');
  assert.equal(await (await fetch(link)).text(), 'shared');
  await put(['k'], 'private');
  assert.equal((await fetch(link)).status, 404);
  await page.getByRole('button', { name: 'Create link' }).click();
  await page.getByRole('dialog').getByText('The object has been replaced meanwhile.').waitFor();
  assert.equal(await page.locator('.copyable').count(), 0);

  await visit('k', JSON.parse(await send('POST', '/mon/tokens/page-share?read=page-share&expires=2h')).token);
  await page.getByRole('button', { name: 'Share …' }).click();
  assert.ok((await share(page, '7d')).end <= Date.now() + 2 * 3_600_000);
  await page.getByText('when your token expires').waitFor();
});

nightly('behind TLS, a link works until the time that it names', async (t) => {
  const tls = join(cluster.directory, 'tls');
  mkdirSync(tls);
  execFileSync('openssl', ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '3650', '-subj', '/CN=test',
    '-keyout', 'ca.key', '-out', 'ca.crt'], { cwd: tls, stdio: 'ignore' });
  writeFileSync(join(tls, 'master-key'), 'k'.repeat(32));
  const node = await Cluster.start(1, ['--tls', tls, '--set', 'ringo.http.tokens=on',
    '--set', `ringo.http.s3.master-key-file=${join(tls, 'master-key')}`, '--s3-port', await freePorts(1)]);
  const { url } = node.nodes[0];
  const page = await newPage(t, { ...DESK, ignoreHTTPSErrors: true }, url);
  t.after(() => node.end());
  const admin = await node.token();
  for (const [target, data] of [['secure/'], ['secure/k', 'secret']]) {
    assert.ok((await page.request.put(`${url}/mon/s3/${target}`, { data, headers: { Authorization: `Bearer ${admin}`, 'Ringo-Command': 's3' } })).ok());
  }
  await page.addInitScript((secret) => sessionStorage.setItem('ringo-token', secret), admin);
  await page.goto(`${url}/#/secure/k`);
  await page.getByRole('button', { name: 'Share …' }).click();
  const { link } = await share(page, '1h');
  assert.match(link, /^https:/);
  assert.equal(await (await page.request.get(link)).text(), 'secret');

  await page.getByLabel('Valid for').evaluate((select) => select.add(new Option('2 seconds', '2s')));
  const brief = await share(page, '2s');
  await until('the link is refused', async () => (await page.request.get(brief.link)).status() === 403);
  assert.ok(Date.now() >= brief.end);
  assert.match(await (await page.request.get(brief.link)).text(), /expired/);
});

test('a reader and a standby are offered no writes, and a key for a prefix sees that prefix', async (t) => {
  const { page, put, send, keys, visit } = await bucketPage(t, 'page-rights', { versioning: 'Enabled' });
  for (const content of ['old', 'new']) await put(['app/k', 'other/k'], content);
  const token = async (name, rights) => JSON.parse(await send('POST', `/mon/tokens/page-${name}?${rights}`)).token;
  const reader = await token('reader', 'read=page-rights');
  await visit('', reader);
  await page.getByLabel('Select app/').check();
  assert.deepEqual(await controls(page), ['Select all in this folder', 'Select none', 'Download …']);
  await visit('app/k', reader);
  await page.locator('.shown pre').waitFor();
  assert.deepEqual(await controls(page), ['Download', 'Share …', 'Download', 'View', 'Download']);

  await visit('', await token('app', 'read=page-rights/app/*&write=page-rights/app/*'));
  await page.getByText('You may not list this folder.').waitFor();
  assert.deepEqual(await controls(page), []);
  await page.getByRole('link', { name: 'app/' }).click();
  await page.getByLabel('Select k').check();
  assert.ok(!(await controls(page)).includes('Delete all versions …'));
  await ask(page, 'Delete', 'You may not see whether this bucket keeps versions.');
  await answer(page, 'Delete');
  await finished(page, 'Deleted 1 of 1 object in page-rights.');
  assert.deepEqual(await keys(), ['other/k']);
  await page.getByLabel('Show deleted').check();
  await page.getByRole('row', { name: 'k deleted' }).getByLabel('Select k').check();
  await ask(page, 'Restore', 'Restore 1 object');
  await answer(page, 'Restore');
  await finished(page, 'Restored 1 of 1 object in page-rights.');
  assert.deepEqual(await keys(), ['app/k', 'other/k']);

  const { creation } = JSON.parse((await send('GET', '/mon/mirror')).split('\n').find((line) => line.includes('"page-rights"')));
  await send('POST', '/mon/mirror/page-standby/settings?creation=1', await send('GET', `/mon/mirror/page-rights/settings?creation=${creation}`));
  await visit('', undefined, 'page-standby');
  await page.locator('main section').getByText('standby', { exact: true }).waitFor();
  await page.getByText('No objects.').waitFor();
  assert.deepEqual(await controls(page), []);
  await send('DELETE', '/mon/data/page-standby');
});
