// Folders, versions, uploads and previews, on a node that requires tokens.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { until } from './cluster.mjs';
import { nightly } from './nightly.mjs';
import { DESK, HOSTILE, PHONE, PICTURE, browser, fits, isAccessible, newPage, nodeWithTokens } from './support.mjs';

const button = (parent, name) => parent.getByRole('button', { name, exact: true });
const link = (page, name) => page.getByRole('link', { name, exact: true });
const widthOf = (picture) => picture.evaluate((element) => element.decode().then(() => element.naturalWidth));

/** Waits until the matching elements have these texts. */
const shows = (page, selector, texts) =>
  until(`${selector} shows ${texts}`, async () => JSON.stringify(await page.locator(selector).allTextContents()) === JSON.stringify(texts));

async function download(page, row) {
  const [file] = await Promise.all([page.waitForEvent('download'), button(row, 'Download').click()]);
  return [file.suggestedFilename(), readFileSync(await file.path())];
}

/** Creates a domain, and opens the console with a token that has the given permission for it. */
async function setUp(t, domain, permission = 'admin', options = DESK) {
  const { url, admin } = await nodeWithTokens();
  const ask = async (method, path, body, headers) => {
    const reply = await fetch(url + path, { method, body, headers: { Authorization: `Bearer ${admin}`, ...headers } });
    assert.ok(reply.ok, `${path}: ${reply.status}`);
    return Buffer.from(await reply.arrayBuffer());
  };
  await ask('POST', `/mon/data/${domain}?create&replicas=1`);
  const { token } = JSON.parse(await ask('POST', `/mon/tokens/${domain}?${permission}=${domain}*`));
  const page = await newPage(t, options, url);
  await page.addInitScript((secret) => globalThis.top === globalThis && sessionStorage.setItem('ringo-token', secret), token);
  const pathOf = (key) => `/mon/data/${domain}/${encodeURIComponent(key)}`;
  return {
    page, url, token, ask,
    put: (key, body, metadata = {}) => ask('POST', pathOf(key), body, { 'Ringo-Metadata': Buffer.from(JSON.stringify(metadata)).toString('base64') }),
    putAll: (items) => ask('POST', `/mon/data/${domain}?batch&summary`, items.map((item) => JSON.stringify(item)).join('\n'), { 'Content-Type': 'application/x-ndjson' }),
    get: (key) => ask('GET', `${pathOf(key)}?latest`),
    versions: async (key) => String(await ask('GET', `${pathOf(key)}?versions`)).trim().split('\n').slice(0, -1).map((line) => JSON.parse(line)),
    visit: async (key = '') => {
      await page.goto(`${url}/#/${domain}/${encodeURIComponent(key)}`);
      await shows(page, '#domain bdi', [domain, key].filter(Boolean));
    },
  };
}

async function choose(page, files) {
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button(page, 'Choose files').click()]);
  await chooser.setFiles(Object.entries(files).map(([name, data]) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(data) })));
}

test('keys are browsed as folders', async (t) => {
  const { page, putAll, visit } = await setUp(t, 'folders');
  const paths = ['a%2F', 'a%2F%2Fx', 'a%2Fb%2Fc.txt', 'a%2Fd%252F', 'top', '%FF%2Fraw', ...Array.from({ length: 101 }, (_, i) => `many%2F${100 + i}%2Fx`)];
  await putAll(paths.map((path) => ({ path, text: path })));
  await visit();
  await shows(page, '.keys li', ['a/', 'many/', 'top', '%FF%2F']);
  await link(page, 'a/').click();
  await shows(page, '.keys li', ['a/', '/', 'b/', 'd%2F']);
  await link(page, 'a/').click();
  await shows(page, '.values pre', ['a%2F']);
  await link(page, 'b/').click();
  await page.reload();
  await link(page, 'c.txt').click();
  await shows(page, '.values pre', ['a%2Fb%2Fc.txt']);
  await link(page, 'a').click();
  await link(page, 'b/').waitFor();
  await page.getByRole('searchbox', { name: 'Key' }).fill('d');
  await shows(page, '.keys li', ['d%2F']);

  await link(page, 'Top').click();
  await link(page, '%FF%2F').click();
  await shows(page, '.keys li', ['raw']);
  const key = page.getByRole('form', { name: 'Put a value' }).getByLabel('Key', { exact: true });
  await key.fill(`${await key.inputValue()}typed`);
  await button(page, 'Put').click();
  await shows(page, '.keys li', ['raw', 'typed']);

  await link(page, 'Top').click();
  await link(page, 'many/').click();
  await button(page, 'More keys').click();
  await shows(page, '.keys li', Array.from({ length: 101 }, (_, i) => `${100 + i}/`));
  await visit('..');
  await page.getByText('Browsers cannot address').waitFor();
});

test('versions are read, downloaded and erased one by one', async (t) => {
  const { page, put, versions, visit } = await setUp(t, 'versions');
  const key = 'reports/Größe 1.csv';
  const packed = gzipSync('two');
  await put(key, 'one');
  await put(key, packed, { type: 'text/csv', encoding: 'gzip' });
  await put(key, 'three', { type: 'text/csv', disposition: 'attachment; filename=other.exe', user: { author: HOSTILE[0] } });
  const [first, second, third] = await versions(key);
  await visit(key);
  await shows(page, '.values pre', ['three', 'two', 'one']);
  const rows = page.locator('.values li');
  await rows.first().getByText('Metadata').click();
  assert.deepEqual(await rows.first().locator('dd').allTextContents(), [third.id, '5 bytes', third.sha256, 'text/csv', third.metadata.disposition, HOSTILE[0]]);
  assert.deepEqual(await download(page, rows.nth(0)), ['Größe 1.csv', Buffer.from('three')]);
  assert.deepEqual(await download(page, rows.nth(1)), ['Größe 1.csv', packed]);

  await button(rows.nth(2), 'Erase version …').click();
  await button(page, 'Cancel').click();
  await button(rows.nth(1), 'Erase version …').click();
  await isAccessible(page, 'versions');
  await page.setViewportSize(PHONE.viewport);
  await until('the charts have shrunk', () => fits(page).then(() => true, () => false));
  await button(page, 'Erase version').click();
  await shows(page, '.values pre', ['three', 'one']);
  await page.getByRole('status').filter({ hasText: second.id }).waitFor();
  assert.deepEqual(await versions(key), [first, third]);
});

test('the newest of many versions comes first, and doubtful answers say so', async (t) => {
  const { page, putAll, versions, visit } = await setUp(t, 'history');
  await putAll(Array.from({ length: 120 }, (_, i) => ({ key: 'k', text: `v${i}` })));
  let reads = 0;
  page.on('request', (request) => { reads += Number(request.url().includes('?version=')); });
  await visit('k');
  await shows(page, '.values li:has(.tag) pre', ['v119']);
  await page.getByText('At least 101 versions').waitFor();
  await page.locator('.values pre').nth(9).waitFor();
  assert.equal(reads, 10);
  await button(page, 'Show omitted versions').click();
  await page.getByText('120 versions', { exact: true }).waitFor();
  await button(page, 'Preview').last().click();
  await shows(page, '.values li:last-child pre', ['v0']);

  const [oldest] = await versions('k');
  await page.route(/\?versions/, (route) => route.fulfill({
    contentType: 'application/x-ndjson', body: `${JSON.stringify(oldest)}\n{"end":false,"code":"incomplete","message":"nodes are missing"}\n`,
  }));
  await page.reload();
  await page.getByText('Incomplete: nodes are missing').waitFor();
  assert.equal(await page.locator('.values .tag').count(), 0);
});

test('dropped files and directories are uploaded to the open folder, with progress', async (t) => {
  const { page, put, get, versions, visit } = await setUp(t, 'drops');
  const directory = mkdtempSync(join(tmpdir(), 'ringo-drop-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const large = randomBytes(900_000);
  mkdirSync(join(directory, 'tree/sub'), { recursive: true });
  writeFileSync(join(directory, 'large'), large);
  writeFileSync(join(directory, 'tree/empty'), '');
  writeFileSync(join(directory, 'tree/sub/a #1?.png'), PICTURE);
  utimesSync(join(directory, 'tree/sub/a #1?.png'), 0, 1700000000.25);
  await put('in/old', 'old');
  await visit('in/old');
  await shows(page, '.values pre', ['old']);

  const session = await page.context().newCDPSession(page);
  const throttle = (uploadThroughput) => session.send('Network.emulateNetworkConditions', { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput });
  await session.send('Network.enable');
  await throttle(100_000);
  const data = { items: [], files: ['large', 'tree'].map((name) => join(directory, name)), dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop']) await session.send('Input.dispatchDragEvent', { type, x: 300, y: 300, data });
  await until('a part of the first file is sent', () => page.locator('progress').evaluate(({ position }) => position > 0.01 && position < 0.99));
  await throttle(-1);
  await page.getByText('Stored 3 of 3 files.').waitFor();
  await shows(page, '.keys li', ['large', 'old', 'tree/']);
  assert.deepEqual(await get('in/large'), large);
  assert.equal((await get('in/tree/empty')).length, 0);
  assert.deepEqual((await versions('in/tree/sub/a #1?.png')).map(({ metadata }) => metadata), [{ type: 'image/png', user: { mtime: '1700000000.25' } }]);
});

test('an upload is stored once if it is canceled before its reply and retried', async (t) => {
  const { page, ask, versions, visit } = await setUp(t, 'retries');
  await visit();
  // The put reaches the node, but the page gets no reply.
  let headers;
  await page.route(/mon\/versions/, (route) => {
    if (headers) route.continue();
    else headers = route.request().headers();
  });
  await choose(page, { a: 'first', b: 'second' });
  await until('the first file is sent', () => headers);
  await ask('POST', '/mon/versions/retries/a', 'first', { 'Idempotency-Key': headers['idempotency-key'], 'Ringo-Metadata': headers['ringo-metadata'] });
  await link(page, 'Data').click();
  await button(page, 'Cancel').click();
  await shows(page, '.uploads li', ['a: Canceled. It may have been stored.', 'b: Skipped.']);
  await button(page, 'Retry').click();
  await page.getByText('Stored 2 of 2 files.').waitFor();
  assert.deepEqual([(await versions('a')).length, (await versions('b')).length], [1, 1]);
});

test('a refused upload says why, and the files after it are skipped', async (t) => {
  const { page, visit } = await setUp(t, 'refusing');
  page.mayFail = true; // Chromium writes each 403 to the console.
  await visit();
  await page.route(/mon\/versions\/refusing/, (route) => route.fulfill({ status: 403, json: { message: 'The permission was withdrawn.' } }));
  await choose(page, { a: 'a', b: 'b' });
  await shows(page, '.uploads li', ['a: The permission was withdrawn.', 'b: Skipped.']);
});

test('a token that may only read is offered neither uploads nor erasure', async (t) => {
  const { page, url, put, visit } = await setUp(t, 'guarded', 'read');
  await put('k', 'v');
  await visit('k');
  await shows(page, '.values pre', ['v']);
  for (const name of ['Erase version …', 'Choose files']) assert.equal(await button(page, name).count(), 0, name);
  await page.goto(`${url}/#/other`);
  await page.getByText('or your token may not read it').waitFor();
});

/** Runs in the browser, and returns the bytes of a short WebM video that is 300 pixels wide. */
async function recordVideo() {
  const canvas = document.createElement('canvas');
  const context = canvas.getContext('2d');
  const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: 'video/webm;codecs=vp8' });
  const painter = setInterval(() => context.fillRect(0, 0, 300, 150), 20);
  const parts = [];
  recorder.ondataavailable = ({ data }) => {
    parts.push(data);
    if (new Blob(parts).size > 600) recorder.stop();
  };
  recorder.start(50);
  await new Promise((resolve) => { recorder.onstop = resolve; });
  clearInterval(painter);
  return [...new Uint8Array(await new Blob(parts).arrayBuffer())];
}

nightly('values are previewed by type', { timeout: 180_000 }, async (t) => {
  const { page, url, ask, put, visit } = await setUp(t, 'previews');
  // One second of silence: 8 kHz, 8 bits, mono.
  const wavHeader = Buffer.from('52494646641f000057415645666d74201000000001000100401f0000401f00000100080064617461401f0000', 'hex');
  await visit();
  await put('k', Buffer.concat([wavHeader, Buffer.alloc(8000, 128)]), { type: 'audio/wav' });
  await put('k', Buffer.from(await page.evaluate(recordVideo)), { type: 'video/webm' });
  await put('k', gzipSync(Buffer.concat([PICTURE, Buffer.alloc(5e6)])), { encoding: 'gzip' });
  await put('k', gzipSync('€'.repeat(2e6)), { encoding: 'gzip' });
  await put('k', Buffer.from('Größe', 'latin1'), { type: 'text/plain; charset=ISO-8859-1' });
  await put('k', 'no picture', { type: 'image/png' });
  await put('k', await page.pdf({ pageRanges: '1' }), { type: 'application/pdf' });
  await visit('k');
  await shows(page, '.values pre', ['no picture', 'Größe', '€'.repeat(4000)]);
  assert.equal(await widthOf(page.locator('.values img')), 1);
  await until('the audio has loaded', () => page.locator('audio').evaluate(({ duration }) => duration === 1));
  await until('the video has loaded', () => page.locator('video').evaluate(({ videoWidth }) => videoWidth === 300));
  await page.locator('.values iframe').scrollIntoViewIfNeeded();
  await until('the PDF viewer has started', () => page.frames().some((frame) => frame.url().startsWith('chrome-extension:')));

  await ask('POST', '/mon/table/previews-table?create&partitions=1&replicas=1');
  await ask('PUT', '/mon/table/previews-table/a%2Fb.png', PICTURE);
  await page.goto(`${url}/#/previews-table/a%2Fb.png`);
  await page.reload();
  await shows(page, '.keys li', ['a/b.png']);
  assert.equal(await widthOf(page.locator('.values img')), 1);
  assert.deepEqual(await download(page, page), ['b.png', PICTURE]);
});

test('stored HTML and SVG never run script in the origin of the console', async (t) => {
  // Previews must be safe even without the console's content security policy.
  const { page, url, token, put, visit } = await setUp(t, 'attacks', 'read', { ...DESK, bypassCSP: true });
  const script = '<script>localStorage.setItem("broken", 1)</script>';
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="7" height="7">${script}</svg>`;
  const asSource = ['text/html', 'application/xhtml+xml', 'video/x+xml', 'image/png,text/html', 'image/png;a=b,text/html'];
  for (const type of [...asSource, 'application/pdf;a=b,text/html', 'image/svg+xml']) await put('k', svg, { type });
  await put('page', script, { type: 'text/html' });
  await page.addInitScript(() => {
    const create = URL.createObjectURL;
    globalThis.blobTypes = [];
    URL.createObjectURL = (blob) => {
      globalThis.blobTypes.push(blob.type);
      return create(blob);
    };
  });
  await visit('k');
  await shows(page, '.values pre', asSource.map(() => svg));
  assert.equal(await widthOf(page.locator('.values img')), 7);
  await page.locator('.values iframe').waitFor();
  await download(page, page.locator('.values li').first());
  assert.deepEqual(await page.evaluate(() => globalThis.blobTypes.sort()), ['application/octet-stream', 'application/pdf', 'image/png']);
  // As with "Open image in new tab".
  const tab = await page.context().newPage();
  await tab.goto(await page.locator('.values img').getAttribute('src'));
  assert.equal(await tab.evaluate(() => globalThis.origin), 'null');
  assert.equal(await page.evaluate(() => localStorage.length), 0);

  const direct = await browser.newPage({ extraHTTPHeaders: { Authorization: `Bearer ${token}` } });
  t.after(() => direct.close());
  for (const key of ['k', 'page']) {
    await direct.goto(`${url}/mon/data/attacks/${key}?latest`);
    assert.deepEqual(await direct.evaluate(() => [globalThis.origin, document.querySelectorAll('script').length]), ['null', 1]);
  }
});
