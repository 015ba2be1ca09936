import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { realClock } from '../../../src/internal.js';
import { findFaketime } from './faketime.js';
import { forgetFaketime, NodeClock } from './node-clock.js';

/** `stat` reads the clock without Python's own lock, so a fork often meets a thread that is doing so. */
const PROGRAM = `
import os, threading, time
def spin():
    while True: os.stat('.')
for _ in range(4): threading.Thread(target=spin, daemon=True).start()
for _ in range(50):
    child = os.fork()
    if child == 0:
        time.time()
        os._exit(0)
    os.waitpid(child, 0)
print(time.time(), flush=True)
os._exit(0)`;
const python = spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).stdout?.trim();
const library = findFaketime();

it.skipIf(!python || library === undefined)(
  'lets a program fork while its other threads read the clock (needs Python and libfaketime)',
  { timeout: 120_000 },
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-fork-'));
    const clock = new NodeClock(join(folder, 'rc'), library ?? '', realClock());
    await clock.set({ offsetMs: 3_600_000 });
    const program = execa(python, ['-c', PROGRAM], { env: clock.environment, detached: true });
    const pid = program.pid as number;
    // A child that hangs has blocked all signals but this one.
    onTestFailed(() => void process.kill(-pid, 'SIGKILL'));
    onTestFinished(() => {
      clock.direct.close();
      forgetFaketime(pid);
      rmSync(folder, { recursive: true });
    });
    expect(Number((await program).stdout)).toBeCloseTo(Date.now() / 1000 + 3600, -2);
  },
);
