import { EXIT, FaultlineError, messageOf } from '../../src/errors.js';
import { notice, type CliContext } from './context.js';
import { printableLines } from './text.js';
import { errorOrigin } from './plugin-files.js';

/** The message of an error, with its remedy on an indented line below. */
export function failureText(error: unknown): string {
  const hint =
    error instanceof FaultlineError
      ? error.hint
      : `${errorOrigin(error)} Set FAULTLINE_DEBUG=1 to see the stack trace.`;
  return printableLines(messageOf(error) + (hint === undefined ? '' : `\n  ${hint}`)).join('\n');
}

/** Prints an error with its remedy and returns the exit code. FAULTLINE_DEBUG=1 adds the stack trace. */
export function reportFailure(error: unknown, context: CliContext): number {
  if (context.signal.aborted) {
    context.err('faultline: interrupted\n');
    return EXIT.interrupted;
  }
  notice(context, `faultline: ${failureText(error)}`);
  if (context.environment['FAULTLINE_DEBUG'] === '1' && error instanceof Error)
    context.err(`${error.stack ?? ''}\n${error.cause instanceof Error ? `caused by ${error.cause.stack}\n` : ''}`);
  return error instanceof FaultlineError ? error.exitCode : EXIT.crash;
}
