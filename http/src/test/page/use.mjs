// Everyday use of the console on a healthy cluster.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { nightly } from './nightly.mjs';
import { DESK, HOSTILE, PHONE, PICTURE, cluster, create, fits, open, post, state, url } from './support.mjs';

test('a healthy cluster is shown with its nodes, domains and load', async (t) => {
  const page = await open(t);
  await state(page, 'ok');
  assert.equal(await page.textContent('h1'), 'The cluster is healthy.');
  assert.match(await page.textContent('.lead'), /^All 3 nodes are up, and \d+ chunks are fully replicated\.$/);
  const nodes = page.locator('.nodes tbody tr');
  // A node reports its load only after the first interval.
  await nodes.filter({ hasText: 'per second' }).nth(2).waitFor();
  await nodes.getByText(/^leader, lag \d/).waitFor();
  assert.deepEqual((await nodes.locator('button').allTextContents()).sort(), cluster.nodes.map((node) => node.id.slice(0, 8)).sort());
  for (const row of await nodes.allTextContents()) assert.match(row, /up.* [\d.]+ \wB of [\d.]+ \wB used, .* left, forecast after an hour.* of .*per second(leader|voter|observer), lag \d+0\.4\.0$/);
  await page.locator('.overview').getByText('Off', { exact: true }).waitFor();
  await page.locator('.overview').getByText(/^(at least )?[\d.]+ kB$/).waitFor();
  await page.locator('#load ~ .charts canvas').nth(1).waitFor();
  await page.getByRole('link', { name: 'Data', exact: true }).click();
  assert.match(await page.locator('.domains tr', { hasText: 'events' }).textContent(), /^events[\d.]+ kB303$/);
});

test('a domain is created, and its values are put, looked at and downloaded', async (t) => {
  const page = await open(t, DESK, '/#/');
  await page.getByText('New bucket, domain or table').click();
  await page.getByLabel('Name', { exact: true }).fill('made here/ü');
  await page.getByLabel('Kind').selectOption('domain');
  await page.getByLabel('Replicas').fill('3');
  await page.getByRole('button', { name: 'Create' }).click();
  await page.getByText('Created.').waitFor();
  await page.getByLabel('Kind').selectOption('domain');
  await page.getByLabel('Name', { exact: true }).fill('made here/ü');
  await page.getByRole('button', { name: 'Create' }).click();
  await page.getByText('domain already exists').waitFor();
  await page.getByRole('link', { name: 'made here/ü' }).click();
  await page.getByText('No keys yet.').waitFor();

  const put = page.getByRole('form', { name: 'Put a value' });
  const key = put.getByLabel('Key', { exact: true });
  for (const value of ['first ✓', '{"big":12345678901234567890,"tags":["<b>"],"none":[]}']) {
    await key.fill('k/1%');
    await put.getByLabel('Value').fill(value);
    await put.getByRole('button', { name: 'Put' }).click();
    await page.waitForFunction(() => document.querySelector('textarea').value === '');
  }
  await page.getByRole('link', { name: 'k/', exact: true }).click();
  await page.getByRole('link', { name: '1%' }).click();
  await page.getByText('2 versions').waitFor();
  assert.equal(await key.inputValue(), 'k/1%');
  for (const buffer of [Buffer.from([0, 1, 0xff, 0x41]), PICTURE]) {
    await put.locator('input[type=file]').setInputFiles({ name: 'f', mimeType: 'text/html', buffer });
    await put.getByRole('button', { name: 'Put' }).click();
    await page.waitForFunction(() => document.querySelector('form input[type=file]').value === '');
  }
  await page.getByText('4 versions').waitFor();
  await page.locator('.values pre').nth(2).waitFor();
  assert.deepEqual((await page.locator('.values pre').allTextContents()).reverse(), [
    'first ✓', '{\n  "big": 12345678901234567890,\n  "tags": [\n    "<b>"\n  ],\n  "none": []\n}', `00 01 ff 41${' '.repeat(15)}...A`]);
  assert.equal(await page.locator('.values img').evaluate((image) => image.decode().then(() => image.naturalWidth)), 1);
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Download' }).nth(1).click()]);
  assert.deepEqual([...readFileSync(await download.path())], [0, 1, 0xff, 0x41]);

  await page.getByText('Replica placement').click();
  await page.waitForFunction(() => document.querySelectorAll('.scroll tbody tr').length === 3);
  page.mayFail = true; // Chromium writes each 404 to the console.
  await page.getByRole('searchbox', { name: 'Key' }).fill('none');
  await page.keyboard.press('Enter');
  await page.getByText('This key has no value.').waitFor();

  await page.getByText('Erasure coding', { exact: true }).click();
  await page.getByRole('button', { name: 'Set coding …' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Set coding' }).click();
  await page.getByText(/Nothing was changed: .*needs/).waitFor();
});

nightly('keys are found by prefix, page by page', async (t) => {
  await create('pages');
  const lines = Array.from({ length: 250 }, (_, i) => JSON.stringify({ key: `${i % 2 ? 'odd' : 'even'}/${1000 + i}`, text: 'v' }));
  const put = await fetch(`${url}/mon/data/pages?batch&summary`, { method: 'POST', headers: { 'Content-Type': 'application/x-ndjson' }, body: lines.join('\n') });
  assert.equal(put.status, 200);
  const page = await open(t, DESK, '/#/');
  await page.getByRole('link', { name: 'pages' }).click();
  const keys = page.locator('.keys li');
  await keys.nth(1).waitFor();
  assert.deepEqual(await keys.allTextContents(), ['even/', 'odd/']);
  await page.getByRole('searchbox', { name: 'Key' }).pressSequentially('odd/');
  await page.waitForFunction(() => document.querySelector('.keys li').textContent === 'odd/1001');
  assert.equal(await keys.count(), 100);
  await page.getByRole('button', { name: 'More keys' }).click();
  await keys.nth(124).waitFor();
  assert.equal(await keys.count(), 125);
  assert.equal(await keys.last().textContent(), 'odd/1249');
  assert.equal(await page.getByRole('button', { name: 'More keys' }).count(), 0);
  await page.getByRole('searchbox', { name: 'Key' }).fill('none');
  await page.getByText('No keys match this prefix.').waitFor();
});

test('a key of a table is changed only if nobody else has changed it', async (t) => {
  const page = await open(t, DESK, '/#/');
  page.mayFail = true; // Chromium writes each 404 and 412 to the console.
  await page.getByText('New bucket, domain or table').click();
  await page.getByLabel('Name', { exact: true }).fill('<i>sessions</i>');
  await page.getByLabel('Kind').selectOption('table');
  await page.getByText('Advanced options').click();
  await page.getByLabel('Partitions').fill('2');
  await page.getByRole('button', { name: 'Create' }).click();
  await page.getByRole('link', { name: '<i>sessions</i>' }).click();
  const form = page.getByRole('form', { name: 'Put a value' });
  const press = (name) => form.getByRole('button', { name }).click();
  const remove = async () => {
    await press('Delete key permanently …');
    await page.getByRole('dialog').getByRole('button', { name: 'Delete key permanently' }).click();
  };
  await form.getByLabel('Key', { exact: true }).fill('a/1');
  await form.getByLabel('Value').fill('<b>Ada</b>');
  await press('Set');
  await form.getByText('Stored: a/1.').waitFor();
  await form.getByLabel('Key', { exact: true }).fill('a/1');
  await press('Set');
  await form.locator('[data-state=failed]').waitFor();
  await page.getByRole('link', { name: 'a/1' }).click();
  await press('Replace …');
  await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click();
  await page.getByText(/^Version \d+$/).waitFor();
  assert.equal(await page.locator('.values pre').textContent(), '<b>Ada</b>');

  const path = `${url}/mon/table/${encodeURIComponent('<i>sessions</i>')}/a%2F1`;
  assert.equal((await fetch(path, { method: 'PUT', body: 'Bob' })).status, 200);
  await remove();
  await form.getByText(/^The key has version \d+/).waitFor();
  assert.equal(await (await fetch(path)).text(), 'Bob');
  await page.locator('.values pre', { hasText: 'Bob' }).waitFor();
  await remove();
  await page.getByText('This key has no value.').waitFor();
  assert.equal((await fetch(path)).status, 404);
});

test('a link leads to no other path than that of a key', async (t) => {
  const page = await open(t, DESK, '/#/events/..\\..\\data\\invoices');
  const key = page.getByRole('form', { name: 'Put a value' }).getByLabel('Key', { exact: true });
  assert.equal(await key.inputValue(), '');
});

nightly('the keyboard is enough', async (t) => {
  const page = await open(t, DESK, '/#/');
  await page.locator('.domains tbody tr').nth(2).waitFor();
  const tabTo = async (name) => {
    for (let i = 0; i < 30; i += 1) {
      await page.keyboard.press('Tab');
      if (await page.evaluate(() => document.activeElement.textContent || document.activeElement.getAttribute('aria-label')) === name) return;
    }
    assert.fail(`${name} is not reached`);
  };
  await tabTo('Find a domain or table');
  await page.keyboard.type('event');
  await tabTo('events');
  await page.keyboard.press('Enter');
  await page.locator('h2:focus', { hasText: 'events' }).waitFor();
  await tabTo('2026-12-12');
  await page.keyboard.press('Enter');
  await page.getByText('3 versions').waitFor();
  await page.goBack();
  await page.goBack();
  await page.locator('.domains').waitFor();
});

test('hostile names are text, whatever they look like', async (t) => {
  for (const name of HOSTILE) await create(encodeURIComponent(name));
  await create('%FF%FE%00');
  await post(url, `/mon/data/${encodeURIComponent(HOSTILE[0])}/${encodeURIComponent(HOSTILE[1])}`, HOSTILE[2]);
  const page = await open(t, PHONE, '/#/');
  for (const name of [...HOSTILE, '%FF%FE%00']) {
    await page.getByLabel('Find a domain or table').fill(name.includes('\n') ? 'gnp.exe' : name.slice(0, 60));
    const link = page.locator('.domains tbody a');
    await page.waitForFunction(() => document.querySelectorAll('.domains tbody a').length === 1);
    await fits(page);
    const shown = await link.textContent();
    assert.equal(shown, name.includes('\n') ? '[U+202E]gnp.exe[U+0000][U+000A][U+2028]' : name);
    await link.click();
    await page.waitForFunction((wanted) => document.querySelector('#domain bdi')?.textContent === wanted, shown);
    await fits(page);
    if (name === HOSTILE[0]) {
      for (const part of HOSTILE[1].split(/(?<=\/)/)) await page.getByRole('link', { name: part, exact: true }).click();
      await page.locator('.values pre').waitFor();
      assert.equal(await page.locator('.values pre').textContent(), HOSTILE[2]);
    }
    assert.equal(await page.locator('main img, main script, main iframe').count(), 0);
    await page.getByRole('link', { name: 'Data', exact: true }).click();
  }
});
