// Signing in to a separate cluster that requires tokens: invalid tokens, expiry, and missing permissions.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DESK, TIMEOUT_MS, browser, isAccessible, nodeWithTokens, state } from './support.mjs';

test('the console asks for a token, and shows what it may see', async (t) => {
  const { url, admin } = await nodeWithTokens();
  const ask = async (method, path) => {
    const reply = await fetch(url + path, { method, headers: { Authorization: `Bearer ${admin}` } });
    assert.ok(reply.ok, `${path}: ${reply.status}`);
    return reply.json();
  };
  const context = await browser.newContext(DESK);
  t.after(() => context.close());
  context.setDefaultTimeout(TIMEOUT_MS);
  const page = await context.newPage();
  const signIn = async (token) => {
    await page.getByLabel('Token').fill(token);
    await page.getByRole('button', { name: 'Sign in' }).click();
  };

  await page.goto(url);
  await page.getByText('A token is required').waitFor();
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
  const { token: reader } = await ask('POST', '/mon/tokens/reader?read=events');
  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.getByText('You are signed out.').waitFor();
  await signIn(reader);
  await page.getByRole('link', { name: 'Data', exact: true }).click();
  await page.getByRole('link', { name: 'events' }).click();
  const put = page.getByRole('form', { name: 'Put a value' });
  await put.getByLabel('Key', { exact: true }).fill('k');
  await put.getByRole('button', { name: 'Put' }).click();
  await put.getByText("The token 'reader' does not have the permission append for 'events'.").waitFor();
  await page.getByRole('link', { name: 'Data', exact: true }).click();
  await page.locator('.domains tbody a').first().waitFor();
  assert.deepEqual(await page.locator('.domains tbody a').allTextContents(), ['events']);
  await page.getByRole('link', { name: 'Cluster', exact: true }).click();
  await page.locator('.nodes tbody button').click();
  await page.getByRole('button', { name: 'only on' }).waitFor();
  await page.locator('.domains tbody a').first().waitFor();
  assert.deepEqual(await page.locator('.domains tbody a').allTextContents(), ['events']);

  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.getByLabel('Token').waitFor();
  const { token: brief } = await ask('POST', '/mon/tokens/brief?read=events&expires=20s');
  await signIn(brief);
  await page.getByRole('link', { name: 'Cluster', exact: true }).click();
  await page.locator('.health').waitFor();
  await page.getByText('This token has expired.').waitFor();
  assert.equal(await page.locator('.health').count(), 0);
  await signIn(admin);
  await state(page, 'ok');
});
