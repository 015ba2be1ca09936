import { basename, relative, resolve } from 'node:path';
import { runnable, runnableCommand } from '../../shared/invocation.js';
import { isInside } from '../../shared/paths.js';
import { clip, plural, printable, printableLines } from '../../shared/text.js';
import { failureShareWords, shareWords } from '../../store/flaky.js';
import { flakinessOf, type ReportedBatch, type ReportedRun } from '../batch.js';
import { fixedText, groupText, hasGroupNotes } from '../search-notes.js';

/** The description of a run that the console and all CI services share. It contains only printable characters. */
export interface CiFinding {
  readonly sentence: string;
  /** The lines after the sentence, usually the end of a node's log. */
  readonly quote: readonly string[];
  readonly notes: readonly (readonly [label: string, text: string])[];
  /** The report, or else the folder with the logs. If there is an artifact, the path is the one inside it. */
  readonly place: { readonly label: string; readonly path: string; readonly artifact?: string } | undefined;
  readonly command: string;
}

/** The properties of a batch that a finding needs. */
export type Surroundings = Partial<Pick<ReportedBatch, 'root' | 'artifact' | 'flaky' | 'revision'>>;

/** Where the reader finds the folder of a run: in the artifact, if that has it, or else where the run was stored. */
interface Location {
  /** The folder as the runner knows it, and as the reader does. */
  readonly dir: string;
  readonly folder: string;
  /** Set if the folder is in an artifact, which holds the results folder `root`. */
  readonly packed?: { readonly artifact: string; readonly root: string };
}

type Note = readonly [label: string, text: string | undefined];

/** The maximum length of a sentence or quoted line, and of a whole quote. */
const MAX_LINE = 600;
const MAX_QUOTE = 3000;
const MAX_NAMES = 50;

/** The break before a further sentence. That is not code, as a line that is indented more deeply would be. */
const BREAK_BETWEEN_SENTENCES = /(?<=\.)\n {2}(?=\S)/g;
const TIME_OF_DAY = /\d\d:\d\d:\d\d[.\d]*/g;
/** A word that begins with a slash, also after a quote or a parenthesis. */
const ABSOLUTE_PATH = /(?<![^\s'"(])\/\S+/g;

export function findingOf(reported: ReportedRun, batch: Surroundings): CiFinding {
  const run = { ...reported, ...reported.named };
  const location = locationOf(run, batch);
  const linesOf = (text: string) => printableLines(location === undefined ? text : relocate(text, location));
  const [first = '', ...quote] = linesOf(run.headline.trim());
  const notes = notesOf(run, batch, location).flatMap(([label, text]) => {
    if (!text) return [];
    const room = label === 'proof' ? MAX_QUOTE : MAX_LINE;
    return [[label, clip(linesOf(text).join('\n'), room)] as const];
  });
  return {
    sentence: missedExpectation(run) + clip(first, MAX_LINE),
    quote: shortQuote(quote, MAX_QUOTE),
    notes,
    place: location && placeOf(run, location),
    command: commandText(run),
  };
}

/** Undefined if nothing was stored. */
export function locationOf(
  { dir }: { readonly dir?: string | undefined },
  { root = '.', artifact }: Surroundings,
): Location | undefined {
  if (dir === undefined) return undefined;
  if (artifact === undefined || !isInside(root, dir)) return { dir, folder: dir };
  return { dir, folder: relative(root, dir), packed: { artifact, root } };
}

/** All notes that a run can have, in order. Those that do not apply have no text. */
function notesOf(run: ReportedRun, { flaky = [], revision }: Surroundings, location?: Location): readonly Note[] {
  const { search } = run;
  const packed = location?.packed;
  const flakiness = flakinessOf(run, { flaky });
  const mustUnpack = packed !== undefined && run.command.startsWith('faultline replay ');
  return [
    ['tested', run.tested],
    ['found', run.found],
    ['proof', run.proof],
    ['cause', run.cause],
    ['next', run.advice && runnable(run.advice).replace(BREAK_BETWEEN_SENTENCES, ' ')],
    ...groupNotes(run, packed),
    ['earlier', search && fixedText(search, revision)],
    ['missing', search?.groups[0] && search.lost],
    ['history', run.since],
    ['so far', flakiness && `${failureShareWords(flakiness)} at this revision`],
    ['note', mustUnpack ? `To repeat it, first unpack the artifact into ${packed.root}.` : undefined],
  ];
}

/** A note for each group of failures of a search. The first group's run is the one that the finding links to. */
function groupNotes({ search }: ReportedRun, packed: Location['packed']): readonly Note[] {
  if (search === undefined || !hasGroupNotes(search)) return [];
  return search.groups.map((group, index) => {
    const label = `group ${index + 1}`;
    const stored = group.kept[0]?.dir;
    if (index === 0 || stored === undefined) return [label, groupText(group)];
    return [label, `${groupText(group)} See ${packed ? relative(packed.root, stored) : stored}`];
  });
}

/** The start of the sentence for a run that should have found a bug. Empty for any other. */
function missedExpectation({ verdict, expected, outcome }: ReportedRun): string {
  const isMissed = expected !== 'valid' && verdict !== expected && outcome === 'failed';
  return isMissed ? `Expected ${expected}, but was ${verdict}: ` : '';
}

function placeOf({ logsOnly }: ReportedRun, { folder, packed }: Location): CiFinding['place'] {
  return {
    label: logsOnly === true ? 'logs' : 'report',
    path: printable(logsOnly === true ? folder : `${folder}/report.html`),
    ...(packed && { artifact: printable(packed.artifact) }),
  };
}

/** The findings of several runs. A quote that they share is shown once, and later findings refer to it. */
export function findingsOf(
  runs: readonly ReportedRun[],
  batch: Surroundings,
): readonly (readonly [ReportedRun, CiFinding])[] {
  const firstWith = new Map<string, string>();
  return runs.map((run) => {
    const finding = findingOf(run, batch);
    // Paths in a stack trace may lead through the run's own folder, and each shard's log has its own times.
    const key = finding.quote
      .join('\n')
      .replaceAll(basename(run.dir ?? ''), '')
      .replace(TIME_OF_DAY, '');
    const first = firstWith.get(key);
    if (first === undefined && key !== '') firstWith.set(key, printable(run.name));
    if (first === undefined) return [run, finding];
    return [run, { ...finding, sentence: `${finding.sentence} (same as for "${first}" above)`, quote: [] }];
  });
}

/** Replaces the runner's path of a run with one that the reader has. `collect` may have moved the run since. */
function relocate(text: string, { dir, folder }: Location): string {
  const name = `/${basename(dir)}/`;
  return text.replaceAll(` ${resolve(dir)}/`, ` ${name}`).replace(ABSOLUTE_PATH, (path) => {
    const at = path.indexOf(name);
    return at < 0 ? path : `${folder}/${path.slice(at + name.length)}`;
  });
}

/** Drops lines from the middle until about `room` characters remain, because the error may be at either end. */
function shortQuote(quote: readonly string[], room: number): readonly string[] {
  const lines = quote.map((line) => clip(line, MAX_LINE));
  if (lines.join('\n').length <= room) return lines;
  return [...fitting(lines, room / 2), '    …', ...fitting(lines.toReversed(), room / 2).toReversed()];
}

/** The first texts that fit into `room` characters, with a line break after each. */
export function fitting(texts: readonly string[], room: number): readonly string[] {
  let used = 0;
  return texts.filter((text) => {
    used += text.length + 1;
    return used <= room;
  });
}

/** A finding as plain text. Only the quote is shortened to fit `room`, so the place and the command always remain. */
export function findingText({ sentence, quote, notes, place, command }: CiFinding, room = Infinity): string {
  const within = place?.artifact === undefined ? '' : ` in the artifact ${place.artifact}`;
  const rest = [
    ...notes.map(([label, text]) => `${label}: ${text}`),
    ...(place === undefined ? [] : [`${place.label}: ${place.path}${within}`]),
    `repeat: ${command}`,
  ].join('\n');
  return [sentence, ...shortQuote(quote, Math.max(0, room - sentence.length - rest.length)), rest].join('\n');
}

/** The verdict, and how it compares with the expected one if that is not `valid`. */
export function verdictText({
  verdict,
  expected,
  outcome,
  besidesKnown,
}: Pick<ReportedRun, 'verdict' | 'expected' | 'outcome' | 'besidesKnown'>): string {
  if (besidesKnown !== undefined) return `${verdict}, known${besidesKnown === 'valid' ? '' : ', the rest undecided'}`;
  if (expected === 'valid') return verdict;
  if (verdict !== expected) return `${verdict}, not ${expected}`;
  return outcome === 'failed' ? `${verdict}, another finding` : `${verdict}, as expected`;
}

/** The verdict in a table of runs. If its entry had others at this revision, it says how often it had this one. */
export function verdictWithShare(run: ReportedRun, batch: Pick<ReportedBatch, 'flaky'>): string {
  const flakiness = run.besidesKnown === undefined ? flakinessOf(run, batch) : undefined;
  const share = flakiness && shareWords(flakiness, run.verdict);
  return share === undefined ? verdictText(run) : `${verdictText(run)} ${share}`;
}

/** The command of a run or a batch, ready to be copied. */
export function commandText({ command }: { readonly command: string }): string {
  return printable(runnableCommand(command));
}

/** Names the runs that were not started; undefined if there are none. */
export function leftOutText({ leftOut, leftOutWhy }: ReportedBatch): string | undefined {
  return leftOut.length === 0 ? undefined : printable(`Left out because ${leftOutWhy}: ${nameList(leftOut)}.`);
}

/** Names separated by commas; a long list ends with the number of the others. */
export function nameList(names: readonly string[]): string {
  const more = names.length > MAX_NAMES ? ` and ${plural(names.length - MAX_NAMES, 'other')}` : '';
  return names.slice(0, MAX_NAMES).join(', ') + more;
}
