import type { Anomaly } from '../../src/plugin/checker.js';
import { answerText, textWidth, VERDICT_LOOKS, type Layout, type NextStep } from '../shared/answer.js';
import {
  briefOf,
  FEW_EDGES,
  groupFindings,
  isInWords,
  keyToName,
  proofLines,
  simplestFirst,
  titleOf,
  type FindingGroup,
} from '../shared/findings.js';
import { figuresText } from '../shared/result-answer.js';
import { clip, clipWords, hang, plural, printable, showCount, wrapMessage } from '../shared/text.js';
import { fileAnswer, type CheckedFile } from './answer.js';

export interface CheckLayout extends Layout {
  readonly verbose: boolean;
}

/** Without --verbose, these limits keep the output within 30 lines. */
const MAX_GROUPS = 3;
const MAX_EVENTS = 8;
const MAX_FILES = 8;
const MAX_PARAGRAPH = 240;

/** The result for one file, ending with the answer. `page` is that of --explain, or null if it was not written. */
export function fileText(file: CheckedFile, layout: CheckLayout, page?: string | null): string {
  const steps: readonly NextStep[] = typeof page === 'string' ? [['why', page]] : [];
  const offers = [
    ...(page === undefined && canExplain(file) ? ['`--explain why.html` for a page that shows why'] : []),
    ...(layout.verbose ? [] : ['--verbose for every finding in full']),
  ];
  const answer = shortAnswer(file);
  const offer = answer.verdict === 'invalid' && offers.length > 0 ? `Add ${offers.join(', or ')}.` : undefined;
  const advice = answer.advice ?? offer;
  return `${findingsText(file, layout)}\n${answerText({ ...answer, advice }, steps, layout)}`;
}

/** The results for several files, the worst first, ending with the answer for the worst. */
export function filesText(files: readonly CheckedFile[], layout: CheckLayout): string {
  const groups = ([false, 'unknown', true] as const).map((valid) =>
    files.filter((file) => file.result.valid === valid),
  );
  const sorted = groups.flat();
  const [worst] = sorted;
  if (worst === undefined) return '';
  const row = (file: CheckedFile): string => {
    const { mark, word } = VERDICT_LOOKS[fileAnswer(file).verdict];
    return `  ${mark} ${word.toLowerCase().padEnd(8)} ${printable(file.name)}`;
  };
  const body = layout.verbose
    ? sorted.map((file) => findingsText(file, layout))
    : [...sorted.slice(0, MAX_FILES).map(row), ...omitted(files.length - MAX_FILES, 'more file'), ''];
  const extent = groups.flatMap(({ 0: first, length }) =>
    first === undefined ? [] : `${showCount(length)} of ${plural(files.length, 'file')} ${fileAnswer(first).verdict}`,
  );
  const answer = shortAnswer(worst);
  const advice = answer.advice ?? 'Check this file alone to see its findings.';
  const ending =
    answer.verdict === 'valid'
      ? answerText({ ...answer, sentence: 'No history has a violation.', extent }, [], layout)
      : answerText({ ...answer, extent, advice }, [['file', worst.name]], layout);
  return [...body, ending].join('\n');
}

function shortAnswer(file: CheckedFile): ReturnType<typeof fileAnswer> {
  const answer = fileAnswer(file);
  return { ...answer, cause: clipWords(answer.cause ?? '', MAX_PARAGRAPH) };
}

function findingsText({ name, ms, result, sentence }: CheckedFile, { columns, verbose }: CheckLayout): string {
  const width = textWidth(columns);
  const groups = groupFindings(result.valid === false ? result.anomalies : []);
  const inFull = (anomaly: Anomaly): string => {
    const { message, cast = [], tally } = anomaly;
    const key = keyToName(anomaly);
    if (cast.length > 0) return printable(titleOf(anomaly) + (tally === undefined ? '' : `: ${tally}`));
    return printable(key === undefined ? message : `key ${key}: ${message}`);
  };
  const [lead = [], ...others] = groups.slice(0, MAX_GROUPS).map((group, i) => groupLines(group, i === 0, width));
  const rest = [...others.flat(), ...omitted(groups.length - MAX_GROUPS, 'more kind')];
  // A proof in words is long, so it comes last, where it shares the screen with the answer.
  const first = groups[0]?.anomalies[0];
  const inBrief = first && isInWords(first) && rest.length > 0 ? ['', ...rest, ...lead] : [...lead, ...rest];
  const findings = verbose
    ? simplestFirst(result.anomalies).flatMap((anomaly) => [
        '',
        ...hang('  ', inFull(anomaly), width),
        ...proofOf(anomaly, width),
      ])
    : inBrief;
  // The answer repeats the summary of an unknown verdict as its cause, and that of a valid one with remarks.
  const isRepeated = result.valid === 'unknown' || (result.valid && !sentence && result.extent?.remarks !== undefined);
  const summary = verbose ? result.summary : isRepeated ? '' : clipWords(result.summary, MAX_PARAGRAPH);
  const figures = figuresText(result.figures ?? []);
  return [
    wrapMessage(`Checked ${printable(name)} in ${showCount(ms)} ms`, width),
    ...hang('  ', printable(summary), width),
    ...hang('  ', printable(verbose ? figures : clipWords(figures, MAX_PARAGRAPH)), width),
    ...findings,
    '',
  ].join('\n');
}

/** Describes a kind of finding and locates its simplest example. The closing answer describes the first group. */
function groupLines({ label, anomalies }: FindingGroup, isFirst: boolean, width: number): readonly string[] {
  const [simplest] = anomalies;
  if (simplest === undefined) return [];
  const [key, { ops }] = [keyToName(simplest), simplest];
  const events = ops.slice(-MAX_EVENTS).map((index) => `#${index}`);
  const place = [
    ...(key === undefined ? [] : [`key ${clip(printable(String(key)), 24)}`]),
    ...(ops.length === 0 ? [] : [`events ${ops.length > MAX_EVENTS ? '… ' : ''}${events.join(' ')}`]),
  ].join(', ');
  const example = [
    isFirst ? '' : printable(briefOf(simplest)),
    place === '' || (isFirst && isInWords(simplest)) ? '' : `See ${place}.`,
  ];
  return [
    ...(isFirst ? [''] : []),
    ...hang('  ', printable(label), width),
    ...hang('    ', example.join(' '), width),
    ...(isFirst ? proofOf(simplest, width, FEW_EDGES) : []),
  ];
}

function proofOf(anomaly: Anomaly, width: number, limit?: number): readonly string[] {
  return proofLines(anomaly, width - 4, limit).map((line) => `    ${line}`);
}

function omitted(count: number, noun: string): readonly string[] {
  return count > 0 ? [`  and ${plural(count, noun)} (--verbose)`] : [];
}

/** Whether --explain would have something to draw. */
function canExplain({ result }: CheckedFile): boolean {
  return result.anomalies.some(({ ops }) => ops.length > 0);
}
