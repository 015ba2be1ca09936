import type { Op } from '../../../src/history/op.js';
import type { StoredPlan } from '../../store/schema.js';
import { partsOf } from '../plan/plan.js';
import { promisedCheckers } from '../plan/promised.js';
import type { RunSinks } from '../record/provision.js';
import { recordRun, type RunOutcome } from '../record/record.js';
import type { Phase } from '../record/recorder.js';
import { runTask } from './outside.js';
import type { ControllerTask, TaskInput } from './protocol.js';

type Input = TaskInput & Pick<RunSinks, 'runId' | 'runDir'>;
type Message =
  | { readonly event: Op }
  | { readonly phase: Phase; readonly limitMs: number | undefined }
  | { readonly log: string }
  | { readonly state: number };

export const recordTask: ControllerTask<Input, Message, RunOutcome> = {
  name: 'record',
  run({ plan, ...place }, send, signal) {
    const sinks: RunSinks = {
      ...place,
      event: (event) => send({ event }),
      phase: (phase, limitMs) => send({ phase, limitMs }),
      log: (log) => send({ log }),
      state: (state) => send({ state }),
    };
    return recordHere(plan, sinks, signal);
  },
};

/** Records a run, inside its own namespaces if the plan asks for them. See `recordRun`. */
export function record(plan: StoredPlan, sinks: RunSinks, signal: AbortSignal): Promise<RunOutcome> {
  if (plan.links !== 'packets') return recordHere(plan, sinks, signal);
  const receive = (message: Message): void => {
    if ('event' in message) sinks.event?.(message.event);
    else if ('phase' in message) sinks.phase?.(message.phase, message.limitMs);
    else if ('log' in message) sinks.log?.(message.log);
    else sinks.state?.(message.state);
  };
  return runTask(recordTask, { plan, runId: sinks.runId, runDir: sinks.runDir }, receive, signal);
}

function recordHere(plan: StoredPlan, sinks: RunSinks, signal: AbortSignal): Promise<RunOutcome> {
  const parts = partsOf(plan);
  const checkers = plan.failFast === true ? promisedCheckers(parts.workload, plan.promise) : [];
  const monitors = checkers.flatMap((checker) => checker.monitor?.({}) ?? []);
  return recordRun(plan, { ...parts, monitors }, sinks, signal);
}
