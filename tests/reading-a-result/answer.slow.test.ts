import { existsSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { BIN, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();
symlinkSync(BIN, join(folder, 'faultline'));

/** Runs a command line in a shell, as if it were pasted into a terminal of 80 columns. */
function typed(command: string) {
  const env = { COLUMNS: '80', NO_COLOR: '1', PATH: `${folder}:${dirname(process.execPath)}` };
  return execa('/bin/sh', ['-c', command], { cwd: folder, env, extendEnv: false, reject: false, all: true });
}

describe('the console output of a run', () => {
  async function expectAnswer(options: string, exitCode: number, answer: RegExp): Promise<void> {
    const run = await typed(`faultline test --cluster sim ${options}`);
    const lines = run.all.split('\n');
    expect(run.exitCode, run.all).toBe(exitCode);
    expect(lines.length).toBeLessThanOrEqual(30);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    const withoutRounds = run.all.replace(/^ {2}rounds .*?\n\n/ms, '').split('\n');
    expect(withoutRounds.slice(-16).join(' ').replace(/ +/g, ' ')).toMatch(answer);
    const pages = run.all.match(/\S+\.html/g) ?? [];
    expect(pages.map((page) => existsSync(join(folder, page)))).toEqual(exitCode === 1 ? [true, true] : [true]);
    const again = await typed(`${run.all.split('  repeat ')[1] ?? ''} --verbose`);
    expect(again.exitCode, again.all).toBe(exitCode);
    expect(again.all).toMatch(/^operation +ok +failed/m);
  }

  it.each([
    ['--seed 7 --time 3s', 0, /✓ VALID No stale or lost data in \d+ operations under \d+ faults/],
    [
      '--seed 12 --time 8s --bug local-read',
      1,
      /✗ INVALID n\d returned \S+ for k\d+, although .* keys affected .* why /,
    ],
    ['--seed 1 --time 2s --nodes 2 --nemesis kill', 2, /\? UNKNOWN cas never succeeded .* cause .* next Run longer/],
  ])('of %s ends with the answer and with steps that work', expectAnswer);

  it('that is stuck ends with the answer and with steps that work', { tags: 'long' }, () =>
    expectAnswer(
      '--seed 15 --bug never-steps-down',
      1,
      /✗ INVALID Stuck: .* cause n\d stayed leader although .* next Check/,
    ),
  );

  it('of a search ends with the answer and with steps that work', { tags: 'long' }, () =>
    expectAnswer(
      '--seed 1 --runs 20 --jobs 1 --bug faux-leader',
      1,
      /1 safe but stuck.* ✗ INVALID Stuck: .* its disk hung/,
    ),
  );
});
