import { appendFileSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { FaultlineError } from '../../../src/errors.js';
import type { CliContext } from '../../shared/context.js';
import { failureText, lacksDisk, reportUnwritten } from '../../shared/failure.js';
import { runnable } from '../../shared/invocation.js';
import { failureXml } from './junit.js';
import { annotationLines, type Annotation } from './log.js';
import { failureSummary } from './step-summary.js';

/** A command that ended with an error instead of verdicts. */
export interface FailedCommand {
  readonly name: string;
  readonly error: unknown;
  readonly started: Date;
  readonly junit: string | undefined;
}

/** A mistake starts with `FILE:LINE: ` and goes on in the lines that are indented further. */
const MISTAKE = /^( *)([^\s:][^:\n]*):(\d+):? (.*(?:\n\1 .*)*)/gm;

/** Puts the error where the verdicts would have been: in GitHub's annotations and summary, and in the JUnit file. */
export function reportFailureToCi({ name, error, started, junit }: FailedCommand, context: CliContext): void {
  const { GITHUB_ACTIONS, GITHUB_STEP_SUMMARY, GITHUB_WORKSPACE = '.' } = context.environment;
  const isSuite = error instanceof FaultlineError && error.code === 'bad-suite';
  const title = isSuite ? 'The suite has a mistake, so nothing was tested' : `faultline ${name} gave no verdict`;
  const message = context.signal.aborted && !lacksDisk(context) ? 'It was interrupted.' : runnable(failureText(error));
  const write = (file: string | undefined, action: (file: string) => void): void => {
    try {
      if (file) action(file);
    } catch (cause) {
      reportUnwritten(file ?? '', cause, context);
    }
  };
  if (GITHUB_ACTIONS === 'true') {
    const mistakes = isSuite ? mistakesIn(message, GITHUB_WORKSPACE) : [];
    context.err(annotationLines('error', mistakes.length > 0 ? mistakes : [{ title, message }]));
    write(GITHUB_STEP_SUMMARY, (file) => appendFileSync(file, failureSummary(title, message)));
  }
  write(junit, (file) => {
    // Keep verdicts that this command has already written, but replace those of an earlier command.
    if ((statSync(file, { throwIfNoEntry: false })?.ctimeMs ?? 0) > started.getTime() + 1) return;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, failureXml({ name: title, message }, started));
  });
}

function mistakesIn(text: string, repository: string): readonly Annotation[] {
  return [...text.matchAll(MISTAKE)].map(([, , file = '', line = '', message = '']) => ({
    file: relative(repository, file),
    line,
    title: `Mistake in line ${line} of the suite`,
    message: message.replace(/\n +/g, '\n'),
  }));
}
