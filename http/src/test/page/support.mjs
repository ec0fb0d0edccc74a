// Shared fixtures: a three-node cluster, a browser, and hostile names.

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { chromium } from 'playwright-core';
import { Cluster, freePorts } from './cluster.mjs';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
export const IMAGES = process.env.PAGE_IMAGES;
export const TIMEOUT_MS = 90_000;

export const DESK = { viewport: { width: 1180, height: 900 } };
export const PHONE = { viewport: { width: 360, height: 740 }, isMobile: true, hasTouch: true };

/** Names that an attacker might choose. */
export const HOSTILE = [
  '<img src=x onerror="globalThis.broken=1">',
  '"><script>globalThis.broken=1</script>',
  '\'"`${7*7}{{7*7}}',
  '\u202egnp.exe\u0000\n\u2028',
  'عربي עברית',
  '../../../mon/ring/leave?x=#y',
  'x'.repeat(1024),
  '\u{1F300}'.repeat(256),
];

export const PICTURE = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==', 'base64');

export let cluster;
export let browser;
export let url;
let secured;

before(async () => {
  cluster = await Cluster.start(3);
  url = cluster.nodes[0].url;
  browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox', '--disable-gpu'],
  });
  for (const name of ['events', 'invoices', 'photos']) await create(name);
  for (let i = 0; i < 30; i += 1) await post(cluster.nodes[i % 3].url, `/mon/data/events/2026-12-${10 + (i % 10)}`, `{"sensor":${i},"value":1.${i}}`);
});

after(async () => {
  await browser?.close();
  await cluster?.end();
  await secured?.end();
});

/** Returns the URL and the administrator's token of a separate node that requires tokens. Starts it on first use. */
export async function nodeWithTokens() {
  if (!secured) {
    const key = join(cluster.directory, 'master-key');
    writeFileSync(key, 'k'.repeat(32));
    secured = await Cluster.start(1, ['--set', 'ringo.http.tokens=on', '--set', `ringo.http.s3.master-key-file=${key}`, '--s3-port', await freePorts(1)]);
  }
  return { url: secured.nodes[0].url, admin: await secured.token(), directory: secured.directory };
}

/** Returns a blank page for the node with tokens, and requests as its administrator. The test fails if the page throws. */
export async function withTokens(t) {
  const { url: origin, admin } = await nodeWithTokens();
  const send = async (method, path, token, body) => {
    const reply = await fetch(origin + path, { method, body, headers: { Authorization: `Bearer ${token}`, 'Ringo-Command': 's3' } });
    assert.ok(reply.ok, `${path}: ${reply.status}`);
    return reply;
  };
  const ask = async (method, path, token = admin) => (await send(method, path, token)).json();
  const page = await newPage(t, DESK, origin);
  page.mayFail = true; // Chromium writes each 401 to the console.
  const thrown = [];
  page.on('pageerror', (error) => thrown.push(String(error)));
  t.after(() => assert.deepEqual(thrown, []));
  return {
    url: origin,
    admin,
    page,
    ask,
    s3: (method, path, body) => send(method, `/mon/s3/${path}`, admin, body),
    create: async (name, rights) => (await ask('POST', `/mon/tokens/${name}?${rights}`)).token,
    signIn: async (token) => {
      await page.getByLabel('Token').fill(token);
      await page.getByRole('button', { name: 'Sign in' }).click();
    },
  };
}

export async function post(to, path, body) {
  const reply = await fetch(to + path, { method: 'POST', body });
  const [status] = await reply.json();
  assert.equal(status, 'ok', path);
}

export const create = (path) => post(url, `/mon/data/${path}?create`);

/** Opens a blank page. The test fails if the page logs an error or contacts another origin. */
export async function newPage(t, options, origin) {
  const context = await browser.newContext({ ...options, reducedMotion: 'reduce' });
  const page = await context.newPage();
  page.setDefaultTimeout(TIMEOUT_MS);
  const errors = [];
  page.on('console', (message) => { if (message.type() === 'error') errors.push(`${message.text()} ${message.location().url}`); });
  page.on('pageerror', (error) => errors.push(String(error)));
  page.on('dialog', (dialog) => { errors.push(`dialog ${dialog.message()}`); dialog.dismiss(); });
  page.on('request', (request) => {
    // The chrome schemes are those of the PDF viewer.
    if (!/^(blob|data|chrome|chrome-extension):/.test(request.url()) && !request.url().startsWith(`${origin}/`)) errors.push(`asked for ${request.url()}`);
  });
  page.mayFail = false;
  t.after(async () => {
    const broken = await page.evaluate(() => globalThis.broken);
    await context.close();
    assert.equal(broken, undefined, 'a name ran as a script');
    if (!page.mayFail) assert.deepEqual(errors, []);
  });
  return page;
}

/** Opens the console of the cluster. */
export async function open(t, options = DESK, path = '/') {
  const page = await newPage(t, options, url);
  await page.goto(url + path);
  return page;
}

export const state = (page, wanted) => page.waitForSelector(`.health[data-state="${wanted}"]`);

export async function fits(page) {
  const [wide, window] = await page.evaluate(() =>
    [document.documentElement.scrollWidth, document.documentElement.clientWidth]);
  assert.ok(wide <= window, `the page is ${wide} wide in a window of ${window}`);
}

/** Fails on serious accessibility violations. */
export async function isAccessible(page, what) {
  await page.evaluate(AXE);
  const found = await page.evaluate(async () => (await globalThis.axe.run()).violations
    .filter((one) => one.impact === 'serious' || one.impact === 'critical')
    .map((one) => `${one.id}: ${one.nodes.map((node) => `${node.target} ${node.failureSummary}`).slice(0, 3).join('; ')}`));
  assert.deepEqual(found, [], what);
}

/** Takes a screenshot for the documentation if PAGE_IMAGES is set. */
export async function image(page, name, options = {}) {
  if (!IMAGES) return;
  mkdirSync(IMAGES, { recursive: true });
  await page.screenshot({ path: join(IMAGES, `${name}.png`), ...options });
}
