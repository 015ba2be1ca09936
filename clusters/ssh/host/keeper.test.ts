import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { realClock, waitUntil } from '../../../src/internal.js';
import { findProcess } from '../../shared/programs/process-table.js';
import { Keeper } from './keeper.js';

it.skipIf(process.platform !== 'linux')('a keeper also kills daemons left by a command', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-keeper-'));
  const keeper = new Keeper(
    {
      runId: 'keeper',
      node: 'n1',
      index: 0,
      folder,
      ports: {},
      links: false,
      clock: false,
      silenceMs: 20_000,
      address: '192.0.2.1',
    },
    [],
    () => undefined,
  );
  try {
    await keeper.prepare();
    const script =
      "setsid sh -c 'echo $$ > daemon; exec sleep 60' & until [ -s daemon ]; do sleep 0.01; done; cat daemon";
    const { stdout } = (await keeper.perform({ op: 'exec', argv: ['sh', '-c', script], timeoutMs: 20_000 })) as {
      readonly stdout: string;
    };
    const living = (): boolean => (findProcess(Number(stdout))?.state ?? 'dead') !== 'dead';
    expect(living()).toBe(true);
    await keeper.quiet();
    await waitUntil('the end of the daemon', () => !living(), { clock: realClock(), timeoutMs: 60_000 });
  } finally {
    await keeper.quiet();
    rmSync(folder, { recursive: true, force: true });
  }
});
