/** The distinct findings of several runs, for the console, the summary of a CI job and the results browser. */
import { groupBy } from '../../src/history/group-by.js';
import { guess } from '../shared/suggest.js';
import { andList, plural, printable, shellWord } from '../shared/text.js';
import type { RunFinding } from '../store/run-findings.js';
import type { Tally } from '../store/searches.js';
import type { ReportedBatch, ReportedRun } from './batch.js';

export const HOW_TO_SET_ASIDE = 'To let runs go on past a finding, add its --known options to the command.';

/** A stored run, or several `runs` of a search that were not stored. */
export interface RunWithFindings {
  readonly dir?: string | undefined;
  readonly findings?: readonly RunFinding[] | undefined;
  readonly runs?: number;
}

export interface DistinctFinding {
  readonly name: string;
  readonly isKnown: boolean;
  /** The number of runs that show it. */
  readonly runs: number;
  /** The folder of its clearest run, and what happened there. */
  readonly dir: string | undefined;
  readonly brief: string;
  /** The findings that came with it and lead in no run, so that they have no entry of their own. */
  readonly symptoms: readonly { readonly name: string; readonly runs: number }[];
}

/** A finding in one run. */
interface Occurrence extends RunFinding {
  readonly dir: string | undefined;
  readonly runs: number;
  readonly isHeadline: boolean;
  readonly findingsInRun: number;
}

/** New findings come before known ones, and frequent ones before rare ones. */
export function distinctFindings(stored: readonly RunWithFindings[]): readonly DistinctFinding[] {
  const all = stored.flatMap(({ dir, findings = [], runs = 1 }) =>
    findings.map((finding, i) => ({ ...finding, dir, runs, isHeadline: i === 0, findingsInRun: findings.length })),
  );
  // One entry of a suite may know a finding that is new in another.
  const byKnown = groupBy(all, ({ knownAs }) => knownAs !== undefined);
  return [false, true].flatMap((isKnown) => entriesOf(byKnown.get(isKnown) ?? [], isKnown));
}

function entriesOf(all: readonly Occurrence[], isKnown: boolean): readonly DistinctFinding[] {
  const leading = new Set(all.filter(({ beside }) => beside === undefined).map(({ name }) => name));
  const byEntry = groupBy(all, ({ name, beside = name }) => (leading.has(name) ? name : beside));
  const entries = [...byEntry].map(([name, ofEntry]) => {
    const byName = groupBy(ofEntry, (each) => each.name);
    const own = byName.get(name) ?? ofEntry;
    const { dir, brief } = own.reduce((best, next) => (clearestFirst(next, best) < 0 ? next : best));
    const counts = [...byName].map(([other, same]) => ({ name: other, runs: runsIn(same) }));
    return { name, isKnown, runs: runsIn(own), dir, brief, symptoms: counts.filter((other) => other.name !== name) };
  });
  return entries.sort((a, b) => b.runs - a.runs || a.name.localeCompare(b.name));
}

function runsIn(occurrences: readonly Occurrence[]): number {
  return occurrences.reduce((sum, { runs }) => sum + runs, 0);
}

/** A report explains only its headline. The less else happened in the run, the easier it is to read. */
function clearestFirst(a: Occurrence, b: Occurrence): number {
  return (
    Number(a.dir === undefined) - Number(b.dir === undefined) ||
    Number(b.isHeadline) - Number(a.isHeadline) ||
    a.findingsInRun - b.findingsInRun ||
    a.faults - b.faults
  );
}

/** The stored runs of a batch, without those that are meant to find a bug. */
export function storedRunsOf({ runs }: Pick<ReportedBatch, 'runs'>): readonly RunWithFindings[] {
  return runs
    .filter(({ expected }) => expected === 'valid')
    .flatMap((run) => (run.search === undefined ? [run, ...(run.further ?? [])] : storedRunsOfSearch(run.search)));
}

/** Whether the findings of a batch account for the failure of this run. */
export function failsWithFindings({ outcome, expected, findings = [] }: ReportedRun): boolean {
  return outcome === 'failed' && expected === 'valid' && findings.length > 0;
}

function storedRunsOfSearch({ groups }: Tally): readonly RunWithFindings[] {
  return groups.flatMap(({ failures, kept, anomaly }) => {
    const unstored = failures - kept.filter(({ chunk }) => chunk >= 0).length;
    // The runs that were not stored count only for the finding that their group shares.
    const shared = kept[0]?.findings?.find(({ kind }) => kind === anomaly);
    return [...kept, { findings: shared && [shared], runs: unstored }];
  });
}

/** "3 distinct findings, 1 of them known" */
export function findingsTitle(findings: readonly Pick<DistinctFinding, 'isKnown'>[]): string {
  const known = findings.filter(({ isKnown }) => isKnown).length;
  if (known === findings.length) return `${plural(known, 'known finding')}, and no new one`;
  return plural(findings.length, 'distinct finding') + (known === 0 ? '' : `, ${known} of them known`);
}

/** "Seen with lost update (2 runs) and write skew (1 run)." */
export function symptomsText({ symptoms }: DistinctFinding): string | undefined {
  const each = symptoms.map(({ name, runs }) => `${name} (${plural(runs, 'run')})`);
  return each.length === 0 ? undefined : `Seen with ${andList(each, each.length)}.`;
}

/** The options that set a finding and its symptoms aside. */
export function knownOptions(finding: DistinctFinding): string {
  return [finding, ...finding.symptoms].map(({ name }) => `--known ${shellWord(printable(name))}`).join(' ');
}

/** A sentence for each value of --known that named no finding of these runs. */
export function unmatchedNotes(batch: Pick<ReportedBatch, 'runs'>): readonly string[] {
  const judged = batch.runs.filter(({ verdict }) => verdict !== 'crashed' && verdict !== 'interrupted');
  const known = judged.flatMap((run) => run.known ?? []);
  const all = storedRunsOf(batch).flatMap(({ findings = [] }) => findings);
  const matched = new Set(all.flatMap(({ knownAs = [] }) => knownAs));
  const newNames = [...new Set(all.filter(({ knownAs }) => knownAs === undefined).map(({ name }) => name))];
  return [...new Set(known)]
    .filter((name) => !matched.has(name))
    .map((name) => printable(`--known ${shellWord(name)} matched no finding.${hintFor(name, newNames)}`));
}

function hintFor(name: string, newNames: readonly string[]): string {
  if (/^[\w -]+(,[\w -]+)+$/.test(name)) return ' To name several findings, repeat the option.';
  return guess(name, newNames) || ' Either it is misspelled, or the finding did not occur.';
}
