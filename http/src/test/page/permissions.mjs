// The console offers each token only what it allows, and asks the gateway for nothing else.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { until } from './cluster.mjs';
import { PHONE, fits, image, isAccessible, withTokens } from './support.mjs';

/** The buttons that change nothing. Any other counts as writing, so that a new one cannot escape these tests. */
const READING = /^(Download|View|Share|Preview|Copy|Find|Show|Select|Open|Name|Stored|Items)/;

const OBJECT = '#/reports/app%2Fnotes.txt';
const FOLDER = '#/reports/app%2F/';
const PAGES = ['#/', '#/reports', FOLDER, OBJECT, '#settings/reports', '#/report-log', '#/report-log/k', '#/report-table', '#/report-table/k', '#access'];

let filled;

async function fill({ ask, s3 }) {
  await s3('PUT', 'reports');
  await s3('PUT', 'reports?versioning', '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>');
  await s3('PUT', 'reports?lifecycle', `<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>
    <NoncurrentVersionExpiration><NoncurrentDays>30</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>`);
  for (const text of ['first', 'second']) await s3('PUT', 'reports/app/notes.txt?content-type=text/plain', text);
  for (const key of ['2026/december.pdf', 'budget.xlsx', 'summary.pdf']) await s3('PUT', `reports/${key}`, randomBytes(4000 * key.length));
  await ask('POST', '/mon/data/report-log?create');
  await ask('POST', '/mon/data/report-log/k');
  await ask('POST', '/mon/table/report-table?create');
  await ask('PUT', '/mon/table/report-table/k');
}

/** Signs in with a new token. The test fails if the gateway refuses one of the page's requests. */
async function signInWith(t, name, rights) {
  const node = await withTokens(t);
  const { page, url } = node;
  await (filled ??= fill(node));
  const refused = [];
  page.on('response', (response) => response.status() === 403 && refused.push(response.url()));
  t.after(() => assert.deepEqual(refused, []));
  await page.addInitScript(() => {
    const { fetch } = globalThis;
    globalThis.inFlight = 0;
    globalThis.fetch = (...request) => {
      globalThis.inFlight += 1;
      return fetch(...request).finally(() => { globalThis.inFlight -= 1; });
    };
  });
  await page.goto(url);
  await node.signIn(await node.create(name, rights));
  await page.locator('.health').waitFor();

  // Effects run after a frame, and may send further requests.
  const settled = () => until('the page has loaded', () => page.evaluate(async () => {
    const isIdle = () => globalThis.inFlight === 0 && !globalThis.document.querySelector('main').textContent.includes('Loading …');
    for (let frames = 0; frames < 4; frames += 1) {
      await new Promise(globalThis.requestAnimationFrame);
      if (!isIdle()) return false;
    }
    return true;
  }));

  /** Opens a page with all its disclosures, selects all that it lists, and returns its buttons that write. */
  const offered = async (hash) => {
    await page.goto(`${url}/${hash}`);
    await settled();
    await page.locator('details').evaluateAll((all) => all.forEach((one) => { one.open = true; }));
    for (const all of await page.locator('thead input[type=checkbox]').all()) await all.check();
    await settled();
    const buttons = await page.locator('main button').allTextContents();
    return buttons.map((label) => label.replace('…', '').trim()).filter((label) => !READING.test(label));
  };
  return { ...node, offered };
}

async function screenshot({ page, url }, name) {
  await page.goto(`${url}/#/reports`);
  await page.getByRole('checkbox', { name: 'Select budget.xlsx' }).check();
  await page.getByText('4 objects').first().waitFor();
  await image(page, name, { clip: { x: 0, y: 0, width: 1180, height: 520 } });
}

test('an administrator is offered writing on every page', async (t) => {
  const session = await signInWith(t, 'operator', 'admin=*');
  for (const hash of PAGES) assert.notDeepEqual(await session.offered(hash), [], hash);
  await screenshot(session, 'console-administrator');
});

test('a reader is offered no writing on any page, until the token is updated', async (t) => {
  const session = await signInWith(t, 'auditor', 'read=report*');
  const { page, ask, offered } = session;
  for (const hash of PAGES) assert.deepEqual(await offered(hash), [], hash);
  assert.equal(await page.getByRole('link', { name: 'Access keys' }).count(), 0);
  await screenshot(session, 'console-reader');
  await isAccessible(page, 'a bucket as a reader');
  await page.setViewportSize(PHONE.viewport);
  await fits(page);

  await ask('POST', '/mon/tokens/auditor?update&read=report*&append=reports');
  await page.locator('body').dispatchEvent('visibilitychange');
  await page.getByRole('button', { name: 'New folder' }).waitFor();
});

test('a writer can neither destroy versions nor change settings', async (t) => {
  const { offered } = await signInWith(t, 'editor', 'read=report*&write=report*');
  for (const hash of ['#/', '#settings/reports', '#access']) assert.deepEqual(await offered(hash), [], hash);
  assert.deepEqual(await offered('#/report-table/k'), ['Set deadline', 'Replace', 'Delete key permanently']);
  for (const hash of [FOLDER, OBJECT, '#/report-log/k']) {
    const labels = await offered(hash);
    assert.notDeepEqual(labels, [], hash);
    assert.deepEqual(labels.filter((label) => /permanently|marker|erase|replicas|coding/i.test(label)), [], hash);
  }
});

test('a key for one prefix sees that prefix, and writes only there', async (t) => {
  const { page, offered } = await signInWith(t, 'tenant', 'read=reports/app/*&write=reports/app/*');
  await page.getByText('Key prefixes are not counted.').waitFor();
  assert.deepEqual(await offered('#settings/reports'), []);
  assert.deepEqual(await offered('#/reports'), []);
  assert.notDeepEqual(await offered(FOLDER), []);
  assert.notDeepEqual(await offered(OBJECT), []);
  assert.deepEqual(await offered('#/'), []);
  assert.deepEqual(await page.locator('.domains tbody a').allTextContents(), ['reports']);
  await page.getByRole('link', { name: 'reports' }).click();
  await page.getByRole('link', { name: 'app' }).waitFor();
  assert.doesNotMatch(await page.locator('main').textContent(), /budget/);
  await page.getByRole('link', { name: 'app' }).click();
  await page.getByRole('link', { name: 'notes.txt' }).click();
  await page.getByText('second', { exact: true }).waitFor();
});

test('a key that may only add finds its bucket, and can only upload', async (t) => {
  const { page, offered } = await signInWith(t, 'scanner', 'append=reports');
  assert.deepEqual(await offered('#/'), []);
  await page.getByRole('link', { name: 'reports' }).waitFor();
  const labels = await offered('#/reports');
  assert.ok(labels.includes('Upload'), String(labels));
  assert.deepEqual(labels.filter((label) => !/^(Upload|New folder)/.test(label)), []);
});

test('a standby offers even an administrator no change of its content or settings', async (t) => {
  const { url, admin, ask, offered } = await signInWith(t, 'deputy', 'admin=*');
  // A mirror creates a standby by sending it the settings of its source.
  const headers = { Authorization: `Bearer ${admin}` };
  const text = async (path) => (await fetch(url + path, { headers })).text();
  const { creation } = JSON.parse((await text('/mon/data?name=reports')).split('\n')[0]);
  const body = await text(`/mon/mirror/reports/settings?creation=${creation}`);
  assert.ok((await fetch(`${url}/mon/mirror/spare/settings?creation=${creation}`, { method: 'POST', headers, body })).ok);
  t.after(() => ask('DELETE', '/mon/data/spare'));

  assert.deepEqual(await offered('#/spare'), []);
  assert.deepEqual(await offered('#settings/spare'), ['Set coding', 'Delete bucket']);
});
