import {
  messageOf,
  waitUntil,
  type FaultEnd,
  type LinkName,
  type LinkProbe,
  type LinkStats,
  type Run,
} from '../../src/internal.js';

/** The change in a link's counters between two snapshots. */
export type LinkChange = LinkName & Pick<LinkStats, Counter>;
type Counter = 'deliveredBytes' | 'deliveredChunks' | 'stalledChunks' | 'resets' | 'delayedChunks' | 'disturbedChunks';

export type Snapshot = ReadonlyMap<string, LinkStats>;

/** Returns the current counters of all links. */
export async function snapshot(run: Run): Promise<Snapshot> {
  return new Map((await run.cluster.net.stats()).map((stats) => [linkKey(stats), stats]));
}

/** Returns how the counters of the given links changed between two snapshots. */
export function changes(links: readonly LinkName[], before: Snapshot, after: Snapshot): readonly LinkChange[] {
  return links.map(({ from, to }) => {
    const old = before.get(linkKey({ from, to }));
    const now = after.get(linkKey({ from, to }));
    const grown = (counter: Counter): number => (now?.[counter] ?? 0) - (old?.[counter] ?? 0);
    return {
      from,
      to,
      deliveredBytes: grown('deliveredBytes'),
      deliveredChunks: grown('deliveredChunks'),
      stalledChunks: grown('stalledChunks'),
      resets: grown('resets'),
      delayedChunks: grown('delayedChunks'),
      disturbedChunks: grown('disturbedChunks'),
    };
  });
}

/** By default, a fault is extended by at most this long if no traffic has hit it yet. */
const SILENCE_MS = 1500;

/** Polls `look` until it observes an effect or time runs out, because the nodes may be briefly idle. */
export async function onceMet(
  { clock }: Run,
  look: () => Promise<FaultEnd['effect']>,
  signal: AbortSignal,
  timeoutMs = SILENCE_MS,
): Promise<FaultEnd['effect']> {
  let effect = await look();
  const isSeen = async (): Promise<boolean> => {
    if (!effect.observed) effect = await look();
    return effect.observed;
  };
  await waitUntil('an effect', isSeen, { clock, timeoutMs, intervalMs: 50, signal }).catch(() => undefined);
  return effect;
}

export function linkKey(link: LinkName): string {
  return `${link.from}>${link.to}`;
}

/** How long healed links may take to deliver probes again. */
const PASS_MS = 2500;

/** The result of probing links, or an error message. */
export type Probes = readonly LinkProbe[] | string;

/** A test for healed links. `what` describes it in the evidence. */
export interface Healthy {
  readonly what: string;
  readonly test: (probe: LinkProbe) => boolean;
}

const PASSES: Healthy = { what: 'deliver probes', test: ({ received }) => received > 0 };

/** Probes links until all are healthy, skipping those that another fault has cut. The evidence lists any that fail. */
export async function seenPassing(
  run: Run,
  links: readonly LinkName[],
  signal: AbortSignal,
  healthy: Healthy = PASSES,
): Promise<{ readonly observed: boolean; readonly evidence: string }> {
  let bad: readonly LinkProbe[] = [];
  let excused = 0;
  let unknown = 0;
  const look = async (): Promise<boolean> => {
    const cut = new Set((await run.cluster.net.stats()).filter((link) => link.cut).map(linkKey));
    const able = links.filter((link) => !cut.has(linkKey(link)));
    excused = links.length - able.length;
    const probes = await run.cluster.net.probe(able);
    unknown = able.length - probes.length;
    bad = probes.filter((probe) => !healthy.test(probe));
    return bad.length === 0;
  };
  try {
    await waitUntil('healthy links', look, { clock: run.clock, timeoutMs: PASS_MS, intervalMs: 50, signal });
  } catch (error) {
    if (bad.length === 0) return { observed: false, evidence: `probing the healed links failed: ${messageOf(error)}` };
  }
  const parts = [`${links.length - bad.length - excused - unknown} of ${links.length} links ${healthy.what} again`];
  if (excused > 0) parts.push(`${excused} are cut by another fault`);
  if (unknown > 0) parts.push(`${unknown} are not known, because a node is down or out of reach`);
  if (bad.length > 0) parts.push(`still failing: ${bad.map(probeWords).join(', ')}`);
  return { observed: bad.length === 0, evidence: parts.join('; ') };
}

function probeWords({ from, to, received, sent, meanMs }: LinkProbe): string {
  return `${from} -> ${to} (${received} of ${sent}${meanMs === null ? '' : `, ${meanMs} ms`})`;
}

/** The sum of a counter over links. */
export function sumOf(links: readonly LinkChange[], counter: Counter): number {
  return links.reduce((sum, link) => sum + link[counter], 0);
}
