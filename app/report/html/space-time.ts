import type { Operation } from '../../../src/history/op.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { clip, showValue } from '../../shared/text.js';
import { html, type Markup } from './escape.js';
import type { FaultThen } from './meanwhile.js';
import { outcomeOf, resultOf } from './operations.js';
import { scrolling } from './parts.js';

/**
 * Sizes in pixels: between two events, at least and at most, so that most diagrams fit a page; of a row, and of the
 * labels left of the rows.
 */
const STEPS = [36, 72] as const;
const PAGE = 1060;
const ROW = 46;
const LEFT = 112;
const TOP = 12;
const CHAR = 6.7;
/** A label that nothing follows has so many characters at most. */
const LABEL = 40;
/** Height of the band of a fault, above the processes; so many at most. */
const BAND = 20;
const MOST_BANDS = 4;

/** An operation of the diagram, and whether the anomaly names it. */
export interface Shown {
  readonly operation: Operation;
  readonly atFault: boolean;
}

interface Bar extends Shown {
  readonly row: number;
  /** Left edge and width, pixels. */
  readonly x: number;
  readonly width: number;
  readonly label: string;
}

/**
 * A space-time diagram (Lamport, "Time, Clocks, and the Ordering of Events", CACM 21(7), 1978): a row for each process,
 * a bar for each operation from its invocation to its completion. Events stand at equal distances in their real-time
 * order, so that overlap and precedence are exact and lengths mean nothing. Above them a band for each fault that was
 * in force.
 */
export function spaceTimeDiagram(shown: readonly Shown[], faults: readonly FaultThen[] = []): Markup {
  const events = shown
    .flatMap(({ operation: { invoke, completion } }) => (completion === undefined ? [invoke] : [invoke, completion]))
    .sort((a, b) => a.index - b.index);
  const step = Math.max(STEPS[0], Math.min(STEPS[1], (PAGE - LEFT) / (events.length + 1)));
  const bars = layOut(shown, new Map(events.map(({ index }, i) => [index, i])), step);
  const processes = [...new Set(shown.map(({ operation }) => operation.invoke.process))];
  const rightEdges = bars.map((one) => one.x + Math.max(one.width, one.label.length * CHAR) + 20);
  const width = Math.ceil(Math.max(faults.length > 0 ? 700 : 0, ...rightEdges));
  const times = events.map(({ time }) => time);
  const bands = faultBands(times, faults, width, step);
  const above = bands.length * BAND;
  const height = TOP + above + processes.length * ROW + 22;
  const rows = processes.map(
    (process, i) =>
      html`<text x="0" y="${TOP + i * ROW + 29}" class="who">${nodeOf(shown, process)}</text>
        <path class="rail" d="M${LEFT} ${TOP + i * ROW + 26}H${width}"/>`,
  );
  const svg = html`<svg class="spacetime" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"
    role="img"
    aria-label="Operations by process in the order of their events; the table above lists the same operations">
    ${bands}<g transform="translate(0 ${above})">${rows}${bars.map(bar)}</g>
    <text x="${LEFT}" y="${height - 4}" class="who">events in real-time order →</text></svg>`;
  return scrolling('Space-time diagram, scrolls sideways', svg);
}

/** A process by its node, and its number. */
function nodeOf(shown: readonly Shown[], process: unknown): string {
  const operation = shown.find((one) => one.operation.invoke.process === process)?.operation;
  const node = operation?.completion?.node ?? operation?.invoke.node;
  return node === undefined ? `process ${String(process)}` : `${node}, process ${String(process)}`;
}

/** A fault's band reaches from between the events around its beginning to between those around its end. */
function faultBands(
  times: readonly number[],
  faults: readonly FaultThen[],
  width: number,
  step: number,
): readonly Markup[] {
  const column = (time: number): number =>
    Math.round(LEFT + Math.max(0, times.filter((event) => event <= time).length - 0.5) * step);
  return faults.slice(0, MOST_BANDS).map(({ from, to, words }, n) => {
    const top = TOP + n * BAND;
    const left = column(from);
    const right = times.some((time) => time > to) ? column(to) : width;
    return html`<g class="during"><title>${words}</title>
      <text x="0" y="${top + 12}" class="who">${n === 0 ? 'faults' : ''}</text>
      <rect x="${left}" y="${top}" width="${Math.max(4, right - left)}" height="${BAND - 4}"/>
      <text x="${left + 5}" y="${top + 12}">${clip(words, Math.floor((width - left - 8) / CHAR))}</text></g>`;
  });
}

/** `columns`: the place of each event in their order, by its index. */
function layOut(shown: readonly Shown[], columns: ReadonlyMap<number, number>, step: number): readonly Bar[] {
  const processes = [...new Set(shown.map(({ operation }) => operation.invoke.process))];
  const place = (index: number): number => LEFT + Math.round((columns.get(index) ?? 0) * step);
  return shown.map((one) => {
    const { invoke, completion } = one.operation;
    const next = shown.find(
      ({ operation }) => operation.invoke.process === invoke.process && operation.invoke.index > invoke.index,
    );
    const x = place(invoke.index);
    const end = completion === undefined ? LEFT + Math.round(columns.size * step) : place(completion.index);
    const free = next === undefined ? LABEL : Math.floor((place(next.operation.invoke.index) - x - 8) / CHAR);
    return {
      ...one,
      row: processes.indexOf(invoke.process),
      x,
      width: Math.max(Math.round(step * 0.8), end - x),
      label: clip(callText(one.operation), free),
    };
  });
}

/** An unknown outcome may take effect after its completion, for ever: its bar is open to the right. */
function bar({ operation, atFault, row, x, width, label }: Bar): Markup {
  const outcome = outcomeOf(operation);
  const y = TOP + row * ROW + 16;
  const open = outcome === 'unknown' || outcome === 'open';
  const shape = open ? `M${x + width + 10} ${y}H${x}v20H${x + width + 10}` : `M${x} ${y}h${width}v20h${-width}z`;
  const { invoke, completion } = operation;
  const events = html`#${invoke.index}${completion && ` to #${completion.index}`}`;
  return html`<g class="bar ${outcome}${atFault && ' fault'}">
    <title>${callText(operation)}: ${outcome}, process ${invoke.process}, ${events}</title>
    <path d="${shape}"/><text x="${x + 5}" y="${y + 14}">${label}</text>
    <text x="${x}" y="${y - 4}" class="index">#${invoke.index} ${(invoke.time / NS_PER_S).toFixed(3)} s</text></g>`;
}

function callText(operation: Operation): string {
  const { f, value } = operation.invoke;
  const argument = value === null || value === undefined ? '' : ` ${showValue(value, 24)}`;
  const result = resultOf(operation, 24);
  const isEcho = argument !== '' && result === showValue(value, 24);
  const sign = { ok: '', fail: ' ✗', unknown: ' ?', open: ' ?' }[outcomeOf(operation)];
  return `${f}${argument}${result === '' || isEcho ? '' : ` → ${result}`}${sign}`;
}
