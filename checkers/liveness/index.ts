import {
  isLongReader,
  NS_PER_MS,
  partWords,
  servedInPart,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type History,
  type Key,
  type Operation,
  type ServedInPart,
  anyInForce,
  faultsOf,
  type UnknownReason,
  type Verdict,
} from '../../src/index.js';
import { corePhaseOf, isAbandoned, phaseStart, plural, wasSkipped } from '../../src/internal.js';
import { groupByName, outcomesOf, reasonOf } from '../shared/figures.js';
import { shorten } from '../shared/brief.js';
import { listOf } from '../shared/words.js';
import { onlyRefused, withRefusalsAsAnswers } from './refusals.js';

/**
 * The fraction of the bound that the history must cover (the runner's clock may end the phase slightly early), and the
 * fraction during which an operation must have been attempted.
 */
const WATCHED = 0.95;
const TRIED = 0.5;

/** Takes the place of "at" if the clients pick their nodes: the node that they were given may be innocent. */
const AT_IF_ROUTED = 'from clients given';

/** Something that must be served again: an operation at a node, a key or a client. */
interface Need {
  readonly name: string;
  readonly key?: Key;
  readonly operations: readonly Operation[];
}

interface LivenessFinding extends Progress {
  readonly need: Need;
  readonly phases: Phases;
}

/** Whether a need was met, and how long it went unmet, in milliseconds. */
interface Progress {
  readonly state: 'served' | 'stuck' | 'open';
  readonly lasting: number;
  readonly firstOkMs?: number;
}

interface Phases {
  /** The start of the final phase, after healing, in nanoseconds. `end` is the time of the last event. */
  readonly final: number;
  readonly finalIndex: number;
  readonly end: number;
  /** The event that starts the phase, for messages. */
  readonly what: string;
  /** Whether only a quorum was healthy in this phase. */
  readonly isQuorum?: boolean;
}

const CUT_SHORT: UnknownReason = {
  kind: 'too-little-evidence',
  brief: 'The run ended before it could show that the system recovers.',
  advice: 'Run it again. If the system recovers slowly, raise --liveness-bound.',
};

/**
 * Checks that the system recovered. Within the bound after all faults are healed, every kind of operation that is
 * attempted must succeed at every node, and every key and every client must see a success. The final operations are
 * retried until they succeed. False means "safe but stuck": there were no wrong results, but also no progress.
 */
export const liveness: Checker = {
  name: 'liveness',
  description:
    'After healing, operations succeed again within the bound at every node, on every key and for every client.',
  judges: 'liveness',
  check: async (history, context) => check(history, context),
};

function check(history: History, context: CheckContext): CheckResult {
  const phases = phasesOf(history);
  const availability = availabilityOf(history);
  if (phases === undefined) {
    return {
      valid: 'unknown',
      summary: 'the history has no final phase: it was cut short before the faults were healed',
      anomalies: [],
      reason: CUT_SHORT,
      details: { availability },
    };
  }
  const isOnBrokenKey = ({ invoke: { key } }: Operation): boolean =>
    key !== undefined && context.brokenKeys?.has(key) === true;
  const telling = history.clientOperations().filter((call) => !isOnBrokenKey(call) && !wasSkipped(call));
  const { operations, refused } = withRefusalsAsAnswers(telling);
  const at = operations.some(({ invoke }) => invoke.routed === true) ? AT_IF_ROUTED : 'at';
  const alone = aloneIn(history, operations, at, context);
  const tried = operations.filter(
    ({ invoke, completion }) => invoke.index > phases.finalIndex || (completion?.index ?? Infinity) > phases.finalIndex,
  );
  const fresh = tried.filter(({ invoke }) => invoke.index > phases.finalIndex);
  const judged = (needs: readonly Need[]): readonly LivenessFinding[] =>
    needs.map((need) => ({ need, phases, ...progress(need, phases, context.livenessBoundMs) }));
  const places = judged(needsOf(fresh, tried, at));
  const findings = [...alone, ...places, ...judged(clientsOf(fresh, places, at, context))];
  const stuck = findings.filter(({ state }) => state === 'stuck');
  const open = findings.filter(({ state }) => state === 'open');
  const untried = context.nodes.filter((node) => !isAnyAt(node, tried) && isAnyAt(node, operations));
  const partly = partlyServed(operations, stuck);
  const recoveryMs = recoveryTimes(places);
  const isUnproven = tried.length === 0 || open.length > 0 || untried.length > 0;
  let valid: Verdict = true;
  if (stuck.length > 0) valid = false;
  else if (isUnproven) valid = 'unknown';
  const stuckNeeds = stuck.map(({ need }) => need);
  const openNeeds = open.map(({ need }) => need);
  const phrases = [
    summaryOf(stuckNeeds, openNeeds, untried, tried, recoveryMs, context),
    ...partly.map(({ f, at }) => `in the whole run, ${f} succeeded only at ${listOf(at)}`),
  ];
  return {
    valid,
    summary: phrases.join('; '),
    anomalies: [
      ...stuck.map((finding) => ({ ...anomalyOf(finding, partly), brief: briefOf(finding, tried, context) })),
      ...(valid === true ? onlyRefused(fresh, refused) : []),
    ],
    ...(valid === 'unknown' && { reason: CUT_SHORT }),
    details: { recoveryMs, boundMs: context.livenessBoundMs, availability },
  };
}

function isAnyAt(node: string, operations: readonly Operation[]): boolean {
  return operations.some(({ invoke }) => invoke.node === node);
}

/** For each kind of operation at each node, the milliseconds from the healing to its first success. */
function recoveryTimes(places: readonly LivenessFinding[]): Readonly<Record<string, number>> {
  return Object.fromEntries(
    places.flatMap(({ need, firstOkMs }) =>
      firstOkMs === undefined || need.key !== undefined ? [] : [[need.name, firstOkMs]],
    ),
  );
}

/** Finds stuck operations that never succeeded at some nodes, even before the faults, but did succeed at others. */
function partlyServed(operations: readonly Operation[], stuck: readonly LivenessFinding[]): readonly ServedInPart[] {
  if (stuck.length === 0) return [];
  const names = new Set(stuck.map(({ need }) => need.name));
  return servedInPart(operations).filter(({ f, never }) => never.some((node) => names.has(placeName(f, node))));
}

/**
 * Lists the needs: every kind of operation at every node where it was tried after healing, every key, and every node
 * where nothing new was tried because an earlier operation is still pending.
 */
function needsOf(fresh: readonly Operation[], tried: readonly Operation[], at: string): readonly Need[] {
  const nodes = new Set(fresh.map(({ invoke }) => invoke.node));
  const held = tried.filter(({ invoke }) => invoke.node !== undefined && !nodes.has(invoke.node));
  const keyed = groupByName(fresh, ({ invoke }) => (invoke.key === undefined ? undefined : `key ${invoke.key}`));
  return [
    ...[...groupByName(fresh, ({ invoke }) => placeName(invoke.f, invoke.node, at))].map(([name, operations]) => ({
      name,
      operations,
    })),
    ...[...groupByName(held, ({ invoke }) => placeName('anything', invoke.node, at))].map(([name, operations]) => ({
      name,
      operations,
    })),
    ...[...keyed].map(([name, operations]) => ({ name, operations, ...keyOf(operations) })),
  ];
}

function placeName(f: string, node: string | undefined, at = 'at'): string {
  return node === undefined ? f : `${f} ${at} ${node}`;
}

function clientName(client: number, node: string | undefined, at: string): string {
  return placeName(`client ${client}`, node, at === AT_IF_ROUTED ? 'that was given' : at);
}

/** Lists the clients of nodes that otherwise look healthy, because one client's success can hide a stuck client. */
function clientsOf(
  fresh: readonly Operation[],
  places: readonly LivenessFinding[],
  at: string,
  { concurrency }: CheckContext,
): readonly Need[] {
  if (concurrency === undefined) return [];
  const known = new Set(
    places
      .filter(({ state }) => state !== 'served')
      .flatMap(({ need }) => need.operations.map(({ invoke }) => invoke.node)),
  );
  const clients = groupByName(fresh, ({ invoke: { process, node } }) =>
    typeof process !== 'number' || known.has(node) ? undefined : clientName(process % concurrency, node, at),
  );
  return [...clients].map(([name, operations]) => ({ name, operations }));
}

function keyOf(operations: readonly Operation[]): { readonly key?: Key } {
  const key = operations[0]?.invoke.key;
  return key === undefined ? {} : { key };
}

/**
 * A need is `served` if it succeeded within the bound of its first attempt. Otherwise it is `stuck` if the history
 * covers the bound after healing and it was attempted for much of that time, and `open` if the history ends too early
 * to tell.
 */
function progress(need: Need, phases: Phases, boundMs: number): Progress {
  const first = Math.max(phases.final, Math.min(...need.operations.map(({ invoke }) => invoke.time)));
  const ok = Math.min(
    ...need.operations.flatMap(({ completion }) =>
      completion?.type === 'ok' && completion.time >= phases.final ? completion.time : [],
    ),
  );
  const waited = ((Number.isFinite(ok) ? ok : phases.end) - first) / NS_PER_MS;
  const lasting = Math.round(waited);
  if (Number.isFinite(ok) && waited <= boundMs)
    return { state: 'served', lasting, firstOkMs: Math.round((ok - phases.final) / NS_PER_MS) };
  const watched = (phases.end - phases.final) / NS_PER_MS >= WATCHED * boundMs;
  return { state: watched && waited >= TRIED * boundMs ? 'stuck' : 'open', lasting };
}

function summaryOf(
  stuck: readonly Need[],
  open: readonly Need[],
  untried: readonly string[],
  tried: readonly Operation[],
  recoveryMs: Readonly<Record<string, number>>,
  context: CheckContext,
): string {
  const bound = `${context.livenessBoundMs / 1000} s`;
  if (stuck.length > 0) {
    const nothing = !tried.some(({ completion }) => completion?.type === 'ok');
    const lack = nothing ? 'no operation succeeded' : `${listOf(stuck.map(({ name }) => name))} had no success`;
    return `stuck: ${lack} within ${bound} after healing`;
  }
  if (tried.length === 0) return 'no operation was tried after healing';
  if (open.length > 0)
    return (
      `the history ends before the bound of ${bound} after healing, ` +
      `with no success yet for ${listOf(open.map(({ name }) => name))}`
    );
  if (untried.length > 0) return `no operation was tried at ${listOf(untried)} after healing`;
  return (
    `all clients and nodes succeeded again within ${Math.max(0, ...Object.values(recoveryMs)) / 1000} s after ` +
    `healing (bound ${bound})`
  );
}

function briefOf(
  { need, phases }: LivenessFinding,
  tried: readonly Operation[],
  { livenessBoundMs }: CheckContext,
): string {
  const within = `within ${livenessBoundMs / 1000} s`;
  const { node = '', routed = false } = need.operations[0]?.invoke ?? {};
  const client = routed ? `that was given ${shorten(node, 16)}` : `of ${shorten(node, 28)}`;
  if (phases.isQuorum === true)
    return `Stuck: a client ${client} was not served ${within}, although a quorum was healthy.`;
  const isTotal = !tried.some(({ completion }) => completion?.type === 'ok');
  const nameWidth = routed ? 40 : 28;
  const lack = isTotal ? 'no operation succeeded' : `${shorten(need.name, nameWidth)} had no success`;
  return `Stuck: ${lack} ${within} after all faults had ended.`;
}

function anomalyOf({ need, lasting: lastingMs, phases }: LivenessFinding, partly: readonly ServedInPart[]): Anomaly {
  const { ok, fail, info, open } = outcomesOf(need.operations);
  const reason = reasonOf(need.operations.filter(({ completion }) => completion !== undefined));
  const late =
    ok > 0
      ? 'the first success came too late'
      : `${fail} failed, ${info} unknown, ${open} never completed${reason === undefined ? '' : `; ${reason}`}`;
  const part = partly.find(({ f, never }) => never.some((node) => placeName(f, node) === need.name));
  return {
    kind: 'stuck',
    message:
      `${need.name}: no success for ${lastingMs / 1000} s after ${phases.what} (#${phases.finalIndex}), ` +
      `in ${plural(need.operations.length, 'attempt')} ` +
      `(${late}).${part === undefined ? '' : ` In the whole run ${partWords(part)}`}`,
    ops: [phases.finalIndex, ...need.operations.slice(-3).map(({ invoke }) => invoke.index)].sort((a, b) => a - b),
    ...(need.key === undefined ? {} : { key: need.key }),
  };
}

function phasesOf(history: History): Phases | undefined {
  const final = phaseStart(history.ops, 'final');
  if (final === undefined) return undefined;
  return {
    final: final.time,
    finalIndex: final.index,
    end: history.ops.at(-1)?.time ?? final.time,
    what: 'healing finished',
  };
}

/**
 * Checks the phase in which a quorum must make progress alone while the other nodes stay faulty. Each client of the
 * quorum must succeed within the bound.
 */
function aloneIn(
  history: History,
  operations: readonly Operation[],
  at: string,
  { livenessBoundMs, concurrency }: CheckContext,
): readonly LivenessFinding[] {
  const plan = corePhaseOf(history.ops);
  if (plan === undefined) return [];
  const { start: note, end: over } = plan;
  const sick = Object.entries(plan.ailments)
    .map(([node, ailment]) => `${node} ${ailment}`)
    .join(', ');
  const phases: Phases = {
    final: note.time,
    finalIndex: note.index,
    end: over?.time ?? history.ops.at(-1)?.time ?? note.time,
    what: `${plan.core.join(', ')} became the only healthy nodes (${sick})`,
    isQuorum: true,
  };
  const until = over?.index ?? Infinity;
  const atQuorum = operations.filter(
    ({ invoke }) => invoke.index > note.index && invoke.index < until && plan.core.includes(invoke.node ?? ''),
  );
  const clients = groupByName(atQuorum, ({ invoke: { process, node } }) =>
    typeof process !== 'number'
      ? undefined
      : `${clientName(concurrency === undefined ? process : process % concurrency, node, at)} in the healthy quorum`,
  );
  return [...clients].map(([name, tried]) => {
    // An operation that completed after the phase proves nothing about it.
    const within = tried.map((operation) =>
      (operation.completion?.index ?? Infinity) < until ? operation : { invoke: operation.invoke },
    );
    const need: Need = { name, operations: within };
    return { need, phases, ...progress(need, phases, livenessBoundMs) };
  });
}

/** Computes the success rates with and without faults, and the longest gap between successes before healing. */
function availabilityOf(history: History): Readonly<Record<string, number>> {
  const { faults } = faultsOf(history);
  const heal = phaseStart(history.ops, 'heal')?.time ?? Infinity;
  const awaited = history.clientOperations().filter(({ completion }) => !isAbandoned(completion));
  const load = awaited.filter(({ invoke }) => invoke.time < heal && !isLongReader(invoke));
  const share = (operations: readonly Operation[]): number =>
    Math.round((1000 * outcomesOf(operations).ok) / Math.max(1, operations.length)) / 1000;
  const times = load
    .flatMap(({ completion }) => (completion?.type === 'ok' && completion.time < heal ? completion.time : []))
    .sort((a, b) => a - b);
  const gaps = times.map((time, i) => time - (times[i - 1] ?? time));
  return {
    okDuringFaults: share(load.filter(({ invoke }) => anyInForce(faults, invoke.time))),
    okOtherwise: share(load.filter(({ invoke }) => !anyInForce(faults, invoke.time))),
    longestGapMs: Math.round(gaps.reduce((a, b) => Math.max(a, b), 0) / NS_PER_MS),
  };
}
