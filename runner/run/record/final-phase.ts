import { clients, delay, type Generator } from '../../../src/generator/index.js';
import { UNREAD, type UnreadNote } from '../../../src/history/notes.js';
import type { Key } from '../../../src/history/op.js';
import type { Call } from '../../../src/plugin/client.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { stretched } from '../../../src/time/timeout-factor.js';
import { keysWrittenSince } from './awaited-reads.js';
import { catchUp, SLOW_NODES_MS, type Past, type Patience } from './catch-up.js';
import { direct } from './directed.js';
import { FinalProgress, type FinalLimits } from './final-progress.js';
import { endingWhen } from './gates.js';
import type { Recording } from './recording.js';
import { onRegularClients, regularRun } from './regular-clients.js';
import { compareReplicas } from './replicas.js';
import { timedOps } from './script.js';

/** Once the verdict is known, the final phase ends if no client has succeeded for this long. */
const PATIENCE_MS = 10_000;
/** An audit is given up sooner, because faults are waiting. */
const AUDIT_PATIENCE_MS = 3000;
/**
 * The time for an audit's operations, unless a violation is known. A queue with long leases needs far more. It grows
 * with the load, as the keys do.
 */
const AUDIT = { leastMs: 5000, shareOfLoad: 0.1 };
/** While the final phase reaches new keys, it may take this many times its usual limit, or as long as the load. */
const MAX_STRETCH = 10;
/** How long nodes get to catch up if they were not meant to lag at all. */
const SUSPECTED_LAG_MS = 5000;

/** Runs the workload's final operations, which show which data survived and whether every client is served again. */
export async function finalPhase(recording: Recording, isHealed: boolean): Promise<void> {
  const { plan, parts, log, hasProof } = recording;
  const run = regularRun(plan, recording.workloadRun);
  const awaiting = hasProof ? undefined : parts.awaiting;
  recording.begin('final', (awaiting === undefined ? 1 : 2) * recording.recoveryMs);
  const firstEvent = log.size;
  const families = plan.rangeOperations === undefined ? [] : recording.keys.families;
  const keys = [...families, ...recording.keys];
  const scripted = plan.script?.final;
  const work =
    scripted === undefined
      ? onRegularClients(plan, parts.workload.final(run, keys))
      : timedOps(scripted, run.clock.now());
  const progress = new FinalProgress(keys, parts.workload.fixedKeys !== undefined);
  const limited = progress.limit(paced(recording, work), limitsOf(recording));
  await recording.interpret(clients(hasProof ? endingWhen(unservedFor(PATIENCE_MS, recording), limited) : limited));
  const past = { log, probed: keysWrittenSince(log, firstEvent) };
  if (awaiting !== undefined && recording.goesOn) {
    const reads = catchUp(run, awaiting, past, patienceOf(recording, past));
    await recording.interpret(clients(progress.follow(paced(recording, reads))), { final: true });
  }
  if (recording.goesOn && !progress.isCutShort) await ruleOutLag(recording, past);
  const { confirm } = parts.workload;
  if (recording.goesOn && confirm !== undefined) await direct(recording, confirm, (calls) => progress.follow(calls));
  // The checkers of a queue or a log know for themselves how far it was read.
  if (progress.isCutShort && parts.workload.fixedKeys === undefined) noteUnread(recording, progress, keys);
  const isUndecided = recording.goesOn && !recording.isViolated;
  if (plan.comparesReplicas === true && isUndecided) await compareReplicas(recording, isHealed && !progress.isCutShort);
}

async function ruleOutLag(recording: Recording, past: Past): Promise<void> {
  const { plan, parts, isViolated } = recording;
  const run = regularRun(plan, recording.run);
  const lag = parts.suspectedLag;
  if (lag === undefined || !(isViolated || (await lag.isViolated(past.log)))) return;
  const reads = catchUp(run, lag.checkers, past, { boundMs: () => stretched(SUSPECTED_LAG_MS) });
  await recording.interpret(clients(paced(recording, reads)), { final: true });
}

function limitsOf(recording: Recording): FinalLimits {
  const { limits, answerMs, hasProof, recoveryMs, usualBoundMs, sinceLoadMs } = recording;
  const usualMs = usualBoundMs + answerMs;
  const longMs = MAX_STRETCH * usualMs;
  return {
    leastMs: () => (hasProof ? usualMs : Math.min(recording.recoveryMs, MAX_STRETCH * recoveryMs)),
    // An attempt may time out, and the next one take as long to succeed.
    stallMs: Math.max(2 * answerMs, limits?.recoveryMs ?? 0),
    longMs,
    mostMs: hasProof ? usualMs : Math.max(longMs, sinceLoadMs) + recoveryMs - usualMs,
  };
}

function noteUnread({ parts, recorder }: Recording, progress: FinalProgress, keys: readonly Key[]): void {
  const { unread } = progress;
  // A plug-in may repeat a few operations until the time is over. A built-in workload repeats only to wait for a node.
  const isEndless = progress.isRepeating && parts.hasPluginWorkload === true;
  if (unread.length === 0 || isEndless) return;
  const note: UnreadNote = {
    count: unread.length,
    total: keys.length,
    example: String(unread[0]),
    ...(progress.hasStalled && { hasStalled: true }),
  };
  recorder.note('runner', UNREAD, note);
}

/** A bound that the user or the system has set is kept. */
function patienceOf(recording: Recording, past: Past): Patience {
  const { plan, parts } = recording;
  const boundMs = (): number => recording.livenessBoundMs;
  if (plan.isBoundFixed === true || parts.system.recoveryMs !== undefined) return { boundMs };
  return { boundMs, isSlow: (awaited, waitedMs) => waitedMs < SLOW_NODES_MS && isAnyProbed(awaited, past) };
}

function isAnyProbed(awaited: readonly Call[], { probed }: Past): boolean {
  return awaited.some(({ key }) => probed.has(key));
}

/** Runs the same operations in the middle of the load. Returns whether they got to their end. */
export async function auditReads(recording: Recording, round: number): Promise<boolean> {
  const { plan, parts, log, usualBoundMs, isViolated } = recording;
  const run = regularRun(plan, recording.run);
  const firstEvent = log.size;
  const auditMs = Math.max(isViolated ? usualBoundMs : AUDIT.leastMs, AUDIT.shareOfLoad * recording.sinceLoadMs);
  const endNs = run.clock.now() + auditMs * NS_PER_MS;
  const isUnserved = unservedFor(AUDIT_PATIENCE_MS, recording);
  let isWhole = true;
  const givesUpIf = (isHopeless: boolean): boolean => {
    isWhole &&= !isHopeless && !recording.loadOver.aborted;
    return !isWhole;
  };
  const work = onRegularClients(plan, parts.workload.final(run, [...recording.keys], round));
  await recording.interpret(clients(endingWhen((timeNs) => givesUpIf(timeNs > endNs || isUnserved(timeNs)), work)));
  if (parts.awaiting === undefined || !isWhole) return isWhole && recording.goesOn;

  // If the audit's own writes have not spread either, the nodes are only slow. Otherwise an older write may be lost.
  const past = { log, probed: keysWrittenSince(log, firstEvent) };
  const slowNs = run.clock.now() + AUDIT_PATIENCE_MS * NS_PER_MS;
  const givesUp = (awaited: readonly Call[]): boolean =>
    givesUpIf(run.clock.now() > slowNs && isAnyProbed(awaited, past));
  const reads = catchUp(run, parts.awaiting, past, { boundMs: () => recording.livenessBoundMs, givesUp });
  await recording.interpret(clients(reads), { final: true });
  return isWhole && recording.goesOn;
}

/** Returns a test of whether no client has succeeded for this long, counting from now. */
function unservedFor(ms: number, { run, activity }: Recording): (timeNs: number) => boolean {
  const startNs = run.clock.now();
  return (timeNs) => timeNs - Math.max(startNs, activity.servedNs) > ms * NS_PER_MS;
}

/** Servers that may have other users get no more than --rate. */
function paced({ plan }: Recording, calls: Generator): Generator {
  const mayHaveOtherUsers = plan.ownership.processes === 'out-of-reach';
  return mayHaveOtherUsers && plan.rate > 0 ? delay(1000 / plan.rate, calls) : calls;
}
