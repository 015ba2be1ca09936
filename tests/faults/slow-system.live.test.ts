// @module-tag long
import { execa } from 'execa';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import type { StoredPlan } from '../../runner/store/schema.js';

const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'faultline-slow-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Registers that are written to disk before a write is acknowledged. The server starts and restarts slowly. */
const SERVER = `import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [port, host, file, firstMs, laterMs] = process.argv.slice(2);
const isKnown = existsSync(file);
const values = isKnown ? JSON.parse(readFileSync(file, 'utf8')) : {};
const save = () => { writeFileSync(file + '.new', JSON.stringify(values)); renameSync(file + '.new', file); };
if (!isKnown) save();
const server = createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (request.method === 'PUT') values[request.url] = JSON.parse(body);
  if (request.method === 'PUT') save();
  response.end(JSON.stringify(values[request.url] ?? null));
});
setTimeout(() => server.listen(Number(port), host), Number(isKnown ? laterMs : firstMs));`;

const ADAPTER = `import { defineSystem, neverConnected } from 'faultline';
const ask = async ({ host, port }, key, signal, value) => {
  const write = value === undefined ? {} : { method: 'PUT', body: JSON.stringify(value) };
  return (await fetch(\`http://\${host}:\${port}/\${key}\`, { signal, ...write })).json();
};
const system = (name, more) => defineSystem({
  name, workloads: ['register'], nodes: 1, options: { first: 0, later: 0, status: 0 },
  start: (node, { systemOptions: { first, later } }) => {
    const { host, port } = node.listen('client');
    const file = node.dataDir + '/values.json';
    const argv = [port, host, file, first, later].map(String);
    return [process.execPath, ${JSON.stringify(join(folder, 'server.mjs'))}, ...argv];
  },
  status: (node, run, signal) => new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason));
    setTimeout(resolve, run.systemOptions.status, { role: 'leader' });
  }),
  client: {
    connect: ({ node }) => node.endpoint('client'),
    operations: {
      read: (db, { key }, signal) => ask(db, key, signal),
      write: (db, { key, value }, signal) => ask(db, key, signal, value),
    },
    isDefinite: neverConnected,
  },
  ...more,
});
export const hasty = system('hasty', { startMs: 1500 });
export const unaware = system('unaware', { nodes: 2, detectionMs: 4000 });
export const linked = system('linked', { nodes: 3, ports: ['client', 'peer'], detectionMs: 4000 });
export const patient = system('patient', { startMs: 20_000, statusMs: 2000 });`;

writeFileSync(join(folder, 'server.mjs'), SERVER);
writeFileSync(join(folder, 'slow.mjs'), ADAPTER);

interface Output {
  readonly exitCode: number | undefined;
  /** Returns the whole output as one line. */
  readonly text: string;
}

async function faultline(
  command: string,
  system: string,
  options: string,
  ...more: readonly string[]
): Promise<Output> {
  const argv = [BIN, command, '--plugin', './slow.mjs', '--system', system, '-o', options, ...more];
  const how = { cwd: folder, reject: false, timeout: 80_000 } as const;
  const { exitCode, stdout, stderr } = await execa(process.execPath, argv, how);
  return { exitCode, text: `${stdout}\n${stderr}`.replaceAll(/\s+/g, ' ') };
}

describe('the length of faults', () => {
  const plan = async (...argv: readonly string[]): Promise<StoredPlan> => {
    const { text } = await faultline('plan', 'unaware', 'first=0', '--seed', '1', '--json', ...argv);
    return JSON.parse(text) as StoredPlan;
  };

  it('follows from detectionMs, and determines the length of the load phase', async () => {
    expect(await plan('--nemesis', 'pause', '--schedule', 'independent')).toMatchObject({
      faultLengthMs: 7000,
      timeMs: 30_000,
    });
    expect(await plan('--nemesis', 'none')).not.toHaveProperty('faultLengthMs');
  }, 90_000);

  it.each(['flapping', 'moving'])('also stretches the steps of partition/%s', async (kind) => {
    const { text } = await faultline('plan', 'linked', 'first=0', '--seed', '1', '--nemesis', `partition/${kind}`);
    expect(text).toMatch(/(downMs|stepMs)\W+4\d{3}\b/);
  });

  it('can be overridden by a flag, a variable, a file or a suite', async () => {
    const withFlag = await plan('--nemesis', 'pause', '--fault-length', '20s');
    expect(withFlag).toMatchObject({ faultLengthMs: 20_000, timeMs: 80_000 });
    expect(withFlag.command).toContain('--fault-length 20s');
    writeFileSync(join(folder, 'own.json'), JSON.stringify({ faultLength: '9s' }));
    expect(await plan('--nemesis', 'pause', '--config', 'own.json')).toMatchObject({ faultLengthMs: 9000 });
    const entries = [{ name: 'long', system: 'unaware', nemesis: 'pause', faultLength: '30s' }];
    writeFileSync(join(folder, 'suite.json'), JSON.stringify({ name: 'lengths', entries }));
    expect(await plan('--suite', 'suite.json')).toMatchObject({ faultLengthMs: 30_000, timeMs: 120_000 });
    process.env['FAULTLINE_FAULT_LENGTH'] = '8s';
    try {
      expect(await plan('--nemesis', 'pause', '--suite', 'suite.json')).toMatchObject({ faultLengthMs: 8000 });
    } finally {
      delete process.env['FAULTLINE_FAULT_LENGTH'];
    }
  }, 90_000);

  it('is printed before the run, with a warning if the load phase is too short', async () => {
    const { text } = await faultline('test', 'unaware', 'first=0', '--nemesis', 'pause/one', '--time', '2s');
    expect(text).toContain('faults: pause/one, each for 7 s to 8.8 s, in 2 s of load');
    const short = /load phase of 2 s is too short for a fault of 7 s.* --time 10s/;
    expect(text).toMatch(short);
    const entries = [{ name: 'hurried', system: 'unaware', nemesis: 'pause', time: '2s' }];
    writeFileSync(join(folder, 'hurried.json'), JSON.stringify({ name: 'lengths', entries }));
    const { text: planned } = await faultline('test', 'unaware', 'first=0', '--suite', 'hurried.json', '--dry-run');
    expect(planned).toMatch(new RegExp(`Warning: in hurried, the ${short.source}`));
  }, 90_000);
});

describe('a slow system', () => {
  it('gets a message that names the start limit and how to raise it', async () => {
    const { exitCode, text } = await faultline('test', 'hasty', 'first=30000', '--nemesis', 'none', '--time', '1s');
    expect(exitCode).toBe(255);
    expect(text).toMatch(/n1 cannot be reached at \S+ within 1\.5 s of starting: .*startMs: 3000 allows 3 s/);
  }, 90_000);

  it('is not accused of losing data when it restarts slowly', async () => {
    const { exitCode, text } = await faultline('doctor', 'hasty', 'later=4000');
    expect(exitCode).toBe(1);
    expect(text).toMatch(/^Not ready: hasty/);
    expect(text).toMatch(/FAILED restart .*the limit is 1\.5 s; to raise it, set startMs in the system hasty/);
    expect(text).not.toMatch(/los[te]\w* (its )?data/);
  }, 90_000);

  it.concurrent('gets the start time that it declares, also after a fault', async () => {
    const argv = ['test', 'patient', 'first=3000,later=3000,status=700', '--verbose'] as const;
    const { exitCode, text } = await faultline(...argv, '--nemesis', 'kill', '--time', '3s', '--seed', '1');
    expect(exitCode, text).toBe(0);
    expect(text).toContain('liveness all clients and nodes succeeded again');
    expect(text).not.toContain('returned no status');
  }, 90_000);

  it.concurrent('gets a warning from doctor if it names its leader too slowly', async () => {
    const [{ text }, quick] = await Promise.all([
      faultline('doctor', 'unaware', 'status=700'),
      faultline('doctor', 'unaware', 'status=0', '--verbose'),
    ]);
    expect(text).toContain(
      'FAILED leader unaware did not report its leader within 500 ms (raise statusMs in the adapter',
    );
    expect(quick.text).toContain('ok leader the system reports n1 and n2 as leaders');
  }, 90_000);

  it('gets one warning if its status is too slow', async () => {
    const { exitCode, text } = await faultline('test', 'hasty', 'status=700', '--nemesis', 'none', '--time', '3s');
    expect(exitCode, text).toBe(0);
    expect(text.split('n1 returned no status within 500 ms; raise statusMs in the adapter of hasty')).toHaveLength(2);
  }, 90_000);
});
