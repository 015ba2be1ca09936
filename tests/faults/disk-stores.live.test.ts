import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'vitest';
import { namespaces } from '../../clusters/local/namespaces/enclosure.js';
import { powerSupport } from '../../clusters/local/namespaces/power-layer.js';
import { tracerSupport } from '../../clusters/shared/disks/tracer.js';
import { EXIT, type Support } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();
const ADAPTER = join(import.meta.dirname, '../fixtures/disk-stores/adapter.mjs');
const DAMAGE = '--workload set --links packets --nemesis disk/truncate';
const HANG = '--workload lock --nemesis disk/slow-fsync --schedule hanging-disk';
const layerSupport = (): Support => (namespaces.support().ok ? powerSupport() : namespaces.support());

/** Checks the exit code of a run, and returns its output on one line. */
async function runTest(
  { skip, expect }: TestContext,
  support: Support,
  flags: string,
  code: number,
  more = (_own: string): string[] => [],
): Promise<string> {
  if (!support.ok) skip(support.why);
  const own = mkdtempSync(join(folder, 'run-'));
  const words = ['--seed', '1', ...flags.split(' '), '--results', own, ...more(own)];
  const { exitCode, stdout, stderr } = await faultline('test', ...words);
  expect(exitCode, stdout + stderr).toBe(code);
  return (stdout + stderr).replaceAll(/\s+/g, ' ');
}

/** The same for the small stores. */
function run(context: TestContext, support: Support, flags: string, code: number): Promise<string> {
  return runTest(context, support, flags, code, (own) => [
    '--plugin',
    ADAPTER,
    '-o',
    `archive=${join(own, 'archive')}`,
  ]);
}

describe.concurrent('faults of a disk', { timeout: 200_000 }, () => {
  it('damage the one large file among many, and show that a node trusts it', async (context) => {
    const output = await run(context, layerSupport(), `${DAMAGE} -o broken=true`, EXIT.invalid);
    context.expect(output).toContain('which hit copy-1.dat');

    const [, dir = ''] = / replay (?:\\ )?(\S+)/.exec(output) ?? [];
    // The archive lies outside the nodes' folders, and still has the elements of the first run.
    rmSync(join(dir, '../../archive'), { recursive: true });
    const { stdout, stderr } = await faultline('replay', dir, '--results', join(folder, 'replays'));
    context.expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toContain('which hit copy-1.dat');
  });

  it('count at a node that repairs itself, but only in the files that it reads', { tags: 'long' }, async (context) => {
    const output = await run(context, layerSupport(), `${DAMAGE} --time 10s`, EXIT.valid);
    context.expect(output).toMatch(/read damage in [12] of 3 kinds of file/);
  });

  it('show that a renewal waits for a hanging disk', async (context) => {
    const output = await run(context, tracerSupport(), `${HANG} -o broken=true`, EXIT.invalid);
    context.expect(output).toMatch(/into a renewed lease.*disk of (leader )?n1 was hanging/);
  });

  it('leave a lease alone that is renewed at once', async (context) => {
    await run(context, tracerSupport(), `${HANG} --time 10s`, EXIT.valid);
  });
});

describe.concurrent('faults of a disk of the bundled service', { tags: 'long', timeout: 300_000 }, () => {
  const FLIP = '--nodes 3 --nemesis disk/bit-flip';
  const LEASES = '--nodes 3 -o reads=lease --nemesis disk/slow-fsync --schedule hanging-disk';

  it('reach its snapshots among its other files', async (context) => {
    const output = await runTest(
      context,
      { ok: true, by: 'any machine' },
      `${FLIP} --bug bad-snapshot-loads-empty`,
      EXIT.invalid,
    );
    context.expect(output).toMatch(/was left with a flipped bit in a file/);
  });

  it('show that its lease does not run out during a sync', async (context) => {
    const output = await runTest(context, tracerSupport(), `${LEASES} --bug loop-waits-for-sync`, EXIT.invalid);
    context.expect(output).toMatch(/disk of (leader )?n\d was hanging/);
  });

  it.for([FLIP, `${LEASES} --time 20s`])('do no harm to the correct one: %s', async (flags, context) => {
    await runTest(context, tracerSupport(), flags, EXIT.valid);
  });
});
