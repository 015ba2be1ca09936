/**
 * Finds hidden errors without a script: calls that the load has made are repeated while the nodes are unreachable. This
 * comes after the history's last read, so it does no harm if one of them takes effect. Nothing says what such a call
 * should return, so an operation is refused only if it is seen to ask in vain, and still reports a result.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { OutageKind } from '../../src/control/client-place.js';
import { messageOf, type FaultlineError } from '../../src/errors.js';
import { isTransaction } from '../../src/history/changes.js';
import type { Call, Client, Outcome } from '../../src/plugin/client.js';
import { onSocketWrite, whenConnected } from '../../src/plugin/socket-writes.js';
import type { Run } from '../../src/plugin/system.js';
import { unstretched } from '../../src/time/timeout-factor.js';
import { mistake } from '../client-file/mistake.js';
import { untilLimit, type Operations } from '../client-file/trial-script.js';
import { hidden, isResult, kindsToTry, nameOf, OPEN_MS, takes } from './hidden-errors.js';
import { patienceMs, type Outage } from './outage.js';
import { isRelayed, type RelayedOutage } from './relays.js';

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
}

/** What a call reports: a result, that its transaction was rolled back, or neither. */
type Claim = 'result' | 'rollback';

interface Suspicion {
  readonly call: Call;
  readonly kind: OutageKind;
  readonly claim: Claim;
}

interface Survey {
  readonly suspicions: readonly Suspicion[];
  /** Whether an operation has failed during every outage, so that the driver knows no way around them. */
  readonly isCutOff: boolean;
}

/** A driver's heartbeat may coincide with a call now and then, but a function that hides errors does so every time. */
const CONFIRMATIONS = 3;
/** How long after its return a call may still send its request. */
const LATE_REQUEST_MS = 200;

/** Throws a usage error if an operation reports what it cannot know. */
export async function repeatDuringOutage(repetition: Repetition): Promise<void> {
  const { run, signal, operations, tried } = repetition;
  const calls = repetition.calls.filter((call) => mustAsk(call, repetition));
  if (calls.every((call) => tried.has(nameOf(call, operations)) && !isTransaction(call.f))) return;
  const refusal = await findRefusal(calls, repetition).catch((error: unknown) => {
    if (!signal.aborted) run.log(`an outage for the client failed: ${messageOf(error)}`);
  });
  if (refusal !== undefined) throw refusal;
}

/** What a consumer has not acknowledged comes again, so it loses nothing if it takes an error for an empty queue. */
function mustAsk(call: Call, { operations, calls }: Repetition): boolean {
  const { f } = call;
  const { follows, mayNotWait = false } = operations.formOf(f);
  const isAcknowledged = calls.some((other) => operations.formOf(other.f).follows === f);
  return follows === undefined && mayNotWait === false && !(isAcknowledged && takes(call, operations));
}

async function findRefusal(calls: readonly Call[], repetition: Repetition): Promise<FaultlineError | undefined> {
  const found = await behindRelays(repetition, (outage) => survey(calls, outage, repetition));
  for (const suspicion of found?.suspicions ?? []) {
    const { call, kind, claim } = suspicion;
    const confirm = (outage: RelayedOutage) => isConfirmed(suspicion, found?.isCutOff === true, outage, repetition);
    let count = 0;
    while (count < CONFIRMATIONS && (await behindRelays(repetition, confirm)) === true) count++;
    if (count === CONFIRMATIONS) return claim === 'result' ? hidden(call.f, kind) : unfoundedRollback(call.f);
    repetition.run.log(`${call.f} has answered during an outage, but may have got around it, or need no server`);
  }
  return undefined;
}

/** Returns undefined if the client uses no relays. */
async function behindRelays<T>({ outages }: Repetition, work: (outage: RelayedOutage) => Promise<T>) {
  for await (const outage of outages()) {
    if (!isRelayed(outage)) break;
    const result = await work(outage);
    if ((await outage.report()).connections > 0) return result;
  }
  return undefined;
}

/** Makes all calls at once, with a client of their own for each kind of outage. */
async function survey(calls: readonly Call[], outage: Outage, repetition: Repetition): Promise<Survey> {
  const { run, operations, tried } = repetition;
  await using stack = new AsyncDisposableStack();
  const isNew = (call: Call): boolean => !tried.has(nameOf(call, operations));
  const subjects: { readonly call: Call; readonly kind: OutageKind; readonly client: Client }[] = [];
  for (const kind of kindsToTry(outage, run)) {
    for (const call of calls.filter((each) => kind !== 'silent' || (isNew(each) && !mayWaitInVain(each, repetition))))
      subjects.push({ call, kind, client: stack.use(await warmClient(call, outage, repetition)) });
  }
  const claims = new Map<Call, Suspicion>();
  for (const [kind, group] of Map.groupBy(subjects, (subject) => subject.kind)) {
    await outage.begin(kind);
    const asking = group.map(async ({ call, client }) => {
      const claim = claims.has(call) ? undefined : await claimOf(call, client, repetition);
      // Before its commit, a transaction may well know that it has had no effect.
      if (claim === 'result' || (claim === 'rollback' && kind === 'hanging-up'))
        claims.set(call, { call, kind, claim });
    });
    await Promise.all(asking);
  }
  const suspicions = [...claims.values()].filter(({ call, claim }) => isNew(call) || claim === 'rollback');
  return { suspicions, isCutOff: calls.some((call) => claims.get(call)?.claim !== 'result') };
}

/** A consumer that acknowledges its messages may wait for them on a timer of its own. */
function mayWaitInVain(call: Call, { operations, calls }: Repetition): boolean {
  return takes(call, operations) && calls.some(({ f }) => operations.formOf(f).follows !== undefined);
}

/** Makes the call alone, so that all traffic is its own. */
async function isConfirmed(suspicion: Suspicion, isCutOff: boolean, outage: RelayedOutage, repetition: Repetition) {
  const { call, kind, claim } = suspicion;
  const { run, signal } = repetition;
  const requests = async (): Promise<number> => (await outage.report()).requests;
  using peers = new Peers();
  await using client = await peers.watching(() => warmClient(call, outage, repetition));
  const ask = (): Promise<Claim | undefined> => peers.watching(() => claimOf(call, client, repetition));
  let passing = 0;
  if (claim === 'rollback') {
    // Only the last request, which is the commit, goes unanswered.
    const earlier = await requests();
    if ((await ask()) !== 'result') return false;
    passing = (await requests()) - earlier - 1;
  }
  await run.clock.sleep(LATE_REQUEST_MS, signal);
  const before = await requests();
  const { ports } = await outage.report();
  const isWatched = ports.some((port) => peers.ports.has(port));
  await outage.begin(kind, passing);
  peers.ports.clear();
  if ((await ask()) !== claim) return false;
  await run.clock.sleep(LATE_REQUEST_MS, signal);
  // A relay that refuses connections sees none, but the operation has failed during an earlier outage.
  const hasAsked = kind === 'refusing' || (await requests()) > before + Math.max(passing, 0);
  if (!hasAsked || [...peers.ports].some((port) => !ports.includes(port))) return false;
  return isWatched || isCutOff || run.cluster.nodes.length === 1;
}

/** A client that has made the call before the outage, and so has the connections and the state that it needs. */
async function warmClient(call: Call, outage: Outage, repetition: Repetition): Promise<Client> {
  const { run, signal } = repetition;
  const client = await untilLimit(run.clock.within(OPEN_MS, signal), (limit) => outage.open(limit));
  await claimOf(call, client, repetition);
  return client;
}

async function claimOf(call: Call, client: Client, { run, signal, operations }: Repetition) {
  const limit = run.clock.within(unstretched(patienceMs(run)), signal);
  const invoke = (deadline: AbortSignal): Promise<Outcome> => client.invoke(structuredClone(call), deadline);
  const outcome = await untilLimit(limit, invoke).catch(() => undefined);
  if (outcome === undefined) return undefined;
  if (isResult(outcome, operations.formOf(call.f).refusal)) return 'result';
  const isRollback = outcome.type === 'fail' && outcome.error.code === 'aborted' && isTransaction(call.f);
  return isRollback && operations.isWrite(call) ? 'rollback' : undefined;
}

function unfoundedRollback(f: string): FaultlineError {
  return mistake(
    `${f} hides errors: it reported a rollback although its last request got no answer`,
    `Let ${f} return false only if the transaction has certainly rolled back, and throw all other errors.`,
  );
}

/** The ports to which some work writes. Those of a program or a native driver stay unseen. */
class Peers implements Disposable {
  readonly ports = new Set<number>();
  readonly #scope = new AsyncLocalStorage<true>();
  readonly #stop = onSocketWrite((socket) => {
    if (this.#scope.getStore()) whenConnected(socket, ({ port }) => this.ports.add(port));
  });

  watching<T>(work: () => Promise<T>): Promise<T> {
    return this.#scope.run(true, work);
  }

  [Symbol.dispose](): void {
    this.#stop();
  }
}
