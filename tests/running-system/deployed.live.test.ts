import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, utimesSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTcpServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { BORROWED_NODES } from '../../src/control/ownership.js';
import { asWebAddresses, withPorts } from '../../targets/addresses.js';
import { clusters } from '../../runner/registry/built-ins.js';
import { FILES } from '../../runner/store/run-folder.js';
import type { StoredPlan, StoredResults } from '../../runner/store/schema.js';
import { atProvider } from '../../clusters/at/index.js';
import { EXIT, type ClusterProvider, type Node, type Op, type ProgramState } from '../../src/internal.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { faultline, run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const data = new Map<string, string>();
let requests = 0;
beforeEach(() => {
  data.clear();
  requests = 0;
});

/** Starts a node of a correct store, and returns its address. */
async function startNode(): Promise<string> {
  const server = createServer((request, response) => {
    const [, verb, key = '', value = ''] = request.url?.split('/') ?? [];
    requests++;
    if (verb === 'write') data.set(key, value);
    if (verb === 'remove') data.delete(key);
    response.end(data.get(key) ?? 'null');
  }).listen(0, '127.0.0.1');
  afterAll(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const [A, B] = [await startNode(), await startNode()];
const OPERATIONS = `
  const ask = async ({ host, port }, ...path) => (await fetch(\`http://\${host}:\${port}/\${path.join('/')}\`)).json();
  export const read = (node, key) => ask(node, 'read', key);
  export const write = async (node, key, value) => void (await ask(node, 'write', key, value));`;
const SOURCE = `${OPERATIONS} export const remove = (node, key) => ask(node, 'remove', key);`;
const CLIENT = file('client.mjs', SOURCE);
const CHOICE = file('choice.mjs', "export const nodes = ['db'];");
const SHORT = ['--time', '1s', '--seed', '1', '--results', folder, '--json'];

const parsed = (out: string) => JSON.parse(out) as { dir: string; plan: StoredPlan; results: StoredResults };
const jsonLines = <T>(text: string): T[] =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as T);
const historyOf = (dir: string) => jsonLines<Op>(readFileSync(join(dir, FILES.history), 'utf8'));

async function planOf(...flags: string[]): Promise<StoredPlan> {
  const { out, err, code } = await run(['plan', '--json', '--seed', '1', ...flags]);
  expect(code, err).toBe(0);
  return JSON.parse(out) as StoredPlan;
}

describe('addresses', () => {
  const parse = (text: string) => withPorts(TEST_OPTIONS.at.parse(text, '--at'));

  it.each([
    ['DB1:5432, db_2:5432,', ['db1:5432', 'db_2:5432']],
    ['http://h:2379/,redis://h,postgresql://[::1]', ['h:2379', 'h:6379', '[::1]:5432']],
    ['amqp://a,nats://b,mysql://c,http://d,own://e:1', ['a:5672', 'b:4222', 'c:3306', 'd:80', 'e:1']],
  ])('accepts %s', (text, expected) => expect(parse(text)).toEqual(expected));

  it.each([
    ['HTTP://Localhost:3000/', 'localhost:3000'],
    ['http://h/Shop/v1/', 'h:80/Shop/v1'],
    ['https://h', 'https://h:443'],
    ['https://[::1]:8443/api', 'https://[::1]:8443/api'],
    ['h:3000/api', 'h:3000/api'],
  ])('keeps what an application needs of %s, also when the command is repeated', (text, expected) => {
    for (const given of [text, expected])
      expect(asWebAddresses(TEST_OPTIONS.at.parse(given, '--at'))).toEqual([expected]);
  });

  it.each([
    ['h:1,h2', 'address 2 has no port'],
    ['::1:6379', 'needs brackets'],
    ['5432', 'is not host:port'],
    ['h:70000', 'from 1 to 65535'],
    ['h:1,http://h:1', 'named twice'],
    ['rediss://h', 'asks for TLS'],
    ['https://h:443', 'asks for TLS'],
    ['own://h', 'the address has no port'],
    [',', 'is empty'],
    ['postgres://me:s3cret,x@h/db', 'user or password'],
    ['host=h password=s3cret', 'user or password'],
    ['nats://h?token=s3cret', 'path or parameters'],
    ['h:5432/s3cret', 'path or parameters'],
    ['http://h/a?key=s3cret', 'path or parameters'],
    ['me:s3cret', 'is not host:port'],
  ])('refuses %s without quoting a secret', (text, message) => {
    expect(() => parse(text)).toThrow(message);
    expect(() => parse(text)).not.toThrow('s3cret');
  });
});

it.each([
  [['--at', A, '--compose', 'c.yml'], '--compose cannot be combined with --at'],
  [['--at', A, '--system', 'etcd'], 'use --client'],
  [['--at', A, '--nodes', '3'], '--nodes cannot be combined with --at'],
  [['--at', A, '--nemesis', 'kill'], '--at cannot harm the nodes'],
  [['--at', A, '--client', 'etdc'], 'no such file or known database'],
  [['--at', A, '--workload', 'regster'], 'unknown workload'],
  [['--cluster', 'at'], 'does not say what to test'],
  [['--client', 'etcd'], 'needs a database to connect to'],
  [['--client', CHOICE, '--system', 'paxos'], 'exports no operations'],
  [['--client', CLIENT], 'needs a system to connect to'],
  [['--client', CLIENT, '--system', 'paxos', '--cluster', 'sim'], 'simulated nodes'],
])('refuses conflicting options before it connects (%#)', async (flags, message) => {
  const { code, err } = await run(['test', ...flags, ...SHORT]);
  expect(err).toContain(message);
  expect([code, requests]).toEqual([EXIT.usage, 0]);
});

describe('--at', { timeout: 60_000 }, () => {
  it('announces its load, keeps to the rate, removes its keys, and can be checked without the client', async () => {
    const client = file('gone.mjs', SOURCE);
    const flags = ['--at', `${A},${B}`, '--client', client, '--rate', '20'];
    const { exitCode: code, stdout: out, stderr: err } = await faultline('test', ...flags, ...SHORT);
    expect(code, err).toBe(EXIT.valid);
    const { dir, results } = parsed(out);
    expect(err).toContain(`nodes: n1 = ${A}, n2 = ${B}\nload: 20 operations per second from 4 clients for 1 s.`);
    expect(err).toMatch(new RegExp(`keys that start with \\S*${results.runId}`));
    expect(err).toContain('No faults were injected.');
    expect(data.size).toBe(0);
    const ops = historyOf(dir);
    const final = ops.slice(ops.findIndex(({ value }) => value === 'final'));
    const calls = final.filter(({ type }) => type === 'invoke').length;
    expect(Number(final.at(-1)?.time) - Number(final[0]?.time)).toBeGreaterThan((calls - 2) * 50e6);

    for (const path of [client, join(dir, 'report.html')]) rmSync(path);
    // A history that has just grown counts as a run in progress, which gets no report.
    utimesSync(join(dir, FILES.history), 0, 0);
    expect((await faultline('check', dir)).exitCode).toBe(EXIT.valid);
    expect(readFileSync(join(dir, 'report.html'), 'utf8')).toContain(`n2 = ${B}`);
  });

  it('warns about keys that it could not remove', async () => {
    const remove = `let calls = 0; export function remove(db, key) { if (calls++ > 0) throw new Error('denied'); }`;
    const client = file('stays.mjs', OPERATIONS + remove);
    const { out } = await run(['test', '--at', A, '--client', client, ...SHORT]);
    expect(parsed(out).results.troubles.join()).toMatch(/data was not removed.*denied/);
  });

  it('warns about them even if the run fails', async () => {
    const client = file('typo.mjs', `${OPERATIONS} export const remove = (db, key) => db.delet(key);`);
    const { code, err } = await run(['test', '--at', A, '--client', client, ...SHORT]);
    expect([code, err]).toEqual([EXIT.usage, expect.stringContaining("the run's data was not removed")]);
  });

  it('plans without connecting, and prints a command that gives the same plan', async () => {
    const plan = await planOf('--at', `${A},${B}`, '--client', CLIENT);
    expect(await planOf(...plan.command.split(' ').slice(2))).toEqual(plan);
    expect(requests).toBe(0);
  });

  it('recognizes the database if the client file only chooses services', async () => {
    const redis = createTcpServer((socket) =>
      socket.on('error', () => undefined).on('data', () => socket.end('-DENIED protected mode\r\n')),
    ).listen(0, '127.0.0.1');
    onTestFinished(() => void redis.close());
    await once(redis, 'listening');
    const at = `127.0.0.1:${(redis.address() as AddressInfo).port}`;
    expect((await run(['plan', '--at', at, '--client', CHOICE])).err).toContain(`${at} is in protected mode`);
  });

  it('replaces what a configuration file says about the nodes', async () => {
    const config = file('config.json', JSON.stringify({ compose: 'c.yml', nodes: 3, client: CLIENT }));
    expect(await planOf('--config', config, '--at', A)).toMatchObject({ cluster: 'at', nodes: 1 });
  });

  it('keeps the deployments of a suite apart, with paths relative to the suite', async () => {
    mkdirSync(join(folder, 'sub'));
    file('sub/client.mjs', `${SOURCE} export const promise = 'monotonic-reads';`);
    const entries = [
      { name: 'one', at: A, client: 'client.mjs' },
      { name: 'two', at: [B, A], client: 'sub/client.mjs' },
      { name: 'own' },
    ];
    const suite = file('suite.json', JSON.stringify({ name: 's', defaults: { cluster: 'sim', nodes: 3 }, entries }));
    const plans = jsonLines<StoredPlan>((await run(['plan', '--suite', suite, '--json'])).out);
    expect(plans.map(({ cluster, nodes, promise }) => [cluster, nodes, promise])).toEqual([
      ['at', 1, undefined],
      ['at', 2, 'monotonic-reads'],
      ['sim', 3, undefined],
    ]);
  });
});

it('replaces the client of --system, also in a separate controller', { timeout: 60_000 }, async () => {
  const client = file(
    'memory.mjs',
    `const data = new Map();
    const visit = ({ host, port }) => fetch(\`http://\${host}:\${port}/status\`).then((r) => r.text());
    export const read = (node, key) => visit(node).then(() => data.get(key));
    export const write = (node, key, value) => visit(node).then(() => void data.set(key, value));`,
  );
  const flags = ['--system', 'paxos', '--nodes', '1', '--nemesis', 'none', '--client', client];
  const { stdout, stderr, exitCode } = await faultline('test', ...flags, ...SHORT);
  expect(exitCode, stderr).toBe(EXIT.valid);
  expect(
    parsed(stdout)
      .results.operations.map(({ f }) => f)
      .sort(),
  ).toEqual(['read', 'write']);
});

describe('a project with a primary, a standby and a witness', { timeout: 60_000 }, () => {
  const instances = ['db', 'standby', 'witness'].map((label, i) => ({ service: label, label, hasClients: i < 2 }));
  const capabilities = new Map(
    (['pause', 'kill', 'disk-damage', 'full-disk'] as const).map((name) => [name, { ok: true, by: 'test' } as const]),
  );
  const container = (node: Node): Node => {
    let state: ProgramState = 'running';
    return {
      ...node,
      ...(node.instance && { instance: { ...node.instance, ...instances[node.index] } }),
      state: async () => state,
      signal: async (signal) => void (state = signal === 'SIGSTOP' ? 'paused' : 'running'),
    };
  };
  const attach: ClusterProvider = {
    ...atProvider,
    name: 'attach',
    ownership: () => BORROWED_NODES,
    layout: async () => ({ name: 'shop', instances, lines: [], atRisk: ['They have been up for 41 days.'] }),
    examine: async () => ({ provider: 'attach', facts: [], capabilities }),
    async provision(request) {
      const cluster = await atProvider.provision({ ...request, deployment: { at: [A, B, B] } });
      return { ...cluster, nodes: cluster.nodes.map(container), supports: () => true };
    },
  };
  const original = { ...clusters };
  beforeEach(() => void Object.assign(clusters, { attach }));
  afterAll(() => void Object.assign(clusters, original));
  const client = ['--client', file('primary.mjs', `${SOURCE} export const primary = 'db', ready = () => {};`)];
  const shop = ['--attach', 'shop'];

  it.each([
    [shop, {}, /db, standby and witness of the running project "shop".*41 days.*add --yes-harm-it/s],
    [shop, { FAULTLINE_YES_HARM_IT: '1' }, /only on the command line/],
    [[...shop, '--config', file('yes.json', '{"yesHarmIt": true}')], {}, /only on the command line/],
    [['--yes-harm-it'], { FAULTLINE_ATTACH: 'shop' }, /add --attach shop to the command line/],
    [['--suite', file('a.yaml', 'name: s\nentries: [{ name: a, attach: shop }]')], {}, /--attach shop --yes-harm-it/],
  ])('needs its name and consent on the command line (%#)', async (flags, environment, message) => {
    const { code, err } = await run(['test', ...flags, ...client, ...SHORT], '', environment);
    expect(err).toMatch(message);
    expect([code, requests]).toEqual([EXIT.usage, 0]);
  });

  it('awaits no election, gives the witness no clients, and does not store consent', async () => {
    const faults = ['--nemesis', 'pause', '--schedule', 'freeze', '--fault-length', '200ms', '--time', '3s'];
    const { out, err } = await run(['test', ...shop, ...client, '--yes-harm-it', ...SHORT, ...faults]);
    const { dir, results } = parsed(out);
    expect(results.rounds).toMatchObject({ aimed: 0 });
    const asked = historyOf(dir).flatMap(({ node }) => node ?? []);
    expect([...new Set(asked)].sort()).toEqual(['n1', 'n2']);
    expect(out + err).not.toMatch(/harm-?it/i);
    expect((await run(['replay', dir, '--results', folder])).err).toContain('add --yes-harm-it');
    expect((await run(['shrink', dir])).err).toMatch(/cannot be shrunk.*--compose/s);
  });

  it('logs what the start waits for, and blames a failed job only if the start fails', async () => {
    const failure = 'the job init exited with code 3: no such set';
    const provision: ClusterProvider['provision'] = async (request) => ({
      ...(await attach.provision(request)),
      jobs: async () => ({ running: [], failure }),
    });
    Object.assign(clusters, { attach: { ...attach, provision } });
    const start = (name: string, source: string) =>
      run(['test', ...shop, '--client', file(name, source), '--nemesis', 'none', ...SHORT]);
    const ready = 'let calls = 0; export function ready() { if (++calls < 8) throw new Error("no quorum"); }';
    const slow = await start('slow.mjs', SOURCE + ready);
    expect(slow.code, slow.err).toBe(EXIT.valid);
    expect(readFileSync(join(parsed(slow.out).dir, FILES.log), 'utf8')).toContain(
      `waiting for ready to return: ready failed: no quorum; ${failure}`,
    );
    const broken = await start('broken.mjs', SOURCE.replace("ask(node, 'read', key)", '({ rows: [] })'));
    expect([broken.code, broken.err]).toEqual([EXIT.usage, expect.stringContaining(`${failure}\n  The start then`)]);
  });

  it('destroys files only if --nemesis names the kind', async () => {
    const damage = ['plan', ...shop, ...client, '--schedule', 'damage'];
    expect((await run(damage)).err).toContain('needs faults that this run does not have');
    const { code, err } = await run([...damage, '--nemesis', 'disk/truncate,kill']);
    expect(code, err).toBe(0);
  });
});
