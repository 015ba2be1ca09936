import { downingNemesis } from '../shared/downing.js';

/** Kills nodes with SIGKILL and starts them again on the same data. */
export const killNemesis = downingNemesis({
  name: 'kill',
  description: 'Kills nodes (SIGKILL to all their processes) and starts them again on their data.',
  verb: 'Kills',
  needs: ['kill'],
  past: 'killed',
  down: async (node) => {
    await node.signal('SIGKILL');
    return 'gone';
  },
});
