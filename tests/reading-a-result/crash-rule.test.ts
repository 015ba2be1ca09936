/** The rule for crashes, on what real programs have printed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { syntheticRun } from '../../runner/report/testing/synthetic-run.js';
import { logCheckers } from '../../runner/run/judge/log-findings.js';
import { withCrashCheck } from '../../runner/run/plan/node-checks.js';
import { describeExit, type CrashRule } from '../../runner/shared/exits.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { History } from '../../src/history/history.js';
import { lastOutput } from '../../src/log-tail.js';
import type { CheckContext } from '../../src/plugin/checker.js';
import type { System } from '../../src/plugin/system.js';
import { OWN_TRAITS, subjectOf, targetOf } from '../support/implied-target.js';

const SECTIONS = readFileSync(join(import.meta.dirname, '../fixtures/last-outputs.txt'), 'utf8').split(/^#### /m);

function sample(name: string): { code: number; output: string } {
  const [, code, output] = /^\S+ (\d+)\n(.*)/s.exec(SECTIONS.find((text) => text.startsWith(`${name} `)) ?? '') ?? [];
  if (output === undefined) throw new Error(`there is no output of ${name}`);
  return { code: Number(code), output };
}

const outputOf = (name: string): string => sample(name).output;

function exit(code: number, output: string, rule?: CrashRule) {
  const note = describeExit({ node: 'n1', code, signal: null, tail: lastOutput(output) }, rule);
  return { ...note, showsBug: note.isCrash && note.mayBeDeliberate !== true };
}

const CRASHES = [
  ['go-panic', 'panic: log not found'],
  ['go-nil', 'nil pointer dereference'],
  ['go-repanic', 'panic: log not found'],
  ['go-recover-panic', 'panic: log not found'],
  ['rust-index', 'index out of bounds'],
  ['rust-index-backtrace', 'index out of bounds'],
  ['rust-overflow', 'stack overflow'],
  ['java-state', 'IllegalStateException: the log has a gap'],
  ['python-index', 'IndexError: list index out of range'],
  ['python-group', 'IndexError: list index out of range'],
  ['python-during', 'IndexError: list index out of range'],
  ['python-handled-then-crash', "KeyError: 'term'"],
  ['python-segv', 'Segmentation fault'],
  ['node-type', 'TypeError: Cannot read properties of null'],
  ['node-npm', 'TypeError: Cannot read properties of null'],
  ['node-string', 'gap'],
  ['node-assert', 'AssertionError'],
  ['node-caught', 'Error: the configuration has changed'],
  ['c-segv', ''],
  ['c-free', ''],
  ['c-assert', "Assertion `c==9' failed"],
  ['c-sh', 'Segmentation fault'],
  ['c-bash', 'Segmentation fault'],
  ['cpp', 'std::out_of_range'],
  ['erlang-badmatch', '{badmatch,false}'],
  ['erlang-assert', '{assert,'],
  ['erlang-otp', '{badmatch,[]}'],
  ['ruby', "undefined method 'term'"],
  ['java-oom', 'OutOfMemoryError'],
  ['node-oom', 'heap'],
  ['php', 'Uncaught LogicException: gap'],
] as const;

const BLAMING = [
  ...['go-pipe', 'go-eof', 'go-full', 'go-logpanic', 'rust-refused', 'rust-join', 'rust-join-backtrace'],
  ...['java-refused', 'erlang-refused', 'ruby-refused'],
  ...['python-wrapped', 'python-refused', 'python-timeout', 'python-full', 'python-postgres'],
  ...['node-refused', 'node-fetch', 'node-timeout'],
];
const HANDLED = ['go-recover-exit', 'java-handled', 'python-handled', 'node-handled'];
const EARLIER = [
  'WARN leadership lost\n',
  'Error: connect ECONNREFUSED 127.0.0.1:1\n',
  'INFO serving\n'.repeat(50),
  'java.net.ConnectException: Connection refused\n\tat Peer.dial(Peer.java:7)\n',
];

describe('an exit', () => {
  it.each(CRASHES)('of %s shows a bug, whatever came before it', (name, reason) => {
    const { code, output } = sample(name);
    for (const earlier of ['', ...EARLIER]) {
      const { showsBug, line = '' } = exit(code, earlier + output);
      expect([showsBug, line], earlier).toEqual([true, expect.stringContaining(reason)]);
    }
  });

  it.each([...BLAMING, ...HANDLED])('of %s shows no bug, even after a handled bug', (name) => {
    const { code, output } = sample(name);
    for (const earlier of ['', outputOf('python-handled'), outputOf('java-handled'), outputOf('go-recover')])
      expect(exit(code, earlier + output).showsBug, earlier).toBe(false);
  });

  it('is told from an orderly one if it blames its surroundings in a panic', () => {
    const { code, output } = sample('go-pipe');
    expect(exit(code, output).isUncaught).toBe(true);
    expect(exit(code, output, { countsOnRestarts: true }).isUncaught).toBeUndefined();
    expect(exit(1, 'FATAL broken pipe').isUncaught).toBeUndefined();
  });

  const UNCAUGHT = ['java-state', 'node-type', 'go-panic', 'rust-index', 'python-index', 'python-during'];

  it.each(UNCAUGHT)('of %s shows a bug if more lines follow', (name) => {
    const { code, output } = sample(name);
    expect(exit(code, `${output}closing the store\n`).showsBug).toBe(true);
  });

  it('shows a bug if its last words are about the panic of a thread', () => {
    expect(exit(1, `${outputOf('rust-index')}Error: task 7 panicked\n`).showsBug).toBe(true);
    expect(exit(1, `${outputOf('rust-index')}the configuration has changed\n`).showsBug).toBe(false);
  });

  it('shows no bug if it comes long after a trace that may have been handled', () => {
    expect(exit(1, outputOf('node-caught'), { wasQuiet: true }).showsBug).toBe(false);
    expect(exit(1, outputOf('java-state'), { wasQuiet: true }).showsBug).toBe(true);
  });

  it('shows no bug if it is a success', () => {
    expect(exit(0, outputOf('node-caught')).showsBug).toBe(false);
    expect(exit(0, outputOf('go-recover')).showsBug).toBe(false);
  });

  it('is not excused by the panic of another thread', () => {
    expect(exit(101, `${outputOf('rust-refused')}thread 'main' panicked at a.rs:1:2:\nno entry`).showsBug).toBe(true);
    expect(exit(139, outputOf('rust-refused')).showsBug).toBe(true);
  });

  it.each(['python-index', 'java-state', 'node-type', 'c-segv'])('of %s is not excused by an earlier panic', (name) => {
    const { code, output } = sample(name);
    expect(exit(code, `panic: lease expired\n${output}`).showsBug).toBe(true);
  });

  it('is not excused by a line from long before its abort', () => {
    expect(exit(134, 'lease expired', { wasQuiet: true }).showsBug).toBe(true);
  });

  it('shows no bug for what Python prints while it shuts down', () => {
    const trace = outputOf('python-index').replace(/.*/, 'Exception ignored in: <function Pool.__del__>');
    expect(exit(1, `the configuration has changed\n${trace}`).showsBug).toBe(false);
  });

  it('is no crash if its trace is ignored', () => {
    expect(exit(1, outputOf('java-state'), { ignoredLogPatterns: ['has a gap'] }).isCrash).toBe(false);
  });
});

describe('the log of a node that goes on', () => {
  const bare = { ...syntheticRun({ seed: 1, operations: 10 }).plan, system: 'own' } as StoredPlan;
  const PLAN = withCrashCheck(bare, { ...targetOf({}), ...subjectOf({ name: 'own' } as System) });

  async function judged(text: string): Promise<string> {
    const log = { node: 'n1', path: 'db.log', sizes: [], content: () => [Buffer.from(text)] };
    const [checker] = logCheckers(PLAN, OWN_TRAITS, { nodeLogs: () => [log] });
    const result = await checker?.check(History.from([]), {} as CheckContext);
    if (result?.valid !== true) return `INVALID ${result?.anomalies[0]?.quote}`;
    return result.anomalies.some(({ brief }) => brief !== undefined) ? 'warning' : 'VALID';
  }

  it.each([
    ['supervisord', /^INVALID .*terminated by SIGABRT/],
    ['gunicorn', /^INVALID .*was sent SIGSEGV/],
    ['c-bash', /^INVALID .*Segmentation fault/],
    ['go-panic', /^INVALID panic: log not found/],
    ['go-repanic', /^INVALID panic: log not found/],
    ['go-recover-panic', /^INVALID panic: log not found/],
    ['node-type', /^INVALID TypeError: Cannot read properties of null/],
    ['node-handled', /^VALID/],
    ['go-recover', /^warning/],
    ['rust-thread', /^warning/],
    ['java-thread', /^warning/],
    ['python-thread', /^warning/],
    ['go-pipe', /^INVALID .*broken pipe/],
    ['rust-refused', /^warning/],
    ['python-handled', /^VALID/],
    // gunicorn itself aborts a worker that a pause has made slow.
    ['gunicorn-abort', /^VALID/],
  ])('with the output of %s gives %s', async (name, result) => {
    expect(await judged(outputOf(name))).toMatch(result);
  });

  it.each([
    ['WARN exited: store (terminated by SIGSEGV; not expected)', true],
    ['[alert] 7#7: worker process 9 exited on signal 11 (core dumped)', true],
    ['store.service: Main process exited, code=killed, status=11/SEGV', true],
    ['WARN exited: store (terminated by SIGKILL; not expected)', false],
    ['WARN exited: store (exit status 1; not expected)', true],
    ['[ERROR] Worker (pid:15612) exited with code 1', true],
    ['installed a handler for SIGSEGV', false],
  ])('with the line "%s" shows a crash: %s', async (line, isCrash) => {
    expect((await judged(line)).startsWith('INVALID')).toBe(isCrash);
  });

  it.each([
    ['python-index', /^INVALID IndexError/],
    ['rust-index', /^INVALID .*index out of bounds/],
    ['python-refused', /^INVALID .*Connection refused/],
    ['python-handled', /^INVALID/],
  ])('judges the exit of a supervised %s as that of a node', async (name, result) => {
    const { code, output } = sample(name);
    expect(await judged(`${output}WARN exited: store (exit status ${code}; not expected)`)).toMatch(result);
  });
});
