/**
 * Finds hidden errors without a script: calls that the load has made are repeated while the nodes are unreachable. This
 * comes after the history's last read, so it does no harm if one of them takes effect. Nothing says what such a call
 * should return, so an operation is refused only if it is seen to ask in vain, and still reports a result.
 */
import type { OutageKind } from '../../src/control/client-place.js';
import { messageOf, type FaultlineError } from '../../src/errors.js';
import { isTransaction } from '../../src/history/changes.js';
import type { Call, Client, Outcome } from '../../src/plugin/client.js';
import { isLogTransaction } from '../../src/plugin/log-transactions.js';
import type { Run } from '../../src/plugin/system.js';
import { unstretched } from '../../src/time/timeout-factor.js';
import { mistake } from '../client-file/mistake.js';
import { untilLimit, type Operations } from '../client-file/trial-script.js';
import { cutRequests } from './cut-requests.js';
import { hidden, isResult, kindsToTry, nameOf, OPEN_MS, takes } from './hidden-errors.js';
import { patienceMs, type Outage } from './outage.js';
import { Peers } from './peers.js';
import { isRelayed, portsOf, type RelayedOutage } from './relays.js';
import { severedSockets } from './severed-sockets.js';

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

/** What a call reports: a result, that its transaction was rolled back, or neither. */
type Claim = 'result' | 'rollback';

interface Suspicion {
  readonly call: Call;
  readonly kind: OutageKind;
  readonly claim: Claim;
}

/** Runs work with a new outage. */
type Setting = <T>(work: (outage: RelayedOutage) => Promise<T>) => Promise<T | undefined>;

interface Survey {
  readonly suspicions: readonly Suspicion[];
  /** Whether an operation has failed during every outage, so that the driver knows no way around them. */
  readonly isCutOff: boolean;
  /** Whether the clients were seen to write to other ports than those of the relays. */
  readonly isBypassed: boolean;
}

/** A driver's heartbeat may coincide with a call now and then, but a function that hides errors does so every time. */
const CONFIRMATIONS: Readonly<Record<Claim, number>> = { result: 3, rollback: 5 };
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

/**
 * Whether a result of the call could convict a correct server. An empty poll of a log cannot, because only the records
 * that a reader gets show what it has missed. What a consumer has not acknowledged comes again, so it loses nothing if
 * it takes an error for an empty queue.
 */
function mustAsk(call: Call, { operations, calls }: Repetition): boolean {
  const { f } = call;
  const form = operations.formOf(f);
  if (isLogTransaction(form, call)) return true;
  const isAcknowledged = calls.some((other) => operations.formOf(other.f).follows === f);
  const mayStayLocal = Boolean(form.mayNotWait) || (form.follows !== undefined && !operations.isWrite(call));
  return !mayStayLocal && !(isAcknowledged && takes(call, operations));
}

/** Tries one way to cut the client off after the other, for as long as it may have got around them. */
async function findRefusal(calls: readonly Call[], repetition: Repetition): Promise<FaultlineError | undefined> {
  const relayed: Setting = (work) => behindRelays(repetition, work);
  const found = await relayed((outage) => survey(calls, outage, repetition));
  const refusal = found && (await confirmedRefusal(found, relayed, repetition));
  if (refusal !== undefined) return refusal;
  if (found?.isBypassed !== false) {
    const severed = settingOf(() => severedSockets(repetition.open));
    const left = calls.filter((call) => found?.suspicions.some((suspicion) => suspicion.call === call) ?? true);
    const again = await severed((outage) => survey(left, outage, repetition));
    if (again !== undefined) return confirmedRefusal(again, severed, repetition);
  }
  const untried = calls.filter((call) => !repetition.tried.has(nameOf(call, repetition.operations)));
  return refusalAtNodes(found === undefined ? untried : resultsIn(found).map(({ call }) => call), repetition);
}

/** The nodes cannot let a number of requests pass, so this does not try the commit of a transaction. */
async function refusalAtNodes(calls: readonly Call[], repetition: Repetition): Promise<FaultlineError | undefined> {
  if (calls.length === 0) return undefined;
  const cut = settingOf(() => cutRequests(repetition.run, repetition.open));
  const found = await cut((outage) => survey(calls, outage, repetition));
  return found && confirmedRefusal({ ...found, suspicions: resultsIn(found) }, cut, repetition);
}

function resultsIn({ suspicions }: Survey): readonly Suspicion[] {
  return suspicions.filter(({ claim }) => claim === 'result');
}

/** The work counts only if the outage has met the client. */
function settingOf(create: () => RelayedOutage | undefined): Setting {
  return async (work) => {
    await using outage = create();
    if (outage === undefined) return undefined;
    const result = await work(outage);
    return (await outage.report()).connections > 0 ? result : undefined;
  };
}

async function confirmedRefusal({ suspicions, isCutOff }: Survey, setting: Setting, repetition: Repetition) {
  for (const suspicion of suspicions) {
    const { call, kind, claim } = suspicion;
    const confirm = (outage: RelayedOutage) => isConfirmed(suspicion, isCutOff, outage, repetition);
    let missing = CONFIRMATIONS[claim];
    while (missing > 0 && (await setting(confirm)) === true) missing--;
    if (missing === 0) return claim === 'result' ? hidden(call.f, kind) : unfoundedRollback(call.f);
    if (claim === 'result')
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
async function survey(calls: readonly Call[], outage: RelayedOutage, repetition: Repetition): Promise<Survey> {
  const { run, operations, tried } = repetition;
  using peers = new Peers();
  await using stack = new AsyncDisposableStack();
  const isNew = (call: Call): boolean => !tried.has(nameOf(call, operations));
  const subjects: { readonly call: Call; readonly kind: OutageKind; readonly client: Client }[] = [];
  for (const kind of kindsToTry(outage, run)) {
    for (const call of calls.filter((each) => kind !== 'silent' || (isNew(each) && !mayWaitInVain(each, repetition))))
      subjects.push({
        call,
        kind,
        client: stack.use(await peers.watching(() => warmClient(call, outage, repetition))),
      });
  }
  const answered = new Map<Call, Suspicion>();
  for (const [kind, group] of Map.groupBy(subjects, (subject) => subject.kind)) {
    await outage.begin(kind);
    const asking = group.map(async ({ call, client }) => {
      const claim = answered.has(call) ? undefined : await peers.watching(() => claimOf(call, client, repetition));
      if (claim === 'result') answered.set(call, { call, kind, claim });
    });
    await Promise.all(asking);
  }
  // These calls have broken off before their commits, so each transaction is still to be tried there.
  const commits = calls.filter((call) => isTransaction(call.f) && operations.isWrite(call));
  const suspicions = [
    ...answered.values().filter(({ call }) => isNew(call)),
    ...commits.map((call): Suspicion => ({ call, kind: 'hanging-up', claim: 'rollback' })),
  ];
  const isCutOff = calls.some((call) => !answered.has(call));
  const { ports } = await outage.report();
  return { suspicions, isCutOff, isBypassed: !peers.written.isSubsetOf(new Set(ports)) };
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
  const relays = new Set((await outage.report()).ports);
  const isWatched = !peers.written.isDisjointFrom(relays);
  await outage.begin(kind, passing);
  peers.written.clear();
  if ((await ask()) !== claim) return false;
  await run.clock.sleep(LATE_REQUEST_MS, signal);
  // A relay that refuses connections sees none, but the operation has failed during an earlier outage.
  const hasAsked = kind === 'refusing' || (await requests()) > before + Math.max(passing, 0);
  if (!hasAsked || outage.isAirtight === true) return hasAsked;
  const { written, dialed } = peers;
  const detours = dialed.difference(relays);
  if (!written.isSubsetOf(relays) || portsOf(run).some(({ target }) => detours.has(target.port))) return false;
  return isWatched || (dialed.size > 0 && detours.size === 0) || isCutOff || run.cluster.nodes.length === 1;
}

/** A client that has made the call before the outage, and so has the connections and the state that it needs. */
async function warmClient(call: Call, outage: Outage, repetition: Repetition): Promise<Client> {
  const { run, signal, operations, calls } = repetition;
  const client = await untilLimit(run.clock.within(OPEN_MS, signal), (limit) => outage.open(limit));
  const preparation = calls.find(({ f }) => f === operations.formOf(call.f).follows);
  if (preparation !== undefined) await claimOf(preparation, client, repetition);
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
