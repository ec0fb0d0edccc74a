// Times the deletion of a folder in the console, beside `mc rm --recursive` on the same node.
// Requires MinIO's mc on the PATH. The argument is the number of objects, by default 100,000.

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { chromium } from 'playwright-core';
import { freePorts, until } from './cluster.mjs';

const RINGO = fileURLToPath(new URL('../../../../ringo', import.meta.url));
const TIMEOUT_MS = 1_800_000;
const objects = Number(process.argv[2] ?? 100_000);
const directory = mkdtempSync(join(tmpdir(), 'ringo-delete-'));
const http = await freePorts(3);
const [s3, remoting] = [http + 1, http + 2];
const env = {
  ...process.env,
  MC_CONFIG_DIR: join(directory, 'mc'),
  MC_HOST_ringo: `http://any:anything@127.0.0.1:${s3}`,
};

const mc = async (...words) => (await promisify(execFile)('mc', words, { env, maxBuffer: Infinity, timeout: TIMEOUT_MS })).stdout;

/** Fills a new bucket, and prints how long a deletion takes to empty it. */
async function time(label, bucket, remove) {
  await until(`${bucket} is created`, () => mc('mb', '--ignore-existing', bucket).then(() => true, () => false));
  await mc('cp', '--quiet', '--recursive', join(directory, 'folder'), bucket);
  const start = performance.now();
  await remove(bucket);
  const seconds = (performance.now() - start) / 1000;
  assert.equal(await mc('ls', '--recursive', bucket), '');
  console.log(`${seconds.toFixed(1).padStart(7)} s  ${label}`);
}

const options = [`--data=${directory}/ringo`, `--http-port=${http}`, `--s3-port=${s3}`, `--port=${remoting}`];
const node = spawn(RINGO, ['start', ...options], { stdio: 'ignore' });
const ended = once(node, 'exit');
let browser;
try {
  mkdirSync(join(directory, 'folder'));
  for (let i = 0; i < objects; i += 1) writeFileSync(join(directory, 'folder', `${i}`), randomBytes(1000));
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium' });
  const page = await browser.newPage();
  page.setDefaultTimeout(TIMEOUT_MS);
  await time('the console, with its count', 'ringo/console', async () => {
    await page.goto(`http://127.0.0.1:${http}/#/console`);
    await page.getByLabel('Select folder/', { exact: true }).check();
    await page.getByRole('button', { name: 'Delete …' }).click();
    await page.getByRole('button', { name: 'Delete permanently' }).click();
    const total = objects.toLocaleString('en');
    await page.getByText(`Deleted ${total} of ${total} objects`).waitFor();
  });
  await page.close();
  await time('mc', 'ringo/client', (bucket) => mc('rm', '--recursive', '--force', `${bucket}/folder/`));
} finally {
  await browser?.close();
  node.kill('SIGKILL');
  await ended;
  rmSync(directory, { recursive: true });
}
