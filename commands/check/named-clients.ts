import { FaultlineError } from '../../src/errors.js';
import { shorten } from '../../src/history/call-text.js';
import type { OpTable, PassedOver } from '../../src/history/table/index.js';
import { andList, plural, printable } from '../../runner/shared/text.js';
import { isOfSessions, isTimeless } from '../../runner/registry/promises.js';
import type { CheckResult } from '../../src/plugin/checker.js';

/** At most this many processes are listed in a message. */
const MAX_LISTED = 20;
/** At most this many processes get a warning each. */
const MAX_WARNINGS = 2;
const TRAILING_NUMBER = /\d+$/;

/** Warns about processes and fields that are not checked, and lists the numbers that findings use for named clients. */
export function processWarnings(
  { valid }: CheckResult,
  { clients = new Map<string, number>(), passedOver = [], ignoredFields = [] }: OpTable,
): readonly string[] {
  const warnings = passedOver.slice(0, MAX_WARNINGS).map(passedOverWarning);
  if (passedOver.length > MAX_WARNINGS)
    warnings.push(`in total, events of ${passedOver.length} processes are not checked; --json lists them`);
  const fields = andList(ignoredFields.map((name) => shorten(name, 40)));
  if (fields !== '')
    warnings.push(`the ${ignoredFields.length === 1 ? `field ${fields} is` : `fields ${fields} are`} ignored`);
  const legend = valid === false ? legendOf(clients) : [];
  if (legend.length > 0) warnings.push(`names of the processes: ${legend.join(', ')}`);
  return warnings.map(printable);
}

function passedOverWarning({ process, f, events }: PassedOver): string {
  const why = process.startsWith('nemesis')
    ? `it performs ${JSON.stringify(f)}, but "nemesis…" names are for faults; rename it if it is a client`
    : `no model has an operation ${JSON.stringify(f)}`;
  return `${plural(events, 'event')} of ${process} ${events === 1 ? 'is' : 'are'} not checked: ${why}`;
}

/** Says which client each number stands for, unless the name ends with that number. */
function legendOf(clients: ReadonlyMap<string, number>): readonly string[] {
  const legend: string[] = [];
  for (const [name, number] of clients) {
    const isObvious = Number(TRAILING_NUMBER.exec(name)?.[0]) === number;
    if (!isObvious) legend.push(`${number} is ${name}`);
    if (legend.length === MAX_LISTED) break;
  }
  return legend;
}

/** The refusal of a check that needs the order of each client's operations. */
export class UnknownSessions extends FaultlineError {
  /** Whether the check also depends on the order of different clients' operations. */
  readonly needsTime: boolean;

  constructor(strays: number, promise: string | undefined, isLog: boolean) {
    const message =
      `${isLog ? 'a log' : promise} needs the order in which each client worked, which is unknown for ` +
      `${plural(strays, 'operation')}: the process is missing, or its previous operation has not ended`;
    const hint = 'Give each thread its own process, and use a clock that advances between two of its operations.';
    super('bad-option', message, { kind: 'usage', hint });
    this.needsTime = isLog || !isTimeless(promise ?? '');
  }
}

/** Rejects a check that needs the order of each client's operations, if the history does not tell it. */
export function assertSessions({ strays = 0 }: OpTable, promise: string | undefined, isLog = false): void {
  if (strays > 0 && (isLog || isOfSessions(promise ?? ''))) throw new UnknownSessions(strays, promise, isLog);
}
