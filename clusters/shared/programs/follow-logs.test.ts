import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { followLogs } from './follow-logs.js';

/** Follows a folder whose log has a line already. `look` returns the lines that one more look finds. */
function followed() {
  const dir = mkdtempSync(join(tmpdir(), 'faultline-follow-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const log = join(dir, 'node.log');
  writeFileSync(log, 'an earlier line\n');
  const lines: string[] = [];
  let due: (() => void) | undefined;
  const after = (_ms: number, run: () => void) => {
    due = run;
    return () => void (due = undefined);
  };
  const following = followLogs(dir, { after }, (line) => lines.push(line));
  const look = (): readonly string[] => {
    due?.();
    return lines.splice(0);
  };
  return { dir, log, look, following };
}

it('passes on each new line once it is complete, even if a write ends within a character', () => {
  const { log, look } = followed();
  const bytes = Buffer.from('one\r\ntwö\n');
  appendFileSync(log, bytes.subarray(0, -2));
  expect(look()).toEqual(['one']);
  appendFileSync(log, bytes.subarray(-2));
  expect(look()).toEqual(['twö']);
  expect(look()).toEqual([]);
});

it('reads new files, but no traces', () => {
  const { dir, look } = followed();
  writeFileSync(join(dir, 'other.log'), 'new\n');
  writeFileSync(join(dir, 'strace-1.txt'), 'fsync(3) = 0\n');
  expect(look()).toEqual(['new']);
});

it('repeats nothing of a log that was rotated or truncated', () => {
  const { log, look } = followed();
  appendFileSync(log, 'last\n');
  renameSync(log, `${log}.1`);
  writeFileSync(log, 'the first\n');
  expect(look().toSorted()).toEqual(['last', 'the first']);
  writeFileSync(log, 'anew\n');
  expect(look()).toEqual(['anew']);
  appendFileSync(log, 'and longer than before\n');
  expect(look()).toEqual(['and longer than before']);
});

it('keeps only the start of an endless line', () => {
  const { log, look } = followed();
  appendFileSync(log, `${'x'.repeat(600_000)}\nnext\n`);
  expect([look(), look(), look()].flat().map(({ length }) => length)).toEqual([16_384, 4]);
});

it('ends when it is disposed of', () => {
  const { log, look, following } = followed();
  following[Symbol.dispose]();
  appendFileSync(log, 'late\n');
  expect(look()).toEqual([]);
});
