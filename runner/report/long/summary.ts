import { z } from 'zod';
import { OUTCOME } from '../../../src/history/table/index.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import type { Summary } from '../browser/viewer/format.js';
import { OUTCOMES } from '../charts/completed.js';
import { CLASSES, classOf, histogramOf } from '../charts/histogram.js';
import { roundStep } from '../charts/round-step.js';
import { sharesOf } from '../charts/shares.js';
import { micros, NS_PER_MICRO } from '../html/tracks.js';

/** The file in which a run with an abridged report keeps its summary, for the results browser. */
export const SUMMARY_FILE = 'timeline.json';

/** More intervals than a chart has pixels would only make the page larger. */
const MOST_INTERVALS = 2000;

const counts = z.array(z.number().nonnegative());

export const summarySchema: z.ZodType<Summary> = z.object({
  end: z.number(),
  step: z.number().positive(),
  operations: z.number(),
  load: z.object({ from: z.number(), to: z.number() }),
  begun: counts,
  succeeded: counts,
  ended: z.array(counts),
  latencies: z.array(z.array(counts)),
  faults: counts,
});

/** Counts the operations of a run in equal intervals. Its size does not depend on the length of the run. */
export function summaryOf(history: AnalyzedHistory): Summary {
  const { spans } = history;
  const end = Math.max(1, micros(spans.end));
  const step = Math.max(1, roundStep(end / MOST_INTERVALS));
  const intervals = Math.floor(end / step) + 1;
  const load = spans.phases.find(({ label }) => label === 'load');
  const healing = spans.phases.find(({ label }) => label === 'heal');
  return {
    end,
    step,
    operations: history.clients.length,
    load: { from: micros(load?.from ?? 0), to: micros(healing?.from ?? spans.end) },
    ...countOperations(history, step * NS_PER_MICRO, intervals),
    faults: sharesOf(spans.faults, step * NS_PER_MICRO, intervals),
  };
}

type Counts = Pick<Summary, 'begun' | 'succeeded' | 'ended' | 'latencies'>;

function countOperations({ recorded }: AnalyzedHistory, stepNs: number, intervals: number): Counts {
  const { size, outcome: outcomes, isLongReader } = recorded.table;
  const begun = new Uint32Array(intervals);
  const succeeded = new Uint32Array(intervals);
  const ended = OUTCOMES.map(() => new Uint32Array(intervals));
  const classes = OUTCOMES.map(() => new Uint32Array(intervals * CLASSES));
  for (let row = 0; row < size; row++) {
    const outcome = outcomes[row] as number;
    const from = recorded.invokedAt(row);
    const to = recorded.completedAt(row);
    const interval = Math.floor(from / stepNs);
    increment(begun, interval);
    if (outcome === OUTCOME.ok) increment(succeeded, interval);
    if (to === Infinity) continue;
    increment(ended[outcome] as Uint32Array, Math.floor(to / stepNs));
    if (isLongReader(row)) continue;
    increment(classes[outcome] as Uint32Array, interval * CLASSES + classOf((to - from) / NS_PER_MICRO));
  }
  const histograms = (all: Uint32Array) =>
    Array.from({ length: intervals }, (_, n) => histogramOf(all.subarray(n * CLASSES, (n + 1) * CLASSES)));
  return {
    begun: [...begun],
    succeeded: [...succeeded],
    ended: ended.map((column) => [...column]),
    latencies: classes.map(histograms),
  };
}

function increment(column: Uint32Array, position: number): void {
  column[position] = (column[position] as number) + 1;
}
