import { posix } from 'node:path';
import type Docker from 'dockerode';
import type { Peer } from '../shared/helpers/agent-requests.js';
import { statusOf, withDeadline } from './deadline.js';

const TCP_PORTS = /^(\d{1,5})(?:-(\d{1,5}))?(?:\/tcp)?$/i;

/** The output of `docker inspect`. It contains passwords, so it is never stored. */
export type Inspected = Docker.ContainerInspectInfo;

type HealthCheck = NonNullable<Inspected['State']['Health']>['Log'][number];

/** Returns undefined if the container does not exist. */
export async function inspect(docker: Docker, id: string): Promise<Inspected | undefined> {
  return withDeadline('inspecting a container', docker.getContainer(id).inspect()).catch((error: unknown) => {
    if (statusOf(error) !== 404) throw error;
    return undefined;
  });
}

export function nameOf({ Name }: Inspected): string {
  return Name.slice(1);
}

/** The compose service, or else the container's name. */
export function serviceOf(info: Inspected): string {
  return info.Config.Labels['com.docker.compose.service'] ?? nameOf(info);
}

/** The start time of a running or paused container, which tells one start from the next. Undefined if it is down. */
export function upSince(info: Inspected | undefined): string | undefined {
  return info?.State.Running === true && !info.State.Restarting ? info.State.StartedAt : undefined;
}

/** The latest run of a container's health check. Podman has no log before the first one. */
export function lastCheckOf({ State }: Inspected): HealthCheck | undefined {
  const log: readonly HealthCheck[] | null | undefined = State.Health?.Log;
  return log?.at(-1);
}

export function networksOf({ NetworkSettings }: Inspected): NonNullable<Peer['interfaces']> {
  return Object.values(NetworkSettings.Networks)
    .filter(({ IPAddress }) => IPAddress !== '')
    .map(({ NetworkID, IPAddress, MacAddress }) => ({ network: NetworkID, address: IPAddress, mac: MacAddress }));
}

/** The IPv4 and IPv6 addresses of a running container, in all of its networks. */
export function addressesOf({ NetworkSettings }: Inspected): string[] {
  return Object.values(NetworkSettings.Networks)
    .flatMap(({ IPAddress, GlobalIPv6Address }) => [IPAddress, GlobalIPv6Address])
    .filter(Boolean);
}

/** Whether a namespace mode such as `container:db` refers to `owner`. */
export function refersTo(mode: string | undefined, owner: Inspected): boolean {
  const [, target] = /^container:(.+)/.exec(mode ?? '') ?? [];
  return target !== undefined && (target === nameOf(owner) || (target.length >= 12 && owner.Id.startsWith(target)));
}

/** The TCP ports among entries such as `80`, `80/tcp`, `53/udp` and `7000-7002`. An engine stores them as given. */
export function tcpPorts(entries: readonly string[]): number[] {
  return entries.flatMap((entry) => {
    const [, first, last = first] = TCP_PORTS.exec(entry) ?? [];
    if (first === undefined) return [];
    return Array.from({ length: Number(last) - Number(first) + 1 }, (_, i) => Number(first) + i);
  });
}

/** Whether the options of the local driver put a volume in memory. */
export function isInMemory(options: Readonly<Record<string, string>> | null | undefined): boolean {
  return ['tmpfs', 'ramfs'].includes(options?.['type'] ?? '');
}

/** The path of a mount as the engine understands it: absolute, and without a slash at the end. */
export function plainPath(path: string): string {
  return posix.resolve('/', path);
}

/** The time that the health check of a container or image allows for a start. A setting of 0 means the default. */
export function startMsOf({ Config }: { Config: Pick<Inspected['Config'], 'Healthcheck'> }): number {
  const { Test, Interval, Retries, StartPeriod = 0 } = Config.Healthcheck ?? {};
  return (Test?.[0] ?? 'NONE') === 'NONE' ? 0 : ((Interval || 30e9) * (Retries || 3) + StartPeriod) / 1e6;
}
