import { requireServices } from '../../../shared/choose/nodes.js';
import { addSetting, type Audience, refusal } from '../../../shared/choose/refusal.js';
import { partnersOf, replicasOf, type Project, type Service } from '../read/project.js';

/** The engine's socket, or a folder that contains it. */
const ENGINE_SOCKET = /(docker|podman|containerd)\.sock$|docker_engine$|^\/(var|run|var\/run)?\/?$/;
const KERNEL_FOLDER = /^\/(dev|proc)\/?$/;
/** The values of `network_mode` that a copy can have for itself. */
const PRIVATE_NETWORK_MODE = /^(none$|bridge$|default$|service:)/;
const COPYABLE_MOUNTS = ['bind', 'volume', 'tmpfs', 'image'];

/** The services that a copy omits, each with the reason. */
export function omittedServices(project: Project, leaveOut: readonly string[] = []): Map<string, string> {
  const services = Object.entries(project.file.services);
  requireServices('leaveOut', leaveOut, Object.keys(project.file.services));
  const omitted = new Map<string, string>();
  for (const [name, service] of services) {
    const reason = leaveOut.includes(name) ? 'is in leaveOut' : whyOmitted(project, service);
    if (reason !== undefined) omitted.set(name, reason);
  }
  // The loop also visits the entries that it adds.
  for (const gone of omitted.keys()) {
    for (const [name, service] of services)
      if (!omitted.has(name) && partnersOf(service).includes(gone)) omitted.set(name, `cannot run without ${gone}`);
  }
  return omitted;
}

function whyOmitted({ paths }: Project, service: Service): string | undefined {
  if (replicasOf(service) === 0) return 'has no replicas';
  if (service['provider'] !== undefined) return 'runs outside the engine';
  const hostMounts = (service.volumes ?? []).filter(({ type }) => type !== 'volume');
  const sources = hostMounts.flatMap(({ source }) => source ?? []);
  if (service['use_api_socket'] === true || sources.some((source) => ENGINE_SOCKET.test(source)))
    return "mounts the engine's socket";
  const special = sources.find((source) => paths[source]?.kind === 'special' || KERNEL_FOLDER.test(source));
  return special === undefined ? undefined : `mounts the host's ${special}`;
}

/** Separates the services of a copy from those that it omits, and refuses any that would meet the original. */
export function selectServices(
  project: Project,
  leaveOut: readonly string[] = [],
  audience: Audience = {},
): { kept: Record<string, Service>; omitted: Map<string, string> } {
  const omitted = omittedServices(project, leaveOut);
  const kept = Object.entries(project.file.services).filter(([name]) => !omitted.has(name));
  for (const [name] of kept) refuseShared(project, name, audience);
  return { kept: Object.fromEntries(kept), omitted };
}

export function refuseShared(project: Project, name: string, audience: Audience): void {
  const shared = sharedPart(project, name);
  if (shared === undefined) return;
  throw refusal(
    `${name} uses ${shared}, so a copy would not be separate from the original`,
    `Override that in a second file (--compose FILE,OVERRIDE), or ${addSetting(`leaveOut = ['${name}']`, audience)}`,
  );
}

/** What a service would share with the original, if anything. */
export function sharedPart({ file }: Project, name: string): string | undefined {
  const { network_mode: mode, volumes_from = [], volumes = [], networks = {} } = file.services[name] ?? {};
  if (mode !== undefined && !PRIVATE_NETWORK_MODE.test(mode)) return `network_mode: ${mode}`;
  const from = volumes_from.find((source) => source.startsWith('container:'));
  if (from !== undefined) return `volumes_from: ${from}`;
  const mount = volumes.find(({ type }) => !COPYABLE_MOUNTS.includes(type));
  if (mount !== undefined) return `a mount of type ${mount.type}`;
  for (const [network, attachment] of Object.entries(networks)) {
    const { external = false, driver = 'bridge' } = file.networks?.[network] ?? {};
    const kind = external === false ? driver : 'external';
    const address = attachment?.ipv4_address ?? attachment?.ipv6_address;
    // A bridge with the subnet of a real network would capture the host's traffic to that network.
    if (kind !== 'bridge' && address !== undefined) return `a fixed address in the ${kind} network ${network}`;
  }
  return undefined;
}
