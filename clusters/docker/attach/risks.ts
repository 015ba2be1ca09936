import { plural } from '../../../src/internal.js';
import { readOrEmpty } from '../../shared/fallback.js';
import { nameOf, networksOf, type Inspected } from '../inspect.js';
import type { Project } from './project.js';

const UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const;
/** Socket states in /proc/net/tcp. */
const ESTABLISHED = '01';
const LISTENING = '0A';
/** Captures the local port, the remote address and the state, as in `0: 020012AC:1538 010012AC:D2F0 01`. */
const SOCKET = /^ *\d+: \w+:(\w{4}) (\w+):\w{4} (\w\w) /gm;
/** Plain, or mapped into IPv6. */
const IPV4_ADDRESS = /^(0{16}FFFF0000)?\w{8}$/;
/** What no look at a container can rule out. */
const UNSEEN_LOSSES =
  'A kill empties any table, queue or stream that is only in memory, and a clock jump expires keys and leases early.';

/** Signs that somebody depends on the nodes, as sentences. */
export function risksOf(project: Project, nowMs: number, socketsOf = readSockets): readonly string[] {
  const { targets } = project;
  const [subject, have] = targets.length === 1 ? ['It', 'has'] : ['They', 'have'];
  const outside = countOutsideCallers(project, socketsOf);
  const callers = outside === 0 ? '' : ` and ${have} ${plural(outside, 'connection')} from outside the project`;
  const risks = [`${subject} ${have} been up for ${uptimeOf(project, nowMs)}${callers}.`];
  const ports = publicPortsOf(project);
  if (ports.length > 0) risks.push(`Ports published on all addresses: ${ports.join(', ')}.`);
  const sidecars = targets.flatMap((target) => target.sidecars.map(nameOf));
  if (sidecars.length > 0) risks.push(`Restarting a node also restarts its sidecars: ${sidecars.join(', ')}.`);
  return [...risks, UNSEEN_LOSSES];
}

function countOutsideCallers({ containers, targets }: Project, socketsOf: (info: Inspected) => string): number {
  const inside = containers.flatMap(networksOf).map(({ address }) => address);
  const networked = targets.filter(({ info }) => networksOf(info).length > 0);
  const callers = networked.flatMap(({ info }) => callersIn(socketsOf(info)));
  return callers.filter((address) => !address.startsWith('127.') && !inside.includes(address)).length;
}

/** That of the oldest node, such as `3 days`. */
function uptimeOf({ targets }: Project, nowMs: number): string {
  const upMs = nowMs - Math.min(...targets.map(({ info }) => Date.parse(info.State.StartedAt)));
  const [unit, unitMs] = UNITS.find(([, ms]) => upMs >= ms) ?? ['second', 1000];
  return plural(Math.floor(upMs / unitMs), unit);
}

function publicPortsOf({ targets }: Project): string[] {
  const bindings = targets.flatMap(({ info }) => Object.values(info.NetworkSettings.Ports ?? {}));
  const open = bindings
    .flatMap((ofPort) => ofPort ?? [])
    .filter(({ HostIp }) => ['', '0.0.0.0', '::'].includes(HostIp));
  return [...new Set(open.map(({ HostPort }) => HostPort))];
}

/** Warns about containers such as autoheal, which act on the containers of any project. */
export function watcherWarnings(all: readonly Inspected[]): readonly string[] {
  const names = all
    .filter(({ State, Mounts }) => State.Running && Mounts.some(({ Source }) => Source.endsWith('/docker.sock')))
    .map(nameOf);
  return names.length === 0
    ? []
    : [`Warning: ${names.join(', ')} can control the engine, and may restart nodes during faults.`];
}

/** The remote IPv4 address of each accepted connection in /proc/net/tcp and tcp6. */
function callersIn(table: string): readonly string[] {
  const sockets = [...table.matchAll(SOCKET)].map(([, port, remote = '', state]) => ({ port, remote, state }));
  const served = sockets.filter(({ state }) => state === LISTENING).map(({ port }) => port);
  return sockets
    .filter(({ port, remote, state }) => state === ESTABLISHED && served.includes(port) && IPV4_ADDRESS.test(remote))
    .map(({ remote }) => Buffer.from(remote.slice(-8), 'hex').reverse().join('.'));
}

/** Empty if the container's process is not visible here, as with Docker Desktop. */
function readSockets({ Id, State }: Inspected): string {
  const read = (file: string): string => readOrEmpty(`/proc/${State.Pid}/${file}`);
  return read('cgroup').includes(Id) ? read('net/tcp') + read('net/tcp6') : '';
}
