import { FaultlineError } from '../../src/index.js';
import { downingNemesis } from '../shared/downing.js';
import { killForSure } from '../shared/node-fault.js';

/**
 * Simulates a power failure, in which nodes lose unsynced writes. After a plain SIGKILL, those writes would survive in
 * the page cache.
 */
export const powerNemesis = downingNemesis({
  name: 'power',
  description:
    'Simulates a power failure. Nodes are killed, lose their unsynced data, ' +
    'may be left with a torn write, and are then restarted.',
  verb: 'Cuts the power to',
  needs: ['kill', 'power-loss'],
  stateLabel: 'without power',
  past: 'unpowered',
  down: async (node, run) => {
    const { cluster, system } = run;
    if (cluster.powerCut !== undefined) return cluster.powerCut(node);
    if (system.powerLoss === undefined)
      throw new FaultlineError(
        'no-power-loss',
        `${system.name} cannot simulate a power failure because it does not define powerLoss`,
      );
    await killForSure(node);
    return system.powerLoss(node, run);
  },
});
