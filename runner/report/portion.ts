/** Says what --part and --budget have left of a run, and what the parts of a batch have left together. */
import { groupBy } from '../../src/history/group-by.js';
import { defined } from '../shared/defined.js';
import { andList, formatDuration } from '../shared/text.js';
import type { Portion } from '../store/portion.js';
import type { PlayedRounds, Untested } from '../store/rounds.js';
import type { ReportedBatch, ReportedRun } from './batch.js';
import { untestedText } from './rounds.js';

const MOST_NAMES = 6;

/** The sentences for the verdict of one run. */
export function portionText({ part, spentBudgetMs, unfinished }: Portion): string {
  const sentences = [
    part && `This is part ${part.part} of ${part.of}, so it leaves some faults to the other parts.`,
    spentBudgetMs === undefined ? undefined : budgetText(spentBudgetMs, unfinished),
  ];
  return sentences.filter(Boolean).join(' ');
}

function budgetText(budgetMs: number, unfinished: readonly string[]): string {
  const budget = `The budget of ${formatDuration(budgetMs)}`;
  if (unfinished.length === 0) return `${budget} ended the load.`;
  return `${budget} left no time for ${andList(unfinished, MOST_NAMES)}.`;
}

/** For each entry that was divided into parts, says what none of its valid runs has tested. A failure matters more. */
export function sharedGapLines({ name, runs, shard }: ReportedBatch): readonly string[] {
  return [...groupBy(runs, ({ entry = name }) => entry)].flatMap(([entry, ofEntry]) => {
    if (ofEntry.some(({ outcome }) => outcome === 'failed')) return [];
    const passed = ofEntry.filter(({ outcome }) => outcome === 'passed');
    const text = sharedGapsText(passed, shard !== undefined);
    return text === undefined ? [] : `${entry}, all parts together: ${text}`;
  });
}

function sharedGapsText(runs: readonly ReportedRun[], isShard: boolean): string | undefined {
  if (runs.every(({ portion }) => portion?.part === undefined)) return undefined;
  const [first, ...others] = runs.flatMap(({ portion }) => portion?.untested ?? []);
  if (first === undefined) return undefined;
  const untested = others.reduce(commonGaps, first);
  const owed = new Set(runs.flatMap(({ portion }) => portion?.unfinished ?? []));
  const unfinished = untested.sequences.filter((name) => owed.has(name));
  const sentences = [
    // The other shards may have tested the rest, which only `collect` can tell.
    isShard ? undefined : untestedText({ untested } as PlayedRounds, true),
    unfinished.length === 0 ? undefined : `Owed, but not completed: ${andList(unfinished)}.`,
  ];
  return sentences.filter(Boolean).join(' ') || undefined;
}

/** What neither of two runs has tested. */
function commonGaps(a: Untested, b: Untested): Untested {
  const { longestPauseMs, leaseMs, longestLag, neededLag, membership, compactFailure, ...rest } = a;
  const sequences = a.sequences.filter((name) => b.sequences.includes(name));
  const misses = [...(a.missed ?? []), ...(b.missed ?? [])];
  const isLagShort = longestLag !== undefined && b.longestLag !== undefined;
  return {
    ...rest,
    sequences,
    missed: sequences.flatMap((name) => misses.find(({ sequence }) => sequence === name) ?? []),
    ...defined({
      longestPauseMs: greater(longestPauseMs, b.longestPauseMs),
      leaseMs: greater(leaseMs, b.leaseMs),
      longestLag: isLagShort ? greater(longestLag, b.longestLag) : undefined,
      neededLag: isLagShort ? neededLag : undefined,
      membership: membership && b.membership,
      compactFailure: compactFailure ?? b.compactFailure,
    }),
  };
}

function greater(a: number | undefined, b: number | undefined): number | undefined {
  return a === undefined || b === undefined ? (a ?? b) : Math.max(a, b);
}
