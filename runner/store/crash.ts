import { readFileSync } from 'node:fs';
import { isLine } from '../../src/line-kinds.js';
import { traceMessage } from '../../src/log-tail.js';
import { FILES, type RunFolder } from './run-folder.js';

/** Starts the last entry in the runner.log of a crashed run. The error follows, and may take several lines. */
export const CRASH_MARK = 'failed: ';

const CRASH_ENTRY = new RegExp(String.raw`(?:^|(?:^|\n) *\d+\.\d{3} )${CRASH_MARK}(.*)`, 's');
const MAX_HEADLINE = 600;

/** Returns the error that ended a run before it had a verdict. A killed or interrupted run has none. */
export function readCrash(folder: Pick<RunFolder, 'path'>): string | undefined {
  try {
    return CRASH_ENTRY.exec(readFileSync(folder.path(FILES.log), 'utf8'))?.[1]?.trimEnd();
  } catch {
    return undefined;
  }
}

/** Shortens an error to one line. Of a quoted log, it keeps the first line that names an error, or else the last. */
export function crashHeadline(message: string): string {
  const [first = '', ...quote] = message.trim().split(/\s*\n\s*/);
  const indent = /\n */.exec(message)?.[0] ?? '\n';
  const trace = traceMessage(message.split(indent).slice(1).join('\n'));
  const cause = trace ?? quote.find((line) => isLine(line, 'error')) ?? quote.at(-1);
  return (cause === undefined ? first : `${first} ${cause}`).slice(0, MAX_HEADLINE);
}
