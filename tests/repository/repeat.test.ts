import { expect, it, onTestFinished, vi } from 'vitest';
import { EXIT } from '../../src/internal.js';
import { repeatIfUnknown } from '../support/repeat.js';

/** Plays runs that end with these exit codes, and returns what was started and reported. */
async function play(...exitCodes: readonly number[]) {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const times: string[] = [];
  const { exitCode } = await repeatIfUnknown(2, async (time) => {
    const exitCode = exitCodes[times.length];
    times.push(time);
    return { command: `node bin/faultline.js test --time ${time}`, exitCode };
  });
  return { exitCode, times, reported: write.mock.calls.flat() };
}

it.each([EXIT.valid, EXIT.invalid, EXIT.crash])('does not repeat a run that exits with %i', async (exitCode) => {
  expect(await play(exitCode)).toEqual({ exitCode, times: ['2s'], reported: [] });
});

it.each([EXIT.valid, EXIT.unknown])('repeats an unknown run once, says so, and returns its %i', async (exitCode) => {
  expect(await play(EXIT.unknown, exitCode)).toEqual({
    exitCode,
    times: ['2s', '20s'],
    reported: ['Repeated after UNKNOWN: tests/repository/repeat.test.ts: test --time 2s\n'],
  });
});
