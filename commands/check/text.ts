import type { Anomaly } from '../../src/plugin/checker.js';
import { answerText, textWidth, VERDICT_LOOKS, type Layout, type NextStep } from '../../runner/shared/answer.js';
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
} from '../../runner/shared/findings.js';
import { figuresText } from '../../runner/shared/result-answer.js';
import { clip, clipWords, hang, plural, printable, showCount, wrapMessage } from '../../runner/shared/text.js';
import { fileAnswer, unknownOutcomesText, type CheckedFile } from './answer.js';
import { recordsText, type PlacedAnomaly } from './map/outcome.js';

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
  const shares = groups.flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    return `${showCount(group.length)} of ${plural(files.length, 'file')} ${fileAnswer(first).verdict}`;
  });
  const extent = [...shares, ...unknownOutcomesText(files.reduce((sum, file) => sum + file.unknownOutcomes, 0))];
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

function findingsText(file: CheckedFile, { columns, verbose }: CheckLayout): string {
  const { name, ms, result } = file;
  const width = textWidth(columns);
  const summary = verbose ? result.summary : shortSummary(file);
  const figures = figuresText(result.figures ?? []);
  return [
    wrapMessage(`Checked ${printable(name)} in ${showCount(ms)} ms`, width),
    ...hang('  ', printable(summary), width),
    ...hang('  ', printable(verbose ? figures : clipWords(figures, MAX_PARAGRAPH)), width),
    ...(verbose ? everyFinding(result.anomalies, width) : findingsInBrief(file, width)),
    '',
  ].join('\n');
}

/** Empty if the answer repeats the summary: as the cause of an unknown verdict, or for a valid one with remarks. */
function shortSummary({ result, sentence }: CheckedFile): string {
  if (result.valid === 'unknown') return '';
  const isSentenceOfAnswer = result.valid && !sentence && result.extent?.remarks !== undefined;
  return isSentenceOfAnswer ? '' : clipWords(result.summary, MAX_PARAGRAPH);
}

function everyFinding(anomalies: readonly Anomaly[], width: number): readonly string[] {
  return simplestFirst(anomalies).flatMap((anomaly) => [
    '',
    ...hang('  ', printable(headingOf(anomaly)), width),
    ...proofOf(anomaly, width),
  ]);
}

function headingOf(anomaly: Anomaly): string {
  const { message, cast = [], tally } = anomaly;
  if (cast.length > 0) return tally === undefined ? titleOf(anomaly) : `${titleOf(anomaly)}: ${tally}`;
  const key = keyToName(anomaly);
  return key === undefined ? message : `key ${key}: ${message}`;
}

/** The first few kinds of findings, with a proof of the first. */
function findingsInBrief({ result }: CheckedFile, width: number): readonly string[] {
  if (result.valid !== false) return [];
  const groups = groupFindings(result.anomalies);
  const [lead = [], ...others] = groups.slice(0, MAX_GROUPS).map((group, i) => groupLines(group, i === 0, width));
  const rest = [...others.flat(), ...omitted(groups.length - MAX_GROUPS, 'more kind')];
  // A proof in words is long, so it comes last, where it shares the screen with the answer.
  const first = groups[0]?.anomalies[0];
  const leadComesLast = first !== undefined && isInWords(first) && rest.length > 0;
  return leadComesLast ? ['', ...rest, ...lead] : [...lead, ...rest];
}

/** Describes a kind of finding and locates its simplest example. The closing answer describes the first group. */
function groupLines({ label, anomalies }: FindingGroup, isFirst: boolean, width: number): readonly string[] {
  const [simplest] = anomalies;
  if (simplest === undefined) return [];
  const heading = hang('  ', printable(label), width);
  const pointer = pointerTo(simplest);
  if (!isFirst)
    return [
      ...heading,
      ...hang('    ', `${printable(briefOf(simplest))} ${recordsSentence(simplest, MAX_EVENTS) || pointer}`, width),
    ];
  // A proof in words names its own events.
  const pointerLines = isInWords(simplest) ? [] : hang('    ', pointer, width);
  return ['', ...heading, ...pointerLines, ...proofOf(simplest, width, FEW_EDGES)];
}

/** `See key 3, events #12 #15.` Empty if the finding has neither. */
function pointerTo(anomaly: Anomaly): string {
  const { ops } = anomaly;
  const key = keyToName(anomaly);
  const events = ops.slice(-MAX_EVENTS).map((index) => `#${index}`);
  const parts: string[] = [];
  if (key !== undefined) parts.push(`key ${clip(printable(String(key)), 24)}`);
  if (ops.length > 0) parts.push(`events ${ops.length > MAX_EVENTS ? '… ' : ''}${events.join(' ')}`);
  return parts.length === 0 ? '' : `See ${parts.join(', ')}.`;
}

function proofOf(anomaly: Anomaly, width: number, limit?: number): readonly string[] {
  const proof = proofLines(anomaly, width - 4, limit).map((line) => `    ${line}`);
  return [...proof, ...hang('    ', recordsSentence(anomaly, limit === undefined ? Infinity : MAX_EVENTS), width)];
}

function recordsSentence(anomaly: PlacedAnomaly, limit: number): string {
  const records = recordsText(anomaly, limit);
  if (records === '') return '';
  const isJoined = anomaly.records?.[0]?.file !== undefined;
  return `In the ${isJoined ? 'files' : 'file'}, see ${records}.`;
}

function omitted(count: number, noun: string): readonly string[] {
  return count > 0 ? [`  and ${plural(count, noun)} (--verbose)`] : [];
}

/** Whether --explain would have something to draw. */
function canExplain({ result }: CheckedFile): boolean {
  return result.anomalies.some(({ ops }) => ops.length > 0);
}
