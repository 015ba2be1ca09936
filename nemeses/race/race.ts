import { setMaxListeners } from 'node:events';
import {
  messageOf,
  Random,
  startLimitMs,
  type Fault,
  type FaultEnd,
  type FaultStart,
  type FaultValue,
  type Run,
} from '../../src/internal.js';
import { seenPassing } from '../shared/link-evidence.js';
import { named, type Nodes } from './links.js';
import { leads } from './moves.js';
import { OWNER, Stage, Unsteered } from './stage.js';

/** A sequence. It gets the leader first and the other nodes in random order, and throws `Unsteered` to give up. */
export type Race = (stage: Stage, nodes: readonly [string, string, ...Nodes], random: Random) => Promise<void>;

export interface RaceStart extends FaultStart {
  /** The length of an election, which is the unit of all waits. */
  readonly electionMs: number;
  readonly seed: number;
}

/** How long a round waits if it begins during an election, in elections. */
const LEADER_WAIT = 3;

/** One steered round. It plays from the start until it is over or stopped. */
export class RaceFault implements Fault {
  inForce = false;
  course: Fault['course'];
  readonly #stop = new AbortController();
  readonly #stage: Stage;
  readonly #value: FaultValue;
  #failure: string | undefined;

  constructor(
    private readonly run: Run,
    private readonly start: RaceStart,
    private readonly race: Race,
  ) {
    // Every node's wait listens to this signal.
    setMaxListeners(0, this.#stop.signal);
    this.#stage = new Stage(run, start.electionMs, this.#stop.signal);
    this.#value = { kind: start.kind, targets: this.#stage.nodes };
  }

  async begin(): Promise<FaultValue> {
    this.inForce = true;
    const written = new Promise<void>((resolve) => (this.#stage.pauseClients = resolve));
    const played = this.#play().catch((error: unknown) => {
      const isCutShort = this.#stop.signal.aborted;
      this.#failure = isCutShort ? 'the round was cut short' : messageOf(error);
      // If the cluster fails in the finale, the links may never have opened.
      if (!isCutShort && !(error instanceof Unsteered)) this.#stage.isSteered = false;
    });
    this.course = { written: Promise.race([written, played]), played };
    return this.#value;
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    const { run } = this;
    const { isSteered, record, stopped, nodes } = await this.#halted();
    // The nodes must come back even if the links do not.
    const cleared = run.cluster.net.clear(OWNER);
    await cleared.catch(() => undefined);
    const started = [...stopped];
    const failures = await Promise.all(
      started.map(async (node) => {
        try {
          await this.#stage.revive(node);
          await run.system.ready(node, run, run.clock.within(startLimitMs(run.system), signal));
          return [];
        } catch (error) {
          return `${node.name} ${stopped.has(node) ? 'could not be started' : 'does not answer'}: ${messageOf(error)}`;
        }
      }),
    );
    await cleared;
    this.inForce = stopped.size > 0;
    const links = nodes.flatMap((from) => nodes.flatMap((to) => (from === to ? [] : { from, to })));
    const [trouble] = failures.flat();
    const failure = isSteered ? undefined : (this.#failure ?? 'the sequence ended early');
    const story = record.scenes.map(({ text }) => text).join('; ');
    return {
      ...this.#value,
      race: failure === undefined ? record : { ...record, failure },
      effect: { observed: isSteered, evidence: failure === undefined ? story : `not steered: ${failure}` },
      healed: trouble === undefined ? await seenPassing(run, links, signal) : { observed: false, evidence: trouble },
    };
  }

  async #halted(): Promise<Stage> {
    this.#stop.abort(new Error('the round has ended'));
    await this.course?.played;
    return this.#stage;
  }

  async #play(): Promise<void> {
    const stage = this.#stage;
    const { order, seed } = this.start;
    const leader = await stage.repeat(LEADER_WAIT, async () => {
      const statuses = await Promise.all(order.map((name) => stage.status(name)));
      const silent = order.filter((_, i) => statuses[i] === undefined);
      if (silent.length > 0) throw new Unsteered(`${named(silent)} gave no status`);
      // The order begins with the leader. In a shrunk run, another node may lead by now.
      return order.find((name, i) => leads(name, statuses[i])) ?? void (await stage.hop());
    });
    const [second, ...others] = order.filter((name) => name !== leader);
    if (leader === undefined || second === undefined) throw new Unsteered('no node claimed to lead');
    await this.race(stage, [leader, second, ...others], Random.fromSeed(seed));
  }
}
