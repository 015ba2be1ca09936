import { clientNodes, labelOf, type Node } from '../../src/control/cluster.js';
import { FaultlineError, messageOf } from '../../src/errors.js';
import { looksLikeTypo, messageWithPlace } from '../../src/plugin/client-errors.js';
import { hasOneLeaderPerTerm, leadersByStatus } from '../../src/plugin/leaders.js';
import { recoveryLimitMs } from '../../src/plugin/limits.js';
import type { ClientAdapter, NodeStatus, Run, System } from '../../src/plugin/system.js';
import { NS_PER_S } from '../../src/time/clock.js';
import { retry } from '../../src/time/retry.js';
import { heeding } from '../../src/time/within.js';
import type { UserFunction } from './members.js';
import { mistake } from './mistake.js';
import { clientPortOf, fileNode } from './nodes.js';
import { readAnswer } from './status-answer.js';
import { requireAnswers, requireAnswersByTier, requireLeaders, type Reply } from './status-trial.js';
import { Watch } from './watch.js';

/** How long the nodes may take to show a leader, unless the system must recover sooner. */
const TRIAL_MS = 30_000;
const CALL_MS = 2000;
const RETRY_MS = 250;
/** How long a node that has never had a status is left alone after an error. */
const REST_NS = 5 * NS_PER_S;
const FORM =
  "Return the node's own view, such as { role: 'leader', term: 3, gauges: { commit: 120 } }, or one for each of its " +
  'shards, as { groups: { NAME: view } }. If the system has no leader, remove status.';
const UNASKED = 'To be asked at the nodes without clients too, return { groups: {} } at the others, or export tiers.';

/** What a client file says about the status of its nodes. */
export interface StatusSource {
  readonly ask: UserFunction;
  readonly oneLeaderPerTerm: NonNullable<System['oneLeaderPerTerm']>;
  /** The services that the file's `tiers` names. */
  readonly tiered: readonly string[];
}

type Parts = Pick<System, 'client' | 'status' | 'primaries' | 'oneLeaderPerTerm'>;

/** The `status` of a client file. */
export class FileStatus {
  /** The runs in which an answer has had `groups`. */
  readonly #withGroups = new WeakSet<Run['cluster']>();
  readonly #answered = new WeakSet<Node>();
  readonly #restsUntilNs = new WeakMap<Node, number>();

  constructor(
    private readonly path: string,
    private readonly source: StatusSource,
    private readonly hasPrimary: boolean,
  ) {}

  /** Replaces the status of a system, and its way of finding the leader unless that is the file's `primary`. */
  addTo<T extends Parts>(system: T): T {
    const status: NonNullable<System['status']> = (node, run, signal) => this.#status(node, run, signal);
    const primaries: System['primaries'] = (run, signal) =>
      (this.hasPrimary ? system.primaries?.(run, signal) : undefined) ?? leadersByStatus(status, run, signal);
    const { oneLeaderPerTerm } = this.source;
    return { ...system, status, primaries, oneLeaderPerTerm, client: this.#withTrial(system.client) };
  }

  #withTrial(client: ClientAdapter): ClientAdapter {
    return {
      ...client,
      open: (...args) => client.open(...args),
      setup: async (run, signal) => {
        await client.setup?.(run, signal);
        await this.#tryOut(run, signal);
      },
      teardown: async (run) => client.teardown?.(run),
    };
  }

  /** A file that knows nothing of tiers or groups expects to be called only for the nodes with clients. */
  #asksEveryNode({ cluster }: Run): boolean {
    const isInTiers = ({ instance }: Node): boolean => this.source.tiered.includes(instance?.service ?? '');
    return this.#withGroups.has(cluster) || cluster.nodes.some(isInTiers);
  }

  async #status(node: Node, run: Run, signal: AbortSignal): Promise<NodeStatus | undefined> {
    const hasClients = clientNodes(run.cluster).includes(node);
    if (!this.#asksEveryNode(run)) return hasClients ? this.#call(node, run, signal) : undefined;
    const isResting = !this.#answered.has(node) && run.clock.now() < (this.#restsUntilNs.get(node) ?? -Infinity);
    if (isResting) return undefined;
    try {
      return await this.#call(node, run, signal);
    } catch (error) {
      if (!this.#answered.has(node)) this.#restsUntilNs.set(node, run.clock.now() + REST_NS);
      else if (hasClients) throw error;
      return undefined;
    }
  }

  /** Rejects with a message that has no passwords. */
  async #call(node: Node, run: Run, signal: AbortSignal): Promise<NodeStatus | undefined> {
    // Deadlines do not keep the process alive, so it would exit silently on a promise that never settles.
    using _alive = setInterval(() => undefined, 60_000);
    try {
      const { status, hasGroups } = readAnswer(await heeding(signal, this.#ask(node, run, signal)), node, run);
      if (hasGroups) this.#withGroups.add(run.cluster);
      if (status !== undefined) this.#answered.add(node);
      return status;
    } catch (error) {
      const why = looksLikeTypo(error) ? messageWithPlace(error) : messageOf(error);
      throw new FaultlineError('no-status', `status failed at ${labelOf(node)}: ${why}`);
    }
  }

  async #tryOut(run: Run, signal: AbortSignal): Promise<void> {
    const { clock, cluster } = run;
    const limit = clock.within(Math.min(TRIAL_MS, recoveryLimitMs(run.system)));
    let failure: unknown;
    const onError = (error: unknown): void => {
      failure = error;
      if (limit.aborted) throw error;
    };
    try {
      return await retry(() => this.#examine(run, signal), { clock, signal, pauseMs: RETRY_MS, onError });
    } catch {
      signal.throwIfAborted();
    }
    const hasUnasked = !this.#asksEveryNode(run) && clientNodes(cluster).length < cluster.nodes.length;
    throw mistake(`${this.path}: ${messageOf(failure)}`, hasUnasked ? `${FORM} ${UNASKED}` : FORM);
  }

  async #examine(run: Run, signal: AbortSignal): Promise<void> {
    const first = clientNodes(run.cluster);
    const replies = await this.#repliesOf(first, run, signal);
    if (this.#asksEveryNode(run)) {
      requireAnswersByTier(replies, run.tiers);
      const others = run.cluster.nodes.filter((node) => !first.includes(node));
      replies.push(...(await this.#repliesOf(others, run, signal)));
    } else requireAnswers(replies);
    requireLeaders(replies, run.tiers, hasOneLeaderPerTerm(this.source, run.systemOptions));
  }

  #repliesOf(nodes: readonly Node[], run: Run, signal: AbortSignal): Promise<Reply[]> {
    const replyOf = (node: Node): Promise<Reply> =>
      this.#call(node, run, run.clock.within(CALL_MS, signal)).then(
        (status) => ({ node, status }),
        (error: unknown) => ({ node, error }),
      );
    return Promise.all(nodes.map(replyOf));
  }

  #ask(node: Node, run: Run, signal: AbortSignal): Promise<unknown> {
    const { ask } = this.source;
    const asked = fileNode(node, clientPortOf(run.system), run.systemOptions);
    // A driver's late errors are to be expected while nodes are down.
    return new Watch(() => undefined).run(() => ask(asked, signal));
  }
}
