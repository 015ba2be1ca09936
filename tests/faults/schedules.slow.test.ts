import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { History } from '../../src/history/history.js';
import { PORTFOLIO } from '../../runner/run/plan/portfolio.js';
import { nemesesIn } from '../../runner/store/rounds.js';
import { FAULT_SEQUENCES } from '../../runner/run/plan/sequences.js';
import type { RunParts } from '../../runner/run/record/provision.js';
import { recordRun } from '../../runner/run/record/record.js';
import { RunFolder } from '../../runner/store/run-folder.js';
import type { Machine, Op, System } from '../../src/internal.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { faultline, run, scratchFolder } from '../support/command.js';
import { judgeRun, partsOf, planRun } from '../support/implied-target.js';

const { folder } = scratchFolder();
const planOf = (options: Partial<TestOptions>, number = 0) => planRun({ cluster: 'sim', ...options }, 1, number);

/** Simulates a run of the Paxos service, with changes to its adapter. */
async function play(options: Partial<TestOptions>, adapter: object = {}, more: Partial<RunParts> = {}) {
  const plan = planOf({ schedule: ['depose'], nodes: 3, time: 10_000, rate: 30, ...options });
  // Terms can be checked only with the service's own status.
  if ('status' in adapter) delete plan.oneLeaderPerTerm;
  const parts = partsOf(plan);
  const system: System = { ...parts.system, ...adapter };
  const ops: Op[] = [];
  const sinks = { runId: 'sim', runDir: '/run', event: (op: Op) => ops.push(op) };
  const outcome = await recordRun(plan, { ...parts, system, ...more }, sinks, new AbortController().signal);
  return judgeRun(plan, History.from(ops), { ...outcome, runId: 'sim', durationMs: 0 });
}

describe('planning', () => {
  it('takes turns through the portfolio, and names the entry in the command', () => {
    const commands = PORTFOLIO.map((_, number) => planOf({ schedule: ['portfolio'] }, number).command);
    expect(commands.map((command) => /--schedule (\S+)/.exec(command)?.[1])).toEqual(PORTFOLIO);
  });

  it('skips entries that need other faults, and uses every named nemesis early', () => {
    const entries = PORTFOLIO.flatMap((_, n) => planOf({ schedule: ['portfolio'], nemesis: ['pause'] }, n).schedule);
    expect(entries.slice(0, 3)).toEqual(['mixed', 'leaders', 'independent']);
    const { rounds = [] } = planOf({ schedule: ['portfolio'], nemesis: ['partition', 'kill', 'clock'] }, 1);
    for (const some of [rounds, rounds.slice(0, 3)])
      expect([...nemesesIn(some)].sort()).toEqual(['clock', 'kill', 'partition']);
  });

  it.each<[Partial<TestOptions>, string]>([
    [{ schedule: ['depos'] }, 'Did you mean depose?'],
    [{ schedule: ['depose', 'independent'] }, 'cannot be mixed'],
    [{ schedule: ['mixed'], nodes: 1, nemesis: ['kill'] }, 'more than one node'],
    [{ schedule: ['freeze'], nemesis: ['kill'] }, 'faults that this run does not have'],
    [{ schedule: ['freeze'], about: 'disks' }, '--about cannot be combined'],
  ])('refuses %j', (options, message) => {
    expect(() => planOf(options)).toThrow(message);
  });

  it(
    'draws rounds for a sixth of the simulated plans and half of the rest, unless faults are chosen',
    { tags: 'long' },
    () => {
      const withRounds = (options: Partial<TestOptions>) =>
        Array.from({ length: 200 }, (_, n) => planOf(options, n)).filter(({ rounds }) => rounds !== undefined).length;
      expect(Math.abs(withRounds({}) - 200 * (1 / 6 + 5 / 12))).toBeLessThan(20);
      for (const options of [{ schedule: ['independent'] }, { nemesis: ['partition'] }, { about: 'time' as const }])
        expect(withRounds(options)).toBe(0);
    },
  );

  it('lets a node with damaged files decide only if the system promises to survive that', () => {
    const plays = (system: string, schedule: string) =>
      planOf({ cluster: 'docker', system, schedule: [schedule] }).rounds?.some(
        ({ sequence }) => sequence === 'amnesia',
      );
    expect([plays('paxos', 'quorums'), plays('etcd', 'quorums'), plays('etcd', 'amnesia')]).toEqual([
      true,
      false,
      true,
    ]);
  });

  it('describes schedules and rounds in words', async () => {
    expect((await run(['schedules'])).out).toMatch(/long-tail +Lets uncommitted writes/);
    const { out } = await run(['plan', '--cluster', 'sim', '--schedule', 'freeze']);
    expect(out).toContain('1. pause/one at the leader, until another node leads, plus');
  });
});

describe('rounds', () => {
  // steering.slow.test.ts does the same for the races, which need five nodes.
  it.each(Object.keys(FAULT_SEQUENCES))('of %s leave the correct service valid', async (name) => {
    const { verdict, headline, rounds } = await play({ schedule: [name], time: 12_000, rate: 20 });
    expect(verdict, headline).toBe('valid');
    expect(rounds?.list.slice(0, 2).map(({ sequence }) => sequence)).toEqual(['probe', name]);
  });

  it.each([
    ['depose', 'lease-wall-clock'],
    ['late-replies', 'read-index-old-acks'],
    ['narrow-quorums', 'count-acks-not-nodes'],
    ['blackout', 'skip-fsync'],
    ['amnesia', 'wiped-disk-rejoins'],
    ['outcast', 'removed-node-votes'],
    ['handover', 'lease-kept-in-transfer'],
    ['lost-replies', 'dedupe-wrong-reply'],
  ])('of %s expose %s', async (name, bug) => {
    const { verdict, kind } = await play({ schedule: [name], bug: [bug], nodes: 5, rate: 200, time: 8000 });
    expect([verdict, kind]).toEqual(['invalid', 'safety']);
  });

  it('end if reads at a node stay stuck, before another fault can free them', async () => {
    const { client } = partsOf(planOf({})).system;
    const deaf = new Set<string>();
    // After the first restart, reads fail at that node until another node goes down.
    const open: typeof client.open = async (context, run, signal) => {
      const inner = await client.open(context, run, signal);
      const invoke: typeof inner.invoke = async (call, inTime) => {
        for (const node of run.cluster.nodes) if ((await node.state()) === 'stopped') deaf.add(node.name);
        const isStuck = call.f === 'read' && deaf.size === 1 && deaf.has(context.node.name);
        return isStuck ? { type: 'fail', error: { code: 'behind', message: 'behind' } } : inner.invoke(call, inTime);
      };
      return { invoke, [Symbol.asyncDispose]: async () => inner[Symbol.asyncDispose]() };
    };
    const options = { schedule: ['catch-up'], time: 40_000, rate: 60, livenessBound: 4000 };
    const { kind, rounds } = await play(options, { client: { ...client, open } });
    expect([kind, rounds?.list.map(({ sequence }) => sequence)]).toEqual(['liveness', ['probe', 'catch-up']]);
    expect(rounds?.loadMs).toBeLessThan(20_000);
  });

  it('restart a node that has crashed', async () => {
    const simulate = partsOf(planOf({})).system.simulate as NonNullable<System['simulate']>;
    const startsMs: number[] = [];
    const crashOnce: typeof simulate.run = (file, argv, machine) => {
      if (machine.node === 'n1' && startsMs.push(machine.wallMs()) === 1) machine.after(1000, () => machine.exit(1));
      return simulate.run(file, argv, machine);
    };
    await play({ nemesis: ['partition'], nodes: 5, time: 20_000 }, { simulate: { ...simulate, run: crashOnce } });
    const [first = 0, second = Infinity] = startsMs;
    expect(second - first).toBeLessThan(10_000);
  });

  it('are followed by a restart of a node that exits only after the healing', async () => {
    const simulate = partsOf(planOf({})).system.simulate as NonNullable<System['simulate']>;
    let first: Machine | undefined;
    const run: typeof simulate.run = (file, argv, machine) => {
      if (machine.node === 'n1') first = machine;
      return simulate.run(file, argv, machine);
    };
    const complete: RunParts['complete'] = async ({ clock, cluster }, limit) => {
      first?.after(500, () => first?.exit(1));
      do await clock.sleep(1000, limit);
      while ((await cluster.nodes[0]?.state()) !== 'running');
    };
    const { verdict, nodes } = await play({ nemesis: ['partition'] }, { simulate: { ...simulate, run } }, { complete });
    expect([verdict, nodes[0]?.unexpectedExits.length]).toEqual(['valid', 1]);
  });

  it('do not take a handover for an election', async () => {
    expect((await play({ schedule: ['handover'] })).rounds?.unitMs).toBeGreaterThan(400);
  });

  it('are measured by mutants', { tags: 'long' }, async () => {
    const line = 'mutants --schedule portfolio --only local-read,faux-leader --seeds 1 --runs 1 --control 1 --json';
    const { stdout, exitCode } = await faultline(...line.split(' '), '--at-least', '2', '--jobs', '1');
    const { mutants, within, control } = JSON.parse(stdout) as {
      mutants: unknown;
      within: unknown;
      control: { failures: unknown; succeeded: number; operations: number };
    };
    expect(mutants).toEqual([
      { name: 'local-read', foundInRun: [1] },
      { name: 'faux-leader', foundInRun: [null] },
    ]);
    expect([within, control.failures, exitCode]).toEqual([[1], [], 1]);
    expect(control.succeeded / control.operations).toBeGreaterThan(0.7);
  });

  it('grow with slow elections, and so does the run', async () => {
    const { rounds } = await play({ time: undefined, rate: 10, option: { electionTimeoutMs: 1200 } });
    expect(rounds?.unitMs).toBeGreaterThan(1000);
    expect(rounds?.loadMs).toBeGreaterThan(50_000);
    expect(rounds?.aimed).toBeGreaterThan(5);
    expect(rounds?.replaced).toBe(rounds?.aimed);
  });

  it('measure the pause in the writes if the system names no leader', async () => {
    const { rounds } = await play({}, { status: undefined, primaries: undefined });
    expect(rounds?.summary).toMatch(/^When a node was lost, writes paused and were back after/);
  });

  it('say if the leader is never replaced', async () => {
    const { verdict, headline, failoverEvidence } = await play(
      { nemesis: ['partition'] },
      { status: undefined, primaries: async () => ['n1'] },
    );
    expect(verdict, headline).toBe('valid');
    expect(failoverEvidence).toMatch(/at least 0.8 s \(electionTimeoutMs\); no failover was seen$/);
  });

  it('are no pass if the load ends before the first few', async () => {
    expect((await play({ schedule: ['freeze'], time: 1500 })).verdict).toBe('unknown');
  });

  it('expose a deposed leader, and can be replayed and shrunk', { tags: 'long' }, async () => {
    const line = 'test --cluster sim --seed 1 --schedule depose --nodes 3 --time 5s --bug local-read --results';
    expect((await faultline(...line.split(' '), folder)).exitCode).toBe(1);
    const latest = join(folder, 'latest');
    expect(RunFolder.open(latest).results().rounds?.list[0]?.text).toMatch(/^Leader n\d cut off for .*; n\d led after/);
    expect((await faultline('replay', latest, '--results', join(folder, 'replayed'))).stderr).toContain(
      'byte for byte',
    );
    await faultline('shrink', latest, '--results', join(folder, 'shrunk'));
    const shrunk = RunFolder.open(join(folder, 'shrunk/latest')).results();
    expect(shrunk.verdict).toBe('invalid');
    expect(shrunk.events).toBeLessThan(100);
  });
});
