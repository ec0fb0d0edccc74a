/** What must be the same with the modules of Node.js and with fetch, which its older versions use. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, globalAgent } from 'node:http';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { Ringo } from '../src/ringo.js';

async function clientOf(context, serve) {
  const server = createServer((request, response) =>
    request.url.startsWith('/mon/ring/') ? response.end('[]') : serve(request, response),
  ).listen(0, '127.0.0.1');
  context.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return new Ringo(`127.0.0.1:${server.address().port}`, { timeout: 60 });
}

test('values are plain bytes with a memory of their own', async (context) => {
  const ringo = await clientOf(context, (request, response) =>
    response.end(request.url.includes('raw') ? 'v' : '{"value":"dg=="}\n{"end":true}\n'),
  );
  for (const value of [await ringo.getOne('d', 'k'), ...(await ringo.get('d', 'k'))]) {
    assert.deepEqual(value, new TextEncoder().encode('v'));
    assert.equal(value.buffer.byteLength, 1);
  }
});

test('a blob is sent with its type and length', async (context) => {
  const ringo = await clientOf(context, async (request, response) => {
    const body = (await request.toArray()).join('');
    const { 'content-type': type, 'content-length': length } = request.headers;
    response.end(JSON.stringify(['ok', 'node', 'chunk', `${type} ${length} ${body}`]));
  });
  assert.equal(await ringo.put('d', 'k', new Blob(['é'], { type: 'text/csv' })), 'text/csv 2 é');
});

test('a stream that fails is not sent as complete', async (context) => {
  let end;
  const ended = new Promise((resolve) => (end = resolve));
  let begin;
  const begun = new Promise((resolve) => (begin = resolve));
  const ringo = await clientOf(context, (request) => {
    request.on('data', begin).on('close', () => end(request.complete));
  });
  async function* failing() {
    yield 'part';
    await begun;
    throw new RangeError('unreadable');
  }
  await assert.rejects(ringo.put('d', 'k', failing()), /RangeError: unreadable/);
  assert.equal(await ended, false);
});

test('a refusal arrives before the end of the body', async (context) => {
  const ringo = await clientOf(context, (request, response) => {
    response.writeHead(413).end(JSON.stringify({ code: 'value-too-large', message: 'Too large.' }));
  });
  const endless = new Readable({ read: () => endless.push(new Uint8Array(65_536)) });
  const closed = new Promise((resolve) => endless.on('close', resolve));
  await assert.rejects(ringo.put('d', 'k', endless), { code: 'value-too-large', stored: false });
  // Only the modules promise to release the source.
  await (process.getBuiltinModule ? closed : endless.destroy());
});

test('a caller may reuse the buffer of a value at once', async (context) => {
  const ringo = await clientOf(context, async (request, response) => {
    response.end(JSON.stringify(['ok', 'node', 'chunk', (await request.toArray()).join('')]));
  });
  for (const size of [1, 200_000]) {
    const buffer = Buffer.alloc(size);
    const puts = ['a', 'b'].map((text) => ringo.put('d', 'k', buffer.fill(text)));
    assert.deepEqual(await Promise.all(puts), ['a'.repeat(size), 'b'.repeat(size)]);
  }
});

test('a connection that ends with neither a response nor an error fails the call', { timeout: 10_000 }, async (context) => {
  const ringo = await clientOf(context, (request, response) => {
    response.writeHead(101, { Connection: 'upgrade', Upgrade: 'other' }).end();
  });
  await assert.rejects(ringo.getOne('d', 'k', { timeout: 0.2 }), { name: 'RingoError' });
});

test('the timeout applies while a request waits for a connection of the agent', { timeout: 10_000 }, async (context) => {
  const { maxSockets } = globalAgent;
  context.after(() => Object.assign(globalAgent, { maxSockets }));
  globalAgent.maxSockets = 1;
  const ringo = await clientOf(context, () => {});
  // A stream is not sent again, so this put ends with the server.
  ringo.put('d', 'k', Readable.from(['v'])).catch(() => {});
  await assert.rejects(ringo.getOne('d', 'k', { timeout: 0.2 }), { code: 'timeout' });
});

test('a value that only the end of the connection delimits is not taken for the whole', async (context) => {
  const ringo = await clientOf(context, (request) =>
    request.socket.end('HTTP/1.1 200 OK\r\nETag: "1"\r\nConnection: close\r\n\r\nthe first ha'),
  );
  const options = { timeout: 0.5 };
  const reads = [
    ringo.getOne('d', 'k', options),
    ringo.getStream('d', 'k', options).next(),
    ringo.table('t').get('k', options),
  ];
  await Promise.all(reads.map((read) => assert.rejects(read, /has no length/)));
});
