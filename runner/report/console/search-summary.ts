import { answerText, textWidth, type Answer } from '../../shared/answer.js';
import { hang, hangCommand, inert, plural, printable, printableLines, showCount, wrap } from '../../shared/text.js';
import { MAX_SEARCH_RUNS, type Tally } from '../../store/searches.js';
import { fixedText, groupText, hasGroupNotes } from '../search-notes.js';
import type { SummaryOptions } from './summary.js';

interface SearchedRun {
  readonly plan: { readonly seed: number; readonly command: string };
  readonly headline: string;
}

/** The result of a search in virtual time. */
export interface SearchOutcome {
  readonly runs: number;
  /** Unknown if other processes did the runs. */
  readonly states: number | undefined;
  readonly operations: number;
  readonly faults: number;
  readonly virtualMs: number;
  readonly seconds: number;
  readonly verdicts: Readonly<Record<string, number>>;
  readonly exercised: Readonly<Record<string, { readonly runs: number; readonly sum: number }>>;
  readonly found: readonly { readonly seed: number; readonly headline: string }[];
  /** False if the search has not passed, even if none of its runs failed. */
  readonly isClear?: boolean;
  /** The first few runs that tested too little and that a command can repeat. */
  readonly inconclusive: readonly SearchedRun[];
}

/** The maximum number of runs that are named by their seed. */
export const MAX_NAMED = 3;

/** Summarizes a search. The verdict is included only if nothing failed; otherwise the first failing run prints it. */
export function searchSummaryText(outcome: SearchOutcome, options: SummaryOptions): string {
  const { runs, seconds, verdicts, found, inconclusive, isClear = found.length === 0 } = outcome;
  const width = textWidth(options.columns);
  const counts = Object.entries(verdicts).map(([verdict, count]) => `${showCount(count)} ${verdict}`);
  const paragraphs = [
    ...(options.verbose === true ? coverageOf(outcome) : []),
    `${plural(runs, 'run')} in ${seconds.toFixed(1)} s${runs === 0 ? '' : `: ${counts.join(', ')}`}.`,
  ];
  const weak = inconclusive.map(({ plan, headline }) => ({ seed: plan.seed, headline }));
  // A single failure is printed in full, so it needs no line here.
  const failures = found.length > 1 ? found : [];
  const named = isClear ? weak : failures;
  const lines = [
    ...paragraphs.flatMap((text) => wrap(printable(text), width)),
    ...named
      .slice(0, options.verbose === true ? undefined : MAX_NAMED)
      .flatMap(({ seed, headline }) =>
        printableLines(headline).flatMap((line, i) => hang(i === 0 ? `  seed ${seed}: ` : '    ', line, width)),
      ),
    ...(isClear ? inconclusive.slice(0, 1) : []).flatMap(({ plan }) =>
      hangCommand('  to see one: ', printable(plan.command), width),
    ),
  ];
  const answer = { ...answerOf(outcome), tested: options.tested };
  return `\n${inert(lines.join('\n'))}\n${isClear ? `\n${answerText(answer, [], options)}` : ''}`;
}

/** The groups of a search with the folder of each one's first run, and the earlier failures that have gone. */
export function searchNotesText(tally: Tally, revision: string | undefined, { columns }: SummaryOptions): string {
  const width = textWidth(columns);
  const groups = (hasGroupNotes(tally) ? tally.groups : []).flatMap((group) => [
    ...wrap(printable(groupText(group)), width),
    `  ${printable(group.kept[0]?.dir ?? '')}`,
  ]);
  const lines = [...groups, ...wrap(printable(fixedText(tally, revision) ?? ''), width)].filter((line) => line !== '');
  return lines.length === 0 ? '' : `\n${inert(lines.join('\n'))}\n`;
}

function answerOf({
  runs,
  verdicts: { valid = 0, unknown = 0 },
  operations,
  faults,
  virtualMs,
}: SearchOutcome): Answer {
  const minutes = `${(virtualMs / 60_000).toFixed(1)} simulated minutes`;
  const extent = [plural(operations, 'operation'), plural(faults, 'fault'), minutes];
  if (runs === 0)
    return { verdict: 'unknown', sentence: 'No run was finished.', extent, advice: 'If you set --budget, raise it.' };
  if (valid === 0) {
    const advice = 'Run longer (--time), or with fewer kinds of fault at once (--nemesis).';
    return { verdict: 'unknown', sentence: 'No run tested enough to count as a pass.', extent, advice };
  }
  const sentence = `No violation in ${plural(valid, 'simulated run')}.`;
  const rest =
    unknown === 0 ? '' : ` ${plural(unknown, 'more run')} tested too little to count, as is usual in a search.`;
  return {
    verdict: 'valid',
    sentence: sentence + rest,
    extent,
    advice: `To search deeper, use --runs ${Math.min(MAX_SEARCH_RUNS, 10 * runs)}.`,
  };
}

function coverageOf({ runs, virtualMs, seconds, states, exercised }: SearchOutcome): readonly string[] {
  const counters = Object.entries(exercised);
  const never = counters.flatMap(([name, { sum }]) => (sum === 0 ? [name] : []));
  const rare = counters.flatMap(([name, count]) =>
    count.sum > 0 && count.runs < runs / 100 ? [`${name} ${count.runs}`] : [],
  );
  const variety =
    states === undefined ? '' : ` and saw ${plural(states, 'combination')} of the nodes' roles and progress`;
  const speed = Math.round(virtualMs / 1000 / Math.max(seconds, 1e-3));
  return [
    `Ran at ${speed} times real time${variety}.`,
    ...(never.length === 0 ? [] : [`Node counters that stayed at 0: ${never.join(', ')}.`]),
    ...(rare.length === 0 ? [] : [`Counters that rose in less than 1 % of the runs: ${rare.join(', ')}.`]),
  ];
}
