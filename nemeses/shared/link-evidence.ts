import {
  messageOf,
  waitUntil,
  type FaultEnd,
  type LinkName,
  type LinkProbe,
  type LinkStats,
  type Run,
} from '../../src/index.js';

/** What happened on a link between two looks at its counters. */
export type LinkChange = LinkName & Pick<LinkStats, Counter>;
type Counter = 'deliveredBytes' | 'deliveredChunks' | 'stalledChunks' | 'resets' | 'delayedChunks' | 'disturbedChunks';

export type Snapshot = ReadonlyMap<string, LinkStats>;

/** The counters of all links now. */
export async function snapshot(run: Run): Promise<Snapshot> {
  return new Map((await run.cluster.net.stats()).map((stats) => [linkKey(stats), stats]));
}

/** What happened on some links since a snapshot. */
export function changes(links: readonly LinkName[], before: Snapshot, after: Snapshot): readonly LinkChange[] {
  return links.map(({ from, to }) => {
    const [old, now] = [before.get(linkKey({ from, to })), after.get(linkKey({ from, to }))];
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

/** So much longer than it was meant to a fault lasts, milliseconds, if nothing of the nodes has met it yet. */
const SILENCE_MS = 1500;

/** What a fault on links has done, as soon as `look` sees an effect: nodes may be silent for a moment. */
export async function onceMet(
  { clock }: Run,
  look: () => Promise<FaultEnd['effect']>,
  signal: AbortSignal,
): Promise<FaultEnd['effect']> {
  let effect = await look();
  const isSeen = async (): Promise<boolean> => effect.observed || (effect = await look()).observed;
  await waitUntil('an effect', isSeen, { clock, timeoutMs: SILENCE_MS, intervalMs: 50, signal }).catch(() => undefined);
  return effect;
}

export function linkKey(link: LinkName): string {
  return `${link.from}>${link.to}`;
}

/** How long links may take to carry what we send again after healing. */
const PASS_MS = 2500;

/** What came of a probe that was begun before; words if it failed. */
export type ProbeLater = () => Promise<readonly LinkProbe[] | string>;

/** Begins to probe links without waiting for the result. */
export function startProbe(run: Run, links: readonly LinkName[]): ProbeLater {
  const result = run.cluster.net.probe(links).catch((error: unknown) => messageOf(error));
  return () => result;
}

/** What is asked of a healed link. */
export interface Healthy {
  readonly what: string;
  readonly test: (probe: LinkProbe) => boolean;
}

const PASSES: Healthy = { what: 'carry what we send', test: ({ received }) => received > 0 };

/**
 * Probes links until each is healthy; those that another fault still cuts are let off. The evidence names those that
 * are not.
 */
export async function seenPassing(
  run: Run,
  links: readonly LinkName[],
  signal: AbortSignal,
  healthy: Healthy = PASSES,
): Promise<{ readonly observed: boolean; readonly evidence: string }> {
  let bad: readonly LinkProbe[] = [];
  let excused = 0;
  const look = async (): Promise<boolean> => {
    const cut = new Set((await run.cluster.net.stats()).filter((link) => link.cut).map(linkKey));
    const able = links.filter((link) => !cut.has(linkKey(link)));
    excused = links.length - able.length;
    bad = (await run.cluster.net.probe(able)).filter((probe) => !healthy.test(probe));
    return bad.length === 0;
  };
  try {
    await waitUntil('healthy links', look, { clock: run.clock, timeoutMs: PASS_MS, intervalMs: 50, signal });
  } catch (error) {
    if (bad.length === 0) return { observed: false, evidence: `probing the healed links failed: ${messageOf(error)}` };
  }
  const parts = [`${links.length - bad.length - excused} of ${links.length} links ${healthy.what} again`];
  if (excused > 0) parts.push(`${excused} are cut by another fault`);
  if (bad.length > 0) parts.push(`not: ${bad.map(probeWords).join(', ')}`);
  return { observed: bad.length === 0, evidence: parts.join('; ') };
}

function probeWords({ from, to, received, sent, meanMs }: LinkProbe): string {
  return `${from} -> ${to} (${received} of ${sent}${meanMs === null ? '' : `, ${meanMs} ms`})`;
}

/** The sum of a counter over links. */
export function sumOf(links: readonly LinkChange[], counter: Counter): number {
  return links.reduce((sum, link) => sum + link[counter], 0);
}
