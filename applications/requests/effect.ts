/** Decides what a call of several requests has done, since its last status does not speak for the others. */
import { isRefusal, isSuccess, isUnexplainedRedirect, type RecordedRequest } from '../../src/history/requests.js';

/** A request whose response the test has got. */
export interface Answer {
  readonly record: RecordedRequest;
  readonly isReadOnly: boolean;
  /** It is the same for two requests if the second tries the first again. */
  readonly purpose: string;
}

/** Whether a request may have changed data. A redirect may follow a change, even if the test does not expect one. */
export function isChange({ record, isReadOnly }: Answer): boolean {
  return !isReadOnly && !isRefusal(record);
}

/** Undefined if `last`, the request that left last, tells the outcome. `isUsual` says what the trial has seen. */
export function effectOf(
  last: RecordedRequest,
  answers: readonly Answer[],
  isUsual: (course: string) => boolean,
): RecordedRequest['effect'] {
  if (isUnexplainedRedirect(last)) return 'unclear';
  if (!isSuccess(last)) return answers.some((one) => one.record !== last && isChange(one)) ? 'partial' : undefined;
  const lastWrite = answers.findLast(({ isReadOnly }) => !isReadOnly);
  if (lastWrite?.record.mayBeRefusal === true) return 'unclear';
  if (lastTriesOf(answers).some(isUnexplainedRedirect)) return 'unclear';
  if (lastingRefusals(answers).length === 0) return undefined;
  if (!answers.some(isChange)) return 'none';
  if (lastWrite !== undefined && !isChange(lastWrite) && lastWrite.record.isExpected !== true) return 'partial';
  return hasSurprise(answers, isUsual) ? 'partial' : undefined;
}

/** Whether a call went on after a refusal that its test does not expect. It may expect "already exists", say. */
export function hasSurprise(answers: readonly Answer[], isUsual: (course: string) => boolean): boolean {
  const unnamed = lastingRefusals(answers).filter(({ isExpected }) => isExpected !== true);
  return unnamed.some(({ method, status }) => !isUsual(`going on after ${method} ${status}`));
}

/** The writes that were or may have been refused, and did not succeed at another try. */
function lastingRefusals(answers: readonly Answer[]): readonly RecordedRequest[] {
  return lastTriesOf(answers).filter((record) => isRefusal(record) || record.mayBeRefusal === true);
}

function lastTriesOf(answers: readonly Answer[]): readonly RecordedRequest[] {
  return [...new Map(answers.filter(({ isReadOnly }) => !isReadOnly).map((one) => [one.purpose, one.record])).values()];
}
