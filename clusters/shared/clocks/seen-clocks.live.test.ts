import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { realClock } from '../../../src/internal.js';
import { findFaketime } from './faketime.js';
import { forgetFaketime, NodeClock } from './node-clock.js';
import { seenClocks } from './seen-clocks.js';

/** Evaluates each line of its input. 228 is the system call clock_gettime. */
const PROGRAM = `
import ctypes, sys, time
direct = lambda: ctypes.CDLL(None).syscall(228, 0, ctypes.create_string_buffer(16))
for line in sys.stdin: print(eval(line), flush=True)`;
const python = spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).stdout?.trim();
const library = findFaketime();
const canRun = process.arch === 'x64' && Boolean(python) && library !== undefined;

it.skipIf(!canRun).each(['libfaketime', 'the vDSO'])(
  'only a reading of the wall clock through %s leaves a trace (needs x86-64, Python and libfaketime)',
  async (way) => {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-seen-'));
    const clock = new NodeClock(join(folder, 'rc'), library ?? '', realClock());
    const program = spawn(python, ['-c', PROGRAM], { env: way === 'libfaketime' ? clock.environment : {} });
    const pids = [program.pid as number];
    onTestFinished(() => {
      program.kill('SIGKILL');
      clock.direct.close();
      for (const pid of pids) forgetFaketime(pid);
      rmSync(folder, { recursive: true });
    });
    const lines = createInterface({ input: program.stdout });
    const evaluate = async (code: string): Promise<number> => {
      program.stdin.write(`${code}\n`);
      return Number(await once(lines, 'line'));
    };
    await evaluate('time.time()');
    const before = seenClocks(pids);
    clock.direct.look(pids);
    await clock.set({ offsetMs: 3_600_000 });
    await clock.direct.replace(() => clock.offsetMs, false);

    for (const code of ['time.monotonic()', 'time.sleep(0.01)', 'direct()']) await evaluate(code);
    expect(seenClocks(pids)).toEqual(before);

    expect(await evaluate('time.time()')).toBeCloseTo(Date.now() / 1000 + 3600, -2);
    expect(Object.keys(seenClocks(pids))).toEqual(Object.keys(before));
    expect(seenClocks(pids)).not.toEqual(before);
  },
);
