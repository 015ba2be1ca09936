import { expect, it } from 'vitest';
import { run, scratchFolder } from '../../tests/support/command.js';
import type { StoredPlan } from '../../runner/store/schema.js';

const { folder } = scratchFolder();

async function partsOf(flags: string, environment = {}) {
  const common = `plan --json --links relays --nemesis partition,kill --seed 5 --results ${folder}`;
  const { out, err, code } = await run(`${common} ${flags}`.trim().split(' '), '', environment);
  expect(code, err).toBe(0);
  const plans = out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as StoredPlan);
  return plans.map(({ seed, workload, part }) => `${seed} ${workload} ${part?.part ?? 1}/${part?.of ?? 1}`);
}

it.each([
  ['--parallel 3', ['5 register 1/3', '6 register 2/3', '7 register 3/3']],
  ['--shard 2/3', ['6 register 2/3']],
  ['--shard 2/2 --parallel 2', ['6 register 2/4', '8 register 4/4']],
])('divides a single run with %s', async (flags, parts) => {
  expect(await partsOf(flags)).toEqual(parts);
});

it('does not divide a single run for a variable that is meant for many commands', async () => {
  expect(await partsOf('', { FAULTLINE_PARALLEL: '3' })).toEqual(['5 register 1/1']);
});
