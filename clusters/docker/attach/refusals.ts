import {
  CAPABILITIES,
  FaultlineError,
  type Capability,
  type ClusterParts,
  type NodeSignal,
  type Support,
} from '../../../src/internal.js';
import { ENDING, whyNotStopped } from '../../shared/choose/tmpfs.js';
import { needsLinks } from '../../shared/links/means.js';
import { describeAddress, hostOf, type EngineAddress } from '../engine/address.js';
import { nameOf, networksOf, type Inspected } from '../inspect.js';
import { LABEL } from '../labels.js';
import type { Target } from './project.js';

const USE_A_COPY = 'Test a private copy with --compose instead.';
const USE_ADDRESSES = 'Test it without faults with --at, or test a private copy with --compose.';
const USE_PODS = 'Test its pod with --kube NAMESPACE/NAME.';

const MANAGED = [
  ['com.docker.swarm.task.id', 'is managed by Swarm, which would replace it during a fault', USE_ADDRESSES],
  ['io.kubernetes.pod.name', 'is managed by Kubernetes, which would replace it during a fault', USE_PODS],
  ['com.hashicorp.nomad.alloc_id', 'is managed by Nomad, which would replace it during a fault', USE_ADDRESSES],
  ['com.amazonaws.ecs.task-arn', 'is managed by ECS, which would replace it during a fault', USE_ADDRESSES],
  [LABEL.run, "is one of faultline's own containers", 'Name a project of yours. faultline clean removes leftovers.'],
] as const;

const LINKS = (Object.keys(CAPABILITIES) as Capability[]).filter((capability) => needsLinks([capability]));
/** Folders whose contents no program expects to find again after a restart. */
const SCRATCH = /^(\/var)?\/(tmp$|(run|log|cache|dev\/shm)(\/|$))/;

export function refusal(message: string, hint: string): FaultlineError {
  return new FaultlineError('cannot-attach', message, { kind: 'usage', hint });
}

export function refuseRemote(address: EngineAddress): void {
  if (address.kind !== 'ssh' && hostOf(address) === undefined) return;
  throw refusal(
    `--attach needs an engine on this machine, but the engine is at ${describeAddress(address)}`,
    `Run faultline on the engine's machine, so that a lost connection cannot leave a fault in place. ${USE_A_COPY}`,
  );
}

export function refuseManaged(info: Inspected): void {
  for (const [label, why, hint] of MANAGED)
    if (label in info.Config.Labels) throw refusal(`${nameOf(info)} ${why}`, hint);
}

export function refuseUnwell({ label, info: { State } }: Target): void {
  const state = State.Status === 'running' ? (State.Health?.Status ?? 'healthy') : State.Status;
  if (state === 'healthy') return;
  const words = { starting: 'still starting', exited: 'already stopped', created: 'not started' }[state];
  throw refusal(
    `${label} is ${words ?? `already ${state}`}`,
    'Nothing was changed. Try again when docker ps shows that every node is running and healthy.',
  );
}

/** Stops a plug-in that does more than it declares. Without `capabilities`, nothing would restore the project. */
export function refuseSignal(signal: NodeSignal, capabilities: ClusterParts['capabilities'] | undefined): void {
  if (signal === 'SIGCONT') return;
  const need = ({ SIGKILL: 'kill', SIGTERM: 'terminate', SIGSTOP: 'pause' } as const)[signal];
  const support = capabilities?.get(need) ?? { ok: false, why: 'no nemesis of this run declares a fault' };
  if (!support.ok) throw refusal(`cannot send ${signal}: ${support.why}`, `Add '${need}' to the needs of the nemesis.`);
}

/**
 * The faults that could not be undone or would reach beyond the nodes. `inMemory` names the tmpfs volumes, and
 * `lossInFiles` is what the containers' files say against a stop.
 */
export function refusedFaults(
  targets: readonly Target[],
  inMemory: readonly string[],
  lossInFiles?: string,
): ReadonlyMap<Capability, Support> {
  const refused = new Map<Capability, Support>();
  const refuse = (capabilities: readonly Capability[], why: string | undefined): void => {
    if (why === undefined) return;
    for (const capability of capabilities)
      if (!refused.has(capability)) refused.set(capability, { ok: false, why, remedy: USE_A_COPY });
  };
  refuse(['full-disk'], "filling the volume of an attached container would fill the host's disk");
  refuse(['disk-damage'], 'damage to the files of an attached container cannot be undone');
  for (const target of targets) {
    const { label, info, sidecars } = target;
    refuse(LINKS, whyNoRules(label, info));
    for (const container of [info, ...sidecars]) refuse(ENDING, whatAnEndDestroys(container, inMemory));
    refuse(ENDING, whyNotStopped(target));
    const guest = targets.find((other) => sidecars.includes(other.info));
    if (guest !== undefined) refuse(ENDING, `${guest.label} shares a namespace of ${label}, and would go down with it`);
    if (info.HostConfig.PidMode) refuse(['clock', 'slow-disk'], `${label} has no process namespace of its own`);
    if (!info.HostConfig.Memory)
      refuse(['out-of-memory'], `${label} has no memory limit, and the engine cannot remove one once it is set`);
    if ((info.HostConfig.RestartPolicy?.Name || 'no') !== 'no')
      refuse(['out-of-memory'], `the restart policy of ${label} would start it again while its memory is short`);
  }
  refuse(ENDING, lossInFiles);
  return refused;
}

function whyNoRules(label: string, info: Inspected): string | undefined {
  if (info.HostConfig.NetworkMode === 'host' || 'host' in info.NetworkSettings.Networks)
    return `${label} is in the host's network, where rules would affect the whole machine`;
  const networks = networksOf(info);
  return networks.length === 0 || networks.some(({ mac }) => !mac)
    ? `${label} has no IPv4 and MAC address of its own`
    : undefined;
}

function whatAnEndDestroys(info: Inspected, inMemory: readonly string[]): string | undefined {
  const { HostConfig, Mounts } = info;
  if (HostConfig.AutoRemove === true) return `${nameOf(info)} was started with --rm, so it is removed when it ends`;
  const volatile = Mounts.filter(({ Type, Name = '' }) => Type === 'tmpfs' || inMemory.includes(Name));
  const hasDisk = Mounts.some((mount) => mount.RW && !volatile.includes(mount));
  const folder = [...Object.keys(HostConfig.Tmpfs ?? {}), ...volatile.map(({ Destination }) => Destination)].find(
    (path) => !SCRATCH.test(path) || (path.endsWith('/tmp') && !hasDisk),
  );
  return folder === undefined ? undefined : `${nameOf(info)} keeps ${folder} on tmpfs, which is erased when it ends`;
}
