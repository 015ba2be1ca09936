import { any, concat, onThreads, op, synchronize, type Generator } from '../../../src/generator/index.js';
import { ADMIN, recordedCalls } from '../../../src/history/admin.js';
import { corePhaseOf, loadOriginNs, phaseStart } from '../../../src/history/notes.js';
import { defined } from '../../shared/defined.js';
import type { Plan, StoredScript, StoredTimedOp, TimedStep } from '../../store/schema.js';
import { scriptRound, timedStep } from '../../store/script.js';
import { nemesisOf, pairFaults } from '../../../src/history/faults.js';
import { History } from '../../../src/history/history.js';
import { isRecord } from '../../../src/history/is-record.js';
import type { Op, Operation } from '../../../src/history/op.js';
import { scopeIn } from '../../../src/history/scope.js';

/** Schedules client operations on their threads, at times relative to `startNs` on the run's clock. */
export function timedOps(ops: readonly StoredTimedOp[], startNs: number): Generator {
  const threads = [...new Set(ops.map(({ thread }) => thread))].sort((a, b) => a - b);
  return any(
    ...threads.map((thread) => {
      const ofThread = ops.filter((each) => each.thread === thread).sort((a, b) => a.atMs - b.atMs);
      const drafts = ofThread.map(({ f, key, value, atMs, pauseMs }) =>
        op({ f, value, time: startNs + Math.round(atMs * 1e6), ...defined({ key, pauseMs }) }),
      );
      // The end of the script would interrupt a long reader.
      if (ofThread.at(-1)?.pauseMs !== undefined) drafts.push(synchronize(concat()));
      return onThreads((candidate) => candidate === thread, concat(...drafts));
    }),
  );
}

/**
 * Extracts the timed operations and faults of a recorded run. A plan with this script repeats them instead of using the
 * generators of the workload and nemeses.
 */
export function scriptOf({ concurrency }: Pick<Plan, 'concurrency'>, ops: readonly Op[]): StoredScript {
  const history = History.from(ops);
  const [load, heal, core, final, done] = (['load', 'heal', 'core', 'final', 'done'] as const).map((phase) =>
    phaseStart(ops, phase),
  );
  // The reads that wait for the nodes to catch up depend on their results, so every run makes its own.
  const calls = [...history.clients].filter(({ invoke }) => invoke.final !== true);
  const between = (from: Op | undefined, to: Op | undefined): readonly StoredTimedOp[] =>
    from === undefined
      ? []
      : calls
          .filter(({ invoke }) => invoke.index > from.index && invoke.index < (to?.index ?? Infinity))
          .map((call) => timedOp(call, from, concurrency));
  const plan = corePhaseOf(ops);
  return {
    load: [...between(load, heal)],
    round: scriptRound(faultsOf(history)),
    core:
      plan === undefined || core === undefined
        ? null
        : { core: [...plan.core], ailments: { ...plan.ailments }, ops: [...between(core, plan.end)] },
    final: [...between(final, done)],
  };
}

function timedOp(
  { invoke: { process, time, f, key, value, pauseMs } }: Operation,
  from: Op,
  concurrency: number,
): StoredTimedOp {
  return {
    thread: Number(process) % concurrency,
    atMs: (time - from.time) / 1e6,
    f,
    value,
    ...defined({ key, pauseMs }),
  };
}

/**
 * Extracts each fault's start and requested end. A fault that the heal phase ended lasts to the end of the load. A
 * replay on real nodes repeats only these and the administrative calls, because clients are not reproducible there.
 */
export function faultsOf({ notes, noteOperations, lastEvent }: History): readonly TimedStep[] {
  const originNs = loadOriginNs(notes);
  if (originNs === undefined) return [];
  const { faults, failed } = pairFaults(noteOperations);
  const end = phaseStart(notes, 'heal')?.time ?? lastEvent?.time ?? originNs;
  const begun = [
    ...faults.map(({ nemesis, start, stop }) => ({
      nemesis,
      start,
      endNs: Math.min(end, stop?.invoke.time ?? end),
    })),
    ...failed
      .filter(({ invoke }) => invoke.f === 'start')
      .map((start) => ({
        nemesis: nemesisOf(start) ?? '',
        start,
        endNs: start.completion?.time ?? end,
      })),
  ];
  const calls = recordedCalls(notes).map(({ invoke, completion }) => ({
    nemesis: ADMIN,
    start: { invoke, ...defined({ completion }) },
    endNs: completion?.time ?? end,
  }));
  const msOf = (timeNs: number): number => (timeNs - originNs) / 1e6;
  return [...begun, ...calls]
    .map(({ nemesis, start: { invoke, completion }, endNs }) =>
      timedStep(nemesis, withChoices(invoke, completion), msOf(invoke.time), msOf(endNs)),
    )
    .sort((a, b) => a.from.atMs - b.from.atMs);
}

/** A fault makes some choices when it begins, such as its group. It must keep them if other faults are removed. */
function withChoices(invoke: Op, completion: Op | undefined): unknown {
  if (!isRecord(invoke.value) || !isRecord(completion?.value)) return invoke.value;
  const { settled } = completion.value;
  return { ...invoke.value, ...defined({ scope: scopeIn(completion.value) }), ...(isRecord(settled) && settled) };
}
