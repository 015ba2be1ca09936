import { chmodSync, existsSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { hostname, networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { FaultlineError, type ProvisionRequest } from '../../../src/internal.js';
import { INSIDE_VARIABLE } from '../../shared/programs/ledger.js';
import { wholeEnvironmentOf } from '../../shared/programs/process-table.js';
import { fed, line, runScript } from './shell.js';

const CONTROLLER = stationOf('controller', 253);
const BRIDGE = 'fl0';
/** The longest wait before TCP retransmits, so that connections recover soon after their link does. */
const RTO_MAX_MS = 1000;
/** Exists since Linux 6.15. */
const RTO_MAX_FILE = '/proc/sys/net/ipv4/tcp_rto_max_ms';
const NO_IPV6 = '[ ! -e /proc/sys/net/ipv6 ] || echo 1 > /proc/sys/net/ipv6/conf/default/disable_ipv6';
/** Makes clients appear to come from 127.0.0.1, which many servers trust. Without nftables, they keep their address. */
const LOCAL_CLIENTS = fed('nft -f - 2>/dev/null', [
  'add table ip faultline_clients',
  'add chain ip faultline_clients in { type nat hook input priority 100; }',
  `add rule ip faultline_clients in ip saddr ${CONTROLLER.address} snat to 127.0.0.1`,
]);

/** A node or the controller on the bridge. */
export interface Station {
  readonly name: string;
  readonly address: string;
  readonly mac: string;
}

export function stationOf(name: string, index: number): Station {
  return { name, address: `10.77.1.${index + 1}`, mac: `02:00:0a:4d:01:${(index + 1).toString(16).padStart(2, '0')}` };
}

/**
 * Throws FaultlineError `not-enclosed` unless this process is in unused namespaces that were made for it. The variable
 * alone proves nothing, since it can be inherited or set by mistake.
 */
export function requireEnclosure(): void {
  const shared = (kind: string): boolean =>
    readlinkSync(`/proc/1/ns/${kind}`) === readlinkSync(`/proc/self/ns/${kind}`);
  const isEnclosed =
    process.platform === 'linux' &&
    wholeEnvironmentOf(1).includes(`${INSIDE_VARIABLE}=${process.env[INSIDE_VARIABLE]}`) &&
    ['net', 'mnt'].every(shared) &&
    Object.keys(networkInterfaces()).every((device) => device === 'lo');
  if (!isEnclosed)
    throw new FaultlineError('not-enclosed', 'nodes with their own addresses need a controller in fresh namespaces', {
      hint: 'Start the run with the faultline command, or use --links relays.',
    });
}

/** Creates the bridge, and makes the nodes' names the only ones that resolve. The files for that go in `folder`. */
export async function createNetwork(nodes: readonly Station[], folder: string): Promise<void> {
  const machine = nodes.some(({ name }) => name === hostname()) || hostname() === 'localhost' ? '' : ` ${hostname()}`;
  const hosts = [...nodes, CONTROLLER].map(({ name, address }) => `${address} ${name}`);
  const replace = (name: string, text: (path: string) => string): readonly string[] => {
    const ours = join(folder, name);
    const theirs = join('/etc', name);
    // Without resolv.conf or nsswitch.conf, the defaults have the same effect.
    if (name !== 'hosts' && !existsSync(theirs)) return [];
    writeFileSync(ours, text(theirs));
    chmodSync(ours, 0o644);
    return [line('mount', '-n', '--bind', ours, theirs)];
  };
  await runScript('create the network', [
    ...replace('hosts', () => `127.0.0.1 localhost\n${hosts.join('\n')}${machine}\n`),
    ...replace('resolv.conf', () => ''),
    // systemd-resolved and nscd would answer from outside, where the nodes are unknown.
    ...replace('nsswitch.conf', (path) => readFileSync(path, 'utf8').replace(/^hosts:.*/m, 'hosts: files')),
    '[ ! -S /var/run/nscd/socket ] || mount -n --bind /dev/null /var/run/nscd/socket',
    NO_IPV6,
    fed('ip -batch -', [
      'link set lo up',
      `link add ${BRIDGE} address ${CONTROLLER.mac} type bridge mcast_snooping 0`,
      `addr add ${CONTROLLER.address}/24 dev ${BRIDGE}`,
      `link set ${BRIDGE} up`,
    ]),
  ]);
}

/** Decides whether to limit TCP's backoff, and logs the value in force, because it affects recovery times. */
export function chooseBackoff({ tcpBackoff, log }: Pick<ProvisionRequest, 'tcpBackoff' | 'log'>): boolean {
  const usual = existsSync(RTO_MAX_FILE) ? readFileSync(RTO_MAX_FILE, 'utf8').trim() : undefined;
  const limits = usual !== undefined && tcpBackoff !== 'kernel';
  log(`tcp_rto_max_ms on the nodes: ${limits ? RTO_MAX_MS : (usual ?? '120000, fixed in this kernel')}`);
  return limits;
}

export interface NetworkSettings {
  readonly ports: readonly number[];
  readonly limitsBackoff: boolean;
}

/** Returns the shell commands that connect a new network namespace to the bridge. */
export function joinNetwork(self: Station, { ports, limitsBackoff }: NetworkSettings): readonly string[] {
  return [
    line('hostname', self.name),
    // Loopback keeps ::1, on which some programs insist.
    NO_IPV6,
    'echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start',
    // An outgoing connection must not take a port while its server is down.
    `echo ${ports.join(',')} > /proc/sys/net/ipv4/ip_local_reserved_ports`,
    ...(limitsBackoff ? [`echo ${RTO_MAX_MS} > ${RTO_MAX_FILE}`] : []),
    fed('ip -batch -', [
      `link add eth0 address ${self.mac} type veth peer name ${self.name} netns ${process.pid}`,
      `addr add ${self.address}/24 broadcast + dev eth0`,
      'link set lo up',
      'link set eth0 up',
    ]),
    `nsenter -t ${process.pid} --net ip link set ${self.name} master ${BRIDGE} up`,
    // Only nftables can cut multicast, so there is no route for it otherwise.
    `if ${LOCAL_CLIENTS}; then ip route add 224.0.0.0/4 dev eth0; fi`,
  ];
}
