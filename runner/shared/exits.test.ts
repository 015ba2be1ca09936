import { describe, expect, it } from 'vitest';
import { lastOutput } from '../../src/log-tail.js';
import { describeExit, describeExitAtStart, describeFailedStart } from './exits.js';

const ASSERTION = "store: log.c:63: append: Assertion `index == next' failed";
const DUMP = Array.from({ length: 200 }, (_, i) => `counter_${i}:0`).join('\n');

function exit(how: string | number, output: string, patterns = {}) {
  const status = typeof how === 'number' ? { code: how, signal: null } : { code: null, signal: how };
  return describeExit({ node: 'n1', ...status, tail: lastOutput(`listening\n${output}\n`) }, patterns);
}

describe('describeExit', () => {
  it.each([
    ['SIGABRT', `${ASSERTION}.`, ASSERTION],
    ['SIGABRT', `${ASSERTION}.\r\n\r\nREPORT\r\nstore crashed by signal: 6\r\n${DUMP}\r\nAn error?`, ASSERTION],
    ['SIGABRT', `== ASSERTION FAILED\nlog.c:7 'n > 0'\n${DUMP}`, "== ASSERTION FAILED: log.c:7 'n > 0'"],
    [139, `ASSERTION FAILED OBJECT CONTEXT\n${DUMP}\nASSERTION FAILED\ndb.c:7\n${DUMP}`, 'ASSERTION FAILED: db.c:7'],
    [0, `\x1b[31m${ASSERTION}\x1b[0m`, ASSERTION],
    [1, '!!!!\nSTORE PANIC\n!!!!\n\nThe log has a gap.', 'STORE PANIC: The log has a gap'],
    [2, 'panic: nil map\n\ngoroutine 1 [running]:\nmain.main()', 'panic: nil map'],
    [101, "thread 'main' panicked at a.rs:1:2:\nno entry", "thread 'main' panicked at a.rs:1:2: no entry"],
    [101, `thread 'main' panicked at ${'/deep'.repeat(60)}/a.rs:1:2:\nno entry`, 'panicked at a.rs:1: no entry'],
    [1, 'Traceback (most recent call last):\n  File "a.py", line 1\nAssertionError: gap', 'AssertionError: gap'],
    ['SIGSEGV', 'became the leader', undefined],
    ['SIGSEGV', 'error dialing n2: connection refused', undefined],
    ['SIGABRT', `lost the leadership\n${ASSERTION}`, ASSERTION],
    [2, 'SIGABRT: abort\nPC=0x1', 'SIGABRT: abort'],
    [139, `crashed by signal: 11\na\nb\nc\nd\nstore.so(apply+0x1d)[0x7f]\n${DUMP}`, 'crashed by signal: 11 … apply'],
    [139, '7:M 31 Dec 2026 18:31:49.412 # crashed by signal: 11', 'crashed by signal: 11'],
    [139, '', undefined],
    [2, 'lost the quorum\npanic: cannot continue', 'panic: cannot continue'],
    ['SIGSEGV', 'leadership lost', undefined],
    [2, 'panic: requested entry at index is unavailable', 'panic: requested entry at index is unavailable'],
    ['SIGABRT', 'memory allocation of 1024 bytes failed', undefined],
  ])('finds crash %# and its first telling line', (how, output, line) => {
    const note = exit(how, output);
    expect([note.isCrash, note.mayBeDeliberate, note.line]).toEqual([true, undefined, line]);
  });

  it.each([
    [0, 'shutting down'],
    [1, 'FATAL: no configuration'],
    [1, 'level=PANIC\ngiving up'],
    [1, 'Error: closed\n    at main (a.js:1:1)\ngiving up'],
    [1, 'Error: too few peers\nat least 2 are needed'],
    ['SIGABRT', 'lost the quorum'],
    ['SIGABRT', `lost the quorum\nstore crashed by signal: 6\n${DUMP}`],
    [0, `thread 'worker' panicked at a.rs:1:2:\nno entry\n${DUMP}`],
    ['SIGSEGV', 'No quorum, so this node is fencing itself'],
    [2, 'panic: leader election lost'],
    [2, 'panic: dial tcp: lookup db: no such host'],
    ['SIGABRT', 'No quorum, so this node is fencing itself'],
  ])('counts %s after %j, but leaves it to a fault to excuse', (how, output) => {
    expect(exit(how, output)).toMatchObject({ isCrash: true, mayBeDeliberate: true });
  });

  it.each(['SIGKILL', 'SIGTERM', 137])('does not count %s, which comes from outside', (how) => {
    expect(exit(how, "thread 'worker' panicked at a.rs:1:2:\nno entry").isCrash).toBe(false);
  });

  it('does not count an orderly exit that the system has declared', () => {
    const ignoredLogPatterns = ['recycling', 'exit code 7'];
    const counts = (code: number, output: string) => exit(code, output, { ignoredLogPatterns }).isCrash;
    expect([counts(0, 'recycling\na\nb\nc\nd'), counts(7, ''), counts(1, 'bye')]).toEqual([false, false, true]);
  });

  it('lets an application end with any error but a mistake in its code', () => {
    const mayBeDeliberate = (error: string) =>
      exit(1, `${error}\n    at main (a.js:1:1)\n\nNode.js v26.0.0`, { countsOnRestarts: true }).mayBeDeliberate;
    expect(mayBeDeliberate('MaxRetriesError: too many retries')).toBe(true);
    expect(mayBeDeliberate('TypeError: row.save is not a function')).toBeUndefined();
  });

  it("follows the system's patterns", () => {
    expect(exit(1, 'log has a gap', { logPatterns: ['a gap'] })).toMatchObject({
      isCrash: true,
      line: 'log has a gap',
    });
    expect(exit(2, 'panic: evicted', { ignoredLogPatterns: [/evicted/g] }).isCrash).toBe(false);
    expect(exit('SIGABRT', 'evicted', { ignoredLogPatterns: ['evicted'] }).isCrash).toBe(false);
    expect(exit(134, '', { ignoredLogPatterns: ['SIGABRT'] }).isCrash).toBe(false);
  });

  it('finds an ignored reason above a long dump', () => {
    const output = `evicted\nREPORT\nstore crashed by signal: 6\n${DUMP}`;
    expect(exit('SIGABRT', output).isCrash).toBe(true);
    expect(exit('SIGABRT', output, { ignoredLogPatterns: ['evicted'] }).isCrash).toBe(false);
  });

  it('does not let an ignored line or signal excuse another crash', () => {
    expect(exit('SIGABRT', ASSERTION, { ignoredLogPatterns: ['SIGABRT'] }).isCrash).toBe(true);
    expect(exit(2, 'evicted\none\ntwo\npanic: nil map', { ignoredLogPatterns: ['evicted'] }).isCrash).toBe(true);
  });
});

describe('describeExitAtStart', () => {
  const exit = { node: 'n1', code: 1, signal: null, tail: 'loading\nno such segment\n' };

  it('names a crash like a failed start, and keeps its excuses', () => {
    expect(describeExitAtStart(exit)).toEqual({ ...describeExit(exit), line: describeFailedStart(exit).line });
  });

  it('quotes no line that came long before the exit', () => {
    expect(describeExitAtStart(exit, { wasQuiet: true }).line).toBeUndefined();
  });
});

describe('describeFailedStart', () => {
  const start = (tail: string, rule = {}) => describeFailedStart({ node: 'n1', code: 1, signal: null, tail }, rule);

  it('needs no stack trace, and keeps the last lines', () => {
    const failedStart = 'loading\nno such segment';
    expect(start(`${failedStart}\n`)).toMatchObject({ isCrash: true, line: 'no such segment', failedStart });
  });

  it('may be deliberate only if the program blames its surroundings', () => {
    expect(start('bind: address already in use\nexiting')).toMatchObject({ isCrash: true, mayBeDeliberate: true });
    expect(start('no such segment').mayBeDeliberate).toBeUndefined();
  });

  it('does not count a line that the user ignores', () => {
    expect(start('no such segment', { ignoredLogPatterns: [/segment/] }).isCrash).toBe(false);
  });
});
