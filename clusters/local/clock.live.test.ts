import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { wallClock, type Cluster, type Node } from '../../src/internal.js';
import { clockSupport, faketimeLeftovers } from '../shared/clocks/node-clock.js';
import { LEDGER_FILE, readLedger } from '../shared/programs/ledger.js';
import { childPid, Folder, logOf, nodeAt, PROGRAM, provisionTest, startProgram } from './testing/cluster.js';
import { isOff, readClocks } from './testing/clock.js';
import { eventually } from './testing/sockets.js';

const support = clockSupport();

describe.skipIf(!support.ok)(`the clock of a local node${support.ok ? '' : ` (skipped: ${support.why})`}`, () => {
  let folder: Folder;
  let cluster: Cluster;
  let node: Node;

  beforeEach(async () => {
    folder = await Folder.make();
    cluster = await provisionTest(folder.path, 2, { needs: ['clock'] });
    node = nodeAt(cluster, 0);
    await node.start({
      argv: [process.execPath, PROGRAM, 'clock', String(node.listen('peer').port)],
      logFile: 'node.log',
    });
    await eventually('the program', async () => (await logOf(node)).includes('ready'));
  });

  afterEach(async () => {
    await cluster[Symbol.asyncDispose]();
    await folder[Symbol.asyncDispose]();
  });

  it.skipIf(spawnSync('redis-server', ['--version']).status !== 0)(
    'does not hang a program that uses jemalloc',
    async () => {
      expect(await node.exec(['redis-server', '--version'], { timeoutMs: 20_000 })).toMatchObject({
        exitCode: 0,
        stdout: expect.stringContaining('jemalloc') as unknown,
      });
    },
  );

  it('is correct at first and after every reset', async () => {
    expect(cluster.supports('clock')).toBe(true);
    expect(await isOff(node, 0)).toBe(true);
    for (const offsetMs of [5000, 0, -5000, 0, 250, -250, 300_000, 0]) {
      await node.setClock({ offsetMs });
      expect([offsetMs, await isOff(node, offsetMs)]).toEqual([offsetMs, true]);
    }
  });

  it('names no clock file, from which a program would add the offset again', async () => {
    expect((await node.exec(['env'])).stdout).not.toContain('FAULTLINE_CLOCK_FILE');
  });

  it('does not move the monotonic clock', async () => {
    const before = await readClocks(node);
    await node.setClock({ offsetMs: 60_000 });
    await node.setClock({ offsetMs: -60_000 });
    const after = await readClocks(node);
    expect(Math.abs(after.monotonicMs - before.monotonicMs - (after.atMs - before.atMs))).toBeLessThanOrEqual(
      before.errorMs + after.errorMs + 5,
    );
  });

  it('affects only one node', async () => {
    const other = nodeAt(cluster, 1);
    await other.start({
      argv: [process.execPath, PROGRAM, 'clock', String(other.listen('peer').port)],
      logFile: 'node.log',
    });
    await eventually('the program', async () => (await logOf(other)).includes('ready'));
    await node.setClock({ offsetMs: 7000 });
    expect([await isOff(node, 7000), await isOff(other, 0)]).toEqual([true, true]);
  });

  it('shows both offsets when it alternates between them', async () => {
    const offsets = new Set([4000, -3000]);
    let i = 0;
    const strobe = setInterval(() => void node.setClock({ offsetMs: i++ % 2 === 0 ? 4000 : -3000 }), 20);
    try {
      await eventually('both offsets', async () => {
        const reading = await readClocks(node);
        for (const offset of offsets)
          if (Math.abs(reading.offsetMs - offset) <= reading.errorMs) offsets.delete(offset);
        return offsets.size === 0;
      });
    } finally {
      clearInterval(strobe);
    }
    await node.setClock({ offsetMs: 0 });
    expect(await isOff(node, 0)).toBe(true);
  });

  it.each([1.5, 0.5])('runs at %d times the true speed until it is set', async (rate) => {
    await node.setClock({ rate });
    const first = await readClocks(node);
    await eventually('enough growth to be told from none', async () => {
      const next = await readClocks(node);
      const expected = (rate - 1) * (next.atMs - first.atMs);
      // The drift may lag by one step.
      const error = 2 * (first.errorMs + next.errorMs) + 10;
      return Math.abs(expected) > 3 * error && Math.abs(next.offsetMs - first.offsetMs - expected) <= error;
    });
    await node.setClock({ offsetMs: 0 });
    expect(await isOff(node, 0)).toBe(true);
  });

  it('keeps its setting across a restart, and can be set while the program is down', async () => {
    await node.setClock({ offsetMs: -9000 });
    await node.signal('SIGKILL');
    await node.restart();
    await eventually('the program', async () => ((await logOf(node)).match(/ready/g) ?? []).length === 2);
    expect(await isOff(node, -9000)).toBe(true);
    await node.signal('SIGKILL');
    await node.setClock({ offsetMs: 1000 });
    await node.restart();
    await eventually('the program', async () => ((await logOf(node)).match(/ready/g) ?? []).length === 3);
    expect(await isOff(node, 1000)).toBe(true);
  });

  it('also applies to commands', async () => {
    await node.setClock({ offsetMs: 120_000 });
    const { stdout } = await node.exec(['date', '+%s']);
    expect(Math.abs(Number(stdout) - wallClock().getTime() / 1000 - 120)).toBeLessThan(20);
  });

  it('leaves no shared memory of the program or its children behind', async () => {
    const first = await childPid(node);
    await eventually('what the child has', () => faketimeLeftovers(first).length === 2);
    await node.signal('SIGKILL');
    await node.restart();
    expect(faketimeLeftovers(first)).toEqual([]);
    const second = await eventually(
      'another child',
      async () => Number([...(await logOf(node)).matchAll(/child (\d+)/g)][1]?.[1] ?? 0) || undefined,
    );
    await eventually('what the child has', () => faketimeLeftovers(second).length === 2);
    await cluster[Symbol.asyncDispose]();
    const listed = readLedger(join(folder.path, LEDGER_FILE)).flatMap((resource) =>
      resource.kind === 'process' ? [resource.pid] : [],
    );
    expect(listed).toHaveLength(2);
    expect([second, ...listed].flatMap(faketimeLeftovers)).toEqual([]);
  });
});

describe('a local node without a clock of its own', () => {
  it('refuses to set one', async () => {
    await using folder = await Folder.make();
    await using cluster = await provisionTest(folder.path, 1);
    const node = nodeAt(cluster, 0);
    expect(cluster.supports('clock')).toBe(false);
    await expect(node.setClock({ offsetMs: 1000 })).rejects.toMatchObject({ code: 'no-clock' });
    await startProgram(node, 'serve');
    expect(existsSync(`${folder.path}/nodes/n1/clock`)).toBe(false);
  });
});
