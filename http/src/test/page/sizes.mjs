// Screen sizes, colour schemes, large clusters, polling, and cross-site requests.

import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { until } from './cluster.mjs';
import { nightly } from './nightly.mjs';
import { DESK, PHONE, browser, fits, isAccessible, open, state, url } from './support.mjs';

nightly('axe finds nothing serious in light, dark and on a phone', async (t) => {
  for (const options of [DESK, { ...DESK, colorScheme: 'dark' }, { ...PHONE, colorScheme: 'dark' }]) {
    const page = await open(t, options);
    await page.locator('.nodes tbody tr').nth(2).waitFor();
    await isAccessible(page, 'the cluster');
    await fits(page);
    await page.getByRole('link', { name: 'Data', exact: true }).click();
    await page.locator('.domains tbody tr').nth(2).waitFor();
    await isAccessible(page, 'the domains');
    await fits(page);
    await page.goto(`${url}/#/events/2026-12-12`);
    await page.getByText('Replica placement').click();
    await page.locator('.scroll tbody tr').nth(2).waitFor();
    await page.locator('.values pre').first().waitFor();
    await isAccessible(page, 'a key');
    await fits(page);
  }
});

nightly('a thousand domains and fifty nodes can be browsed', async (t) => {
  const [one] = await (await fetch(`${url}/mon/ring/nodes?detail`)).json();
  const nodes = Array.from({ length: 50 }, (_, i) => ({
    ...one, node: `ringo-${(i * 83886080).toString(16).padStart(8, '0')}${'0'.repeat(24)}@10.0.0.${i}`, ok: i !== 42, disk_growth: 1e9, disk_full_in: 12,
  }));
  const domains = Array.from({ length: 1000 }, (_, i) =>
    JSON.stringify({ domain: `tenant-${i}`, path: `tenant-${i}`, id: '0', replicas: 3, keycache: false, noindex: false, chunks: 1, entries: i, size: i * 1000 }));
  for (const options of [DESK, PHONE]) {
    const page = await open(t, options);
    await page.route(/mon\/ring\/nodes/, (route) => route.fulfill({ json: nodes }));
    await page.route(/mon\/data\?size/, (route) => {
      const query = new URL(route.request().url()).searchParams;
      const matches = domains.filter((line) => line.includes(query.get('contains') ?? ''));
      const first = (query.get('order') === 'size' ? matches.reverse() : matches).slice(0, Number(query.get('limit') ?? Infinity));
      return route.fulfill({ body: [...first, `{"end":true,"matches":${matches.length}}\n`].join('\n') });
    });
    await page.reload();
    await page.getByText('Show more of 50').waitFor();
    await page.locator('.overview dd', { hasText: /500 MB.* in 1,000 buckets/ }).waitFor();
    assert.match(await page.locator('.nodes tbody tr').first().textContent(), /unreachable/);
    assert.match(await page.locator('.nodes tbody tr').nth(1).textContent(), /full in 12 days/);
    await fits(page);
    await page.getByRole('link', { name: 'Data', exact: true }).click();
    await page.getByRole('button', { name: 'Stored' }).click();
    await fits(page);
    await page.locator('.domains tbody tr').first().getByText('tenant-999').waitFor();
    await page.getByLabel('Find a domain or table').fill('tenant-77');
    await page.waitForFunction(() => document.querySelectorAll('.domains tbody tr').length === 10);
    await page.getByText('Show more of 11').click();
    await page.locator('.domains tbody tr').nth(10).waitFor();
  }
});

nightly('polling pauses while the page is hidden and backs off on errors', async (t) => {
  const page = await open(t);
  await state(page, 'ok');
  page.mayFail = true;
  let asked = 0;
  await page.route(/mon\/ring\/health/, (route) => { asked += 1; route.abort(); });
  await page.getByRole('alert').getByText(/not responding\. Last updated at/).waitFor();
  await page.waitForTimeout(5000);
  assert.ok(asked <= 3, `asked ${asked} times`);
  await page.unroute(/mon\/ring\/health/);
  await page.getByRole('alert').waitFor({ state: 'hidden' });
  const hide = (isHidden) => page.evaluate((hidden) => {
    Object.defineProperty(document, 'hidden', { value: hidden, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, isHidden);
  await hide(true);
  await page.waitForTimeout(500);
  let seen = 0;
  page.on('request', () => { seen += 1; });
  await page.waitForTimeout(2500);
  assert.equal(seen, 0);
  await hide(false);
  await until('it asks again', () => seen > 0);
});

test('a page of another site cannot create a domain', async (t) => {
  const server = createServer((request, response) => {
    response.setHeader('content-type', 'text/html');
    response.end(`<form method="post" enctype="text/plain" action="${url}/mon/data/stolen?create"><button>x</button></form>`);
  });
  await new Promise((done) => { server.listen(0, '127.0.0.1', done); });
  t.after(() => server.close());
  // One of another site, and one of the same host on another port.
  for (const host of ['localhost', '127.0.0.1']) {
    const page = await browser.newPage();
    await page.goto(`http://${host}:${server.address().port}/`);
    const [reply] = await Promise.all([page.waitForResponse(/stolen/), page.click('button')]);
    assert.equal(reply.status(), 403);
    assert.match(await page.textContent('body'), /cross-site/);
    await page.close();
  }
  assert.doesNotMatch(await (await fetch(`${url}/mon/data`)).text(), /stolen/);
});

nightly('ten thousand chunks are paged, and background work shows its progress', async (t) => {
  const health = await (await fetch(`${url}/mon/ring/health`)).json();
  const rebuild = { replicas_left: 40, bytes_left: 4e9, bytes_per_second: 2e7, seconds_left: 200 };
  const domain = JSON.stringify({ domain: 'big', path: 'big', id: '0', replicas: 3, chunks: 10000, entries: 1e9, size: 1e12 });
  const page = await open(t, PHONE);
  await page.route(/mon\/ring\/health/, (route) => route.fulfill({ json: { ...health, rebuild, index: { indexed: 1, pending: 3 } } }));
  await page.route(/mon\/data\?size/, (route) => route.fulfill({ body: `${domain}\n{"end":true,"domains":1,"matches":1}\n` }));
  await page.route(/mon\/data\/big/, (route) => route.fulfill({ body: '{"end":true}\n' }));
  await page.route(/mon\/domains\/domain/, (route) => route.fulfill({ json: [] }));
  await page.reload();
  await page.getByText('40 replicas (4.0 GB) left, 20 MB/s, about 3 minutes to go').waitFor();
  await page.getByText('1 of 4 sealed replicas done').waitFor();
  await page.getByRole('link', { name: 'Data', exact: true }).click();
  await page.getByRole('link', { name: 'big' }).click();
  await Promise.all([page.waitForRequest(/chunks=9990-9999/), page.getByText('Replica placement').click()]);
  await Promise.all([page.waitForRequest(/chunks=9980-9989/), page.getByRole('button', { name: 'Earlier' }).click()]);
  await isAccessible(page, 'many chunks');
  await fits(page);
});
