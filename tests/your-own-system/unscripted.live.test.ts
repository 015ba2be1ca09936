// @module-tag waiting
// Mistakes in clients for which the trial has no script, or whose refusals it must interpret.
import { join } from 'node:path';
import { describe, it } from 'vitest';
import { EXIT } from '../../src/errors.js';
import { faultline, scratchFolder } from '../support/command.js';
import { PYTHON_PREAMBLE } from '../fixtures/programs/setting.js';

interface Client {
  readonly workload: 'queue' | 'list-append' | 'lock' | 'seats';
  /** The bodies that replace the correct ones. They see `db`, `key`, `value` and `ask`, which is the correct call. */
  readonly bodies?: Readonly<Record<string, string>>;
  readonly isFile?: true;
  readonly inMemory?: true;
  readonly durable?: boolean;
  readonly nemesis?: string;
}

const OPERATIONS = {
  queue: ['enqueue', 'dequeue', 'drain'],
  'list-append': ['txn'],
  lock: ['acquire', 'release'],
  seats: ['book'],
};
const { folder, file } = scratchFolder();
const helper = (name: string): string => JSON.stringify(join(import.meta.dirname, '../fixtures/unscripted', name));
const SEATS = join(import.meta.dirname, '../fixtures/unscripted', 'seats.mjs');
let count = 0;

function sourceOf({ workload, bodies = {}, isFile, inMemory, durable }: Client): string {
  const functions = OPERATIONS[workload].map(
    (f) => `async ${f}(db, ${isFile ? 'key, value = null' : '{ key, value }'}) {
      const ask = () => db.ask('${f}', key, value);
      ${bodies[f] ?? 'return ask();'}
    }`,
  );
  const start = `durable: ${durable}, start(node) {
    const { host, port } = node.listen('client');
    return [process.execPath, ${helper('server.mjs')}, host, String(port), ${inMemory ? '' : 'node.dataDir'}];
  }`;
  const imports = `import { defineSystem, failed } from 'faultline'; import { connect } from ${helper('driver.mjs')};
    import { setTimeout as sleep } from 'node:timers/promises';`;
  if (isFile) return `${imports} export default { ${start}, connect, ${functions.join()} };`;
  return `${imports} export default defineSystem({ name: 'mine', workloads: ['${workload}'], ${start}, client: {
    connect: ({ node }) => connect(node.endpoint('client')), close: (db) => db.close(),
    operations: { ${functions.join()} } } });`;
}

async function test(client: Client) {
  const name = `client${count++}`;
  const { exitCode, stderr } = await faultline(
    ...['test', client.isFile ? '--client' : '--plugin', file(`${name}.mjs`, sourceOf(client))],
    ...(client.workload === 'seats' ? ['--plugin', SEATS] : []),
    ...['--nodes', '1', '--seed', '1', '--results', join(folder, name), '--nemesis', client.nemesis ?? 'none'],
    ...(client.nemesis === undefined ? ['--time', '1s'] : ['--time', '4s', '--fault-length', '300ms']),
  );
  return { exitCode, output: stderr.replaceAll(/\s+/g, ' '), stored: join(folder, name, 'latest') };
}

/** Runs the workload `seats` with a program. `settings` are the arguments of `serve` in program.py. */
function testProgram(settings: string, options: string) {
  const name = `program${count++}`;
  const source = `${PYTHON_PREAMBLE}
sys.path.insert(0, ${helper('.')})
from program import advertised, given, learned, serve
serve(${JSON.stringify(process.execPath)}, ${settings})`;
  return faultline(
    ...['test', '--client', file(`${name}.py`, source), '--plugin', SEATS, '--concurrency', '2'],
    ...['--results', join(folder, name), ...options.split(' ')],
  );
}

const HIDES = { dequeue: 'return ask().catch(() => null);' };
const BEGIN = `await db.ask('begin')`;
/** Takes the steps for the results if the request that commits them gets no answer. */
const SWALLOWING = 'const results = await ask().catch(() => value.map(([f, k, v]) => [f, k, v ?? []]))';
const RESET = `await db.ask('begin').catch(() => null)`;
const LONG = { tags: 'long' };

describe.concurrent('a client', { timeout: 120_000 }, () => {
  const refused = (name: string, client: Client, words: string, options = {}): void =>
    it(`is refused if ${name}`, options, async ({ expect }) => {
      const { exitCode, output } = await test(client);
      expect(output).toContain(words);
      expect(output).not.toContain('INVALID');
      expect(exitCode).toBe(EXIT.usage);
    });
  const passes = (name: string, client: Client, options = {}): void =>
    it(`passes if ${name}`, options, async ({ expect }) => {
      const { exitCode, output } = await test(client);
      expect(exitCode, output).toBe(EXIT.valid);
    });

  refused("a file's dequeue hides errors", { workload: 'queue', bodies: HIDES, isFile: true }, 'dequeue hides errors');
  refused(
    'its dequeue hides only timeouts',
    { workload: 'queue', nemesis: 'pause', bodies: { dequeue: 'return Promise.race([ask(), sleep(500, null)]);' } },
    'dequeue hides errors: it reported a result although it got no answer',
    LONG,
  );
  refused(
    'its enqueue lacks an await',
    { workload: 'queue', bodies: { enqueue: 'ask().catch(() => undefined);' } },
    'enqueue hides errors',
    LONG,
  );
  refused(
    "a plug-in's operation hides errors",
    { workload: 'seats', isFile: true, bodies: { book: 'return ask().catch(() => false);' } },
    'book hides errors',
    LONG,
  );
  refused(
    'its txn takes every error for a rollback',
    { workload: 'list-append', bodies: { txn: `try { ${BEGIN}; return await ask(); } catch { return false; }` } },
    'txn hides errors: it reported a rollback',
  );
  refused(
    'its txn ignores only the error of its commit, which is not its last request',
    { workload: 'list-append', bodies: { txn: `${BEGIN}; ${SWALLOWING}; ${RESET}; return results;` } },
    'txn hides errors: it reported a success although its commit got no answer',
  );
  refused(
    'it does not say that its queue is in memory',
    { workload: 'queue', inMemory: true, nemesis: 'kill' },
    'a write has changed no file',
  );
  refused(
    'it says that of a queue with a journal',
    { workload: 'queue', durable: false, nemesis: 'pause' },
    'n1 stores its writes in the file journal',
    LONG,
  );
  refused(
    'its acquire never returns anything',
    { workload: 'lock', bodies: { acquire: 'await ask();' } },
    'acquire at n1 returned true or nothing instead of false for a lock that is held',
  );
  refused(
    'its acquire returns a token or null',
    { workload: 'lock', bodies: { acquire: `return (await ask()) ? 'token' : null;` } },
    'acquire at n1 returned true or nothing instead of false for a lock that is held',
    LONG,
  );

  passes('its release returns a count', { workload: 'lock', bodies: { release: 'return Number(await ask());' } }, LONG);
  passes('its queue has a journal', { workload: 'queue', nemesis: 'kill' });
  passes("a plug-in's operation throws its errors", { workload: 'seats', isFile: true }, LONG);
  passes('its txn reports a rollback only before the commit', {
    workload: 'list-append',
    bodies: { txn: `try { ${BEGIN}; } catch { return false; } return ask();` },
  });
  passes('its txn ignores the error of a request after the commit', {
    workload: 'list-append',
    bodies: { txn: `${BEGIN}; const results = await ask(); ${RESET}; return results;` },
  });
  passes(
    'its acquire throws its refusals',
    { workload: 'lock', bodies: { acquire: `if (!(await ask())) throw failed('held');` } },
    LONG,
  );

  it('is refused even after a violation, which a later check does not count either', async ({ expect }) => {
    const dequeue = 'await ask().catch(() => null); return null;';
    const { exitCode, output, stored } = await test({ workload: 'queue', bodies: { dequeue } });
    expect(output).toContain('dequeue hides errors');
    expect(output).not.toContain('INVALID');
    expect([exitCode, (await faultline('check', stored)).exitCode]).toEqual([EXIT.usage, EXIT.unknown]);
  });

  it.for([
    ['is refused if its program hides errors', 'given, hides_errors=True', EXIT.usage],
    ['passes if its program reports errors', 'given', EXIT.valid],
    [
      'is refused if its program finds the node by itself and hides errors',
      "learned, hides_errors=True, nodes=2, needs=['addresses']",
      EXIT.usage,
    ],
    ['passes if such a program reports errors', "learned, nodes=2, needs=['addresses']", EXIT.valid],
  ] as const)('%s', async ([, settings, verdict], { expect }) => {
    const { exitCode, stderr } = await testProgram(settings, '--nemesis none --time 1s');
    expect([exitCode, stderr.includes('book hides errors')], stderr).toEqual([verdict, verdict === EXIT.usage]);
  });

  it.for([
    ['leaves a violation after a fault open if its program gets around every outage', false, EXIT.unknown],
    ['gets a verdict on the server if such a program is trusted', true, EXIT.invalid],
  ] as const)('%s', async ([, isTrusted, verdict], { expect }) => {
    const { exitCode, stdout, stderr } = await testProgram(
      `advertised, in_memory=True, durable=True, trust_client=${isTrusted ? 'True' : 'False'}`,
      '--links relays --seed 1 --nemesis kill --fault-length 300ms --time 4s',
    );
    const output = stdout + stderr;
    expect([exitCode, output.includes('trustClient')], output).toEqual([verdict, !isTrusted]);
  });

  it('is refused by doctor too', { tags: 'long' }, async ({ expect }) => {
    const source = sourceOf({ workload: 'queue', bodies: HIDES, isFile: true });
    const { exitCode, stdout } = await faultline('doctor', '--client', file('examined.mjs', source), '--nodes', '1');
    expect(stdout).toMatch(/FAILED +errors +.*dequeue hides errors/s);
    expect(exitCode).toBe(1);
  });

  it('gets its verdict if its server should be durable, but is not', LONG, async ({ expect }) => {
    const { exitCode, output } = await test({ workload: 'seats', inMemory: true, durable: true, nemesis: 'kill' });
    expect(exitCode, output).toBe(EXIT.invalid);
  });
});
