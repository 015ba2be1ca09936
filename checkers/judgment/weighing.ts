/** The first half of the judgment that `faultline check` and the library share: is a valid history evidence? */
import { beforeDeadline, plural, type CheckResult, type Deadline, type OpTable } from '../../src/internal.js';
import type { AnyModel } from '../linearizable/model.js';
import { withResultsRemark } from '../own-model/missing-results.js';
import { awaited, type Stages } from '../shared/stages.js';
import { evidenceIn, unjudgedWords, type Evidence } from '../stats/evidence.js';
import { unseenWrites, type Subject } from '../stats/unseen-writes.js';

/** At most this many processes are listed in a message. */
const MAX_LISTED = 20;

/** A history, and what it is checked as. */
export interface Case extends Omit<Subject, 'model'> {
  readonly table: OpTable;
  readonly models: readonly AnyModel[];
  /** Set if the checker leaves out the operations that failed, which the summary then says. */
  readonly leavesOutFailed: boolean;
  /** Set if a history without reads passes, provided that all of its operations succeeded. */
  readonly mayLackReads?: boolean;
}

export interface Weighed {
  readonly result: CheckResult;
  /** What the checker says, before the evidence is weighed. */
  readonly judged: CheckResult;
  readonly evidence: Evidence;
}

/** Runs a checker, and turns valid into unknown if the history proves nothing. Throws OutOfTime if it cannot begin. */
export function* weighed(
  { table, models, leavesOutFailed, mayLackReads = false, ...subject }: Case,
  deadline: Deadline,
  check: () => CheckResult | Promise<CheckResult>,
): Stages<Weighed> {
  const evidence = beforeDeadline(deadline, () => evidenceIn(table, models, subject.ignores));
  const judged = yield* awaited(beforeDeadline(deadline, check));

  const isExcused = mayLackReads && evidence.lacksOnlyReads;
  const unseen = (): string | undefined => unseenWrites(table, { ...subject, model: models[0] });
  const needsEvidence = judged.valid === true && !isExcused;
  const missing = needsEvidence ? (evidence.missing ?? beforeDeadline(deadline, unseen)) : undefined;
  const outcome = missing === undefined ? withResultsRemark(judged, table, models[0]) : unproven(judged, missing);

  const failed = leavesOutFailed ? evidence.failed : 0;
  const verb = failed === 1 ? 'is' : 'are';
  const failures = failed === 0 ? [] : [`${plural(failed, 'operation')} failed and ${verb} left out`];
  const summary = [outcome.summary, ...failures, ...unjudgedWords(evidence.echoes)].join('; ');
  return { result: unlessClientsLeftOut({ ...outcome, summary }, table), judged, evidence };
}

function unproven(result: CheckResult, missing: string): CheckResult {
  const reason = {
    kind: 'too-little-evidence',
    brief: 'The history proves nothing.',
    message: missing,
    advice: 'Record a history in which clients read, and each kind of operation succeeds at least once.',
  } as const;
  const withoutLevels = result.extent?.unit === 'transaction' && { extent: { unit: 'transaction' } };
  return { ...result, valid: 'unknown', summary: `the history proves nothing: ${missing}`, reason, ...withoutLevels };
}

/** Turns valid into unknown if events of a client were left out. */
function unlessClientsLeftOut(result: CheckResult, { passedOver = [] }: OpTable): CheckResult {
  const names = passedOver.filter(({ isClient }) => isClient).map(({ process }) => process);
  if (result.valid !== true || names.length === 0) return result;
  const reason = {
    kind: 'too-little-evidence',
    brief: 'Some clients performed operations that no model knows.',
    message: `events of ${names.slice(0, MAX_LISTED).join(', ')} are not checked`,
    advice: 'Rename those operations to match the model, or remove them from the history if they change nothing.',
  } as const;
  return { ...result, valid: 'unknown', summary: `${reason.message}; without them: ${result.summary}`, reason };
}
