import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { usageError } from '../../src/options/option-spec.js';
import { messageOf } from '../../src/errors.js';
import { hide, hideInData, hideInEvent, hideInRecord } from '../../src/secrets/hide.js';
import { deadlineIn, ifLate, leavingTime, msLeft, until, type Deadline } from '../../src/time/deadline.js';
import { ReadTimer } from '../formats/read-timer.js';
import type { ReadOp } from '../../src/history/table/index.js';
import { sessionsOf } from '../formats/formats.js';
import type { OpenedHistory } from '../formats/import/open-history.js';
import { answeredBy, isClientOp, type Op, type Operation, type ProcessId } from '../../src/history/op.js';
import type { Explained } from '../report/explain/explained.js';
import type { ExplainOptions } from '../report/explain/render.js';
import type { Anomaly, CheckResult } from '../../src/plugin/checker.js';
import { eventsNamed, examplesFirst, operationAt, simplestFirst } from '../shared/findings.js';
import { UNEXPLAINED } from '../registry/models.js';
import type { StoredResults } from '../store/schema.js';
import { notice, type CliContext } from '../shared/context.js';
import { defined } from '../shared/defined.js';

const NO_TIME = 'no time was left to draw a page (--time-limit)';
/** The page of --explain gets this much of the time limit, but no more than this share. */
const PAGE_MS = 2000;
const PAGE_SHARE = 0.2;

/** The deadline of a check that may be followed by a page. Undecided keys use all the time that they get. */
export function beforePage(path: string | undefined, end: Deadline): Deadline {
  return path === undefined ? end : leavingTime(end, 0, Math.min(PAGE_SHARE, PAGE_MS / end.limitMs));
}

/**
 * Throws a usage error if the path exists (files are never overwritten) or its folder does not. Call it before the
 * check, which may take a long time.
 */
export function explainTarget(path: string): void {
  if (existsSync(path))
    throw usageError(
      `--explain: ${path} already exists and is never overwritten`,
      'Choose another name, or remove the file first.',
    );
  if (!existsSync(dirname(path)))
    throw usageError(`--explain: there is no folder ${dirname(path)}`, 'Create it first, or choose another path.');
}

/**
 * Writes the page that explains an invalid verdict, without secrets, or reports why there is none. Checking a file
 * discards the operations' times and nodes, so they are read again from `history` if it is set. Throws a usage error if
 * the page cannot be written.
 */
export async function writeExplanation(
  path: string,
  results: CheckResult | StoredResults,
  options: ExplainOptions,
  context: CliContext,
  history?: (timer: ReadTimer) => Promise<OpenedHistory>,
  deadline = deadlineIn(Infinity),
): Promise<void> {
  const giveUp = (why = NO_TIME): void => notice(context, `faultline: ${why}; ${path} was not written`);
  const isValid = 'checkers' in results ? results.verdict === 'valid' : results.valid === true;
  if (isValid) return giveUp('the history is valid, so there is nothing to explain');
  // Half of the grace is needed to load the renderer and to draw.
  const toPrepare = { ...deadline, graceMs: deadline.graceMs / 2 };
  if (msLeft(toPrepare) + toPrepare.graceMs <= 0) return giveUp();
  // Loaded on demand: most checks explain nothing.
  const { MOST_KEYS, parseExplained } = await import('../report/explain/explained.js');
  const { explainHtml, findingsHtml, walkHtml } = await import('../report/explain/render.js');
  const { remarksOf, walkedOf } = await import('../report/explain/walked.js');
  const drawable = until(deadline, () => {
    const shown = hideInRecord(results);
    const findings = violationsOf(shown).filter((finding) => eventsNamed(finding).length > 0);
    return { explained: parseExplained(shown), findings, walked: walkedOf(findings), remarks: remarksOf(shown) };
  });
  if (drawable === undefined) return giveUp();
  const { explained, findings, walked, remarks } = drawable;
  if (explained.length + findings.length === 0) {
    const ranOutOfTime = violationsOf(results).some(({ advice }) => advice === UNEXPLAINED);
    return giveUp(
      ranOutOfTime ? NO_TIME : '--explain draws the operations that prove a violation, and none were found',
    );
  }
  const drawnFindings = [
    ...explained.flatMap(({ finding }) => finding ?? []),
    ...examplesFirst(findings).slice(0, MOST_KEYS),
    ...walked,
  ];
  const events = new Set([
    ...explained.slice(0, MOST_KEYS).flatMap(({ operations }) => operations.map(({ begin }) => begin)),
    ...drawnFindings.flatMap(eventsNamed),
  ]);
  const timer = new ReadTimer(toPrepare);
  const read = history && (await operationsIn(history(timer), events).catch(ifLate));
  const operations = read ?? [];
  const page = until(deadline, () => {
    const pageOptions = { ...hideInRecord(options), operations };
    if (explained.length > 0) {
      const timedKeys = explained.map((key) => timed(key, operations));
      return explainHtml(timedKeys, { ...pageOptions, lead: findings[0] });
    }
    if (walked.length > 0)
      return walkHtml(walked, { ...pageOptions, remarks: [...remarks, ...(pageOptions.remarks ?? [])] });
    return findingsHtml(findings, pageOptions);
  });
  if (page === undefined) return giveUp();
  if (history !== undefined && read === undefined)
    notice(context, `faultline: ${path} lacks details such as times and nodes; to get them, raise --time-limit`);
  const { createFile } = await import('../store/replace-file.js');
  try {
    createFile(path, page);
  } catch (error) {
    throw usageError(`--explain: cannot write ${path}: ${messageOf(error)}`);
  }
}

function violationsOf(results: CheckResult | StoredResults): readonly Anomaly[] {
  const checkers = 'checkers' in results ? results.checkers.filter(({ judges }) => judges === 'safety') : [results];
  return simplestFirst(checkers.flatMap<Anomaly>(({ valid, anomalies }) => (valid === false ? anomalies : [])));
}

/** Reads the operations that have one of the `events` from a history file, in order of invocation. */
async function operationsIn(
  opening: Promise<OpenedHistory>,
  events: ReadonlySet<number>,
): Promise<readonly Operation[]> {
  const open = new Map<ProcessId, Op>();
  const found = new Map<number, Operation>();
  let missing = events.size;
  const history = await opening;
  for await (const batch of history.batches) {
    // The order of such a file is not one of time, so bars would mislead.
    if (sessionsOf(history.format) !== undefined || history.hasTime === false) break;
    if (batch.some((op: ReadOp) => op.isAssumed)) break;
    for (const op of batch.filter(isClientOp)) {
      const invoke = op.type === 'invoke' ? op : open.get(op.process);
      if (op === invoke) open.set(op.process, op);
      else open.delete(op.process);
      if (invoke === undefined || !(events.has(invoke.index) || events.has(op.index))) continue;
      found.set(invoke.index, {
        invoke: withoutSecrets(invoke),
        ...(op !== invoke && { completion: withoutSecrets(op) }),
      });
      if (op !== invoke) missing -= Number(events.has(invoke.index)) + Number(events.has(op.index));
    }
    if (missing === 0) break;
  }
  return [...found.values()].sort((a, b) => a.invoke.index - b.invoke.index);
}

/** No checker reads these events again, so the fields that are named like a secret can be hidden too. */
function withoutSecrets(op: Op): Op {
  return { ...hideInEvent(op), value: hideInData(op.value), ...(op.node !== undefined && { node: hide(op.node) }) };
}

/** Adds the recorded times and nodes to the explained operations. */
function timed(explained: Explained, recorded: readonly Operation[]): Explained {
  const operations = explained.operations.map((operation) => {
    const found = operationAt(recorded, operation.begin);
    if (found === undefined) return operation;
    const node = answeredBy(found);
    return {
      ...operation,
      beginTime: found.invoke.time,
      ...(operation.end === undefined ? {} : { endTime: found.completion?.time ?? operation.end }),
      ...(node !== undefined ? { node } : defined({ given: found.invoke.node })),
    };
  });
  return { ...explained, operations };
}
