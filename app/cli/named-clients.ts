import type { OpTable } from '../../src/history/table/index.js';
import { plural, printable } from '../shared/text.js';
import type { CheckResult } from '../../src/plugin/checker.js';
import type { CliContext } from '../shared/context.js';

/** At most this many processes are listed in a message. */
const MAX_LISTED = 20;

/**
 * Warns about named processes whose events are not judged, and lists the numbers that the verdict uses for named
 * clients. Returns the verdict: unknown instead of valid if events of a client were left out.
 */
export function tellNamed(
  result: CheckResult,
  { clients = new Map<string, number>(), passedOver = [] }: OpTable,
  context: CliContext,
): CheckResult {
  for (const { process, f, events } of passedOver.slice(0, MAX_LISTED)) {
    const which = `${plural(events, 'event')} of ${printable(process)} ${events === 1 ? 'is' : 'are'} not judged`;
    context.err(`faultline: ${which}: no model has an operation ${JSON.stringify(f)}\n`);
  }
  const isRenamed = ([name, number]: readonly [string, number]): boolean =>
    !new RegExp(`(^|\\D)0*${number}$`).test(name);
  const renamed = [...clients].filter(isRenamed).slice(0, MAX_LISTED);
  if (result.valid === false && renamed.length > 0) {
    const names = renamed.map(([name, number]) => `${number} is ${printable(name)}`);
    context.err(`faultline: names of the processes: ${names.join(', ')}\n`);
  }
  const left = passedOver.filter(({ isClient }) => isClient).map(({ process }) => printable(process));
  if (result.valid !== true || left.length === 0) return result;
  const names = left.slice(0, MAX_LISTED).join(', ');
  return { ...result, valid: 'unknown', summary: `events of ${names} are not judged; without them: ${result.summary}` };
}
