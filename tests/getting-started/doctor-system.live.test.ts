import { execa } from 'execa';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { DoctorFinding } from '../../commands/doctor/finding.js';
import { BIN, faultline } from '../support/command.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-doctor-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Counters on one node, in a file that is written before an answer is given. */
const SERVER = `import { createServer } from 'node:http';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
const [port, host, file, mistake] = process.argv.slice(2);
let lastMs = Date.now();
if (mistake === 'ends') setInterval(() => {
  if (Date.now() - lastMs > 1500) throw new Error('time was lost');
  lastMs = Date.now();
}, 50);
const totals = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
createServer(async (request, response) => {
  const key = request.url;
  let body = '';
  for await (const chunk of request) body += chunk;
  if (request.method === 'POST') totals[key] = (totals[key] ?? 0) + Number(body);
  if (request.method === 'POST' && file !== 'nowhere') writeFileSync(file, JSON.stringify(totals));
  response.end(JSON.stringify(totals[key] ?? null));
}).listen(Number(port), host);`;

/** An adapter with an option that selects a mistake. */
const ADAPTER = `import { AsyncLocalStorage } from 'node:async_hooks';
import { connect } from 'node:net';
import { defineSystem, failed, neverConnected } from 'faultline';
const ask = async ({ host, port }, key, method, body, signal) =>
  (await fetch(\`http://\${host}:\${port}/\${key}\`, { method, body, signal })).json();
const waiting = (signal) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
// faultline sees through this mistake if it sees the request, as it does not with most drivers.
const unseen = AsyncLocalStorage.snapshot();
let mistake;
let added = 0;
export default defineSystem({
  name: 'totals',
  workloads: ['counter'],
  nodes: 1,
  recoveryMs: 4000,
  trustClient: true,
  options: { mistake: 'none' },
  start: (node, run) => {
    mistake = run.systemOptions.mistake;
    const { host, port } = node.listen('client');
    return [process.execPath, ${JSON.stringify(join(folder, 'server.mjs'))}, String(port), host,
      mistake === 'forgets' ? 'nowhere' : node.dataDir + '/totals.json', String(mistake)];
  },
  client: {
    setup: async (run) => {
      if (run.systemOptions.mistake === 'hurries') throw new Error('the database system is starting up');
    },
    connect: async ({ node }) => {
      if (mistake === 'leaks') connect(node.endpoint('client')).on('error', () => {});
      return node.endpoint('client');
    },
    operations: {
      read: (server, { key }, signal) => ask(server, mistake === 'misreads' ? 'other' : key, 'GET', undefined, signal),
      add: async (server, { key, value }, signal) => {
        const add = (until) => ask(server, key, 'POST', String(value), until);
        if (mistake === 'fills' && ++added > 20) throw failed('53100', 'the disk is full');
        if (mistake === 'retries') return add(AbortSignal.any([signal, AbortSignal.timeout(1500)]))
          .catch((error) => (signal.aborted || neverConnected(error) ? Promise.reject(error) : add(signal)));
        if (mistake === 'mistypes') throw failed('busy', { cause: 1 });
        if (mistake === 'sleeps') return add();
        if (mistake === 'queues') return add(signal)
          .catch((error) => (neverConnected(error) ? waiting(signal) : Promise.reject(error)));
        if (mistake === 'denies') return unseen(() => add(signal))
          .catch(() => { throw failed('timeout', 'no answer'); });
        return add(signal);
      },
    },
    isDefinite: (error) => mistake !== 'doubts' && neverConnected(error),
  },
});`;

/** Registers on two nodes: n1 takes the writes, n2 copies them now and then, or never. */
const REPLICA = `import { createServer } from 'node:http';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
const [port, host, file, source] = process.argv.slice(2);
const load = (from) => (existsSync(from) ? JSON.parse(readFileSync(from, 'utf8')) : {});
let values = load(source ?? file);
if (source) setInterval(() => { values = load(source); }, 1000);
createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (request.method === 'POST') {
    values[request.url] = JSON.parse(body);
    writeFileSync(file + '.new', JSON.stringify(values));
    renameSync(file + '.new', file);
  }
  response.end(JSON.stringify(values[request.url] ?? null));
}).listen(Number(port), host);`;

const REPLICAS = `import { join } from 'node:path';
import { defineSystem, failed, neverConnected } from 'faultline';
const ask = async (node, key, method, body, signal) => {
  const { host, port } = node.endpoint('client');
  return (await fetch(\`http://\${host}:\${port}/\${key}\`, { method, body, signal })).json(); };
export default defineSystem({
  name: 'replicas',
  workloads: ['register'],
  nodes: 2,
  options: { apart: false, refuses: false },
  start: (node, { cluster, systemOptions }) => {
    const { host, port } = node.listen('client');
    const file = (of) => join(of.dataDir, 'values.json');
    return [process.execPath, ${JSON.stringify(join(folder, 'replica.mjs'))}, String(port), host, file(node),
      ...(node.name === 'n1' || systemOptions.apart ? [] : [file(cluster.nodes[0])])];
  },
  client: {
    connect: ({ node }, { cluster, systemOptions }) => ({
      own: node, first: systemOptions.apart ? node : cluster.nodes[0],
      refused: systemOptions.refuses && node.name !== 'n1' }),
    operations: {
      read: ({ own }, { key }, signal) => ask(own, key, 'GET', undefined, signal),
      write: ({ first, refused }, { key, value }, signal) => {
        if (refused) throw failed('not-primary');
        return ask(first, key, 'POST', JSON.stringify(value), signal);
      },
    },
    isDefinite: neverConnected,
  },
});`;

writeFileSync(join(folder, 'replica.mjs'), REPLICA);
writeFileSync(join(folder, 'replicas.mjs'), REPLICAS);
writeFileSync(join(folder, 'server.mjs'), SERVER);
writeFileSync(join(folder, 'totals.mjs'), ADAPTER);

async function doctor(
  ...argv: readonly string[]
): Promise<{ readonly exitCode: number | undefined; readonly findings: readonly DoctorFinding[] }> {
  const { exitCode, stdout, stderr } = await execa(
    process.execPath,
    [BIN, 'doctor', '--json', '--links', 'relays', ...argv],
    {
      cwd: folder,
      reject: false,
      timeout: 110_000,
      killSignal: 'SIGKILL',
      env: { FAULTLINE_DEBUG: '', TMPDIR: folder },
    },
  );
  expect(stdout, stderr).not.toBe('');
  return { exitCode, findings: stdout.split('\n').map((line) => JSON.parse(line) as DoctorFinding) };
}

const failed = (findings: readonly DoctorFinding[]): readonly string[] =>
  findings.flatMap(({ check, status }) => (status === 'failed' ? check : []));

describe('faultline doctor --system', () => {
  it.concurrent('finds nothing wrong with a good adapter, and checks everything', async () => {
    const { exitCode, findings } = await doctor('--plugin', './totals.mjs', '--system', 'totals');
    expect(findings.filter(({ status }) => status !== 'ok')).toEqual([]);
    expect(findings.map(({ check }) => check)).toEqual([
      'starts',
      'operations',
      'answers',
      'closing',
      'time-outs',
      'deadlines',
      'retries',
      'restart',
      'stopping',
      'unreachable',
      'kill',
      'errors',
      'removal',
    ]);
    expect(exitCode).toBe(0);
  }, 120_000);

  it.concurrent('calls the bundled system ready, and says how to test it', { tags: 'long' }, async () => {
    const { exitCode, stdout } = await faultline('doctor', '--system', 'paxos', '--workload', 'append');
    expect(stdout).toMatch(/^Ready: [^]*\nNext: +bin.faultline.js test --system paxos --workload append$/);
    expect(stdout).not.toMatch(/^ +(ok|FAILED|skipped links) /m);
    expect(exitCode).toBe(0);
  });

  it.concurrent.each([
    ['misreads', 'answers'],
    ['leaks', 'closing'],
    ['denies', 'time-outs'],
    ['sleeps', 'deadlines'],
    ['retries', 'retries'],
    ['forgets', 'restart'],
    ['queues', 'unreachable'],
    ['doubts', 'unreachable'],
  ])(
    'finds an adapter that %s, by the check %s',
    async (mistake, check) => {
      const { exitCode, findings } = await doctor(
        '--plugin',
        './totals.mjs',
        '--system',
        'totals',
        '-o',
        `mistake=${mistake}`,
      );
      expect(failed(findings)).toContain(check);
      expect(findings.find((finding) => finding.check === check)?.remedy).toBeDefined();
      expect(exitCode).toBe(1);
    },
    120_000,
  );

  it.concurrent('names a wrong argument of failed', async () => {
    const { findings } = await doctor('--plugin', './totals.mjs', '--system', 'totals', '-o', 'mistake=mistypes');
    expect(findings.find(({ status }) => status === 'failed')?.detail).toMatch(
      /add failed at n1: the second argument of failed/,
    );
  }, 120_000);

  it.concurrent('finds changes that are refused again and again, and quotes the error', { tags: 'long' }, async () => {
    const { findings } = await doctor('--plugin', './totals.mjs', '--system', 'totals', '-o', 'mistake=fills');
    expect(findings.find(({ check }) => check === 'answers')).toMatchObject({
      status: 'failed',
      detail: expect.stringMatching(
        /^on healthy nodes, add at n1 never succeeded, in \d+ attempts: the disk is full$/,
      ) as string,
    });
  });

  it.concurrent(
    'blames a crashed program instead of the client, and quotes its last output',
    { tags: 'long' },
    async () => {
      const { findings } = await doctor('--plugin', './totals.mjs', '--system', 'totals', '-o', 'mistake=ends');
      const detail = expect.stringMatching(/^n1 exited unexpectedly \(exit code 1\)\. [^]*time was lost/) as string;
      expect(findings.find(({ status }) => status === 'failed')).toMatchObject({ check: 'time-outs', detail });
    },
  );

  it.concurrent(
    'names the promise that lagging replicas keep, and uses it for the other checks',
    { tags: 'long' },
    async () => {
      const { findings } = await doctor('--plugin', './replicas.mjs', '--system', 'replicas');
      expect(findings.find(({ check }) => check === 'answers')).toMatchObject({
        status: 'failed',
        remedy: expect.stringContaining("declare that with promise: () => 'monotonic-reads'") as string,
      });
      expect(findings.find(({ check }) => check === 'restart')).toMatchObject({ status: 'ok' });
    },
  );

  it.concurrent('recognizes a backup that refuses writes, and points to the manual', { tags: 'long' }, async () => {
    const { findings } = await doctor('--plugin', './replicas.mjs', '--system', 'replicas', '-o', 'refuses=true');
    const answers = findings.find(({ check }) => check === 'answers');
    expect(answers).toMatchObject({
      status: 'failed',
      detail: expect.stringMatching(/write at n2 never succeeded, in \d+ attempts: not-primary$/) as string,
      remedy: expect.stringMatching(/^write succeeded at n1 and never at n2/) as string,
    });
    const [, page = '', part = ''] = /(docs\/\S+) .*"(.*)"/.exec(answers?.remedy ?? '') ?? [];
    expect(readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8')).toContain(`## ${part}\n`);
  });

  it.concurrent('recognizes nodes that do not share their data', { tags: 'long' }, async () => {
    const { findings } = await doctor('--plugin', './replicas.mjs', '--system', 'replicas', '-o', 'apart=true');
    expect(findings.find(({ check }) => check === 'answers')).toMatchObject({
      status: 'failed',
      remedy: expect.stringContaining('write nodes: 1') as string,
    });
    expect(findings.filter(({ status }) => status === 'not-checked').map(({ check }) => check)).toEqual([
      'retries',
      'restart',
      'kill',
    ]);
  });

  it.concurrent('names ready when setup came too early', async () => {
    const { findings } = await doctor('--plugin', './totals.mjs', '--system', 'totals', '-o', 'mistake=hurries');
    expect(findings[0]).toMatchObject({
      check: 'starts',
      status: 'failed',
      detail: expect.stringContaining('setup failed: the database system is starting up') as string,
      remedy: expect.stringContaining('define a ready function') as string,
    });
  }, 120_000);

  it.concurrent('says that nothing else was checked when a node does not start', async () => {
    writeFileSync(
      join(folder, 'broken.mjs'),
      readFileSync(join(folder, 'totals.mjs'), 'utf8').replace('server.mjs', 'nowhere.mjs'),
    );
    const { findings } = await doctor('--plugin', './broken.mjs', '--system', 'totals');
    expect(findings[0]).toMatchObject({
      check: 'starts',
      status: 'failed',
      detail: expect.stringContaining('Cannot find module') as string,
    });
    expect(findings.slice(1).every(({ status }) => status === 'not-checked')).toBe(true);
  }, 120_000);
});
