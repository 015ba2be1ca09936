/** The mistakes in a test that its trial can show, with their remedies. */
import type { Operation } from '../../../src/history/op.js';
import { mistake } from '../client-file/mistake.js';
import type { Failure } from './failure.js';
import { READ, SETUP, type Test } from './file.js';
import { expectsAnswer } from './model.js';
import { hasSucceeded, hasWorked, isAction, isAnswered, readsOf, requestsOf, statusOf } from './round.js';
import { withCalls } from './steps.js';

type Rounds = readonly (readonly Operation[])[];

/** These refuse a correct request because of the data, so an action may well get nothing else. */
const CONFLICTS = [402, 409, 410, 412];
const HTML_PAGE = /^\s*<(!doctype html|html)/i;

const ONLY_BODIES = 'A model is compared with what the function returns, which is usually the body and not the status.';
const LOG_IN =
  'The request needs credentials. Export headers, or a function login that returns headers, such as ' +
  '{ authorization: `Bearer ${token}` }.';
const REDIRECTED = 'Redirects are not followed. Check the path, and whether the request needs a login.';
export const HINTS: Readonly<Record<number, string>> = {
  401: LOG_IN,
  403: LOG_IN,
  404: 'Check the path, and that setup creates what it names. If the application chooses the id, return { id }.',
  405: 'Check the method and the path.',
  429: 'Turn the rate limit off for this test.',
};

/** Throws for a function that has never worked, unless it is an action that conflicts with others that have. */
export function refuseUnsuccessful(test: Test, f: string, rounds: Rounds): void {
  const round = rounds.findLast((calls) => calls.some(({ invoke }) => invoke.f === f)) ?? [];
  const last = round.findLast(({ invoke }) => invoke.f === f);
  // A job may create what is read. The wait for `eventually` shows the calls if it does not.
  if (last === undefined || (f === READ && test.eventually !== undefined && isAnswered(last))) return;
  const status = statusOf(last) ?? 0;
  const othersWork = rounds.flat().some((call) => isAction(call) && hasWorked(call));
  if (f !== READ && othersWork && CONFLICTS.includes(status)) return;
  const shown = round.filter((call) => call === last || call.invoke.f === SETUP);
  const expected = `If that is the correct answer, add { answeredBy: ${status} } to the request.`;
  throw mistake(
    withCalls(`${test.name}: ${f} never succeeded`, shown),
    [status < 400 ? REDIRECTED : HINTS[status], expected].join(' ').trim(),
  );
}

/** Throws for a test that would pass whatever the application does. */
export function refuseBlindTest(test: Test, rounds: Rounds, hasOwnClient: boolean): void {
  const calls = rounds.flat();
  const reads = readsOf(calls);
  const refusal = (message: string, hint: string, shown = reads.slice(-1)): Error =>
    mistake(withCalls(`${test.name}: ${message}`, shown), hint);
  if (!hasOwnClient && !calls.some((call) => isAction(call) && requestsOf(call).length > 0))
    throw refusal('its actions send no request', 'Call api in them, or export connect for a client of your own.', []);
  const mayFillLater = test.eventually !== undefined;
  if (reads.length > 0 && !mayFillLater && reads.every(({ completion }) => completion?.value === null))
    throw refusal('read never returns anything', 'Check that it has a return, and an await before it picks a field.');
  if (reads.length > 0 && reads.every(isUnexpectedPage))
    throw refusal(
      'read returns an HTML page',
      'Check the path and the port. If that is meant, add { answeredBy: 200 }.',
    );
  if ((test.always ?? test.eventually) !== undefined) return;
  if (rounds.some((round) => round.some((call) => expectsAnswer(test, call, round)))) return;
  throw refusal(
    'the model accepts every answer',
    'Name its methods like the actions and read, and let them return the correct answer.',
    [],
  );
}

function isUnexpectedPage(read: Operation): boolean {
  const value = read.completion?.value;
  return typeof value === 'string' && HTML_PAGE.test(value) && requestsOf(read).at(-1)?.isExpected !== true;
}

/** What else may explain a failure in the trial. It continues another hint. */
export function hintAbout(test: Test, { broken, wrong }: Failure): string {
  if (!hasSucceeded(wrong)) {
    const noAnswer = ` If that status is no answer, add { refusedBy: ${statusOf(wrong)} } to the request.`;
    return broken === 'model' ? ` ${ONLY_BODIES}${noAnswer}` : noAnswer;
  }
  if (broken === 'model') return '';
  const source = String(test[broken]);
  return /=> \{/.test(source) && !source.includes('return') ? ' The rule has braces, so it needs a return.' : '';
}
