import { groupBy } from '../../../src/history/group-by.js';
import { textWidth, type Layout } from '../../shared/answer.js';
import { keyToName, proofLines, simplestFirst, titleOf } from '../../shared/findings.js';
import type { StoredAnomaly, StoredChecker, StoredResults } from '../../store/schema.js';
import { FAULT_TOTALS, faultTotals } from '../answer.js';
import { earlyEndText } from '../rounds.js';
import { troublesOf, unexpectedExitsOf } from '../verdict.js';
import { hang, plural, printable, showCount, showMs, wrap, wrapLines } from '../../shared/text.js';
import { painter, type Paint, type Style } from '../../shared/style.js';
import { table } from './table.js';

/** The maximum number of findings listed per checker. The report has them all. */
const MAX_LISTED = 3;
const MAX_EDGES = 20;
/** The maximum number of rounds or warnings in a list. A night's run has thousands. */
const MAX_ITEMS = 100;

interface Page {
  readonly width: number;
  readonly paint: Paint;
}

/** The --verbose part of a run's summary: each checker's result, the tables and all warnings. */
export function detailsText(results: StoredResults, { columns, color }: Layout): string {
  const page: Page = { width: textWidth(columns), paint: painter(color) };
  const sections = [
    results.checkers.flatMap((checker) => [...checkerLine(checker, page), ...anomaliesOf(checker, page)]),
    operations(results, page),
    faults(results, page),
    roundLines(results, page),
    warnings('Unexpected process exits', unexpectedExitsOf(results), page),
    exercised(results, page),
    warnings('Problems during the run', troublesOf(results), page),
    [earlyEndText(results) ?? []].flat(),
    [`Took ${showMs(results.durationMs)}, and ${showMs(results.checkMs)} to check.`],
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

/** A run without rounds, such as a shrunk one, may still have steered elections. */
function roundLines({ rounds, faults }: StoredResults, { width }: Page): readonly string[] {
  if (rounds === undefined) {
    const stories = faults.flatMap(({ kind, story }) => (story === undefined ? [] : `${kind}: ${story}`));
    return latest(stories).flatMap((story) => wrap(printable(story), width));
  }
  const numbered = rounds.list.map((round, i) => ({ ...round, number: i + 1 }));
  const lines = numbered
    .slice(-MAX_ITEMS)
    .flatMap(({ number, sequence, text }) =>
      hang(`${String(number).padStart(4)}  `, printable(`${sequence}: ${text}`), width),
    );
  return [...wrap(printable(rounds.summary), width), ...omission(numbered), ...lines];
}

function latest(items: readonly string[]): readonly string[] {
  return [...omission(items), ...items.slice(-MAX_ITEMS)];
}

function omission({ length }: readonly unknown[]): readonly string[] {
  return length > MAX_ITEMS ? [`These are the last ${MAX_ITEMS} of ${showCount(length)}. results.json has all.`] : [];
}

/** Lists the node counters that stayed at zero. They point to untested behavior. */
function exercised({ exercised: counts = {} }: StoredResults, { width, paint }: Page): readonly string[] {
  const never = Object.entries(counts).flatMap(([name, count]) => (count === 0 ? [name] : []));
  if (never.length === 0) return [];
  return wrap(printable(`Node counters that stayed at 0: ${never.join(', ')}`), width).map((line) =>
    paint('dim', line),
  );
}

function checkerLine({ name, valid, summary }: StoredChecker, { width, paint }: Page): readonly string[] {
  const { word, style } = lookOf(valid);
  const [first = '', ...more] = wrapLines(summary, width - 24);
  return [
    `${paint(style, word.padEnd(8))}${name.padEnd(14)}  ${first}`,
    ...more.map((line) => `${' '.repeat(24)}${line}`),
  ];
}

function lookOf(valid: StoredChecker['valid']): { readonly word: string; readonly style: Style } {
  if (valid === true) return { word: 'ok', style: 'green' };
  if (valid === 'unknown') return { word: 'unknown', style: 'yellow' };
  return { word: valid === 'crash' ? 'CRASHED' : 'FAILED', style: 'red' };
}

/** The simplest findings of a checker. */
function anomaliesOf({ valid, anomalies }: StoredChecker, { width, paint }: Page): readonly string[] {
  if (valid !== false) return [];
  const listed = simplestFirst(anomalies)
    .slice(0, MAX_LISTED)
    .flatMap((anomaly) =>
      [
        ...wrapLines(headingOf(anomaly), width - 10),
        ...proofLines(anomaly, width - 10, MAX_EDGES),
        ...wrap(eventsOf(anomaly), width - 10),
      ].map((line) => `${' '.repeat(10)}${line}`),
    );
  const more = anomalies.length - MAX_LISTED;
  const rest = `and ${plural(more, 'more finding')}: see the report`;
  return more > 0 ? [...listed, paint('dim', ' '.repeat(10) + rest)] : listed;
}

/** A proof with a cast includes the message. */
function headingOf(anomaly: StoredAnomaly): string {
  const { kind, message, cast = [] } = anomaly;
  const key = keyToName(anomaly);
  return cast.length > 0 ? `${titleOf(anomaly)}:` : `${key === undefined ? kind : `${kind}, key ${key}`}: ${message}`;
}

function eventsOf({ ops }: StoredAnomaly): string {
  if (ops.length === 0) return '';
  const shown = ops.slice(0, 12).map((index) => `#${index}`);
  return `events ${shown.join(' ')}${ops.length > shown.length ? ` and ${ops.length - shown.length} more` : ''}`;
}

function operations({ operations, events, leaderChanges }: StoredResults, { width, paint }: Page): readonly string[] {
  if (operations.length === 0) return ['No client operation was recorded.'];
  const head = ['operation', 'ok', 'failed', 'unknown', 'p50', 'p99', 'max'];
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
  const changes = leaderChanges === 0 ? '' : `, ${plural(leaderChanges, 'change')} of leader`;
  return [paint('dim', title), ...lines, plural(events, 'event') + changes];
}

function faults({ faults }: StoredResults, { width, paint }: Page): readonly string[] {
  if (faults.length === 0) return ['No fault was injected.'];
  const kinds = groupBy(faults, ({ nemesis, kind }) => `${nemesis} ${kind}`);
  const rows = [...kinds].map(([name, ofKind]) => [printable(name), ...faultTotals(ofKind)]);
  const [title = '', ...lines] = table([['fault', ...FAULT_TOTALS], ...rows], { right: [1, 2, 3, 4], width });
  return [paint('dim', title), ...lines];
}

function warnings(title: string, items: readonly string[], { width, paint }: Page): readonly string[] {
  return items.length === 0
    ? []
    : [
        paint('yellow', title),
        ...latest(items)
          .flatMap((item) => wrapLines(item, width - 2))
          .map((line) => `  ${line}`),
      ];
}
