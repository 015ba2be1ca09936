import { z } from 'zod';
import type { History } from '../../../src/history/history.js';
import { isRunnerNote, phaseStart, VIOLATED } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import type { OperationList } from '../../../src/history/operation-list.js';
import { isRace, raceStory } from '../../../src/history/race-scenes.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import type { Judgement } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import { reachSchema } from '../../store/reach.js';
import type { StoredFault, StoredResults } from '../../store/schema.js';
import { patienceIn } from '../../store/wait-notes.js';

/** The measurements of the liveness checker. */
const measured = z.object({
  recoveryMs: z.record(z.string(), z.number()).exactOptional(),
  availability: z.object({ okDuringFaults: z.number(), okOtherwise: z.number() }).exactOptional(),
});

const covered = z.object({
  leaderChanges: z.number().catch(0),
  failovers: z.int().optional().catch(undefined),
  unreached: z.array(z.string()).catch([]),
  failoverEvidence: z.string().optional().catch(undefined),
  reach: reachSchema.optional().catch(undefined),
  reachEvidence: z.array(z.string()).optional().catch(undefined),
  uncounted: z.record(z.string(), z.string()).catch({}),
});
export type Coverage = z.infer<typeof covered>;

/** The measurements of the coverage checker, which a plug-in may have replaced. */
export function coverageOf({ outcomes }: Judgement): Coverage {
  const coverage = outcomes.find(({ name }) => name === 'coverage');
  return covered.parse({ ...(coverage?.status === 'judged' ? coverage.result.details : {}) });
}

/** Computes the metrics for comparing runs: performance during the load phase, and the recovery time after it. */
export function figuresOf(history: AnalyzedHistory, { outcomes }: Judgement): NonNullable<StoredResults['figures']> {
  const { notes, recorded } = history;
  const { table } = recorded;
  const from = phaseStart(notes, 'load')?.time ?? 0;
  const to = (phaseStart(notes, 'heal') ?? phaseStart(notes, 'final') ?? recorded.lastEvent)?.time ?? from;
  const succeededUnderLoad = (row: number): boolean =>
    table.outcome[row] === OUTCOME.ok && recorded.completedAt(row) >= from && recorded.completedAt(row) <= to;
  const timed = history.clients.where((row) => succeededUnderLoad(row) && !table.isLongReader(row));
  const latencies = latenciesOf(timed, recorded);
  const outcome = outcomes.find(({ name }) => name === 'liveness');
  const liveness = outcome?.status === 'judged' ? outcome.result : undefined;
  const { recoveryMs = {}, availability } = measured.safeParse(liveness?.details).data ?? {};
  return {
    okPerSecond: to > from ? Math.round((latencies.length / (to - from)) * 1e10) / 10 : null,
    ...percentiles(latencies),
    okDuringFaults: availability?.okDuringFaults ?? null,
    okOtherwise: availability?.okOtherwise ?? null,
    recoveryMs: liveness?.valid === true ? slowestRecoveryMs(notes, Object.values(recoveryMs)) : null,
  };
}

/**
 * Adds the wait before the final phase, in which a system whose failovers are awaited does most of its recovering. A
 * slow recovery between two rounds counts too.
 */
function slowestRecoveryMs(notes: readonly Op[], inFinalPhaseMs: readonly number[]): number | null {
  if (inFinalPhaseMs.length === 0) return null;
  const healed = notes.find((op) => isRunnerNote(op, 'await-complete'));
  const final = phaseStart(notes, 'final');
  const waitedMs = healed && final ? Math.round((final.time - healed.time) / NS_PER_MS) : 0;
  return Math.max(waitedMs + Math.max(...inFinalPhaseMs), patienceIn(notes)?.slowestRecoveryMs ?? 0);
}

/** The length of the load in milliseconds, if a check during the run ended it. */
export function shortenedLoadMs(notes: readonly Op[]): number | undefined {
  const note = notes.find((op) => isRunnerNote(op, VIOLATED));
  if (note === undefined) return undefined;
  const end = phaseStart(notes, 'heal') ?? note;
  return Math.round((end.time - (phaseStart(notes, 'load')?.time ?? 0)) / NS_PER_MS);
}

/** When the load began, on the clock of all other times in a report. */
export function loadBeganMs(notes: readonly Op[]): number {
  return Math.round((phaseStart(notes, 'load')?.time ?? 0) / NS_PER_MS);
}

/** Returns the latencies of completed operations in milliseconds, in ascending order. */
function latenciesOf({ rows }: OperationList, history: History): Float64Array {
  const latencies = new Float64Array(rows.length);
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i] as number;
    latencies[i] = (history.completedAt(row) - history.invokedAt(row)) / NS_PER_MS;
  }
  return latencies.sort();
}

/** The faults of a history as `results.json` lists them. */
export function faultsIn(history: AnalyzedHistory, { uncounted }: Coverage): readonly StoredFault[] {
  return history.faults.map((fault) => {
    const { nemesis, kind, targets, from, to, effect, healed, details, startIndex } = fault;
    const { by, interval } = details;
    const [first, last]: readonly unknown[] = Array.isArray(interval) ? (interval as unknown[]) : [];
    const hasInterval = typeof first === 'number' && typeof last === 'number';
    return {
      nemesis,
      kind,
      targets: [...targets],
      fromMs: from / NS_PER_MS,
      toMs: to === Infinity ? null : to / NS_PER_MS,
      ...(typeof by === 'string' ? { by } : {}),
      ...(hasInterval ? { appliedMs: [first / NS_PER_MS, last / NS_PER_MS] as const } : {}),
      ...defined({ effect, healed, uncounted: uncounted[startIndex] }),
      ...(isRace(fault) ? { story: raceStory(fault.race) } : {}),
    };
  });
}

/** Summarizes the outcomes and latencies of client operations by name. */
export function operationCounts(history: History): StoredResults['operations'] {
  const { names, f: nameIds, outcome } = history.table;
  const byName = history.clients.groupBy((row) => names[nameIds[row] as number] as string);
  return [...byName]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([f, calls]) => {
      const successes = calls.where((row) => outcome[row] === OUTCOME.ok);
      const latencies = latenciesOf(successes, history);
      const ok = latencies.length;
      const fail = calls.where((row) => outcome[row] === OUTCOME.fail).length;
      const info = calls.length - ok - fail;
      return { f, ok, fail, info, ...percentiles(latencies), maxMs: latencies.at(-1) ?? null };
    });
}

function percentiles(sorted: Float64Array): Record<'p50Ms' | 'p99Ms', number | null> {
  const quantile = (q: number): number | null => sorted[Math.floor(q * sorted.length)] ?? null;
  return { p50Ms: quantile(0.5), p99Ms: quantile(0.99) };
}
