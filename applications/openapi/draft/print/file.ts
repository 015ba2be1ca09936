/** Puts the test file together. */
import { printable } from '../../../../runner/index.js';
import { everythingIn, type Request, type Test, valuesOf } from '../plan/plan.js';
import { comment } from './code.js';
import { helpersCode, loginCode, testsCode } from './tests.js';

const ABOUT =
  'These tests need no rules: two actions at once must leave a state that one of their serial orders leaves. ' +
  'Every request has worked on the server. Edit them as you like.';

const MAX_DOUBTS = 25;

export interface Frame {
  /** The command that runs the file. */
  readonly command: string;
  /** Code that follows the head comment, such as the export of `headers`. */
  readonly preamble: string;
  /** The name under which the preamble imports the user's own login. It returns headers, or nothing. */
  readonly signIn?: string | undefined;
}

export function fileText(tests: readonly Test[], { command, preamble, signIn }: Frame, end: readonly string[]): string {
  const { imports, definitions } = helpersCode(tests);
  const head = [
    '// Tests for faultline, drafted from an OpenAPI document. Run them with:',
    ...command.split('\n').map((line) => `//   ${printable(line)}`),
    ...comment(ABOUT),
    ...imports,
  ];
  const settings = [preamble.trim(), onlyInCopyCode(tests)];
  const blocks = [head.join('\n'), ...settings, loginCode(tests, signIn), testsCode(tests), ...definitions];
  return `${[...blocks, end.join('\n')].filter((block) => block !== '').join('\n\n')}\n`;
}

/** Whether a request of the tests could reach existing data. */
export function needsCopy(tests: readonly Test[]): boolean {
  return requestsInDoubt(tests).length > 0;
}

function requestsInDoubt(tests: readonly Test[]): readonly Request[] {
  const values = tests.flatMap((test) => everythingIn(valuesOf(test)));
  return values.filter((value) => value.kind === 'request').filter((request) => request.needsCopy === true);
}

function onlyInCopyCode(tests: readonly Test[]): string {
  const lineOf = ({ operation: { method, path }, doubts = [] }: Request): string =>
    `${method} ${path}: ${doubts.length > 0 ? doubts.join(', ') : 'it may concern entities that are not new'}`;
  const all = [...new Set(requestsInDoubt(tests).map(lineOf))];
  if (all.length === 0) return '';
  const more = all.length > MAX_DOUBTS ? [`and ${all.length - MAX_DOUBTS} more`] : [];
  return [
    ...comment('On a server with data, these requests could reach entities that the tests have not made:'),
    ...[...all.slice(0, MAX_DOUBTS), ...more].flatMap((line) => comment(line, '  ', '  ')),
    ...comment('So the file runs only with --compose. If they can do no harm on your server, remove the next line.'),
    'export const onlyInCopy = true;',
  ].join('\n');
}
