// @module-tag long
import { execa } from 'execa';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';

const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'faultline-led-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Each node keeps its own registers in memory. */
const SERVER = `import { createServer } from 'node:http';
const [port, host] = process.argv.slice(2);
const values = {};
createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (request.method === 'PUT') values[request.url] = JSON.parse(body);
  response.end(JSON.stringify(values[request.url] ?? null));
}).listen(Number(port), host);`;

/** Clients talk to n2, the leader. An option selects how the adapter reports it. */
const ADAPTER = `import { defineSystem, neverConnected } from 'faultline';
const ask = async ({ host, port }, key, signal, value) => {
  const write = value === undefined ? {} : { method: 'PUT', body: JSON.stringify(value) };
  return (await fetch(\`http://\${host}:\${port}/\${key}\`, { signal, ...write })).json();
};
const TOLD = { itself: { n2: { role: 'leader' } }, nobody: {}, strangers: { n1: { leader: 'db-2' } } };
const system = (name, more) => defineSystem({
  name, workloads: ['register'], nodes: 2, durable: false, failover: false, options: { known: 'itself' },
  start: (node) => {
    const { host, port } = node.listen('client');
    return [process.execPath, ${JSON.stringify(join(folder, 'server.mjs'))}, String(port), host];
  },
  client: {
    connect: (_, { cluster }) => cluster.nodes[1].endpoint('client'),
    operations: {
      read: (db, { key }, signal) => ask(db, key, signal),
      write: (db, { key, value }, signal) => ask(db, key, signal, value),
    },
    isDefinite: neverConnected,
  },
  ...more,
});
let asked = 0;
export const led = system('led', { status: (node, run) => TOLD[run.systemOptions.known][node.name] });
export const elected = system('elected', {
  status: () => ({ gauges: { size: 1 } }),
  primaries: () => [asked++ < 8 ? 'n1' : 'n2'],
});`;

writeFileSync(join(folder, 'server.mjs'), SERVER);
writeFileSync(join(folder, 'led.mjs'), ADAPTER);

interface Tested {
  readonly exitCode: number | undefined;
  readonly stderr: string;
  readonly results: StoredResults;
  readonly report: string;
}

async function run(system: string, nemesis: string, known = 'itself'): Promise<Tested> {
  const results = join(folder, `${system}-${known}`);
  const what = ['--plugin', './led.mjs', '--system', system, '-o', `known=${known}`, '--nemesis', nemesis];
  const argv = [BIN, 'test', ...what, '--time', '4s', '--seed', '1', '--results', results];
  const { exitCode, stderr } = await execa(process.execPath, argv, { cwd: folder, reject: false, timeout: 60_000 });
  const file = (name: string): string => readFileSync(join(results, 'latest', name), 'utf8');
  return { exitCode, stderr, results: JSON.parse(file('results.json')) as StoredResults, report: file('report.html') };
}

describe.concurrent('a fault at the leader', () => {
  it('hits it where only the leader knows that it leads', async () => {
    const { exitCode, stderr, results } = await run('led', 'pause/leader');
    expect(exitCode, stderr).toBe(0);
    const hit = results.faults.map(({ kind, targets }) => `${kind} ${targets.join()}`);
    expect(new Set(hit)).toEqual(new Set(['leader n2']));
  }, 70_000);

  it.each([
    ['nobody', 'the leader was never found: there is currently no leader'],
    ['strangers', 'the leader was never found: the reported leader db-2 is not a node of this run'],
  ])(
    'does not count, and the run is not valid, if the leader is not found: %s',
    async (known, why) => {
      const { exitCode, stderr, results, report } = await run('led', 'pause/leader', known);
      expect([exitCode, stderr.replaceAll(/\s+/g, ' ')]).toEqual([2, expect.stringContaining(why)]);
      expect(new Set(results.faults.map(({ kind }) => kind))).toEqual(new Set(['node']));
      for (const text of [stderr, report]) expect(text).not.toMatch(/pause(<\/strong>)? leader/);
    },
    140_000,
  );

  it('is aimed by primaries, which also reports leader changes if status does not', async () => {
    const { exitCode, stderr, results } = await run('elected', 'pause');
    expect(exitCode, stderr).toBe(0);
    expect(results.leaderChanges).toBe(1);
  }, 70_000);
});
