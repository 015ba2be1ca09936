// Every search is bounded by runs or CPU time, so a busy machine searches as far as an idle one.
import { describe, expect, it } from 'vitest';
import { faultline, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();

/** These bugs take many more runs, so looking for them would only cost time. */
const RARE = 'accept-no-promise-bump,learner-counts,lease-no-drift-margin';

async function expectValid(flags: string, runs: number): Promise<void> {
  const argv = `test --cluster sim --seed 20260101 --runs ${runs} ${flags}`.split(' ');
  const { exitCode, stderr } = await faultline(...argv, '--results', folder);
  expect(exitCode, stderr).toBe(0);
  // A few runs of every search test too little to count.
  const [, counted] = /No violation in (\d+) simulated runs/.exec(stderr) ?? [];
  expect(Number(counted), stderr).toBeGreaterThan(0.75 * runs);
}

async function expectMutantsFound(flags: string): Promise<void> {
  const argv = `mutants --seeds 1 --budget 600s --control 0 --except ${RARE} ${flags}`.split(' ');
  const { exitCode, stdout, stderr } = await faultline(...argv);
  expect(exitCode, stdout + stderr).toBe(0);
}

describe('a short search', () => {
  it('finds nothing in 20 runs of paxos', () => expectValid('--workload all', 20));
  it('finds nothing in 15 runs of synod', () => expectValid('--system synod', 15));
  it('finds at least 24 mutants in 2 runs each', () => expectMutantsFound('--runs 2 --at-least 24'));

  it('prints no warning from Node.js when its threads simulate many nodes', async () => {
    const argv = 'test --cluster sim --seed 1 --runs 2 --jobs 2 --nodes 11 --nemesis none --time 1s'.split(' ');
    const { stderr } = await faultline(...argv, '--results', folder);
    expect(stderr).toContain('No violation in 2 simulated runs');
    expect(stderr).not.toContain('MaxListenersExceededWarning');
  });
});

describe('a full search', { tags: 'long', timeout: 3_600_000 }, () => {
  it('finds nothing in 250 runs of paxos', () => expectValid('--workload all', 250));
  it('finds nothing in 180 runs of synod', () => expectValid('--system synod', 180));
  it("finds at least 56 mutants, if necessary by runs that focus on the bug's theme", () =>
    expectMutantsFound('--runs 24 --told 600s --at-least 56'));
});
