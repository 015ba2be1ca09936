import { downingNemesis } from '../shared/downing.js';

/** Kills nodes with SIGKILL and restarts them with their data. */
export const killNemesis = downingNemesis({
  name: 'kill',
  description: 'Kills nodes (SIGKILL to all their processes) and restarts them with their data.',
  verb: 'Kills',
  needs: ['kill'],
  past: 'killed',
  down: async (node) => {
    await node.signal('SIGKILL');
    return 'gone';
  },
});
