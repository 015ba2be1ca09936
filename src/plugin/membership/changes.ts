import { labelOf, type Node } from '../../control/cluster.js';
import { isReplicated } from '../../control/tiers.js';
import { messageOf } from '../../errors.js';
import type { MemberCalls } from '../known-database.js';
import { catchUpMs, startLimitMs } from '../limits.js';
import type { Members, Run } from '../system.js';
import { whoLeads } from '../who-leads.js';
import { retry } from '../../time/retry.js';
import { heeding } from '../../time/within.js';
import { majoritySize } from '../../control/grudges.js';

/** The time limits of the calls. Only `add` may have to wait for a node to catch up. */
export const CALL_MS = { remove: 3000, list: 1000, add: 15_000 };
const PAUSE_MS = 250;
const JOIN_POLL_MS = 5;
/** How long a removal must stand in a healthy cluster before the node's data is deleted. */
const CONFIRM_MS = 1000;
/** How often a leader is asked to remove itself before it is stopped, so that its successor can do that. */
const SELF_REMOVALS = 3;

/**
 * Changes the members of a disposable cluster with calls whose outcome may be unknown. Every attempt to add a node
 * begins by confirming its removal, because an earlier attempt that seemed to fail may have made it a voter.
 */
export class MemberChanges implements Members {
  readonly restoreMs = 50_000;
  /** The nodes whose removal has been requested, and those of them whose removal has been reported. */
  readonly #leaving = new WeakSet<Node>();
  readonly #removed = new WeakSet<Node>();
  readonly #emptied = new WeakSet<Node>();

  constructor(private readonly calls: MemberCalls) {}

  get shrinksToOne(): boolean {
    return this.calls.shrinksToOne === true;
  }

  get hasList(): boolean {
    return this.calls.list !== undefined;
  }

  /** Throws unless every node lists all its peers, as it must before any change. */
  async checkLists(run: Run, signal: AbortSignal): Promise<void> {
    const replicas = run.cluster.nodes.filter(({ tier }) => tier === undefined || isReplicated(tier));
    for (const via of replicas.filter((node) => this.covers(node, run))) {
      for (const peer of peersOf(via, run)) {
        const isListed = await this.#isListed(peer, via, run, signal);
        if (isListed === false) throw new Error(`${labelOf(via)} does not list ${labelOf(peer)} as a member`);
      }
    }
  }

  /** Whether a node has lost its data and has not joined yet. It may then act as a cluster of its own. */
  isEmptied(node: Node): boolean {
    return this.#emptied.has(node);
  }

  /** Of several replicated tiers, one without clients is another system, which may only elect the leader. */
  covers({ tier }: Node, { tiers = [] }: Run): boolean {
    return tier?.hasClients !== false || !tiers.some((each) => isReplicated(each) && each.hasClients);
  }

  /**
   * Asks for all removals at once. It is up to the system to make only one change at a time. Only the leader has to
   * wait, because its departure would interrupt the others.
   */
  async remove(nodes: readonly Node[], run: Run, signal: AbortSignal): Promise<void> {
    const [first] = nodes;
    const leader = first && (await this.#leader(first, run, signal).catch(() => undefined));
    const followers = nodes.filter((node) => node !== leader);
    const results = await Promise.allSettled(followers.map((node) => this.#remove(node, run, signal)));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
    if (leader !== undefined && nodes.includes(leader)) await this.#remove(leader, run, signal);
  }

  async add(node: Node, run: Run, signal: AbortSignal): Promise<void> {
    await persist(run, signal, async (turn) => {
      const via = await this.#empty(node, turn, run, signal);
      await this.#join(node, via, run, signal);
    });
    this.#emptied.delete(node);
    this.#leaving.delete(node);
    this.#removed.delete(node);
  }

  async addAndKill(node: Node, run: Run, signal: AbortSignal): Promise<void> {
    const via = await persist(run, signal, (turn) => this.#empty(node, turn, run, signal));
    if (this.calls.addsBeforeStart !== true) await start(node, run, signal);
    const adding = this.#announce(node, via, run, signal);
    const over = new AbortController();
    // A call that begins with a stopped node may run the node itself, so it is not disturbed.
    const isWatched = this.calls.list !== undefined && this.calls.addsBeforeStart !== true;
    try {
      if (isWatched)
        await Promise.race([adding, this.#untilListed(node, via, run, AbortSignal.any([signal, over.signal]))]);
      else await adding;
    } finally {
      over.abort();
      await node.signal('SIGKILL');
      // A call that is still open could make the node a voter after its next removal.
      await adding.catch(() => undefined);
    }
  }

  async list({ cluster }: Run): Promise<readonly string[]> {
    return cluster.nodes.filter((node) => !this.#removed.has(node)).map(({ name }) => name);
  }

  async settled({ cluster }: Run): Promise<void> {
    const outsider = cluster.nodes.find((node) => this.#removed.has(node));
    if (outsider !== undefined) throw new Error(`${labelOf(outsider)} has not joined again`);
  }

  async #remove(node: Node, run: Run, signal: AbortSignal): Promise<void> {
    // Many systems exit when they learn that they have been removed.
    node.expectEnd(true);
    this.#leaving.add(node);
    let selfRemovals = 0;
    await persist(run, signal, async (turn) => {
      if (selfRemovals === SELF_REMOVALS) {
        selfRemovals = 0;
        await this.#depose(node, run);
      }
      const via = await this.#via(node, turn, run, signal);
      if (via === node) selfRemovals++;
      await this.#expel(node, via, run, signal);
    });
  }

  async #depose(leader: Node, run: Run): Promise<void> {
    await leader.signal('SIGKILL');
    // One of two members cannot be elected without the other's vote.
    const staying = peersOf(leader, run).filter((peer) => !this.#leaving.has(peer));
    if (staying.length < 2) await leader.restart({ mayEnd: true });
  }

  /** Resolves if `via` says that the node is no member. That is no proof, because `via` may be cut off. */
  async #expel(node: Node, via: Node, run: Run, signal: AbortSignal): Promise<void> {
    if ((await this.#isListed(node, via, run, signal)) !== false) {
      await this.#call('remove', via, run, signal, (limit) => this.calls.remove(node, via, run, limit));
      const remains = via !== node && (await this.#isListed(node, via, run, signal)) === true;
      if (remains) throw new Error(`${labelOf(via)} still lists ${labelOf(node)} as a member`);
    }
    this.#removed.add(node);
  }

  /** Stops a node, makes sure that it is no member, and deletes its data. Returns the member that confirmed it. */
  async #empty(node: Node, turn: number, run: Run, signal: AbortSignal): Promise<Node> {
    await node.signal('SIGKILL');
    const via = await this.#via(node, turn, run, signal);
    await this.#confirmRemoval(node, via, run, signal);
    this.#emptied.add(node);
    await node.wipe();
    // The data folder may have held the program, or an empty database.
    await run.system.install?.(node, run);
    return via;
  }

  /** A leader may show a change that is not committed yet. One that keeps a majority for a while has committed it. */
  async #confirmRemoval(node: Node, via: Node, run: Run, signal: AbortSignal): Promise<void> {
    await this.#expel(node, via, run, signal);
    const isListProof = this.calls.list !== undefined && this.calls.listsOnlyCommitted === true;
    const watchMs = isListProof ? 0 : CONFIRM_MS;
    for (let waitedMs = 0; waitedMs <= watchMs; waitedMs += PAUSE_MS) {
      if (waitedMs > 0) await run.clock.sleep(PAUSE_MS, signal);
      await this.#requireMajority(node, via, run, signal);
    }
  }

  /** Throws unless `via` can reach a majority that does without the node, and has no rival. */
  async #requireMajority(node: Node, via: Node, run: Run, signal: AbortSignal): Promise<void> {
    const unconfirmed = (why: string): Error => new Error(`its removal is not confirmed, because ${why}`);
    if (run.cluster.net.faulty()) throw unconfirmed('the network has faults');
    const agrees = async (peer: Node): Promise<boolean> =>
      (await peer.state()) === 'running' && (await this.#isListed(node, peer, run, signal)) !== true;
    const answers = await Promise.allSettled(this.#others(node, run).map(agrees));
    // If most nodes have been removed, all the remaining ones must agree.
    const needed = Math.min(majoritySize(peersOf(node, run).length), answers.length);
    const agreeing = answers.filter((answer) => answer.status === 'fulfilled' && answer.value);
    if (agreeing.length < needed) {
      const failure = answers.find((answer) => answer.status === 'rejected');
      throw unconfirmed(failure === undefined ? 'no majority knows of it' : messageOf(failure.reason));
    }
    const leader = await this.#leader(node, run, signal);
    if (leader !== undefined && leader !== via) throw unconfirmed('the leader has changed');
  }

  async #join(node: Node, via: Node, run: Run, signal: AbortSignal): Promise<void> {
    if (this.calls.addsBeforeStart === true) await this.#announce(node, via, run, signal);
    await start(node, run, signal);
    if (this.calls.addsBeforeStart !== true) await this.#announce(node, via, run, signal);
    await persist(run, run.clock.within(limitMs('add', run), signal), async () => {
      const views = await Promise.all([this.#isListed(node, via, run, signal), this.#isListed(via, node, run, signal)]);
      if (views.includes(false)) throw new Error(`${labelOf(via)} and ${labelOf(node)} do not list each other`);
    });
  }

  async #untilListed(node: Node, via: Node, run: Run, signal: AbortSignal): Promise<void> {
    while ((await this.#isListed(node, via, run, signal)) !== true) await run.clock.sleep(JOIN_POLL_MS, signal);
  }

  #announce(node: Node, via: Node, run: Run, signal: AbortSignal): Promise<void> {
    return this.#call('add', via, run, signal, (limit) => this.calls.add(node, via, run, limit));
  }

  /** The member to ask: the leader, or each of the others in turn if the system names none. */
  async #via(node: Node, turn: number, run: Run, signal: AbortSignal): Promise<Node> {
    const others = this.#others(node, run);
    return (await this.#leader(node, run, signal)) ?? (others[turn % others.length] as Node);
  }

  /** The leader among the node's peers, or undefined if the system does not name theirs. Throws during an election. */
  async #leader(node: Node, run: Run, signal: AbortSignal): Promise<Node | undefined> {
    if (run.system.primaries === undefined) return undefined;
    const { leader, others = [], why } = await whoLeads(run, signal);
    if (leader === null) throw new Error(why);
    const claimants = [leader, ...others].flatMap((name) => peersOf(node, run).filter((peer) => peer.name === name));
    // A leader whose removal was rolled back must be asked again, but a removed node may also go on claiming to lead.
    const best = claimants.find((peer) => !this.#removed.has(peer)) ?? claimants[0];
    if (best === undefined) return undefined;
    if ((await best.state()) !== 'running') throw new Error(`the leader ${labelOf(best)} is not running`);
    return best;
  }

  #others(node: Node, run: Run): readonly Node[] {
    return peersOf(node, run).filter((peer) => peer !== node && !this.#removed.has(peer));
  }

  /** Whether `via` counts the node as a member, or undefined if the system has no list. */
  async #isListed(node: Node, via: Node, run: Run, signal: AbortSignal): Promise<boolean | undefined> {
    const members = await this.#call('list', via, run, signal, async (limit) => this.calls.list?.(via, run, limit));
    const mayBeAlone = peersOf(via, run).every((peer) => peer === via || this.#leaving.has(peer));
    if (members?.length === 0 && !mayBeAlone) throw new Error(`members.list returned no members via ${labelOf(via)}`);
    return members && [via, ...members].includes(node);
  }

  async #call<T>(
    name: keyof typeof CALL_MS,
    via: Node,
    run: Run,
    signal: AbortSignal,
    call: (limit: AbortSignal) => Promise<T>,
  ): Promise<T> {
    signal.throwIfAborted();
    const limit = run.clock.within(limitMs(name, run), signal);
    return heeding(limit, call(limit)).catch((cause: unknown) => {
      throw new Error(`members.${name} failed via ${labelOf(via)}: ${messageOf(cause)}`, { cause });
    });
  }
}

function limitMs(call: keyof typeof CALL_MS, run: Run): number {
  return CALL_MS[call] + (call === 'add' ? catchUpMs(run) : 0);
}

/** The nodes of the same tier, including this one. */
function peersOf(node: Node, { cluster }: Run): readonly Node[] {
  return cluster.nodes.filter(({ tier }) => tier?.name === node.tier?.name);
}

async function start(node: Node, run: Run, signal: AbortSignal): Promise<void> {
  await node.restart();
  await run.system.ready(node, run, run.clock.within(startLimitMs(run.system), signal));
}

function persist<T>({ clock }: Run, signal: AbortSignal, attempt: (turn: number) => Promise<T>): Promise<T> {
  return retry(attempt, { clock, signal, pauseMs: PAUSE_MS });
}
