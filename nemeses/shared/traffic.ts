import { waitUntil, type FaultEnd, type LinkName, type LinkStats, type Run } from '../../src/index.js';

/** What happened on a link between two looks at its counters. */
export interface LinkChange extends LinkName {
  readonly deliveredBytes: number;
  readonly deliveredChunks: number;
  readonly stalledChunks: number;
  readonly resets: number;
  readonly delayedChunks: number;
  readonly disturbedChunks: number;
}

export type Snapshot = ReadonlyMap<string, LinkStats>;

/** The counters of all links now. */
export async function snapshot(run: Run): Promise<Snapshot> {
  return new Map((await run.cluster.net.stats()).map((stats) => [linkKey(stats), stats]));
}

/** What happened on some links since a snapshot. */
export function changes(links: readonly LinkName[], before: Snapshot, after: Snapshot): readonly LinkChange[] {
  return links.map(({ from, to }) => {
    const [old, now] = [before.get(linkKey({ from, to })), after.get(linkKey({ from, to }))];
    const grown = (counter: Exclude<keyof LinkChange, 'from' | 'to'>): number =>
      (now?.[counter] ?? 0) - (old?.[counter] ?? 0);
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
