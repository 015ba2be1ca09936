import { downingNemesis } from '../shared/downing.js';

const POD_REMOVALS: Readonly<Record<string, 'evict' | 'force'>> = {
  evict: 'evict',
  'evict-leader': 'evict',
  force: 'force',
};

/**
 * Stops nodes gracefully with SIGTERM or the system's stop signal, so they can notify peers, hand over and close files.
 * In Kubernetes, that means deleting their pods.
 */
export const terminateNemesis = downingNemesis({
  name: 'terminate',
  description:
    "Stops nodes gracefully (SIGTERM or the system's own stop signal, " +
    'then SIGKILL if they ignore it) and restarts them with their data. With --kube, it deletes their pods.',
  verb: 'Gracefully stops',
  needs: ['terminate'],
  stateLabel: 'shut down',
  past: 'ended',
  moreKinds: {
    evict: { description: 'Evicts one pod, if its disruption budget allows that.', needs: ['evict'] },
    'evict-leader': { description: "Evicts the leader's pod.", needs: ['evict'], minNodes: 2, atLeader: true },
    force: {
      description: 'Deletes one pod by force, so that its successor may start while it still runs.',
      needs: ['force-delete'],
      onlyIfNamed: true,
    },
  },
  down: async (node, _run, _signal, kind) => {
    const how = POD_REMOVALS[kind];
    await (how === undefined ? node.signal('SIGTERM') : node.removePod?.(how));
    const end = await node.lastEnd();
    if (end === undefined) return 'gone';
    return end.signal === null ? `ended with exit code ${end.code ?? '?'}` : `ended by ${end.signal}`;
  },
});
