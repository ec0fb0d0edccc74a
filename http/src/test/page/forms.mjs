// Forms and lists report the server's present state, and offer only what the caller may do.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nightly } from './nightly.mjs';
import { DESK, PHONE, fits, isAccessible, newPage, nodeWithTokens, open, url } from './support.mjs';

async function request(origin, token, method, path, body) {
  const headers = { 'Ringo-Command': 's3', ...(token && { Authorization: `Bearer ${token}` }) };
  const reply = await fetch(`${origin}/mon/${path}`, { method, body, headers });
  const text = await reply.text();
  assert.ok(reply.ok, `${path}: ${text}`);
  return text;
}

const send = (...args) => request(url, '', ...args);
const quotaOf = async (name) => JSON.parse((await send('GET', `data?confirmed&name=${name}`)).split('\n')[0]).quota;
const press = (within, name) => within.getByRole('button', { name, exact: true }).click();

async function confirm(page, label, within = page) {
  await press(within, `${label} …`);
  await press(page.getByRole('dialog'), label);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Opens a page on which requests may fail, because Chromium logs each error status. */
async function openAt(t, path, options = DESK) {
  const page = await open(t, options, path);
  page.mayFail = true;
  return page;
}

/** Submits a form, and returns its message once that request is over. */
async function outcome(form, button) {
  const status = form.getByRole('status');
  await status.evaluate((element) => element.removeAttribute('data-state'));
  await press(form, button);
  return form.locator('[data-state=done], [data-state=failed]').textContent();
}

/** Fills in the form for a new name, and returns a function that submits it. */
async function prepare(page, kind, name, quota = '') {
  const form = page.getByRole('form', { name: 'New bucket, domain or table' });
  await page.locator('details.new').evaluate((details) => details.setAttribute('open', ''));
  await form.getByLabel('Name', { exact: true }).fill(name);
  await form.getByLabel('Kind').selectOption(kind);
  if (kind === 'bucket') {
    await form.getByLabel('Quota in GB').fill(quota);
    await form.getByLabel('keep old versions').check();
  }
  return () => outcome(form, 'Create');
}

test('a name that exists is refused, and nothing of it changes', async (t) => {
  await send('PUT', 's3/taken/');
  await send('POST', 'table/taken-table?create&partitions=1');
  const page = await openAt(t, '/#/');
  for (const name of ['taken', 'events', 'taken-table']) {
    for (const kind of ['bucket', 'domain', 'table']) {
      assert.match(await (await prepare(page, kind, name, '1'))(), /already exists/, `${kind} ${name}`);
    }
    assert.equal(await quotaOf(name), undefined);
  }
  assert.doesNotMatch(await send('GET', 's3/taken/?versioning'), /Enabled/);
});

nightly('of two people who create a bucket, domain or table at once, one is told that it exists', async (t) => {
  const pages = [await openAt(t, '/#/'), await openAt(t, '/#/')];
  for (const kind of ['bucket', 'domain', 'table']) {
    const name = `twin-${kind}`;
    // Hold the first request back until the second is there.
    const held = [];
    for (const page of pages) {
      await page.route(new RegExp(`/${name}(/$|\\?create)`), (route) => held.push(route) === 2 && held.forEach((one) => one.continue()), { times: 1 });
    }
    const submits = await Promise.all(pages.map((page, i) => prepare(page, kind, name, `${i + 1}`)));
    const messages = await Promise.all(submits.map((submit) => submit()));
    const winner = messages.indexOf('Created.');
    assert.match(messages[1 - winner], /already exists/, kind);
    if (kind === 'bucket') assert.equal(await quotaOf(name), (winner + 1) * 1e9);
  }
});

test('an invalid bucket name gets the rule for names, and stores no object', async (t) => {
  await send('PUT', 's3/vers/');
  const page = await openAt(t, '/#/');
  for (const name of ['vers/2027', 'vers/', 'Vers', 'vers?acl', 'v', '..', 've..rs', '10.0.0.1']) {
    assert.match(await (await prepare(page, 'bucket', name))(), /^A bucket name .*3 to 63/, name);
  }
  assert.doesNotMatch(await send('GET', 's3/vers/'), /<Key>/);
});

test('a setting that is submitted twice stays as it was set', async (t) => {
  await send('PUT', 's3/twice/');
  const page = await openAt(t, '/#settings/twice');
  const quota = page.getByRole('form', { name: 'Set quota' });
  await quota.getByLabel('Quota in GB').fill('1.1');
  for (let i = 0; i < 2; i += 1) assert.equal(await outcome(quota, 'Set quota'), 'Saved.');
  await quota.getByLabel('Quota in GB').fill('');
  await press(quota, 'Set quota');
  assert.equal(await quota.locator('input:invalid').count(), 1);
  assert.equal(await quotaOf('twice'), 1.1e9);
  await confirm(page, 'Remove quota');
  await page.getByRole('region', { name: 'Quota' }).getByText('None.').waitFor();

  const forms = [['Make public', 'Prefix', 'www/'], ['Add lifecycle rule', 'After days', '365'], ['Add CORS rule', 'Origin', 'https://a.example']];
  for (const [label, field, text] of forms) {
    const form = page.getByRole('form', { name: label }).last();
    await form.getByLabel(field).fill(text);
    for (const message of ['Added.', 'This rule already exists.']) {
      await confirm(page, label);
      await form.getByText(message).waitFor();
    }
  }
  assert.equal(await page.getByRole('button', { name: 'Remove rule …' }).count(), 3);
  assert.deepEqual(JSON.parse(await send('GET', 's3/twice/?policy')).Statement.flatMap((one) => one.Resource), ['arn:aws:s3:::twice/www/*']);
});

nightly('a lifecycle rule is a sentence', async (t) => {
  const rule = (filter, actions, status = 'Enabled') => `<Rule><Status>${status}</Status><Filter>${filter}</Filter>${actions}</Rule>`;
  await send('PUT', 's3/rules/');
  await send('PUT', 's3/rules/?lifecycle', `<LifecycleConfiguration>${[
    rule('<Prefix>logs/</Prefix>', '<Expiration><Days>365</Days></Expiration>'),
    rule('<And><Tag><Key>k</Key><Value>&lt;b></Value></Tag><ObjectSizeGreaterThan>1000</ObjectSizeGreaterThan></And>', '<Expiration><Date>2099-01-01T00:00:00Z</Date></Expiration>', 'Disabled'),
    rule('', '<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays><NewerNoncurrentVersions>2</NewerNoncurrentVersions></NoncurrentVersionExpiration>'),
    rule('', '<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration><AbortIncompleteMultipartUpload><DaysAfterInitiation>7</DaysAfterInitiation></AbortIncompleteMultipartUpload>'),
  ].join('')}</LifecycleConfiguration>`);
  const page = await openAt(t, '/#settings/rules', PHONE);
  const sentences = page.getByRole('region', { name: 'Lifecycle' }).locator('> .buttons > span');
  await sentences.first().waitFor();
  assert.deepEqual(await sentences.allTextContents(), [
    'Delete objects under “logs/” 365 days after they were stored.',
    'Disabled: Delete all objects in the whole bucket, if tagged k = <b> and larger than 1,000 bytes, from 2099-01-01 (UTC) on.',
    'Delete old versions in the whole bucket 1 day after they were replaced, but keep the newest 2 old versions of each object.',
    'Remove delete markers in the whole bucket that have no version left. Abort incomplete uploads in the whole bucket 7 days after they began.',
  ]);
  await fits(page);
  await page.getByText('Compression', { exact: true }).click();
  await page.getByText(/^Compression is on\./).waitFor();
});

test('a request that fails does not look like "off" or "none"', async (t) => {
  await send('PUT', 's3/unread/');
  const page = await newPage(t, DESK, url);
  page.mayFail = true;
  await page.route(/\?(object-lock|policy|lifecycle|cors)$|ring\/(jobs|nodes|load)|unread\/\?encoding/, (route) => route.fulfill({ status: 503, json: { message: 'Busy.' } }));
  await page.goto(`${url}/#settings/unread`);
  for (const name of ['Versioning', 'Public access', 'Lifecycle', 'CORS']) await page.getByRole('region', { name }).getByText('Unknown. Busy.').waitFor();
  assert.equal(await page.getByRole('button', { name: 'Enable …' }).count(), 0);
  // The quota comes from a poll, whose last answer stays on the page.
  await page.route(/usable&name=unread/, (route) => route.fulfill({ status: 503, json: { message: 'Busy.' } }));
  await page.locator('body').dispatchEvent('visibilitychange');
  await page.getByText('This page is not up to date: Busy.').waitFor();
  await page.getByRole('link', { name: 'Data', exact: true }).click();
  await page.getByLabel('Find a domain or table').fill('unread');
  await page.getByRole('row', { name: 'unread' }).getByText('not counted').waitFor();
  await page.getByRole('link', { name: 'Cluster', exact: true }).click();
  for (const what of ['background jobs is', 'nodes is', 'charts are']) await page.getByText(`${what} not up to date: Busy.`).waitFor();
});

test("a table's form starts afresh for each key, and deletes only what exists", async (t) => {
  await send('POST', 'table/notes?create&partitions=1');
  for (const key of ['a', 'b', 'c']) await send('PUT', `table/notes/${key}`, key);
  const page = await openAt(t, '/#/notes/a');
  const form = page.getByRole('form', { name: 'Put a value' });
  await page.locator('.values pre').waitFor();
  await form.getByLabel('Value').fill('draft');
  await send('PUT', 'table/notes/a', 'newer');
  await confirm(page, 'Replace');
  await form.getByText(/^The key has version \d+/).waitFor();
  await page.getByRole('link', { name: 'b', exact: true }).click();
  await page.locator('.values pre', { hasText: /^b$/ }).waitFor();
  assert.equal(await form.getByLabel('Value').inputValue(), '');
  assert.equal(await form.getByRole('status').textContent(), '');

  await send('DELETE', 'table/notes/b');
  for (const key of ['b', 'never']) {
    await form.getByLabel('Key', { exact: true }).fill(key);
    await press(form, 'Delete key permanently …');
    await page.getByRole('dialog').getByText(`The key ${key} has no value, so nothing was changed.`).waitFor();
    assert.deepEqual(await page.getByRole('dialog').getByRole('button').allTextContents(), ['Cancel']);
    await press(page.getByRole('dialog'), 'Cancel');
  }
  await form.getByLabel('Key', { exact: true }).fill('c');
  await press(form, 'Delete key permanently …');
  await page.getByRole('dialog').getByText('Its value is lost').waitFor();
  await send('DELETE', 'table/notes/c');
  await press(page.getByRole('dialog'), 'Delete key permanently');
  await form.locator('[data-state=failed]').waitFor();
});

test("a table's page shows and sets deadlines, and a new value keeps its key's", async (t) => {
  await send('POST', 'table/leases?create&partitions=1');
  await send('PUT', 'table/leases/k', 'first');
  const deadlineOf = async (key) => (await fetch(`${url}/mon/table/leases/${key}`)).headers.get('Ringo-Deadline');
  const hoursLeft = async (key) => Math.round((new Date(await deadlineOf(key)) - Date.now()) / 3_600_000);
  const page = await openAt(t, '/#/leases/k', { ...PHONE, timezoneId: 'UTC' });
  const form = page.getByRole('form', { name: 'Put a value' });
  const setTtl = async (name, seconds) => {
    await press(page, `Set ${name} …`);
    await page.getByRole('dialog').getByLabel('Time to live').fill(seconds);
    await press(page.getByRole('dialog'), 'Save');
  };
  const replace = async (text) => {
    await form.getByLabel('Value').fill(text);
    await confirm(page, 'Replace');
    await page.locator('.values pre', { hasText: text }).waitFor();
  };
  await page.getByText('None: new keys do not expire.').waitFor();
  await setTtl('default', '3600');
  await page.getByText('New keys expire after 3,600 seconds').waitFor();
  await replace('second');
  assert.equal(await deadlineOf('k'), null);

  await setTtl('deadline', '172800');
  const shown = await page.getByText(/^Deadline: /).textContent();
  const deadline = await deadlineOf('k');
  assert.equal(shown, `Deadline: ${deadline.slice(0, 19).replace('T', ' ')}`);
  assert.equal(await hoursLeft('k'), 48);
  await replace('third');
  assert.equal(await deadlineOf('k'), deadline);
  await fits(page);
  await isAccessible(page, 'a key with a deadline');
  await confirm(page, 'Remove deadline');
  await page.getByText('No deadline.').waitFor();

  for (const [key, ttl, hours] of [['usual', '', 1], ['longer', '7200', 2]]) {
    await form.getByLabel('Key', { exact: true }).fill(key);
    await form.getByLabel('Time to live').fill(ttl);
    assert.equal(await outcome(form, 'Set'), `Stored: ${key}.`);
    assert.equal(await hoursLeft(key), hours);
  }
  await confirm(page, 'Remove default');
  await page.getByText('None: new keys do not expire.').waitFor();
});

nightly('Find says what it matches, and Back keeps it', async (t) => {
  const page = await open(t, DESK, '/#/');
  await page.getByPlaceholder('Name contains').fill('vent');
  await page.getByRole('link', { name: 'events' }).click();
  await page.getByPlaceholder('Key starts with').fill('2026-12-11');
  await page.getByRole('link', { name: 'Cluster', exact: true }).click();
  await page.locator('.health').waitFor();
  await page.goBack();
  await page.locator('.keys li').waitFor();
  assert.deepEqual(await page.locator('.keys li').allTextContents(), ['2026-12-11']);
  await page.goBack();
  assert.equal(await page.getByPlaceholder('Name contains').inputValue(), 'vent');
});

nightly('a chart survives a range that shrinks under the pointer', async (t) => {
  const page = await newPage(t, DESK, url);
  let idle = 0;
  await page.route(/load\?hour/, (route) => {
    const counts = Array.from({ length: 120 }, (_, i) => (i < idle ? 0 : 30));
    const errors = counts.map((_, i) => (i === 0 ? 1 + idle : 0));
    return route.fulfill({ json: [{ ok: true, end: 1.8e9 + idle, seconds: 30, puts: counts, gets: counts, put_p99: counts, get_p99: counts, errors }] });
  });
  await page.goto(url);
  const plot = page.locator('.u-over').first();
  await plot.hover({ position: { x: (await plot.boundingBox()).width - 20, y: 20 } });
  idle = 110;
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  await page.getByText('111 failed requests').waitFor();
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  await page.mouse.move(0, 0);
  await page.locator('.u-legend').first().getByText('1.0').first().waitFor();
});

nightly('a job that fails on a single node gets a headline that agrees with the summary', async (t) => {
  const { url: origin, admin } = await nodeWithTokens();
  const health = JSON.parse(await request(origin, admin, 'GET', 'ring/health'));
  const page = await newPage(t, DESK, origin);
  await page.addInitScript((secret) => sessionStorage.setItem('ringo-token', secret), admin);
  await page.route(/ring\/health/, (route) => route.fulfill({ json: { ...health, state: 'degraded' } }));
  await page.goto(origin);
  await page.getByRole('heading', { name: 'a background job needs attention' }).waitFor();
  assert.match(await page.textContent('.health'), /a single copy/);
  assert.doesNotMatch(await page.textContent('.health'), /fully replicated/);
});

test('a reader is offered no change, and a key for one prefix sees its bucket', async (t) => {
  const { url: origin, admin } = await nodeWithTokens();
  const asAdmin = (...args) => request(origin, admin, ...args);
  await asAdmin('PUT', 's3/seen-bucket/');
  await asAdmin('POST', 'retention/seen-bucket?quota=1GB');
  await asAdmin('POST', 'data/seen-domain?create');
  await asAdmin('POST', 'data/seen-domain/k', 'v');
  await asAdmin('POST', 'table/seen-table?create&partitions=1&ttl=9000');
  await asAdmin('PUT', 'table/seen-table/k', 'v');
  const signIn = async (name, grants) => {
    const { token } = JSON.parse(await asAdmin('POST', `tokens/${name}?${grants}`));
    const page = await newPage(t, DESK, origin);
    page.mayFail = true;
    await page.addInitScript((secret) => sessionStorage.setItem('ringo-token', secret), token);
    await page.goto(`${origin}/#/`);
    await page.getByRole('link', { name: 'seen-bucket' }).waitFor();
    assert.equal(await page.getByText('New bucket, domain or table').count(), 0);
    return page;
  };
  const page = await signIn('looks', 'read=seen-*');
  for (const [path, texts, buttons] of [
    ['#settings/seen-bucket', ['Off', 'No rule deletes anything.', 'None'], []],
    ['#/seen-domain/k', ['1 version'], ['Open', 'Download']],
    ['#/seen-table/k', [/^Deadline/, /^New keys expire/], ['Open', 'Download']],
  ]) {
    await page.goto(`${origin}/${path}`);
    for (const text of texts) await page.getByText(text, { exact: true }).waitFor();
    assert.deepEqual(await page.locator('main button').allTextContents(), buttons, path);
  }
  const narrow = await signIn('narrow', 'read=seen-bucket/app/*');
  assert.deepEqual(await narrow.locator('.domains tbody a').allTextContents(), ['seen-bucket']);
});
