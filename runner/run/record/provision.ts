import type { Capability } from '../../../src/control/capability.js';
import { isClusterGone } from '../../../src/control/cluster-gone.js';
import type { Deployment } from '../../../src/control/deployment.js';
import { ownershipOf, withOwnership } from '../../../src/control/ownership.js';
import type { ClusterProvider, SimulationRequest } from '../../../src/control/provider.js';
import { tierOf } from '../../../src/control/tiers.js';
import { FaultlineError, messageOf } from '../../../src/errors.js';
import type { History } from '../../../src/history/history.js';
import { FILE_ERROR_KIND } from '../../../src/history/file-errors.js';
import type { Phase } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import type { TraceEvent } from '../../../src/history/trace.js';
import type { Anomaly, Checker } from '../../../src/plugin/checker.js';
import { needsOf, type Nemesis } from '../../../src/plugin/nemesis.js';
import type { System, Run } from '../../../src/plugin/system.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { Random } from '../../../src/random/random.js';
import { realClock, type Clock } from '../../../src/time/clock.js';
import { ignoreTimeoutFactor, useTimeoutFactor } from '../../../src/time/timeout-factor.js';
import { ownershipBy, traitsOfCluster } from '../../registry/cluster-facts.js';
import { HOOK_TIMEOUT, tearDownClient } from '../../shared/client-hooks.js';
import { defined } from '../../shared/defined.js';
import { mentioningJobs } from '../../shared/jobs.js';
import { learnSecretsOfNodes } from '../../shared/node-secrets.js';
import { listedKinds } from '../../store/fault-names.js';
import { watchesFiles } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';
import { sparesFullDisk, type SparedKind, type TargetTraits } from '../target-traits.js';
import type { EventLog } from './event-log.js';
import type { RoomWatch } from './room-watch.js';
import { reviveNodes } from './run-nodes.js';

/** The objects that the names in a plan refer to. */
export interface RunParts {
  readonly system: System;
  /** The system's options as its schema parsed them. */
  readonly systemOptions: unknown;
  readonly provider: ClusterProvider;
  readonly workload: Workload;
  /** What the followers of a log do beside the workload, if the plan has them. */
  readonly followers?: Pick<Workload, 'generator' | 'operations'>;
  readonly nemeses: readonly Nemesis[];
  readonly traits: TargetTraits;
  readonly spared: readonly SparedKind[];
  readonly deployment?: Deployment;
  /** The user's files whose code the run uses. Its clients may reach what those list. */
  readonly files?: readonly string[];
  /** Whether the cluster must not mount its layer for power failures, as when the system has its own `powerLoss`. */
  readonly skipsLayer?: boolean;
  /** Waits until a deployment is complete again after its faults. Rejects with the reason once `limit` aborts. */
  readonly complete?: (run: Run, limit: AbortSignal) => Promise<void>;
  /** The same between rounds, when it must not write. */
  readonly rejoined?: (run: Run, limit: AbortSignal) => Promise<void>;
  /** The checkers that wait for nodes that lag, if there are any. */
  readonly awaiting?: readonly Checker[];
  /** Set if the system may be one whose reads lag, although it is not judged as one. */
  readonly suspectedLag?: SuspectedLag;
  /** Whether an exit so far is a finding that ends the run. It then need not wait for that node. */
  readonly provesCrash?: (log: EventLog) => boolean;
  /** Checks the history during the load: see `InterimCheck`. */
  readonly interim?: InterimJudge;
  /** What the findings of that check mean for the run. */
  readonly decide?: (findings: readonly Anomaly[]) => Decision;
  /** Judges the operations with which a client is tried: see `playOpening`. */
  readonly judgeOpening?: (history: History) => Promise<readonly OpeningFinding[]>;
  /** Set for a run that is stored, and may be long. */
  readonly room?: Pick<RoomWatch, 'shortage'>;
  readonly hasPluginWorkload?: boolean;
  /** Whether the workload and its checkers allow audits, and whether some violations show only in one. */
  readonly mayAudit?: boolean;
  readonly needsAudits?: boolean;
}

/** After a violation, a short wait for the nodes to catch up tells a late write from a lost one. */
export interface SuspectedLag {
  readonly checkers: readonly Checker[];
  /** Checks the history with its final reads. */
  isViolated(log: EventLog): Promise<boolean>;
}

/** Checks the history of a run that is still going on. */
export interface InterimJudge {
  /** Receives every event. */
  observe(op: Op): void;
  /**
   * Returns the findings that no later event can undo. If the history ends with a whole audit, as `isAudited` says, the
   * run could end there, so it returns the others too.
   */
  check(isAudited: boolean): Promise<readonly InterimFinding[]>;
}

export interface OpeningFinding {
  readonly finding: Anomaly;
  /** Whether no later event can undo it. */
  readonly stands: boolean;
}

/** A finding of the check during the load, as the history notes it. */
export interface Proof {
  readonly checker: string;
  /** The promise of the plan, if it has one. */
  readonly promise?: string;
  readonly finding: Anomaly;
  /** The data for its picture on the explanation page. */
  readonly drawing?: unknown;
}

export interface InterimFinding {
  readonly proof: Proof;
  /** The summary of the checker's whole result. */
  readonly summary: string;
  /** Whether no later event can undo it. */
  readonly stands: boolean;
}

/** `news` are the findings that --known does not name. A decision to end has only those that end the load. */
export type Decision = { readonly news: readonly Anomaly[] } & (
  | { readonly action: 'go-on' | 'end' }
  /** `parts` has the title of a finding for each part of the workload that is broken. */
  | { readonly action: 'give-up'; readonly parts: Readonly<Record<string, string>> }
);

/** The destinations for a run's events, progress and logs. */
export interface RunSinks {
  readonly runId: string;
  /** The folder for the nodes' files. */
  readonly runDir: string;
  /** The run's folder in the results, if it has one. */
  readonly storedIn?: string | undefined;
  /** Receives every event synchronously and in order. An exception ends the run. */
  readonly event?: (op: Op) => void;
  /** Called when a phase starts, with its time limit if known. */
  readonly phase?: (phase: Phase, limitMs?: number) => void;
  readonly log?: (message: string) => void;
  /** Receives what the start is waiting for. The same text may come again. */
  readonly waiting?: (what: string) => void;
  /** Receives the internal events of a simulation. Omit it to disable tracing. */
  readonly trace?: (event: TraceEvent) => void;
  /** Receives hashes of the abstract cluster states that the monitor sees, which guide a search. */
  readonly state?: (fingerprint: number) => void;
  /** Receives the log output of simulated nodes. Real nodes write their own log files. */
  readonly nodeLog?: (node: string, text: string) => void;
  /** Stands in for the provider if the run's nodes have been started already, under its ID and by this clock. */
  readonly started?: (Pick<ClusterProvider, 'provision'> & { readonly clock: Clock }) | undefined;
}

/** Creates the cluster of a plan, with nothing started on it yet. The caller must remove it: see `tearDown`. */
export async function provision(plan: Plan, parts: RunParts, sinks: RunSinks, signal: AbortSignal): Promise<Run> {
  const { provider, system } = parts;
  const { runId, runDir, log = () => undefined, waiting = () => undefined } = sinks;
  const { basePort, access, links, tcpBackoff, pull, image = system.image } = plan;
  const { packages, portNumbers, privateFolders, readsClockFile } = system;
  const clock = sinks.started?.clock ?? provider.virtual?.clock() ?? realClock();
  if (provider.virtual === undefined) useTimeoutFactor(plan.timeoutFactor);
  else ignoreTimeoutFactor();
  const ownership = ownershipBy(provider, parts.deployment);
  const needs = requestedNeeds(plan, parts);
  sinks.phase?.('provision');
  const provisioned = await (sinks.started ?? provider).provision({
    runId,
    runDir,
    nodeCount: plan.nodes,
    ports: system.ports,
    peerPorts: system.peerPorts,
    clock,
    random: Random.fromSeed(plan.seed).fork('cluster'),
    needs,
    // They serve the check for hidden errors, which matters only after faults.
    ...(needs.length > 0 && system.client.isOpaque?.() === true && { wantsClientLinks: true }),
    ...(plan.stepping && { tapsStatements: true }),
    log,
    waiting,
    signal,
    ...defined({ basePort, image, pull, access, links, tcpBackoff, packages, portNumbers, privateFolders }),
    ...defined({ simulation: simulationOf(plan, parts, sinks), deployment: parts.deployment, readsClockFile }),
  });
  const cluster = withOwnership(provisioned, ownership);
  learnSecretsOfNodes(cluster.nodes);
  return buildRun(plan, parts, { id: runId, clock, cluster, log, waiting: mentioningJobs(cluster, clock, waiting) });
}

/** What a run asks its provider to prepare. */
export function requestedNeeds(plan: Plan, parts: RunParts): readonly Capability[] {
  const needs = clusterNeeds(plan, parts);
  const namesErrors = listedKinds(plan.paces?.['disk'])?.includes(FILE_ERROR_KIND) === true;
  const needsLayer = plan.watchesReads === true || namesErrors || plan.rounds?.some(watchesFiles) === true;
  if (needsLayer) return [...new Set([...needs, 'power-loss' as const])];
  return needs.filter((need) => need !== 'power-loss' || parts.skipsLayer !== true);
}

/**
 * The capabilities to prepare. A local disk that can be filled lives in memory, where missing fsyncs rarely show, so a
 * run gets one only if it names such a kind of fault. A copy gets none if it is spared that fault.
 */
export function clusterNeeds(
  { links, paces }: Pick<Plan, 'links' | 'paces'>,
  { nemeses, spared }: Pick<RunParts, 'nemeses' | 'spared'>,
): readonly Capability[] {
  const narrowed = (nemesis: Nemesis): Nemesis => {
    const used = Object.entries(nemesis.kindNeeds ?? {}).filter(
      ([kind, needs]) => listedKinds(paces?.[nemesis.name])?.includes(kind) ?? !needs.includes('full-disk'),
    );
    return { ...nemesis, kindNeeds: Object.fromEntries(used) };
  };
  const needs = needsOf(links === 'packets' ? nemeses.map(narrowed) : nemeses);
  return needs.filter((need) => need !== 'full-disk' || !sparesFullDisk(spared));
}

/** Returns the programs and the world of a simulated run. */
function simulationOf(plan: Plan, parts: RunParts, sinks: RunSinks): SimulationRequest | undefined {
  const programs = parts.system.simulate;
  if (parts.provider.virtual === undefined || programs === undefined) return undefined;
  const clockErrorRate = programs.clockErrorRate(parts.systemOptions);
  // Rounds poll the nodes. The script that `shrink` makes of them does not, and must still take the same course.
  const independentLatency = plan.rounds !== undefined;
  return {
    programs,
    clockErrorRate,
    setting: plan.world,
    independentLatency,
    ...defined({ trace: sinks.trace, log: sinks.nodeLog }),
  };
}

/** Builds the `Run` that plug-ins receive: in a test, in a dry run and in `faultline doctor`. */
export function buildRun(
  plan: Plan,
  parts: RunParts,
  place: Pick<Run, 'id' | 'clock' | 'cluster' | 'log' | 'waiting'>,
): Run {
  const { seed, concurrency, timeMs, rate, damage = 'minority', keys, paces, faultLengthMs, nemesisTraits } = plan;
  const { system, systemOptions, workload, nemeses } = parts;
  const tiers = tiersOf(plan);
  // The nodes are changed in place, because clusters and adapters recognize them by identity.
  for (const node of place.cluster.nodes) Object.assign(node, defined({ tier: tierOf(node.name, tiers) }));
  return {
    seed,
    ...place,
    concurrency,
    timeMs,
    rate,
    damage,
    system,
    systemOptions,
    ...defined({ keys, rereads: plan.rereads, promise: plan.promise, paces, faultLengthMs }),
    nemesisTraits,
    ...defined({ tiers, statements: plan.statements, adaptsTimeout: plan.adaptsTimeout, stepping: plan.stepping }),
    ...defined({ leaseMs: plan.leaseMs }),
    random: Random.fromSeed(seed).fork('run'),
    workload: workload.name,
    operations: workload.operations,
    callTimeoutMs: plan.callTimeoutMs,
    livenessBoundMs: plan.livenessBoundMs,
    nemeses: nemeses.map(({ name }) => name),
    needs: needsOf(nemeses),
  };
}

/** Starts the log lines about what a run has left behind. A run that fails has no results to list it in. */
export const LEFTOVER_MARK = 'left behind: ';

const REVIVAL_MS = 30_000;

/** A run that is cut short may end in the middle of a fault, but its client needs the nodes to remove its data. */
async function reviveBorrowed(run: Run): Promise<void> {
  const { cluster, clock, needs } = run;
  if (ownershipOf(cluster).processes !== 'borrowed' || needs.length === 0) return;
  cluster.lost?.throwIfAborted();
  await cluster.net.heal();
  for (const failure of await reviveNodes(run, clock.within(REVIVAL_MS)))
    run.log(`not up for the teardown: ${failure}`);
}

/**
 * Lets the client clean up and removes the cluster. Logs and returns a message for each thing that is left behind.
 * Throws if the cluster says that the run is void.
 */
export async function tearDown(run: Run): Promise<readonly string[]> {
  const { cluster, system } = run;
  const { processes, data } = ownershipOf(cluster);
  const left: string[] = [];
  await reviveBorrowed(run).catch((error: unknown) => run.log(`before the teardown: ${messageOf(error)}`));
  await tearDownClient(system.client, run).catch((error: unknown) => {
    run.log(`the client of ${system.name}: teardown failed: ${messageOf(error)}`);
    if (data === 'users') left.push(`the run's data was not removed: ${messageOf(error)}`);
    else if (error instanceof FaultlineError && error.code === HOOK_TIMEOUT) left.push(error.message);
  });
  try {
    await cluster[Symbol.asyncDispose]();
  } catch (error) {
    if (isClusterGone(error)) throw error;
    const undone = processes === 'borrowed' ? 'fully restored' : 'removed';
    const clean = traitsOfCluster(cluster.provider).cleanCommand ?? 'faultline clean';
    left.push(`the cluster could not be ${undone}: ${messageOf(error)} (run ${clean} to try again)`);
  }
  for (const message of left) run.log(LEFTOVER_MARK + message);
  return left;
}
