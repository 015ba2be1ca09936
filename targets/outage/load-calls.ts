/**
 * Finds hidden errors without a script: calls that the load has made are repeated while the nodes are unreachable. This
 * comes after the history's last read, so it does no harm if one of them takes effect. Nothing says what such a call
 * should return, so an operation is refused only if it is seen to ask in vain, and still reports a result.
 */
import type { OutageKind } from '../../src/control/client-place.js';
import { messageOf, type FaultlineError } from '../../src/errors.js';
import type { Call, Client } from '../../src/plugin/client.js';
import { isLogTransaction } from '../../src/plugin/log-transactions.js';
import { mistake } from '../client-file/mistake.js';
import { cutCommit } from './cut-commit.js';
import { cutRequests } from './cut-requests.js';
import { hidden, kindsToTry, nameOf, takes } from './hidden-errors.js';
import type { Outage } from './outage.js';
import { Peers } from './peers.js';
import { isRelayed, type RelayedOutage } from './relays.js';
import { claimOf, hasCommit, LATE_REQUEST_MS, warmClient, type Finding, type Repetition } from './repeated-calls.js';
import { severedSockets } from './severed-sockets.js';

/** A way to cut the client off. */
interface Way {
  /** New outages, of which the first that meets the client counts. */
  outages(repetition: Repetition): AsyncIterable<Outage>;
  /** Whether it can let a number of requests pass, and thus cut only a commit. */
  readonly cutsCommits: boolean;
  /** Whether it can add anything to what the way before it has shown. Default: true. */
  helpsAfter?(survey: Survey): boolean;
}

/** In the order in which they are tried. Each gets only the questions that the earlier ones have left open. */
const WAYS: readonly Way[] = [
  // Relays, whose addresses the client gets in place of those of the nodes.
  { outages: ({ outages }) => outages(), cutsCommits: true },
  // The sockets of a driver in this thread that finds the nodes by itself.
  { outages: ({ open }) => only(severedSockets(open)), cutsCommits: true, helpsAfter: ({ isBypassed }) => isBypassed },
  // The nodes' end of the connections, for a program or a native driver that does so.
  { outages: ({ run, open }) => only(cutRequests(run, open)), cutsCommits: false },
];

/** Whether a call hides the errors of its requests, or that of its commit. */
interface Question {
  readonly call: Call;
  readonly about: 'requests' | 'commit';
}

/** What all calls have done during one outage. */
interface Survey {
  /** The calls that have reported a result, and what they should have met. */
  readonly answered: ReadonlyMap<Call, OutageKind>;
  /** Whether an operation has failed during every outage, so that the driver knows no way around them. */
  readonly isCutOff: boolean;
  /** Whether the clients were seen to write to other ports than those of the relays. */
  readonly isBypassed: boolean;
  readonly isAirtight: boolean;
}

/** The result of some work with an outage, which counts only if that has met the client. */
interface Attempt<T> {
  readonly result: T;
  readonly hasMet: boolean;
}

/** A driver's heartbeat may coincide with a call now and then, but a function that hides errors does so every time. */
const CONFIRMATIONS = { requests: 3, commit: 5 } as const;
/** How many requests a driver may send after the commit. */
const TRAILING_REQUESTS = 2;

/**
 * Throws a usage error if an operation reports what it cannot know. Returns the operations that may hide
 * errors, although the check could not prove it.
 */
export async function repeatDuringOutage(repetition: Repetition): Promise<readonly string[]> {
  const inquiry = new Inquiry(repetition);
  const { run, signal } = repetition;
  const refusal = await inquiry.findRefusal().catch((error: unknown) => {
    if (!signal.aborted) run.log(`an outage for the client failed: ${messageOf(error)}`);
  });
  if (refusal !== undefined) throw refusal;
  for (const f of inquiry.escaped)
    run.log(`${f} has answered during an outage, but may have got around it, or need no server`);
  // Any other client is cut off at its sockets, so what still answers needs no server.
  const escaped = run.system.client.isOpaque?.() === true ? inquiry.escaped : [];
  return [...new Set([...inquiry.doubtful, ...escaped])];
}

/** Puts the open questions about a client to one way after the other. */
class Inquiry {
  /** The transactions that may have hidden the error of their commit. */
  readonly doubtful = new Set<string>();
  readonly #calls: readonly Call[];
  readonly #open = new Set<Question>();
  /** The calls that may have got around an outage. */
  readonly #suspects = new Set<Call>();

  constructor(private readonly repetition: Repetition) {
    const { calls, tried, operations } = repetition;
    this.#calls = calls.filter((call) => mustAsk(call, repetition));
    for (const call of this.#calls)
      if (!tried.has(nameOf(call, operations))) this.#open.add({ call, about: 'requests' });
    for (const call of this.#calls) if (hasCommit(call, repetition)) this.#open.add({ call, about: 'commit' });
  }

  /** The operations of the suspects whose questions are still open. */
  get escaped(): readonly string[] {
    const open = this.#open.values().filter(({ call }) => this.#suspects.has(call));
    return [...new Set(open.map(({ call }) => call.f))];
  }

  async findRefusal(): Promise<FaultlineError | undefined> {
    let last: Survey | undefined;
    for (const way of WAYS) {
      const questions = [...this.#open].filter(({ about }) => about === 'requests' || way.cutsCommits);
      if (questions.length === 0 || (last !== undefined && way.helpsAfter?.(last) === false)) continue;
      const found = await this.#survey(way);
      if (found === undefined) continue;
      last = found;
      for (const question of questions) {
        const { call, about } = question;
        const finding = await (about === 'commit'
          ? this.#tryCommit(call, way, found)
          : this.#confirm(call, way, found));
        if (finding === 'false result' || finding === 'false rollback') return refusalFor(question, finding, found);
        if (finding === 'doubtful') this.doubtful.add(call.f);
        if (finding === 'escaped') this.#suspects.add(call);
        else this.#open.delete(question);
      }
    }
    return undefined;
  }

  /** Returns undefined if this way does not reach the client. */
  async #survey(way: Way): Promise<Survey | undefined> {
    const attempt = await this.#attempt(way, (outage) => survey(this.#calls, outage, this.repetition));
    if (attempt === undefined) return undefined;
    const { result, hasMet } = attempt;
    if (!result.isAirtight) for (const call of result.answered.keys()) this.#suspects.add(call);
    return hasMet ? result : undefined;
  }

  async #confirm(call: Call, way: Way, found: Survey): Promise<Finding> {
    const kind = found.answered.get(call);
    if (kind === undefined) return 'sound';
    return repeated(CONFIRMATIONS.requests, async () => {
      const attempt = await this.#attempt(way, (outage) => cutCall(call, kind, found, outage, this.repetition));
      if (attempt?.hasMet === true) return attempt.result;
      return found.isAirtight ? 'sound' : 'escaped';
    });
  }

  /** Cuts one request more each time, until that reaches the commit. */
  async #tryCommit(call: Call, way: Way, found: Survey): Promise<Finding> {
    let finding: Finding = 'committed';
    for (let unanswered = 1; finding === 'committed' && unanswered <= 1 + TRAILING_REQUESTS; unanswered++) {
      finding = await repeated(CONFIRMATIONS.commit, async (isRepeated) => {
        const cut = { call, unanswered, isRepeated };
        const attempt = await this.#attempt(way, (outage) => cutCommit(cut, outage, this.repetition));
        return attempt?.hasMet === true ? attempt.result : 'sound';
      });
    }
    if (!isHarmless(finding)) return finding;
    const mayGoElsewhere = !found.isAirtight && (found.isBypassed || found.answered.has(call));
    return mayGoElsewhere ? 'escaped' : 'sound';
  }

  async #attempt<T>(way: Way, work: (outage: RelayedOutage) => Promise<T>): Promise<Attempt<T> | undefined> {
    let attempt: Attempt<T> | undefined;
    for await (const outage of way.outages(this.repetition)) {
      if (!isRelayed(outage)) break;
      const result = await work(outage);
      attempt = { result, hasMet: (await outage.report()).connections > 0 };
      if (attempt.hasMet) break;
    }
    return attempt;
  }
}

async function* only(outage: RelayedOutage | undefined): AsyncGenerator<Outage> {
  await using opened = outage;
  if (opened !== undefined) yield opened;
}

/** Repeats an experiment for as long as it speaks against the client. Only a finding that it makes each time counts. */
async function repeated(times: number, experiment: (isRepeated: boolean) => Promise<Finding>): Promise<Finding> {
  const first = await experiment(false);
  for (let count = 1; count < times && !isHarmless(first) && first !== 'escaped'; count++) {
    const next = await experiment(true);
    if (next !== first) return isHarmless(next) ? next : 'escaped';
  }
  return first;
}

function isHarmless(finding: Finding): boolean {
  return finding === 'sound' || finding === 'committed';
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
  const answered = new Map<Call, OutageKind>();
  for (const [kind, group] of Map.groupBy(subjects, (subject) => subject.kind)) {
    await outage.begin(kind);
    const asking = group.map(async ({ call, client }) => {
      const claim = answered.has(call) ? undefined : await peers.watching(() => claimOf(call, client, repetition));
      if (claim === 'result') answered.set(call, kind);
    });
    await Promise.all(asking);
  }
  const { ports } = await outage.report();
  return {
    answered,
    isCutOff: calls.some((call) => !answered.has(call)),
    isBypassed: !peers.written.isSubsetOf(new Set(ports)),
    isAirtight: outage.isAirtight === true,
  };
}

/** A consumer that acknowledges its messages may wait for them on a timer of its own. */
function mayWaitInVain(call: Call, { operations, calls }: Repetition): boolean {
  return takes(call, operations) && calls.some(({ f }) => operations.formOf(f).follows !== undefined);
}

/** Makes the call alone, so that all traffic is its own. */
async function cutCall(
  call: Call,
  kind: OutageKind,
  { isCutOff }: Survey,
  outage: RelayedOutage,
  repetition: Repetition,
): Promise<Finding> {
  const { run, signal } = repetition;
  using peers = new Peers();
  await using client = await peers.watching(() => warmClient(call, outage, repetition));
  await run.clock.sleep(LATE_REQUEST_MS, signal);
  const before = await outage.report();
  const relays = new Set(before.ports);
  const isWatched = !peers.written.isDisjointFrom(relays);
  await outage.begin(kind);
  peers.written.clear();
  const claim = await peers.watching(() => claimOf(call, client, repetition));
  // A result in the survey and none now may as well be due to a way around the relays that works only at times.
  if (claim !== 'result') return outage.isAirtight === true ? 'sound' : 'escaped';
  await run.clock.sleep(LATE_REQUEST_MS, signal);
  // A relay that refuses connections sees none, but the operation has failed during an earlier outage.
  const hasAsked = kind === 'refusing' || (await outage.report()).requests > before.requests;
  if (outage.isAirtight === true) return hasAsked ? 'false result' : 'sound';
  if (!hasAsked || peers.hasDetour(relays, run)) return 'escaped';
  const hasDialedOnlyRelays = peers.dialed.size > 0 && peers.dialed.isSubsetOf(relays);
  return isWatched || hasDialedOnlyRelays || isCutOff || run.cluster.nodes.length === 1 ? 'false result' : 'escaped';
}

function refusalFor({ call, about }: Question, finding: Finding, { answered }: Survey): FaultlineError {
  const { f } = call;
  if (about === 'requests') return hidden(f, answered.get(call) ?? 'hanging-up');
  if (finding === 'false rollback')
    return mistake(
      `${f} hides errors: it reported a rollback although its last request got no answer`,
      `Let ${f} return false only if the transaction has certainly rolled back, and throw all other errors.`,
    );
  return mistake(
    `${f} hides errors: it reported a success although its commit got no answer, and its writes are missing`,
    `Let ${f} wait for the answer to its commit, and throw if there is none.`,
  );
}
