import { z } from 'zod';
import {
  defineNemesis,
  FILE_ERROR_KIND,
  majoritySize,
  minoritySize,
  nodesInScope,
  STOPS,
  type FaultKind,
  type Random,
  type Run,
} from '../../src/internal.js';
import { AT_POINT } from '../shared/downing.js';
import { damageable, DamageFault } from './damage-fault.js';
import { drawLuck, isDamage } from './damage-kinds.js';
import { luckSchema } from './damage.js';
import { FileErrorFault } from './file-error-fault.js';
import { fileKindsOf } from './file-kinds.js';
import { StrainFault } from './strain-fault.js';

const ON_DATA = { hits: 'data' } as const;
/** With three nodes, destroying the data of one leaves a majority intact. */
const DESTRUCTIVE = { hits: 'replicas', minNodes: 3 } as const;

const KINDS = {
  'bit-flip': {
    description:
      'Flips one bit in a file of a stopped node, which should then refuse to start rather than serve wrong data. ' +
      'The bit is restored before the node must serve again.',
    ...DESTRUCTIVE,
  },
  truncate: {
    description: 'Truncates a file of a stopped node and restarts the node. The file is restored afterward.',
    ...DESTRUCTIVE,
  },
  'lost-directory': {
    description:
      'Removes all files of a stopped node and restarts it. The node should not act as if it were new. ' +
      'The files are restored afterward.',
    ...DESTRUCTIVE,
  },
  'torn-tail': {
    description: 'Appends a torn write to a log of a stopped node and restarts it. The node must recover by itself.',
    ...ON_DATA,
    when: ({ system }) => system.appendOnlyFiles !== undefined,
  },
  'full-disk': { description: 'Fills the disk of one node.', ...ON_DATA, needs: ['full-disk'] },
  'slow-fsync': { description: 'Delays every fsync on one node by 20 to 500 ms.', ...ON_DATA, needs: ['slow-disk'] },
  'fsync-error': {
    description: 'Makes every fsync on one node fail with EIO. The node should exit rather than continue.',
    ...ON_DATA,
    needs: ['slow-disk'],
    // A database takes seconds to recover from the first error, and that recovery should fail too.
    // With other nemeses, the outage would cost them their turns.
    lengthFactor: ({ cluster, timeMs, nemeses }) =>
      cluster.nodes[0]?.instance !== undefined && timeMs >= 60_000 && nemeses.length === 1 ? 4 : 1,
  },
  [FILE_ERROR_KIND]: {
    description:
      'Makes one file operation of one node fail once, with ENOSPC or EIO. The node may refuse work or exit. ' +
      'It is then restarted, and must have all that it has acknowledged.',
    ...ON_DATA,
    lengthFactor: 0.5,
    when: ({ cluster }) => cluster.nodes.some(({ disk }) => disk.cache?.failHeld !== undefined),
  },
  'misdirected-write': {
    description:
      'Copies one chunk of a file over another, with its checksums, and restarts the node. ' +
      'The node should repair the chunk or exit rather than serve wrong data.',
    ...DESTRUCTIVE,
    onlyIfNamed: true,
  },
  'lost-write': {
    description:
      'Reverts a chunk of a file, including its checksums, to what it held a second earlier, and restarts the ' +
      'node. The node should repair the chunk or exit rather than serve old data.',
    ...DESTRUCTIVE,
    onlyIfNamed: true,
  },
} satisfies Record<string, FaultKind>;

const schema = AT_POINT.extend({
  whom: z.enum(['one', 'minority', 'majority']).optional(),
  luck: z.array(luckSchema).readonly().optional(),
  /** The kind of file to damage at each target, whether or not it is its turn. */
  inFiles: z.array(z.string()).readonly().optional(),
  delayMs: z.number().positive().optional(),
  hangs: z.boolean().optional(),
  evicts: z.boolean().optional(),
  stopsBy: z.enum(STOPS).optional(),
});

const RUNNING = { states: ['running'], unreserved: true } as const;
const DELAYS_MS = [20, 500] as const;

/** Damages, fills and slows down disks. Damage to durable data is undone, and by default hits at most a minority. */
export const diskNemesis = defineNemesis({
  name: 'disk',
  description:
    'Damages files, leaves torn writes, fills disks, makes fsync slow, and makes file operations fail. ' +
    'Damaged files are restored afterward. By default, at most a minority of the nodes is damaged.',
  needs: ['kill', 'disk-damage'],
  stateLabel: 'disk damaged',
  kinds: KINDS,
  parameters: { schema, draw },
  owesFaults: (run) => fileKindsOf(run).isAnyOwed,
  prepare: (start, run) => {
    const { kind, order, whom = 'one', luck = [], inFiles = [], delayMs = DELAYS_MS[0], hangs = false } = start;
    if (kind === FILE_ERROR_KIND) return new FileErrorFault(run, { ...start, rule: RUNNING });
    if (!isDamage(kind)) return new StrainFault(run, { kind, order, delayMs, hangs });
    const aim = { kind, order, count: Math.max(1, sizes(run)[whom]), luck, inFiles };
    return new DamageFault(run, { ...aim, order: damageable(run, aim) });
  },
});

/** Draws only the parameters that the kind uses. */
function draw(kind: string, random: Random, run: Run): object {
  if (kind === 'slow-fsync')
    return { delayMs: Math.round(DELAYS_MS[0] * (DELAYS_MS[1] / DELAYS_MS[0]) ** random.float()) };
  if (kind === FILE_ERROR_KIND) return { stopsBy: random.pick(STOPS) };
  if (!isDamage(kind)) return {};
  const size = sizes(run);
  // Target a majority only occasionally, because there is little to observe while it is down.
  const most = run.damage === 'majority' && random.float() < 0.3 ? 'majority' : 'minority';
  const whom = size[most] > 1 && random.float() < 0.5 ? most : 'one';
  return { whom, luck: Array.from({ length: size[whom] }, () => drawLuck(kind, random)) };
}

function sizes(run: Run): { readonly one: number; readonly minority: number; readonly majority: number } {
  const n = nodesInScope(run).length;
  return { one: 1, minority: minoritySize(n), majority: majoritySize(n) };
}
