import { clients, delay, timeLimit, type Generator } from '../../../src/generator/index.js';
import { changesData } from '../../../src/history/changes.js';
import { isClientOp } from '../../../src/history/op.js';
import type { Call } from '../../../src/plugin/client.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { isInUse } from '../../store/deployed.js';
import { catchUp } from './catch-up.js';
import { endingWhen } from './gates.js';
import type { Recording } from './recording.js';
import { timedOps } from './script.js';

/** Once the verdict is known, the final phase ends if no client has succeeded for this long. */
const PATIENCE_MS = 10_000;
/** An audit is given up sooner, because faults are waiting. */
const AUDIT_PATIENCE_MS = 3000;
/** The time for an audit's operations, unless a violation is known. A queue with long leases needs far more. */
const AUDIT_MS = 5000;
/** After a violation, --fail-fast reads only this many of the latest keys. */
const FEW_KEYS = 200;

/** Runs the workload's final operations, which show which data survived and whether every client is served again. */
export async function finalPhase(recording: Recording): Promise<void> {
  const { plan, parts, run, events, hasProof } = recording;
  const awaiting = hasProof ? undefined : parts.awaiting;
  recording.begin('final', (awaiting === undefined ? 1 : 2) * recording.recoveryMs);
  const keys = recording.failFast.found === undefined ? [...recording.keys] : [...recording.keys].slice(-FEW_KEYS);
  const scripted = plan.script?.final;
  const work = scripted === undefined ? parts.workload.final(run, keys) : timedOps(scripted, run.clock.now());
  const limited = timeLimit(recording.recoveryMs, paced(recording, work));
  await recording.interpret(clients(hasProof ? endingWhen(unservedFor(PATIENCE_MS, recording), limited) : limited));
  if (awaiting === undefined || !recording.goesOn) return;
  const reads = catchUp(run, awaiting, events, recording.livenessBoundMs);
  await recording.interpret(clients(paced(recording, reads)), { final: true });
}

/** Runs the same operations in the middle of the load. Returns whether they got to their end. */
export async function auditReads(recording: Recording, round: number): Promise<boolean> {
  const { parts, run, events, livenessBoundMs, isViolated } = recording;
  const firstEvent = events.length;
  const endNs = run.clock.now() + (isViolated ? livenessBoundMs : AUDIT_MS) * NS_PER_MS;
  const isUnserved = unservedFor(AUDIT_PATIENCE_MS, recording);
  let isWhole = true;
  const givesUpIf = (isHopeless: boolean): boolean => {
    isWhole &&= !isHopeless && !recording.loadOver.aborted;
    return !isWhole;
  };
  const work = parts.workload.final(run, [...recording.keys], round);
  await recording.interpret(clients(endingWhen((timeNs) => givesUpIf(timeNs > endNs || isUnserved(timeNs)), work)));
  if (parts.awaiting === undefined || !isWhole) return isWhole && recording.goesOn;

  // If the audit's own writes have not spread either, the nodes are only slow. Otherwise an older write may be lost.
  const writes = events.slice(firstEvent).filter((op) => isClientOp(op) && changesData(op));
  const written = new Set(writes.map(({ key }) => key));
  const slowNs = run.clock.now() + AUDIT_PATIENCE_MS * NS_PER_MS;
  const givesUp = (awaited: readonly Call[]): boolean =>
    givesUpIf(run.clock.now() > slowNs && awaited.some(({ key }) => written.has(key)));
  await recording.interpret(clients(catchUp(run, parts.awaiting, events, livenessBoundMs, givesUp)), { final: true });
  return isWhole && recording.goesOn;
}

/** Returns a test of whether no client has succeeded for this long, counting from now. */
function unservedFor(ms: number, { run, activity }: Recording): (timeNs: number) => boolean {
  const startNs = run.clock.now();
  return (timeNs) => timeNs - Math.max(startNs, activity.servedNs) > ms * NS_PER_MS;
}

/** Servers that may have other users get no more than --rate. */
function paced({ plan }: Recording, calls: Generator): Generator {
  return isInUse(plan.deployed) && plan.rate > 0 ? delay(1000 / plan.rate, calls) : calls;
}
