/** Moves slots between the shards of a Redis Cluster, with the commands of `redis-cli --cluster reshard`. */
import { labelOf, messageOf, retry, type Clock, type Node, type Random } from '../../../src/internal.js';
import type { Reply } from '../resp.js';
import { KeyConflict, migrateCommand, Migration, type Ends, type Send } from './migration.js';
import type { Place, Placement } from './placement.js';
import { ask } from './servers.js';
import type { Shards } from './shards.js';
import { foreignKeysIn, keysIn, requirePortable } from './slot-keys.js';
import { isAbsent, ownerIn, owns, slotCount, viewAt, type View } from './slots.js';

interface Move extends Place {
  readonly from: string;
  readonly to: string;
  readonly migration: Migration;
}

/** The primaries of a move, and all members that answer. */
interface Parties extends Ends {
  readonly views: readonly View[];
}

/** The slot of a move has gone to a shard that has no part in it. */
class Overtaken extends Error {}

/** The source lists keys that MIGRATE does not find. */
class Stalled extends Error {}

export interface Ownership {
  /** The start of the run's own keys. */
  readonly prefix: string;
  /** Whether only those may move, because a fault during a move could lose the keys of others. */
  readonly movesOnlyOwn: boolean;
}

const NO_PAUSE = async (): Promise<void> => undefined;

/** A move takes one of this many keys that were written last. */
const LATEST_KEYS = 3;
/** The longest pause between two steps, in milliseconds. Without it, clients and faults would rarely meet a move. */
const MAX_PAUSE_MS = 200;
const VIEW_MS = 1000;
const COMMAND_MS = 3000;
const MIGRATE_BATCH = 10;
/** How long the news of a move may take to reach every member, and how often to look. */
const AGREEMENT = { withinMs: 3000, pauseMs: 50 };

/**
 * The moves of one run. A move stays unfinished until every member knows the slot's new owner. Redis forgets a move at
 * a failover, so the keys that had already left would look lost if nothing finished it.
 */
export class Resharder {
  #unfinished: Move | undefined;
  #turn: Promise<unknown> = Promise.resolve();
  /** For each slot that is not on its original shard, the move from there to where it is now. */
  readonly #away = new Map<number, Move>();

  constructor(
    private readonly shards: Shards,
    private readonly placement: Placement,
    private readonly clock: Clock,
    private readonly ownership: Ownership,
  ) {}

  /** The slot of the move that is not finished, if any. */
  get openSlot(): number | undefined {
    return this.#unfinished?.slot;
  }

  /** The slots that the run has taken from their original shards. */
  get movedSlots(): readonly number[] {
    return [...this.#away.keys()];
  }

  /** Moves the slot of a key that is in use. If a fault has interrupted the last move, it finishes that instead. */
  reshard(random: Random, signal: AbortSignal): Promise<string> {
    return this.#inTurn(async () => {
      const pause = (): Promise<void> => this.clock.sleep(random.int(MAX_PAUSE_MS), signal);
      const interrupted = this.#unfinished;
      const move = interrupted ?? (await this.#choose(random, signal));
      await this.#carryOut(move, pause, signal);
      return `${interrupted === undefined ? 'moved' : 'finished moving'} ${describe(move)}`;
    });
  }

  /**
   * Finishes the move that a fault has interrupted, if any. Rejects if that is not possible yet. If it never will be,
   * the slot stays open, and its two primaries go on serving it together.
   */
  async finish(signal: AbortSignal): Promise<void> {
    // The clients of a run go on while it waits for a failover to end, and so do the moves.
    const move = this.#unfinished;
    if (move === undefined) return;
    await this.#inTurn(async () => {
      if (this.#unfinished === move) await this.#carryOut(move, NO_PAUSE, signal);
    }).catch((error: unknown) => {
      if (!isLasting(error)) throw error;
    });
  }

  /** Closes the slot of a move that cannot be finished, unless that would hide a key. */
  cancel(signal: AbortSignal): Promise<void> {
    return this.#inTurn(async () => {
      const move = this.#unfinished;
      if (move === undefined) return;
      const parties = await this.#partiesOf(move, signal);
      if (owns(parties.source.self, move.slot)) await this.#cancel(move, parties, signal);
    });
  }

  /** Gives the empty slots back to their original shards. After an error, it can be called again. */
  moveBack(signal: AbortSignal): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#unfinished !== undefined) await this.#carryOut(this.#unfinished, NO_PAUSE, signal);
      for (const away of this.#away.values()) {
        const move = this.#moveOf(away, away.to, away.from);
        const { source } = await this.#partiesOf(move, signal);
        const keys = await this.#keysAt(source.node, move.slot, signal);
        if (keys.length === 0 && owns(source.self, move.slot)) await this.#carryOut(move, NO_PAUSE, signal);
      }
    });
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const mine = this.#turn.then(work, work);
    this.#turn = mine;
    return mine;
  }

  /** Takes a slot with the keys of others only if every slot in use has some. */
  async #choose(random: Random, signal: AbortSignal): Promise<Move> {
    const inUse = this.placement.latest(LATEST_KEYS);
    if (inUse.length === 0) throw new Error('no key has been written yet');
    const views = await this.#views(signal);
    const areOwn = await Promise.all(inUse.map(({ slot }) => this.#hasOnlyOwnKeys(slot, views, signal)));
    const unshared = inUse.filter((_, i) => areOwn[i]);
    const place = random.pick(unshared.length > 0 ? unshared : inUse);
    const from = this.shards.ownerOf(place.slot) ?? '';
    return this.#moveOf(place, from, random.pick(this.shards.names.filter((name) => name !== from)));
  }

  async #hasOnlyOwnKeys(slot: number, views: readonly View[], signal: AbortSignal): Promise<boolean> {
    const owner = views.find(({ self }) => owns(self, slot));
    if (owner === undefined) return false;
    const keys = await this.#foreignKeysAt(owner.node, slot, signal).catch(() => undefined);
    return keys?.length === 0;
  }

  #moveOf(place: Place, from: string, to: string): Move {
    return { ...place, from, to, migration: new Migration(this.ownership.prefix) };
  }

  /** Does what is left of a move, whatever state the members are in. */
  async #carryOut(move: Move, pause: () => Promise<void>, signal: AbortSignal): Promise<void> {
    try {
      const parties = await this.#partiesOf(move, signal);
      await this.#giveUpIfOvertaken(move, parties, signal);
      if (this.#unfinished === undefined) {
        requireMovable(move, parties);
        await this.#requireCommands(move, parties, signal);
        await this.#requireHarmless(move, parties, signal);
      }
      this.#unfinished = move;
      await this.#handOver(move, parties, pause, signal).catch(async (error: unknown) => {
        if (isRefusal(error) || error instanceof Stalled) await this.#cancel(move, parties, signal);
        throw error;
      });
      this.shards.noteMove(move.slot, move.to);
      await this.#announce(move.slot, parties, signal);
      await this.#untilAgreed(move.slot, parties.target, signal);
      this.#noteFinished(move);
      this.#unfinished = undefined;
    } catch (cause) {
      const state = this.#unfinished === undefined ? 'could not begin' : 'has not finished';
      throw new Error(`${state} moving ${describe(move)}: ${messageOf(cause)}`, { cause });
    }
  }

  #noteFinished(move: Move): void {
    const { from } = this.#away.get(move.slot) ?? move;
    if (from === move.to) this.#away.delete(move.slot);
    else this.#away.set(move.slot, { ...move, from });
  }

  /** The views of the members that answer. */
  async #views(signal: AbortSignal): Promise<readonly View[]> {
    const inTime = this.clock.within(VIEW_MS, signal);
    const answers = await Promise.all(this.shards.nodes.map((node) => viewAt(node, inTime).catch(() => [])));
    return answers.flat();
  }

  /** A primary that is cut off may have been replaced, and giving it a slot would raise its epoch above the new one. */
  async #partiesOf({ from, to }: Move, signal: AbortSignal): Promise<Parties> {
    const views = await this.#views(signal);
    const source = this.shards.primaryIn(views, from);
    const target = this.shards.primaryIn(views, to);
    if (source === undefined) throw new Error(`no primary of ${from} answers`);
    if (target === undefined) throw new Error(`no primary of ${to} answers`);
    requireInTouch(source, target);
    requireInTouch(target, source);
    return { source, target, views };
  }

  /** Someone else may have moved the slot to a third shard. Giving it to the target would then delete its keys. */
  async #giveUpIfOvertaken(move: Move, parties: Parties, signal: AbortSignal): Promise<void> {
    const owner = this.shards.shardOf(ownerIn(parties.source, move.slot));
    if (owner === undefined || owner === move.from || owner === move.to) return;
    this.shards.noteMove(move.slot, owner);
    if (this.#unfinished !== undefined) await this.#cancel(move, parties, signal);
    throw new Overtaken(`someone else has moved it to ${owner}`);
  }

  async #handOver(move: Move, parties: Parties, pause: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const { slot } = move;
    const { source, target } = parties;
    if (owns(target.self, slot)) {
      // The members that have missed the move accept it only from the owner with the highest epoch.
      await this.#send(target.node, ['CLUSTER', 'BUMPEPOCH'], signal);
      return;
    }
    await this.#setSlot(target.node, slot, ['IMPORTING', source.self.id], signal);
    if (owns(source.self, slot)) {
      // While it imports a slot, a member ignores news about it. After a failover of the source, it would go down.
      if (ownerIn(target, slot) !== source.self.id)
        await this.#setSlot(target.node, slot, ['NODE', source.self.id], signal);
      await this.#setSlot(source.node, slot, ['MIGRATING', target.self.id], signal);
      await pause();
      await this.#moveKeys(move, parties, signal);
      await pause();
    }
    await this.#setSlot(target.node, slot, ['NODE', target.self.id], signal);
  }

  async #moveKeys({ slot, migration }: Move, parties: Parties, signal: AbortSignal): Promise<void> {
    const send: Send = (node, command, preface) => ask(node, command, this.clock.within(COMMAND_MS, signal), preface);
    const { node } = parties.source;
    let keys = await this.#keysAt(node, slot, signal);
    while (keys.length > 0) {
      const hasChanged = await migration.move(keys, parties, send, signal);
      const left = await this.#keysAt(node, slot, signal);
      // MIGRATE does not find a key that has just expired either, but that one is gone from the list.
      const areAllLeft = keys.every((key) => left.some((other) => other.equals(key)));
      if (!hasChanged && areAllLeft) throw new Stalled(`${labelOf(node)} lists keys that MIGRATE does not find`);
      keys = left;
    }
  }

  async #requireHarmless({ slot }: Move, { source }: Parties, signal: AbortSignal): Promise<void> {
    const keys = await this.#foreignKeysAt(source.node, slot, signal);
    if (keys.length === 0) return;
    if (this.ownership.movesOnlyOwn)
      throw new Error('it has keys of yours, which a fault during the move could lose. Use --nemesis admin alone');
    await requirePortable(source.node, keys, this.clock.within(COMMAND_MS, signal));
  }

  /** Finds a denied command before the slot is open, because clients may then create keys at the target at once. */
  async #requireCommands({ slot, tag }: Move, parties: Parties, signal: AbortSignal): Promise<void> {
    const { source, target } = parties;
    const absentKey = `${this.ownership.prefix}{${tag}}`;
    await this.#send(source.node, [...(await migrateCommand(parties, signal)), absentKey], signal);
    for (const { node } of [source, target]) await this.#keysAt(node, slot, signal);
  }

  /** Closes the slot again and forgets the move, unless the target has the slot or one of its keys. */
  async #cancel({ slot }: Move, { source, target }: Parties, signal: AbortSignal): Promise<void> {
    if (owns(target.self, slot)) return;
    const close = ({ node }: View): Promise<unknown> =>
      this.#setSlot(node, slot, ['STABLE'], signal).catch((error: unknown) => {
        // A member that refuses SETSLOT has not opened the slot either.
        if (!isRefusal(error)) throw error;
      });
    // From here on, no client can create a key at the target.
    await close(target);
    const arrived = await this.#keysAt(target.node, slot, signal);
    if (arrived.length > 0) {
      await this.#setSlot(target.node, slot, ['IMPORTING', source.self.id], signal);
      return;
    }
    await close(source);
    this.#unfinished = undefined;
  }

  #keysAt(node: Node, slot: number, signal: AbortSignal): Promise<readonly Buffer[]> {
    return keysIn(node, slot, MIGRATE_BATCH, this.clock.within(COMMAND_MS, signal));
  }

  #foreignKeysAt(node: Node, slot: number, signal: AbortSignal): Promise<readonly Buffer[]> {
    return foreignKeysIn(node, slot, this.ownership.prefix, this.clock.within(COMMAND_MS, signal));
  }

  /** Tells the source, and then the other primaries, which would also learn it from the target. */
  async #announce(slot: number, { source, target, views }: Parties, signal: AbortSignal): Promise<void> {
    const tell = ({ node }: View) => this.#setSlot(node, slot, ['NODE', target.self.id], signal);
    await tell(source);
    const others = views.filter((view) => view !== source && view !== target && view.self.follows === undefined);
    await Promise.allSettled(others.map(tell));
  }

  /** A replica that is promoted before it knows would undo the move, or leave the slot without an owner. */
  async #untilAgreed(slot: number, target: View, signal: AbortSignal): Promise<void> {
    const limit = this.clock.within(AGREEMENT.withinMs, signal);
    const requireKnown = async (node: Node): Promise<void> => {
      const view = await viewAt(node, this.clock.within(VIEW_MS, signal));
      if (ownerIn(view, slot) !== target.self.id) throw new Error(`${labelOf(node)} has not learned of the move`);
    };
    const attempt = () => Promise.all(this.shards.nodes.map(requireKnown));
    await retry(attempt, { clock: this.clock, signal: limit, pauseMs: AGREEMENT.pauseMs });
  }

  #setSlot(node: Node, slot: number, state: readonly string[], signal: AbortSignal): Promise<Reply> {
    return this.#send(node, ['CLUSTER', 'SETSLOT', String(slot), ...state], signal);
  }

  #send(node: Node, command: readonly string[], signal: AbortSignal): Promise<Reply> {
    return ask(node, command, this.clock.within(COMMAND_MS, signal));
  }
}

function describe({ slot, key, from, to }: Move): string {
  return `slot ${slot}${key === '' ? '' : ` (key ${key})`} from ${from} to ${to}`;
}

function requireInTouch({ node, members }: View, other: View): void {
  const known = members.find(({ id }) => id === other.self.id);
  if (known === undefined || isAbsent(known)) throw new Error(`${labelOf(node)} cannot reach ${labelOf(other.node)}`);
}

function requireMovable({ slot, from }: Move, { source, target, views }: Parties): void {
  if (!owns(source.self, slot)) throw new Error(`${from} does not have it`);
  // A primary that loses its last slot becomes a replica.
  if (slotCount(source.self) === 1) throw new Error(`${from} has no other slot`);
  const isOpen = views.some(({ self }) => self.migrating.has(slot) || self.importing.includes(slot));
  if (isOpen) throw new Error('someone else is moving it');
  // The target must raise its epoch above that of the source, or a late message could take the slot and its keys away.
  const isCurrent = target.members.some(({ epoch }) => epoch >= source.self.epoch);
  if (!isCurrent) throw new Error(`${labelOf(target.node)} has not learned the epoch of ${labelOf(source.node)}`);
}

/** Whether a command is renamed or denied, or the target of MIGRATE is full or too old for the key. */
function isRefusal(error: unknown): boolean {
  return /NOPERM|unknown (sub)?command|OOM command|DUMP payload version/i.test(messageOf(error));
}

/** Whether a move has failed for a reason that waiting does not cure. */
function isLasting(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : undefined;
  return isRefusal(error) || [KeyConflict, Overtaken, Stalled].some((kind) => cause instanceof kind);
}
