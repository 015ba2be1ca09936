/** Plans the faults of a run with `--app`: those that a correct application must survive. */
import type { Tier } from '../../../src/control/tiers.js';
import { joinKind } from '../../../src/history/node-groups.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import { Random } from '../../../src/random/random.js';
import { applicationOf } from '../../deployed/applications.js';
import type { Round, Step, When } from '../../store/rounds.js';
import type { StoredPlan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';
import type { FaultTable } from './fault-table.js';
import { meansAll, nemesisOfFault } from './names.js';
import { windowNemeses, type ChosenFaults } from './nemeses.js';
import { allowedFaults } from './repertoire.js';
import { nemesesOf, type PlannedSchedule } from './schedule.js';
import { suitsTier } from './scoped-faults.js';

/** Long enough for a call to wait out a pause or to be retried. */
export const APP_CALL_TIMEOUT_MS = 6000;
/** Without --time, each round of faults is played once. That takes this long only if the services restart slowly. */
const MOST_LOAD_MS = 240_000;
/** The concurrent calls before the first fault, and their greatest share of a shorter --time. */
const CALM = { ms: 6000, share: 0.2 };
/** The time for `eventually`. Job queues commonly need a minute to notice that a worker has died. */
const SETTLE_MS = { afterFaults: 75_000, otherwise: 20_000 };

const AFTER_FIRST: When = { after: 'started', step: 0 };
const UNTIL_SECOND: When = { after: 'started', step: 1 };
const SHORT_HOLDS_MS = [50, 500];
const LONG_HOLDS_MS = [300, 3000];

/** How long an application gets to recover and to finish its jobs. Undefined without `--app`. */
export function settleMsOf(options: Partial<TestOptions>, { nemeses }: ChosenFaults): number | undefined {
  const file = applicationOf(options)?.file;
  return file && (file.settleMs ?? (nemeses.includes('kill') ? SETTLE_MS.afterFaults : SETTLE_MS.otherwise));
}

/** Returns undefined without `--app`, and if the options name other faults or another schedule. */
export function applicationSchedule(
  plan: StoredPlan,
  { app, nemesis, schedule = ['mixed'], time }: Partial<TestOptions>,
  table: FaultTable,
): PlannedSchedule | undefined {
  if (app === undefined || !meansAll(nemesis) || schedule.join() !== 'mixed') return undefined;
  const tiers = tiersOf(plan) ?? [];
  const faults = allowedFaults([...plan.nemeses, ...windowNemeses(table)], table);
  const isAllowed = ({ fault, tier }: Step): boolean => {
    if (fault.includes(':')) return faults.some((one) => nemesisOfFault(one) === nemesisOfFault(fault));
    const target = tiers.find(({ name }) => name === tier);
    const isSpared = plan.deployed?.instances.some((one) => one.tier === tier && one.whyNotStopped !== undefined);
    if (fault.startsWith('kill/') && isSpared === true) return false;
    return faults.includes(fault) && (target === undefined || suitsTier(fault, target, table));
  };
  const random = Random.fromSeed(plan.seed).fork('schedule');
  const rounds = roundsOf(rolesOf(tiers, plan, random)).filter(({ steps }) => steps.every(isAllowed));
  if (rounds.length === 0) return undefined;
  const timeMs = time ?? MOST_LOAD_MS;
  const calmMs = Math.min(CALM.ms, Math.round(CALM.share * timeMs));
  const length = { timeMs, calmMs, ...(time === undefined && { playsOnce: true as const }) };
  return { schedule: ['mixed'], rounds, ...nemesesOf(rounds, plan, false), ...length };
}

/** The services by their part. A server is undefined if it is the only node, which has no tier. */
interface Roles {
  readonly servers: readonly (Tier | undefined)[];
  readonly workers: readonly Tier[];
  readonly stores: readonly Tier[];
}

/** A proxy in front of the servers gets no faults of its own, which would only keep the calls from the application. */
function rolesOf(tiers: readonly Tier[], { deployed }: StoredPlan, random: Random): Roles {
  const front = tiers.find(({ hasClients }) => hasClients);
  const proxied = tiers.filter(({ name }) => deployed?.instances.some((one) => one.tier === name && one.isBehindProxy));
  const others = random.shuffle(tiers.filter((tier) => tier !== front && !proxied.includes(tier)));
  return {
    servers: proxied.length > 0 ? proxied : [front],
    workers: others.filter(({ keepsData }) => !keepsData),
    stores: others.filter(({ keepsData }) => keepsData),
  };
}

/** The faults that find the most come first, and a worker dies early, because its jobs may be stuck for a minute. */
function roundsOf({ servers, workers, stores }: Roles): readonly Round[] {
  const cuts = servers.flatMap((tier) => (tier === undefined ? [] : stores.map((store) => ({ tier, store }))));
  const each = (tiers: Roles['servers'], fault: string, ms: number): readonly Round[] =>
    tiers.map((tier) => round('tour', stop(fault, tier, ms)));
  // Without other services, there is nothing to jam.
  const alone = servers.filter((tier) => tier === undefined);
  return [
    round('cut-requests', { fault: 'request/cut', at: 'any', to: { ms: 3000 } }),
    held(SHORT_HOLDS_MS, 3000),
    ...servers.map((tier) => slow(tier, 30)),
    ...each(stores, 'pause/one', 2000),
    ...servers.map(longPause),
    ...workers.map((tier) => strike(tier, 'jam/outgoing')),
    ...cuts.map(killWhileCut),
    held(LONG_HOLDS_MS, 3000),
    round('abandoned-calls', { fault: 'abandon/writes', at: 'any', to: { ms: 2000 } }),
    ...cuts.map(outage),
    ...servers.map((tier) => strike(tier, 'jam/incoming')),
    ...servers.map((tier) => slow(tier, 10)),
    ...each([...stores, ...alone], 'kill/one', 500),
    ...each([...workers, ...alone], 'pause/one', 2000),
    ...workers.map((tier) => round('tour', { ...stop('partition/one-node', tier, 1500), with: { drop: 'reset' } })),
    ...each(stores, 'pause/one', 4000),
    ...each(servers, 'terminate/one', 500),
  ];
}

/** A service, and one that keeps its data. */
interface Cut {
  readonly tier: Tier;
  readonly store: Tier;
}

function round(sequence: string, ...steps: Step[]): Round {
  return { sequence, steps, calm: 0.1 };
}

function stop(fault: string, tier: Tier | undefined, ms: number): Step {
  return { fault, at: 'any', to: { ms }, ...(tier && { tier: tier.name }) };
}

function held(holdMs: readonly number[], ms: number): Round {
  return round('held-requests', { fault: 'request/hold', at: 'any', to: { ms }, with: { holdMs, share: 0.1 } });
}

/** Widens every window in the calls of one replica, so that those of the others fall into it. */
function slow(tier: Tier | undefined, delayMs: number): Round {
  return round('tour', { ...stop('slow/node-delay', tier, 3000), with: { delayMs, jitterMs: delayMs / 2 } });
}

/** Stops a service between two steps of its calls, and then hits it with another fault. */
function afterJam(sequence: string, jam: string, blow: Step): Round {
  return round(sequence, { ...blow, fault: jam, to: UNTIL_SECOND }, { ...blow, at: 'same', from: AFTER_FIRST });
}

function strike(tier: Tier | undefined, jam: string): Round {
  return afterJam('strike', jam, stop('kill/one', tier, 300));
}

function longPause(tier: Tier | undefined): Round {
  return afterJam('long-pause', 'jam/incoming', stop('pause/one', tier, 4000));
}

function cutOff({ tier, store }: Cut, to: When, drop: string): Step {
  return { fault: `partition/${joinKind('between', [tier.nodes, store.nodes])}`, at: 'any', to, with: { drop } };
}

/** The calls pile up where they need the store, so the kill comes after what they did at the other stores. */
function killWhileCut(cut: Cut): Round {
  const kill = { ...stop('kill/all', cut.tier, 300), from: { ...AFTER_FIRST, ms: 700 } };
  const steps = [cutOff(cut, UNTIL_SECOND, 'stall'), kill];
  return { ...round('strike', ...steps), between: [cut.tier.name, cut.store.name] };
}

function outage(cut: Cut): Round {
  return { ...round('tour', cutOff(cut, { ms: 2000 }, 'reset')), between: [cut.tier.name, cut.store.name] };
}
