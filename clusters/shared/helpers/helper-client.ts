import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { z } from 'zod';
import { FaultlineError, timeoutFactor, timeoutHint } from '../../../src/internal.js';
import { orTimeout } from '../async.js';
import {
  DONE,
  failureSchema,
  lineOf,
  parseMessage,
  request,
  type Calls,
  type Failure,
  type Message,
  type RequestTable,
} from './requests.js';

const HEARTBEAT_MS = 2000;
const PING = { ping: request({}, DONE) };

const replySchema = z.union([
  z.object({ id: z.int(), ok: z.literal(true), result: z.unknown() }),
  z.object({ id: z.int(), ok: z.literal(false), error: failureSchema }),
]);

/** The client of a helper program. Disposal closes the helper's input, which is its lease. */
export type HelperClient<Table extends RequestTable> = Calls<Table> & Calls<typeof PING> & AsyncDisposable;

export interface HelperOptions {
  /** The node's name, for messages. */
  readonly name: string;
  readonly input: NodeJS.WritableStream;
  readonly output: Readable;
  readonly onEvent: (event: Message) => void;
  /** Where the agent runs, for messages. */
  readonly home?: { readonly name: string; readonly hint: string };
  /** Called once if the agent exits or gives up its lease while it is still needed. */
  readonly onGone?: (error: FaultlineError) => void;
}

const HOLDER = { name: 'holder', hint: 'Its container or the engine stopped, so the run is void.' };

interface Pending {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: FaultlineError) => void;
}

/**
 * Connects to a helper program. Each method validates its answer, and throws FaultlineError `agent-timeout`,
 * `agent-gone`, or what the helper reports.
 */
export function connectHelper<Table extends RequestTable>(table: Table, options: HelperOptions): HelperClient<Table> {
  const connection = new Connection(options);
  const requests: RequestTable = { ...table, ...PING };
  const calls = Object.entries(requests).map(([op, { answer, timeoutMs }]) => [
    op,
    async (question = {}, limitMs = timeoutMs) => answer.parse(await connection.ask(op, question, limitMs)),
  ]);
  return { ...Object.fromEntries(calls), [Symbol.asyncDispose]: async () => connection.close() } as HelperClient<Table>;
}

/** The controller's connection to an agent. Every request renews the lease, and a periodic ping covers idle times. */
class Connection {
  readonly #options: HelperOptions;
  readonly #pending = new Map<number, Pending>();
  readonly #heartbeat: NodeJS.Timeout;
  #number = 0;
  #gone: FaultlineError | undefined;

  constructor(options: HelperOptions) {
    this.#options = options;
    const lines = createInterface({ input: options.output });
    lines.on('line', (line) => this.#hear(line));
    lines.on('close', () => this.#end('its connection was closed'));
    options.input.on('error', (error: Error) => this.#end(error.message));
    const ping = (): void => void this.ask('ping', {}, PING.ping.timeoutMs).catch(() => undefined);
    this.#heartbeat = setInterval(ping, HEARTBEAT_MS).unref();
  }

  close(): void {
    this.#end('the run is over', true);
    this.#options.input.end();
  }

  async ask(op: string, question: object, timeoutMs: number): Promise<unknown> {
    if (this.#gone !== undefined) throw this.#gone;
    const id = ++this.#number;
    const { name, input } = this.#options;
    const reply = new Promise((resolve, reject) => this.#pending.set(id, { resolve, reject }));
    input.write(lineOf({ id, op, timeoutFactor: timeoutFactor(), ...question }));
    return orTimeout(reply, timeoutMs, (limitMs) => {
      const message = `${name}: the agent did not answer "${op}" within ${limitMs / 1000} s`;
      return new FaultlineError('agent-timeout', message, { hint: timeoutHint() });
    }).finally(() => this.#pending.delete(id));
  }

  #hear(line: string): void {
    const message = parseMessage(line);
    if (typeof message?.event === 'string') {
      // The agent has healed the links on its own, so its later replies cannot be trusted.
      if (message.event === 'healed') this.#end(`it has given up its lease: ${String(message.why)}`);
      return this.#options.onEvent(message);
    }
    const reply = replySchema.safeParse(message).data;
    if (reply === undefined) this.#options.onEvent({ event: 'unreadable', line: quoteOf(line) });
    else if (reply.ok) this.#pending.get(reply.id)?.resolve(reply.result);
    else this.#pending.get(reply.id)?.reject(errorOf(this.#options.name, reply.error));
  }

  #end(why: string, expected = false): void {
    if (this.#gone !== undefined) return;
    clearInterval(this.#heartbeat);
    const { name, home = HOLDER } = this.#options;
    const gone = new FaultlineError('agent-gone', `${name}: the agent in its ${home.name} is gone: ${why}`, {
      hint: home.hint,
    });
    this.#gone = gone;
    for (const { reject } of this.#pending.values()) reject(gone);
    this.#pending.clear();
    if (!expected) this.#options.onGone?.(gone);
  }
}

/** An event that was cut off may be a statement with its values, so only its kind is kept. */
function quoteOf(line: string): string {
  return /^\{"event":"\w+"/.exec(line)?.[0] ?? line.slice(0, 500);
}

function errorOf(node: string, { code, message, hint, ours }: Failure): FaultlineError {
  if (ours === true) return new FaultlineError(code, message, hint === undefined ? {} : { hint });
  return new FaultlineError(ourCodeFor(code), `${node}: ${message}`);
}

function ourCodeFor(code: string): string {
  if (code === 'bad-path') return code;
  const isErrno = /^E[A-Z]+$/.test(code);
  return isErrno ? 'disk' : `agent-${code}`;
}
