import {
  heeding,
  nodesInScope,
  NS_PER_MS,
  releaseNode,
  reserveNode,
  startLimitMs,
  stretched,
  type LinkFault,
  type Node,
  type NodeStatus,
  type RaceRecord,
  type RaceScene,
  type Run,
} from '../../src/internal.js';
import type { Links, Nodes } from './links.js';

export const OWNER = 'nemesis/race';

/** The links stay open in one direction for this share of an election, within these bounds in milliseconds. */
const HOP = { share: 1 / 12, leastMs: 20, mostMs: 100 };
/** The time for a status, unless the system asks for more. A late answer costs a whole election. */
const STATUS_MS = 300;
/** A node that has started must hear its leader before its first election timeout. */
const START_POLL_MS = 10;

/** Ends a sequence that cannot reach its decisive moment. The message is a clause for the report. */
export class Unsteered extends Error {}

/**
 * The nodes that vote in a steered round. Every link between them holds its messages back unless the current scene
 * opens it. Their links to nodes outside the scope of the round stay open.
 */
export class Stage {
  readonly nodes: Nodes;
  /** How many other nodes a candidate needs. */
  readonly votes: number;
  readonly roles: Record<string, Nodes> = {};
  readonly elections = { tried: 0, won: 0 };
  readonly scenes: RaceScene[] = [];
  /** Whether the sequence has reached its decisive moment. */
  isSteered = false;
  /** Asks that the clients begin nothing new until the round is healed. */
  pauseClients = (): void => undefined;
  /** The nodes that the round has killed and not yet started. */
  readonly stopped = new Set<Node>();
  /** How the links of nodes are cut from their kill until they answer again. */
  readonly #away = new Map<string, 'reset' | 'stall'>();
  #open: Links = [];

  /** Every wait rejects once `signal` aborts. */
  constructor(
    readonly run: Run,
    readonly electionMs: number,
    private readonly signal: AbortSignal,
  ) {
    this.nodes = nodesInScope(run).map(({ name }) => name);
    this.votes = Math.floor(this.nodes.length / 2);
  }

  get record(): RaceRecord {
    return { roles: this.roles, scenes: this.scenes, elections: this.elections };
  }

  /** Notes which nodes have which role in this round. */
  cast(roles: Readonly<Record<string, string | Nodes>>): void {
    for (const [role, nodes] of Object.entries(roles)) if (nodes.length > 0) this.roles[role] = [nodes].flat();
  }

  /** Begins a scene in which only these links are open, and lets it last for some elections. */
  async scene(text: string, open: Links, elections = 0): Promise<void> {
    this.announce(text, open);
    await this.open(open);
    await this.wait(elections);
  }

  /** Plays the scene for which the others have prepared. */
  async finale(text: string, open: Links, elections: number): Promise<void> {
    this.isSteered = true;
    await this.scene(text, open, elections);
  }

  /** Begins a scene in the record only. */
  announce(text: string, open: Links): void {
    const down = [...this.#away.keys()];
    this.scenes.push({ timeNs: this.run.clock.now(), text, open, ...(down.length === 0 ? {} : { down }) });
  }

  /** Changes the record of the current scene, once its outcome is known. */
  amend(change: Partial<RaceScene>): void {
    const scene = this.scenes.pop();
    if (scene !== undefined) this.scenes.push({ ...scene, ...change });
  }

  /**
   * Opens these links and holds all others. The nodes' links do not change at the same instant, so those that close go
   * first. Otherwise a held request and its reply could both get through while the direction turns.
   */
  async open(open: Links): Promise<void> {
    const kept = open.filter((link) => this.#open.includes(link));
    const turns = kept.length < this.#open.length && kept.length < open.length;
    if (turns) await this.#apply(kept);
    await this.#apply(open);
  }

  async #apply(open: Links): Promise<void> {
    this.signal.throwIfAborted();
    this.#open = open;
    const faultOn = (from: string, to: string): readonly LinkFault[] => {
      const away = [this.#away.get(from), this.#away.get(to)];
      if (from === to) return [];
      if (away.includes('reset')) return [{ from, to, drop: 'reset' }];
      return open.includes(`${from}>${to}`) && !away.includes('stall') ? [] : [{ from, to, drop: 'stall', hold: true }];
    };
    await this.run.cluster.net.apply(
      OWNER,
      this.nodes.flatMap((from) => this.nodes.flatMap((to) => faultOn(from, to))),
    );
  }

  async wait(elections: number): Promise<void> {
    if (elections > 0) await this.run.clock.sleep(elections * this.electionMs, this.signal);
  }

  /** Waits for as long as a message needs to reach a node and be answered there. */
  async hop(count = 1): Promise<void> {
    const ms = Math.min(HOP.mostMs, Math.max(HOP.leastMs, HOP.share * this.electionMs));
    await this.run.clock.sleep(count * ms, this.signal);
  }

  /** Repeats an attempt until it has a result, for at most this many elections. */
  async repeat<T>(elections: number, attempt: () => Promise<T | false | undefined>): Promise<T | undefined> {
    const endNs = this.run.clock.now() + elections * this.electionMs * NS_PER_MS;
    do {
      const result = await attempt();
      if (result !== undefined && result !== false) return result;
    } while (this.run.clock.now() < endNs);
    return undefined;
  }

  /** Waits until a node's status meets a condition, for at most this many elections, and returns that status. */
  async until(name: string, elections: number, holds: (status: NodeStatus) => boolean) {
    return this.repeat(elections, async () => {
      const status = await this.status(name);
      if (status !== undefined && holds(status)) return status;
      await this.hop();
      return undefined;
    });
  }

  /** Returns undefined if the node does not answer in time. */
  async status(name: string): Promise<NodeStatus | undefined> {
    const { system, clock } = this.run;
    const deadline = new AbortController();
    const limitMs = stretched(Math.max(STATUS_MS, system.statusMs ?? 0));
    const cancel = clock.after(limitMs, () => deadline.abort());
    const asking = async () => system.status?.(this.#node(name), this.run, deadline.signal);
    const status = await heeding(deadline.signal, asking()).catch(() => undefined);
    cancel();
    this.signal.throwIfAborted();
    return status;
  }

  /** Kills nodes and resets their links meanwhile. A link that holds everything would hide the death from the peers. */
  async kill(names: Nodes): Promise<void> {
    const nodes = names.map((name) => this.#node(name));
    for (const node of nodes.filter((each) => !this.stopped.has(each))) {
      // A restart would hide a crash.
      if ((await node.state()) !== 'running' || reserveNode(node, 'race', this) !== undefined)
        throw new Unsteered(`${node.name} was not running, or was held by another fault`);
      this.stopped.add(node);
    }
    await allOf([this.#cut(names, 'reset'), ...nodes.map((node) => node.signal('SIGKILL'))]);
    await this.#cut(names, 'stall');
  }

  /** Starts nodes again. What their open links have held since the kill arrives as soon as they answer. */
  async start(names: Nodes): Promise<void> {
    await allOf(names.map((name) => this.#start(this.#node(name))));
  }

  /** A status is the quickest sign of life, but some servers give none until they have rejoined. */
  async #start(node: Node): Promise<void> {
    const { system, clock } = this.run;
    await this.revive(node);
    const over = new AbortController();
    let isReady = false;
    const ready = system
      .ready(node, this.run, AbortSignal.any([over.signal, this.signal]))
      .then(() => (isReady = true));
    ready.catch(() => undefined);
    const outcome = await this.repeat(stretched(startLimitMs(system)) / this.electionMs, async () => {
      if (isReady || (await this.status(node.name)) !== undefined) return 'answers';
      return (await node.state()) === 'stopped' ? 'crashed' : void (await clock.sleep(START_POLL_MS, this.signal));
    }).finally(() => over.abort());
    if (outcome !== 'answers') throw new Unsteered(`${node.name} ${outcome ?? 'did not answer'} after its restart`);
    this.#away.delete(node.name);
    await this.open(this.#open);
  }

  async revive(node: Node): Promise<void> {
    await node.restart();
    this.stopped.delete(node);
    releaseNode(node, this);
  }

  async #cut(names: Nodes, how: 'reset' | 'stall'): Promise<void> {
    for (const name of names) this.#away.set(name, how);
    await this.open(this.#open);
  }

  #node(name: string): Node {
    return this.run.cluster.nodes.find((node) => node.name === name) as Node;
  }
}

/** Fails only after all have settled, so that nothing is still under way when the round is healed. */
async function allOf(tasks: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(tasks)) if (result.status === 'rejected') throw result.reason;
}
