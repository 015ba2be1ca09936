import { EXIT, FaultlineError, messageOf } from '../../src/errors.js';
import { hide } from '../../src/secrets/hide.js';
import { notice, type CliContext } from './context.js';
import { diskError } from './full-disk.js';
import { printableLines } from './text.js';
import { errorOrigin } from './plugin-files.js';

/** The standard error of each command that has reported a full disk. Many writes fail, but one report is enough. */
const lackingDisk = new WeakSet<CliContext['err']>();

/** The message of an error, with its remedy on an indented line below. */
export function failureText(thrown: unknown): string {
  const error = diskError(thrown) ?? thrown;
  const hint =
    error instanceof FaultlineError
      ? error.hint
      : `${errorOrigin(error)} Set FAULTLINE_DEBUG=1 to see the stack trace.`;
  // The URL of a queue may have been typed in the place of another value.
  const message = messageOf(error).replace(/\b((?:rediss?|postgres(?:ql)?):\/+[^\s:/]*):\S+@/gi, '$1:***@');
  return printableLines(hide(hint === undefined ? message : `${message}\n  ${hint}`)).join('\n');
}

/** Prints an error with its remedy and returns the exit code. FAULTLINE_DEBUG=1 adds the stack trace. */
export function reportFailure(thrown: unknown, context: CliContext): number {
  const full = diskError(context.signal.reason) ?? diskError(thrown);
  const error = full ?? thrown;
  if (full !== undefined) {
    if (lacksDisk(context)) return full.exitCode;
    noteLackOfDisk(context);
  } else if (context.signal.aborted) {
    context.err('faultline: interrupted\n');
    return EXIT.interrupted;
  }
  notice(context, `faultline: ${failureText(error)}`);
  if (context.environment['FAULTLINE_DEBUG'] === '1' && error instanceof Error)
    context.err(`${error.stack ?? ''}\n${error.cause instanceof Error ? `caused by ${error.cause.stack}\n` : ''}`);
  return error instanceof FaultlineError ? error.exitCode : EXIT.crash;
}

/** Reports an output that the command can do without. Only a full or read-only disk changes the exit code. */
export function reportUnwritten(what: string, cause: unknown, context: CliContext): void {
  const error = new FaultlineError('output', `${what} cannot be written: ${messageOf(cause)}`, { cause });
  if (diskError(error) === undefined) notice(context, `faultline: ${error.message}`);
  else reportFailure(error, context);
}

/** Notes that a disk that is full or read-only has been reported, perhaps by one of several parallel runs. */
export function noteLackOfDisk(context: CliContext): void {
  lackingDisk.add(context.err);
}

/** Whether the command has reported a disk that is full or read-only. It must then end with an error. */
export function lacksDisk(context: CliContext): boolean {
  return lackingDisk.has(context.err);
}
