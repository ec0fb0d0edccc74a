import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { Ringo } from '../src/ringo.js';

const STEPS = 40;
const MIB = 1024 * 1024;

/** Reads a MiB, or writes a byte, every 100 ms. */
async function serveSlowly(request, response) {
  let size = 0;
  for await (const part of request) {
    if ((size % MIB) + part.length >= MIB) {
      await pause(100);
    }
    size += part.length;
  }
  if (request.method === 'POST') {
    response.write(JSON.stringify(['ok', 'node', 'chunk', `${size} of ${request.headers['content-length']}`]));
  } else if (request.url.startsWith('/mon/data')) {
    for (let step = 0; step < STEPS; step++) {
      response.write('v');
      await pause(100);
    }
  }
  response.end();
}

test('a transfer that makes progress outlasts the timeout', async (context) => {
  const server = createServer(serveSlowly).listen(0, '127.0.0.1');
  context.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const ringo = new Ringo(`127.0.0.1:${server.address().port}`, { timeout: 3 });
  const value = new Uint8Array(STEPS * MIB);

  const [ofBytes, ofBlob, read] = await Promise.all([
    ringo.put('d', 'k', value),
    ringo.put('d', 'k', new Blob([value])),
    ringo.getOne('d', 'k'),
  ]);
  assert.equal(ofBytes, `${value.length} of ${value.length}`);
  assert.equal(ofBlob, ofBytes);
  assert.equal(read.length, STEPS);
});
