import { groupBy } from '../../../src/history/group-by.js';
import { answeredBy, type Key, type Operation } from '../../../src/history/op.js';
import { clip, showCount, showTime } from '../../shared/text.js';
import type { Spans } from '../../analysis/spans.js';
import { html, type Markup } from './escape.js';
import { axis, band, bar, caption, lane, type Stretch } from './lanes.js';

/** The run is drawn in this many slices, however long it is. */
const SLICES = 160;
const MAX_ROWS = 5;

/**
 * The whole run at a glance: when there were faults, a leader, and operations that succeeded. Operations have a row
 * for each function; in a stuck run for each node and for the key that is stuck, with the time of the last success.
 */
export function progressFigure(
  operations: readonly Operation[],
  { faults, leaders, phases, end }: Spans,
  stuck?: { readonly key?: Key },
): Markup | undefined {
  if (operations.length === 0 || end === 0) return undefined;
  const final = phases.find(({ label }) => label === 'final');
  const background = final && band('fold', { from: final.from / end, to: 1 });
  const bars = (kind: string, times: readonly Stretch[]): readonly Markup[] =>
    sliced(times, end).map((stretch) => bar(kind, stretch));
  const row = (name: string, fact: string, shapes: readonly Markup[]): Markup =>
    lane('', html`<b>${clip(name, 16)}</b> ${fact}`, background, shapes);
  const until = (times: readonly Stretch[]): string =>
    latest(times) >= end ? 'at the end' : `until ${showTime(latest(times), 1)}`;
  // The failures of clients that pick their nodes have no node, so such clients are grouped by the one they were given.
  const isRouted = operations.some(({ invoke }) => invoke.routed === true);
  const placeOf = (operation: Operation): string | undefined =>
    isRouted ? `given ${operation.invoke.node}` : answeredBy(operation);
  const groups: (readonly [string, readonly Operation[]])[] = [
    ...groupBy(operations, (operation) => (stuck && placeOf(operation)) ?? operation.invoke.f),
  ];
  if (stuck?.key !== undefined)
    groups.push([`key ${stuck.key}`, operations.filter(({ invoke }) => invoke.key === stuck.key)]);
  const rows = groups
    .map(([name, group]) => ({ name, group, ...completions(group, end) }))
    .sort((a, b) => latest(a.ok) - latest(b.ok))
    .slice(0, MAX_ROWS)
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))
    .map(({ name, group, ok, fail, unknown, successes }) => {
      const lastOk = ok.length === 0 ? 'never ok' : `last ok at ${showTime(latest(ok), 1)}`;
      const shapes = [...bars('fail', fail), ...bars('unknown', unknown), ...bars('ok', ok)];
      return row(name, stuck ? lastOk : `${showCount(successes)} of ${showCount(group.length)} ok`, shapes);
    });
  const ticks = [0, 0.25, 0.5, 0.75, 1].map((at) => caption(at % 1 === 0 ? '' : 'minor', at, showTime(at * end, 1)));
  return html`<figure class="lanes progress"><ul aria-label="Progress of the run">
      ${faults.length > 0 && row('faults', stuck ? until(faults) : '', bars('fault', faults))}
      ${leaders.length > 0 && row('leader', stuck ? until(leaders) : '', bars('leader', leaders))}${rows}</ul>
    ${axis(ticks)}<figcaption>Green: some operations were ok. Gray: all failed. Amber: unknown. Blank: none tried.
      ${final && `Shaded: after healing, from ${showTime(final.from, 1)}. `}
      ${groups.length > rows.length && `The ${rows.length} of ${groups.length} rows whose last success came first.`}
    </figcaption></figure>`;
}

/** For each outcome, the last completion in each slice. */
function completions(operations: readonly Operation[], end: number) {
  const none = () => new Float64Array(SLICES).fill(-1);
  const last = { ok: none(), fail: none(), info: none() };
  let successes = 0;
  for (const { completion } of operations) {
    if (completion === undefined || completion.type === 'invoke') continue;
    const times = last[completion.type];
    const slice = sliceAt(completion.time, end);
    times[slice] = Math.max(times[slice] ?? -1, completion.time);
    if (completion.type === 'ok') successes++;
  }
  const moments = (times: Float64Array): readonly Stretch[] =>
    [...times].flatMap((time) => (time < 0 ? [] : { from: time, to: time }));
  return { ok: moments(last.ok), fail: moments(last.fail), unknown: moments(last.info), successes };
}

function sliceAt(time: number, end: number): number {
  return Math.min(SLICES - 1, Math.floor((time / end) * SLICES));
}

function latest(times: readonly Stretch[]): number {
  return times.reduce((last, { to }) => Math.max(last, to), 0);
}

/** The slices of the run that the times touch, with neighbors joined. */
function sliced(times: readonly Stretch[], end: number): readonly Stretch[] {
  const touched = new Array<boolean>(SLICES + 1).fill(false);
  for (const { from, to } of times) touched.fill(true, sliceAt(from, end), sliceAt(to, end) + 1);
  return touched.flatMap((isTouched, i) =>
    isTouched && touched[i - 1] !== true ? { from: i / SLICES, to: touched.indexOf(false, i) / SLICES } : [],
  );
}
