import { groupBy } from '../../../src/history/group-by.js';
import { answeredBy, type Key, type Operation } from '../../../src/history/op.js';
import { clip, showCount, showTime } from '../../shared/text.js';
import type { Spans } from '../../analysis/spans.js';
import type { NodeNames } from '../../store/node-names.js';
import { html, type Markup } from './escape.js';
import { axis, band, bar, caption, lane, type Stretch } from './lanes.js';

/** Present for a stuck run, with the key that is stuck if there is only one. */
type Stuck = { readonly key?: Key } | undefined;

/** A row of the picture, before it is drawn. */
interface Row {
  readonly name: string;
  readonly fact: string;
  readonly bars: readonly Markup[];
}

/** Operations that share a row. For each outcome, it has the time of the last completion in each slice. */
interface Group extends Readonly<Record<'ok' | 'fail' | 'unknown', readonly Stretch[]>> {
  readonly name: string;
  readonly total: number;
  readonly successes: number;
}

/** The run is drawn in this many slices, however long it is. */
const SLICES = 160;
const MAX_ROWS = 5;

/**
 * The whole run at a glance: when there were faults, a leader, and operations that succeeded. Operations have a row
 * for each function; in a stuck run for each node and for the key that is stuck, with the time of the last success.
 */
export function progressFigure(
  operations: readonly Operation[],
  { faults, calls, leaders, phases, end, names }: Spans,
  stuck?: Stuck,
): Markup | undefined {
  if (operations.length === 0 || end === 0) return undefined;
  const groups = groupsOf(operations, stuck, end, names);
  const shown = groups
    .toSorted((a, b) => latest(a.ok) - latest(b.ok))
    .slice(0, MAX_ROWS)
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const rows: Row[] = [];
  if (faults.length > 0) rows.push(spansRow('faults', 'fault', faults, stuck, end));
  if (calls.length > 0) rows.push(spansRow('admin', 'admin', calls, stuck, end));
  if (leaders.length > 0) rows.push(spansRow('leader', 'leader', leaders, stuck, end));
  rows.push(...shown.map((group) => groupRow(group, stuck, end)));

  const room = names.hasLabels ? 32 : 16;
  const final = phases.find(({ label }) => label === 'final');
  const background = final && band('fold', { from: final.from / end, to: 1 });
  const lanes = rows.map(({ name, fact, bars }) =>
    lane('', html`<b>${clip(name, room)}</b> ${fact}`, background, bars),
  );
  const ticks = [0, 0.25, 0.5, 0.75, 1].map((at) => caption(at % 1 === 0 ? '' : 'minor', at, showTime(at * end, 1)));
  return html`<figure class="lanes progress"><ul aria-label="Progress of the run">${lanes}</ul>
    ${axis(ticks)}<figcaption>Green: some operations were ok. Gray: all failed. Amber: unknown. Blank: none tried.
      ${final && `Shaded: after healing, from ${showTime(final.from, 1)}. `}
      ${groups.length > shown.length && `The ${shown.length} of ${groups.length} rows whose last success came first.`}
    </figcaption></figure>`;
}

function groupsOf(operations: readonly Operation[], stuck: Stuck, end: number, names: NodeNames): readonly Group[] {
  // The failures of clients that pick their nodes have no node, so such clients are grouped by the one they were given.
  const isRouted = operations.some(({ invoke }) => invoke.routed === true);
  const placeOf = (operation: Operation): string | undefined => {
    const node = isRouted ? String(operation.invoke.node) : answeredBy(operation);
    return node && (isRouted ? 'given ' : '') + names.of(node);
  };
  const byName = groupBy(operations, (operation) => (stuck && placeOf(operation)) ?? operation.invoke.f);
  const groups = [...byName].map(([name, members]) => groupOf(name, members, end));
  if (stuck?.key === undefined) return groups;
  const ofKey = operations.filter(({ invoke }) => invoke.key === stuck.key);
  return [...groups, groupOf(`key ${stuck.key}`, ofKey, end)];
}

function groupOf(name: string, operations: readonly Operation[], end: number): Group {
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
  const total = operations.length;
  return { name, total, successes, ok: moments(last.ok), fail: moments(last.fail), unknown: moments(last.info) };
}

function spansRow(name: string, kind: string, spans: readonly Stretch[], stuck: Stuck, end: number): Row {
  const until = latest(spans) >= end ? 'at the end' : `until ${showTime(latest(spans), 1)}`;
  return { name, fact: stuck ? until : '', bars: barsOf(kind, spans, end) };
}

function groupRow({ name, total, successes, ok, fail, unknown }: Group, stuck: Stuck, end: number): Row {
  const lastOk = ok.length === 0 ? 'never ok' : `last ok at ${showTime(latest(ok), 1)}`;
  const fact = stuck ? lastOk : `${showCount(successes)} of ${showCount(total)} ok`;
  return {
    name,
    fact,
    bars: [...barsOf('fail', fail, end), ...barsOf('unknown', unknown, end), ...barsOf('ok', ok, end)],
  };
}

function barsOf(kind: string, times: readonly Stretch[], end: number): readonly Markup[] {
  return sliced(times, end).map((stretch) => bar(kind, stretch));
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
