import type { StoredAnomaly, StoredChecker, StoredPlan, StoredResults } from '../../store/schema.js';
import { verdictOf } from '../batch.js';
import { troublesOf, verdictWords } from '../verdict.js';
import { clip, plural, printable, shellWord, showCount, showMs, wrap } from '../../shared/text.js';
import { painter, type Paint, type Style } from '../../shared/style.js';
import { table } from './table.js';
import { groupBy } from '../group-by.js';

/** How the summary is laid out, and where the run lies. */
export interface SummaryOptions {
  /** Width of the terminal in characters. */
  readonly columns: number;
  readonly color: boolean;
  readonly reportPath: string;
  readonly runDir: string;
}

/** So wide at most, for reading; so narrow at least, for tables. */
const WIDEST = 110;
const NARROWEST = 40;
/** So many anomalies are told; the report has them all. */
const MOST_LISTED = 3;
const STYLES: Readonly<Record<StoredResults['verdict'], Style>> = { valid: 'green', invalid: 'red', unknown: 'yellow' };
const MARKS: Readonly<Record<StoredResults['verdict'], string>> = { valid: '✓', invalid: '✗', unknown: '?' };

interface Page {
  readonly width: number;
  readonly paint: Paint;
}

/**
 * The summary of a judged run for people: the verdict first, then what is wrong, what was done, and what to do next.
 * Ends in a newline.
 */
export function summaryText(results: StoredResults, plan: StoredPlan, options: SummaryOptions): string {
  const page: Page = {
    width: Math.max(NARROWEST, Math.min(WIDEST, options.columns)) - 1,
    paint: painter(options.color),
  };
  const exits = results.nodes.flatMap(({ name, unexpectedExits }) => unexpectedExits.map((exit) => `${name}: ${exit}`));
  const sections = [
    verdict(results, page),
    findings(results, page),
    operations(results, page),
    faults(results, page),
    warnings('Programs that ended by themselves', exits, page),
    exercised(results, page),
    warnings('Trouble around the run', troublesOf(results), page),
    whatNext(results, plan, options, page),
  ];
  return `\n${sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

/** What the nodes count and never did: what this run says nothing of. */
function exercised({ exercised: counts = {} }: StoredResults, { width, paint }: Page): readonly string[] {
  const never = Object.entries(counts).flatMap(([name, count]) => (count === 0 ? [name] : []));
  if (never.length === 0) return [];
  return wrap(
    printable(
      `${Object.keys(counts).length - never.length} of the ${Object.keys(counts).length} things that the nodes ` +
        `count happened; never: ${never.join(', ')}`,
    ),
    width,
  ).map((line) => paint('dim', line));
}

function verdict(results: StoredResults, { width, paint }: Page): readonly string[] {
  const words = `${MARKS[results.verdict]} ${verdictWords(results)}`;
  const { endedEarly } = results;
  const early =
    endedEarly === undefined
      ? []
      : indent(printable(`Ended early by --fail-fast, at event #${endedEarly.event}.`), width);
  return [
    paint('bold', paint(STYLES[results.verdict], words)),
    ...indent(printable(results.headline), width),
    ...early,
  ];
}

/** Each checker's line; below those that object, their anomalies (but for the one that the headline already tells). */
function findings(results: StoredResults, page: Page): readonly string[] {
  return results.checkers.flatMap((checker) => [
    ...checkerLine(checker, page),
    ...anomaliesOf(checker, results.headline, page),
  ]);
}

function checkerLine({ name, valid, summary }: StoredChecker, { width, paint }: Page): readonly string[] {
  const word = valid === true ? 'ok' : valid === false ? 'FAILED' : valid === 'crash' ? 'CRASHED' : 'unknown';
  const style: Style = valid === true ? 'green' : valid === 'unknown' ? 'yellow' : 'red';
  const [first = '', ...more] = wrap(printable(summary), width - 24);
  return [
    `${paint(style, word.padEnd(8))}${name.padEnd(14)}  ${first}`,
    ...more.map((line) => `${' '.repeat(24)}${line}`),
  ];
}

function anomaliesOf({ valid, anomalies }: StoredChecker, headline: string, { width, paint }: Page): readonly string[] {
  if (valid !== false) return [];
  const listed = anomalies.slice(0, MOST_LISTED).flatMap((anomaly) => {
    const body = anomaly.message === headline ? 'as told above' : anomaly.message;
    return [
      ...wrap(printable(`${anomalyName(anomaly)}: ${body}`), width - 10),
      ...wrap(eventsOf(anomaly), width - 10),
    ].map((line) => `${' '.repeat(10)}${line}`);
  });
  const more = anomalies.length - MOST_LISTED;
  const rest = `and ${showCount(more)} more ${more === 1 ? 'anomaly' : 'anomalies'}: see the report`;
  return more > 0 ? [...listed, paint('dim', ' '.repeat(10) + rest)] : listed;
}

function anomalyName({ kind, key }: StoredAnomaly): string {
  return key === undefined ? kind : `${kind}, key ${key}`;
}

function eventsOf({ ops }: StoredAnomaly): string {
  if (ops.length === 0) return '';
  const shown = ops.slice(0, 12).map((index) => `#${index}`);
  return `events ${shown.join(' ')}${ops.length > shown.length ? ` and ${ops.length - shown.length} more` : ''}`;
}

function operations({ operations, events, leaderChanges }: StoredResults, { width, paint }: Page): readonly string[] {
  if (operations.length === 0) return ['No client operation was recorded.'];
  const head = ['operation', 'ok', 'fail', 'unknown', 'p50', 'p99', 'max'];
  const rows = operations.map(({ f, ok, fail, info, p50Ms, p99Ms, maxMs }) => [
    printable(f),
    showCount(ok),
    showCount(fail),
    showCount(info),
    showMs(p50Ms),
    showMs(p99Ms),
    showMs(maxMs),
  ]);
  const [title = '', ...lines] = table([head, ...rows], { right: [1, 2, 3, 4, 5, 6], width });
  return [paint('dim', title), ...lines, `${plural(events, 'event')}, ${plural(leaderChanges, 'change')} of leader`];
}

function faults({ faults }: StoredResults, { width, paint }: Page): readonly string[] {
  if (faults.length === 0) return ['No fault was injected.'];
  const kinds = groupBy(faults, ({ nemesis, kind }) => `${nemesis} ${kind}`);
  const rows = [...kinds].map(([name, ofKind]) => [
    printable(name),
    showCount(ofKind.length),
    showCount(ofKind.filter(({ effect }) => effect?.observed === true).length),
    showCount(ofKind.filter(({ healed }) => healed?.observed === true).length),
  ]);
  const [title = '', ...lines] = table([['fault', 'count', 'with effect', 'healed'], ...rows], {
    right: [1, 2, 3],
    width,
  });
  return [paint('dim', title), ...lines];
}

function warnings(title: string, items: readonly string[], { width, paint }: Page): readonly string[] {
  return items.length === 0 ? [] : [paint('yellow', title), ...items.flatMap((item) => indent(printable(item), width))];
}

/**
 * Paths and commands stay on one line, however long: they are there to be copied. The last lines are what somebody
 * looks for who comes back to a terminal, or to the end of a log.
 */
function whatNext(
  results: StoredResults,
  plan: StoredPlan,
  { reportPath, runDir }: SummaryOptions,
  { paint, width }: Page,
): readonly string[] {
  const row = (label: string, text: string): string => `${paint('dim', label.padEnd(12))}${printable(text)}`;
  return [
    clip(
      row('took', `${showMs(results.durationMs)}, ${showMs(results.checkMs)} to judge`),
      width + (paint('dim', ' ').length - 1),
    ),
    row('report', reportPath),
    row('check again', `faultline check ${shellWord(runDir)}`),
    row('verdict', verdictOf(results)),
    row('folder', runDir),
    row('seed', String(plan.seed)),
    row('run again', plan.command),
  ];
}

function indent(text: string, width: number): readonly string[] {
  return wrap(text, width - 2).map((line) => `  ${line}`);
}
