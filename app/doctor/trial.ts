import type { Cluster } from '../../src/control/cluster.js';
import { clients, timeLimit, type Generator } from '../../src/generator/index.js';
import { canonical } from '../../src/history/canonical.js';
import { commonestError } from '../../src/history/commonest-error.js';
import { History } from '../../src/history/history.js';
import { isClientOp, type Key, type Op } from '../../src/history/op.js';
import { partWords, servedInPart } from '../../src/history/served-in-part.js';
import type { Client } from '../../src/plugin/client.js';
import { recoveryLimitMs } from '../../src/plugin/limits.js';
import type { Run } from '../../src/plugin/run-context.js';
import type { Workload } from '../../src/plugin/workload.js';
import { judge, PROMISES } from '../registry/built-ins.js';
import { canPromiseLess, promisedCheckers } from '../run/plan/promised.js';
import { interpret } from '../run/record/interpreter.js';
import { Recorder } from '../run/record/recorder.js';
import { clientSettings } from '../run/record/recording.js';
import { endOf } from '../run/record/run-nodes.js';
import { closeWithin } from '../run/record/worker.js';
import { defined } from '../shared/defined.js';
import { plural } from '../shared/text.js';
import { turns, type Bookmark, type TurnOptions } from './turns.js';

/** As in a run. */
const CALL_TIMEOUT_MS = 2000;
/** So many operations more show which weaker promise is kept. */
const EXTRA_OPERATIONS = 200;
const LIMITS = { timeLimitMs: 20_000, memoryLimitBytes: 2 ** 30 };

/** Operations on real nodes, recorded and judged like those of a run, a few at a time. */
export class Trial {
  readonly run: Run;
  readonly #workload: Workload;
  readonly #signal: AbortSignal;
  readonly #ops: Op[] = [];
  /** How often all has been settled: what is written then is unique. */
  #rounds = 0;
  readonly #recorder: Recorder;
  readonly #bookmark: Bookmark;
  /** Processes whose client is at work. */
  readonly #busy = new Set<number>();
  /**
   * By thread: clients that are still good, for the next operations. So there are open ones when nodes are paused or
   * killed.
   */
  readonly #idle = new Map<number, Client>();
  #processes: readonly number[] | undefined;
  /** Names of operations that went on after their deadline and the time of grace. */
  readonly unheeded = new Set<string>();
  /** How many operations were at work when their deadline came. */
  overdue = 0;
  /** Whether answers were wrong before any fault: then what is lost, or done twice, cannot be told. */
  wrong = false;
  /** The promise that answers are judged by from now on, where another was found than the system names. */
  #conceded: string | undefined;

  constructor(run: Run, workload: Workload, signal: AbortSignal) {
    this.run = run;
    this.#workload = workload;
    this.#signal = signal;
    this.#recorder = new Recorder(run.clock, (op) => this.#record(op));
    this.#bookmark = { current: workload.generator(run) };
  }

  get nodes(): Cluster['nodes'] {
    return this.run.cluster.nodes;
  }

  /** Does the next operations of the workload, and gives their completions. */
  async perform(options: TurnOptions): Promise<readonly Op[]> {
    return this.#interpret(turns(this.#bookmark, options));
  }

  /**
   * Every client makes a change, and every node reads every key, again and again until it succeeds. Says what never
   * did; undefined: all is served. Rejects if that is because a node's program has ended by itself.
   */
  async settle(): Promise<string | undefined> {
    const keys = [...new Set(this.#ops.flatMap(({ key }): readonly Key[] => (key === undefined ? [] : [key])))];
    const final = this.#workload.final(this.run, keys, this.#rounds++);
    const refusal = unserved(await this.#interpret(timeLimit(recoveryLimitMs(this.run.system), final)));
    if (refusal === undefined) return undefined;
    for (const node of this.nodes) {
      const end = (await node.state()) === 'stopped' ? endOf(node, this.run, 'unexpectedly') : undefined;
      if (end !== undefined) throw end;
    }
    return refusal;
  }

  /**
   * What is wrong with everything that was seen so far, by the workload's own checkers and what the system promises;
   * undefined: nothing.
   */
  async complaint(
    promise = this.#conceded ?? this.run.system.promise?.(this.run.systemOptions),
  ): Promise<string | undefined> {
    const checkers = promisedCheckers(this.#workload, promise);
    const { valid, summary, outcomes } = await judge(checkers, History.from(this.#ops), {
      ...LIMITS,
      nodes: this.nodes.map(({ name }) => name),
      nemeses: [],
      livenessBoundMs: recoveryLimitMs(this.run.system),
      concurrency: this.run.concurrency,
    });
    if (valid === true) return undefined;
    const [anomaly] = outcomes.flatMap((outcome) =>
      outcome.status === 'judged' && outcome.result.valid === false ? outcome.result.anomalies : [],
    );
    return anomaly?.message ?? summary;
  }

  /** What only some nodes have carried out so far, though all were healthy, in words; undefined: nothing. */
  get partlyServed(): string | undefined {
    const [part] = servedInPart(History.from(this.#ops).clientOperations());
    return part === undefined ? undefined : partWords(part);
  }

  /** Whether the workload reads and writes registers. */
  get isRegister(): boolean {
    return canPromiseLess(this.#workload);
  }

  /**
   * The strongest of the weaker promises that all answers keep so far; what comes is judged by it, and right again.
   * Undefined: none, or the workload cannot show it. Before that every client does more, one operation right after the
   * other: a promise that is kept by chance would fail the first run.
   */
  async concede(): Promise<string | undefined> {
    if (!this.isRegister) return undefined;
    await this.perform({ count: EXTRA_OPERATIONS, together: true });
    for (const promise of Object.keys(PROMISES)) {
      if ((await this.complaint(promise)) !== undefined) continue;
      this.#conceded = promise;
      this.wrong = false;
      return promise;
    }
    return undefined;
  }

  /**
   * Whether a node has shown something that was written through another one. Of registers only: what they show is what
   * was written.
   */
  get shares(): boolean {
    const writers = new Map(
      this.#ops.flatMap(({ type, f, value, node }) =>
        type === 'invoke' && f === 'write' ? [[canonical(value), node]] : [],
      ),
    );
    return this.#ops.some(
      ({ type, f, value, node }) => type === 'ok' && f === 'read' && (writers.get(canonical(value)) ?? node) !== node,
    );
  }

  async #interpret(generator: Generator): Promise<readonly Op[]> {
    const first = this.#ops.length;
    const settings = clientSettings(this.run, CALL_TIMEOUT_MS);
    this.#processes = await interpret({
      ...settings,
      ...defined({ processes: this.#processes }),
      generator: clients(generator),
      openClient: async ({ thread, process }, signal) => {
        const client = this.#takeIdle(thread) ?? (await settings.openClient({ thread, process }, signal));
        return this.#watched(thread, process, client);
      },
      record: (event) => this.#recorder.record(event),
      signal: this.#signal,
    });
    this.#signal.throwIfAborted();
    return this.#ops.slice(first).filter(({ type }) => type !== 'invoke');
  }

  /** Closes the clients that are left. */
  async close(): Promise<void> {
    const idle = [...this.#idle.values()];
    this.#idle.clear();
    await Promise.all(idle.map((client) => closeWithin(CALL_TIMEOUT_MS, client, this.run.clock)));
  }

  #takeIdle(thread: number): Client | undefined {
    const client = this.#idle.get(thread);
    this.#idle.delete(thread);
    return client;
  }

  #watched(thread: number, process: number, client: Client): Client {
    let isGood = true;
    return {
      invoke: async (call, signal) => {
        this.#busy.add(process);
        isGood = false;
        try {
          const outcome = await client.invoke(call, signal);
          isGood = outcome.type !== 'info';
          return outcome;
        } finally {
          this.#busy.delete(process);
          if (signal.aborted) this.overdue++;
        }
      },
      [Symbol.asyncDispose]: async () => {
        if (isGood) this.#idle.set(thread, client);
        else await client[Symbol.asyncDispose]();
      },
    };
  }

  #record(op: Op): void {
    this.#ops.push(op);
    if (isClientOp(op) && op.type !== 'invoke' && this.#busy.has(Number(op.process))) this.unheeded.add(op.f);
  }
}

/**
 * What never succeeded, in words and with the error, where everything was tried until it does; undefined: all did.
 * Operations count by their name and node.
 */
export function unserved(completions: readonly Op[]): string | undefined {
  const served = new Set(completions.flatMap((op) => (op.type === 'ok' ? placeOf(op) : [])));
  const attempts = completions.filter((op) => !served.has(placeOf(op)));
  if (attempts.length === 0) return undefined;
  const error = commonestError(attempts);
  return (
    `${[...new Set(attempts.map(placeOf))].join(', ')} never succeeded, ` +
    `in ${plural(attempts.length, 'attempt')}${error === undefined ? '' : `: ${error.text}`}`
  );
}

function placeOf({ f, node }: Op): string {
  return node === undefined ? f : `${f} at ${node}`;
}
