/**
 * Tells a broken system from a history whose values stand in a field that was not read. A system that loses every write
 * also returns no written value, so an ID or a count that happens to equal one must not excuse it.
 */
import { canonical } from '../../../src/history/canonical.js';
import type { Op } from '../../../src/history/op.js';
import { typeCalled } from '../../../runner/formats/outcome.js';
import { ANSWER_WORDS, ARGUMENT_WORDS, isObject, opened, pathsIn, valueAt, wordsOf, type Path } from './paths.js';
import { isBlank, isRead, isSteps, Written } from './written.js';

/** An operation, with the records of its invocation and its completion. They may be the same. */
export interface Call {
  readonly invoke: Op;
  readonly completion?: Op | undefined;
  readonly request: unknown;
  readonly response: unknown;
  readonly line: number;
}

/** A field that holds the results or the arguments of some operations. */
export interface OtherField {
  readonly part: 'result' | 'value';
  readonly path: Path;
  readonly example: Call;
}

/** Whether the history is valid if these calls take their answers from that field. */
export type Trial = (calls: readonly Call[], path: Path) => Promise<boolean>;

/** What the harness itself believed, as opposed to what the system said. */
const EXPECTATION = /\b(exp|expect\w*|want\w*|should|prev\w*|last|latest|old|model|oracle|shadow|acked|written)\b/;
/** Numbers that count or identify records. */
const BOOKKEEPING =
  /\b(id|index|idx|seq\w*|step|round|attempts?|retries|term|epoch|rev\w*|ver\w*|time|ts|[nmu]s|node)$/;
/** The paths are collected from this many records, and this many of them get a trial. */
const SURVEYED = 2000;
const MAX_TRIALS = 6;

/** Finds the field with the answers of the operations named `f`, none of which has returned a written value. */
export async function fieldOfAnswers(
  calls: readonly Call[],
  f: string,
  takesObjects: boolean,
  isValidWith: Trial,
): Promise<OtherField | undefined> {
  const reads = calls.filter(({ invoke, completion }) => invoke.f === f && completion?.type === 'ok');
  const writes = calls.filter(({ invoke }) => invoke.f !== f && !isRead(invoke.f) && !isBlank(invoke.value));
  const written = new Written();
  for (const { invoke } of calls) written.add(invoke);
  const answers = reads.map(({ completion }) => completion?.value).filter((answer) => !isBlank(answer));
  const takesNoArgument = isRead(f) || reads.every(({ invoke }) => isBlank(invoke.value) || isSteps(invoke.value));
  // A bank or a model of the user's may well expect an object, or a word such as OK.
  const areEnvelopes = answers.some((answer) => opened(answer) !== undefined);
  const mayBeMeant = !takesNoArgument || (takesObjects && areEnvelopes);
  const areStatuses = takesNoArgument && answers.some((answer) => typeCalled(answer) === 'ok');

  let trials = 0;
  for (const path of likeliestFirst(reads.map(({ response }) => response))) {
    const filled = reads.filter(({ response }) => !isBlank(valueAt(response, path)));
    const [example] = filled;
    if (example === undefined || filled.every((call) => isKnownPart(call, path))) continue;
    const values = filled.map(({ response }) => valueAt(response, path));
    const isInEnvelope = isWithinAnswer(example, path);
    const isLikely = areStatuses || isInEnvelope || (!written.isEmpty && isNoCoincidence(path, values, writes));
    if (!isLikely) continue;
    const holdsWritten = isMostly(values, (value) => written.explains(value));
    if (holdsWritten && !mayBeMeant) return { part: 'result', path, example };
    // Sums and concatenations are no written values, but only the right field makes them add up.
    const isOtherKind = !answers.some((answer) => typeof answer === typeof values[0]);
    const deservesTrial = areStatuses || isInEnvelope || (isOtherKind && typeof values[0] !== 'boolean');
    if (!deservesTrial) continue;
    const isNamedAnswer = !mayBeMeant && ANSWER_WORDS.test(wordsOf(path)) && areSums(values, writes);
    if (isNamedAnswer) return { part: 'result', path, example };
    if (trials++ < MAX_TRIALS && (await isValidWith(reads, path))) return { part: 'result', path, example };
  }
  return undefined;
}

/** Finds the field of the writes that holds what the reads return, if no read returns a write's argument. */
export function fieldOfArguments(calls: readonly Call[]): OtherField | undefined {
  const writes = calls.filter(({ invoke }) => !isRead(invoke.f));
  const reads = calls.filter(({ invoke, completion }) => isRead(invoke.f) && completion?.type === 'ok');
  const answers = reads.map(({ completion }) => completion?.value).filter((answer) => !isBlank(answer));
  if (answers.flat().some(isObject)) return undefined;
  for (const path of likeliestFirst(writes.map(({ request }) => request))) {
    if (answers.some(isNumeric) && !ARGUMENT_WORDS.test(wordsOf(path))) continue;
    const filled = writes.filter(({ request }) => !isBlank(valueAt(request, path)));
    const [example] = filled;
    if (example === undefined || filled.every((call) => isKnownPart({ ...call, request: call.response }, path)))
      continue;
    const written = new Written();
    for (const { request } of filled) written.addValue(valueAt(request, path));
    if (isMostly(answers, (answer) => written.explains(answer))) return { part: 'value', path, example };
  }
  return undefined;
}

function likeliestFirst(records: readonly unknown[]): readonly Path[] {
  const stride = Math.ceil(records.length / SURVEYED);
  const paths = pathsIn(records.filter((_, n) => n % stride === 0));
  const possible = paths.filter((path) => !EXPECTATION.test(wordsOf(path)) && !BOOKKEEPING.test(wordsOf(path)));
  const likelihood = (path: Path): number => Number(isNamedAsValue(path.slice(-1)));
  return possible.sort((a, b) => likelihood(b) - likelihood(a));
}

function isNamedAsValue(path: Path): boolean {
  return ANSWER_WORDS.test(wordsOf(path)) || ARGUMENT_WORDS.test(wordsOf(path));
}

/** Whether a field holds what was read from the record anyway, or what was known before the answer came. */
function isKnownPart({ invoke, completion, request, response }: Call, path: Path): boolean {
  const parts = [completion?.value, request === response ? undefined : valueAt(request, path)];
  if (!isNamedAsValue(path.slice(-1))) parts.push(invoke.process, invoke.key, invoke.f, invoke.node);
  const text = canonical(valueAt(response, path));
  return parts.some((part) => part !== undefined && canonical(part) === text);
}

function isWithinAnswer({ completion, response }: Call, path: Path): boolean {
  const answer = canonical(completion?.value);
  return path.some((_, depth) => canonical(valueAt(response, path.slice(0, depth))) === answer);
}

/** Small numbers are everywhere. They count only if they vary, in a field that has no number in any write. */
function isNoCoincidence(path: Path, values: readonly unknown[], writes: readonly Call[]): boolean {
  if (isNamedAsValue(path.slice(-1))) return true;
  const inWrites = writes.map(({ response }) => valueAt(response, path));
  const varies = new Set(values).size > 1;
  if (values.some(isNumeric)) return varies && !inWrites.some(isNumeric);
  return varies || !inWrites.includes(values[0]);
}

/** Whether the values may be the totals of a counter, or what was appended to a string. */
function areSums(values: readonly unknown[], writes: readonly Call[]): boolean {
  const [first] = values;
  return writes.some(({ invoke: { f, value } }) => {
    if (typeof value === 'string') return f === 'append' && typeof first === 'string' && first.includes(value);
    return f === 'add' && typeof value === 'number' && typeof first === 'number' && new Set(values).size > 1;
  });
}

const isNumeric = (value: unknown): boolean => typeof value !== 'object' && Math.abs(Number(value)) > 0;

function isMostly(values: readonly unknown[], test: (value: unknown) => boolean): boolean {
  return 2 * values.filter(test).length > values.length;
}
