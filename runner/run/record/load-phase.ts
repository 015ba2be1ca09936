import { flagged, widened, withBusy } from '../../../src/generator/context.js';
import { any, clients, type Generator } from '../../../src/generator/index.js';
import { staggerWithBurst, type BurstRate } from '../../../src/generator/pace.js';
import type { ThreadId } from '../../../src/generator/types.js';
import { DIRTY_READS, VIOLATED } from '../../../src/history/notes.js';
import { knownGroups } from '../../../src/plugin/known-groups.js';
import type { Run } from '../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { Plan } from '../../store/schema.js';
import { playsSequences } from '../../store/script.js';
import { Contention } from './contention.js';
import { playFirstPass } from './first-pass.js';
import { gated } from './gates.js';
import { Intervals } from './intervals.js';
import { playOpening } from './load-opening.js';
import { Load } from './load.js';
import type { RunParts } from './provision.js';
import type { Recording } from './recording.js';
import { regularRun } from './regular-clients.js';
import { supervised } from './restart-exited.js';
import { Bursts } from './rounds/bursts.js';
import { Conductor } from './rounds/conductor.js';
import { timedOps } from './script.js';
import { ThreadWatch } from './thread-watch.js';

const KEYS_PER_SHARD = 2;
const CLIENTS_PER_KEY = 3;

/** Runs the clients while the conductor plays the faults. A script in the plan overrides the choices of both. */
export async function loadPhase(recording: Recording): Promise<void> {
  const { plan, parts, run } = recording;
  await prepareFirstFaults(recording);
  recording.begin('load');
  if (run.system.client.hasDirtyReads?.(run) === true) recording.recorder.note('runner', DIRTY_READS, true);
  if (plan.stepping?.isAll === true) return;
  if (!(await survivesFirstPass(recording))) return endForLackOfWork(recording);
  const isTrial = plan.script === undefined && run.system.client.isUntried?.(run) === true;
  const rest = isTrial ? await playOpening(recording, workOf(plan, parts, runOfLoad(recording))) : undefined;
  const startNs = run.clock.now();
  const load = new Load(recording);
  const bursts = new Bursts({
    clock: run.clock,
    recorder: recording.recorder,
    usualRate: plan.rate,
    callTimeoutMs: recording.answerMs,
  });
  const openingRate = openingBurst(plan, startNs);
  const burstRate: BurstRate = (timeNs) => bursts.rate ?? openingRate(timeNs);
  const work =
    plan.script?.load === undefined ? unscripted(recording, burstRate, rest) : timedOps(plan.script.load, startNs);
  using _thread = watchThread(recording);
  const contention = Contention.of(recording, bursts);
  await using intervals = new Intervals(recording, load, contention);
  const conductor = new Conductor(recording, intervals, bursts);
  const asked = contending(widening(work, recording), contention);
  // The random draws of a generator depend on those around it, so removing `any` would change the run of every seed.
  load.start(conductor.steer(any(sparing(clients(asked), recording, contention))));
  await finish(conductor.conduct(load.ended), recording, load);
}

/** If the load misses its rate, these notes show whether faultline itself was the limit. */
function watchThread({ plan, run, recorder }: Recording): ThreadWatch | undefined {
  if (plan.isRateFixed !== true) return undefined;
  return new ThreadWatch(run.clock, (note) => recorder.note('monitor', 'busy', note));
}

async function survivesFirstPass(recording: Recording): Promise<boolean> {
  const { parts } = recording;
  if (parts.workload.firstPass === undefined) return true;
  const playing = playFirstPass(recording, parts.workload.firstPass);
  return await supervised(playing, recording);
}

function endForLackOfWork(recording: Recording): void {
  recording.recorder.note('runner', VIOLATED, 'the workload has nothing more to look for');
  recording.endLoad();
}

/** A short load would otherwise spend its time on this. Timed rounds have no later chance. */
async function prepareFirstFaults(recording: Recording): Promise<void> {
  const { plan, nemeses, loadOver } = recording;
  const round = playsSequences(plan) ? plan.rounds?.[0] : undefined;
  const first = round?.steps.flatMap(({ fault }) => fault.split('/', 1)) ?? nemeses.keys();
  await Promise.all([...new Set(first)].map((name) => recording.prepareNemesis(name, loadOver)));
}

function runOfLoad(recording: Recording): Run {
  const { parts, workloadRun: run, endedParts } = recording;
  if (parts.workload.parts !== undefined) return { ...run, endedParts };
  return parts.workload.steersItself === true ? recording.steeredRun : run;
}

/** The workload's own load, or what is left of it. If it steers itself, its end is also that of the faults. */
function unscripted(recording: Recording, burstRate: BurstRate, work: Generator | undefined): Generator {
  const { plan, parts } = recording;
  const schedule = clientSchedule(plan, parts, runOfLoad(recording), burstRate, work);
  if (parts.workload.parts !== undefined || parts.workload.steersItself !== true) return schedule;
  return gated(schedule, (rest, context) => {
    const next = rest.next(context);
    if (next.kind === 'done' && !recording.hasProof) endForLackOfWork(recording);
    return next;
  });
}

/** Asks the workload for a wide load while faults hit operations midway. */
function widening(work: Generator, { parts, activity }: Recording): Generator {
  if (!parts.nemeses.some(({ insideOperations }) => insideOperations)) return work;
  return gated(work, (rest, context) => rest.next(activity.needsWideLoad ? widened(context) : context));
}

/** Tells the workload which part of the contention is in progress. */
function contending(work: Generator, contention: Contention | undefined): Generator {
  if (contention === undefined) return work;
  return gated(work, (rest, context) => rest.next(contention.flag ? flagged(context, contention.flag) : context));
}

/** Keeps the spare clients idle until they are needed. A script names its clients itself. */
function sparing(work: Generator, { plan, activity }: Recording, contention: Contention | undefined): Generator {
  const { regularClients, script } = plan;
  if (regularClients === undefined || script?.load !== undefined) return work;
  const isSpare = (thread: ThreadId): boolean => Number(thread) >= (contention?.clients ?? regularClients);
  const mayJam = plan.nemeses.includes('jam');
  return gated(work, (rest, context) =>
    rest.next(mayJam && activity.needsSpareClients ? context : withBusy(context, isSpare)),
  );
}

/** Waits for the faults and the load. If the faults fail, the load does not go on without them. */
async function finish(faults: Promise<void>, recording: Recording, load: Load): Promise<void> {
  try {
    await faults;
  } catch (error) {
    recording.halt(error);
    throw error;
  } finally {
    await load.finished();
  }
}

/** The operations of the workload, at the planned rate. */
export function clientSchedule(
  plan: Plan,
  parts: RunParts,
  run: Run,
  burstRate = openingBurst(plan, 0),
  work = workOf(plan, parts, run),
): Generator {
  const { rate, together } = plan;
  if (rate === 0 || parts.workload.steersItself === true) return work;
  return staggerWithBurst(burstRate, 1000 / rate, work, together);
}

function workOf(plan: Plan, { workload }: RunParts, run: Run): Generator {
  return workload.generator(withKeysForShards(regularRun(plan, run), workload));
}

/** The fixed rate with which a load begins at `startNs`, if it has one. */
function openingBurst({ burst }: Plan, startNs: number): BurstRate {
  return (timeNs) => (burst !== undefined && timeNs < startNs + burst.ms * NS_PER_MS ? burst.rate : undefined);
}

/** Rounds use few keys, so most failovers would hit an idle shard. Transactions touch several keys anyway. */
function withKeysForShards(run: Run, { clientsPerGroup }: RunParts['workload']): Run {
  const { keys, concurrency } = run;
  const shards = knownGroups(run).length;
  if (keys === undefined || clientsPerGroup !== undefined || shards < 2) return run;
  return { ...run, keys: Math.max(keys, Math.min(KEYS_PER_SHARD * shards, Math.floor(concurrency / CLIENTS_PER_KEY))) };
}
