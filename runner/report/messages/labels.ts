import { groupBy } from '../../../src/history/group-by.js';
import { printable } from '../../shared/text.js';
import { arrowCandidates, lossCandidates, messageText, sideCandidates, type Candidate } from './candidates.js';
import { alongLine, Occupied, type Box } from './occupied.js';
import { CAPTION } from './captions.js';
import type { Arrow, Scene } from './scene.js';
import { BOLD, widthOf } from './text-width.js';
import type { Life } from './lives.js';

/** A positioned label. */
export interface Label extends Omit<Candidate, 'boxes' | 'cost'> {
  readonly kind: 'message' | 'loss' | 'news' | 'note';
  /** The ids of its arrows. Empty for an event at a node. */
  readonly arrows: readonly string[];
  /** The untruncated text. */
  readonly full: string;
  /** Whether its message may have carried an operation of the finding. */
  readonly carries: boolean;
}

/** A dot on a node's lane that marks a note, even if its label does not fit. */
export interface Point {
  readonly node: string;
  readonly atNs: number;
  readonly full: string;
}

/** The labels of a scene. */
export interface Labels {
  readonly labels: readonly Label[];
  readonly points: readonly Point[];
}

/**
 * Places labels so that they cover no other text and as few arrows as possible. State changes go first, then losses,
 * messages that may have carried an operation of the finding, other messages, and notes. A broadcast gets one label per
 * direction.
 */
export function labelsOf(scene: Scene): Labels {
  const placer = new LabelPlacer(scene);
  for (const life of scene.story.changes) {
    const full = newsText(life);
    const candidates = sideCandidates(scene, life.node, life.fromNs, full, 11.5 * BOLD);
    placer.place({ kind: 'news', arrows: [], full, carries: false }, candidates);
  }
  for (const arrow of scene.arrows.filter(({ fate }) => fate === 'lost')) {
    const full = lossText(arrow);
    placer.place({ kind: 'loss', arrows: [arrow.id], full, carries: arrow.carries }, lossCandidates(arrow, full));
  }
  const groups = groupsOf(scene.arrows);
  for (const group of [...groups.filter(carries), ...groups.filter((one) => !carries(one))]) {
    const full = group[0] === undefined ? '' : messageText(group[0]);
    const candidates = group.flatMap((arrow) => arrowCandidates(arrow, scene.lanes, carries(group)));
    placer.place({ kind: 'message', arrows: group.map(({ id }) => id), full, carries: carries(group) }, candidates);
  }
  const points = pointsOf(scene);
  for (const { node, atNs, full } of points)
    placer.place({ kind: 'note', arrows: [], full, carries: false }, sideCandidates(scene, node, atNs, full, 10.5));
  return { labels: placer.labels, points };
}

/** Why a message never arrived. */
export function lossText({ message }: Pick<Arrow, 'message'>): string {
  return printable(message.lost ?? 'never arrived');
}

function newsText({ node, news }: Life): string {
  return printable(`${node} ${news}`);
}

function carries(group: readonly Arrow[]): boolean {
  return group.some((arrow) => arrow.carries);
}

/** Groups the arrows of a broadcast, which have the same text, sender, time and direction. */
function groupsOf(arrows: readonly Arrow[]): readonly (readonly Arrow[])[] {
  const broadcast = ({ message: { from, sentNs, sort, detail }, x1, x2 }: Arrow): string =>
    JSON.stringify([from, sentNs, sort, detail, x2 > x1]);
  return [...groupBy(arrows, broadcast).values()];
}

/** Simultaneous notes from one node share a dot. */
function pointsOf({ story }: Scene): readonly Point[] {
  return [...groupBy(story.notes, ({ node, atNs }) => JSON.stringify([node, atNs])).values()].map((notes) => {
    const [{ node, atNs }] = notes;
    return { node, atNs, full: notes.map(({ text }) => printable(text)).join('; ') };
  });
}

/** Knows which parts of a scene are taken, and gives each label the cheapest position that is still free. */
class LabelPlacer {
  readonly labels: Label[] = [];
  readonly #scene: Scene;
  readonly #texts = new Occupied();
  /** The area of each arrow, by id. Covering a thick arrow costs more. */
  readonly #lines = new Occupied();
  readonly #thick: ReadonlySet<string>;

  constructor(scene: Scene) {
    this.#scene = scene;
    this.#thick = new Set(scene.arrows.filter((arrow) => arrow.carries).map(({ id }) => id));
    for (const { x, y1, y2 } of scene.boxes)
      this.#texts.add({ x: x - scene.boxWidth, y: y1, width: scene.boxWidth + 4, height: y2 - y1 }, 'operation');
    for (const { text, y } of scene.captions) {
      const width = widthOf(text, CAPTION.font) + 4;
      this.#texts.add({ x: scene.divide + 8, y: y - 11, width, height: CAPTION.line }, 'caption');
    }
    for (const { id, x1, y1, x2, y2 } of scene.arrows)
      for (const box of alongLine([x1, y1], [x2, y2], 3)) this.#lines.add(box, id);
  }

  /** Leaves the label out if none of the candidates is free. */
  place(label: Pick<Label, 'kind' | 'arrows' | 'full' | 'carries'>, candidates: readonly Candidate[]): void {
    const inside = candidates.filter(({ boxes }) => boxes.every((box) => this.#isInside(box)));
    const best = this.#cheapest(inside, new Set(label.arrows));
    if (best === undefined) return;
    for (const box of best.boxes) this.#texts.add(box, 'label');
    const { text, x, y, angle, anchor } = best;
    this.labels.push({ ...label, text, x, y, angle, anchor });
  }

  #isInside({ x, y, width, height }: Box): boolean {
    const scene = this.#scene;
    return x >= scene.axis && y >= 0 && x + width <= scene.width && y + height <= scene.height;
  }

  #cheapest(candidates: readonly Candidate[], ownArrows: ReadonlySet<string>): Candidate | undefined {
    let best: { readonly candidate: Candidate; readonly cost: number } | undefined;
    for (const candidate of candidates) {
      if (best !== undefined && candidate.cost >= best.cost) continue;
      if (this.#texts.owners(candidate.boxes).size > 0) continue;
      const crossed = [...this.#lines.owners(candidate.boxes)].filter((id) => !ownArrows.has(id));
      const cost = candidate.cost + crossed.reduce((sum, id) => sum + (this.#thick.has(id) ? 2.5 : 1), 0);
      if (best === undefined || cost < best.cost) best = { candidate, cost };
    }
    return best?.candidate;
  }
}
