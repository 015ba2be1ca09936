import type { Endpoint, ProgramState } from '../../../src/control/cluster.js';
import { FaultlineError, messageOf } from '../../../src/errors.js';
import { REFUSED_CLIENT, STUCK_CLIENT, UNCHECKED_OPERATIONS, WRONG_IN_TRIAL } from '../../../src/history/notes.js';
import { groupsOf } from '../../../src/plugin/groups.js';
import { rememberGroups } from '../../../src/plugin/known-groups.js';
import type { Run } from '../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { withCaveat } from '../../shared/caveat.js';
import { defined } from '../../shared/defined.js';
import { shellWord } from '../../shared/text.js';
import { familiesOf } from '../../store/families.js';
import { SHARDS, type Round } from '../../store/rounds.js';
import type { Plan, StoredResults } from '../../store/schema.js';
import { ClaimWatch } from './claims.js';
import { corePhase, hasCorePhase } from './core-phase.js';
import { direct } from './directed.js';
import { ExitWatch } from './exit-watch.js';
import { finalPhase } from './final-phase.js';
import { withFollowers } from './followers.js';
import { healPhase } from './heal-phase.js';
import { HostWatch } from './host-watch.js';
import { noteLinks, unhealthyLinks, watchLinks } from './links.js';
import { loadPhase } from './load-phase.js';
import { Monitor } from './monitor/monitor.js';
import { canMeasureWithoutNodes, OverloadWatch, staysOverloaded } from './overload-watch.js';
import { GoneWatch } from './gone-servers.js';
import { provision, tearDown, type RunParts, type RunSinks } from './provision.js';
import { Recording } from './recording.js';
import { RestartDelay } from './restart-delay.js';
import { supervised } from './restart-exited.js';
import { setUp, startNodes } from './run-nodes.js';
import { SpaceWatch } from './space-watch.js';
import { admitClients, unlessBreached } from '../../shared/breach.js';

/** An overload excuses a recovery if it took half of it, and a recovery can be judged slightly before its bound. */
const TELLING_OVERLOAD = 0.45;

/** A run's results other than its history. The schema of results.json describes the fields. */
export type RunOutcome = Pick<
  StoredResults,
  'nodes' | 'exercised' | 'troubles' | 'interrupted' | 'zeroWallMs' | 'wasBusyWithoutNodes'
> & {
  /** The nodes whose disks were measured to have room. */
  readonly roomyNodes?: readonly string[];
};

/** A node that stays up after its run, with the addresses that clients can reach, by port name. */
export interface KeptNode {
  readonly name: string;
  readonly state: ProgramState;
  readonly endpoints: Readonly<Record<string, Endpoint>>;
}

export interface KeptRun {
  readonly outcome: RunOutcome;
  readonly nodes: readonly KeptNode[];
}

export interface RecordSinks extends RunSinks {
  /** If set, it is called when the history is complete, and the nodes stay up until the signal aborts. */
  readonly kept?: (run: KeptRun) => void;
}

/**
 * Runs a plan and records its history. The cluster is always removed, and the sinks receive every event. Throws a
 * FaultlineError if the run cannot proceed, for example because a node does not start, a port is in use or the disk is
 * full. Aborting the signal ends the run early but cleanly.
 */
export async function recordRun(
  plan: Plan,
  parts: RunParts,
  sinks: RecordSinks,
  signal: AbortSignal,
): Promise<RunOutcome> {
  const claims = plan.oneLeaderPerTerm && new ClaimWatch(parts.system);
  const run = await provision(plan, { ...parts, system: claims?.system ?? parts.system }, sinks, signal).catch(
    failedStart(parts),
  );
  using clients = admitClients(run.cluster, run.system.ports, parts.provider, parts.files);
  let recording: Recording;
  let outcome: RunOutcome;
  try {
    recording = new Recording(plan, parts, sinks, run, signal);
    outcome = await clients.run(() => recordWithRoom(recording, claims));
    if (sinks.kept !== undefined && !signal.aborted) {
      // The report is written before the nodes are removed.
      await fetchLogs(run);
      sinks.kept({ outcome, nodes: await keptNodes(run) });
      await idle(run, signal);
    }
  } catch (error) {
    await clients.run(() => tearDown(run));
    throw error;
  }
  const leftovers = await clients.run(() => tearDown(run));
  const wasBusyWithoutNodes = await isBusyWithoutNodes(recording, outcome);
  return {
    ...outcome,
    troubles: [...outcome.troubles, ...leftovers],
    ...(wasBusyWithoutNodes && { wasBusyWithoutNodes }),
  };
}

/**
 * A system in a busy loop overloads the machine just as other programs do, but only until its nodes are removed. The
 * measurement takes time, so it is made only if the overload lasted long enough to make the system look stuck.
 */
async function isBusyWithoutNodes(recording: Recording, { interrupted }: RunOutcome): Promise<boolean> {
  const { plan, run, overloadedMs, usualBoundMs } = recording;
  const mayLookStuck = plan.parallel === undefined && overloadedMs > TELLING_OVERLOAD * usualBoundMs;
  return mayLookStuck && canMeasureWithoutNodes(plan, interrupted) && (await staysOverloaded(run.clock));
}

async function fetchLogs(run: Run): Promise<void> {
  for (const node of run.cluster.nodes)
    if (node.fetchLogs !== undefined) await node.fetchLogs().catch((error: unknown) => run.log(messageOf(error)));
}

function failedStart({ traits }: RunParts) {
  return (error: unknown): never => {
    throw withCaveat(error, traits.caveat);
  };
}

function keptNodes({ cluster, system }: Run): Promise<readonly KeptNode[]> {
  return Promise.all(
    cluster.nodes.map(async (node) => {
      const endpoints = system.ports.flatMap((port) => {
        try {
          return [[port, node.endpoint(port)] as const];
        } catch {
          // A remote Docker engine does not publish peer ports.
          return [];
        }
      });
      return { name: node.name, state: await node.state(), endpoints: Object.fromEntries(endpoints) };
    }),
  );
}

/** Waits for the signal, with a timer that keeps the process alive. Throws if the cluster breaks first. */
async function idle({ clock, cluster }: Run, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    cluster.lost?.throwIfAborted();
    await clock.sleep(1000, signal).catch(() => undefined);
  }
}

/** A full disk outranks whatever it has led to, be that a finding or an error. */
async function recordWithRoom(recording: Recording, claims: ClaimWatch | undefined): Promise<RunOutcome> {
  using space = recording.parts.provider.virtual === undefined ? new SpaceWatch(recording) : undefined;
  let monitor: Monitor | undefined;
  try {
    monitor = await recordPhases(recording, claims, space);
  } finally {
    if (space !== undefined && !recording.signal.aborted) await space.confirm();
  }
  return { ...collectOutcome(recording, monitor), ...(space && { roomyNodes: space.roomyNodes }) };
}

/** Returns the monitor, unless a crash has ended the run before its load. */
async function recordPhases(
  recording: Recording,
  claims: ClaimWatch | undefined,
  space?: SpaceWatch,
): Promise<Monitor | undefined> {
  const { plan, run, signal } = recording;
  await using gone = plan.ownership.processes === 'out-of-reach' ? new GoneWatch(recording) : undefined;
  const starting = gone === undefined ? signal : recording.halted;
  await unlessBreached(run.cluster, starting, (limit) => startNodes(run, limit).catch(failedStart(recording.parts)));
  const { restartDelayMs } = run.system;
  using _delay = restartDelayMs === undefined ? undefined : new RestartDelay(run, restartDelayMs, signal);
  using exits = plan.checksCrashes === true ? new ExitWatch(recording) : undefined;
  await exits?.watchChildren();
  if (!(await unlessBreached(run.cluster, starting, (limit) => survivesSetUp(recording, exits, limit)))) {
    await fetchLogs(run);
    recording.begin('done');
    return undefined;
  }
  noteWrongAnswer(recording);
  recording.adoptLimits();
  // Installers do not sync, and a real machine would have written their files long before its first power failure.
  for (const { disk } of run.cluster.nodes) await disk.cache?.flush();
  const bad = recording.checksLinks ? await unhealthyLinks(run, signal) : undefined;
  if (bad !== undefined && !signal.aborted) recording.trouble(`before any fault: ${bad}`);
  const links = await watchLinks(recording);
  claims?.start(run.cluster.nodes, recording.recorder);
  await learnGroups(recording);
  const monitor = startMonitor(recording);
  using _overload = plan.parallel === undefined ? undefined : watchOverload(recording);
  try {
    using _stalls = recording.watchStalls();
    await stepPhase(recording);
    await withFollowers(recording, async () => {
      await loadPhase(recording);
      monitor.endLoad();
      if (!signal.aborted) await space?.confirm();
      if (!recording.hasFinalReads) await recover(recording, monitor);
    });
    await noteStuckClient(recording);
    if (links !== undefined && !signal.aborted) await noteLinks(recording, links);
    // Their lengths at this event show which lines were written only while the nodes were removed.
    if (plan.logPatterns !== undefined && !signal.aborted) await fetchLogs(run);
    exits?.look();
    recording.begin('done');
    await monitor.finish();
  } finally {
    claims?.stop();
    await links?.[Symbol.asyncDispose]();
    await monitor[Symbol.asyncDispose]();
  }
  await examineClient(recording);
  return monitor;
}

function noteWrongAnswer(recording: Recording): void {
  const { run, recorder } = recording;
  const wrongAnswer = run.system.client.wrongAnswerInTrial?.(run);
  if (wrongAnswer === undefined) return;
  recorder.note('runner', WRONG_IN_TRIAL, wrongAnswer);
  recording.trouble(`in the trial, ${wrongAnswer}`);
}

/** The calls that this makes are not recorded, so it comes after everything that reads. */
async function noteStuckClient(recording: Recording): Promise<void> {
  const { run, recorder, answerMs } = recording;
  if (!recording.goesOn || recording.isViolated) return;
  const evidence = await run.system.client.stuckClient?.(run, answerMs).catch((error: unknown) => {
    run.log(`could not tell whether the client is stuck: ${messageOf(error)}`);
    return undefined;
  });
  if (evidence !== undefined) recorder.note('runner', STUCK_CLIENT, evidence);
}

/**
 * A refusal ends the run. The note keeps a later check of the stored history from blaming the system. This may cut all
 * clients off, so the monitor must have stopped.
 */
async function examineClient({ run, recorder, goesOn, signal }: Recording): Promise<void> {
  if (!goesOn) return;
  await run.system.client.examine?.(run, signal).catch((error: unknown) => {
    recorder.note('runner', REFUSED_CLIENT, messageOf(error));
    throw error;
  });
  const unchecked = run.system.client.uncheckedOperations?.(run) ?? [];
  if (unchecked.length > 0) recorder.note('runner', UNCHECKED_OPERATIONS, unchecked);
}

/** Sets up the client, which includes its trial. A crash of a node that was ready is a finding, and no mistake. */
async function survivesSetUp(
  { parts, run }: Recording,
  exits: ExitWatch | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  // A client may keep the signal of its setup, so a crash during the load must not abort it.
  const setup = new AbortController();
  const abort = (): void => setup.abort(exits?.crashed.reason);
  exits?.crashed.addEventListener('abort', abort);
  try {
    await setUp(run, AbortSignal.any([signal, setup.signal]));
  } catch (error) {
    await exits?.awaitReports();
    if (!setup.signal.aborted) failedStart(parts)(error);
  } finally {
    exits?.crashed.removeEventListener('abort', abort);
  }
  return !setup.signal.aborted;
}

/**
 * The kinds of independent faults and the number of keys depend on the groups, and are chosen before the monitor's
 * first poll has ended. In a simulation, a further request would change the run of every seed.
 */
async function learnGroups({ plan, parts, run, nemeses, signal }: Recording): Promise<void> {
  const isIndependent = nemeses.size > 0 && plan.rounds === undefined && parts.provider.virtual === undefined;
  const isForShards = ({ sequence, group }: Round): boolean => sequence === SHARDS || group !== undefined;
  const mayHaveShards = familiesOf(plan).some(({ rounds }) => rounds.some(isForShards));
  if (!isIndependent && !mayHaveShards) return;
  const groups = await groupsOf(run, signal);
  rememberGroups(run, Object.fromEntries(groups.map(({ name, nodes }) => [name, nodes])));
}

function startMonitor({ plan, run, parts, sinks, recorder }: Recording): Monitor {
  const note = (f: string) => (value: unknown) => void recorder.note('monitor', f, value);
  const clocks = parts.nemeses.some(({ needs }) => needs.includes('clock')) ? note('clocks') : undefined;
  const monitor = new Monitor(run, {
    leader: note('leader'),
    leading: note('leading'),
    groups: (members) => {
      rememberGroups(run, members);
      note('groups')(members);
    },
    roles: note('roles'),
    groupData: note('group-data'),
    severalLeaders: note('several-leaders'),
    ...defined({ clocks, state: sinks.state }),
  });
  monitor.watchRestarts();
  // Polling would add to the load that --rate allows.
  if (plan.ownership.processes !== 'out-of-reach') monitor.start();
  return monitor;
}

function watchOverload(recording: Recording): OverloadWatch | undefined {
  const { plan, parts, run, recorder } = recording;
  if (parts.provider.virtual !== undefined) return undefined;
  return new OverloadWatch(run.clock, (ms) => {
    recording.overloadedMs += ms;
    recorder.note('monitor', 'overload', { ms, parallel: plan.parallel ?? 1 });
  });
}

function watchHosts({ plan, parts, run, recorder }: Recording): HostWatch | undefined {
  if (parts.provider.virtual !== undefined || plan.ownership.processes === 'out-of-reach') return undefined;
  return new HostWatch(run.cluster.nodes, run.clock, (ms) => {
    recorder.note('monitor', 'overload', { ms, parallel: plan.parallel ?? 1, isRemote: true });
  });
}

async function stepPhase(recording: Recording): Promise<void> {
  const { plan, parts } = recording;
  if (plan.stepping === undefined || parts.workload.step === undefined) return;
  recording.begin('step', plan.stepping.timeMs);
  await direct(recording, parts.workload.step);
}

/** Ends the faults, and tests whether the system has survived them. */
async function recover(recording: Recording, monitor: Monitor): Promise<void> {
  // A parallel run watches from its start. A run that is alone watches only its recovery, in case it gets stuck.
  using _overload = recording.plan.parallel === undefined ? watchOverload(recording) : undefined;
  using _hosts = watchHosts(recording);
  const isHealed = await supervised(healPhase(recording), recording);
  const earlierTroubles = recording.troubles.length;
  if (recording.goesOn && !recording.hasProof && hasCorePhase(recording.plan)) await corePhase(recording, monitor);
  if (!recording.goesOn) return;
  // A node that a fault has doomed may take until after the healing to exit.
  await supervised(finalPhase(recording, isHealed && recording.troubles.length === earlierTroubles), recording);
}

function collectOutcome(recording: Recording, monitor: Monitor | undefined): RunOutcome {
  const { run, signal } = recording;
  for (const warning of monitor?.warnings() ?? []) recording.trouble(warning);
  const statuses = monitor?.latest();
  const exits = run.cluster.unexpectedExits();
  const nodes = run.cluster.nodes.map(({ name, instance }) => {
    const status = statuses?.get(name);
    const unexpectedExits = exits
      .filter(({ node }) => node === name)
      .map(({ code, signal, tail }) => `${signal ?? `exit code ${code}`}: ${tail}`);
    const command = instance?.redact?.(instance.argv.map(shellWord).join(' '));
    return { name, ...defined({ image: instance?.image, command, status: status && { ...status } }), unexpectedExits };
  });
  return {
    nodes,
    exercised: monitor?.exercised() ?? {},
    troubles: [...crashIn(signal), ...recording.troubles, ...(run.cluster.warnings?.() ?? [])],
    interrupted: signal.aborted,
    zeroWallMs: Math.round(run.clock.wallMs() - run.clock.now() / NS_PER_MS),
  };
}

/** Describes the error that aborted the run, with its remedy. A user's interrupt is not an error. */
function crashIn({ reason }: AbortSignal): readonly string[] {
  return reason instanceof FaultlineError
    ? [`The run was ended by an error: ${reason.message}${reason.hint === undefined ? '' : `. ${reason.hint}`}`]
    : [];
}
