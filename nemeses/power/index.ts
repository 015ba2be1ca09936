import { z } from 'zod';
import {
  defineNemesis,
  UPDATE_STEPS,
  type FaultKind,
  type Random,
  type Run,
  type UpdateStep,
} from '../../src/internal.js';
import { AT_POINT } from '../shared/downing.js';
import { ALIVE, targetKinds } from '../shared/node-fault.js';
import { PowerFault } from './power-fault.js';

const hasCaches = ({ cluster }: Run): boolean => cluster.nodes.some(({ disk }) => disk.cache !== undefined);

const KINDS: Readonly<Record<string, FaultKind>> = {
  // Only a cut of all nodes loses what was replicated but not synced. It also stops those without data, whose caches
  // could hide the loss.
  ...Object.fromEntries(
    Object.entries(targetKinds('Cuts the power to')).map(([name, kind]) => [
      name,
      name === 'all' ? { ...kind, favored: hasCaches } : { ...kind, hits: 'data' },
    ]),
  ),
  'mid-update': {
    description:
      'Cuts the power to one node right after it truncates, renames, removes, creates, writes or syncs a file, ' +
      'or just before a sync.',
    hits: 'data',
    lengthFactor: 0.5,
    when: hasCaches,
    favored: () => true,
  },
  'unsynced-rename': {
    description:
      'Cuts the power to all nodes, and also undoes the rename of a synced file if its folder was not synced.',
    count: (nodes) => nodes,
    lengthFactor: 0.5,
    when: hasCaches,
    onlyIfNamed: true,
  },
  'zero-tail': {
    description:
      'Cuts the power to one node, and leaves zeros in place of the unsynced data at the end of its files. ' +
      'If the system or the cluster simulates power failures itself, this needs `appendOnlyFiles`.',
    hits: 'data',
    lengthFactor: 0.5,
    when: (run) => hasCaches(run) || run.system.appendOnlyFiles !== undefined,
    onlyIfNamed: true,
  },
  'sector-tail': {
    description:
      'Cuts the power to one node, and ends the unsynced data of its files at any multiple of 512 bytes, ' +
      'even inside a page. ext4 and XFS do not leave such sizes.',
    hits: 'data',
    lengthFactor: 0.5,
    when: hasCaches,
    onlyIfNamed: true,
  },
};

/**
 * What a cut in the middle of an update waits for. A program that rewrites files in place is in the most danger, and
 * frequent steps would hide the rare ones if they were awaited together.
 */
const AWAITED = [['rename', 'remove'], ['rename'], ['remove'], ['create'], ['sync']] as const;
const ALWAYS_AWAITED = ['truncate', 'overwrite'] as const;

/** The share of the cuts that wait for a sync rather than for any write, among those that have time to wait. */
const SYNC_SHARE = 2 / 3;
/** A commit may have several syncs, and in a node that is often idle, the next one is usually the first of them. */
const MOST_SKIPPED_SYNCS = 3;

function drawCut(kind: string, random: Random, { cluster }: Run) {
  const isMidUpdate = kind === 'mid-update';
  const luck = random.int(2 ** 31);
  const steps = isMidUpdate ? [...ALWAYS_AWAITED, ...random.pick<readonly UpdateStep[]>(AWAITED)] : undefined;
  // Among several nodes, the other kinds must strike together, or at the moment that their round has chosen.
  const hasTime = isMidUpdate || (kind === 'one' && cluster.nodes.length === 1);
  const holdsSync = hasTime && random.float() < SYNC_SHARE;
  return { luck, ...(steps && { steps }), ...(holdsSync && { skippedSyncs: random.int(MOST_SKIPPED_SYNCS + 1) }) };
}

/**
 * Simulates a power failure, in which nodes lose unsynced writes. After a plain SIGKILL, those writes would survive in
 * the page cache.
 */
export const powerNemesis = defineNemesis({
  name: 'power',
  description:
    'Simulates a power failure. Nodes are killed, lose their unsynced data, ' +
    'may be left with a torn write, and are then restarted.',
  needs: ['kill', 'power-loss'],
  stateLabel: 'without power',
  kinds: KINDS,
  parameters: {
    schema: AT_POINT.extend({
      luck: z.int().optional(),
      steps: z.array(z.enum(UPDATE_STEPS)).readonly().optional(),
      skippedSyncs: z.int().optional(),
      abrupt: z.boolean().optional(),
    }),
    draw: (kind, random, run) => (hasCaches(run) ? drawCut(kind, random, run) : {}),
  },
  prepare: (start, run) => new PowerFault(run, { ...start, rule: { ...KINDS[start.kind], ...ALIVE } }),
});
