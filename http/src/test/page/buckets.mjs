// The console as an object browser, and what browsers do with objects from the S3 port.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { until } from './cluster.mjs';
import { DESK, HOSTILE, PHONE, browser, fits, image, isAccessible, newPage, nodeWithTokens } from './support.mjs';

/** Creates a bucket in the console. `choose` fills in further fields of the form. */
async function setUp(t, bucket, choose = () => {}) {
  const { url, admin } = await nodeWithTokens();
  const s3 = async (method, target, body) => {
    const reply = await fetch(`${url}/mon/s3/${bucket}/${target}`, { method, body, headers: { Authorization: `Bearer ${admin}`, 'Ringo-Command': 's3' } });
    assert.ok(reply.ok, `${target}: ${reply.status}`);
    return Buffer.from(await reply.arrayBuffer());
  };
  const page = await newPage(t, DESK, url);
  await page.addInitScript((secret) => sessionStorage.setItem('ringo-token', secret), admin);
  await page.goto(`${url}/#/`);
  await page.getByText('New bucket, domain or table').click();
  await page.getByLabel('Name', { exact: true }).fill(bucket);
  await choose(page);
  await page.getByRole('button', { name: 'Create' }).click();
  await page.getByLabel('Find a domain or table').fill(bucket);
  await page.getByRole('row', { name: bucket }).getByText('0 objects').waitFor();
  const follow = (name) => page.getByRole('link', { name, exact: true }).click();
  const confirm = async (within, label, answer = label) => {
    await within.getByRole('button', { name: `${label} …` }).click();
    await page.getByRole('dialog').getByRole('button', { name: answer }).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
  };
  return { page, s3, follow, confirm, linkTo: async (key) => JSON.parse(await s3('GET', `${key}?share=1h`)).url };
}

test('objects are counted, uploaded, deleted, restored and shared', async (t) => {
  const { page, s3, follow, confirm } = await setUp(t, 'documents');
  await s3('PUT', '?versioning', '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>');
  for (const text of ['first', 'second']) await s3('PUT', 'notes.txt?content-type=text/plain', text);
  for (const key of ['invoices/2026-11.pdf', 'invoices/2026-12.pdf', 'Grüße + Küsse.pdf', 'budget.xlsx', 'notes.txt.bak', `photos/${HOSTILE[0]}`]) {
    await s3('PUT', encodeURIComponent(key), randomBytes(3000 * key.length));
  }
  await follow('documents');
  await page.getByText(/^7 objects/).waitFor();
  await page.getByText(/Stored: \d/).waitFor();
  assert.ok((await page.locator('.objects').boundingBox()).y < 240);
  const buffer = randomBytes(17 * 2 ** 20);
  await page.locator('input[type=file][multiple]').setInputFiles({ name: 'talk.mp4', mimeType: 'video/mp4', buffer });
  await page.getByText(/^8 objects/).waitFor();
  assert.ok(buffer.equals(await s3('GET', 'talk.mp4')));
  await page.getByRole('button', { name: 'Close' }).click();
  for (const key of ['budget.xlsx', 'notes.txt.bak']) await page.getByLabel(`Select ${key}`).check();
  await isAccessible(page, 'a bucket');
  await image(page, 'console-bucket', { clip: { x: 0, y: 0, width: 1180, height: 630 } });
  await page.getByRole('button', { name: 'Select none' }).click();

  await page.getByLabel('Select notes.txt', { exact: true }).check();
  await confirm(page, 'Delete', 'Delete, keep versions');
  await page.getByText(/^7 objects/).waitFor();
  await page.getByLabel('Show deleted').check();
  await page.getByRole('row', { name: 'notes.txt deleted' }).getByRole('link').click();
  await page.getByText('This object is deleted.').waitFor();
  assert.deepEqual(await page.locator('.history .tag').allTextContents(), ['delete marker']);
  await confirm(page.locator('.history li').nth(2), 'Restore');
  await page.locator('.shown pre', { hasText: 'first' }).waitFor();
  assert.equal(await page.locator('summary').count(), 0);
  await page.getByRole('button', { name: 'Share …' }).click();
  await page.getByRole('button', { name: 'Create link' }).click();
  assert.equal(await (await fetch(await page.locator('.copyable pre').textContent())).text(), 'first');
  await isAccessible(page, 'a link');
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'View' }).first().click();
  await page.locator('.shown pre', { hasText: 'second' }).waitFor();
  await isAccessible(page, 'an object');

  await page.setViewportSize(PHONE.viewport);
  await fits(page);
  await confirm(page.locator('.history li').first(), 'Delete version permanently');
  await page.getByText('This object is deleted.').waitFor();
  await confirm(page, 'Remove delete marker');
  await page.locator('.shown pre', { hasText: 'second' }).waitFor();
  assert.equal(String(await s3('GET', 'notes.txt')), 'second');
  await follow('documents');
  await follow('photos/');
  await page.getByText(HOSTILE[0]).waitFor();
  await fits(page);
});

test('settings and access keys are changed', async (t) => {
  const { page, s3, follow, confirm, linkTo } = await setUp(t, 'site');
  page.mayFail = true; // Chromium writes each 404 to the console.
  await s3('PUT', 'k', 'v');
  const anonymous = async () => (await fetch((await linkTo('k')).split('?')[0])).status;
  await follow('site');
  await follow('Settings');
  await confirm(page, 'Enable');
  await page.getByRole('button', { name: 'Suspend …' }).waitFor();
  const exposing = page.getByRole('button', { name: 'Make public …' });
  assert.match(await exposing.getAttribute('class'), /danger/);
  await exposing.click();
  await page.getByRole('dialog').getByText('in the whole bucket').waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  assert.equal(await anonymous(), 403);
  await confirm(page, 'Make public');
  await page.getByText('public', { exact: true }).waitFor();
  assert.equal(await anonymous(), 200);
  for (const days of ['30', '7']) {
    await page.getByLabel('After days').fill(days);
    await confirm(page, 'Add lifecycle rule');
    await page.getByText(`Delete old versions in the whole bucket ${days} days after they were replaced.`).waitFor();
    // An earlier reload can show the rule while the form is still busy, and about to be reset.
    await page.getByRole('form', { name: 'Add lifecycle rule' }).locator('[data-state=done]').waitFor({ state: 'attached' });
  }
  assert.match(String(await s3('GET', '?lifecycle')), />30<.*>7</);
  await page.getByLabel('Origin').fill('https://app.example.com');
  await confirm(page, 'Add CORS rule');
  await page.getByText('Pages from https://app.example.com may send GET, HEAD.').waitFor();
  await isAccessible(page, 'the settings');
  await confirm(page.getByRole('region', { name: 'Public access' }), 'Remove rule');
  assert.equal(await anonymous(), 403);

  await follow('Access keys');
  await page.getByLabel('Name', { exact: true }).fill('shop');
  await page.getByLabel('Buckets, domains and tables').fill('site, shop-*, a%2Fb, shared/größe 1/*');
  const [creation] = await Promise.all([page.waitForRequest(/tokens\/shop/), page.getByRole('button', { name: 'Create' }).click()]);
  assert.match(creation.url(), /read=site,shop-\*,a%2Fb,shared\/gr%C3%B6%C3%9Fe%201\/\*&/);
  const secret = await page.locator('.secrets pre').nth(1).textContent();
  assert.match(secret, /^[0-9a-f]{40}$/);
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await page.getByRole('button', { name: 'Copy the secret key' }).click();
  await page.getByText('Copied').waitFor();
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), secret);
  await isAccessible(page, 'the access keys');
  const row = page.getByRole('row', { name: 'shop read site, shop-*, a%2Fb, shared/größe 1/*; write site, shop-*, a%2Fb, shared/größe 1/*' });
  await confirm(row, 'Revoke');
  await row.waitFor({ state: 'detached' });
});

test('only what anybody can download is marked public, and the overview has the endpoint', async (t) => {
  const { page, s3, follow, linkTo } = await setUp(t, 'mixed');
  const keys = { 'exact': true, 'exact.bak': false, 'listed': false, 'öffentlich.txt': true };
  for (const key of [...Object.keys(keys), 'closed/k', 'some/k', 'öffentlich/k']) await s3('PUT', key, 'v');
  const allow = (Action, ...patterns) => ({ Effect: 'Allow', Principal: '*', Action, Resource: patterns.map((pattern) => `arn:aws:s3:::mixed${pattern}`) });
  await s3('PUT', '?policy', JSON.stringify({ Statement: [allow('s3:GetObject', '/exact', '/öffentlich*', '/some/open/*'), allow('s3:ListBucket', '', '/listed')] }));
  await follow('mixed');
  await page.locator('.tools .tag').waitFor();
  await follow('exact.bak');
  await page.locator('.shown pre').waitFor();
  assert.deepEqual(await page.locator('.tools .tag').allTextContents(), []);
  await follow('mixed');
  await page.locator('.objects .tag').first().waitFor();
  assert.deepEqual((await page.locator('.objects tbody th').allTextContents()).map((text) => text.trim()),
    ['closed/', 'some/ partly public', 'öffentlich/ public', 'exact public', 'exact.bak', 'listed', 'öffentlich.txt public']);
  await follow('Data');
  await page.getByLabel('Find a domain or table').fill('mixed');
  await page.locator('.domains tr', { hasText: 'mixed' }).getByText('partly public').waitFor();

  await follow('Cluster');
  const endpoint = await page.locator('.endpoint').textContent();
  assert.equal(endpoint, new URL(await linkTo('exact')).origin);
  for (const [key, isPublic] of Object.entries(keys)) assert.equal((await fetch(`${endpoint}/mixed/${key}`)).status, isPublic ? 200 : 403, key);
});

test('a bucket gets a quota and a folder, replaces nothing unasked, and is deleted once it is empty', async (t) => {
  const { page, s3, follow, confirm } = await setUp(t, 'drafts', (form) => form.getByLabel('Quota in GB').fill('1.5'));
  page.mayFail = true; // Chromium writes each 404 and 409 to the console.
  await follow('drafts');
  await page.getByText('of a quota of 1.5 GB').waitFor();
  await page.getByRole('button', { name: 'New folder …' }).click();
  await page.getByLabel('Name', { exact: true }).fill('2027 ü');
  await page.keyboard.press('Enter');
  await page.getByText('this folder', { exact: true }).waitFor();

  await s3('PUT', '2027 ü/plan', 'old');
  await page.locator('input[type=file][multiple]').setInputFiles({ name: 'plan', mimeType: 'text/plain', buffer: Buffer.from('new') });
  await page.getByText('An object has this name').waitFor();
  assert.equal(String(await s3('GET', '2027 ü/plan')), 'old');
  await confirm(page, 'Replace');
  await page.getByText('Stored 1 of 1 file.').waitFor();
  assert.equal(String(await s3('GET', '2027 ü/plan')), 'new');
  await page.getByRole('button', { name: 'Close' }).click();

  await follow('Settings');
  await confirm(page, 'Remove quota');
  await page.getByRole('region', { name: 'Quota' }).getByText('None.').waitFor();
  await page.getByRole('button', { name: 'Delete bucket …' }).click();
  const deletion = page.getByRole('dialog').getByRole('button', { name: 'Delete bucket' });
  await deletion.click();
  await page.getByRole('dialog').locator('[data-state=failed]').waitFor();
  for (const key of ['2027 ü/plan', '2027 ü/']) await s3('DELETE', key);
  await deletion.click();
  await page.getByLabel('Find a domain or table').fill('drafts');
  await page.getByText('No matches.').waitFor();
});

test('locks are explained, and tags are changed without losing others', async (t) => {
  const { page, s3, follow, confirm } = await setUp(t, 'contracts', (form) => form.getByLabel('object lock').check());
  page.mayFail = true; // Chromium writes each 404 to the console.
  assert.match(String(await s3('GET', '?object-lock')), /<ObjectLockEnabled>Enabled/);
  await s3('PUT', '?object-lock', `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>
    <Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>30</Days></DefaultRetention></Rule></ObjectLockConfiguration>`);
  await s3('PUT', 'lease.txt', 'signed');
  await s3('PUT', 'lease.txt?legal-hold', '<LegalHold><Status>ON</Status></LegalHold>');
  const editTags = async (key) => {
    await page.getByText('Add or change a tag').click();
    await s3('PUT', `${key}?tagging`, '<Tagging><TagSet><Tag><Key>team</Key><Value>legal</Value></Tag></TagSet></Tagging>');
    await page.getByLabel('Tag key').fill('R&D');
    await page.getByLabel('Tag value').fill(HOSTILE[0]);
    await page.getByRole('button', { name: 'Set tag' }).click();
    for (const text of ['team = legal', `R&D = ${HOSTILE[0]}`]) await confirm(page.locator('.tags > .buttons', { hasText: text }), 'Remove tag');
    await page.locator('.tags', { hasText: 'None' }).waitFor();
  };
  await follow('contracts');
  await follow('lease.txt');
  await page.getByText(/cannot be deleted until \d{4}-.* Only an administrator can override/).waitFor();
  await page.getByText('until the hold is released').waitFor();
  await editTags('lease.txt');
  await follow('Settings');
  await page.getByText('a new version cannot be deleted for 30 days').waitFor();
  await editTags('');
});

test('styled pages, audio and PDFs open from the S3 port, and a page has no origin', async (t) => {
  const { s3, linkTo } = await setUp(t, 'media');
  const tab = await browser.newPage();
  t.after(() => tab.close());
  const open = async (type, body) => {
    await s3('PUT', `${type}?content-type=${type}`, body);
    await tab.goto(await linkTo(type));
  };
  await open('text/css', 'p { color: rgb(1, 2, 3) }');
  await open('text/html', `<link rel="stylesheet" href="${await linkTo('text/css')}"><p>text</p>
    <script>try { sessionStorage.length; } catch (error) { document.title = origin + ' ' + error.name; }</script>`);
  assert.equal(await tab.locator('p').evaluate((p) => getComputedStyle(p).color), 'rgb(1, 2, 3)');
  assert.equal(await tab.title(), 'null SecurityError');

  const header = '52494646641f000057415645666d74201000000001000100401f0000401f00000100080064617461401f0000';
  await open('audio/wav', Buffer.concat([Buffer.from(header, 'hex'), Buffer.alloc(8000, 128)]));
  await until('the sound is loaded', () => tab.evaluate(() => document.querySelector('video').duration === 1));
  await open('application/pdf', '%PDF-1.4\n1 0 obj<</Pages<</Count 1/Kids[<</MediaBox[0 0 9 9]>>]>>>>endobj\ntrailer<</Root 1 0 R>>');
  await until('the PDF viewer starts', () => tab.frames().some((frame) => frame.url().startsWith('chrome-extension:')));
});
