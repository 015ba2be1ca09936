import { z } from 'zod';
import { clientNodes, labelOf, type Node } from '../../../src/control/cluster.js';
import { FaultlineError, messageOf } from '../../../src/errors.js';
import { isRecord } from '../../../src/history/is-record.js';
import { looksLikeTypo, messageWithPlace } from '../../../src/plugin/client-errors.js';
import { ClientProgram } from '../../../src/plugin/client-program.js';
import type { CommandLine } from '../../../src/plugin/define-system.js';
import { leadersByStatus, statusOf } from '../../../src/plugin/leaders.js';
import { recoveryLimitMs } from '../../../src/plugin/limits.js';
import type { ClientAdapter, NodeStatus, Run, System } from '../../../src/plugin/system.js';
import { retry } from '../../../src/time/retry.js';
import { heeding } from '../../../src/time/within.js';
import { clientHider } from '../secrets.js';
import { mistake, show } from './mistake.js';
import { clientPortOf, fileNode, nodesMatching } from './nodes.js';
import type { StatusSource } from './status-export.js';
import { Watch } from './watch.js';

const CALL_MS = 2000;
const START_MS = 30_000;
/** The trial comes after the first writes, so there has been time for an election. */
const TRIAL_MS = 5000;
const RETRY_MS = 250;
const FORM = "Return the node's own view, such as { role: 'leader', term: 3, gauges: { commit: 120 } }.";

/** Servers send 64-bit numbers as strings. */
const count = z.union([z.number(), z.union([z.bigint(), z.string().regex(/^\d+$/)]).transform(Number)]);
const counts = z
  .record(z.string(), count.nullish())
  .transform((all) => Object.entries(all).filter((entry): entry is [string, number] => typeof entry[1] === 'number'))
  .transform((entries) => Object.fromEntries(entries));
const statusSchema = z.object({
  role: z.string().nullish(),
  leader: z.unknown().optional(),
  term: z.union([z.number(), z.bigint(), z.string().regex(/^\d+(\.\d+)*$/)]).nullish(),
  gauges: counts.nullish(),
});

type Parts = Pick<System, 'client' | 'status' | 'primaries' | 'oneLeaderPerTerm'>;

/** The `status` of a client file. */
export class FileStatus {
  /** The runs in which the function has turned out to be something else, with the reason. */
  readonly #ignored = new WeakMap<Run['cluster'], Error>();
  readonly #programs = new WeakMap<Node, StatusProgram>();
  readonly #hiders = new WeakMap<Run['cluster'], (text: string) => string>();

  constructor(
    private readonly path: string,
    private readonly source: StatusSource,
    private readonly hasPrimary: boolean,
  ) {}

  /** Replaces the status of a system, and its way of finding the leader unless that is the file's `primary`. */
  addTo<T extends Parts>(system: T): T {
    const status: NonNullable<System['status']> = async (node, run, signal) => {
      const reason = this.#ignored.get(run.cluster);
      if (reason === undefined) return this.#status(node, run, signal);
      if (system.status === undefined) throw reason;
      return system.status(node, run, signal);
    };
    const primaries: System['primaries'] = (run, signal) =>
      (this.hasPrimary || this.#ignored.has(run.cluster) ? system.primaries?.(run, signal) : undefined) ??
      leadersByStatus(status, run, signal);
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
      teardown: async (run) => {
        await Promise.all(run.cluster.nodes.map(async (node) => this.#programs.get(node)?.end()));
        await client.teardown?.(run);
      },
    };
  }

  /** Rejects with a message that has no passwords. */
  async #status(node: Node, run: Run, signal: AbortSignal): Promise<NodeStatus | undefined> {
    if (!clientNodes(run.cluster).includes(node)) return undefined;
    // Deadlines do not keep the process alive, so it would exit silently on a promise that never settles.
    using _alive = setInterval(() => undefined, 60_000);
    try {
      return parsed(await heeding(signal, this.#ask(node, run, signal)), node, run);
    } catch (error) {
      const why = looksLikeTypo(error) ? messageWithPlace(error) : messageOf(error);
      throw new FaultlineError('no-status', this.#hiderOf(run)(`status failed at ${labelOf(node)}: ${why}`));
    }
  }

  #hiderOf({ cluster }: Run): (text: string) => string {
    const hide = this.#hiders.get(cluster) ?? clientHider(this.path, cluster.nodes);
    this.#hiders.set(cluster, hide);
    return hide;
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
    const message = `${this.path}: ${messageOf(failure)}`;
    if (this.source.isCertain) throw mistake(message, FORM);
    this.#ignored.set(cluster, new Error(message));
    run.log(`ignoring status in ${message}`);
    process.stderr.write(`faultline: ${message}\n  The run goes on without it. ${FORM}\n`);
  }

  async #examine(run: Run, signal: AbortSignal): Promise<void> {
    const nodes = clientNodes(run.cluster);
    const limitMs = typeof this.source.ask === 'function' ? CALL_MS : START_MS;
    const statuses = await Promise.all(nodes.map((node) => this.#status(node, run, run.clock.within(limitMs, signal))));
    const silent = nodes.find((_, i) => statuses[i] === undefined);
    if (silent !== undefined) throw new Error(`status returned nothing at ${labelOf(silent)}`);
    const claims = statuses.filter((status, i) => status?.leader === nodes[i]?.name);
    if (claims.length === 0) throw new Error(`status shows no node as the leader: ${show(statuses)}`);
    // A fixed address would make one leader look like several.
    if (nodes.length > 1 && claims.length === nodes.length)
      throw new Error('status shows every node as the leader, so it may not ask the node that it is given');
    if (this.source.oneLeaderPerTerm && claims.some((status) => status?.term === undefined))
      throw new Error('status gives no term for the leader, which oneLeaderPerTerm needs');
  }

  #ask(node: Node, run: Run, signal: AbortSignal): Promise<unknown> {
    const { ask } = this.source;
    // A driver's late errors are to be expected while nodes are down.
    if (typeof ask === 'function')
      return new Watch(() => undefined).run(() => ask(fileNode(node, clientPortOf(run.system)), signal));
    const log = (line: string): void => run.log(this.#hiderOf(run)(line));
    const program = this.#programs.get(node) ?? new StatusProgram(ask, node, { ...run, log });
    this.#programs.set(node, program);
    return program.ask(signal);
  }
}

/** Checks what the file has returned, and translates a service or an address in `leader` to the name of its node. */
function parsed(answer: unknown, node: Node, run: Run): NodeStatus | undefined {
  if (answer === undefined || answer === null) return undefined;
  if (answer instanceof Response) throw new Error('it returned a Response instead of its body');
  if (!isRecord(answer) || !['role', 'leader', 'term'].some((field) => field in answer))
    throw new Error(`it returned ${show(answer)}, which has no role, leader or term`);
  const { data, error } = statusSchema.safeParse(answer);
  const field = String(error?.issues[0]?.path[0]);
  if (data === undefined) throw new Error(`${field} cannot be ${show(answer[field])}`);
  const { leader, role = null, term = null, gauges = null } = data;
  const { nodes } = run.cluster;
  const [named, other] = leader ? nodesMatching(leader, nodes, clientPortOf(run.system)) : [];
  const onlyMatch = other === undefined ? named : undefined;
  const name = leader === true ? node.name : onlyMatch?.name;
  return statusOf(node.name, { role, term, gauges, leader: name ?? null });
}

/** A process of the client program that answers only `status`, one call at a time. */
class StatusProgram {
  #process: ClientProgram | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #hasEnded = false;

  constructor(
    private readonly command: CommandLine,
    private readonly node: Node,
    private readonly run: Run,
  ) {}

  /** A call that has begun outlasts `signal`, because a timeout kills the process. */
  ask(signal: AbortSignal): Promise<unknown> {
    const answer = this.#last.then(() => (signal.aborted ? undefined : this.#call()));
    this.#last = answer.catch(() => {
      this.#process?.kill();
      this.#process = undefined;
    });
    return answer;
  }

  async end(): Promise<void> {
    this.#hasEnded = true;
    await this.#process?.[Symbol.asyncDispose]();
  }

  async #call(): Promise<unknown> {
    const { node, run } = this;
    if ((await node.state()) !== 'running' || this.#hasEnded) return undefined;
    if (this.#process === undefined) {
      this.#process = new ClientProgram(this.command, run);
      if (!(await this.#process.open(node, run.clock.within(START_MS)))) throw new Error(this.#process.lastWords);
    }
    const outcome = await this.#process.invoke({ f: 'status', value: null }, run.clock.within(CALL_MS));
    if (outcome.type === 'ok') return outcome.value;
    throw new Error(outcome.error.message ?? outcome.error.code);
  }
}
