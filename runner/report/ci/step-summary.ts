import { basename } from 'node:path';
import { failureShareWords } from '../../store/flaky.js';
import type { ReportedBatch, ReportedRun } from '../batch.js';
import { countsOf, historyLines, notPassed, testedIn } from '../console/batch-summary.js';
import {
  distinctFindings,
  findingsTitle,
  HOW_TO_SET_ASIDE,
  knownOptions,
  storedRunsOf,
  symptomsText,
  unmatchedNotes,
  type DistinctFinding,
} from '../distinct-findings.js';
import { code, fenced, inline } from '../markdown.js';
import { unplayedText } from '../unplayed-faults.js';
import { clip, plural, printableLines, showCount, showMs } from '../../shared/text.js';
import { casesOf, testTallies } from './app-tests.js';
import {
  commandText,
  findingsOf,
  fitting,
  leftOutText,
  locationOf,
  verdictText,
  verdictWithShare,
  type CiFinding,
} from './finding.js';

const MARKS: Readonly<Record<ReportedRun['outcome'], string>> = {
  passed: '✅',
  failed: '❌',
  unknown: '❔',
  crashed: '💥',
  interrupted: '⏹',
};

/**
 * Characters for the findings, the table and each of the shorter lists. GitHub drops a summary of more than 1 MiB;
 * these stay below that even at three bytes a character.
 */
const ROOM = { findings: 155_000, table: 80_000, list: 15_000 };

/** The Markdown for the page of a workflow run (GITHUB_STEP_SUMMARY): what is wrong first, then all runs. */
export function stepSummary(batch: ReportedBatch): string {
  const { name, shard, runs, revision, artifact, problems = [] } = batch;
  const leftOut = leftOutText(batch);
  const incomplete = problems.map((problem) => `❌ **${inline(problem.name)}**: ${prose(problem.message)}\n`);
  const findings = findingsOf(notPassed(runs.flatMap(casesOf)), batch).map(([run, found]) => finding(run, found));
  const tests = testTallies(runs).map(({ outcome, text }) => `- ${MARKS[outcome]} ${inline(text)}`);
  const subjects = testedIn(batch).map((text) => `Tested: ${inline(text)}.\n`);
  const history = historyLines(batch).map((line) => `- ✅ ${inline(line)}`);
  const flaky = batch.flaky.map((entry) => `- **${inline(entry.entry)}**: ${inline(failureShareWords(entry))}`);
  const rows = runs.map((run) => row(run, batch));
  const commands = (batch.shards ?? [batch]).map((part) => fenced(commandText(part), 'sh'));
  const serve = code(commandText({ command: 'faultline serve --results FOLDER' }));
  const browse = `To filter and compare the runs, unpack it and run ${serve}.`;
  const unplayed = unplayedText(runs);
  const facts = [
    ...(revision === undefined ? [] : [`Revision ${code(revision)}.`]),
    `Took ${showMs(batch.durationMs)}.`,
    ...(artifact === undefined ? [] : [`Reports and logs are in the artifact ${code(artifact)}.`, browse]),
  ];
  return [
    `## ${inline(name)}${shard === undefined ? '' : `, shard ${shard}`}: ${countsOf(batch)}\n`,
    ...section([], pageLines(batch)),
    ...section([], subjects),
    ...section([], incomplete),
    ...(leftOut === undefined ? [] : [`⚠️ ${clip(inline(leftOut), ROOM.list)}\n`]),
    ...section([], tests),
    ...distinctSection(batch),
    ...section([], findings, ROOM.findings),
    ...section(['### History\n'], history),
    ...section(['### Different verdicts at the same revision\n'], flaky),
    ...section(['### All runs\n', '| | entry | verdict | seed | took |', '|---|---|---|---:|---:|'], rows, ROOM.table),
    ...(unplayed === undefined ? [] : [`Not tested: ${unplayed}.\n`]),
    `${facts.join(' ')}\n`,
    ...section(['To repeat all runs:\n'], commands),
    '',
  ].join('\n');
}

function pageLines({ page, artifact }: ReportedBatch): readonly string[] {
  if (page === undefined) return [];
  const place = artifact === undefined ? code(page) : `${code(basename(page))} in the artifact ${code(artifact)}`;
  return [`For the findings, trends and runs on one page, open ${place}.\n`];
}

/** The summary of a command that failed before its first run. */
export function failureSummary(title: string, message: string): string {
  return `## ❌ ${inline(title)}\n\n${fenced(clip(message, ROOM.list))}\n`;
}

/** Returns the heading and as many items as fit, or nothing if there are no items. */
function section(head: readonly string[], items: readonly string[], room = ROOM.list): readonly string[] {
  if (items.length === 0) return [];
  const shown = fitting(items, room);
  const more = items.length - shown.length;
  return [...head, ...shown, more === 0 ? '' : `\nAnd ${showCount(more)} more: see the end of the job's log.\n`];
}

function distinctSection(batch: ReportedBatch): readonly string[] {
  const findings = distinctFindings(storedRunsOf(batch));
  const how = findings.every(({ isKnown }) => isKnown) ? [] : [`${inline(HOW_TO_SET_ASIDE)}\n`];
  const head = findings.length === 0 ? [] : [`### ${findingsTitle(findings)}\n`, ...how];
  const unmatched = unmatchedNotes(batch).map((note) => `- ⚠️ ${inline(note)}`);
  return section(head, [...findings.map((each) => distinctItem(each, batch)), ...unmatched]);
}

function distinctItem(distinct: DistinctFinding, batch: ReportedBatch): string {
  const { name, isKnown, runs, brief } = distinct;
  const symptoms = symptomsText(distinct);
  const location = locationOf(distinct, batch);
  return [
    `- **${inline(name)}**${isKnown ? ' (known)' : ''} in ${plural(runs, 'run')}: ${inline(brief)}`,
    ...(symptoms === undefined ? [] : [inline(symptoms)]),
    ...(location === undefined ? [] : [`Clearest run: ${code(`${location.folder}/report.html`)}`]),
    ...(isKnown ? [] : [code(knownOptions(distinct))]),
  ].join('\n  - ');
}

function row(run: ReportedRun, batch: ReportedBatch): string {
  const { outcome, name, seed, durationMs } = run;
  return `| ${MARKS[outcome]} | ${inline(name)} | ${verdictWithShare(run, batch)} | ${seed} | ${showMs(durationMs)} |`;
}

function finding(run: ReportedRun, { sentence, quote, notes, place, command }: CiFinding): string {
  const within = place?.artifact === undefined ? '' : ` in the artifact ${code(place.artifact)}`;
  return [
    `### ${MARKS[run.outcome]} ${inline(run.name)}\n`,
    `**${verdictText(run)}**: ${prose([sentence, ...quote].join('\n'))}\n`,
    // The lines of a proof are aligned, so all of them go into the block.
    ...notes.map(
      ([label, text]) => `- **${label}**: ${prose(label === 'proof' ? `\n${text}` : text).replaceAll('\n', '\n  ')}`,
    ),
    ...(place === undefined ? [] : [`- **${place.label}**: ${code(place.path)}${within}`]),
    '',
    fenced(command, 'sh'),
  ].join('\n');
}

/** The first line as text, and any others as a code block. */
function prose(text: string): string {
  const [first = '', ...quote] = printableLines(text);
  const isIndented = quote.every((line) => line === '' || line.startsWith('    '));
  const block = fenced(quote.map((line) => line.slice(isIndented ? 4 : 0)).join('\n'));
  return inline(first) + (quote.length === 0 ? '' : `\n\n${block.trimEnd()}`);
}
