/** How the check after the load makes its calls, and what it takes them to report. */
import { isTransaction } from '../../src/history/changes.js';
import type { Call, Client, Outcome } from '../../src/plugin/client.js';
import type { Run } from '../../src/plugin/system.js';
import { unstretched } from '../../src/time/timeout-factor.js';
import { untilLimit, type Operations } from '../client-file/trial-script.js';
import { isResult, OPEN_MS } from './hidden-errors.js';
import { patienceMs, type Outage } from './outage.js';

export interface Repetition {
  readonly run: Run;
  readonly signal: AbortSignal;
  readonly operations: Operations;
  /** An answered call of each operation. */
  readonly calls: readonly Call[];
  /** The operations that the trial has already called during an outage, as `nameOf` names them. */
  readonly tried: ReadonlySet<string>;
  /** The first one whose relays the client uses is taken. */
  readonly outages: () => AsyncIterable<Outage>;
  /** Opens an ordinary client. */
  readonly open: Outage['open'];
}

/** What a call reports: a result, or that its transaction was rolled back. */
export type Claim = 'result' | 'rollback';

/** What one experiment shows about a call. */
export type Finding =
  /** It has noticed the outage, or needs no server. */
  | 'sound'
  /** It may have got around the outage. */
  | 'escaped'
  /** Its last requests got no answer, but they came after the commit. */
  | 'committed'
  /** It has reported a success although its last requests got no answer, and its writes cannot be read. */
  | 'doubtful'
  | `false ${Claim}`;

/** How long after its return a call may still send its request. */
export const LATE_REQUEST_MS = 200;

export function openClient(open: Outage['open'], { run, signal }: Repetition): Promise<Client> {
  return untilLimit(run.clock.within(OPEN_MS, signal), open);
}

/** A client that has made the call before the outage, and so has the connections and the state that it needs. */
export async function warmClient(call: Call, outage: Outage, repetition: Repetition): Promise<Client> {
  const { operations, calls } = repetition;
  const client = await openClient((limit) => outage.open(limit), repetition);
  const preparation = calls.find(({ f }) => f === operations.formOf(call.f).follows);
  if (preparation !== undefined) await claimOf(preparation, client, repetition);
  await claimOf(call, client, repetition);
  return client;
}

/** Returns undefined if the call throws or takes too long. */
export function outcomeOf(call: Call, client: Client, { run, signal }: Repetition): Promise<Outcome | undefined> {
  const limit = run.clock.within(unstretched(patienceMs(run)), signal);
  return untilLimit(limit, (deadline) => client.invoke(structuredClone(call), deadline)).catch(() => undefined);
}

export async function claimOf(call: Call, client: Client, repetition: Repetition): Promise<Claim | undefined> {
  const outcome = await outcomeOf(call, client, repetition);
  if (outcome === undefined) return undefined;
  if (isResult(outcome, repetition.operations.formOf(call.f).refusal)) return 'result';
  const isRollback = outcome.type === 'fail' && outcome.error.code === 'aborted';
  return isRollback && hasCommit(call, repetition) ? 'rollback' : undefined;
}

/** A transaction that only reads has its results before it commits, so it may ignore an error there. */
export function hasCommit(call: Call, { operations }: Repetition): boolean {
  return isTransaction(call.f) && operations.isWrite(call);
}
