// The picture of a finding whose operations have names and steps, such as a cycle of transactions. Shapes are placed in
// percent and each row draws its own part of the arrows, so text wraps freely and no script is needed.
import type { Operation } from '../../../src/history/op.js';
import { MAX_REASON, operationAt, scriptIntro, titleOf, type Anomaly } from '../../shared/findings.js';
import { clip, plural } from '../../shared/text.js';
import type { NodeNames } from '../../store/node-names.js';
import { areTimed, callRows, faultRows, foldAxis, foldBands, MAYBE_UNRELATED } from './backdrop.js';
import { html, type Markup, type Part } from './escape.js';
import { foldTime, type FoldedTime } from './folded-time.js';
import { hitRows } from './hits.js';
import { band, middle, percent, track, type Stretch } from './lanes.js';
import { callsDuring, faultsDuring, type Circumstances } from './circumstances.js';
import { nodeLabel, outcomeOf } from './operations.js';

type Actor = NonNullable<Anomaly['cast']>[number];
type Edge = NonNullable<Anomaly['edges']>[number];

/** An actor, shortened to fit the picture. */
interface ShownActor extends Actor {
  /** Undefined if the history could not be read again. */
  readonly operation: Operation | undefined;
}

interface Row extends ShownActor {
  readonly isWrong: boolean;
  /** From invocation to completion. */
  readonly bar: Stretch;
  /** Where the steps are written: in the bar, or beside it if it is too short. */
  readonly text: Stretch;
}

interface Link extends Edge {
  /** From 1, as the step-by-step page counts. */
  readonly number: number;
  readonly source: Row | undefined;
  readonly target: Row | undefined;
}

/** The laid-out picture of a finding. */
interface Picture {
  readonly rows: readonly Row[];
  readonly links: readonly Link[];
  /** The operations of the rows, in order of invocation. */
  readonly shown: readonly Operation[];
  readonly time: FoldedTime;
}

const MAX_ROWS = 40;
const MAX_STEPS = 6;
const MAX_STEP_TEXT = 90;
const MAX_NAME = 24;
/** The part of a track that a step needs, and that it gets beside a bar. */
const STEP_WIDTH = { least: 0.1, beside: 0.2 };
/** On a narrow screen, steps take the whole track, so each arrow is drawn for both layouts. */
const LAYOUTS = ['wide', 'narrow'] as const;
const WHOLE: Stretch = { from: 0.01, to: 0.97 };
/** The space in `read x = [1]` that comes before the value. */
const BEFORE_VALUE = /(?<= =) /;

/** Each operation as a bar that holds its steps, each edge as an arrow through its reason, and then the conclusion. */
export function castFigure(
  anomaly: Anomaly,
  operations: readonly Operation[],
  circumstances?: Circumstances,
  names?: NodeNames,
): Markup {
  const { tally, message } = anomaly;
  const picture = pictureOf(anomaly, operations);
  const { rows, links, shown, time } = picture;
  const causes = circumstances && faultsDuring(involvedOperations(picture), undefined, circumstances);
  const calls = circumstances && callsDuring(involvedOperations(picture), undefined, circumstances);
  const faults = faultRows(causes ?? [], time, 2, names);
  const hits = hitRows(anomaly, involvedOperations(picture), time, circumstances);
  return html`<figure class="lanes proof cast ${rows.length > 3 && 'many'}">
    <p class="kind-name"><b>${clip(titleOf(anomaly), 120)}</b>
      ${tally !== undefined && html` <span>${clip(tally, 160)}</span>`}</p><p class="story">${message}</p>
    <ol aria-label="What each operation did and why it must come before another, then faults">
      ${drawRows(picture, names)}${faults.rows}${hits}${callRows(calls ?? [], time)}</ol>
    ${areTimed(shown) && foldAxis(time)}${conclusion(links, anomaly)}
    <figcaption>${causes?.length === 0 && 'No fault was active. '}${faults.rows.length > 0 && MAYBE_UNRELATED}
      ${readingHints(picture)}
      ${omissions(anomaly, picture, faults.more)}
    </figcaption></figure>${scriptPart(anomaly)}`;
}

/** Each turn is a block of its own, so that it can be selected and copied. */
function scriptPart({ script }: Anomaly): Markup | undefined {
  if (script === undefined) return undefined;
  const turns = script.map(({ session, lines }) => html`<dt>${session}</dt><dd><pre>${lines.join('\n')}</pre></dd>`);
  return html`<div class="script"><p>${scriptIntro(script)}</p><dl>${turns}</dl></div>`;
}

function pictureOf({ cast = [], edges = [], culprit }: Anomaly, operations: readonly Operation[]): Picture {
  const actors = cast.slice(0, MAX_ROWS).map((actor) => shownActor(actor, operations));
  const actorOf = (operation: Operation) => actors.find((actor) => actor.operation === operation);
  const shown = operations.filter((operation) => actorOf(operation) !== undefined);
  const time = foldTime(shown, (operation) => actorOf(operation)?.steps.length ?? 1);
  // Any operation of a cycle may be the wrong one.
  const wrong = edges.length === 0 ? operationAt(shown, culprit) : undefined;
  const rows = actors.map((actor): Row => ({
    ...actor,
    ...placesOf(actor, time),
    isWrong: wrong !== undefined && actor.operation === wrong,
  }));
  const rowAt = (event: number): Row | undefined =>
    rows.find((row) => row.event === event || (row.operation && row.operation === operationAt(shown, event)));
  const links = edges
    .slice(0, 2 * MAX_ROWS)
    .map((edge, i): Link => ({ ...edge, number: i + 1, source: rowAt(edge.from), target: rowAt(edge.to) }));
  return { rows, links, shown, time };
}

function shownActor(actor: Actor, operations: readonly Operation[]): ShownActor {
  return {
    ...actor,
    name: clip(actor.name, MAX_NAME),
    steps: actor.steps.slice(0, MAX_STEPS),
    omitted: (actor.omitted ?? 0) + actor.steps.slice(MAX_STEPS).length,
    operation: operationAt(operations, actor.event),
  };
}

function placesOf({ operation, steps }: ShownActor, time: FoldedTime): Pick<Row, 'bar' | 'text'> {
  const { from, to } = operation ? time.stretchOf(operation) : WHOLE;
  // The right edge belongs to the arrow that closes a cycle.
  const bar = { from, to: Math.min(to, 0.99) };
  const roomAfter = WHOLE.to - bar.to;
  const roomBeside = Math.max(bar.from - WHOLE.from, roomAfter);
  const fitsInBar = bar.to - bar.from >= Math.min(steps.length * STEP_WIDTH.least, roomBeside);
  if (fitsInBar) return { bar, text: bar };
  const width = Math.min(steps.length * STEP_WIDTH.beside, roomBeside);
  return { bar, text: roomAfter >= width ? { from: bar.to, to: bar.to + width } : { from: from - width, to: from } };
}

/** Leaves out a read that merely shows the order of two writes. It may come much later, under other faults. */
function involvedOperations({ links, shown }: Picture): readonly Operation[] {
  const linked = new Set(links.flatMap(({ source, target }) => [source?.operation, target?.operation]));
  const involved = shown.filter((operation) => linked.has(operation));
  return involved.length > 0 ? involved : shown;
}

function readingHints({ rows, shown, time }: Picture): Markup {
  return html`${shown.length > 0 && 'Each bar runs from begin to end, not to scale'}
    ${time.folds.length > 0 && '; shaded gaps are folded time'}${shown.length > 0 && '. '}
    ${rows.some(({ bar, text }) => bar !== text) && 'Steps that do not fit are beside their bar. '}
    ${rows.some(({ steps }) => steps.length > 1) && 'Steps are in order, but their times are not known. '}`;
}

function omissions({ cast = [], edges = [] }: Anomaly, { rows, links }: Picture, moreFaults: number): Part {
  const omitted: string[] = [];
  if (cast.length > rows.length) omitted.push(plural(cast.length - rows.length, 'more operation'));
  if (edges.length > links.length) omitted.push(plural(edges.length - links.length, 'more edge'));
  if (moreFaults > 0) omitted.push(plural(moreFaults, 'more fault'));
  return omitted.length > 0 && `Not shown: ${omitted.join(', ')}.`;
}

/** Arrows lead down to the next row, and one leads back up along the right edge. Other edges only get their reasons. */
function drawRows({ rows, links, time }: Picture, names?: NodeNames): Part {
  const at = (row: Row | undefined): number => (row === undefined ? NaN : rows.indexOf(row));
  const down = rows.map((_, i) => links.find(({ source, target }) => at(source) === i && at(target) === i + 1));
  const back = links.findLast(({ source, target }) => at(target) <= at(source) && down[at(source)] === undefined);
  const top = at(back?.target);
  const bottom = at(back?.source);
  const folds = foldBands(time);
  const rail = back && arrow(back, () => line([1, 0], [1, 1]));
  const drawn = rows.map((row, i) => {
    const link = down[i];
    const passing = top <= i && i <= bottom && rail;
    return [
      back && i === top && html`<li class="lane turn" aria-hidden="true">${track([folds, arrow(back, arrival)])}</li>`,
      actorRow(row, links, [folds, passing], names),
      link && reasonRow(link, [folds, arrow(link, descent), passing]),
      back && i === bottom && reasonRow(back, [folds, arrow(back, departure)], 1),
    ];
  });
  const withoutArrow = links.filter((link) => link !== back && !down.includes(link));
  return [drawn, withoutArrow.map((link) => reasonRow(link, folds))];
}

function actorRow(row: Row, links: readonly Link[], backdrop: Part, names?: NodeNames): Markup {
  const { steps, operation, isWrong, bar, text } = row;
  const ending = operation && outcomeOf(operation);
  const shapes = [
    ending === 'unknown' && band('later', { from: bar.to, to: Math.max(bar.to, 0.99) }),
    band(operation ? 'call' : 'untimed', bar),
  ];
  const items = steps.map((step, i) => stepItem(step, linksAt(row, i, links)));
  const content = html`${spacer(text.from)}<ol>${items}</ol>${spacer(1 - text.to)}`;
  return html`<li class="lane actor ${isWrong ? 'wrong' : ending}">${actorLabel(row, names)}
    ${track([backdrop, html`<g class="span">${shapes}</g>`], content)}</li>`;
}

/** The links that begin or end at a step of a row. */
function linksAt(row: Row, step: number, links: readonly Link[]): readonly Link[] {
  return links.filter(
    ({ source, fromStep, target, toStep }) =>
      (source === row && fromStep === step) || (target === row && toStep === step),
  );
}

function stepItem(step: string, links: readonly Link[]): Markup {
  const numbers = links.map(({ number }) => number).join(' ');
  // A line breaks before a value rather than inside it.
  const phrases = clip(step, MAX_STEP_TEXT)
    .split(BEFORE_VALUE)
    .map((phrase, n) => html`${n > 0 && ' '}<span>${phrase}</span>`);
  return html`<li><code data-edges="${numbers}">${phrases}</code></li>`;
}

function actorLabel({ name, outcome = '', isWrong, operation, by, omitted = 0 }: Row, names?: NodeNames): Markup {
  return html`<div class="label">
    <b>${name}</b> ${clip(outcome, 60)}${isWrong && html`<small class="wrong-mark">✗ wrong answer</small>`}
    <small>${operation ? nodeAndProcess(operation, names) : by}</small>
    ${omitted > 0 && html`<small>${plural(omitted, 'step')} not shown</small>`}</div>`;
}

function nodeAndProcess(operation: Operation, names?: NodeNames): string {
  const node = nodeLabel(operation, names, 16);
  const process = `process\u00a0${operation.invoke.process}`;
  return node === undefined ? process : `${node} · ${process}`;
}

/** The reason covers the middle of its arrow: the spacers shrink in proportion, so that point stays within it. */
function reasonRow(link: Link, shapes: Part, end = endOf(link, 'wide')): Markup {
  const { number, source, target, from, to, reason } = link;
  const at = (startOf(link, 'wide') + end) / 2;
  const content = html`${spacer(at)}<p data-edge="${number}">
    <b>${source?.name ?? `#${from}`} must come before ${target?.name ?? `#${to}`}:</b> ${clip(reason, MAX_REASON)}</p>
    ${spacer(1 - at)}`;
  return html`<li class="lane because">${track(shapes, content)}</li>`;
}

function conclusion(links: readonly Link[], { rule }: Anomaly): Markup | false {
  const end = links.findIndex(({ target }) => target !== undefined && target === links[0]?.source);
  const cycle = links.slice(0, end + 1);
  const isClosed = end >= 0 && cycle.every(({ source }, i) => source && source === cycle.at(i - 1)?.target);
  const names = [...cycle, ...cycle.slice(0, 1)].map(({ source }) => source?.name);
  const chain = (names.length > 7 ? [...names.slice(0, 2), '…', ...names.slice(-2)] : names).join(' before ');
  const words = html`${isClosed && html`<b>${chain}: no order can satisfy that.</b> `}${clip(rule ?? '', 600)}`;
  return (isClosed || rule !== undefined) && html`<p class="conclusion">${words}</p>`;
}

type Layout = (typeof LAYOUTS)[number];
type Point = readonly [x: number, y: number];

/** An edge without a step, such as one of real time, leads from the end of a bar to the start of another. */
function anchor(row: Row | undefined, step: number | undefined, side: keyof Stretch, layout: Layout): number {
  if (row === undefined) return middle(WHOLE);
  if (step === undefined || row.steps[step] === undefined) return row.bar[side];
  const { from, to } = layout === 'wide' ? row.text : WHOLE;
  return from + ((to - from) * (step + 0.5)) / row.steps.length;
}

const startOf = ({ source, fromStep }: Link, layout: Layout): number => anchor(source, fromStep, 'to', layout);
const endOf = ({ target, toStep }: Link, layout: Layout): number => anchor(target, toStep, 'from', layout);

function arrow(link: Link, draw: (start: number, end: number) => Part): Markup {
  const both = LAYOUTS.map((one) => html`<g class="${one}">${draw(startOf(link, one), endOf(link, one))}</g>`);
  return html`<g class="arrow" data-edge="${link.number}">${both}</g>`;
}

const descent = (start: number, end: number): Part => [line([start, 0], [start, 0.45], [end, 0.45]), tip(end, 0.45)];
const departure = (start: number): Part => line([start, 0], [start, 0.55], [1, 0.55], [1, 0]);
const arrival = (_: number, end: number): Part => [line([1, 1], [1, 0.1], [end, 0.1]), tip(end, 0.1)];

/** The last leg of an arrow, down to the lower edge of its row. */
function tip(x: number, y: number): Markup {
  return html`<svg x="${percent(x)}" y="100%"><path class="head" d="M0 0l-6 -10h12z"/></svg>
    ${line([x, y], [x, 0.9])}`;
}

function line(...points: readonly Point[]): Part {
  return points.slice(1).map(([x2, y2], i) => {
    const [x1, y1] = points[i] ?? [x2, y2];
    return html`<line x1="${percent(x1)}" y1="${percent(y1)}" x2="${percent(x2)}" y2="${percent(y2)}"/>`;
  });
}

/** The page's policy forbids style attributes, so an empty picture provides the width. */
function spacer(width: number): Markup {
  return html`<svg class="spacer" width="${percent(width)}" aria-hidden="true"></svg>`;
}
