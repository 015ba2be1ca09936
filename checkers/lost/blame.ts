/** Finds the fault that is to blame for a lost write. */
import {
  abandonsWrites,
  disappearanceOf,
  firstPosition,
  hadNoOtherFault,
  NS_PER_S,
  scenesOf,
  SpanIndex,
  storingTiers,
  tierOf,
  type History,
  type RecordedFault,
  type Tier,
} from '../../src/internal.js';
import { isAbandonedAt } from '../shared/rows.js';
import { listOf } from '../shared/words.js';
import { nodeOf, timeOf, type LostElement } from './lost-element.js';

/** Replication lags, and a cut takes hold before it is recorded, so a loss may reach this far beyond its fault. */
export const NEAR_NS = NS_PER_S;

/** The nodes that may have held a write. A stateless node passes it on. Undefined if any node may have. */
type Holders = readonly string[] | undefined;

/** A system may lose many writes among many faults, so no question visits all faults. */
export class Blame {
  readonly #faults: readonly RecordedFault[];
  readonly #history: History;
  readonly #tiers: readonly Tier[];
  readonly #abandoning: readonly RecordedFault[];
  /** The other faults, with a steered election split into its scenes, and the position of each. */
  readonly #positions: ReadonlyMap<RecordedFault, number>;
  readonly #active: SpanIndex<RecordedFault>;
  readonly #starting: SpanIndex<RecordedFault>;
  /** By the node that acknowledged a write, the faults that can lose the data of its holders. */
  readonly #losing = new Map<string | undefined, SpanIndex<RecordedFault>>();

  constructor(faults: readonly RecordedFault[], history: History, tiers: readonly Tier[]) {
    const scenes = faults.filter((fault) => !abandonsWrites(fault)).flatMap(scenesOf);
    this.#faults = faults;
    this.#history = history;
    this.#tiers = tiers;
    this.#abandoning = faults.filter(abandonsWrites);
    this.#positions = new Map(scenes.map((scene, position) => [scene, position]));
    this.#active = new SpanIndex(scenes, ({ from, ending }) => [from, ending]);
    this.#starting = byStart(scenes);
  }

  faultOf(element: LostElement): RecordedFault | undefined {
    return this.#abandoningFault(element) ?? this.#faultNear(timeOf(element), nodeOf(element));
  }

  /** The fault of an abandoned write to the element's key, if nothing else happened when the element went missing. */
  #abandoningFault(element: LostElement): RecordedFault | undefined {
    const abandoning = this.#abandoning;
    if (abandoning.length === 0 || element.step !== undefined) return undefined;
    const { table, clientsByKey } = this.#history;
    const ofKey = clientsByKey.get(element.key);
    if (ofKey === undefined || !ofKey.rows.some((row) => isAbandonedAt(table, row))) return undefined;
    const { good, bad, abandoned } = disappearanceOf(element.add, element.read, [...ofKey]);
    const write = abandoned.at(-1);
    if (write === undefined || !hadNoOtherFault([good, write, bad], this.#faults)) return undefined;
    const isLater = (position: number): boolean =>
      (abandoning[position] as RecordedFault).startIndex >= write.invoke.index;
    return abandoning[firstPosition(abandoning.length, isLater) - 1];
  }

  /**
   * Prefers an active fault that cut off or targeted a holder; any cut may have hit an unknown node. Otherwise picks
   * the nearer of the next fault that can lose a holder's data and the last active one.
   */
  #faultNear(time: number, node: string | undefined): RecordedFault | undefined {
    if (this.#positions.size === 0) return undefined;
    const holders = holdersOf(node, this.#tiers);
    const active = this.#active.touching(time);
    const hit = active.findLast((fault) => hits(fault, holders));
    if (hit !== undefined) return hit;
    const next = this.#nextToUndo(time, node, holders);
    const last = active.at(-1) ?? this.#active.lastBefore(time);
    if (next === undefined || last === undefined) return next ?? last;
    const isNextNearer = next.from - time < time - last.ending;
    return active.length > 0 || isNextNearer ? next : last;
  }

  /** The first later fault that can lose what the holders got at this time. Unless it loses data, it must come soon. */
  #nextToUndo(time: number, node: string | undefined, holders: Holders): RecordedFault | undefined {
    const isSoon = ({ from }: RecordedFault): boolean => time < from && from < time + NEAR_NS;
    const soon = this.#starting
      .touching(time, time + NEAR_NS)
      .find((fault) => isSoon(fault) && fault.harm.losesData !== true && hits(fault, holders));
    const losing = this.#losingData(node, holders).firstAfter(time);
    if (soon === undefined || losing === undefined) return soon ?? losing;
    return (this.#positions.get(soon) as number) < (this.#positions.get(losing) as number) ? soon : losing;
  }

  #losingData(node: string | undefined, holders: Holders): SpanIndex<RecordedFault> {
    const loses = ({ harm, targets }: RecordedFault): boolean =>
      harm.losesData === true && (holders?.some((holder) => targets.includes(holder)) ?? true);
    const index = this.#losing.get(node) ?? byStart([...this.#positions.keys()].filter(loses));
    this.#losing.set(node, index);
    return index;
  }
}

function byStart(faults: readonly RecordedFault[]): SpanIndex<RecordedFault> {
  return new SpanIndex(faults, ({ from }) => [from, from]);
}

export function isStateless(node: string | undefined, tiers: readonly Tier[]): boolean {
  return node !== undefined && tierOf(node, tiers)?.keepsData === false;
}

function holdersOf(node: string | undefined, tiers: readonly Tier[]): Holders {
  if (node === undefined) return undefined;
  return isStateless(node, tiers) ? [node, ...storingTiers(tiers).flatMap(({ nodes }) => nodes)] : [node];
}

function hits(fault: RecordedFault, holders: Holders): boolean {
  if (holders === undefined) return fault.grudge !== undefined || fault.harm.state === 'partly cut';
  return holders.some((node) => cutOff(node, fault) !== undefined || fault.targets.includes(node));
}

/** Describes which peers a fault cut a node off from. Returns undefined if it records no cut for this node. */
export function cutOff(node: string, { grudge = {} }: RecordedFault, it = 'it'): string | undefined {
  const unheard = grudge[node] ?? [];
  const deaf = Object.keys(grudge).filter((other) => grudge[other]?.includes(node) === true);
  if (unheard.length === 0 && deaf.length === 0) return undefined;
  if (deaf.length === 0) return `${it} could not receive from ${listOf(unheard)}`;
  if (unheard.length === 0) return `${listOf(deaf)} could not receive from ${it}`;
  return `${it} was cut off from ${listOf([...new Set([...unheard, ...deaf])].sort())}`;
}
