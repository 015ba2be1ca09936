import { expect, it } from 'vitest';
import { simProvider } from '../../clusters/sim/index.js';
import { raceIn, Random, scopedRun, type LinkFault, type Run, type Scope } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { raceNemesis } from './index.js';
import { RaceFault } from './race.js';
import { secondWinner } from './votes.js';

const SCOPE: Scope = { sort: 'group', name: 'b', nodes: ['n2', 'n4', 'n5'] };
const signal = new AbortController().signal;

/** Five nodes, as the group b sees them. n1 leads another group, and b elects n5 once that can ask n2 for its vote. */
function groupOfThree() {
  const killed: string[] = [];
  const held: LinkFault[] = [];
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].map((name) => ({
    name,
    state: async () => 'running' as const,
    signal: async () => void killed.push(name),
    restart: async () => undefined,
  }));
  let hasVoted = false;
  const status = async ({ name }: { readonly name: string }) => {
    const b = hasVoted ? { leader: 'n5', term: '2' } : { leader: 'n4', term: '1' };
    return { groups: { a: { leader: 'n1', term: '9' }, ...(SCOPE.nodes.includes(name) && { b }) } };
  };
  const net = {
    apply: async (_owner: string, faults: readonly LinkFault[]) => {
      held.push(...faults);
      hasVoted ||= !faults.some(({ from, to }) => from === 'n5' && to === 'n2');
      return {};
    },
    clear: async () => undefined,
    stats: async () => [],
    probe: async () => [],
  };
  const whole = testRun({
    clock: simProvider.virtual?.clock(),
    cluster: { nodes, net, supports: () => true },
    system: { status, ready: async () => undefined },
  });
  return { whole, run: scopedRun(whole, SCOPE), killed, held };
}

it('steers a group of three on five nodes as if there were no others', async () => {
  const { run, killed, held } = groupOfThree();
  const start = { kind: 'second-winner', order: ['n5', 'n2', 'n4'], electionMs: 100, seed: 1 };
  const fault = new RaceFault(run, start, secondWinner);
  expect(await fault.begin()).toMatchObject({ targets: SCOPE.nodes });
  await fault.course?.played;
  const end = await fault.end(signal);
  expect(end.effect.observed).toBe(true);
  expect(raceIn(end)?.roles).toEqual({ leader: ['n4'], winner: ['n5'], voters: ['n2'] });
  expect(killed).toEqual(['n4', 'n2']);
  expect(new Set(held.flatMap(({ from, to }) => [from, to]))).toEqual(new Set(SCOPE.nodes));
  expect(JSON.stringify(end)).not.toMatch(/n[13]/);
});

it('draws a kind for five nodes only where five vote', () => {
  const { whole, run } = groupOfThree();
  const draw = (view: Run) => raceNemesis.drawFault?.('stale-acks', Random.fromSeed(1), view);
  expect(draw(whole)).toBeDefined();
  expect(draw(run)).toBeUndefined();
});
