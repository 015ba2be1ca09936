import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { RunFolder } from '../../runner/store/run-folder.js';
import { runFolders } from '../../runner/store/run-index.js';
import { EXIT } from '../../src/internal.js';
import { BIN, faultline, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

/** Its checker objects to every pause, so the finding needs exactly one fault, and no luck. */
const PLUGIN = file(
  'no-pauses.mjs',
  `import { defineChecker, defineWorkload, gen } from 'faultline';
  const { FINDING = 'paused' } = process.env;
  const awake = defineChecker({
    name: 'awake', description: 'No node is paused.', judges: 'safety', stands: () => true,
    check: async ({ ops }) => {
      const pause = ops.findLast(({ process, f }) => String(process).includes('pause') && f === 'start');
      const anomalies = pause ? [{ kind: FINDING, message: 'A node was paused.', ops: [pause.index] }] : [];
      return { valid: !pause, summary: 'checked', anomalies };
    },
  });
  export default defineWorkload({
    name: 'register', description: 'Writes.', operations: { write: 'a value' }, checkers: [awake],
    generator() {
      if (FINDING === 'error') throw new Error('no load today');
      return gen.repeat({ f: 'write', key: 'k', value: 1 });
    },
    final: () => gen.eachThread(gen.untilOk(gen.repeat({ f: 'write', key: 'k', value: 2 }))),
  });`,
);
const TEST = 'test --workload register --nodes 3 --seed 1 --nemesis pause --fault-length 300ms --time 7s'.split(' ');
const COMMON = ['--plugin', PLUGIN, '--results', folder];
const latest = (): string => realpathSync(join(folder, 'latest'));

async function failingRun(...flags: string[]): Promise<string> {
  const { exitCode, stderr } = await faultline(...TEST, ...COMMON, ...flags);
  expect(exitCode, stderr).toBe(EXIT.invalid);
  return latest();
}

function shrink(dir: string, FINDING: string, ...flags: string[]) {
  const argv = [BIN, 'shrink', dir, '--tries', '1', ...COMMON, ...flags];
  return execa(process.execPath, argv, { env: { FINDING }, reject: false });
}

describe('shrink on real nodes', { timeout: 180_000 }, () => {
  let original = '';
  beforeAll(async () => void (original = await failingRun('--schedule', 'mixed')), 120_000);

  it('shows its attempts, and keeps the smallest that failed', async () => {
    const { exitCode, stderr, stdout } = await shrink(original, 'paused', '--json');
    expect(exitCode, stderr).toBe(EXIT.invalid);
    expect(stderr).toMatch(/^attempt 1: the round .*pause.*\n {2}after [\d.]+ s: reproduced with /m);
    expect(stderr).toMatch(/: no faults\n.*: no finding\n\nShrunk from \d+ faults to 1 fault/);
    expect(JSON.parse(stdout)).toMatchObject({ dir: latest(), after: { faults: 1 }, complete: true });
    const verdicts = runFolders(folder).map((dir) => RunFolder.open(join(folder, dir)).results().verdict);
    expect(new Set(verdicts)).toEqual(new Set(['invalid']));
  });

  it('takes no other finding for its own, and says that the time ran out', async () => {
    const before = latest();
    const { exitCode, stderr } = await shrink(original, 'other', '--time-limit', '1s');
    expect(exitCode, stderr).toBe(EXIT.unknown);
    expect(stderr).toContain('another finding, "other", in ');
    expect(stderr).toMatch(/ran out after 1 attempt, before the finding recurred.*\n.* --time-limit 30m/);
    expect(latest()).toBe(before);
  });

  it('advises more tries if the whole schedule does not show the finding', { tags: 'long' }, async () => {
    expect((await shrink(original, 'other')).stderr).toMatch(/did not recur.*\n {4}.* shrink /);
  });

  it('gives up after two errors in a row', { tags: 'long' }, async () => {
    const { stderr } = await shrink(original, 'error');
    expect(stderr).toMatch(/failed to run: .*no load today.*\nattempt 2: .*\n\nfaultline: .*no load today/);
  });

  it('shrinks faults that have no rounds', { tags: 'long' }, async () => {
    const { stderr } = await shrink(await failingRun('--schedule', 'independent'), 'paused');
    expect(stderr).toMatch(/attempt 1: 1 fault \(pause.*Shrunk from \d+ faults to 1 fault/s);
  });
});
