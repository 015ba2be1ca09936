/** A server that reaches its quota rejects everyone's writes, so a run on a user's servers stops before that. */
import {
  clientNodes,
  FaultlineError,
  hasDisposableData,
  labelOf,
  MEBIBYTE,
  NS_PER_MS,
  type Client,
  type ClientAdapter,
  type Node,
  type Run,
} from '../../src/internal.js';

/** In bytes. Only a positive limit counts. */
export interface Usage {
  readonly used: number;
  readonly limit: number;
}

export interface Quota {
  /** The name of the server's setting. */
  readonly setting: string;
  usageAt(node: Node, signal: AbortSignal): Promise<Usage | undefined>;
}

/** What a run leaves free: a share of the limit, within these bounds. */
export const RESERVE = { share: 0.1, least: MEBIBYTE, most: 64 * MEBIBYTE };
const LOOK_MS = 1000;
const ANSWER_MS = 5000;

/** Makes a client refuse servers that are nearly full, and end its run if they become so. A copy may fill up. */
export function heedingQuota(client: ClientAdapter, quota: Quota): ClientAdapter {
  const watches = new WeakMap<Run['cluster'], QuotaWatch>();
  return {
    ...client,
    setup: async (run, signal) => {
      if (!hasDisposableData(run.cluster)) {
        const watch = new QuotaWatch(quota, run);
        await watch.start(signal);
        watches.set(run.cluster, watch);
      }
      await client.setup?.(run, signal);
    },
    open: async (context, run, signal) => {
      const opened = await client.open(context, run, signal);
      return watches.get(run.cluster)?.guard(opened) ?? opened;
    },
  };
}

class QuotaWatch {
  /** The nodes that have shown a limit. */
  readonly #limited = new Set<Node>();
  #dueNs = 0;
  #refusal: Error | undefined;

  constructor(
    private readonly quota: Quota,
    private readonly run: Run,
  ) {}

  async start(signal: AbortSignal): Promise<void> {
    const limit = () => this.run.clock.within(ANSWER_MS, signal);
    await Promise.all(clientNodes(this.run.cluster).map((node) => this.#look(node, limit())));
    if (this.#refusal !== undefined) throw this.#refusal;
  }

  guard(client: Client): Client {
    return {
      invoke: async (call, signal) => {
        if (this.#refusal !== undefined) throw this.#refusal;
        this.#lookIfDue();
        return client.invoke(call, signal);
      },
      [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
    };
  }

  /** No operation waits for the answers, because a fault may delay them. */
  #lookIfDue(): void {
    const { clock } = this.run;
    if (clock.now() < this.#dueNs) return;
    this.#dueNs = clock.now() + LOOK_MS * NS_PER_MS;
    for (const node of this.#limited) void this.#look(node, clock.within(ANSWER_MS));
  }

  async #look(node: Node, signal: AbortSignal): Promise<void> {
    const usage = await this.quota.usageAt(node, signal).catch(() => undefined);
    if (usage === undefined || !(usage.limit > 0)) return;
    this.#limited.add(node);
    if (!isNearlyFull(usage)) return;
    const { setting } = this.quota;
    this.#refusal ??= new FaultlineError(
      'cannot-test',
      `the run was stopped, because it could make ${labelOf(node)} reject your writes: ` +
        `${mebibytes(usage.used)} of ${mebibytes(usage.limit)} MiB are in use (${setting})`,
      { kind: 'usage', hint: `Make room, raise ${setting}, or test a private copy with --compose.` },
    );
  }
}

function isNearlyFull({ used, limit }: Usage): boolean {
  const reserve = Math.min(RESERVE.most, Math.max(RESERVE.least, RESERVE.share * limit));
  return limit - used < reserve;
}

function mebibytes(bytes: number): number {
  return Number((bytes / MEBIBYTE).toFixed(1));
}
