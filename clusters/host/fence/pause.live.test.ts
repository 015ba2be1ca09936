import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { KernelFence, supervisorOf } from '../../../src/internal.js';
import { Family } from '../../shared/programs/family.js';
import { findProcess, signalGroup } from '../../shared/programs/process-table.js';

const obstacle = KernelFence.obstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;

it.skipIf(obstacle !== undefined)(`pauses a program whose call waits for the fence${skipped}`, async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'pause-'));
  let allow: ((isAllowed: boolean) => void) | undefined;
  using fence = new KernelFence(() => new Promise((resolve) => (allow = resolve)));
  const [file, ...args] = [...supervisorOf(fence, { watchesFiles: true }), 'sh', '-c', ': > a; : > a; sleep 60'];
  const pid = spawn(file, args, { cwd, detached: true, stdio: 'ignore' }).pid!;
  const family = new Family({ pid, startTicks: findProcess(pid)!.startTicks }, {});
  onTestFinished(() => {
    family.kill();
    rmSync(cwd, { recursive: true });
  });
  await expect.poll(() => allow).toBeDefined();

  signalGroup(pid, 'SIGSTOP');
  await expect.poll(() => findProcess(pid)?.state).toBe('stopped');
  allow!(true);
  await expect.poll(() => family.halt(), { interval: 2 }).toBe(true);
});
