/** Puts the test file together. */
import { printable } from '../../../../runner/index.js';
import type { Test } from '../plan/plan.js';
import { comment } from './code.js';
import { helpersCode, loginCode, testsCode } from './tests.js';

const ABOUT =
  'These tests need no rules: two actions at once must leave a state that one of their serial orders leaves. ' +
  'Every request has worked on the server. Edit them as you like.';

const ONLY_IN_COPY = `// On a server with data, these tests may delete it, send mail or take payments.
// So outside a private copy, each run needs --yes-harm-it.
export const onlyInCopy = true;`;

export interface Frame {
  /** The command that runs the file. */
  readonly command: string;
  /** Code that follows the head comment, such as the export of `headers`. */
  readonly preamble: string;
  /** The name under which the preamble imports the user's own login. It returns headers, or nothing. */
  readonly signIn?: string | undefined;
}

export function fileText(tests: readonly Test[], frame: Frame, end: readonly string[]): string {
  const { command, preamble, signIn } = frame;
  const { imports, definitions } = helpersCode(tests);
  const head = [
    '// Tests for faultline, drafted from an OpenAPI document. Run them with:',
    ...command.split('\n').map((line) => `//   ${printable(line)}`),
    ...comment(ABOUT),
    ...imports,
  ];
  const settings = [preamble.trim(), ONLY_IN_COPY];
  const blocks = [head.join('\n'), ...settings, loginCode(tests, signIn), testsCode(tests), ...definitions];
  return `${[...blocks, end.join('\n')].filter((block) => block !== '').join('\n\n')}\n`;
}
