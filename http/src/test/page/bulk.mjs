// Work on many objects at once, and what a bucket's page says about it.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { answer, ask, bucketPage, finished } from './bucket-page.mjs';
import { until } from './cluster.mjs';
import { nightly } from './nightly.mjs';
import { HOSTILE, PHONE, cluster, fits, isAccessible } from './support.mjs';

const numbered = (prefix, many) => Array.from({ length: many }, (_, i) => `${prefix}${1000 + i}`);

test('folders and objects are counted, and deleted in batches', async (t) => {
  const { page, put, keys, visit } = await bucketPage(t, 'bulk-plain');
  const odd = ['a/\u0001<', 'a/\r\n', 'a/ &amp; ', `a/${HOSTILE[0]}`, 'a/..', 'a/'];
  await put([...numbered('a/x/', 100), ...odd, 'ab/kept', 'b/1', 'one', 'one.bak']);
  await visit();
  for (const name of ['a/', 'b/', 'one']) await page.getByLabel(`Select ${name}`, { exact: true }).check();
  await ask(page, 'Delete', /Delete 108 objects \(.*\)\? The content is lost/);
  await isAccessible(page, 'a question');
  await put(['b/written-after-the-count']);
  let requests = 0;
  page.on('request', (request) => { requests += Number(request.method() !== 'GET'); });
  await answer(page, 'Delete permanently');
  await finished(page, 'Deleted 108 of 108 objects in bulk-plain. Left alone: 1, written after the count.');
  assert.deepEqual(await keys(), ['ab/kept', 'b/written-after-the-count', 'one.bak']);
  assert.ok(requests < 15, `${requests} requests`);
});

test('what is written in the second of the count, or just before the request that deletes it, stays', async (t) => {
  const { page, s3, put, keys, visit } = await bucketPage(t, 'bulk-meanwhile');
  await put(['f/gone', 'f/plain', 'f/replaced', 'f/\u0001replaced']);
  await page.route(/prefix=f%2F/, async (route) =>
    route.fulfill({ body: (await (await route.fetch()).text()).replace(/(?<=<LastModified>)[^<]+/g, '2026-12-01T08:00:00.000Z') }));
  await visit();
  await page.getByLabel('Select f/').check();
  await ask(page, 'Delete', 'Delete 4 objects');
  await put(['f/new']);
  let written;
  await page.route(/bulk-meanwhile\/(\?delete|f%2F)/, async (route) => {
    await (written ??= Promise.all([put(['f/replaced', 'f/\u0001replaced'], 'new'), s3('DELETE', 'f/gone')]));
    await route.continue();
  });
  await answer(page, 'Delete permanently');
  await finished(page, 'Deleted 2 of 4 objects in bulk-meanwhile. Left alone: 3, written after the count.');
  assert.deepEqual(await keys(), ['f/\u0001replaced', 'f/new', 'f/replaced']);
});

test('what an import stores after the count stays, although its time is earlier', async (t) => {
  const { page, put, keys, visit } = await bucketPage(t, 'bulk-imported');
  await put(['f/counted', 'f/replaced']);
  let hasImported = false;
  await page.route(/prefix=f%2F/, async (route) => {
    const listed = await (await route.fetch()).text();
    const imported = /(?<=(imported|replaced)<\/Key>.*?<LastModified>)[^<]+/g;
    await route.fulfill({ body: hasImported ? listed.replace(imported, '2020-01-01T00:00:00.000Z') : listed });
  });
  await visit();
  await page.getByLabel('Select f/').check();
  await ask(page, 'Delete', 'Delete 2 objects');
  await put(['f/imported', 'f/replaced'], 'new');
  hasImported = true;
  await answer(page, 'Delete permanently');
  await page.getByRole('status').getByText('Deleted').and(page.locator(':not([data-state="busy"])')).waitFor();
  assert.deepEqual(await keys(), ['f/imported', 'f/replaced']);
  await finished(page, 'Deleted 1 of 2 objects in bulk-imported. Left alone: 2, written after the count.');
});

test('a canceled or failed deletion says how far it came', async (t) => {
  const { page, put, keys, visit } = await bucketPage(t, 'bulk-stopped');
  await put([...numbered('k', 1200), 'other']);
  await visit();
  await page.getByLabel('Find by the start of the name').fill('k');
  const deleteAll = async () => {
    await page.getByLabel('Select all shown').check();
    await page.getByRole('button', { name: 'Select all that match' }).click();
    await ask(page, 'Delete', 'Delete 1,200 objects');
  };
  await deleteAll();
  await page.route((url) => url.searchParams.has('marker'), () => {});
  await answer(page, 'Delete permanently');
  await page.getByRole('progressbar', { name: 'Progress' }).waitFor();
  await page.getByRole('button', { name: 'Cancel' }).click();
  await finished(page, 'Deleted 0 of 1,200 objects in bulk-stopped. Canceled.');
  await page.unrouteAll();
  assert.equal((await keys()).length, 1201);

  await deleteAll();
  await page.route((url) => url.search === '?delete', async (route) => {
    if (!route.request().postData().includes('k2199')) return route.continue();
    await page.getByText('Deleted 1,000 of').waitFor();
    return route.abort();
  });
  await answer(page, 'Delete permanently');
  await finished(page, 'Deleted 1,000 of 1,200 objects in bulk-stopped. Stopped: The node is not responding. The outcome for 200 is unknown.');
  assert.deepEqual(await keys(), [...numbered('k', 1200).slice(1000), 'other']);
});

test('a cancel between batches lets the one in flight finish, and starts no other', async (t) => {
  const { page, s3, keys, put, visit } = await bucketPage(t, 'bulk-between', { versioning: 'Enabled' });
  await put(['k', 'later']);
  for (const many of [1000, 5]) await s3('POST', '?delete', `<Delete>${'<Object><Key>k</Key></Object>'.repeat(many)}</Delete>`);
  await visit();
  await page.getByLabel('Show deleted').check();
  // The versions of one key do not keep the next out of sight.
  await page.getByRole('button', { name: 'Show more' }).click();
  await page.getByRole('link', { name: 'later' }).waitFor();
  await page.getByLabel('Select k', { exact: true }).check();
  await ask(page, 'Delete all versions', /Delete 1 version .* and 1,005 delete markers/);
  const inFlight = new Promise((resolve) => { page.route((url) => url.search === '?delete', resolve); });
  await answer(page, 'Delete all versions');
  const route = await inFlight;
  await page.getByRole('button', { name: 'Cancel' }).click();
  await route.continue();
  await finished(page, 'Removed 1,000 of 1,006 versions in bulk-between. Canceled.');
  assert.deepEqual([await keys(), (await s3('GET', '?versions')).match(/<DeleteMarker>/g).length], [['later'], 6]);
});

test('a key that a browser cannot address fails alone', async (t) => {
  const { page, put, visit } = await bucketPage(t, 'bulk-dots');
  await put(['a']);
  await page.route(/bulk-dots\/\?.*prefix=/, async (route) =>
    route.fulfill({ body: (await (await route.fetch()).text()).replace(/<Contents>.*<\/Contents>/s, (one) => one.replace('<Key>a<', '<Key>..<') + one) }));
  await visit();
  await page.getByLabel('Select all shown').check();
  await page.getByRole('button', { name: 'Select all in this folder' }).click();
  await ask(page, 'Download', 'Download 2 objects');
  await answer(page, 'Download');
  await finished(page, 'Packed 1 of 2 objects in bulk-dots. 1 failed.');
});

test('deleted folders, markers and versions are restored or removed, and a hold is reported', async (t) => {
  const { page, s3, put, keys, text, visit } = await bucketPage(t, 'bulk-versions', { headers: { 'x-amz-bucket-object-lock-enabled': 'true' } });
  await put(['f/a', 'f/b', 'f/sub/c'], 'first');
  await put(['f/a', 'f/b'], 'second');
  await s3('DELETE', 'f/a');
  await s3('DELETE', 'f/a');
  await visit();
  await page.getByLabel('Select f/').check();
  await ask(page, 'Delete', /Delete 2 objects .* Nothing is lost/);
  await answer(page, 'Delete, keep versions');
  await finished(page, 'Deleted 2 of 2 objects in bulk-versions.');
  await page.getByLabel('Show deleted').check();
  await page.getByLabel('Select f/').check();
  await ask(page, 'Restore', 'Restore 3 objects');
  await answer(page, 'Restore');
  await finished(page, 'Restored 3 of 3 objects in bulk-versions.');
  assert.deepEqual([await keys(), await text('f/a')], [['f/a', 'f/b', 'f/sub/c'], 'second']);

  await page.getByRole('link', { name: 'f/', exact: true }).click();
  await page.getByRole('link', { name: 'sub/' }).waitFor();
  await page.getByLabel('Show versions').check();
  for (const name of ['a', 'b']) await page.locator('tr.old').getByLabel(`Select ${name},`).check();
  await isAccessible(page, 'versions');
  await ask(page, 'Restore', /Restore 2 objects .* No content is lost/);
  await answer(page, 'Restore');
  await finished(page, 'Restored 2 of 2 objects in bulk-versions.');
  assert.deepEqual([await text('f/a'), await text('f/b')], ['first', 'first']);

  await s3('PUT', 'f/b?legal-hold', '<LegalHold><Status>ON</Status></LegalHold>');
  await s3('DELETE', 'f/a');
  await page.setViewportSize(PHONE.viewport);
  await page.getByLabel('Select sub/').check();
  await page.getByRole('button', { name: 'Select all in this folder' }).click();
  await fits(page);
  await ask(page, 'Delete all versions', /Delete 7 versions .* and 1 delete marker\? The content is lost/);
  await answer(page, 'Delete all versions');
  await page.getByRole('listitem').filter({ hasText: /^f\/b, version \w+: .*(hold|lock)/i }).waitFor();
  await fits(page);
  await finished(page, 'Removed 7 of 8 versions in bulk-versions. 1 failed.');
  assert.deepEqual(await keys(), ['f/b']);
});

test('a download is one archive whose names are safe, and one that is too large is refused', async (t) => {
  const { page, put, visit } = await bucketPage(t, 'bulk-zip');
  const names = { '../../up': '._/._/up', '/root': '_/root', 'C:\\x': 'C__x', 'File': 'File', 'file': 'file', 'file/in.txt': 'file/in.txt', 'nul.txt': '_nul.txt', 'grüße': 'grüße' };
  for (const key of Object.keys(names)) await put([`d/${key}`], key);
  await put(['d/empty/', 'd/gone'], '');
  await visit('d/');
  await page.getByLabel('Select all shown').check();
  await ask(page, 'Download', 'Download 10 objects');
  await page.route(/d%2Fgone\?/, (route) => route.fulfill({ status: 403, body: 'Access denied.' }));
  const [download] = await Promise.all([page.waitForEvent('download'), answer(page, 'Download')]);
  await page.getByText('d/gone: Access denied.').waitFor();
  await finished(page, 'Packed 9 of 10 objects in bulk-zip. 1 failed.');
  assert.equal(download.suggestedFilename(), 'd.zip');
  const unpack = 'import json, sys, zipfile; z = zipfile.ZipFile(sys.argv[1]); print(json.dumps([[z.read(n).decode(), n] for n in z.namelist()]))';
  const files = JSON.parse(execFileSync('python3', ['-c', unpack, await download.path()]));
  assert.deepEqual(Object.fromEntries(files.map(([content, name]) => [content, name.replace(/ \(\d\)/, '')])), { ...names, '': 'empty/' });
  assert.equal(new Set(files.map(([, name]) => name.split('/')[0].toLowerCase())).size, files.length);

  await page.getByLabel('Select File', { exact: true }).check();
  await page.route(/prefix=d%2FFile/, async (route) => route.fulfill({ body: (await (await route.fetch()).text()).replace(/<Size>\d+/, '<Size>1000000001') }));
  await ask(page, 'Download', 'The console downloads up to 10,000 objects and 1.0 GB at a time.');
  assert.deepEqual(await page.getByRole('dialog').getByRole('button').allTextContents(), ['Cancel']);
});

nightly('a folder is uploaded by a button, and the largest folder comes first', async (t) => {
  const { page, put, keys, visit } = await bucketPage(t, 'bulk-sizes', { versioning: 'Enabled' });
  const directory = join(cluster.directory, 'trip');
  mkdirSync(join(directory, 'day 1'), { recursive: true });
  for (const name of ['plan.txt', 'day 1/a.jpg']) writeFileSync(join(directory, name), 'x'.repeat(100));
  for (const size of [700, 100]) await put(['zoo/old/k'], 'x'.repeat(size));
  await put(['top']);
  await visit();
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), page.getByRole('button', { name: 'Upload folder' }).click()]);
  await chooser.setFiles(directory);
  await page.getByText('Stored 2 of 2 files.').waitFor();
  assert.deepEqual(await keys(), ['top', 'trip/day 1/a.jpg', 'trip/plan.txt', 'zoo/old/k']);
  await page.getByLabel('Show folder sizes').check();
  await page.getByText('1.0 kB in all').waitFor();
  assert.deepEqual((await page.locator('.sizes tbody tr').allInnerTexts()).map((row) => row.replace(/\s+/g, ' ').trim()),
    ['zoo/ 800 B 700 B 1', 'trip/ 200 B 0 B 2', 'Objects in this folder itself 1 B 0 B 1']);
  await isAccessible(page, 'folder sizes');
});

nightly('a file is uploaded in parts under a key that XML cannot express', async (t) => {
  const { page, keys, visit } = await bucketPage(t, 'bulk-parts');
  await visit('\u0001\uffff/');
  await page.locator('input[type=file][multiple]').setInputFiles({ name: 'large', mimeType: 'text/plain', buffer: Buffer.alloc(2 ** 24 + 1) });
  await page.getByRole('complementary', { name: 'Uploads' }).getByRole('button', { name: 'Close' }).waitFor();
  assert.deepEqual(await keys(), ['\u0001\uffff/large']);
});

nightly('Back keeps a search, and "Show deleted" stays on in other folders', async (t) => {
  const { page, s3, put, visit } = await bucketPage(t, 'bulk-view', { versioning: 'Enabled' });
  await put(['a&b #?/gone', 'xa&b']);
  await s3('DELETE', encodeURIComponent('a&b #?/gone'));
  await visit();
  const find = page.getByPlaceholder('Name starts with');
  await page.getByLabel('Show deleted').check();
  await find.fill('a&b #');
  await page.getByRole('link', { name: 'a&b #?/' }).click();
  await page.getByRole('row', { name: 'gone deleted' }).waitFor();
  assert.equal(await find.inputValue(), '');
  await page.goBack();
  await page.getByRole('table').getByRole('link', { name: 'a&b #?/' }).waitFor();
  assert.deepEqual([await find.inputValue(), await page.locator('.objects tbody tr').count()], ['a&b #', 1]);
  await page.goForward();
  await page.getByRole('row', { name: 'gone deleted' }).waitFor();
  await page.getByRole('link', { name: 'bulk-view' }).click();
  await page.getByRole('link', { name: 'xa&b' }).waitFor();
  assert.ok(await page.getByLabel('Show deleted').isChecked());
});

test('a folder is rolled back after the console has said what that will do', async (t) => {
  const { page, s3, put, keys, text, visit } = await bucketPage(t, 'bulk-rollback', { versioning: 'Enabled' });
  await put(['f/deleted', 'f/replaced', 'f/same', 'outside'], 'then');
  const then = new Date();
  await until('the next second begins', () => Math.floor(Date.now() / 1000) > Math.floor(then / 1000));
  await s3('DELETE', 'f/deleted');
  await put(['f/replaced', 'f/new', 'outside'], 'now');
  await visit('f/');
  await page.getByRole('button', { name: 'Undo changes since' }).click();
  await page.getByLabel(/^Time/).evaluate((input, value) => { input.value = value; }, then.toLocaleString('sv-SE').replace(' ', 'T'));
  await ask(page, 'Roll back', 'This restores 2 objects (8 B), and adds a delete marker to 1 object');
  await isAccessible(page, 'a rollback');
  assert.equal(await text('f/replaced'), 'now');
  await answer(page, 'Roll back');
  await finished(page, 'Rolled back 3 of 3 objects in bulk-rollback.');
  assert.deepEqual([await keys(), await text('f/replaced'), await text('outside')], [['f/deleted', 'f/replaced', 'f/same', 'outside'], 'then', 'now']);
  await ask(page, 'Roll back', /Nothing in .* has changed since/);
});
