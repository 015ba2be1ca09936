import type { Phase } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { hasPluginOf } from '../../registry/registered.js';
import type { StoredPlan } from '../../store/schema.js';
import { interimJudge } from '../judge/interim.js';
import { termCheckers } from '../judge/term-findings.js';
import { partsOf } from '../plan/plan.js';
import { promisedCheckers } from '../plan/promised.js';
import { recordRun, type KeptRun, type RecordSinks, type RunOutcome } from '../record/record.js';
import { runTask } from './outside.js';
import type { ControllerTask, TaskInput } from './protocol.js';

type Input = TaskInput & Pick<RecordSinks, 'runId' | 'runDir'> & { readonly keeps: boolean };
type Message =
  | { readonly event: Op }
  | { readonly phase: Phase; readonly limitMs: number | undefined }
  | { readonly kept: KeptRun }
  | { readonly log: string }
  | { readonly waiting: string }
  | { readonly state: number };

export const recordTask: ControllerTask<Input, Message, RunOutcome> = {
  name: 'record',
  run({ plan, keeps, ...place }, send, signal) {
    const sinks: RecordSinks = {
      ...place,
      event: (event) => send({ event }),
      phase: (phase, limitMs) => send({ phase, limitMs }),
      log: (log) => send({ log }),
      waiting: (waiting) => send({ waiting }),
      state: (state) => send({ state }),
      ...(keeps ? { kept: (kept) => send({ kept }) } : {}),
    };
    return recordHere(plan, sinks, signal);
  },
};

/** Records a run, inside its own namespaces if the plan asks for them. See `recordRun`. */
export function record(plan: StoredPlan, sinks: RecordSinks, signal: AbortSignal): Promise<RunOutcome> {
  if (plan.links !== 'packets') return recordHere(plan, sinks, signal);
  const receive = (message: Message): void => {
    if ('event' in message) sinks.event?.(message.event);
    else if ('phase' in message) sinks.phase?.(message.phase, message.limitMs);
    else if ('log' in message) sinks.log?.(message.log);
    else if ('waiting' in message) sinks.waiting?.(message.waiting);
    else if ('kept' in message) sinks.kept?.(message.kept);
    else sinks.state?.(message.state);
  };
  const { runId, runDir, kept } = sinks;
  return runTask(recordTask, { plan, runId, runDir, keeps: kept !== undefined }, receive, signal);
}

function recordHere(plan: StoredPlan, sinks: RecordSinks, signal: AbortSignal): Promise<RunOutcome> {
  const parts = partsOf(plan);
  const checkers = [...promisedCheckers(parts.workload, plan.promise), ...termCheckers(plan)];
  const monitors = plan.failFast === true ? checkers.flatMap((checker) => checker.monitor?.({}) ?? []) : [];
  const awaiting = checkers.filter((checker) => 'awaits' in checker);
  const isFlexible = plan.leastTimeMs !== undefined && parts.provider.virtual === undefined;
  // A user's checker may reject any history that lacks its final phase.
  const interim = isFlexible && !hasPluginOf('workload', 'checker') && { interim: interimJudge(plan, checkers) };
  return recordRun(plan, { ...parts, monitors, ...(awaiting.length > 0 ? { awaiting } : interim) }, sinks, signal);
}
