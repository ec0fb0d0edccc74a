// Runs a local cluster on free ports, and adds, kills and stops its nodes.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const RINGO = fileURLToPath(new URL('../../../../ringo', import.meta.url));
const TIMEOUT_MS = 60_000;
const run = promisify(execFile);
// The nodes run only briefly, and perhaps on a busy machine.
const ENVIRONMENT = {
  ...process.env,
  RINGO_JAVA_OPTS: '-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dringo.http.timeout.create=50s -Dringo.http.timeout.put=50s',
};

export const pause = (millis) => new Promise((done) => setTimeout(done, millis));

/** Waits for a condition. */
export async function until(what, condition, timeoutMs = TIMEOUT_MS) {
  const end = Date.now() + timeoutMs;
  for (;;) {
    if (await condition()) return;
    if (Date.now() > end) throw new Error(`timed out after ${timeoutMs / 1000} s waiting until ${what}`);
    await pause(50);
  }
}

async function isFree(port) {
  const server = createServer();
  server.listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    server.close();
  }
}

/** Finds consecutive free ports in a range that no other test script uses, and returns the first. */
export async function freePorts(count) {
  for (;;) {
    const first = 21_000 + Math.floor(Math.random() * 4_900);
    const free = await Promise.all(Array.from({ length: count }, (_, i) => isFree(first + i)));
    if (free.every(Boolean)) return first;
  }
}

export class Cluster {
  /** Starts nodes on disk, and waits until all of them serve. */
  static async start(size, settings = [], httpPort = undefined) {
    const cluster = new Cluster();
    cluster.directory = mkdtempSync(join(tmpdir(), 'ringo-page-'));
    await Promise.all(Array.from({ length: size }, () => run(RINGO, ['create-node', cluster.directory])));
    const first = await freePorts(2 * (size + 1));
    cluster.ports = { cluster: first + size, spare: first + 2 * size };
    cluster.launcher = spawn(RINGO, ['start-nodes', '--http-port', httpPort ?? first,
      '--port', cluster.ports.cluster, ...settings, cluster.directory].map(String),
      { env: ENVIRONMENT, stdio: ['ignore', 'pipe', 'pipe'] });
    process.on('exit', () => cluster.launcher.kill('SIGTERM'));
    for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
    cluster.output = '';
    let log = '';
    cluster.launcher.stdout.on('data', (part) => { cluster.output += part; });
    cluster.launcher.stderr.on('data', (part) => { log = (log + part).slice(-4000); });
    cluster.ended = once(cluster.launcher, 'exit');
    // The first start after a build has no CDS archive, or waits for it.
    await until('the nodes serve', () => {
      if (cluster.launcher.exitCode !== null) throw new Error(`the nodes did not start:\n${log}`);
      return cluster.output.split('\n').length > size + 1;
    }, 3 * TIMEOUT_MS).catch((error) => {
      cluster.launcher.kill('SIGTERM');
      throw error;
    });
    cluster.nodes = cluster.output.split('\n').slice(1, size + 1).map((row) => {
      const [id, , url, pid] = row.split(/ +/);
      return { id, url, pid: Number(pid) };
    });
    return cluster;
  }

  /** The administrator's token that a new cluster with tokens creates. */
  async token() {
    const printed = /^The administrator's token is in (.+)\n/m;
    await until('the cluster names the file with its token', () => printed.test(this.output));
    return readFileSync(printed.exec(this.output)[1], 'utf8').trim();
  }

  /** Runs a command as the administrator. */
  async command(...words) {
    return run(RINGO, [...words, '--url', this.nodes[0].url], { env: { ...ENVIRONMENT, RINGO_TOKEN: await this.token() } });
  }

  /** Returns what `ringo status` prints while the state is ok and tokens are off. */
  async status() {
    return (await run(RINGO, ['status', '--url', this.nodes[0].url], { env: ENVIRONMENT })).stdout;
  }

  /** Adds a node with settings of its own. */
  async add(settings) {
    const { cluster, spare } = this.ports;
    const { stdout } = await run(RINGO, ['create-node', this.directory]);
    this.added = spawn(RINGO, ['start', '--data', stdout.trim(), '--port', spare, '--http-port', spare + 1,
      '--join', `127.0.0.1:${cluster}`, ...settings].map(String), { env: ENVIRONMENT, stdio: ['ignore', 'pipe', 'ignore'] });
    process.on('exit', () => this.added.kill('SIGKILL'));
    await once(this.added.stdout, 'data');
    return stdout.trim().split('/').pop();
  }

  /** Makes the added node leave gracefully. */
  async removeAdded() {
    const left = once(this.added, 'exit');
    await fetch(`http://127.0.0.1:${this.ports.spare + 1}/mon/ring/leave`, { method: 'POST', headers: { 'Ringo-Command': 'leave' } });
    await left;
  }

  kill(i) {
    process.kill(this.nodes[i].pid, 'SIGKILL');
  }

  async end() {
    this.added?.kill('SIGKILL');
    if (this.launcher.exitCode === null) this.launcher.kill('SIGTERM');
    await this.ended;
    rmSync(this.directory, { recursive: true, force: true });
  }
}
