import {
  FaultlineError,
  reportsTimeout,
  timeoutHint,
  type Capability,
  type ProvisionRequest,
  type Support,
} from '../../../src/internal.js';
import type { LinkState } from './link-state.js';
import type { PacketTrial } from '../helpers/agent-requests.js';

/** The mechanisms that inject link faults. */
export interface LinkMeans {
  /** Cuts. */
  readonly nft: Support;
  /** Delay, jitter, loss, reordering and bandwidth. */
  readonly packets: Support;
  readonly duplicate: Support;
  /** The resets that cut single messages. */
  readonly rawSockets: Support;
}

/** The capabilities that require holding or dropping individual packets. */
export const PACKET_CAPABILITIES: readonly Capability[] = ['link-delay', 'link-bandwidth', 'link-loss', 'link-reorder'];

/** Whether a run's links need rules at all. */
export function needsLinks(needs: readonly Capability[]): boolean {
  return needs.some((capability) => capability.includes('link'));
}

/** Whether routing rules stand in for nftables. */
export function cutsByRoutes({ nft }: LinkMeans): boolean {
  return nft.ok && nft.by === 'ip rule';
}

/** Throws FaultlineError `no-packet-faults` if these mechanisms lack a capability in `needs`. */
export function requireCapabilities(means: LinkMeans, needs: readonly Capability[]): void {
  for (const [capability, support] of linkCapabilities(means)) {
    if (support.ok || !needs.includes(capability)) continue;
    const hint = support.remedy === undefined ? {} : { hint: support.remedy };
    throw new FaultlineError('no-packet-faults', `the run needs ${capability}, but ${support.why}`, hint);
  }
}

/** Converts a probe result to the form that `doctor` reports. */
export function packetSupport(trial: PacketTrial): Support {
  if ('by' in trial) return { ok: true, by: trial.by };
  return {
    ok: false,
    why: trial.why,
    remedy: remedyOf(
      trial.why,
      "The engine's kernel needs nfnetlink_queue or sch_netem (Debian: linux-image-extra or modules-extra).",
    ),
  };
}

/** Does the same for the trial of raw sockets. `why` is undefined if they work. */
export function rawSocketSupport(why: string | undefined): Support {
  if (why === undefined) return { ok: true, by: 'raw sockets' };
  return { ok: false, why, remedy: reportsTimeout(why) ? timeoutHint() : 'Allow the capability NET_RAW.' };
}

/** Chooses the remedy for a failure. After a timeout or without privileges, a different kernel would not help. */
export function remedyOf(why: string, otherwise: string, right = 'NET_ADMIN'): string {
  if (reportsTimeout(why)) return timeoutHint();
  if (!/not permitted|permission denied|must be root|EPERM|EACCES/i.test(why)) return otherwise;
  return (
    `The engine does not grant ${right} to its containers. ` +
    'A rootless or nested engine, a proxy or an authorization plug-in can cause this. ' +
    'Allow the capability, or set DOCKER_HOST to an engine that runs as root.'
  );
}

/**
 * The mechanisms that a run's agents actually found. The history records these, rather than the result of the earlier
 * probe. Throws FaultlineError `no-packet-faults` if an agent lacks one that the run needs.
 */
export function meansFound(
  promised: LinkMeans,
  trials: ReadonlyMap<string, PacketTrial>,
  needs: readonly Capability[],
): LinkMeans {
  const found = [...trials].map(([node, trial]) => ({ node, support: packetSupport(trial) }));
  const failing = found.find(({ support }) => !support.ok);
  const needed = PACKET_CAPABILITIES.filter((capability) => needs.includes(capability));
  if (failing !== undefined && !failing.support.ok) {
    const { node, support } = failing;
    if (needed.length > 0) {
      throw new FaultlineError(
        'no-packet-faults',
        `${node}: the run needs ${needed.join(', ')}, which the node's agent cannot inject: ${support.why}`,
        { ...(support.remedy === undefined ? {} : { hint: support.remedy }) },
      );
    }
    return { ...promised, packets: support };
  }
  const by = [...new Set(found.flatMap(({ support }) => (support.ok ? [support.by] : [])))];
  return by.length === 0 ? promised : { ...promised, packets: { ok: true, by: by.join(' or ') } };
}

/** Names the mechanisms behind these link states, for the history. */
export function meansOf({ nft, packets, duplicate }: LinkMeans, states: readonly LinkState[]): string {
  const means = new Set<string>();
  const name = (support: Support): string => (support.ok ? support.by : 'nothing');
  for (const state of states) {
    if (state.drop !== undefined) means.add(name(state.hold && holdSupport(packets) === true ? packets : nft));
    if (
      state.delayMs > 0 ||
      state.jitterMs > 0 ||
      state.lossRate > 0 ||
      state.reorderRate > 0 ||
      state.bytesPerSecond !== Infinity
    )
      means.add(name(packets));
    if (state.messages !== undefined) means.add(name(packets));
    if (state.duplicateRate > 0) means.add(name(duplicate));
  }
  return [...means].join(' + ') || 'nothing';
}

/** True if the links have a feature. Otherwise the reason. */
type Feature = NonNullable<Extract<Support, { ok: true }>['holds']>;

/** Only netfilter queues can keep a packet for an unknown time. */
function holdSupport(packets: Support): Feature {
  if (packets.ok && packets.by === 'nfqueue') return true;
  const why = 'the links cannot hold packets without netfilter queues';
  if (packets.ok) return { why, remedy: 'Install iptables and python3, and load nfnetlink_queue and xt_NFQUEUE.' };
  return { why: `${why}: ${packets.why}`, ...(packets.remedy === undefined ? {} : { remedy: packets.remedy }) };
}

/** Single messages need a queue that holds or drops them, and a raw socket for the resets. */
export function messageSupport({ nft, packets, rawSockets }: LinkMeans): Feature {
  if (!nft.ok) return reasonOf(nft);
  const holds = holdSupport(packets);
  if (holds !== true) return holds;
  return rawSockets.ok ? true : reasonOf(rawSockets);
}

/** Only for nodes whose network namespaces belong to the run. Other nodes may have other clients. */
export function clientLinkCapability(means: LinkMeans): readonly [Capability, Support] {
  const support = messageSupport(means);
  return ['client-links', support === true ? means.packets : { ok: false, ...support }];
}

/** The needs of a request, with the links to clients if it wants them and these mechanisms can give them. */
export function withWantedLinks(
  { needs, wantsClientLinks }: ProvisionRequest,
  means: LinkMeans,
): readonly Capability[] {
  return wantsClientLinks === true && messageSupport(means) === true ? [...needs, 'client-links'] : needs;
}

function reasonOf({ ok: _, ...reason }: Extract<Support, { ok: false }>): Feature {
  return reason;
}

/** The link capabilities that these mechanisms provide. */
export function linkCapabilities(means: LinkMeans): readonly (readonly [Capability, Support])[] {
  const { nft, packets, duplicate } = means;
  return [
    ['links', nft.ok ? { ...nft, holds: holdSupport(packets) } : nft],
    ['link-delay', packets.ok ? { ...packets, hitsMessages: messageSupport(means) } : packets],
    ['link-bandwidth', packets],
    ['link-loss', packets],
    ['link-duplicate', duplicate],
    ['link-reorder', packets],
  ];
}
