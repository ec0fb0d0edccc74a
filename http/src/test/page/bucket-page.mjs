// Fixtures for the tests of a bucket's page.

import assert from 'node:assert/strict';
import { DESK, newPage, nodeWithTokens } from './support.mjs';

/** Creates a bucket on the node with tokens, and returns a page and requests for it. The test fails if the page throws. */
export async function bucketPage(t, bucket, { headers, versioning } = {}) {
  const { url, admin, directory } = await nodeWithTokens();
  const send = async (method, path, body, more) => {
    const reply = await fetch(url + path, { method, body, headers: { Authorization: `Bearer ${admin}`, 'Ringo-Command': 's3', ...more } });
    const text = await reply.text();
    assert.ok(reply.ok, `${path}: ${text}`);
    return text;
  };
  const s3 = (method, target, body, more) => send(method, `/mon/s3/${bucket}/${target}`, body, more);
  const setVersioning = (status) => s3('PUT', '?versioning', `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`);
  await s3('PUT', '', undefined, headers);
  if (versioning) await setVersioning(versioning);
  const page = await newPage(t, DESK, url);
  page.mayFail = true; // Chromium writes each refusal to the console.
  const thrown = [];
  page.on('pageerror', (error) => thrown.push(String(error)));
  t.after(() => assert.deepEqual(thrown, []));
  return {
    page,
    directory,
    send,
    s3,
    setVersioning,
    text: (key) => s3('GET', encodeURIComponent(key)),
    async put(keys, body = 'v') {
      const rest = [...keys];
      await Promise.all(Array.from({ length: 16 }, async () => {
        while (rest.length > 0) await s3('PUT', encodeURIComponent(rest.pop()), body);
      }));
    },
    async keys() {
      const keys = [];
      for (let listing = 'IsTruncated>true'; listing.includes('IsTruncated>true');) {
        listing = await s3('GET', `?encoding-type=url&marker=${encodeURIComponent(keys.at(-1) ?? '')}`);
        keys.push(...(listing.match(/(?<=<Key>)[^<]+/g) ?? []).map(decodeURIComponent));
      }
      return keys;
    },
    /** Loads the page of an object, or of a folder if the key ends with a slash. */
    async visit(key = '', token = admin, name = bucket) {
      await page.goto(`${url}/page/icon.svg`);
      await page.evaluate((secret) => sessionStorage.setItem('ringo-token', secret), token);
      await page.goto(`${url}/#/${name}/${encodeURIComponent(key)}${key.endsWith('/') ? '/' : ''}`);
    },
  };
}

/** Opens a question, and waits for its text. */
export async function ask(page, label, text) {
  await page.getByRole('button', { name: `${label} …`, exact: true }).click();
  await page.getByRole('dialog').getByText(text).waitFor();
}

export async function answer(page, label) {
  await page.getByRole('dialog').getByRole('button', { name: label, exact: true }).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Waits for the end of the work on objects, checks its account, and closes it. */
export async function finished(page, account) {
  const panel = page.getByRole('complementary', { name: 'Work on objects' });
  await panel.getByRole('button', { name: 'Close' }).waitFor();
  assert.equal((await panel.getByRole('status').innerText()).trim(), account);
  await panel.getByRole('button', { name: 'Close' }).click();
}
