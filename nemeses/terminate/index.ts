import { downingNemesis } from '../shared/downing.js';

/**
 * Stops nodes gracefully with SIGTERM or the system's stop signal, so they can notify peers, hand over and close files.
 */
export const terminateNemesis = downingNemesis({
  name: 'terminate',
  description:
    "Stops nodes gracefully (SIGTERM or the system's own stop signal, " +
    'then SIGKILL if they ignore it) and restarts them with their data.',
  verb: 'Gracefully stops',
  needs: ['terminate'],
  stateLabel: 'shut down',
  past: 'ended',
  down: async (node) => {
    await node.signal('SIGTERM');
    const end = await node.lastEnd();
    if (end === undefined) return 'gone';
    return end.signal === null ? `ended with exit code ${end.code ?? '?'}` : `ended by ${end.signal}`;
  },
});
