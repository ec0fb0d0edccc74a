// Signing in to a separate cluster that requires tokens: invalid tokens, the end of a session, and access keys.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from './cluster.mjs';
import { nightly } from './nightly.mjs';
import { DESK, TIMEOUT_MS, browser, isAccessible, state, withTokens } from './support.mjs';

async function expiredToken({ url, create }, name) {
  const token = await create(name, 'read=*&expires=1s');
  await until('the token has expired', async () => (await fetch(`${url}/mon/caller`, { headers: { Authorization: `Bearer ${token}` } })).status === 401);
  return token;
}

test('the console asks for a token, and shows what it may see', async (t) => {
  const node = await withTokens(t);
  const { url, admin, ask, page, signIn } = node;
  await page.goto(url);
  await page.getByText('A token is required.', { exact: true }).waitFor();
  await isAccessible(page, 'the sign-in');
  await signIn('admin.wrong');
  await page.getByText('This token is invalid or has been revoked.').waitFor();
  await signIn(admin);
  await page.locator('.health').waitFor();
  await page.reload();
  await page.locator('.health').waitFor();
  const other = await (await browser.newContext(DESK)).newPage();
  other.setDefaultTimeout(TIMEOUT_MS);
  await other.goto(url);
  await other.getByRole('heading', { name: 'Sign in' }).waitFor();
  await other.context().close();

  for (const name of ['events', 'salaries']) await ask('POST', `/mon/data/${name}?create`);
  const { token: reader } = await ask('POST', '/mon/tokens/viewer?read=events');
  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.getByText('You are signed out.').waitFor();
  await signIn(reader);
  await page.getByRole('link', { name: 'Data', exact: true }).click();
  await page.getByRole('link', { name: 'events' }).click();
  await page.getByRole('banner').getByText('viewer read events').waitFor();
  await page.getByRole('link', { name: 'Data', exact: true }).click();
  await page.locator('.domains tbody a').first().waitFor();
  assert.deepEqual(await page.locator('.domains tbody a').allTextContents(), ['events']);
  await page.getByRole('link', { name: 'Cluster', exact: true }).click();
  await page.locator('.nodes tbody button').click();
  await page.getByRole('button', { name: 'only on' }).waitFor();
  await page.locator('.domains tbody a').first().waitFor();
  assert.deepEqual(await page.locator('.domains tbody a').allTextContents(), ['events']);

  await page.getByRole('link', { name: 'Cluster', exact: true }).click();
  await page.locator('.health').waitFor();
  // A token that really ran out here would have to outlast the slowest sign-in, so the next poll gets an expired one.
  const headers = { Authorization: `Bearer ${await expiredToken(node, 'brief')}` };
  await page.route(/ring\/health/, (route) => route.continue({ headers }), { times: 1 });
  await page.getByText('This token has expired.').waitFor();
  assert.equal(await page.locator('.health').count(), 0);
  await signIn(admin);
  await state(page, 'ok');
});

test('nothing of a person is left for the next, however the session ends', async (t) => {
  const { url, admin, ask, s3, create, page, signIn } = await withTokens(t);
  await s3('PUT', 'handover');
  await page.goto(url);
  const ends = {
    revoked: (name) => ask('DELETE', `/mon/tokens/${name}`).then(() => page.getByText('has been revoked').waitFor()),
    leaving: () => page.getByRole('button', { name: 'Sign out' }).click().then(() => page.getByText('You are signed out.').waitFor()),
  };
  const upload = (name) => page.locator('input[type=file]').first().setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from('private') });
  const puts = (handle) => page.route(/\/mon\/s3\/handover\/./, (route) => (route.request().method() === 'PUT' ? handle(route) : route.continue()));
  for (const [name, end] of Object.entries(ends)) {
    await signIn(await create(name, 'read=handover&write=handover'));
    await page.getByRole('link', { name: 'Data', exact: true }).click();
    await page.getByRole('link', { name: 'handover' }).click();
    await puts((route) => route.abort());
    await upload('failed-secret.txt');
    await page.getByRole('button', { name: 'Retry' }).waitFor();
    // This upload never ends, so the page would ask before it is left.
    await puts(() => {});
    await upload('running-secret.txt');
    await page.getByText('running-secret.txt').waitFor();
    await page.evaluate(() => { globalThis.leftOver = true; });
    await end(name);
    await page.unrouteAll();

    assert.equal(page.url(), `${url}/`);
    assert.equal(await page.evaluate(() => globalThis.leftOver), undefined);
    assert.deepEqual(await page.evaluate(() => Object.keys(sessionStorage)), []);
    await signIn(admin);
    await page.getByRole('link', { name: 'Data', exact: true }).click();
    await page.getByRole('link', { name: 'handover' }).click();
    await page.getByText('No objects.').waitFor();
    assert.doesNotMatch(await page.locator('body').textContent(), /secret|Retry/);
    await ends.leaving();
  }
});

test('the key form refuses mistakes, a new secret comes into view, and expired keys look expired', async (t) => {
  const { url, admin, ask, create, page, signIn } = await withTokens(t);
  await expiredToken({ url, create }, 'old');
  await page.setViewportSize({ width: 1180, height: 400 });
  await page.goto(`${url}/#access`);
  await signIn(admin);
  await page.getByRole('banner').getByText('admin administrator').waitFor();
  await page.getByRole('row', { name: 'old expired' }).waitFor();
  assert.doesNotMatch(await page.getByRole('row', { name: /^admin / }).textContent(), /expired/);

  const form = page.getByRole('form', { name: 'New access key' });
  const submit = async (names) => {
    await form.getByLabel('Buckets, domains and tables').fill(names);
    await form.getByRole('button', { name: 'Create', exact: true }).click();
  };
  await form.getByLabel('Name', { exact: true }).fill('tenant-app');
  for (const [names, hint] of [
    ['s3://shared/app/*', 'Leave out s3://'], ['*.jpg', 'only stand at the end'], ['photos salaries', 'Separate names with commas'],
    ['photos, shared/*.jpg', 'only stand at the end'], ['/shared/', 'not with a slash'], ['shared/app', 'End a prefix with /'],
    ['shared/app/ photos', 'Separate names with commas'], ['"photos"', 'without quotes'], [' , ', 'Name a bucket'],
  ]) {
    await submit(names);
    await form.getByRole('status').getByText(hint).waitFor();
  }
  await submit('shared/app/, two%20words,');
  await page.waitForFunction(() => {
    const box = document.querySelector('.secrets')?.getBoundingClientRect();
    return box?.top >= 0 && box.bottom <= innerHeight;
  });
  await isAccessible(page, 'a new secret and an expired key');
  const token = await page.locator('.secrets pre').last().textContent();
  assert.deepEqual((await ask('GET', '/mon/caller', token)).granted.read, ['shared/app/*', 'two%20words']);
});

nightly('the key form says beforehand that there is no master key', async (t) => {
  const { url, admin, ask, page, signIn } = await withTokens(t);
  // The shared node has a master key. TokensTest checks the reply of one that has none.
  const json = { ...await ask('GET', '/mon/caller'), no_access_keys: 'This node has no master key.' };
  await page.route('**/mon/caller', (route) => (route.request().headers().authorization ? route.fulfill({ json }) : route.continue()));
  await page.goto(`${url}/#access`);
  await signIn(admin);
  await page.getByText('This node has no master key. Until then you get only a token').waitFor();
  await page.getByRole('button', { name: 'Create a token only' }).waitFor();
});
