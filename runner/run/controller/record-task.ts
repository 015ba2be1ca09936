import { History } from '../../../src/history/history.js';
import type { Phase } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { defined } from '../../shared/defined.js';
import { unlessStalled } from '../../shared/stalls/stalls.js';
import { isCheckedDuringLoad } from '../../store/checked-load.js';
import type { StoredPlan } from '../../store/schema.js';
import { crashesIn } from '../judge/crashes.js';
import { decide } from '../judge/decision.js';
import { InterimThread } from '../judge/interim-thread.js';
import { safetyCheckers, takesPartialHistories } from '../judge/interim.js';
import { lagCheckers } from '../judge/lag-advice.js';
import { judgeOpening } from '../judge/opening.js';
import { SimulatedJudge } from '../judge/simulated-judge.js';
import { termCheckers } from '../judge/term-findings.js';
import { partsOf } from '../plan/parts.js';
import { isBuiltInWorkload } from '../../registry/built-ins.js';
import { plannedCheckers } from '../../registry/promised.js';
import type { EventLog } from '../record/event-log.js';
import type { InterimFinding, RunParts, SuspectedLag } from '../record/provision.js';
import { recordRun, type KeptRun, type RecordSinks, type RunOutcome } from '../record/record.js';
import { RoomWatch } from '../record/room-watch.js';
import type { Target } from '../target.js';
import { expectTask, runTask } from './outside.js';
import type { ControllerTask, TaskInput } from './protocol.js';

/** The most events that are checked before the nodes are removed. */
const LATEST_EVENTS = 400_000;

type Input = TaskInput & Pick<RecordSinks, 'runId' | 'runDir' | 'storedIn'> & { readonly keeps: boolean };
type Message =
  | { readonly event: Op }
  | { readonly phase: Phase; readonly limitMs: number | undefined }
  | { readonly kept: KeptRun }
  | { readonly log: string }
  | { readonly waiting: string }
  | { readonly state: number };

export const recordTask: ControllerTask<Input, Message, RunOutcome> = {
  name: 'record',
  run(target, { plan, keeps, ...place }, send, signal) {
    const sinks: RecordSinks = {
      ...place,
      event: (event) => send({ event }),
      phase: (phase, limitMs) => send({ phase, limitMs }),
      log: (log) => send({ log }),
      waiting: (waiting) => send({ waiting }),
      state: (state) => send({ state }),
      ...(keeps ? { kept: (kept) => send({ kept }) } : {}),
    };
    return recordHere(target, plan, sinks, signal);
  },
};

/** Records a run, inside its own namespaces if the plan asks for them. See `recordRun`. */
export function record(target: Target, plan: StoredPlan, sinks: RecordSinks, signal: AbortSignal): Promise<RunOutcome> {
  if (plan.links !== 'packets') return recordHere(target, plan, sinks, signal);
  const receive = (message: Message): void => {
    // The next controller loads while this run ends and is checked. Earlier, it would disturb the load.
    const isEnding = 'phase' in message && (message.phase === 'final' || message.phase === 'done');
    if (isEnding && sinks.kept === undefined && !signal.aborted) expectTask(target, { plan });
    if ('event' in message) sinks.event?.(message.event);
    else if ('phase' in message) sinks.phase?.(message.phase, message.limitMs);
    else if ('log' in message) sinks.log?.(message.log);
    else if ('waiting' in message) sinks.waiting?.(message.waiting);
    else if ('kept' in message) sinks.kept?.(message.kept);
    else sinks.state?.(message.state);
  };
  const { runId, runDir, storedIn, kept } = sinks;
  return runTask(target, recordTask, { plan, runId, runDir, storedIn, keeps: kept !== undefined }, receive, signal);
}

async function recordHere(
  target: Target,
  plan: StoredPlan,
  sinks: RecordSinks,
  signal: AbortSignal,
): Promise<RunOutcome> {
  const parts: RunParts = {
    ...checkedParts(target, plan),
    judgeOpening: (history) => judgeOpening(target, plan, history),
  };
  const isChecked = isCheckedDuringLoad(plan) && safetyCheckers(target, plan).some(takesPartialHistories);
  const isSimulated = parts.provider.virtual !== undefined;
  await using thread = isChecked && !isSimulated ? new InterimThread(plan) : undefined;
  const interim = isChecked && isSimulated ? new SimulatedJudge(target, plan) : thread;
  const suspectedLag = suspectedLagOf(target, plan, thread);
  const { storedIn } = sinks;
  const room = storedIn === undefined ? undefined : new RoomWatch(storedIn, target.test.keepsObjects(plan));
  return await unlessStalled(() =>
    recordRun(plan, { ...parts, ...defined({ room, interim, suspectedLag }) }, sinks, signal),
  );
}

/** A simulation keeps the history of its seed. */
function suspectedLagOf(
  { traits }: Target,
  plan: StoredPlan,
  interim: InterimThread | undefined,
): SuspectedLag | undefined {
  const checkers = lagCheckers(plan, traits);
  if (checkers.length === 0 || plan.world !== undefined) return undefined;
  const check = (log: EventLog) => interim?.check(true) ?? checkOnThread(plan, log);
  // The final check reports whatever keeps this one from working.
  return { checkers, isViolated: async (log) => (await check(log).catch(() => [])).length > 0 };
}

/** A store that lags does so all the time, so the latest keys of a long run will show it. */
async function checkOnThread(plan: StoredPlan, log: EventLog): Promise<readonly InterimFinding[]> {
  await using thread = new InterimThread(plan);
  for (const event of latestIn(log)) thread.observe(event);
  return await thread.check(true);
}

/** All notes, and the events of the latest keys. */
function latestIn(log: EventLog): readonly Op[] {
  const [latest = []] = log.batches(log.keys.toReversed(), LATEST_EVENTS);
  return log.excerpt(latest);
}

/** The parts of a plan, with what its checkers do while it runs. */
export function checkedParts(target: Target, plan: StoredPlan): RunParts {
  const parts = partsOf(target, plan);
  const checkers = [...plannedCheckers(parts.workload, plan), ...termCheckers(plan, target.traits)];
  const awaiting = checkers.filter((checker) => 'awaits' in checker);
  const safety = checkers.filter(({ judges }) => judges === 'safety');
  return {
    ...parts,
    ...(awaiting.length > 0 && { awaiting }),
    decide: (findings) => decide(findings, plan, parts.workload.parts),
    provesCrash: (log) =>
      plan.checksCrashes === true && decide(crashesIn(plan, History.from(latestIn(log))), plan).action === 'end',
    hasPluginWorkload: !isBuiltInWorkload(plan.workload),
    mayAudit: parts.workload.audits === true && safety.every(takesPartialHistories),
    needsAudits: safety.some(({ needsFinal }) => needsFinal === true),
  };
}
