import { EXIT } from '../../../src/errors.js';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import type { Anomaly } from '../../../src/plugin/checker.js';
import { NS_PER_MS, realClock } from '../../../src/time/clock.js';
import {
  checkerOf,
  judge,
  standardCheckers,
  workloads,
  type CheckerOutcome,
  type Judgement,
} from '../../registry/built-ins.js';
import { DEFAULT_LIMITS, type JudgeLimits } from '../../registry/models.js';
import { defined } from '../../shared/defined.js';
import { briefOf, simplestFirst } from '../../shared/findings.js';
import { lookUp } from '../../shared/suggest.js';
import { plural } from '../../shared/text.js';
import type { StoredChecker, StoredFault, StoredPlan, StoredResults } from '../../store/schema.js';
import { askedKinds } from '../plan/nemeses.js';
import { promisedCheckers } from '../plan/promised.js';
import { earlyEndOf, type EarlyEnd } from '../record/fail-fast.js';
import type { RunOutcome } from '../record/record.js';
import { faultsIn, figuresOf, operationCounts } from './figures.js';

/** What is known of a run besides its history. */
export type RunFacts = RunOutcome & Pick<StoredResults, 'runId' | 'durationMs'>;

/**
 * Judges the history of a planned run: the workload's checkers and those of every run. The same for `test` and for
 * `check`.
 */
export async function judgeRun(
  plan: StoredPlan,
  ops: readonly Op[],
  facts: RunFacts,
  limits: JudgeLimits = DEFAULT_LIMITS,
): Promise<StoredResults> {
  const clock = realClock();
  const history = History.from(ops);
  const checkers = [
    ...promisedCheckers(lookUp('workload', plan.workload, workloads), plan.promise),
    // Looked up by name, because a plug-in may have replaced them.
    ...standardCheckers
      .map(({ name }) => checkerOf({ checker: name }))
      .filter(({ judges }) => judges !== 'liveness' || plan.progress !== false),
  ];
  const judgement = await judge(checkers, history, {
    ...limits,
    nodes: Array.from({ length: plan.nodes }, (_, i) => `n${i + 1}`),
    nemeses: plan.nemeses,
    nemesisTraits: plan.nemesisTraits,
    kinds: askedKinds(plan),
    livenessBoundMs: plan.livenessBoundMs,
    concurrency: plan.concurrency,
  });
  const faults = faultsIn(history);
  const endedEarly = earlyEndOf(ops);
  return {
    format: 1,
    runId: facts.runId,
    verdict: verdictOf(judgement),
    ...(judgement.kind === undefined ? {} : { kind: judgement.kind }),
    headline: headlineOf(judgement, history, faults),
    checkers: judgement.outcomes.map(storedChecker),
    operations: operationCounts(history.clientOperations()),
    figures: figuresOf(history, judgement),
    events: ops.length,
    faults: [...faults],
    leaderChanges: leaderChangesOf(judgement),
    nodes: facts.nodes,
    ...defined({ exercised: facts.exercised }),
    troubles: [
      ...facts.troubles,
      ...judgement.outcomes.flatMap((outcome) =>
        outcome.status === 'crash' ? [`checker ${outcome.name} crashed: ${outcome.error}`] : [],
      ),
      ...unconfirmed(endedEarly, judgement),
    ],
    interrupted: facts.interrupted,
    ...defined({ zeroWallMs: facts.zeroWallMs, endedEarly }),
    durationMs: Math.round(facts.durationMs),
    checkMs: Math.round(clock.now() / NS_PER_MS),
  };
}

/**
 * The exit code of results. A crashed checker is a crash of the tool, unless another one found a violation all the
 * same; so is a violation that ended the run early and that the final check denies.
 */
export function exitCodeOf(results: StoredResults): number {
  if (isDenied(results.endedEarly, results.checkers)) return EXIT.crash;
  if (results.verdict === 'invalid') return EXIT.invalid;
  if (results.checkers.some(({ valid }) => valid === 'crash')) return EXIT.crash;
  return results.verdict === 'valid' ? EXIT.valid : EXIT.unknown;
}

const SEVERITY: readonly number[] = [EXIT.valid, EXIT.unknown, EXIT.invalid, EXIT.usage, EXIT.crash, EXIT.interrupted];

/** The worst of several exit codes: interrupted over crash over usage over invalid over unknown over valid. */
export function worstExitCode(codes: readonly number[]): number {
  return codes.reduce<number>(
    (worst, code) => (SEVERITY.indexOf(code) > SEVERITY.indexOf(worst) ? code : worst),
    EXIT.valid,
  );
}

/**
 * Whether every checker of safety calls a history valid in which a violation was proven while it was recorded: one of
 * the two is wrong.
 */
function isDenied(
  endedEarly: EarlyEnd | undefined,
  checkers: readonly { readonly judges: string; readonly valid: unknown }[],
): boolean {
  return endedEarly !== undefined && checkers.every(({ judges, valid }) => judges !== 'safety' || valid === true);
}

/** What is to be said of a run that ended early and that is not found invalid. */
function unconfirmed(endedEarly: EarlyEnd | undefined, { valid, kind, outcomes }: Judgement): readonly string[] {
  if (endedEarly === undefined || (valid === false && kind === 'safety')) return [];
  const found = `--fail-fast ended the run at event #${endedEarly.event} (${endedEarly.message})`;
  if (isDenied(endedEarly, outcomes.map(storedChecker)))
    return [
      `BUG IN FAULTLINE: ${found}, but the final check of the same history finds no violation. ` +
        `Neither is to be trusted; please report this with the run's folder.`,
    ];
  return [`${found}, but the final check could not decide about the same history within its limits`];
}

function verdictOf({ valid }: Judgement): StoredResults['verdict'] {
  return valid === true ? 'valid' : valid === false ? 'invalid' : 'unknown';
}

/** Gaps that the adapter leaves, and no longer run fills. */
const ADAPTERS: readonly string[] = ['past-links', 'leader-not-found'];

function headlineOf(judgement: Judgement, history: History, faults: readonly StoredFault[]): string {
  const decisive = judgement.outcomes.flatMap((outcome) =>
    outcome.status === 'judged' && outcome.judges === judgement.kind && outcome.result.valid !== true
      ? [outcome.result]
      : [],
  )[0];
  const summary = decisive?.summary ?? judgement.summary;
  const count = plural(history.clientOperations().length, 'operation');
  switch (judgement.valid) {
    case true: {
      const safe = `${count} ${bitten(faults)}: nothing that a correct system could not have answered`;
      if (!judgement.outcomes.some(({ judges }) => judges === 'liveness')) return `${safe}.`;
      return `${safe}, and every client succeeded ${faults.length === 0 ? 'at the end' : 'again after healing'}.`;
    }
    case 'unknown':
      return judgement.kind === 'coverage' ? tooLittle(summary, decisive?.anomalies ?? []) : `Not decided: ${summary}.`;
    case false:
      return judgement.kind === 'liveness'
        ? `Safe but stuck: nothing wrong was answered, but ${summary.replace(/^stuck: /, '')}.`
        : briefOf(simplestFirst(decisive?.anomalies ?? [])[0] ?? { message: summary });
  }
}

function tooLittle(summary: string, anomalies: readonly Anomaly[]): string {
  const why = `Nothing wrong was seen, but too little was tested to call it a pass: ${summary}.`;
  if (anomalies.some(({ kind }) => ADAPTERS.includes(kind))) return why;
  return `${why} A longer run (--time), or fewer nemeses at once (--nemesis), shows more.`;
}

function bitten(faults: readonly StoredFault[]): string {
  return faults.length === 0
    ? 'without faults'
    : `under ${plural(faults.filter(({ effect }) => effect?.observed === true).length, 'fault')} that bit`;
}

function storedChecker(outcome: CheckerOutcome): StoredChecker {
  const { name, judges } = outcome;
  if (outcome.status === 'crash') {
    const details = outcome.stack === undefined ? undefined : { stack: outcome.stack };
    return { name, judges, valid: 'crash', summary: outcome.error, anomalies: [], ...defined({ details }) };
  }
  const { valid, summary, details } = outcome.result;
  const anomalies = outcome.result.anomalies.map((anomaly) => ({ ...anomaly, ops: [...anomaly.ops] }));
  return { name, judges, valid, summary, anomalies, ...defined({ details }) };
}

function leaderChangesOf({ outcomes }: Judgement): number {
  const coverage = outcomes.find(({ name }) => name === 'coverage');
  const changes = coverage?.status === 'judged' ? coverage.result.details?.['leaderChanges'] : undefined;
  return typeof changes === 'number' ? changes : 0;
}
