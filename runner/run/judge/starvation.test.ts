import { describe, expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import { phaseStart } from '../../../src/history/notes.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { judgeRun, planRun, runInMemory } from '../../../tests/support/implied-target.js';
import type { TargetOptions } from '../../../targets/resolve.js';

const FACTS = { runId: 'r', durationMs: 0, nodes: [], troubles: [], interrupted: false };

/** For which share of the final phase, and of the time before it, the machine was overloaded. */
interface Overload {
  readonly before?: number;
  readonly final?: number;
  readonly parallel?: number;
  readonly isRemote?: true;
  readonly wasBusyWithoutNodes?: true;
  readonly interrupted?: true;
}

async function simulate(options: TargetOptions, seed: number, change = (ops: readonly Op[]) => ops) {
  const plan = planRun({ cluster: 'sim', ...options }, seed, 0);
  const ops = change((await runInMemory(plan, new AbortController().signal)).ops);
  const finalNs = phaseStart(ops, 'final')?.time ?? 0;
  const endNs = ops.at(-1)?.time ?? 0;
  return ({ before = 0, final = 0, parallel = 4, isRemote, ...facts }: Overload) => {
    const ms = (before * finalNs + final * (endNs - finalNs)) / NS_PER_MS;
    const time = finalNs + final * (endNs - finalNs);
    const note = { process: 'monitor', type: 'info', f: 'overload', value: { ms, parallel, isRemote }, time } as const;
    const all = [...ops, note].sort((a, b) => a.time - b.time).map((op, index) => ({ ...op, index }));
    return judgeRun(plan, History.from(all), { ...FACTS, ...facts });
  };
}

/** Lets nothing succeed after the healing, and watches that for a minute. */
function stuck(ops: readonly Op[]): readonly Op[] {
  const final = phaseStart(ops, 'final')?.index ?? 0;
  const unanswered = (op: Op): Op =>
    isClientOp(op) && op.index > final && op.type !== 'invoke' ? { ...op, type: 'info' } : op;
  const late = (op: Op): Op => (op === ops.at(-1) ? { ...op, time: op.time + 60_000 * NS_PER_MS } : op);
  return ops.map(late).map(unanswered);
}

const CALM = { time: 2000, nemesis: ['none'] };
const judgeStuck = await simulate(CALM, 1, stuck);

describe('a stuck run', () => {
  it('is unknown if it was starved while it had to recover', async () => {
    const results = await judgeStuck({ final: 0.9 });
    expect(results).toMatchObject({
      verdict: 'unknown',
      headline: 'The machine was too busy to show whether the system recovers.',
      advice:
        'Use a lower --parallel than 4, or repeat this run alone. To wait longer instead, raise --timeout-factor.',
    });
    expect(results.cause).toMatch(/^With up to 4 runs at once, the machine was overloaded for 5\d s of the 6\d s/);
  });

  it('stays stuck if it was alone, and warns only of an overload during the recovery', async () => {
    const results = await judgeStuck({ final: 0.9, parallel: 1 });
    expect(results).toMatchObject({ verdict: 'invalid', kind: 'liveness' });
    expect(results.troubles).toEqual([
      expect.stringMatching(/overloaded for 5\d s .* final phase\. The machine had time to spare/),
    ]);
    expect((await judgeStuck({ final: 0.4, parallel: 1 })).troubles).toEqual([]);
  });

  it("is unknown if the nodes' own host was overloaded", async () => {
    const results = await judgeStuck({ final: 0.9, parallel: 1, isRemote: true });
    expect(results).toMatchObject({ verdict: 'unknown', cause: expect.stringContaining("the nodes' host") as string });
    expect((await judgeStuck({ final: 0.2, parallel: 1, isRemote: true })).verdict).toBe('invalid');
  });

  it('is unknown if it was alone, and the overload outlasted its nodes', async () => {
    const results = await judgeStuck({ final: 0.9, parallel: 1, wasBusyWithoutNodes: true });
    expect(results).toMatchObject({
      verdict: 'unknown',
      advice: 'Repeat the run while the machine has less to do. To wait longer instead, raise --timeout-factor.',
      troubles: [],
      wasBusyWithoutNodes: true,
    });
    expect(results.cause).toMatch(/^Other programs were busy: .* 5\d s of the 6\d s .* nodes had been removed\.$/);
  });

  it('is unknown if a signal kept it from measuring the machine without its nodes', async () => {
    const results = await judgeStuck({ final: 0.9, parallel: 1, interrupted: true });
    expect(results.verdict).toBe('unknown');
    expect(results.checkers.find(({ name }) => name === 'liveness')?.reason?.message).toContain('was not measured');
    expect((await judgeStuck({ final: 0.4, parallel: 1, interrupted: true })).verdict).toBe('invalid');
  });

  it('stays stuck if other programs were busy for only a part of the recovery', async () => {
    const results = await judgeStuck({ final: 0.4, parallel: 1, wasBusyWithoutNodes: true });
    expect(results).toMatchObject({ verdict: 'invalid', kind: 'liveness' });
  });

  it.each([{}, { final: 0.4 }, { before: 1 }])('stays stuck with the overload %j', async (overload) => {
    expect(await judgeStuck(overload)).toMatchObject({ verdict: 'invalid', kind: 'liveness' });
  });
});

describe('a starved run', () => {
  const STARVED = { before: 1, final: 1 };

  it('keeps its violation', async () => {
    const judge = await simulate({ time: 10_000, bug: ['local-read'] }, 12);
    const results = await judge(STARVED);
    expect(results).toMatchObject({ verdict: 'invalid', kind: 'safety', headline: (await judge({})).headline });
    expect(results.troubles.join()).toContain('the machine was overloaded');
  });

  it('stays valid', async () => {
    const judge = await simulate(CALM, 1);
    expect((await judge(STARVED)).verdict).toBe('valid');
    expect((await judge({})).troubles).toEqual([]);
    expect((await judge({ ...STARVED, parallel: 1 })).troubles).toEqual([]);
  });

  it('that tested too little names the overload instead of advising a longer run', async () => {
    const judge = await simulate({ time: 1000, nemesis: ['kill'] }, 1);
    expect((await judge({})).advice).toContain('Run longer');
    const results = await judge(STARVED);
    expect(results.verdict).toBe('unknown');
    expect(results.cause).toContain('the machine was overloaded');
    expect(results.advice).toContain('lower --parallel');
  });
});
