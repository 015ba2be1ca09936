/** The rates that a load has reached: in its bursts, and compared with --rate. */
import type { History } from '../../../src/history/history.js';
import { phaseStart } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { plural, showCount } from '../../shared/text.js';
import { burstNote } from '../../store/burst-note.js';
import type { Plan, StoredResults } from '../../store/schema.js';
import { ROUNDS_RATE } from '../../store/timing.js';

/** A rate is missed if no second of the load had this share of it. Faults lower the mean, so that would say little. */
const REACHED_SHARE = 0.8;
/** The first second is slow, because the clients connect and the code is cold. */
const LEAST_SECONDS = 3;

/** Undefined if no round had a burst. */
export function burstsIn(notes: readonly Op[]): StoredResults['bursts'] {
  const rates = burstRates(notes).toSorted((a, b) => a - b);
  const median = rates[rates.length >> 1];
  if (median === undefined) return undefined;
  return { count: rates.length, medianOkPerSecond: median, mostOkPerSecond: Math.max(...rates) };
}

/** What the account of a round says about its burst, given the notes of that round. */
export function burstSentences(notes: readonly Op[]): readonly string[] {
  return burstRates(notes).map((rate) => `The round began with a burst of ${plural(rate, 'operation')} a second.`);
}

function burstRates(notes: readonly Op[]): readonly number[] {
  return notes.flatMap((op) => burstNote(op)?.okPerSecond ?? []);
}

/** A warning if the load stayed far below a rate that the user has raised. A default is only an upper limit. */
export function missedRateWarnings(
  { rate, concurrency, world, script }: Pick<Plan, 'rate' | 'concurrency' | 'world' | 'script'>,
  workload: Pick<Workload, 'rate' | 'steersItself'>,
  history: History,
): readonly string[] {
  const isRaised = rate > Math.max(ROUNDS_RATE, workload.rate ?? 0);
  const isPaced = workload.steersItself !== true && script?.load === undefined;
  // A simulation may draw its own rate.
  if (!isRaised || !isPaced || world !== undefined) return [];
  const counts = operationsBySecond(history);
  const most = counts.reduce((a, b) => Math.max(a, b), 0);
  if (counts.length < LEAST_SECONDS || most >= REACHED_SHARE * rate) return [];
  return [
    `--rate asks for ${showCount(rate)} operations a second, but the load reached at most ${showCount(most)}. ` +
      `Each client waits for its answer, so raise --concurrency (now ${concurrency}) unless the machine is too busy`,
  ];
}

/** How many operations began in each whole second of the load. */
function operationsBySecond(history: History): Int32Array {
  const { notes, lastEvent } = history;
  const from = phaseStart(notes, 'load')?.time;
  const to = (phaseStart(notes, 'heal') ?? phaseStart(notes, 'final') ?? lastEvent)?.time;
  if (from === undefined || to === undefined) return new Int32Array();
  const counts = new Int32Array(Math.max(0, Math.floor((to - from) / NS_PER_S)));
  for (const row of history.clients.rows) {
    const second = Math.floor((history.invokedAt(row) - from) / NS_PER_S);
    const count = counts[second];
    if (count !== undefined) counts[second] = count + 1;
  }
  return counts;
}
