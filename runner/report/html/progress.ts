import { NS_PER_S } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { clip, showCount, showTime } from '../../shared/text.js';
import { MOST_SECONDS, showClock } from '../charts/clock-time.js';
import { sharesOf } from '../charts/shares.js';
import { html, type Markup } from './escape.js';
import { axis, band, bar, caption, columns, lane, type Stretch } from './lanes.js';
import { groupsOf, sliceAt, SLICES, type Group, type Stuck } from './progress-groups.js';

/** A row of the picture, before it is drawn. */
interface Row {
  readonly name: string;
  readonly fact: string;
  readonly shapes: readonly Markup[];
}

/** How the rows are drawn. `end` is the end of the run. */
interface Look {
  readonly spans: (kind: string, spans: readonly Stretch[], end: number) => readonly Markup[];
  readonly group: (group: Group) => readonly Markup[];
  /** How many of a group's operations succeeded. */
  readonly tally: (successes: number, total: number) => string;
  readonly key: string;
}

const MAX_ROWS = 5;

/** Shows in which slices something happened at all. */
const BARS: Look = {
  spans: (kind, spans, end) => barsOf(kind, slicesOf(spans, end)),
  group: (group) => (['fail', 'unknown', 'ok'] as const).flatMap((kind) => barsOf(kind, [...group[kind]].map(Boolean))),
  tally: (successes, total) => `${showCount(successes)} of ${showCount(total)} ok`,
  key: 'Green: some operations were ok. Gray: all failed. Amber: unknown. Blank: none tried.',
};

/** In a long run, everything happens in every slice, so this shows how much of it. */
const SHARES: Look = {
  spans: (kind, spans, end) => [columns(kind, sharesOf(spans, end / SLICES, SLICES))],
  group: stackedShares,
  tally: (successes, total) => `${Math.floor((100 * successes) / total)}% of ${showCount(total)} ok`,
  key:
    'Heights are shares of the time, or of the operations. ' +
    'Green: ok. Amber: unknown. Gray: failed. Blank: none tried.',
};

/**
 * The whole run at a glance: when there were faults, a leader, and operations that succeeded. Operations have a row
 * for each function; in a stuck run for each node and for the key that is stuck, with the time of the last success.
 */
export function progressFigure(history: AnalyzedHistory, stuck: Stuck, isLong: boolean): Markup | undefined {
  const { faults, calls, leaders, phases, end, names } = history.spans;
  if (history.clients.length === 0 || end === 0) return undefined;
  const look = isLong ? SHARES : BARS;
  const groups = groupsOf(history, stuck);
  const shown = groups
    .toSorted((a, b) => a.lastOk - b.lastOk)
    .slice(0, MAX_ROWS)
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const spansRow = (name: string, kind: string, spans: readonly Stretch[]): Row => ({
    name,
    fact: stuck ? untilWords(spans, end) : '',
    shapes: look.spans(kind, spans, end),
  });
  const rows: Row[] = [];
  if (faults.length > 0) rows.push(spansRow('faults', 'fault', faults));
  if (calls.length > 0) rows.push(spansRow('admin', 'admin', calls));
  if (leaders.length > 0) rows.push(spansRow('leader', 'leader', leaders));
  rows.push(
    ...shown.map((group) => ({ name: group.name, fact: factOf(group, stuck, look), shapes: look.group(group) })),
  );

  const room = names.hasLabels ? 32 : 16;
  const final = phases.find(({ label }) => label === 'final');
  const background = final && band('fold', { from: final.from / end, to: 1 });
  const lanes = rows.map(({ name, fact, shapes }) =>
    lane('', html`<b>${clip(name, room)}</b> ${fact}`, background, shapes),
  );
  const show = (time: number): string =>
    end > MOST_SECONDS * NS_PER_S ? showClock(time / NS_PER_S) : showTime(time, 1);
  const ticks = [0, 0.25, 0.5, 0.75, 1].map((at) => caption(at % 1 === 0 ? '' : 'minor', at, show(at * end)));
  return html`<figure class="lanes progress"><ul aria-label="Progress of the run">${lanes}</ul>
    ${axis(ticks)}<figcaption>${look.key} ${final && `Shaded: after healing, from ${showTime(final.from, 1)}. `}
      ${groups.length > shown.length && `The ${shown.length} of ${groups.length} rows whose last success came first.`}
    </figcaption></figure>`;
}

function untilWords(spans: readonly Stretch[], end: number): string {
  const latest = spans.reduce((last, { to }) => Math.max(last, to), 0);
  return latest >= end ? 'at the end' : `until ${showTime(latest, 1)}`;
}

function factOf({ total, ok, lastOk }: Group, stuck: Stuck, look: Look): string {
  const successes = ok.reduce((sum, count) => sum + count, 0);
  if (!stuck) return look.tally(successes, total);
  return successes === 0 ? 'never ok' : `last ok at ${showTime(lastOk, 1)}`;
}

/** Whether the spans touch each slice. */
function slicesOf(spans: readonly Stretch[], end: number): readonly boolean[] {
  const touched = new Array<boolean>(SLICES).fill(false);
  for (const { from, to } of spans) touched.fill(true, sliceAt(from, end), sliceAt(to, end) + 1);
  return touched;
}

/** A bar for each row of neighboring slices that are touched. */
function barsOf(kind: string, touched: readonly boolean[]): readonly Markup[] {
  const closed = [...touched, false];
  return closed.flatMap((isTouched, i) =>
    isTouched && closed[i - 1] !== true ? bar(kind, { from: i / SLICES, to: closed.indexOf(false, i) / SLICES }) : [],
  );
}

/** The successes are at the bottom and the failures at the top. Lower shapes cover the higher ones. */
function stackedShares({ ok, unknown, fail }: Group): readonly Markup[] {
  const sumAt = (slice: number, parts: readonly Uint32Array[]): number =>
    parts.reduce((sum, counts) => sum + (counts[slice] ?? 0), 0);
  const all = [ok, unknown, fail];
  const heights = (parts: readonly Uint32Array[]): readonly number[] =>
    Array.from(ok, (_, slice) => Math.ceil((100 * sumAt(slice, parts)) / Math.max(1, sumAt(slice, all))));
  return [columns('fail', heights(all)), columns('unknown', heights([ok, unknown])), columns('ok', heights([ok]))];
}
