/** Finds files whose times come from different clocks: they have other units or zones, or count from another zero. */
import { usageError } from '../../../src/options/option-spec.js';
import { periodText, unitsPerSecond } from '../period.js';
import { ONE_CLOCK, type Span } from './times.js';

/** Files whose periods overlap. */
interface Stretch {
  readonly spans: Span[];
  readonly first: number;
  last: number;
  events: number;
}

/** Zones differ by at least 15 minutes, some of which the test itself takes. */
const MAX_PAUSE_SECONDS = 300;
/** A pause is not suspicious if it is at most this many times as long as what it is compared with. */
const MAX_RATIO = 20;
const MAX_LISTED = 10;

/**
 * Throws a usage error if a long pause separates the files. `spans` are in the order in which they begin.
 * `continuesCall` tells whether a file completes a call of an earlier one, which shows that they share a clock.
 */
export function assertOneClock(spans: readonly Span[], continuesCall: (span: Span) => boolean): void {
  let before: Stretch | undefined;
  for (const stretch of stretchesOf(spans)) {
    if (before !== undefined && !stretch.spans.some(continuesCall) && isFar(before, stretch))
      throw refusal(spans, before.spans.at(-1) as Span, stretch.spans[0] as Span);
    const spansSoFar = before?.spans.concat(stretch.spans) ?? stretch.spans;
    const events = (before?.events ?? 0) + stretch.events;
    before = { spans: spansSoFar, first: before?.first ?? stretch.first, last: stretch.last, events };
  }
}

function stretchesOf(spans: readonly Span[]): readonly Stretch[] {
  const stretches: Stretch[] = [];
  for (const span of spans) {
    const { part, first, last } = span;
    if (first > (stretches.at(-1)?.last ?? -Infinity)) stretches.push({ spans: [], first, last, events: 0 });
    const stretch = stretches.at(-1) as Stretch;
    stretch.spans.push(span);
    stretch.last = Math.max(stretch.last, last);
    stretch.events += part.to - part.from;
  }
  return stretches;
}

function isFar(before: Stretch, after: Stretch): boolean {
  const { zero } = after.spans[0] as Span;
  const pause = after.first - before.last;
  const lengthBefore = before.last - before.first;
  const lengthAfter = after.last - after.first;
  const unitBefore = unitsPerSecond([zero + before.first, zero + before.last]);
  const unitAfter = unitsPerSecond([zero + after.first, zero + after.last]);
  if (unitBefore !== undefined) {
    const spacing = Math.max(lengthBefore / before.events, lengthAfter / after.events);
    const isOtherUnit = unitAfter !== unitBefore && pause > zero;
    return isOtherUnit || (pause > MAX_PAUSE_SECONDS * unitBefore && pause > MAX_RATIO * spacing);
  }
  if (unitAfter !== undefined && pause > lengthBefore) return true;
  // A short file may prepare a long test. But in a finer unit, both the pause and the later file look long.
  return pause > MAX_RATIO * Math.max(lengthBefore, 1) && pause > lengthAfter / MAX_RATIO;
}

function refusal(spans: readonly Span[], before: Span, after: Span): Error {
  const from = Math.max(0, spans.indexOf(after) - MAX_LISTED / 2);
  const periods = spans
    .slice(from, from + MAX_LISTED)
    .map(({ part, bounds }) => `${part.name} runs ${periodText(bounds)}`);
  return usageError(
    `${after.part.name} has other times than ${before.part.name}, and begins long after that has ended: ` +
      periods.join('; '),
    `${ONE_CLOCK} Look for another unit or time zone, and for clocks that start at zero. If the test really paused ` +
      'for that long, add --order time.',
  );
}
