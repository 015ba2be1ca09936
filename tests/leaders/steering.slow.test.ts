// @module-tag long
import { describe, expect, it } from 'vitest';
import { courseOf } from '../../runner/run/course.js';
import { RACES } from '../../runner/run/plan/sequences.js';
import { recordRun } from '../../runner/run/record/record.js';
import { fewerRounds } from '../../commands/search/shrink/rounds.js';
import { isRace } from '../../runner/store/rounds.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { claimNote, leaderNote } from '../../src/history/notes.js';
import { faultsOf, History, type Op, type Run, type System } from '../../src/internal.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { countFinds, firstSeeds } from '../support/finds.js';
import { judgeRun, partsOf, planRun, planText, runInMemory } from '../support/implied-target.js';

const never = new AbortController().signal;
const option = { electionTimeoutMs: 100, leaseMs: 0 };

/** The probe and one round of each sequence. */
function planOf(schedule: string[], options: Partial<TestOptions> = {}, seed = 1): StoredPlan {
  const plan = planRun({ cluster: 'sim', schedule, option, time: 40_000, rate: 60, ...options }, seed, 0);
  return { ...plan, rounds: plan.rounds?.slice(0, 1 + schedule.length) ?? [], playsOnce: true };
}

const racesIn = (ops: readonly Op[]) => faultsOf(History.from(ops)).faults.filter(({ nemesis }) => nemesis === 'race');

/** Runs a plan with changes to the adapter. */
async function play(plan: StoredPlan, change: (system: System) => Partial<System>) {
  const parts = partsOf(plan);
  const ops: Op[] = [];
  const sinks = { runId: 'sim', runDir: '/run', event: (op: Op) => ops.push(op) };
  const outcome = await recordRun(
    plan,
    { ...parts, system: { ...parts.system, ...change(parts.system) } },
    sinks,
    never,
  );
  return { ops, results: await judgeRun(plan, History.from(ops), { ...outcome, runId: 'sim', durationMs: 0 }) };
}

describe('the correct service', () => {
  it.each(Object.keys(RACES))('is steered through %s, and passes', async (name) => {
    const { ops, results } = await runInMemory(planOf([name]), never);
    expect(racesIn(ops)).toMatchObject([{ kind: name, effect: { observed: true }, healed: { observed: true } }]);
    expect(results.verdict).toBe('valid');
  });

  it.each([4, 7])('is steered on %i nodes', async (nodes) => {
    const names = Object.keys(RACES).filter((name) => name !== 'seesaw' && (nodes > 4 || name !== 'stale-acks'));
    const { ops, results } = await runInMemory(planOf(names, { nodes }), never);
    expect(racesIn(ops).map(({ race }) => race?.failure ?? 'steered')).toEqual(names.map(() => 'steered'));
    expect(results.verdict).toBe('valid');
  });

  it('is mostly steered on three nodes, where the only voter can win too', async () => {
    const names = ['second-winner', 'half-repaired', 'unheard-winner', 'half-caught-up', 'comeback'];
    const { results } = await runInMemory(planOf(names, { nodes: 3 }), never);
    expect(results.rounds?.races?.steered).toBeGreaterThanOrEqual(4);
    expect(results.verdict).toBe('valid');
  });

  it('elects the chosen nodes, and the first cannot serve before its messages are released', async () => {
    const { ops } = await runInMemory(planOf(['unheard-winner']), never);
    const [{ race, from, to } = { from: 0, to: 0 }] = racesIn(ops);
    const during = ops.filter(({ time }) => time > from && time < to);
    const { winner = [], rival = [] } = race?.roles ?? {};
    expect(during.flatMap((op) => claimNote(op)?.node ?? []).slice(0, 2)).toEqual([...winner, ...rival]);
    const unheard = during.filter(({ time }) => time < (race?.scenes.at(-1)?.timeNs ?? 0));
    expect(unheard.flatMap((op) => leaderNote(op)?.node ?? [])).not.toContain(winner[0]);
  });

  it('takes the same course in a replay', async () => {
    const plan = planOf(['second-winner', 'comeback']);
    const course = async () => [...courseOf((await runInMemory(plan, never)).ops)].map(({ text }) => text);
    expect(await course()).toEqual(await course());
  });
});

it('says that the length of a simulated steered run is only a limit', () => {
  const text = planText(planRun({ cluster: 'sim', rate: 1 }, 5, 0));
  expect(text).toMatch(/until the last round is over, and at most 40 s\..*in order, once.*\(about \d+ in/s);
});

describe('a service with shards', () => {
  it('is steered within the group that has an election', async () => {
    const { ops, results } = await play(planOf(['comeback']), (system) => ({
      status: async (node, run, signal) => {
        const status = await system.status?.(node, run, signal);
        const alone = { [`only-${node.name}`]: { leader: node.name } };
        return status && { groups: { log: status, ...alone } };
      },
    }));
    expect(racesIn(ops)).toMatchObject([{ details: { scope: { name: 'log' } }, effect: { observed: true } }]);
    expect(results.verdict).not.toBe('invalid');
  });

  it.each([
    [['n1'], true],
    [['n1', 'n2'], false],
  ])('without groups, and with the leaders %j, plays an optional race: %s', async (leaders, isPlayed) => {
    const plan = planOf(['comeback'], { time: 60_000, rate: 10 });
    const rounds = plan.rounds?.map((round) => (isRace(round) ? { ...round, optional: true as const } : round)) ?? [];
    const { ops } = await play({ ...plan, rounds }, () => ({ primaries: async () => leaders }));
    expect(racesIn(ops).length > 0).toBe(isPlayed);
  });
});

describe('a broken service', () => {
  it.each([
    ['forget-promise', 'unheard-winner', 8],
    ['tally-across-ballots', 'stale-acks', 4],
    ['install-resets-acceptor', 'half-caught-up', 8],
    ['ballot-reuse-after-restart', 'comeback', 8],
  ])('shows %s in %s', async (bug, name, leastFinds) => {
    const finds = await countFinds(firstSeeds(10), async (seed) => {
      const plan = planOf([name], { bug: [bug], rate: 400, workload: ['append'] }, seed);
      const { results } = await runInMemory(plan, never);
      return results.kind === 'safety';
    });
    expect(finds).toBeGreaterThanOrEqual(leastFinds);
  });
});

describe('a round that goes wrong', () => {
  it('says so if the chosen node never wins, and leaves every node running', async () => {
    const { ops, results } = await play(planOf(['second-winner']), (system) => ({
      // No node admits that it leads while another is down.
      status: async (node, run, signal) => {
        const status = await system.status?.(node, run, signal);
        const states = await Promise.all(run.cluster.nodes.map((each) => each.state()));
        return status && (states.includes('stopped') ? { role: 'follower' } : status);
      },
    }));
    const [{ race, effect, healed } = {}] = racesIn(ops);
    expect(race).toMatchObject({
      failure: `${race?.roles['winner']?.[0]} was not elected`,
      elections: { tried: 1, won: 0 },
    });
    expect([effect?.observed, healed?.observed, results.verdict]).toEqual([false, true, 'unknown']);
  });

  it('does not take a candidate for the winner because it names itself', async () => {
    const { ops } = await play(planOf(['unheard-winner']), (system) => ({
      // While a node is down, a node that follows no other says that it is a candidate, and names itself.
      status: async (node, run, signal) => {
        const status = await system.status?.(node, run, signal);
        const states = await Promise.all(run.cluster.nodes.map((each) => each.state()));
        const isLed = status?.leader !== undefined && status.leader !== node.name;
        return status && !isLed && states.includes('stopped')
          ? { ...status, role: 'candidate', leader: node.name }
          : status;
      },
    }));
    expect(racesIn(ops)[0]?.race?.elections).toEqual({ tried: 1, won: 0 });
  });

  /** Lets a test change the network before the first node starts. */
  const withNet = (change: (net: Run['cluster']['net'], run: Run) => void) => (system: System) => {
    let isChanged = false;
    const start: System['start'] = (node, run) => {
      if (!isChanged) change(run.cluster.net, run);
      isChanged = true;
      return system.start(node, run);
    };
    return { start };
  };
  const gone = () => Promise.reject(new Error('the agent is gone'));

  it('does not count if the links of its finale could not be opened', async () => {
    const failing = withNet((net) => {
      const apply = net.apply.bind(net);
      // Only the finale opens the 6 links among three nodes.
      net.apply = (owner, faults) => (owner === 'nemesis/race' && faults.length === 14 ? gone() : apply(owner, faults));
    });
    const { ops, results } = await play(planOf(['comeback']), failing);
    const failed = { race: { failure: 'the agent is gone' }, healed: { observed: true } };
    // A round without an effect gets a second try.
    expect(racesIn(ops)).toMatchObject([failed, failed]);
    expect(results.verdict).toBe('unknown');
  });

  it('starts the nodes that it has killed, even if the links cannot be healed', async () => {
    let states: readonly string[] = [];
    const failing = withNet((net, { cluster }) => {
      const [clear, heal] = [net.clear.bind(net), net.heal.bind(net)];
      net.clear = (owner) => (owner === 'nemesis/race' ? gone() : clear(owner));
      net.heal = async () => ((states = await Promise.all(cluster.nodes.map((node) => node.state()))), heal());
    });
    // On five nodes, this sequence leaves the old leader down until its end.
    await play(planOf(['unheard-winner']), failing);
    expect(states).toEqual(Array.from({ length: 5 }, () => 'running'));
  });

  it('is healed if the load ends while a node is down', async () => {
    // At this rate, the laggard stays down for longer than the load lasts.
    const { ops, results } = await runInMemory({ ...planOf(['half-caught-up'], { rate: 10 }), timeMs: 4000 }, never);
    const [cut] = racesIn(ops);
    expect(cut).toMatchObject({ race: { failure: 'the round was cut short' }, healed: { observed: true } });
    expect(cut?.race?.scenes.at(-1)?.down?.length).toBeGreaterThan(0);
    expect(results.troubles).toEqual([]);
  });
});

describe('steered rounds among others', async () => {
  const plan = planRun({ cluster: 'sim', schedule: ['mixed'], option, rate: 20 }, 1, 0);
  const { ops, results } = await runInMemory(plan, never);
  const sequences = results.rounds?.list.map(({ sequence }) => sequence) ?? [];

  it('take turns with them, and leave time for every nemesis', () => {
    const firstRace = sequences.indexOf('second-winner');
    expect(sequences.slice(0, firstRace)).toContain('depose');
    expect(sequences.slice(firstRace)).toEqual(expect.arrayContaining(['stale-votes', 'freeze']));
    expect(results.rounds?.unreached).toEqual([]);
  });

  it('stay out of a fixed load that has no room for them, which the report mentions', async () => {
    const short = await runInMemory(planRun({ cluster: 'sim', schedule: ['mixed'], option, time: 9000 }, 1, 0), never);
    expect(short.results.rounds?.list.map(({ sequence }) => sequence).slice(1, 4)).toEqual([
      'depose',
      'blackout',
      'narrow-quorums',
    ]);
    expect([racesIn(short.ops), short.results.verdict]).toEqual([[], 'valid']);
    expect(short.results.rounds?.unreached).toContain('race');
  });

  it('are shrunk as they were played', async () => {
    const tried: StoredPlan[] = [];
    await fewerRounds(plan, History.from(ops), async (plans) => (tried.push(...plans), -1), true);
    // All turns of the probe count as one round.
    const played = sequences.filter((sequence, i) => i === 0 || sequence !== 'probe');
    const alone = tried.slice(0, played.length).flatMap((each) => each.rounds ?? []);
    expect(alone.map(({ sequence }) => sequence)).toEqual(played);
    expect(alone.filter(({ optional }) => optional)).toEqual([]);
  });
});
