import { END_MARK } from './nft.js';
import { addressesOf, interfacesOf } from './peers.js';
import { PROBE_PORT, type Incoming, type Outgoing, type Peer } from '../helpers/agent-requests.js';

/** The names of a run's tables. No other table is ever touched. */
export interface TableNames {
  /** Family inet: cuts, and the counters of all links. */
  readonly links: string;
  /** Family ip: duplicates, because inet does not support `dup`. */
  readonly duplicates: string;
  /** Family inet: no rules, only the counter that marks the end of nft's responses. */
  readonly mark: string;
}

/** What a node does with packets, apart from the faults of its links. */
export interface InputPolicy {
  /** TCP connections to or from these ports always pass. */
  readonly spared: readonly number[];
  /** Whether the rules apply only while the lease of `leaseRules` lasts. */
  readonly isLeased?: boolean;
  /** If set, only the peers, name servers and these addresses are heard. */
  readonly onlyFrom?: readonly string[] | undefined;
}

export function tableNames(runId: string): TableNames {
  const safe = runId.replace(/[^A-Za-z0-9]/g, '_').slice(-40);
  return { links: `faultline_${safe}`, duplicates: `faultline_dup_${safe}`, mark: `faultline_mark_${safe}` };
}

/**
 * The initial tables, with all links open. Each peer gets an input chain that runs before other filters. It matches the
 * peer's MAC address, covering IPv4 and IPv6, or else its IPv4 address. Probes are filtered but not counted.
 */
export function setupRules(names: TableNames, peers: readonly Peer[], policy: InputPolicy = { spared: [] }): string {
  const { links, duplicates, mark } = names;
  return [
    `table inet ${mark} {`,
    `  counter ${END_MARK} { }`,
    '}',
    `table inet ${links} {`,
    ...(policy.isLeased === true ? ['  set lease { type nf_proto; flags timeout; }'] : []),
    ...peers.flatMap(({ name }) =>
      ['delivered', 'stalled', 'reset'].map((counter) => `  counter ${counter}_${name} { }`),
    ),
    ...peers.flatMap((peer) => [
      `  chain from_${peer.name} {`,
      ...openRules(peer.name).map((rule) => `    ${rule}`),
      '  }',
    ]),
    '  chain in {',
    '    type filter hook input priority -300; policy accept;',
    ...inputRules(peers, policy).map((rule) => `    ${rule}`),
    '  }',
    '}',
    `table ip ${duplicates} {`,
    ...peers.map(({ name }) => `  counter duplicated_${name} { }`),
    '  chain out {',
    '    type filter hook output priority -300; policy accept;',
    '  }',
    '}',
    '',
  ].join('\n');
}

/**
 * The commands that update the given incoming links and, unless `outgoing` is undefined, the duplication rules.
 * Counters are preserved.
 */
export function linkRules(
  names: TableNames,
  state: {
    readonly incoming: readonly Incoming[];
    readonly outgoing: readonly Outgoing[] | undefined;
    readonly peers: readonly Peer[];
    readonly peerPorts: readonly number[];
  },
): readonly string[] {
  const { links, duplicates } = names;
  return [
    ...state.incoming.flatMap(({ from, drop }) => [
      `flush chain inet ${links} from_${from}`,
      ...rulesFrom(from, drop, state.peerPorts).map((rule) => `add rule inet ${links} from_${from} ${rule}`),
    ]),
    ...(state.outgoing === undefined ? [] : [`flush chain ip ${duplicates} out`]),
    ...(state.outgoing ?? []).flatMap(({ to, duplicateRate }) => {
      const perMillion = Math.round(duplicateRate * 1e6);
      if (perMillion === 0) return [];
      // nft refuses a comparison that is always true.
      const chance = perMillion === 1e6 ? '' : `numgen random mod 1000000 < ${perMillion}`;
      return addressesOf(state.peers, to).flatMap((address) => [
        `add rule ip ${duplicates} out ip daddr ${address} udp dport ${PROBE_PORT} ${chance} dup to ${address}`,
        `add rule ip ${duplicates} out ip daddr ${address} udp dport ${PROBE_PORT} return`,
        `add rule ip ${duplicates} out ip daddr ${address} meta l4proto { tcp, udp } ${chance} counter name ` +
          `"duplicated_${to}" dup to ${address}`,
      ]);
    }),
  ];
}

/**
 * The commands that give the peers new addresses, and cut the outgoing links to those that are away. Otherwise only
 * receivers cut, because a program whose UDP packet is dropped on the way out gets an error instead of silence.
 */
export function peerRules(
  { links }: TableNames,
  peers: readonly Peer[],
  outgoing: readonly Outgoing[],
  policy: InputPolicy,
): readonly string[] {
  const cut = peers.filter(({ name }) => outgoing.some(({ to, drop }) => to === name && drop !== undefined));
  return [
    `flush chain inet ${links} in`,
    ...inputRules(peers, policy).map((rule) => `add rule inet ${links} in ${rule}`),
    `add chain inet ${links} out { type filter hook output priority -300; }`,
    `flush chain inet ${links} out`,
    ...cut.flatMap((peer) => awayMatches(peer, 'daddr')).map((match) => `add rule inet ${links} out ${match} drop`),
  ];
}

/** The commands that renew the lease. The kernel removes the elements of its set when their time is up. */
export function leaseRules({ links }: TableNames, leaseMs: number): readonly string[] {
  const elements = ['ipv4', 'ipv6'].map((family) => `${family} timeout ${Math.ceil(leaseMs / 1000)}s`);
  return [`flush set inet ${links} lease`, `add element inet ${links} lease { ${elements.join(', ')} }`];
}

function inputRules(peers: readonly Peer[], { spared, isLeased, onlyFrom }: InputPolicy): readonly string[] {
  const sources = (peer: Peer): readonly string[] => [
    ...interfacesOf(peer).map(({ mac, address }) => (mac === undefined ? `ip saddr ${address}` : `ether saddr ${mac}`)),
    ...awayMatches(peer, 'saddr'),
  ];
  return [
    ...(isLeased === true ? ['meta nfproto != @lease accept'] : []),
    ...(spared.length === 0 ? [] : ['dport', 'sport'].map((end) => `tcp ${end} { ${spared.join(', ')} } accept`)),
    ...peers.flatMap((peer) => sources(peer).map((match) => `${match} jump from_${peer.name}`)),
    ...(onlyFrom === undefined ? [] : isolationRules(peers, onlyFrom)),
  ];
}

function isolationRules(peers: readonly Peer[], others: readonly string[]): readonly string[] {
  const addresses = new Set([...peers.flatMap(interfacesOf).map(({ address }) => address), ...others]);
  return [
    'iif lo accept',
    ...[...addresses].map((address) => `ip saddr ${address} accept`),
    'meta l4proto { tcp, udp } th sport 53 accept',
    'meta l4proto ipv6-icmp accept',
    'drop',
  ];
}

function awayMatches({ away }: Peer, end: 'saddr' | 'daddr'): readonly string[] {
  if (away === undefined) return [];
  const fieldOf = (address: string): string => `${address.includes(':') ? 'ip6' : 'ip'} ${end}`;
  return away.subnets.map((subnet) => {
    const field = fieldOf(subnet);
    const taken = away.taken.filter((address) => fieldOf(address) === field);
    return `${field} ${subnet}${taken.length === 0 ? '' : ` ${field} != { ${taken.join(', ')} }`}`;
  });
}

/** Rules of every kind for a reserved address (TEST-NET-1, RFC 5737). `duplicate` needs the tables of `cut`. */
export function trialRules(names: TableNames): { readonly cut: string; readonly duplicate: string } {
  const peers = [{ name: 'n1', address: '192.0.2.1' }];
  const whole = { delayMs: 0, jitterMs: 0, lossRate: 0, duplicateRate: 0, reorderRate: 0 };
  const text = (incoming: readonly Incoming[], outgoing?: readonly Outgoing[]): string =>
    `${linkRules(names, { incoming, outgoing, peers, peerPorts: [1] }).join('\n')}\n`;
  return {
    cut: setupRules(names, peers, { spared: [22] }) + text([{ from: 'n1', drop: 'reset', ...whole }]),
    duplicate: text([], [{ to: 'n1', ...whole, duplicateRate: 0.5 }]),
  };
}

export function removeRules({ links, duplicates, mark }: TableNames): string {
  // Adding a table first lets the deletion succeed even if it did not exist.
  return [`inet ${links}`, `ip ${duplicates}`, `inet ${mark}`]
    .flatMap((table) => [`add table ${table}\n`, `delete table ${table}\n`])
    .join('');
}

function rulesFrom(peer: string, drop: 'stall' | 'reset' | undefined, peerPorts: readonly number[]): readonly string[] {
  if (drop === undefined) return openRules(peer);
  const probes = `udp dport ${PROBE_PORT} drop`;
  const rest = `counter name "stalled_${peer}" drop`;
  // Connections from the peer are reset. On connections to the peer, its packets are dropped.
  if (drop === 'stall' || peerPorts.length === 0) return [probes, rest];
  const ports = `{ ${peerPorts.join(', ')} }`;
  // If both directions are cut, the resets that the peer's rule sends must still arrive.
  const resets = `tcp sport ${ports} tcp flags & rst == rst accept`;
  return [probes, resets, `tcp dport ${ports} counter name "reset_${peer}" reject with tcp reset`, rest];
}

function openRules(peer: string): readonly string[] {
  return [`udp dport ${PROBE_PORT} return`, `counter name "delivered_${peer}"`];
}

/** The named counters in nft's JSON listing: name -> packets and bytes. */
export function readCounters(json: string): ReadonlyMap<string, { readonly packets: number; readonly bytes: number }> {
  const { nftables = [] } = JSON.parse(json) as {
    readonly nftables?: readonly {
      readonly counter?: { readonly name: string; readonly packets: number; readonly bytes: number };
    }[];
  };
  return new Map(nftables.flatMap(({ counter }) => (counter === undefined ? [] : [[counter.name, counter] as const])));
}
