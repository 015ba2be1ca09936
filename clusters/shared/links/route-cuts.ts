import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { PROBE_PORT, type Incoming, type Outgoing, type Peer, type Traffic } from '../helpers/agent-requests.js';
import { run } from '../helpers/run-tool.js';
import { breakConnections } from './break-connections.js';

/** The priorities of the routing rules, in the order in which the kernel tries them. */
const PREF = { cut: 10, meter: 20, local: 100, probe: 200, peer: 210 } as const;
/** The routing table that sends each peer's packets through its meter. */
const TABLE = 77;

/** The link to a peer, with the meter's last reading. */
interface Metered extends Traffic {
  readonly peer: Peer;
  drop: Outgoing['drop'];
  reading: Reading;
}

interface Reading {
  readonly packets: number;
  readonly bytes: number;
}

/**
 * Cuts links with iproute2 alone, by a blackhole rule at the receiver. It changes the routing for good, so it is only
 * for a namespace that ends with the run. Multicast and packets to 255.255.255.255 are not routed, and so not cut.
 *
 * Rules have no counters. Instead, everything that a node sends to a peer, except probes, leaves through a meter: a
 * macvlan device without an address. What it counts while the peer's rule is in place was dropped.
 */
export class RouteCuts {
  readonly #links: readonly Metered[];
  readonly #peerPorts: readonly number[];
  readonly #resets = new Map<string, number>();
  /** The addresses that have a rule. Undefined after a change failed midway. */
  #blocked: readonly string[] | undefined = [];
  #incoming: readonly Incoming[] = [];
  #outgoing: readonly Outgoing[] = [];

  private constructor(peers: readonly Peer[], peerPorts: readonly number[]) {
    const none = { deliveredPackets: 0, deliveredBytes: 0, stalledPackets: 0 };
    this.#links = peers.map((peer) => ({ peer, drop: undefined, reading: { packets: 0, bytes: 0 }, ...none }));
    this.#peerPorts = peerPorts;
  }

  /** The peers need their MAC addresses. */
  static async setUp(device: string, peers: readonly Peer[], peerPorts: readonly number[]): Promise<RouteCuts> {
    // IPv6 would bypass the rules. Loopback keeps it.
    for (const name of existsSync('/proc/sys/net/ipv6') ? ['default', device] : [])
      writeFileSync(`/proc/sys/net/ipv6/conf/${name}/disable_ipv6`, '1');
    // A peer's packets do not arrive on the device that leads back to it.
    for (const name of ['all', device]) writeFileSync(`/proc/sys/net/ipv4/conf/${name}/rp_filter`, '0');
    await ip(setupCommands(device, peers));
    return new RouteCuts(peers, peerPorts);
  }

  /** Cuts and heals incoming links. New cuts of outgoing links count from `confirm` on. */
  async apply(incoming: readonly Incoming[], outgoing: readonly Outgoing[]): Promise<void> {
    this.#outgoing = outgoing;
    this.#readMeters();
    for (const link of this.#links) if (this.#requested(link) === undefined) link.drop = undefined;
    const peers = this.#links.map(({ peer }) => peer);
    await this.#block(peers.filter((peer) => dropFrom(peer, incoming) !== undefined).map(({ address }) => address));
    const reset = peers.filter(
      (peer) => dropFrom(peer, incoming) === 'reset' && dropFrom(peer, this.#incoming) !== 'reset',
    );
    this.#incoming = incoming;
    for (const { name } of await this.#abort(reset, 'sport')) this.#resets.set(name, this.resetsFrom(name) + 1);
  }

  /** Takes note that every peer has its rules in place. */
  async confirm(): Promise<void> {
    // The peer has broken its end of these connections, but its reset is lost if the way back is cut too.
    const reset = this.#links.filter((link) => this.#requested(link) === 'reset' && link.drop !== 'reset');
    await this.#abort(
      reset.map(({ peer }) => peer),
      'dport',
    );
    this.#readMeters();
    for (const link of this.#links) link.drop = this.#requested(link);
  }

  /** What became of the packets to each peer. */
  sent(): ReadonlyMap<string, Traffic> {
    this.#readMeters();
    return new Map(
      this.#links.map(({ peer, deliveredPackets, deliveredBytes, stalledPackets }) => [
        peer.name,
        { deliveredPackets, deliveredBytes, stalledPackets },
      ]),
    );
  }

  /** The number of connections from a peer that were broken. */
  resetsFrom(name: string): number {
    return this.#resets.get(name) ?? 0;
  }

  #requested({ peer }: Metered): Outgoing['drop'] {
    return this.#outgoing.find(({ to }) => to === peer.name)?.drop;
  }

  async #block(addresses: readonly string[]): Promise<void> {
    const before: readonly string[] =
      this.#blocked ?? (await ip([`rule show pref ${PREF.cut}`])).match(/(?<=from )\S+/g) ?? [];
    const commands = [
      ...addresses.filter((address) => !before.includes(address)).map((address) => cutCommand('add', address)),
      ...before.filter((address) => !addresses.includes(address)).map((address) => cutCommand('del', address)),
    ];
    this.#blocked = undefined;
    if (commands.length > 0) await ip(commands);
    this.#blocked = addresses;
  }

  #abort(peers: readonly Peer[], end: 'sport' | 'dport'): Promise<readonly Peer[]> {
    return breakConnections(
      peers.map((peer) => ({ peer, ends: [end] })),
      this.#peerPorts,
    );
  }

  #readMeters(): void {
    const readings = readSent(readFileSync('/proc/self/net/dev', 'utf8'));
    for (const link of this.#links) {
      const now = readings.get(meterOf(link.peer)) ?? link.reading;
      if (link.drop === undefined) {
        link.deliveredPackets += now.packets - link.reading.packets;
        link.deliveredBytes += now.bytes - link.reading.bytes;
      } else link.stalledPackets += now.packets - link.reading.packets;
      link.reading = now;
    }
  }
}

/** Tries the commands of RouteCuts. `apart` must run each tool in a new network namespace. Throws AgentError. */
export async function tryRouteCuts(apart: typeof run): Promise<void> {
  const peer = { name: 'n1', address: '192.0.2.1', mac: '02:00:00:00:00:01' };
  const device = ['link add eth0 type veth peer name eth1', 'link set eth0 up'];
  await ip([...device, ...setupCommands('eth0', [peer]), cutCommand('add', peer.address)], apart);
  await apart(['ss', '--version']);
}

function setupCommands(device: string, peers: readonly Peer[]): readonly string[] {
  return [
    // The rule that delivers packets locally comes first by default, before any cut.
    `rule add pref ${PREF.local} lookup local`,
    'rule del pref 0',
    // UDP is given by number, because its name needs /etc/protocols.
    `rule add pref ${PREF.probe} ipproto 17 dport ${PROBE_PORT} lookup main`,
    `rule add pref ${PREF.peer} lookup ${TABLE}`,
    ...peers.flatMap((peer) => {
      const meter = meterOf(peer);
      return [
        `link add ${meter} link ${device} type macvlan`,
        `link set ${meter} arp off multicast off up`,
        `route add ${peer.address} dev ${meter} table ${TABLE}`,
        // Each meter receives a copy of every broadcast.
        `rule add pref ${PREF.meter} iif ${meter} blackhole`,
        // A cut also stops ARP, without which the sender would send nothing.
        ...[device, meter].map((name) => `neigh replace ${peer.address} lladdr ${peer.mac} dev ${name} nud permanent`),
      ];
    }),
  ];
}

function cutCommand(verb: 'add' | 'del', address: string): string {
  return `rule ${verb} pref ${PREF.cut} from ${address} blackhole`;
}

function ip(commands: readonly string[], runTool = run): Promise<string> {
  return runTool(['ip', '-batch', '-'], `${commands.join('\n')}\n`);
}

function meterOf({ name }: Peer): string {
  return `to-${name}`;
}

function dropFrom({ name }: Peer, incoming: readonly Incoming[]): Incoming['drop'] {
  return incoming.find(({ from }) => from === name)?.drop;
}

/** Parses /proc/net/dev, where eight columns about received packets precede those about sent ones. */
function readSent(text: string): ReadonlyMap<string, Reading> {
  return new Map(
    [...text.matchAll(/^ *(\S+): *(?:\d+ +){8}(\d+) +(\d+)/gm)].map(([, device = '', bytes, packets]) => [
      device,
      { bytes: Number(bytes), packets: Number(packets) },
    ]),
  );
}
