/** Checks the administrative calls. Some change the cluster, so they are only for nodes whose data is disposable. */
import { messageOf } from '../../src/errors.js';
import { groupsOf } from '../../src/plugin/groups.js';
import { nodesInScope, scopedRun } from '../../src/plugin/scoped-run.js';
import type { Run, System } from '../../src/plugin/system.js';
import { whoLeads } from '../../src/plugin/who-leads.js';
import { waitUntil } from '../../src/time/wait.js';
import { heeding } from '../../src/time/within.js';
import { Recorder } from '../../runner/run/record/recorder.js';
import { compactLogs } from '../../runner/run/record/rounds/compaction.js';
import { MemberChanges } from '../../src/plugin/membership/changes.js';
import { failure, ok, type DoctorFinding } from './finding.js';
import { hasLeader } from './leaders.js';
import type { DoctorTrial } from './trial.js';

/** A correct system may refuse a request that comes at a bad moment. */
const ATTEMPTS = 3;
const PAUSE_MS = 500;
/** Some systems refuse to compact unless there is something new. */
const NEW_OPERATIONS = 20;
const TRANSFER_MS = 5000;

const CHECKS = { compact: checkCompact, transfer: checkTransfer, members: checkMembers };
export type Control = keyof typeof CHECKS;

/** The controls that a run would use. */
export function controlsOf(system: System, nodeCount: number): readonly Control[] {
  const controls: Control[] = [];
  if (system.compact !== undefined) controls.push('compact');
  if (system.transfer !== undefined && hasLeader(system, nodeCount)) controls.push('transfer');
  if (system.members instanceof MemberChanges && system.members.hasList) controls.push('members');
  return controls;
}

export async function checkControl(control: Control, trial: DoctorTrial, signal: AbortSignal): Promise<DoctorFinding> {
  for (let attempt = 1; ; attempt++) {
    const finding = await CHECKS[control](trial, signal, attempt);
    signal.throwIfAborted();
    if (finding.status === 'ok' || attempt === ATTEMPTS) return finding;
    await trial.run.clock.sleep(PAUSE_MS, signal);
  }
}

async function checkCompact(trial: DoctorTrial, signal: AbortSignal): Promise<DoctorFinding> {
  const { run } = trial;
  await trial.perform({ count: NEW_OPERATIONS });
  const note = await compactLogs({ run, recorder: new Recorder(run.clock, () => undefined) }, [], signal);
  if (note?.failure === undefined) return ok('compact', 'every node has agreed to compact its log');
  return failure('compact', note.failure, 'Fix compact, or remove it. It must work at every node that keeps data.');
}

async function checkTransfer(trial: DoctorTrial, signal: AbortSignal, attempt: number): Promise<DoctorFinding> {
  const [group] = await groupsOf(trial.run, signal);
  const run = scopedRun(trial.run, group);
  const remedy = 'Fix transfer, or remove it. It must make another node the leader.';
  const leader = await nextLeader(run, undefined, signal);
  if (leader === undefined) return failure('transfer', 'no node led, so none could hand over', remedy);
  const { others } = await whoLeads(run, signal);
  try {
    await askToHandOver(run, leader, attempt, signal);
  } catch (error) {
    return failure('transfer', `transfer failed at ${leader}: ${messageOf(error)}`, remedy);
  }
  // With several leaders, the call does not say which office is meant.
  if (group !== undefined || others !== undefined) return ok('transfer', `${leader} has agreed to hand over`);
  const successor = await nextLeader(run, leader, signal);
  if (successor !== undefined) return ok('transfer', `${leader} has handed over to ${successor}`);
  return failure('transfer', `transfer succeeded at ${leader}, but no other node became the leader`, remedy);
}

async function checkMembers({ run }: DoctorTrial, signal: AbortSignal): Promise<DoctorFinding> {
  try {
    await (run.system.members as MemberChanges).checkLists(run, signal);
    return ok('members', 'every node lists all members');
  } catch (error) {
    const remedy = 'Fix members.list, or remove it. Followers must answer it too, from what they know themselves.';
    return failure('members', messageOf(error), remedy);
  }
}

/** Each attempt names another successor, because some nodes may be unable to lead. */
async function askToHandOver(run: Run, leader: string, attempt: number, signal: AbortSignal): Promise<void> {
  const nodes = nodesInScope(run);
  const tier = nodes.find(({ name }) => name === leader)?.tier?.name;
  const peers = nodes.filter((node) => node.name !== leader && node.tier?.name === tier);
  const limit = run.clock.within(TRANSFER_MS, signal);
  await heeding(limit, Promise.resolve(run.system.transfer?.(leader, peers[attempt % peers.length], run, limit)));
}

/** Waits for a leader other than the former one. Returns undefined if none appears. */
function nextLeader(run: Run, former: string | undefined, signal: AbortSignal): Promise<string | undefined> {
  const find = async (): Promise<string | undefined> => {
    const { leader } = await whoLeads(run, signal);
    return leader === null || leader === former ? undefined : leader;
  };
  const wait = { clock: run.clock, timeoutMs: TRANSFER_MS, intervalMs: 50, signal };
  return waitUntil('a leader', find, wait).catch(() => undefined);
}
