import { groupBy } from '../../../src/history/group-by.js';
import type { Paint } from '../../shared/style.js';
import { hang, hangCommand, plural, printable, wrap } from '../../shared/text.js';
import type { ReportedRun } from '../batch.js';
import { findingOf, type CiFinding } from '../ci/finding.js';
import {
  failsWithFindings,
  findingsTitle,
  HOW_TO_SET_ASIDE,
  knownOptions,
  symptomsText,
  type DistinctFinding,
} from '../distinct-findings.js';
import { failureLines } from './failure-lines.js';

const MARGIN = 12;

/** Whether the list of findings says all about a failed run. Searches and the tests of applications have more. */
export function isToldByFindings(run: ReportedRun): boolean {
  return failsWithFindings(run) && run.search === undefined && run.tests === undefined;
}

/**
 * The list of a batch's findings. It has no lines if there are none. A finding that leads in one of `runs` is described
 * in full, by its clearest run.
 */
export function distinctFindingLines(
  findings: readonly DistinctFinding[],
  width: number,
  paint: Paint,
  runs: readonly ReportedRun[] = [],
): readonly string[] {
  if (findings.length === 0) return [];
  const hasNew = findings.some(({ isKnown }) => !isKnown);
  return [
    paint('bold', findingsTitle(findings)),
    ...findings.flatMap((finding) => ['', ...entryLines(finding, runs, width, paint)]),
    ...(hasNew ? ['', ...wrap(HOW_TO_SET_ASIDE, width)] : []),
  ];
}

function entryLines(finding: DistinctFinding, all: readonly ReportedRun[], width: number, paint: Paint): string[] {
  const { name, isKnown, runs, brief, dir } = finding;
  const head = `  ${plural(runs, 'run')} `.padEnd(MARGIN);
  const indent = ' '.repeat(head.length);
  const title = hang(head, printable(isKnown ? `${name} (known)` : name), width);
  const symptoms = hang(indent, printable(symptomsText(finding) ?? ''), width);
  const report = dir === undefined ? [] : [`${indent}${printable(dir)}/report.html`];
  const options = isKnown ? [] : hangCommand(indent, knownOptions(finding), width);
  const described = isKnown ? undefined : descriptionOf(finding, all);
  // Directly below the command that repeats the run, the options would look like a part of it.
  const body =
    described === undefined
      ? [...hang(indent, printable(brief), width), ...symptoms, ...report, ...options]
      : [...failureLines(described, head.length, width), '', ...symptoms, ...options];
  return [...title.map((line) => paint(isKnown ? 'dim' : 'red', line)), ...body];
}

/** The clearest run of a finding, with a note on each entry that shows it. Undefined if another finding leads there. */
function descriptionOf({ name, dir }: DistinctFinding, runs: readonly ReportedRun[]): CiFinding | undefined {
  const clearest = runs.find((run) => isToldByFindings(run) && run.dir === dir && run.findings?.[0]?.name === name);
  if (clearest === undefined) return undefined;
  const ofEntries = runs.filter(({ entry, expected }) => entry !== undefined && expected === 'valid');
  const shares = [...groupBy(ofEntries, ({ entry }) => entry).values()].flatMap((same) => shareText(name, same) ?? []);
  const { since: _inShares, ...run } = clearest;
  const described = findingOf(run, {});
  const seen = shares.length === 0 ? [] : [['seen', shares.join('\n')] as const];
  return { ...described, notes: [...described.notes, ...seen] };
}

/** How many runs of one entry show the finding, and since when the entry fails. Undefined if none does. */
function shareText(name: string, runs: readonly ReportedRun[]): string | undefined {
  const showing = runs.filter(({ findings = [] }) => findings.some((finding) => finding.name === name));
  const [first] = showing;
  if (first === undefined) return undefined;
  const since = first.since === undefined ? '' : `; ${first.since}`;
  const share = runs.length === 1 ? '1 run' : `${showing.length} of ${runs.length} runs`;
  return printable(`in ${share} of "${first.entry}"${since}`);
}
