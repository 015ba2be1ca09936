import { D3Node, type SvgSelection } from 'd3-node';
import type { FaultCounts, Reach } from '../../../src/history/reach.js';
import { plural, printable } from '../../shared/text.js';
import { BOLD, fit, widthOf } from '../messages/text-width.js';
import { faultTags, totalOf, type Tag } from '../reach-words.js';
import type { Tier } from '../../store/tiers.js';
import { draw, drawPath } from './frame.js';
import { orderOf, portOf, routesOf, type Route } from './tier-layout.js';

/** Sizes in pixels. `head` is the room for a tier's name and nodes, and `gap` that between two boxes. */
const BOX = { width: 250, padding: 10, head: 46, gap: 44 };
const TAG = { height: 18, padding: 6, gap: 4 };
/** The sizes of parts/tiers.css. */
const FONT = { name: 14, text: 12, tag: 11 };
const LANE = 20;
/** With more lanes than this, only its dashes show that a link in a lane got no faults. Labels would hide lines. */
const FEW_LANES = 3;
const CORNER = 6;
/** The links between neighbors run down this far from the left edge. */
const SPINE = 24;
const CLIENTS_HEIGHT = 36;
const MARGIN = 2;

/** What the picture shows. */
export interface TierFacts extends Pick<Reach, 'pairs'> {
  readonly tiers: readonly Tier[];
  readonly faultsOf: (tier: Tier) => FaultCounts;
  /** The user's names for the nodes of a tier. */
  readonly nodesOf: (tier: Tier) => readonly string[];
  /** The nemeses of the run. */
  readonly nemeses: readonly string[];
}

interface PlacedTag extends Tag {
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

interface Box {
  readonly tier: Tier;
  readonly top: number;
  readonly bottom: number;
  readonly tags: readonly PlacedTag[];
}

/** Returns an SVG with a box for each tier and a line for each link, both with their faults. The page styles it. */
export function tiersChart(facts: TierFacts): string {
  const order = orderOf(facts.tiers, facts.pairs);
  const routes = routesOf(order, facts.pairs);
  const boxes = boxesOf(order, facts);
  const lanes = Math.max(0, ...routes.map(({ lane = -1 }) => lane + 1));
  const width = BOX.width + (lanes + 0.5) * LANE + 2 * MARGIN;
  const height = (boxes.at(-1)?.bottom ?? 0) + MARGIN;
  const node = new D3Node();
  const svg = node.createSVG(width, height, {
    viewBox: `${-MARGIN} 0 ${width} ${height}`,
    role: 'img',
    'aria-label': 'The tiers and their links, with the faults that each got. The tables say the same.',
  });
  if (order[0]?.hasClients === true) drawClients(svg);
  for (const route of routes) drawLink(svg, route, boxes, routes);
  const labeled = routes.filter(
    ({ lane, pair }) => lane === undefined || lanes <= FEW_LANES || totalOf(pair.faults) > 0,
  );
  for (const route of labeled) labelLink(svg, route, boxes, routes);
  for (const box of boxes) drawBox(svg.append('g'), box, facts);
  return node.svgString();
}

function boxesOf(order: readonly Tier[], { faultsOf, nemeses }: TierFacts): readonly Box[] {
  const boxes: Box[] = [];
  let top = CLIENTS_HEIGHT;
  for (const tier of order) {
    const tags = placeTags(faultTags(faultsOf(tier), nemeses), top + BOX.head);
    const bottom = (tags.at(-1)?.y ?? top) + TAG.height + BOX.padding;
    boxes.push({ tier, top, bottom, tags });
    top = bottom + BOX.gap;
  }
  return boxes;
}

/** Fills the lines of a box with tags, as with words. */
function placeTags(tags: readonly Tag[], top: number): readonly PlacedTag[] {
  let x = BOX.padding;
  let y = top;
  return tags.map((tag) => {
    const text = fit(printable(tag.text), BOX.width - 2 * (BOX.padding + TAG.padding), FONT.tag);
    const width = Math.ceil(widthOf(text, FONT.tag)) + 2 * TAG.padding;
    if (x > BOX.padding && x + width > BOX.width - BOX.padding) [x, y] = [BOX.padding, y + TAG.height + TAG.gap];
    const placed = { ...tag, text, x, y, width };
    x += width + TAG.gap;
    return placed;
  });
}

function drawClients(svg: SvgSelection): void {
  draw(svg, 'text', { class: 'clients', x: SPINE, y: 12, 'text-anchor': 'middle' }, 'clients');
  drawPath(svg, 'arrow', `M${SPINE} 17V${CLIENTS_HEIGHT - 1}m-4 -6l4 6l4 -6`);
}

function drawBox(group: SvgSelection, { tier, top, bottom, tags }: Box, { faultsOf, nodesOf }: TierFacts): void {
  const room = BOX.width - 2 * BOX.padding;
  const look = totalOf(faultsOf(tier)) === 0 ? 'tier gap' : 'tier';
  const nodes = printable(nodesOf(tier).join(', '));
  // An arrow shows the clients of the first tier.
  const role = roleOf({ ...tier, hasClients: tier.hasClients && top > CLIENTS_HEIGHT });
  const name = fit(printable(tier.name), room - widthOf(role, FONT.text) - TAG.gap, FONT.name * BOLD);
  const nodesText = widthOf(nodes, FONT.text) <= room ? nodes : `${plural(tier.nodes.length, 'node')}: ${nodes}`;
  draw(group, 'title', {}, `${printable(tier.name)}: ${nodes}`);
  draw(group, 'rect', { class: look, y: top, width: BOX.width, height: bottom - top, rx: CORNER });
  draw(group, 'text', { class: 'name', x: BOX.padding, y: top + 21 }, name);
  draw(group, 'text', { x: BOX.width - BOX.padding, y: top + 21, 'text-anchor': 'end' }, role);
  draw(
    group,
    'text',
    { x: BOX.padding, y: top + 38 },
    nodes === tier.name ? '1 node' : fit(nodesText, room, FONT.text),
  );
  for (const { text, isGap, x, y, width } of tags) {
    const tag = group.append('g').attr('class', isGap ? 'tag gap' : 'tag');
    draw(tag, 'rect', { x, y, width, height: TAG.height, rx: TAG.height / 2 });
    draw(tag, 'text', { x: x + width / 2, y: y + 13, 'text-anchor': 'middle' }, text);
  }
}

/** "has clients", "stateless", both or neither. */
export function roleOf({ hasClients, keepsData }: Tier): string {
  const roles: string[] = [];
  if (hasClients) roles.push('has clients');
  if (!keepsData) roles.push('stateless');
  return roles.join(', ');
}

/** Where a link runs down, and from where to where. */
function courseOf(route: Route, boxes: readonly Box[], routes: readonly Route[]) {
  const { upper, lower, lane } = route;
  if (lane === undefined) return { x: SPINE, from: boxes[upper]?.bottom ?? 0, to: boxes[lower]?.top ?? 0 };
  const port = (row: number): number => {
    const { top = 0, bottom = 0 } = boxes[row] ?? {};
    return Math.round(top + (bottom - top) * portOf(route, row, routes));
  };
  return { x: BOX.width + (lane + 1) * LANE, from: port(upper), to: port(lower) };
}

function drawLink(svg: SvgSelection, route: Route, boxes: readonly Box[], routes: readonly Route[]): void {
  const { x, from, to } = courseOf(route, boxes, routes);
  const around = `H${x - CORNER}q${CORNER} 0 ${CORNER} ${CORNER}V${to - CORNER}q0 ${CORNER} -${CORNER} ${CORNER}`;
  const path = route.lane === undefined ? `M${x} ${from}V${to}` : `M${BOX.width} ${from}${around}H${BOX.width}`;
  drawPath(svg, totalOf(route.pair.faults) === 0 ? 'link gap' : 'link', path);
}

/** The label of a link in a lane lies along it, so that it cannot be taken for that of another. */
function labelLink(svg: SvgSelection, route: Route, boxes: readonly Box[], routes: readonly Route[]): void {
  const { x, from, to } = courseOf(route, boxes, routes);
  const { tiers, faults } = route.pair;
  const words = printable(
    faultTags(faults)
      .map(({ text }) => text)
      .join(', '),
  );
  const total = totalOf(faults);
  const room = route.lane === undefined ? BOX.width - SPINE : to - from - 2 * (CORNER + TAG.padding);
  const text = widthOf(words, FONT.tag) <= room ? words : plural(total, 'fault');
  const width = Math.ceil(widthOf(text, FONT.tag)) + 2 * TAG.padding;
  const middle = (from + to) / 2;
  const turn = route.lane === undefined ? `translate(${width / 2 - SPINE / 2} 0)` : 'rotate(90)';
  const tag = svg.append('g').attr('class', total === 0 ? 'tag gap' : 'tag');
  tag.attr('transform', `translate(${x} ${middle}) ${turn}`);
  draw(tag, 'title', {}, `${printable(tiers.join(' – '))}: ${words}`);
  draw(tag, 'rect', { x: -width / 2, y: -TAG.height / 2, width, height: TAG.height, rx: TAG.height / 2 });
  draw(tag, 'text', { y: 4, 'text-anchor': 'middle' }, text);
}
