// Takes the README's screenshot: the three nodes of its first command, after five minutes of a light load.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { chromium } from 'playwright-core';
import { Cluster, freePorts, pause } from './cluster.mjs';

const SIZES = { events: 500, invoices: 20_000, photos: 100_000 };

async function send(url, method, body) {
  const reply = await fetch(url, { method, body });
  await reply.arrayBuffer();
  assert.ok(reply.ok, url);
}

const cluster = await Cluster.start(3, ['--s3-port', await freePorts(3)]);
try {
  const names = Object.keys(SIZES);
  for (const name of names) await send(`${cluster.nodes[0].url}/mon/data/${name}?create`, 'POST');
  for (let i = 0, end = Date.now() + 300_000; Date.now() < end; i += 1) {
    const name = names[Math.floor(i / 3) % names.length];
    const key = `${cluster.nodes[i % 3].url}/mon/data/${name}/${i}`;
    await send(key, 'PUT', Buffer.alloc(SIZES[name], i));
    for (let j = 0; j < 4; j += 1) await send(`${key}?latest`, 'GET');
    await pause(40 + 20 * Math.sin(i / 400));
  }

  const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox', '--disable-gpu'],
  });
  const page = await browser.newPage({ viewport: { width: 1180, height: 900 }, reducedMotion: 'reduce' });
  await page.goto(cluster.nodes[0].url);
  await page.locator('#load ~ .charts canvas').nth(1).waitFor();
  await pause(1000);
  await page.screenshot({ path: join(process.env.PAGE_IMAGES, 'console.png'), fullPage: true });
  await browser.close();
} finally {
  await cluster.end();
}
