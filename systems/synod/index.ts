import { z } from 'zod';
import {
  exchangerFor,
  majoritySize,
  type Client,
  type Exchanger,
  type Node,
  type Outcome,
  type Run,
  type System,
} from '../../src/internal.js';
import { addressText } from '../shared/flags.js';
import { SERVICE_LOGS } from '../shared/log-patterns.js';
import { initNode, serveCommand, serviceDefaults, STATUS_MS, statusReader } from '../shared/service.js';
import { SYNOD_BUGS } from './core/index.js';
import { synodSimulation } from './simulation.js';

/** The synod options, set with `faultline test -o name=value`. Times are in milliseconds. */
const synodOptions = z.strictObject({
  retryMs: z
    .int()
    .min(5)
    .default(50)
    .describe('retransmission interval, and the base of the random backoff after a preemption'),
  requestTimeoutMs: z.int().min(50).default(900).describe('time before a node answers a proposal with "unknown"'),
  bugs: z
    .array(z.enum(SYNOD_BUGS.map(({ name }) => name)))
    .default([])
    .describe('bugs to enable; set with --bug'),
});

const statusSchema = z.object({
  incarnation: z.number(),
  decisions: z.number(),
  wallMs: z.number(),
  counters: z.record(z.string(), z.number()),
});
const askStatus = statusReader(statusSchema);
const answerSchema = z.object({ value: z.unknown() });
const refusalSchema = z.object({ error: z.object({ code: z.string(), message: z.string(), definite: z.boolean() }) });

const PROGRAM = new URL('./synod-server/main.js', import.meta.url);
/** An upper bound only. The operation's own timeout expires much earlier. */
const CALL_MS = 60_000;

/**
 * The smallest bundled system, which implements only "Paxos Made Simple". Each key is decided once, with no leader or
 * log.
 */
export const synodSystem: System = {
  name: 'synod',
  description:
    'Single-decree Paxos (Paxos Made Simple), with no leader or log. Any ' +
    'node can propose, and each key is decided once.',
  readsClock: 'libc',
  ...serviceDefaults(askStatus),
  ...SERVICE_LOGS,
  options: synodOptions,
  bugs: SYNOD_BUGS,
  bugsMayCrash: true,
  failover: false,
  quorum: (_, nodes) => majoritySize(nodes),
  workloads: ['consensus'],
  capabilities: ['power-loss'],
  simulate: synodSimulation,
  install: (node, run) => initNode(PROGRAM, node, run, node.index + 1),
  start: async (node, run) => node.start({ argv: commandOf(node, run), logFile: 'synod.log' }),
  status: async (node, run, signal) => {
    const status = await askStatus(node, run, { timeoutMs: STATUS_MS, signal });
    return status === undefined
      ? undefined
      : {
          role: 'proposer',
          life: String(status.incarnation),
          gauges: { decisions: status.decisions },
          counters: status.counters,
          wallMs: status.wallMs,
        };
  },
  client: { open: async ({ node, process }, run) => new SynodClient(node, exchangerFor(run.cluster, String(process))) },
};

function commandOf(node: Node, run: Run): [string, ...string[]] {
  const { retryMs, requestTimeoutMs, bugs } = synodOptions.parse(run.systemOptions);
  const others = run.cluster.nodes.filter((other) => other !== node);
  return [
    ...serveCommand(PROGRAM, node, run, bugs),
    ...['--id', String(node.index + 1)],
    ...['--peers', others.map((other) => `${other.index + 1}=${addressText(node.peer(other.name, 'peer'))}`).join(',')],
    ...['--retry-ms', String(retryMs), '--request-timeout-ms', String(requestTimeoutMs)],
  ];
}

/** Proposes at one node and never retries. A proposal without a reply has an unknown outcome. */
class SynodClient implements Client {
  readonly #node: Node;
  readonly #http: Exchanger;

  constructor(node: Node, http: Exchanger) {
    this.#node = node;
    this.#http = http;
  }

  async invoke({ key, value }: Parameters<Client['invoke']>[0], signal: AbortSignal): Promise<Outcome> {
    const exchange = await this.#http.exchange(
      'POST',
      this.#node.endpoint('client'),
      `/decide/${encodeURIComponent(String(key))}`,
      value,
      { timeoutMs: CALL_MS, signal },
    );
    if (exchange.kind === 'not-sent')
      return { type: 'fail', error: { code: 'connection-refused', message: exchange.message } };
    if (exchange.kind === 'lost') return { type: 'info', error: { code: exchange.code, message: exchange.message } };
    const answer = exchange.status === 200 ? answerSchema.safeParse(exchange.body) : undefined;
    if (answer?.success === true) return { type: 'ok', value: answer.data.value };
    const refusal = refusalSchema.safeParse(exchange.body);
    if (!refusal.success)
      return {
        type: 'info',
        error: { code: 'bad-answer', message: `status ${exchange.status} with an unexpected body` },
      };
    const { code, message, definite } = refusal.data.error;
    return { type: definite ? 'fail' : 'info', error: { code, message } };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#http[Symbol.dispose]();
  }
}
