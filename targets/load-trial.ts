/**
 * The checks that the trial before the load could not make, because the workload has no script that suits this client,
 * or the script has broken off. They use the calls of the load itself, so they leave nothing for the checkers to find.
 */
import type { Node } from '../src/control/cluster.js';
import type { LogStep } from '../src/history/log/transactions.js';
import type { Call, Client } from '../src/plugin/client.js';
import { isLogTransaction } from '../src/plugin/log-transactions.js';
import type { Run } from '../src/plugin/system.js';
import type { Operations } from './client-file/trial-script.js';
import { checkDurability } from './durability.js';
import { nameOf } from './outage/hidden-errors.js';
import { repeatDuringOutage } from './outage/load-calls.js';
import type { Outage } from './outage/outage.js';

/** Some writes change nothing, such as one that finds a queue empty. */
const WRITES = 10;
/** The keys and numbers of the load are short, so a file may contain a few of them by chance. */
const MARKS = 20;

/** The clients of a node, with and without an outage. No history has their calls. */
export interface ClientsAt {
  outagesAt(home: Node): AsyncIterable<Outage>;
  open(home: Node, signal: AbortSignal): Promise<Client>;
}

export class LoadTrial {
  /** The operations that the trial has called during an outage. */
  readonly tried = new Set<string>();
  /** Those that have got around every outage, once the trial is finished. */
  unchecked: readonly string[] = [];
  readonly #calls = new Map<string, Call>();
  #writes = 0;
  /** The keys and numbers of the first writes. */
  readonly #marks = new Set<string>();
  #neededMarks = 0;
  readonly #written = Promise.withResolvers<void>();
  /** A node whose clients can write. */
  #home: Node | undefined;
  #durability: Promise<void> | undefined;
  #refusal: Error | undefined;

  constructor(private readonly session: Operations & { readonly run: Run }) {}

  /** Begins to compare `durable` with what the load's first writes do to the nodes' files. */
  async watchFiles(durable: boolean | undefined, signal: AbortSignal): Promise<void> {
    this.#neededMarks = durable === false ? MARKS : 0;
    const ready = Promise.withResolvers<void>();
    const write = async (): Promise<readonly string[]> => {
      ready.resolve();
      await this.#written.promise;
      if (this.#writes === 0) throw new Error('no write has succeeded');
      return this.#marks.size < MARKS ? [] : [...this.#marks];
    };
    this.#durability = checkDurability({ run: this.session.run, signal, durable, write }).catch((error: unknown) => {
      if (!signal.aborted) this.#refusal = error as Error;
    });
    await Promise.race([ready.promise, this.#durability]);
  }

  /** Takes in a call of the load that has succeeded. Throws a usage error once a check has failed. */
  note(call: Call, home: Node): void {
    if (this.#refusal !== undefined) throw this.#refusal;
    const isWrite = this.session.isWrite(call);
    if (isWrite || this.#home === undefined) this.#home = home;
    const sample = sampleOf(call, this.session);
    if (sample !== undefined) this.#calls.set(nameOf(sample, this.session), sample);
    if (!isWrite) return;
    if (this.#marks.size < this.#neededMarks) for (const mark of marksOf(call)) this.#marks.add(mark);
    if (++this.#writes >= WRITES && this.#marks.size >= this.#neededMarks) this.#written.resolve();
  }

  /** Throws a usage error that names the client's mistake. */
  async finish(clients: ClientsAt, signal: AbortSignal): Promise<void> {
    const { session, tried } = this;
    const home = this.#home;
    this.#written.resolve();
    await this.#durability;
    if (this.#refusal !== undefined) throw this.#refusal;
    if (home === undefined) return;
    const calls = [...this.#calls.values()];
    const outages = (): AsyncIterable<Outage> => clients.outagesAt(home);
    const open: Outage['open'] = (limit) => clients.open(home, limit);
    const repetition = { run: session.run, signal, operations: session, calls, tried, outages, open };
    this.unchecked = await repeatDuringOutage(repetition);
  }
}

/** The call to repeat during an outage. Of a log's transaction, only the sends are sure to need the server. */
function sampleOf(call: Call, operations: Operations): Call | undefined {
  if (call.pauseMs !== undefined) return undefined;
  if (!isLogTransaction(operations.formOf(call.f), call)) return call;
  const sends = (call.value as readonly LogStep[]).filter(([f]) => f === 'send');
  return sends.length === 0 ? undefined : { ...call, value: sends };
}

function marksOf({ key, value }: Call): readonly string[] {
  const numbers = [value].flat(2).filter((item) => typeof item === 'number');
  return [key ?? [], numbers].flat().map(String);
}
