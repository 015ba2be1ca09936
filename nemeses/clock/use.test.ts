import { expect, it } from 'vitest';
import { testClock } from '../../clusters/sim/testing/clock.js';
import type { FaultEnd, Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { clockNemesis } from './index.js';

const { signal } = new AbortController();

/** What the process of a node has last read, given the skew of its clock. */
type Program = (skewMs: number) => Record<string, string>;

const READS: Program = (skewMs) => ({ first: String(skewMs) });
const NEVER_READS: Program = () => ({ first: '0' });

/** Returns a function that plays a fault at all nodes, whose clocks show every skew from outside. */
function stage(programs: readonly Program[], reportsTime = false) {
  const clock = testClock();
  const nodes = programs.map((program, i) => {
    let skewMs = 0;
    return {
      name: `n${i + 1}`,
      state: async () => 'running' as const,
      setClock: async ({ offsetMs }: { offsetMs: number }) => void (skewMs = offsetMs),
      programWallMs: async () => clock.wallMs() + skewMs,
      seenClocks: async () => program(skewMs),
    };
  });
  const status = async (node: Node) => (reportsTime ? { wallMs: await node.programWallMs?.() } : {});
  const nemesis = clockNemesis.create(testRun({ clock, cluster: { nodes }, system: { status } }));
  return async () => {
    const beganNs = clock.now();
    const value = { kind: 'scramble', order: nodes.map(({ name }) => name), offsetsMs: [60_000] };
    await nemesis.invoke({ f: 'start', value }, signal);
    const end = (await nemesis.invoke({ f: 'stop', value: null }, signal)) as unknown as FaultEnd;
    return { ...end, tookMs: (clock.now() - beganNs) / 1e6 };
  };
}

it.each<[string, readonly Program[], boolean]>([
  ['reads the clock', [READS], false],
  ['reports its own time', [NEVER_READS], true],
  ['reads it on one of the nodes', [NEVER_READS, READS], false],
])('counts a fault if the program %s', async (_, programs, reportsTime) => {
  const end = await stage(programs, reportsTime)();
  expect([end.effect.observed, end.isUnnoticed, end.obstacle]).toEqual([true, undefined, undefined]);
});

it.each<[string, Program, RegExp]>([
  ['never reads the clock', NEVER_READS, /^n1: its program was not seen to read the skewed clock$/],
  ['only starts a process that inherits the skew', (skewMs) => ({ [`new ${skewMs}`]: String(skewMs) }), /not seen/],
  ['cannot be inspected', () => expect.unreachable('no access'), /not seen to read the skewed clock: .*no access/],
])('does not count a fault if the program %s', async (_, program, evidence) => {
  const end = await stage([program])();
  expect(end).toMatchObject({ effect: { observed: false }, healed: { observed: true }, isUnnoticed: true });
  expect(end.effect.evidence).toMatch(evidence);
});

it('waits only once for a program that never reads the clock', async () => {
  const play = stage([NEVER_READS]);
  expect((await play()).tookMs).toBeGreaterThan(1000);
  expect((await play()).tookMs).toBeLessThan(200);
});
