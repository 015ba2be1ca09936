// @module-tag waiting
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, it, type TestContext } from 'vitest';
import type { RunRow } from '../../runner/store/run-row.js';
import type { StoredRun } from '../../runner/store/schema.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

/** A store in one process. In the first run of a command, its reads do this from the fiftieth on. */
const adapter = (blocking: string): string => `
import { execFileSync, execSync } from 'node:child_process'; import { existsSync, readFileSync } from 'node:fs';
const SERVER = \`const values = {};
  http.createServer(({ url }, response) => {
    const [, key, value] = url.split('/');
    if (value) values[key] = Number(value);
    response.end(JSON.stringify(values[key] ?? null));
  }).listen(process.argv[1], process.argv[2]);\`;
const ask = async ({ host, port }, path) => (await fetch(\`http://\${host}:\${port}/\${path}\`)).json();
const sleep = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
let runs = 0;
let reads = 0;
export const durable = false;
export function start(node) {
  runs++;
  const { host, port } = node.listen('client');
  return [process.execPath, '-e', SERVER, String(port), host];
}
export const write = (db, key, value) => ask(db, key + '/' + value);
export function read(db, key) {
  if (runs === 1 && ++reads >= 50) { ${blocking} }
  return ask(db, key);
}`;

async function twoRuns({ task }: TestContext, blocking: string, links = 'relays') {
  const results = join(folder, task.id);
  const client = file(`${task.id}.mjs`, adapter(blocking));
  const argv = `--client ${client} --nodes 1 --nemesis none --time 4s --runs 2 --results ${results} --links ${links}`;
  const { exitCode, all } = await execa({ reject: false, all: true })`node ${BIN} test ${argv.split(' ')}`;
  const rows = readFileSync(join(results, 'index.ndjson'), 'utf8').trim().split('\n');
  const verdicts = rows
    .map((row) => JSON.parse(row) as Partial<RunRow>)
    .flatMap(({ crashed, verdict = [] }) => (crashed ? 'crashed' : verdict));
  return { exitCode, all: all.replaceAll(/\s+/g, ' '), verdicts };
}

describe.concurrent('a client that blocks its thread', { timeout: 300_000 }, () => {
  const crashesOneRun = (blocking: string) => async (context: TestContext) => {
    const { exitCode, all, verdicts } = await twoRuns(context, blocking);
    context.expect(all).toMatch(/read \(\S+\.mjs:21\) has blocked faultline's thread for 60 s/);
    context.expect([exitCode, verdicts], all).toEqual([EXIT.crash, ['crashed', 'valid']]);
  };

  it('on a program crashes only its run', { tags: 'long' }, crashesOneRun("execFileSync('sleep', ['200']);"));
  it('in JavaScript crashes only its run', crashesOneRun('sleep(Infinity);'));
  it('in a loop crashes only its run', { tags: 'long' }, crashesOneRun("for (;;) execSync('sleep 1 | cat');"));

  /** A new process counts its runs from the start, but finds the pipe. */
  const crashesNatively = (links: string) => async (context: TestContext) => {
    const pipe = JSON.stringify(join(folder, `${context.task.id}.pipe`));
    const blocking = `if (!existsSync(${pipe})) execFileSync('mkfifo', [${pipe}]), readFileSync(${pipe});`;
    const { exitCode, all, verdicts } = await twoRuns(context, blocking, links);
    context.expect(all).toContain("a native call in read has blocked faultline's thread for 75 s");
    context.expect([exitCode, verdicts], all).toEqual([EXIT.crash, ['crashed', 'valid']]);
    const [first = ''] = globSync(join(folder, context.task.id, '*/2*/run.json')).sort();
    const { id } = JSON.parse(readFileSync(first, 'utf8')) as StoredRun;
    const { stdout } = await execa`node ${BIN} clean --cluster local --run ${id}`;
    context.expect(stdout).not.toContain('killed process');
  };

  it('in a native call crashes only its run', crashesNatively('relays'));
  it('in a native call of a controller crashes only its run', { tags: 'long' }, crashesNatively('packets'));

  it('for 12 s is harmless', { tags: 'long' }, async (context) => {
    const { all, verdicts } = await twoRuns(context, 'if (reads === 50) sleep(12_000);');
    context.expect(verdicts, all).toEqual(['valid', 'valid']);
  });
});

it('a command that waits for nothing says so', async ({ expect }) => {
  const plugin = file('never.mjs', 'await new Promise(() => undefined);');
  const { exitCode, stderr } = await execa({ reject: false })`node ${BIN} test --plugin ${plugin}`;
  expect(stderr).toContain('the command waits for something that can no longer happen');
  expect(exitCode).toBe(EXIT.crash);
});
