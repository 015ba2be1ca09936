import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Launch } from '../../../src/control/namespaces.js';
import { keepSpares } from '../../shared/spares.js';
import { startController, startNextController } from './processes.js';

/** A stand-in for the controller, which answers its first message and exits. It runs below a shell, as that does. */
function marked(): Launch & { readonly processes: () => readonly number[] } {
  const mark = randomUUID();
  const program = "process.once('message', (text) => process.send(text, () => process.exit()))";
  const hasMark = (pid: string): boolean => {
    try {
      return readFileSync(`/proc/${pid}/environ`, 'utf8').includes(mark);
    } catch {
      return false;
    }
  };
  return {
    argv: ['sh', '-c', '"$@"; exit $?', 'sh', process.execPath, '-e', program],
    env: { MARK: mark },
    processes: () => readdirSync('/proc').filter(hasMark).map(Number),
  };
}

async function answerOf(launch: Launch) {
  const child = startController(launch, 'inherit');
  child.send('task');
  const [[answer]] = (await Promise.all([once(child, 'message'), once(child, 'close')])) as [[string], unknown];
  return { pid: child.pid, answer };
}

describe.skipIf(process.platform !== 'linux')('a controller that was started ahead of time', () => {
  async function started() {
    const launch = marked();
    startNextController(launch);
    await expect.poll(launch.processes).toHaveLength(2);
    return launch;
  }

  it('gets the next task', async () => {
    await using _command = keepSpares();
    const launch = await started();
    const waiting = launch.processes();
    const { pid, answer } = await answerOf(launch);
    expect(waiting).toContain(pid);
    expect(answer).toBe('task');
  });

  it('is gone when the command has ended', async () => {
    const command = keepSpares();
    const launch = await started();
    await command[Symbol.asyncDispose]();
    expect(launch.processes()).toEqual([]);
  });

  it('gives way to one with another environment', async () => {
    await using _command = keepSpares();
    const launch = await started();
    expect((await answerOf(marked())).answer).toBe('task');
    await expect.poll(launch.processes).toEqual([]);
  });
});
