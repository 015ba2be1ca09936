import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { ProcessClock } from './process-clock.js';

/** Calls io_uring_setup with IORING_SETUP_SQPOLL, which gives the process a thread that runs only in the kernel. */
const WITH_RING = `
import ctypes, struct, sys, time
assert ctypes.CDLL(None).syscall(425, 1, ctypes.create_string_buffer(struct.pack('III', 0, 0, 2), 120)) >= 0
print('ready', flush=True)
for line in sys.stdin: print(time.time() * 1000, flush=True)`;
const canRun = process.arch === 'x64' && spawnSync('python3', ['-c', WITH_RING], { input: '' }).status === 0;
const DAY_MS = 86_400_000;

it.skipIf(!canRun)('shifts the clock of a program that uses io_uring (needs x86-64, Python and io_uring)', async () => {
  const program = spawn('python3', ['-c', WITH_RING]);
  onTestFinished(() => void program.kill('SIGKILL'));
  const lines = createInterface({ input: program.stdout });
  await once(lines, 'line');
  using clock = ProcessClock.of(program.pid as number);

  program.kill('SIGSTOP');
  await expect.poll(() => clock?.replace(DAY_MS)).toBe('done');
  program.kill('SIGCONT');

  program.stdin.write('\n');
  const [shown] = (await once(lines, 'line')) as [string];
  expect(Math.round((Number(shown) - Date.now()) / DAY_MS)).toBe(1);
});
