// The console with a healthy cluster, a full disk, a failed node and a lost majority. Also takes the docs' screenshots of these.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from './cluster.mjs';
import { nightly } from './nightly.mjs';
import { DESK, HOSTILE, PHONE, cluster, create, fits, image, isAccessible, open, post, state, url } from './support.mjs';

const row = async (page, title) => (await page.locator(`dt:text-is("${title}") + dd`).textContent()).trim();

nightly('the jobs are listed, and a failing one names its item and cause', async (t) => {
  const page = await open(t, PHONE);
  await page.getByText(/^Show \d+ jobs?$/).click();
  await page.locator('.jobs [data-state=ok]', { hasText: /^inode-reserve(idle|working)/ }).waitFor();

  const node = `ringo-${cluster.nodes[0].id}@127.0.0.1`;
  const problem = { node, item: HOSTILE[0], cause: `${'x'.repeat(200)} (Permission denied)`, since: new Date().toISOString() };
  const jobs = [{ name: 'scrub', state: 'failing', backlog: 7, failed: 1, last_error: problem, problems: [problem] }];
  const health = await (await fetch(`${cluster.nodes[0].url}/mon/ring/health`)).json();
  await page.route(/mon\/ring\/jobs/, (route) => route.fulfill({ json: { jobs, unreachable: [], not_reporting: [node] } }));
  await page.route(/mon\/ring\/health/, (route) => route.fulfill({ json: { ...health, state: 'degraded' } }));
  await page.getByRole('heading', { name: /a background job needs attention/ }).waitFor();
  await page.locator('.jobs [data-state=bad]', { hasText: /^scrubfailing71–.*Permission denied/ }).waitFor();
  assert.match(await page.textContent('.jobs .lost'), /^scrub on \w{8} since \d\d:.*: <img .*Permission denied\)$/);
  await page.getByText(`No report from ${cluster.nodes[0].id.slice(0, 8)}.`).waitFor();
  await fits(page);
  await isAccessible(page, 'a failing job');
});

test('data in memory is announced', async (t) => {
  const page = await open(t);
  const health = await (await fetch(`${cluster.nodes[0].url}/mon/ring/health`)).json();
  const names = cluster.nodes.map(({ id }) => `ringo-${id}@127.0.0.1`);
  await page.route(/mon\/ring\/health/, (route) => route.fulfill({ json: { ...health, in_memory: names } }));
  await page.getByText('In memory: all data is lost when the nodes stop.').waitFor();
});

nightly('a standby shows its lag, and why its mirror has stopped', async (t) => {
  const send = async (path, options) => {
    const reply = await fetch(url + path, options);
    const text = await reply.text();
    assert.ok(reply.ok, text);
    return text;
  };
  const report = (fields) => send('/mon/mirror', { method: 'POST', body: JSON.stringify([{ path: 'copy', ...fields }]) });
  const { creation } = JSON.parse((await send('/mon/mirror')).split('\n').find((line) => line.includes('"events"')));
  const settings = await send(`/mon/mirror/events/settings?creation=${creation}`);
  const page = await open(t, PHONE);
  await state(page, 'ok');
  assert.equal(await page.locator('.standbys').count(), 0);

  await send('/mon/mirror/copy/settings?creation=1', { method: 'POST', body: settings });
  await page.getByText('Standbys: 1. The slowest, copy, has never been level with its source.').waitFor();
  await report({ lag_millis: 3 * 3_600_000 });
  await page.getByText('Standbys: 1. The slowest, copy, has a lag of 3 hours.').waitFor();
  // A mirror that has died leaves only a report that grows older.
  await report({ lag_millis: 6 * 60_000 });
  await page.getByText('has a lag of 6 minutes.').waitFor();
  assert.equal(await page.textContent('h1'), 'All data is available, but a standby is behind its source.');
  await page.getByText('1 standby has not been level with the source in the last 5 minutes.').waitFor();
  assert.match(await cluster.status(), /^warning: 1 standby has not been level/m);
  const list = await open(t, DESK, '/#/');
  await list.getByRole('link', { name: 'standby behind' }).waitFor();
  await list.getByRole('row', { name: 'copy' }).getByText('standby', { exact: true }).waitFor();
  await list.getByRole('link', { name: 'copy', exact: true }).click();
  await list.getByText('This is a standby').waitFor();
  assert.equal(await list.locator('main form[aria-label], main input[type=file]').count(), 0);
  await list.goto('about:blank');
  await report({ lag_millis: 0 });
  await state(page, 'ok');
  await report({ problem: `${HOSTILE[0]} ${'x'.repeat(200)}` });
  await page.getByText('The mirror has stopped for 1 bucket or domain. What to do').waitFor();
  assert.match(await page.textContent('.standbys li'), /^copy: <img .*x{200}$/);
  const guide = await page.getByRole('link', { name: 'What to do' }).getAttribute('href');
  assert.match(await send(`/page/docs/${guide.split(/[?#]/)[1]}.md`), /^## If a bucket stops$/m);
  await fits(page);
  await isAccessible(page, 'a stopped mirror');

  await send('/mon/data/copy', { method: 'DELETE' });
  await page.locator('.standbys').waitFor({ state: 'detached' });
});

const s3 = async (method, target, body) => (await fetch(`${url}/mon/s3/${target}`, { method, body, headers: { 'Ringo-Command': 's3' } })).text();

/** With one of three nodes down, a quota takes effect, and an erasure says that it has yet to reach a node. */
async function limitAndErase(t) {
  const page = await open(t, DESK, '/#settings/small');
  page.mayFail = true; // Chromium writes each 404 to the console.
  const upload = () => s3('PUT', 'small/k', Buffer.alloc(600_000));
  await page.getByLabel('Quota in GB').fill('0.001');
  await page.getByRole('button', { name: 'Set quota' }).click();
  await page.getByText('Saved.').waitFor();
  for (let i = 0; i < 2; i += 1) assert.equal(await upload(), '');
  await page.getByText('Uploads are refused.').waitFor();
  await until('the quota refuses an upload', async () => (await upload()).includes('QuotaExceeded'));

  await page.goto(`${url}/#/secrets/k`);
  await page.getByRole('button', { name: 'Erase version …' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Erase version' }).click();
  await page.getByText(/^Some nodes have yet to erase version/).waitFor();
  await page.getByText('This key has no value.').waitFor();
  assert.equal((await fetch(`${cluster.nodes[1].url}/mon/data/secrets/k?latest`)).status, 404);

  await page.goto(`${url}/#/replaced/k`);
  for (const name of ['Erase versions from all disks …', 'Erase deleted content …']) await page.getByRole('button', { name }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Erase deleted content' }).click();
  await page.getByText('Some nodes have yet to erase 1 deleted version.').waitFor();
  assert.equal(await s3('GET', 'replaced/k'), 'second');
  await page.goto('about:blank');
}

test('each state says what is wrong, since when, where, what works, and what to do', async (t) => {
  const page = await open(t);
  await state(page, 'ok');
  await page.locator('.nodes tbody tr').nth(2).waitFor();

  const full = (await cluster.add(['--set', 'ringo.store.min-free-space=1PiB'])).slice(0, 8);
  await state(page, 'read-only');
  assert.match(await row(page, 'Since'), /^\d\d:\d\d:\d\d, \d+ (second|minute)s? ago$/);
  assert.match(await row(page, 'Where'), new RegExp(`^${full} 127.0.0.1$`));
  assert.match(await row(page, 'Still works'), /^Puts can fail.*Everything else works/);
  assert.match(await row(page, 'What to do'), /^Free up space.*\.\/ringo ring Step by step: disk full$/);
  await page.locator('.nodes [data-state=bad]', { hasText: /read-only.*full/ }).waitFor();
  await isAccessible(page, 'a full disk');
  await image(page, 'console-full-disk');

  await cluster.removeAdded();
  await state(page, 'ok');
  for (const [target, body] of [['small/'], ['replaced/'], ['replaced/k', 'first'], ['replaced/k', 'second']]) assert.equal(await s3('PUT', target, body), '');
  await create('secrets');
  await post(url, '/mon/data/secrets/k', 'secret');
  const dead = cluster.nodes[2].id;
  cluster.kill(2);
  await state(page, 'under-replicated');
  await page.locator('.nodes [data-state=bad]', { hasText: new RegExp(`^${dead.slice(0, 8)}.*missing since`) }).waitFor();
  assert.match(await row(page, 'Where'), new RegExp(`^${dead.slice(0, 8)} 127.0.0.1 unreachable since`));
  assert.match(await row(page, 'What to do'), new RegExp(`ringo start --data DIRECTORY/${dead} --as-before`));
  await page.getByText('2 of 3 reachable').waitFor();
  await image(page, 'console-dead-node');
  await page.getByRole('link', { name: 'Data', exact: true }).click();
  await page.locator('.domains tbody tr', { hasText: 'events' }).getByText('at most 2 of 3').waitFor();
  await page.getByRole('link', { name: 'under-replicated', exact: true }).click();
  await t.test('quotas and erasure work with one node down', limitAndErase);

  cluster.kill(1);
  await state(page, 'unavailable');
  assert.match(await row(page, 'What to do'), /ringo forget ringo-.* ringo-.*most nodes are lost$/);
  await page.locator('.nodes [data-state=bad]').nth(1).waitFor();
  await page.getByText(/no leader; .*ringo forget/).waitFor();
  await isAccessible(page, 'no majority');
  await image(page, 'console-no-majority');

  page.mayFail = true;
  cluster.kill(0);
  await page.getByRole('alert').getByText(/not responding\. Last updated at/).waitFor();
});
