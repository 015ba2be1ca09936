import { execa } from 'execa';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** This folder has no node_modules. */
const folder = mkdtempSync(join(tmpdir(), 'faultline-adapter-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function faultline(...argv: readonly string[]) {
  return execa(process.execPath, [join(ROOT, 'bin/faultline.js'), ...argv], {
    cwd: folder,
    reject: false,
    timeout: 100_000,
    killSignal: 'SIGKILL',
    env: { FAULTLINE_DEBUG: '', GITHUB_ACTIONS: '', GITLAB_CI: '' },
  });
}

const hasPython = spawnSync('python3', ['--version']).status === 0;

describe.concurrent("a user's adapter", () => {
  it.skipIf(!hasPython)(
    `may have a client in Python${hasPython ? '' : ' (skipped: there is no python3)'}`,
    { tags: 'long', timeout: 110_000 },
    async () => {
      const { exitCode, stderr } = await faultline(
        'test',
        '--client',
        join(ROOT, 'examples/adapter/python/client.py'),
        '--nemesis',
        'pause',
        '--time',
        '4s',
        '--seed',
        '1',
      );
      expect(exitCode, stderr).toBe(0);
    },
  );

  it('can bring a workload and a model that find a violation', async () => {
    writeFileSync(
      join(folder, 'theatre.mjs'),
      `import { defineModel, defineSystem, defineWorkload, gen } from 'faultline';
      const theatre = defineModel({ name: 'theatre', operations: { book: 'a seat -> whether it was free' },
        init: () => [],
        apply: (booked, { argument: seat }) =>
          ({ state: [...new Set([...booked, seat])].sort(), result: !booked.includes(seat) }) });
      export const seats = defineWorkload({ name: 'seats', description: 'Books seats.', operations: theatre.operations,
        generator: () => gen.repeat((context) => ({ f: 'book', value: Math.floor(context.draw(0) * 50) })),
        final: () => gen.eachThread({ f: 'book', value: 'last' }),
        checkers: [{ checker: 'linearizable', options: { model: theatre } }] });
      const booked = new Set();
      export const system = defineSystem({ name: 'theatre', workloads: ['seats'], nodes: 1, options: { greedy: false },
        start: (node) => [process.execPath, '-e',
          \`require('net').createServer().listen(\${node.listen('client').port}, '\${node.listen('client').host}')\`],
        client: { connect: (_, run) => run.systemOptions.greedy,
          operations: { book: (greedy, { value }) => {
          const free = !booked.has(value); booked.add(value); return greedy || free; } } } });`,
    );
    const argv = [
      'test',
      '--plugin',
      './theatre.mjs',
      '--system',
      'theatre',
      '--nemesis',
      'none',
      '--time',
      '1s',
      '--seed',
      '1',
    ];
    const [honest, greedy] = [await faultline(...argv), await faultline(...argv, '-o', 'greedy=true', '--verbose')];
    expect(honest.exitCode, honest.stderr).toBe(0);
    expect(greedy.exitCode, greedy.stderr).toBe(1);
    expect(greedy.stderr).toContain('not linearizable as theatre');
  }, 110_000);

  it('ends the run cleanly, as a crash, when its client emits an unhandled error', async () => {
    writeFileSync(
      join(folder, 'emits.mjs'),
      `import { defineSystem } from 'faultline';
      import { EventEmitter } from 'node:events';
      export default defineSystem({ name: 'emits', workloads: ['set'], nodes: 1, trustClient: true, recoveryMs: 1000,
        start: (node) => [process.execPath, '-e',
          \`require('net').createServer().listen(\${node.listen('client').port}, '\${node.listen('client').host}')\`,
          node.dataDir],
        client: { connect: () => new EventEmitter(),
          operations: { read: () => [],
          add: (client) => { setTimeout(() => client.emit('error', new Error('the line went dead')), 300); } } } });`,
    );
    const { exitCode, stderr } = await faultline(
      'test',
      '--plugin',
      './emits.mjs',
      '--system',
      'emits',
      '--nemesis',
      'none',
      '--time',
      '60s',
      '--results',
      'emitted',
    );
    const error = /unhandled error: the line went dead \(emits\.mjs:\d+\)/.source;
    const hint = 'A client that emits errors needs a listener';
    expect([exitCode, stderr]).toEqual([255, expect.stringMatching(new RegExp(`${error}\n +${hint}`))]);
    expect(readFileSync(join(folder, 'emitted/latest/report.html'), 'utf8')).toMatch(
      new RegExp(`<li>The run was ended by an error: ${error}\\. ${hint}`),
    );
    expect(spawnSync('pgrep', ['-f', realpathSync(join(folder, 'emitted'))]).stdout.toString()).toBe('');
  }, 110_000);

  it('is written by init, once', async () => {
    expect((await faultline('init', 'adapter', 'mydb')).exitCode).toBe(0);
    const again = await faultline('init', 'adapter', 'mydb');
    expect([again.exitCode, again.stderr]).toEqual([
      254,
      expect.stringContaining('mydb already exists and was not changed'),
    ]);
    const run = await faultline(
      'test',
      '--plugin',
      'mydb/adapter.mjs',
      '--system',
      'mydb',
      '--time',
      '6s',
      '--seed',
      '1439332794',
      '--verbose',
    );
    expect(run.exitCode, run.stderr).toBe(0);
    expect(run.stderr).toMatch(/Planned faults: .*kill/);
  }, 110_000);

  it('is refused if the client lacks an operation of the workload', async () => {
    writeFileSync(
      join(folder, 'half.mjs'),
      `import { defineSystem } from 'faultline';
      export default defineSystem({ name: 'half', workloads: ['register'], start: () => ['true'],
        client: { connect: () => 1, operations: { write: () => 1 } } });`,
    );
    const { exitCode, stderr } = await faultline('test', '--plugin', './half.mjs', '--system', 'half');
    expect([exitCode, stderr]).toEqual([
      254,
      expect.stringContaining(
        'the client of half does not define read (null -> the value, null if never written); it defines write',
      ),
    ]);
  });
});
