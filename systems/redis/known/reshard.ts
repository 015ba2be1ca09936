/** Moves slots between the shards of a Redis Cluster, with the commands of `redis-cli --cluster reshard`. */
import { labelOf, messageOf, type Clock, type Node, type Random } from '../../../src/index.js';
import { retry } from '../../../src/internal.js';
import { listIn, type Reply } from '../resp.js';
import type { Place, Placement } from './placement.js';
import { ask, serverOf } from './servers.js';
import type { Shards } from './shards.js';
import { isAbsent, ownerIn, owns, slotCount, viewAt, type View } from './slots.js';

interface Move extends Place {
  readonly from: string;
  readonly to: string;
}

/** The primaries of a move, and all members that answer. */
interface Parties {
  readonly source: View;
  readonly target: View;
  readonly views: readonly View[];
}

/** A move takes one of this many keys that were written last. */
const LATEST_KEYS = 3;
/** The longest pause between two steps, in milliseconds. Without it, clients and faults would rarely meet a move. */
const MAX_PAUSE_MS = 200;
const VIEW_MS = 1000;
const COMMAND_MS = 3000;
/** MIGRATE blocks its server, which must not look as if it had failed. */
const MIGRATE_MS = 500;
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

  constructor(
    private readonly shards: Shards,
    private readonly placement: Placement,
    private readonly clock: Clock,
  ) {}

  /** Moves the slot of a key that is in use. If a fault has interrupted the last move, it finishes that instead. */
  reshard(random: Random, signal: AbortSignal): Promise<string> {
    return this.#inTurn(async () => {
      const pause = (): Promise<void> => this.clock.sleep(random.int(MAX_PAUSE_MS), signal);
      const interrupted = this.#unfinished;
      const move = interrupted ?? this.#choose(random);
      await this.#carryOut(move, pause, signal);
      return `${interrupted === undefined ? 'moved' : 'finished moving'} ${describe(move)}`;
    });
  }

  /** Finishes the move that a fault has interrupted, if any. Rejects if that is not possible yet. */
  finish(signal: AbortSignal): Promise<void> {
    // The clients of a run go on while it waits for a failover to end, and so do the moves.
    const move = this.#unfinished;
    if (move === undefined) return Promise.resolve();
    return this.#inTurn(async () => {
      if (this.#unfinished === move) await this.#carryOut(move, async () => undefined, signal);
    });
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const mine = this.#turn.then(work, work);
    this.#turn = mine;
    return mine;
  }

  #choose(random: Random): Move {
    const inUse = this.placement.latest(LATEST_KEYS);
    if (inUse.length === 0) throw new Error('no key has been written yet');
    const place = random.pick(inUse);
    const from = this.shards.ownerOf(place.slot) ?? '';
    return { ...place, from, to: random.pick(this.shards.names.filter((name) => name !== from)) };
  }

  /** Does what is left of a move, whatever state the members are in. */
  async #carryOut(move: Move, pause: () => Promise<void>, signal: AbortSignal): Promise<void> {
    try {
      const parties = await this.#partiesOf(move, signal);
      if (this.#unfinished === undefined) requireMovable(move, parties);
      this.#unfinished = move;
      await this.#handOver(move.slot, parties, pause, signal);
      this.shards.noteMove(move.slot, move.to);
      await this.#announce(move.slot, parties, signal);
      await this.#untilAgreed(move.slot, parties.target, signal);
      this.#unfinished = undefined;
    } catch (cause) {
      const state = this.#unfinished === undefined ? 'could not begin' : 'has not finished';
      throw new Error(`${state} moving ${describe(move)}: ${messageOf(cause)}`, { cause });
    }
  }

  /** A primary that is cut off may have been replaced, and giving it a slot would raise its epoch above the new one. */
  async #partiesOf({ from, to }: Move, signal: AbortSignal): Promise<Parties> {
    const inTime = this.clock.within(VIEW_MS, signal);
    const answers = await Promise.all(this.shards.nodes.map((node) => viewAt(node, inTime).catch(() => [])));
    const views = answers.flat();
    const source = this.shards.primaryIn(views, from);
    const target = this.shards.primaryIn(views, to);
    if (source === undefined) throw new Error(`no primary of ${from} answers`);
    if (target === undefined) throw new Error(`no primary of ${to} answers`);
    requireInTouch(source, target);
    requireInTouch(target, source);
    return { source, target, views };
  }

  async #handOver(slot: number, parties: Parties, pause: () => Promise<void>, signal: AbortSignal): Promise<void> {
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
      await this.#moveKeys(slot, parties, signal);
      await pause();
    }
    await this.#setSlot(target.node, slot, ['NODE', target.self.id], signal);
  }

  async #moveKeys(slot: number, parties: Parties, signal: AbortSignal): Promise<void> {
    const list = ['CLUSTER', 'GETKEYSINSLOT', String(slot), String(MIGRATE_BATCH)];
    for (;;) {
      const keys = listIn(await this.#send(parties.source.node, list, signal)).map(String);
      if (keys.length === 0) return;
      await this.#migrate(keys, parties, signal);
    }
  }

  /**
   * An interrupted MIGRATE may have left a copy at the target, while clients went on using the key at the source. The
   * option REPLACE would be unsafe: a cut can delay the command until the key has newer writes at the target.
   */
  async #migrate(keys: readonly string[], { source, target }: Parties, signal: AbortSignal): Promise<void> {
    const { ip = '', port = '' } = source.members.find(({ id }) => id === target.self.id) ?? {};
    const { login } = await serverOf(target.node, signal);
    const migrate = ['MIGRATE', ip, port, '', '0', String(MIGRATE_MS), ...authOption(login), 'KEYS'];
    for (const key of keys) {
      try {
        await this.#send(source.node, [...migrate, key], signal);
      } catch (error) {
        if (!messageOf(error).includes('BUSYKEY')) throw error;
        await ask(target.node, ['DEL', key], this.clock.within(COMMAND_MS, signal), [['ASKING']]);
      }
    }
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

function requireMovable({ slot, from }: Move, { source }: Parties): void {
  if (!owns(source.self, slot)) throw new Error(`${from} does not have it`);
  // A primary that loses its last slot becomes a replica.
  if (slotCount(source.self) === 1) throw new Error(`${from} has no other slot`);
}

/** Turns the AUTH command of the target into an option of MIGRATE. */
function authOption(login: readonly string[] = []): readonly string[] {
  const [, ...credentials] = login;
  if (credentials.length === 0) return [];
  return [credentials.length === 1 ? 'AUTH' : 'AUTH2', ...credentials];
}
