/**
 * A deadlock in a client, or a driver that never reconnects, looks like a server that does not answer. A fresh copy of
 * the client tells them apart, because it shares nothing with the old one.
 */
import { labelOf, type Node } from '../../src/control/cluster.js';
import type { Client } from '../../src/plugin/client.js';
import type { Run } from '../../src/plugin/system.js';
import { heeding } from '../../src/time/within.js';
import { isAnswer, type UnservedCall, type UnservedCalls } from './unserved.js';

export type OpenClient = (home: Node, signal: AbortSignal) => Promise<Client>;

export interface Suspect {
  readonly run: Run;
  /** What the user calls the client. */
  readonly name: string;
  readonly unserved: UnservedCalls;
  /** Opens a new connection in the copy that the run has used. */
  readonly open: OpenClient;
  /** Whether a fresh copy gets an answer to each of the calls within the limit. */
  succeedsAfresh(calls: readonly UnservedCall[], limitMs: number): Promise<boolean>;
}

/** The first call of a fresh copy may have to load its driver. */
const WARM_UP_MS = 5000;
/** An adapter may derive the identity of a session from the process. No load or trial counts this far. */
const FAR_PROCESS = 2_100_000_000;

/**
 * Describes a call that keeps failing in the run's client, if a fresh copy completes all such calls. If it does not,
 * the system may be stuck too.
 */
export async function stuckClient(suspect: Suspect, callMs: number): Promise<string | undefined> {
  const { run, unserved, open } = suspect;
  const describe = ({ call, home }: UnservedCall, other: string): string =>
    `${suspect.name} no longer completes ${call.f} at ${labelOf(home)}, but ${other} does`;
  // A call that follows another, as `poll` follows `assign`, cannot be repeated alone.
  const isRepeatable = ({ call }: UnservedCall): boolean => run.operations?.[call.f]?.follows === undefined;
  const failing = await unanswered(unserved.all.filter(isRepeatable), open, run, callMs);
  if (failing.length === 0) {
    const call = unserved.failingOnOldConnection;
    return call !== undefined && unserved.all.every(isRepeatable) ? describe(call, 'a new connection') : undefined;
  }
  const patienceMs = callMs + WARM_UP_MS;
  if (!(await suspect.succeedsAfresh(failing, patienceMs))) return undefined;

  // The system may only be slow, or have recovered in the meantime.
  const stillFailing = await unanswered(failing, open, run, patienceMs);
  const [first] = stillFailing;
  return first === undefined || stillFailing.length < failing.length
    ? undefined
    : describe(first, 'a fresh copy of it');
}

/** Makes each call on a connection of its own, and returns those that get no answer. */
export async function unanswered(calls: readonly UnservedCall[], open: OpenClient, { clock }: Run, limitMs: number) {
  const ask = async ({ call, home }: UnservedCall): Promise<boolean> => {
    const signal = clock.within(limitMs);
    const client = await heeding(signal, open(home, signal));
    try {
      return isAnswer(call, await heeding(signal, client.invoke(call, signal)));
    } finally {
      // A client that is stuck may never finish closing.
      client[Symbol.asyncDispose]().then(undefined, () => undefined);
    }
  };
  const answers = await Promise.all(calls.map((call) => ask(call).catch(() => false)));
  return calls.filter((_, index) => answers[index] !== true);
}

/** Opens clients as the runner would, for processes that no history has. */
export function openerOf(client: Run['system']['client'], run: Run): OpenClient {
  let process = FAR_PROCESS;
  return (node, signal) => client.open({ process: process++, thread: node.index % run.concurrency, node }, run, signal);
}
