import type { Operation } from '../../../src/history/op.js';
import { MAX_REASON, operationAt, type Anomaly } from '../../shared/findings.js';
import { clip } from '../../shared/text.js';
import { html, type Markup, type Part } from './escape.js';

/** In pixels: where the operations' boxes begin, where arrows leave them, and the radius of a bend. See lanes.css. */
const GUTTER = 32;
const SPINE = GUTTER + 16;
const BEND = 5;
/** Beyond the upper and lower edge of any row, which clips its lines. */
const FAR = 999;

/** An edge of a finding. An end is undefined if its event belongs to none of the operations. */
export interface Arrow {
  readonly from: Operation | undefined;
  readonly to: Operation | undefined;
  /** The numbers of the invocations, by which the picture names operations. */
  readonly names: readonly [from: number, to: number];
  readonly reason: string;
  readonly isOnCycle: boolean;
}

type Row = Operation | Arrow;

/** The way of an arrow through the picture. All but `lane` are positions of rows. */
interface Route {
  readonly arrow: Arrow;
  readonly source: number;
  /** The row with its reason. */
  readonly at: number;
  /** -1 if the operation is not shown. */
  readonly target: number;
  /** The earlier and the later of `at` and `target`. */
  readonly top: number;
  readonly bottom: number;
  /** Its lane in the margin, counted from the inside. -1 if it needs no detour. */
  lane: number;
}

/** The part of an arrow that lies in one row. The path's origin is at the height `y` of that row. */
interface Stroke {
  readonly row: number;
  readonly path: string;
  readonly y?: '100%';
  readonly kind?: 'head';
}

/** Finds the operations at the ends of the edges, and the edges that are part of a cycle. */
export function arrowsOf(edges: Anomaly['edges'] = [], operations: readonly Operation[]): readonly Arrow[] {
  const arrows = edges.map((edge): Arrow => {
    const from = operationAt(operations, edge.from);
    const to = operationAt(operations, edge.to);
    const names = [from?.invoke.index ?? edge.from, to?.invoke.index ?? edge.to] as const;
    return { from, to, names, reason: clip(edge.reason, MAX_REASON), isOnCycle: false };
  });
  return arrows.map((arrow) => ({ ...arrow, isOnCycle: reached([arrow.to], arrows).has(arrow.from as Operation) }));
}

/** Orders operations so that most arrows lead to the next one. Those without arrows come last. */
export function alongArrows(operations: readonly Operation[], arrows: readonly Arrow[]): readonly Operation[] {
  return [...reached([...arrows.map(({ from }) => from), ...operations], arrows)];
}

/** The operations that arrows lead to from `starts`, depth first. */
function reached(starts: readonly (Operation | undefined)[], arrows: readonly Arrow[]): ReadonlySet<Operation> {
  const seen = new Set<Operation>();
  const visit = (operation: Operation | undefined): void => {
    if (operation === undefined || seen.has(operation)) return;
    seen.add(operation);
    for (const { from, to } of arrows) if (from === operation) visit(to);
  };
  starts.forEach(visit);
  return seen;
}

/**
 * Puts the reasons of each operation's arrows below it. An arrow passes its reason and leads straight to the next
 * operation, or through the margin to any other. Each row draws its own part of the lines, so text can wrap freely.
 */
export function withArrows(
  shown: readonly Operation[],
  arrows: readonly Arrow[],
  operationRow: (operation: Operation, lines: Part) => Markup,
): readonly Markup[] {
  const rows = rowsOf(shown, arrows);
  const pieces = drawRoutes(
    routesOf(arrows, rows),
    rows.length,
    arrows.some(({ isOnCycle }) => isOnCycle),
  );
  const unattached = arrows.filter((arrow) => !rows.includes(arrow));
  return [...rows, ...unattached].map((row, i) => {
    const lines = pieces[i]?.[0] && html`<svg class="arrows" aria-hidden="true">${pieces[i]}</svg>`;
    return 'invoke' in row ? operationRow(row, lines) : reasonRow(row, shown, lines);
  });
}

/** Each operation, followed by its arrows. One that leads to the next operation comes last. */
function rowsOf(shown: readonly Operation[], arrows: readonly Arrow[]): readonly Row[] {
  return shown.flatMap((operation, i) => {
    const isNext = ({ to }: Arrow): number => Number(to !== undefined && to === shown[i + 1]);
    return [operation, ...arrows.filter(({ from }) => from === operation).sort((a, b) => isNext(a) - isNext(b))];
  });
}

/** The routes, the shortest first. Short detours get the inner lanes, so that fewer lines cross. */
function routesOf(arrows: readonly Arrow[], rows: readonly Row[]): readonly Route[] {
  const routes = arrows
    .filter((arrow) => rows.includes(arrow))
    .map((arrow): Route => {
      const source = rows.indexOf(arrow.from as Operation);
      const at = rows.indexOf(arrow);
      const target = rows.indexOf(arrow.to as Operation);
      return { arrow, source, at, target, top: Math.min(at, target), bottom: Math.max(at, target), lane: -1 };
    })
    .sort((a, b) => a.bottom - a.top - (b.bottom - b.top));
  const detours = routes.filter(({ at, target }) => target >= 0 && target !== at + 1);
  for (const detour of detours) {
    const beside = detours.filter(({ top, bottom }) => top <= detour.bottom && bottom >= detour.top);
    const taken = new Set(beside.map(({ lane }) => lane));
    while (taken.has(detour.lane)) detour.lane++;
  }
  return routes;
}

/** Returns the pieces of arrows for each row. If there is a cycle, it is drawn on top, and the rest is fainter. */
function drawRoutes(routes: readonly Route[], rowCount: number, hasCycle: boolean): readonly (readonly Markup[])[] {
  const pieces = Array.from({ length: rowCount }, (): Markup[] => []);
  const laneWidth = Math.min(8, (GUTTER - 16) / Math.max(1, ...routes.map(({ lane }) => lane)));
  for (const route of routes.toSorted((a, b) => Number(a.arrow.isOnCycle) - Number(b.arrow.isOnCycle))) {
    const isAside = hasCycle && !route.arrow.isOnCycle;
    for (const { row, path, y = '50%', kind = 'line' } of strokesOf(route, laneWidth))
      pieces[row]?.push(html`<svg y="${y}" class="${isAside && 'aside'}"><path class="${kind}" d="${path}"/></svg>`);
  }
  return pieces;
}

function strokesOf(route: Route, laneWidth: number): readonly Stroke[] {
  const { source, at, target, lane } = route;
  const toReason = throughRowsBetween(source, at, SPINE);
  if (target < 0) return [...toReason, { row: at, path: `M${SPINE} -${FAR}V0h6` }];
  if (lane >= 0) return [...toReason, ...detourStrokes(route, GUTTER - 14 - lane * laneWidth)];
  return [
    ...toReason,
    { row: at, path: `M${SPINE} -${FAR}V-8`, y: '100%' },
    { row: at, path: `M${SPINE} -1l-5 -10h10z`, y: '100%', kind: 'head' },
  ];
}

/** From the reason into the margin, up or down along it at `laneX`, and into the target from the left. */
function detourStrokes({ at, target, top, bottom }: Route, laneX: number): readonly Stroke[] {
  const x = laneX.toFixed(1);
  const sign = Math.sign(target - at);
  const turn = `H${Number(x) + BEND}Q${x} 0 ${x} `;
  return [
    { row: at, path: `M${SPINE} -${FAR}V-${BEND}q0 ${BEND} -${BEND} ${BEND}${turn}${sign * BEND}V${sign * FAR}` },
    ...throughRowsBetween(top, bottom, Number(x)),
    { row: target, path: `M${GUTTER - 8} 0${turn}${-sign * BEND}V${-sign * FAR}` },
    { row: target, path: `M${GUTTER} 0l-10 -5v10z`, kind: 'head' },
  ];
}

function throughRowsBetween(top: number, bottom: number, x: number): readonly Stroke[] {
  return Array.from({ length: bottom - top - 1 }, (_, i) => ({ row: top + 1 + i, path: `M${x} -${FAR}V${FAR}` }));
}

/** Names as much of an arrow as its line does not make obvious. Screen readers get all of it. */
function reasonRow({ from, to, names, reason }: Arrow, shown: readonly Operation[], lines: Part): Markup {
  const [start = -1, end = -1] = [from, to].map((operation) => shown.indexOf(operation as Operation));
  const absent = names.filter((_, i) => [start, end][i] === -1).map((name) => `#${name}`);
  const course = start < 0 ? `#${names[0]} to #${names[1]}` : end !== start + 1 && `to #${names[1]}`;
  return html`<li class="reason">${lines}<span class="spoken">#${names[0]} must come before #${names[1]}: </span>
    ${course && html`<b aria-hidden="true">${course}</b> `}${reason}
    ${absent.length > 0 && html` <i>(${absent.join(' and ')} not shown)</i>`}</li>`;
}
