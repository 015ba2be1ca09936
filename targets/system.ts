import { z } from 'zod';
import { isAddressedByUser, type Ownership } from '../src/control/ownership.js';
import { usageError } from '../src/options/option-spec.js';
import { adminCallsOf } from '../src/plugin/admin.js';
import type { ClusterControls, DeployedSystem } from '../src/plugin/known-database.js';
import { leadersByStatus } from '../src/plugin/leaders.js';
import { startLimitMs } from '../src/plugin/limits.js';
import { joinedPatterns } from '../src/plugin/log-patterns.js';
import { withMembers } from '../src/plugin/membership/system.js';
import { withFields } from '../src/plugin/system-fields/use.js';
import type { System, ClientAdapter, Run } from '../src/plugin/system.js';
import { canPromise } from '../runner/registry/built-ins.js';
import { tearDownClient } from '../runner/shared/client-hooks.js';
import { defined } from '../runner/shared/defined.js';
import type { StoredDeployed } from '../runner/store/deployed.js';
import { withAdminCalls, withPlainOutcomes } from './admin.js';
import { clientPortOf } from './client-file/nodes.js';
import { withoutNeedlessDetection } from './detection.js';
import { knownDatabase } from './known-database.js';
import { notePorts, untilListening } from './listening.js';
import { setUpWhenComplete, untilComplete, untilRejoined } from './recognize/complete.js';
import { resolveHosts } from './resolve-hosts.js';
import { requireData, unsparedFaults, withSmallDisk } from './spared.js';
import { systemIn, type UserCode } from './user-code.js';

export const PORTS = { ports: ['client', 'peer'], peerPorts: ['peer'] } as const;
/** A busy container or a distant server answers later than a local process. */
const STATUS_MS = 1000;
/** A database that recovers slowly may also start slowly, up to this limit. */
const SLOW_START_MS = 90_000;

/** Replaces the client of a system with a client file. */
export function withClientFile(system: System, code: UserCode): System {
  const file = systemIn(code);
  // The level of the system's transactions is its own client's choice, which the file does not follow.
  const speakerFor = (workload: string): Partial<System> => (system.workloadsIfNamed?.includes(workload) ? {} : system);
  // A client can ask for less durability than the system's own does, so only the file can vouch for its writes.
  const { survivesPower: _, ...others } = system;
  const combined: System = {
    ...withFields(others, file),
    workloadsIfNamed: file.workloadsIfNamed ?? [],
    options: joinedOptions(system, file.options),
    promise: (parsed, workload = '', nodes) =>
      file.promise?.(workload) ?? speakerFor(workload).promise?.(parsed, workload, nodes),
    advice: (parsed, workload, nodes) =>
      file.advice?.(workload, parsed, nodes) ?? speakerFor(workload).advice?.(parsed, workload, nodes),
    sqlBegin: (parsed, workload, nodes) => file.sqlBegin?.(workload, parsed, nodes),
  };
  const controlled = withCommands(withStatus(combined, code), code.controls ?? {});
  return withAdminCalls(controlled, code.adminCalls?.(clientPortOf(system)) ?? {});
}

function joinedOptions({ name, options }: System, more: z.ZodObject | undefined): System['options'] {
  if (more === undefined) return options;
  if (options instanceof z.ZodObject) return more.safeExtend(options.shape);
  throw usageError(`a client file cannot add options to those of ${name}`, 'Remove its export options.');
}

/** Gives a system the `status` of the user's file, if that has one. */
function withStatus<T extends Pick<DeployedSystem, 'client'>>(system: T, code: UserCode | undefined): T {
  return code?.status?.addTo(system) ?? system;
}

/** Adds the controls that leave the data of the nodes alone. */
function withCommands(system: System, { compact, compactKeepsLog = false, transfer }: ClusterControls): System {
  const canTransfer = transfer !== undefined && system.primaries !== undefined;
  return {
    ...system,
    ...(compact && { compact, compactKeepsLog }),
    ...(canTransfer && { transfer, capabilities: [...(system.capabilities ?? []), 'transfer'] }),
  };
}

/** Adds the controls that a deployment allows. Those of the client file replace those of the known database. */
function withControls(system: System, ownership: Ownership, own: ClusterControls, known: ClusterControls = {}): System {
  if (isAddressedByUser(ownership)) return system;
  if (ownership.data !== 'disposable') return withCommands(system, own);
  const commanded = withCommands(withCommands(system, known), own);
  const members = own.members ?? known.members;
  return members === undefined ? commanded : withMembers(commanded, members);
}

/** The known database, the client file or the application of a deployment. */
export function describedSystem(
  { name, database, steered }: StoredDeployed,
  code: UserCode | undefined,
): DeployedSystem {
  if (database === undefined && code !== undefined) return systemIn(code);
  const known = knownDatabase(database?.name);
  if (database === undefined || known === undefined)
    throw usageError(`this version has no client for ${database?.name ?? name}`, 'Update faultline, or add --plugin.');
  const system = known.system(database, canPromise, steered);
  return withFields({ ...system, ...joinedPatterns(known, system) }, code?.traits ?? {});
}

/** Builds the system of a run whose nodes the provider has already started, and the waits until it is complete. */
export function deployedParts(
  deployed: StoredDeployed,
  ownership: Ownership,
  code: UserCode | undefined,
  systemOptions: unknown = {},
) {
  const described = withStatus(describedSystem(deployed, code), code);
  const plain = systemOf(described, deployed, detectionWith(systemOptions, described, code));
  const system = withControls(plain, ownership, code?.controls ?? {}, described.clusterControls);
  const adminCalls = { ...withPlainOutcomes(adminCallsOf(described)), ...code?.adminCalls?.('client') };
  return {
    system: withoutNeedlessDetection(withAdminCalls(system, adminCalls)),
    complete: (run: Run, limit: AbortSignal) => untilComplete(described, run, limit),
    rejoined: (run: Run, limit: AbortSignal) => untilRejoined(described, run, limit),
  };
}

/** The `detectionMs` of a database with these `-o` options, if they change it. A client file has the last word. */
function detectionWith(options: unknown, described: DeployedSystem, code: UserCode | undefined): number | undefined {
  const parsed = described.options?.safeParse(options).data;
  if (parsed === undefined) return undefined;
  return code?.traits.detectionMs ?? described.detectionFor?.(parsed);
}

/** Completes a described system with what an adapter would say about starting its nodes. */
function systemOf(described: DeployedSystem, deployed: StoredDeployed, detectionMs: number | undefined): System {
  const status = described.status?.bind(described);
  const name = deployed.database?.name ?? deployed.name;
  const slowStartMs = Math.min(SLOW_START_MS, described.recoveryMs ?? 0);
  return {
    statusMs: STATUS_MS,
    ...(status === undefined ? {} : { primaries: (run, signal) => leadersByStatus(status, run, signal) }),
    ...described,
    ...PORTS,
    ...defined({ detectionMs }),
    name,
    description: name,
    options: described.options ?? z.strictObject({}),
    startMs: Math.max(startLimitMs({}), deployed.startMs ?? 0, slowStartMs),
    promise: (options, workload = '') => described.promise?.(workload, options),
    advice: (options, workload, nodes) => described.advice?.(workload, options, nodes),
    sqlBegin: (options, workload, nodes) => described.sqlBegin?.(workload, options, nodes),
    start: async () => undefined,
    ready: untilListening,
    client: clientOf(described, deployed),
  };
}

function clientOf(described: DeployedSystem, { database, unspared }: StoredDeployed): ClientAdapter {
  const { client } = described;
  let hosts: Disposable | undefined;
  return {
    ...client,
    open: (...args) => client.open(...args),
    // The wait for the cluster has its own limit, and so has the client inside.
    setupMs: Infinity,
    async setup(run, signal) {
      hosts = resolveHosts(run.cluster);
      await setUpWhenComplete(described, run, signal).catch((error: unknown) => {
        throw signal.aborted ? error : withSmallDisk(error, run.cluster);
      });
      await notePorts(run.cluster);
      // A client file may not have written anything yet.
      if (database !== undefined) await requireData(run.cluster, unsparedFaults(unspared));
    },
    async teardown(run) {
      using _hosts = hosts;
      await tearDownClient(client, run);
    },
  };
}

/** What a run writes if its system does not say. It completes the sentence "It writes ...". */
export function usualFootprint(runId: string): string {
  return `data that is named after the run, ${runId}`;
}
