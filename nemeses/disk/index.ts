import { z } from 'zod';
import { type Random, defineNemesis, majoritySize, minoritySize, type FaultKind, type Run } from '../../src/index.js';
import { DamageFault } from './damage-fault.js';
import { drawLuck, isDamage, luckSchema } from './damage.js';
import { StrainFault } from './strain-fault.js';

/** With this many nodes, destroying the data of one leaves a majority whole. */
const LEAVES_MAJORITY = 3;

const KINDS = {
  'bit-flip': {
    description:
      'Changes one bit of a file of a stopped node, and starts it: it should refuse, or it serves wrong data. ' +
      'Undone before it is to work again.',
    minNodes: LEAVES_MAJORITY,
  },
  truncate: {
    description: 'Cuts bytes off the end of a file of a stopped node, and starts it; undone like a bit flip.',
    minNodes: LEAVES_MAJORITY,
  },
  'lost-directory': {
    description:
      'Takes all files of a stopped node away, and starts it: it should not take itself for a new one. ' +
      'Undone like a bit flip.',
    minNodes: LEAVES_MAJORITY,
  },
  'torn-tail': {
    description: 'Leaves a torn write at the end of a log of a stopped node, and starts it: it must cope. Not undone.',
    when: ({ system }) => system.appendOnlyFiles !== undefined,
  },
  'full-disk': { description: 'Leaves no free space on the disk of a node.', needs: ['full-disk'] },
  'slow-fsync': { description: 'Makes every fsync of a node last 20 to 500 ms longer.', needs: ['slow-disk'] },
  'fsync-error': {
    description: 'Lets every fsync of a node fail with EIO: it should end rather than go on.',
    needs: ['slow-disk'],
  },
} satisfies Record<string, FaultKind>;

const schema = z.object({
  whom: z.enum(['one', 'minority', 'majority']).optional(),
  luck: z.array(luckSchema).readonly().optional(),
  delayMs: z.number().positive().optional(),
});

/** Milliseconds. */
const DELAYS_MS = [20, 500] as const;

/**
 * Damages, fills and slows down disks. What destroys durable data hits a minority at most, unless it was asked for
 * more, and is undone.
 */
export const diskNemesis = defineNemesis({
  name: 'disk',
  description:
    'Damages the files of nodes (a minority at most unless asked for more, undone afterwards), leaves torn writes, ' +
    'fills disks, slows down fsync and lets it fail.',
  needs: ['kill', 'disk-damage'],
  stateLabel: 'disk damaged',
  kinds: KINDS,
  parameters: { schema, draw },
  prepare: ({ kind, order, whom = 'one', luck = [], delayMs = DELAYS_MS[0] }, run) =>
    isDamage(kind)
      ? new DamageFault(run, { kind, order, count: Math.max(1, sizes(run)[whom]), luck })
      : new StrainFault(run, { kind, order, delayMs }),
});

/** What a kind does not use is left out. */
function draw(kind: string, random: Random, run: Run): object {
  if (kind === 'slow-fsync')
    return { delayMs: Math.round(DELAYS_MS[0] * (DELAYS_MS[1] / DELAYS_MS[0]) ** random.float()) };
  if (!isDamage(kind)) return {};
  const size = sizes(run);
  // A majority stays rare even where it is asked for: while it is down there is little to see.
  const most = run.damage === 'majority' && random.float() < 0.3 ? 'majority' : 'minority';
  const whom = size[most] > 1 && random.float() < 0.5 ? most : 'one';
  return { whom, luck: Array.from({ length: size[whom] }, () => drawLuck(kind, random)) };
}

function sizes(run: Run): { readonly one: number; readonly minority: number; readonly majority: number } {
  const n = run.cluster.nodes.length;
  return { one: 1, minority: minoritySize(n), majority: majoritySize(n) };
}
