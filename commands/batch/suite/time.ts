/** How long the runs of a suite take, in words. A plan tells only the length of its load. */
import { formatDuration, plural, showCount } from '../../../runner/shared/text.js';
import { assumedElectionMs, expectedLoadMs, roundsMs } from '../../../runner/store/round-length.js';
import type { StoredPlan } from '../../../runner/store/schema.js';
import { isOpenEnded, loadLimitMs } from '../../../runner/store/timing.js';
import { isSearchItem, type BatchItem } from '../batch-item.js';
import { isSimulated, parallelOf } from '../parallel/isolation.js';

const MINUTE_MS = 60_000;

/** What one run on real nodes adds to the total. Runs in parallel share their time. */
interface Share {
  readonly usualMs: number;
  readonly mostMs: number;
  readonly isOpen: boolean;
  readonly isApplication: boolean;
}

/** The sentences about the total time. `budgetMs` is the value of `--budget`. */
export function timeSentences(items: readonly BatchItem[], budgetMs: number | undefined): readonly string[] {
  const real = items.filter(({ options }) => !isSimulated(options));
  const simulated = items.filter(({ options }) => isSimulated(options));
  const budget = budgetMs === undefined ? [] : [`With --budget, no run starts after ${formatDuration(budgetMs)}.`];
  return [...realSentences(real), ...simulationSentences(simulated), ...budget];
}

function realSentences(items: readonly BatchItem[]): readonly string[] {
  if (items.length === 0) return [];
  const shares = items.map((item) => shareOf(item, items.length));
  const total = (key: 'usualMs' | 'mostMs'): string => rounded(shares.reduce((sum, share) => sum + share[key], 0));
  const hasApplication = shares.some(({ isApplication }) => isApplication);
  const more = hasApplication ? 'Starting, stepping through calls and checking' : 'Starting and checking';
  const usual = `About ${total('usualMs')} of load for ${plural(items.length, 'run')} on real nodes.`;
  const open = shares.filter(({ isOpen }) => isOpen).length;
  const doubt =
    `${showCount(open)} of them ${open === 1 ? 'has' : 'have'} no fixed length. ` +
    'A violation can end such a run early, and slow failovers or restarts prolong it, ' +
    `so the total load can reach ${total('mostMs')}.`;
  return [`${usual} ${more} each run takes extra time.`, ...(open === 0 ? [] : [doubt])];
}

function shareOf({ planned, options }: BatchItem, count: number): Share {
  const plan = planned(0);
  const atOnce = Math.min(parallelOf(options), count);
  return {
    usualMs: usualMsOf(plan) / atOnce,
    mostMs: loadLimitMs(plan) / atOnce,
    isOpen: isOpenEnded(plan) || plan.playsOnce === true,
    isApplication: plan.app !== undefined,
  };
}

function usualMsOf(plan: StoredPlan): number {
  if (plan.playsOnce !== true) return isOpenEnded(plan) ? expectedLoadMs(plan) : plan.timeMs;
  const { calmMs = 0, rounds = [], timeMs } = plan;
  return Math.min(timeMs, calmMs + roundsMs(rounds, assumedElectionMs(plan)));
}

/** A simulation is as fast as the processors, so only the budgets of its searches say something. */
function simulationSentences(items: readonly BatchItem[]): readonly string[] {
  if (items.length === 0) return [];
  const runs = plural(
    items.reduce((sum, item) => sum + runsOf(item), 0),
    'simulated run',
  );
  const budgets = items.filter(isSearchItem).map(({ options }) => options.budget ?? Infinity);
  const budgetMs = budgets.reduce((sum, each) => sum + each, 0);
  const isBounded = budgetMs > 0 && budgetMs < Infinity;
  const bound = isBounded ? `, but the searches stop after ${rounded(budgetMs)} in all` : '';
  return [`The time for ${runs} depends on the processors${bound}.`];
}

function runsOf({ search }: BatchItem): number {
  return search === undefined ? 1 : search.chunks.reduce((sum, { runs }) => sum + runs, 0);
}

function rounded(ms: number): string {
  const unitMs = ms < 2 * MINUTE_MS ? 1000 : MINUTE_MS;
  return formatDuration(unitMs * Math.ceil(ms / unitMs));
}
