// What the pictures of a proof show besides its operations: the faults and calls of that time, and the folded time.
import { groupBy } from '../../../src/history/group-by.js';
import type { Operation } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { clip, showMs } from '../../shared/text.js';
import type { Span } from '../../analysis/spans.js';
import { PLAIN_NAMES } from '../../store/node-names.js';
import type { Markup } from './escape.js';
import type { FoldedTime } from './folded-time.js';
import { axis, band, bar, caption, lane, middle } from './lanes.js';
import type { FaultThen } from './circumstances.js';

/** The part of a track that a caption needs on a wide screen, and the smallest bar that can be seen. */
export const CAPTION_WIDTH = 0.18;
const MIN_WIDTH = 0.006;

/** The characters in the label of a fault or a call. The user's names and descriptions may take a second line. */
const LABEL = { short: 52, long: 96 };

/** The caption for the rows of faults. */
export const MAYBE_UNRELATED = 'A fault that was active at the time need not be the cause. ';

/** Whether the operations have times. A history file may have none. */
export function areTimed(operations: readonly Operation[]): boolean {
  return operations.some(({ invoke, completion = invoke }) => ![0, completion.index].includes(completion.time));
}

/** The shaded gaps, as the background of a track. */
export function foldBands({ folds }: FoldedTime): readonly Markup[] {
  return folds.map((fold) => band('fold', fold));
}

export interface FaultRows {
  readonly rows: readonly Markup[];
  /** The number of faults left out. */
  readonly more: number;
}

/** A row for each of the first `limit` different faults. */
export function faultRows(
  causes: readonly FaultThen[],
  time: FoldedTime,
  limit: number,
  names = PLAIN_NAMES,
): FaultRows {
  const room = names.isPlain ? LABEL.short : LABEL.long;
  const faults = [...groupBy(causes, ({ words }) => words)];
  return {
    rows: faults.slice(0, limit).map(([words, repeats]) =>
      lane(
        'cause',
        `at the time: ${clip(words, room)}`,
        foldBands(time),
        repeats.map((fault) => spanBar('fault', fault, time)),
      ),
    ),
    more: faults.slice(limit).flatMap(([, repeats]) => repeats).length,
  };
}

/** A row for each different administrative call. */
export function callRows(calls: readonly Span[], time: FoldedTime): readonly Markup[] {
  return [...groupBy(calls, ({ label }) => label)].map(([label, repeats]) => {
    const bars = repeats.map((call) => spanBar('admin', call, time));
    return lane('cause', clip(label, LABEL.long), foldBands(time), bars);
  });
}

/** A bar for a stretch of time, wide enough to be seen. */
export function spanBar(kind: string, { from, to }: Pick<Span, 'from' | 'to'>, time: FoldedTime): Markup {
  const left = Math.min(1 - MIN_WIDTH, time.placeOf(from));
  return bar(kind, { from: left, to: Math.max(left + MIN_WIDTH, time.placeOf(to)) });
}

/** Says how long the folds are: the longest first, then those for which there is still room. */
export function foldAxis({ folds }: FoldedTime): Markup | false {
  const places: number[] = [];
  const captions = folds
    .toSorted((a, b) => b.ns - a.ns)
    .flatMap((fold, rank) => {
      const at = middle(fold);
      if (places.some((place) => Math.abs(place - at) < CAPTION_WIDTH)) return [];
      places.push(at);
      return caption(rank === 0 ? '' : 'minor', snappedToEnds(at), `+${showMs(fold.ns / NS_PER_MS)}`);
    });
  return folds.length > 0 && axis(captions);
}

/** A caption near an end of the track is aligned with that end, so that it does not stick out. */
function snappedToEnds(at: number): number {
  if (at < 0.1) return 0;
  return at > 0.9 ? 1 : at;
}
