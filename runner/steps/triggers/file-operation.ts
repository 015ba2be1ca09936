import type { Node } from '../../../src/control/cluster.js';
import { filePointSchema } from '../../../src/control/point-schemas.js';
import type { FilePoint } from '../../../src/history/crash-points.js';
import { MOST, type Timer } from '../stage.js';
import { defineTrigger } from './trigger.js';

/** A program is held this long at its point, so that an answer that does not wait for the disk gets out. */
export const HOLD_MS = 100;
const POLL_MS = 20;

/** The program of the fault's first target reaches a point in its file operations, and is held there for the fault. */
export const fileOperation = defineTrigger({
  fields: {
    /** Defaults to the next change of a file that holds data. */
    point: filePointSchema.exactOptional(),
  },
  words: ({ point }) => `its target changes ${point?.path ?? 'a file'}`,
  usualWait: 0.5,
  needs: {
    words: 'hold a file operation',
    isMet: ({ cluster }) => cluster.nodes.some(({ disk }) => disk.cache?.setTrap !== undefined),
  },
  isFleeting: true,
  async wait({ point, most = MOST }, { run, timer, targets, nemesis }) {
    const node = run.cluster.nodes.find(({ name }) => name === targets[0]);
    const cache = node?.disk.cache;
    if (node === undefined || cache?.setTrap === undefined) return { event: undefined };
    const hasSyncs = point !== undefined || nemesis?.needs.includes('power-loss') === true;
    await using trap = new AsyncDisposableStack();
    trap.defer(async () => await cache.setTrap?.());
    await cache.setTrap({ only: point && [point], except: [], hasSyncs, takesEmpty: point !== undefined });
    const endMs = timer.elapsedMs + most * timer.unitMs;
    const held = await heldPoint(node, timer, () => timer.elapsedMs >= endMs);
    if (held === undefined) return { event: undefined };
    await run.clock.sleep(HOLD_MS, timer.signal);
    return { event: { node: node.name, ...held }, with: { point: { phase: 'serving', ...held } }, hold: trap.move() };
  },
});

/**
 * Returns the point at which a trap holds the node's program, or undefined if the wait is over first. `onSeen` gets all
 * points that the program has passed so far, at every look.
 */
export async function heldPoint(
  { disk }: Node,
  timer: Timer,
  isOver: () => boolean,
  onSeen?: (points: readonly FilePoint[]) => void,
): Promise<FilePoint | undefined> {
  let held: FilePoint | undefined;
  const look = async (): Promise<boolean> => {
    const state = await disk.cache?.checkTrap?.();
    onSeen?.(state?.seen ?? []);
    held = state?.held;
    return held !== undefined || isOver();
  };
  await timer.until(look, Infinity, POLL_MS);
  return held;
}
