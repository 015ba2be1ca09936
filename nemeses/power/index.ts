import { z } from 'zod';
import { defineNemesis, UPDATE_STEPS, type FaultKind, type Run, type UpdateStep } from '../../src/index.js';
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
      'Cuts the power to one node right after it truncates, renames, removes, creates, writes or syncs a file.',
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
};

/**
 * What a cut in the middle of an update waits for. A program that rewrites files in place is in the most danger, and
 * frequent steps would hide the rare ones if they were awaited together.
 */
const AWAITED = [['rename', 'remove'], ['rename'], ['remove'], ['create'], ['sync']] as const;
const ALWAYS_AWAITED = ['truncate', 'overwrite'] as const;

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
    schema: z.object({
      luck: z.int().optional(),
      steps: z.array(z.enum(UPDATE_STEPS)).readonly().optional(),
      abrupt: z.boolean().optional(),
    }),
    draw: (kind, random, run) =>
      hasCaches(run)
        ? {
            luck: random.int(2 ** 31),
            ...(kind === 'mid-update'
              ? { steps: [...ALWAYS_AWAITED, ...random.pick<readonly UpdateStep[]>(AWAITED)] }
              : {}),
          }
        : {},
  },
  prepare: (start, run) => new PowerFault(run, { ...start, rule: { ...KINDS[start.kind], ...ALIVE } }),
});
