import { clientNodes } from '../../../src/control/cluster.js';
import { ownershipOf } from '../../../src/control/ownership.js';
import { messageOf } from '../../../src/errors.js';
import type { Op } from '../../../src/history/op.js';
import { minoritySize } from '../../../src/control/grudges.js';
import { restoringMs, startLimitMs } from '../../../src/plugin/limits.js';
import type { RunningNemesis } from '../../../src/plugin/nemesis.js';
import type { Run } from '../../../src/plugin/system.js';
import { retry } from '../../../src/time/retry.js';
import { heeding } from '../../../src/time/within.js';
import { stretched, unstretched } from '../../../src/time/timeout-factor.js';
import { unhealthyLinks } from './links.js';
import type { Recording } from './recording.js';
import { reviveNodes } from './run-nodes.js';

/** Time limit for a nemesis to heal and verify a fault, in milliseconds. Extended if nodes start slowly. */
export const HEAL_MS = 20_000;
const HURRIED_MS = 1000;
const POLL_MS = 200;

/**
 * Ends every fault: each nemesis undoes its own, then the links are healed and stopped nodes are started. Returns
 * whether all of that has worked. The system may still fail to recover.
 */
export async function healPhase(recording: Recording): Promise<boolean> {
  const { run, signal, nemeses, activity, patience } = recording;
  const earlierTroubles = recording.troubles.length;
  const sinceNs = patience?.sinceNs ?? run.clock.now();
  // A node that hangs is waited for only once, and then again in the final phase.
  const revive = (mayEnd: boolean): Promise<readonly string[]> => {
    const isHurried = recording.hasProof || patience?.hasRunOut(sinceNs, run.clock.now()) === true;
    return reviveNodes(run, signal, { mayEnd, isHurried });
  };
  // There are at most two rounds of healing and starting nodes.
  recording.begin('heal', 2 * stretched(healLimitMs(recording) + startLimitMs(run.system)));
  await Promise.all([...nemeses].map(([name, nemesis]) => heal(recording, name, nemesis)));
  run.cluster.lost?.throwIfAborted();
  await run.cluster.net.heal();
  // Exit quickly after an interrupt. The nodes will be removed anyway.
  if (signal.aborted) return false;
  // Nothing has harmed the servers of --at, and nothing here could start them.
  if (recording.plan.ownership.processes === 'out-of-reach') return true;
  const unhealed = (): readonly [string, RunningNemesis][] => [...nemeses].filter(([name]) => activity.hasFault(name));
  const open = unhealed();
  let failures = await revive(open.length > 0);
  if (open.length > 0) {
    // Some faults can be healed only once crashed nodes are back. Adding a member, for example, needs a majority.
    await Promise.all(open.map(([name, nemesis]) => heal(recording, name, nemesis)));
    failures = await revive(unhealed().length > 0);
  }
  for (const failure of failures) recording.trouble(`not up after healing: ${failure}`);
  if (failures.length > 0 && recording.parts.provesCrash?.(recording.log) === true) recording.endLoad();
  const bad = recording.checksLinks ? await unhealthyLinks(run, signal) : undefined;
  if (bad !== undefined && !signal.aborted) recording.trouble(`after healing: ${bad}`);
  const isHealed = recording.troubles.length === earlierTroubles;
  if (nemeses.size > 0 && failures.length === 0 && recording.goesOn) await awaitComplete(recording);
  return isHealed;
}

/** The members of a copy that has split may never be restored, and its verdict is known already. */
function isHurried(recording: Recording, nemesis: string): boolean {
  return recording.signal.aborted || (recording.hasProof && recording.changesMembersOfCopy(nemesis));
}

function healLimitMs({ run, activity, slowStartsMs }: Recording): number {
  if (!activity.hasFault('members')) return HEAL_MS + slowStartsMs;
  const restoreMs = Math.max(HEAL_MS, run.system.members?.restoreMs ?? 0);
  return restoreMs + slowStartsMs + restoringMs(run, minoritySize(run.cluster.nodes.length));
}

/** Lets the system finish its failovers, so that the final reads see which writes survived them. */
async function awaitComplete(recording: Recording): Promise<void> {
  const { parts, run, signal, recorder } = recording;
  const complete = parts.complete ?? (run.system.settled && untilSettled);
  if (complete === undefined) return;
  recorder.note('runner', 'await-complete', null);
  const done = new AbortController();
  const limit = run.clock.within(unstretched(patienceMs(recording)), signal, done.signal);
  const reviving = reviveLate(run, limit).then(
    () => done.abort(),
    () => undefined,
  );
  await complete(run, limit).catch((error: unknown) => {
    if (!signal.aborted) recording.trouble(`not complete after healing: ${messageOf(error)}`);
  });
  done.abort();
  await reviving;
}

/** How long to wait for a complete cluster. A system that needs all of this time can still be VALID. */
function patienceMs({ livenessBoundMs, usualBoundMs, hasProof }: Recording): number {
  // A node that has diverged may never rejoin, and the verdict is already known.
  return hasProof ? Math.min(stretched(HEAL_MS), usualBoundMs) : livenessBoundMs;
}

/** Waits until the system's `settled` succeeds, if it has one. Rejects with its last error once `limit` aborts. */
export function untilSettled(run: Run, limit: AbortSignal): Promise<void> {
  const attempt = async (): Promise<void> => run.system.settled?.(run, limit);
  return retry(() => heeding(limit, attempt()), { clock: run.clock, signal: limit, pauseMs: POLL_MS });
}

/**
 * A program may take seconds to exit after a disk error. Like an earlier crash, that gets one restart. Resolves only if
 * no node is left that could serve a client, because waiting is then in vain.
 */
async function reviveLate(run: Run, signal: AbortSignal): Promise<void> {
  const { cluster, clock } = run;
  const exits = cluster.unexpectedExits().length;
  while (cluster.unexpectedExits().length === exits) await clock.sleep(POLL_MS, signal);
  await reviveNodes(run, signal);
  const mayRestart = ownershipOf(cluster).processes === 'borrowed';
  while (mayRestart || !(await haveAllStopped(run))) await clock.sleep(POLL_MS, signal);
}

async function haveAllStopped({ cluster }: Run): Promise<boolean> {
  const states = await Promise.all(clientNodes(cluster).map((node) => node.state()));
  return states.every((state) => state === 'stopped');
}

async function heal(recording: Recording, name: string, nemesis: RunningNemesis): Promise<void> {
  const { run, recorder } = recording;
  const isOpen = recording.activity.hasFault(name);
  const recordStop = (type: 'invoke' | 'info', result?: Partial<Pick<Op, 'value' | 'error'>>): void => {
    if (isOpen) recorder.record({ process: `nemesis/${name}`, type, f: 'stop', value: null, ...result });
  };
  recordStop('invoke');
  try {
    const limitMs = isHurried(recording, name) ? HURRIED_MS : healLimitMs(recording);
    const ends = await nemesis.heal(run.clock.within(limitMs));
    recordStop('info', { value: ends.at(-1) ?? recording.lateEnds.get(name) ?? null });
  } catch (error) {
    recordStop('info', { error: { code: 'heal-failed', message: messageOf(error) } });
    recording.troubles.push(`nemesis ${name} could not heal: ${messageOf(error)}`);
  }
}
