import { answerText, textWidth, type Answer } from '../../shared/answer.js';
import { hang, hangCommand, inert, plural, printable, printableLines, showCount, wrap } from '../../shared/text.js';
import type { SummaryOptions } from './summary.js';

interface SearchedRun {
  readonly plan: { readonly seed: number; readonly command: string };
  readonly headline: string;
}

/** The result of a search in virtual time. */
export interface SearchOutcome {
  readonly runs: number;
  readonly states: number;
  readonly operations: number;
  readonly faults: number;
  readonly virtualMs: number;
  readonly seconds: number;
  readonly verdicts: Readonly<Record<string, number>>;
  readonly exercised: Readonly<Record<string, { readonly runs: number; readonly sum: number }>>;
  readonly found: readonly SearchedRun[];
  /** The first few runs that tested too little and that a command can repeat. */
  readonly inconclusive: readonly SearchedRun[];
}

/** The maximum number of runs that are named by their seed. */
export const MAX_NAMED = 3;

/** Summarizes a search. The verdict is included only if nothing failed; otherwise the first failing run prints it. */
export function searchSummaryText(outcome: SearchOutcome, options: SummaryOptions): string {
  const { runs, seconds, verdicts, found, inconclusive } = outcome;
  const width = textWidth(options.columns);
  const counts = Object.entries(verdicts).map(([verdict, count]) => `${showCount(count)} ${verdict}`);
  const paragraphs = [
    ...(options.verbose === true ? coverageOf(outcome) : []),
    `${plural(runs, 'run')} in ${seconds.toFixed(1)} s${runs === 0 ? '' : `: ${counts.join(', ')}`}.`,
  ];
  const named = found.length === 0 ? inconclusive : found.length > 1 ? found : [];
  const lines = [
    ...paragraphs.flatMap((text) => wrap(printable(text), width)),
    ...named
      .slice(0, options.verbose === true ? undefined : MAX_NAMED)
      .flatMap(({ plan, headline }) =>
        printableLines(headline).flatMap((line, i) => hang(i === 0 ? `  seed ${plan.seed}: ` : '    ', line, width)),
      ),
    ...(found.length > 0 ? [] : inconclusive.slice(0, 1)).flatMap(({ plan }) =>
      hangCommand('  to see one: ', printable(plan.command), width),
    ),
  ];
  return `\n${inert(lines.join('\n'))}\n${found.length > 0 ? '' : `\n${answerText(answerOf(outcome), [], options)}`}`;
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
    advice: `To search deeper, use --runs ${Math.min(100_000, 10 * runs)}.`,
  };
}

function coverageOf({ runs, virtualMs, seconds, states, exercised }: SearchOutcome): readonly string[] {
  const counters = Object.entries(exercised);
  const never = counters.flatMap(([name, { sum }]) => (sum === 0 ? [name] : []));
  const rare = counters.flatMap(([name, count]) =>
    count.sum > 0 && count.runs < runs / 100 ? [`${name} ${count.runs}`] : [],
  );
  const speed = Math.round(virtualMs / 1000 / Math.max(seconds, 1e-3));
  return [
    `Ran at ${speed} times real time and saw ${plural(states, 'combination')} of the nodes' roles and progress.`,
    ...(never.length === 0 ? [] : [`Node counters that stayed at 0: ${never.join(', ')}.`]),
    ...(rare.length === 0 ? [] : [`Counters that rose in less than 1 % of the runs: ${rare.join(', ')}.`]),
  ];
}
