import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { bareEnvironment } from '../support/bare-machine.js';
import { BIN, scratchFolder } from '../support/command.js';
import { effectiveNemeses } from '../support/effective-nemeses.js';
import { countFinds, firstSeeds } from '../support/finds.js';
import { repeatIfUnknown } from '../support/repeat.js';

const { folder } = scratchFolder();
const options = { cwd: folder, env: bareEnvironment(folder), extendEnv: false, reject: false, all: true } as const;
const faultline = (line: string) => execa(process.execPath, [BIN, ...line.split(' ')], options);

/**
 * Repeats the round with which a default run begins, so that the finding does not depend on a single attempt. The clock
 * must jump before the lease expires, and a longer lease gives a busy machine time for that.
 */
const TEST = 'test --seed 1 --schedule depose -o reads=lease -o leaseMs=1000';

const latest = join(folder, 'results/latest');

describe('with nothing but Node.js', { tags: 'essential', timeout: 180_000 }, () => {
  it('doctor says that only the bundled services get clock faults', async () => {
    const { all } = await faultline('doctor --cluster local');
    expect(all).toContain('clock faults: only for paxos and synod');
    expect(all).toMatch(/cannot .*clock.*: libfaketime/);
  });

  it('a lease that relies on the wall clock is found', async () => {
    const { exitCode, all } = await faultline(`${TEST} --bug lease-wall-clock`);
    expect(exitCode, all).toBe(1);
    expect(all).toContain('stale read');
    expect(effectiveNemeses(latest)).toContain('clock');
  });

  it('the correct leases survive partitions, kills and skewed clocks', async () => {
    const { exitCode, all } = await repeatIfUnknown(20, (time) => faultline(`${TEST} --time ${time}`));
    expect(exitCode, all).toBe(0);
    expect(effectiveNemeses(latest)).toEqual(['clock', 'kill', 'partition']);
  });
});

it('most default runs find the lease bug with nothing but Node.js', { tags: 'long', timeout: 900_000 }, async () => {
  const finds = await countFinds(firstSeeds(5), async (seed) => {
    const { exitCode, all } = await faultline(`test --bug lease-wall-clock --seed ${seed}`);
    return exitCode === 1 && all.includes('stale read');
  });
  expect(finds).toBeGreaterThanOrEqual(4);
});
