/** The mistakes in a test that its trial can show, with their remedies. */
import type { Operation } from '../../src/history/op.js';
import { isRefusal, isSuccess, isUnexplainedRedirect, type RecordedRequest } from '../../src/history/requests.js';
import { mistake } from '../../targets/client-file/mistake.js';
import type { Failure } from '../judge/failure.js';
import { hasRules, isCompared, READ, SETUP, type Test } from '../file.js';
import { expectsAnswer } from '../judge/model.js';
import {
  hasSucceeded,
  hasWorked,
  isAction,
  isAnswered,
  isUnclear,
  readsOf,
  requestsOf,
  statusOf,
  wasSkipped,
} from '../round.js';
import { withCalls } from '../proof/steps.js';

type Rounds = readonly (readonly Operation[])[];

/** These refuse a correct request because of the data, so an action may well get nothing else. */
const CONFLICTS = [402, 409, 410, 412];
const HTML_PAGE = /^\s*<(!doctype html|html)/i;

const ONLY_BODIES = 'A model is compared with what the function returns, which is usually the body and not the status.';
export const LOG_IN =
  'The request needs credentials. Export headers, or a function login that returns headers, such as ' +
  '{ authorization: `Bearer ${token}` }.';
const REDIRECTED = 'Redirects are not followed. Check the path, and whether the request needs a login.';
const WRONG_ORIGIN =
  'The application checks where a request comes from, which a browser says in the header origin. Send one that it ' +
  "trusts, as in: export const headers = { origin: 'http://localhost:3000' };";
const NO_CSRF_TOKEN =
  'The request may lack a CSRF token. Get the page with the form first, and send its token along. ' +
  'docs/guide/requests.md shows how.';
const GRAPHQL_ERRORS =
  'Check the query and its variables. If these errors are the correct answer, add { answeredBy: 200 } to the request.';
const REFUSED_BY_OUTCOME = 'outcome has not accepted that response. Check the request, and outcome itself.';
const MAY_BE_REFUSAL =
  "A response with status 200 may be a refusal. If it is, export outcome and return 'refused' for it.";
const LOOKS_REFUSED =
  'Despite its status, that response looks like a refusal. Check the request. If it is a success, export outcome and ' +
  "return 'ok' for it.";
const HINTS: Readonly<Record<number, string>> = {
  401: LOG_IN,
  403: LOG_IN,
  404: 'Check the path, and that setup creates what it names. If the application chooses the id, return { id }.',
  405: 'Check the method and the path.',
  406: "faultline sends accept: application/json. To ask for pages: export const headers = { accept: 'text/html' };",
  415: 'An object is sent as JSON. For a form, send a URLSearchParams or a FormData.',
  429: 'Turn the rate limit off for this test.',
};
const CSRF_STATUSES = [400, 403, 419, 422];

/** What to do about a call that has not worked, if its responses tell. */
export function hintFor(call: Operation): string | undefined {
  const request = faultyRequestOf(call);
  if (request?.status === undefined) return undefined;
  const { status, outcome, hasErrors, mayBeRefusal, remark = '' } = request;
  if (hasErrors === true) return GRAPHQL_ERRORS;
  if (mayBeRefusal === true) return LOOKS_REFUSED;
  if (CSRF_STATUSES.includes(status) && /\b(origin|referer)\b/i.test(remark)) return WRONG_ORIGIN;
  if (CSRF_STATUSES.includes(status) && /csrf|xsrf|authenticity|page expired/i.test(remark)) return NO_CSRF_TOKEN;
  if (outcome !== undefined && outcome !== 'ok') return REFUSED_BY_OUTCOME;
  if (status >= 300 && status < 400) return `${REDIRECTED} ${ifCorrect(status)}`;
  return HINTS[status];
}

function ifCorrect(status: number): string {
  return `If that is the correct answer, add { answeredBy: ${status} } to the request.`;
}

/** The request that has kept a call from working. */
function faultyRequestOf(call: Operation): RecordedRequest | undefined {
  const requests = requestsOf(call);
  const last = requests.at(-1);
  if (last?.status === undefined || !isSuccess(last)) return last;
  return (
    requests.findLast((request) => isRefusal(request) || isDoubtful(request) || isUnexplainedRedirect(request)) ?? last
  );
}

function isDoubtful({ mayBeRefusal, hasErrors }: RecordedRequest): boolean {
  return mayBeRefusal ?? hasErrors ?? false;
}

/** Throws for a function that has never worked, unless it is an action that conflicts with others that have. */
export function refuseUnsuccessful(test: Test, f: string, rounds: Rounds): void {
  // The load may find something to do for an action that was always skipped.
  const isTry = (call: Operation): boolean => call.invoke.f === f && !wasSkipped(call);
  const round = rounds.findLast((calls) => calls.some(isTry)) ?? [];
  const last = round.findLast(isTry);
  // A job may create what is read. The wait for `eventually` shows the calls if it does not.
  if (last === undefined || (f === READ && test.eventually !== undefined && isAnswered(last))) return;
  const { status = 0, outcome } = faultyRequestOf(last) ?? {};
  const othersWork = rounds.flat().some((call) => isAction(call) && hasWorked(call));
  const isRedirect = status >= 300 && status < 400;
  const isConflict = outcome === 'refused' || (isUnclear(last) && !isRedirect) || CONFLICTS.includes(status);
  if (isAction(last) && othersWork && isConflict) return;
  const shown = round.filter((call) => call === last || call.invoke.f === SETUP);
  const hint = [hintFor(last), status >= 400 && outcome === undefined ? ifCorrect(status) : ''].join(' ').trim();
  throw mistake(withCalls(`${test.name}: ${f} never succeeded`, shown), hint);
}

/** Throws for a test that would pass whatever the application does. */
export function refuseBlindTest(test: Test, rounds: Rounds, hasOwnClient: boolean): void {
  const calls = rounds.flat();
  const reads = readsOf(calls);
  const refusal = (message: string, hint: string, shown = reads.slice(-1)): Error =>
    mistake(withCalls(`${test.name}: ${message}`, shown), hint);
  if (!hasOwnClient && !calls.some((call) => isAction(call) && (requestsOf(call).length > 0 || wasSkipped(call))))
    throw refusal('its actions send no request', 'Call api in them, or export connect for a client of your own.', []);
  // With noErrors, a test checks something even if it cannot use any answer.
  if (!hasRules(test) && test.noErrors === true) return;
  const mayFillLater = test.eventually !== undefined;
  if (reads.length > 0 && !mayFillLater && reads.every(({ completion }) => completion?.value === null))
    throw refusal('read never returns anything', 'Check that it has a return, and an await before it picks a field.');
  if (reads.length > 0 && reads.every(isUnexpectedPage))
    throw refusal(
      'read returns an HTML page',
      'Check the path and the port. If that is meant, add { answeredBy: 200 }.',
    );
  if ((test.always ?? test.eventually) !== undefined || isCompared(test)) return;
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
export function hintAbout(test: Test, { broken, wrong, calls, isSilent }: Failure): string {
  if (calls.filter(isAction).flatMap(requestsOf).some(isDoubtful)) return ` ${MAY_BE_REFUSAL}`;
  if (!hasSucceeded(wrong)) {
    const noAnswer = ` If that status is no answer, add { refusedBy: ${statusOf(wrong)} } to the request.`;
    return broken === 'model' ? ` ${ONLY_BODIES}${noAnswer}` : noAnswer;
  }
  if (isSilent !== true || broken !== 'always') return '';
  const source = String(test[broken]);
  const lacksReturn = /(=>|\)) \{/.test(source) && !source.includes('return');
  const what = lacksReturn ? 'The rule has braces, so it needs a return.' : 'The rule returned undefined.';
  return ` ${what} If it has assertions that faultline has missed, end it with return true.`;
}
