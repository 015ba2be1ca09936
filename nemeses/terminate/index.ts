import type { Node, Run } from '../../src/internal.js';
import { downingNemesis } from '../shared/downing.js';

const mayEvict = ({ cluster }: Run): boolean => cluster.nodes.some((node) => node.evict !== undefined);
const mayForce = ({ cluster }: Run): boolean => cluster.nodes.some((node) => node.forceDelete !== undefined);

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
    evict: { description: 'With --kube, evicts one pod if its disruption budget allows that.', when: mayEvict },
    'evict-leader': {
      description: "With --kube, evicts the leader's pod.",
      when: mayEvict,
      minNodes: 2,
      atLeader: true,
    },
    force: {
      description: 'With --kube, deletes one pod by force, so that its successor may start while it still runs.',
      when: mayForce,
      onlyIfNamed: true,
    },
  },
  down: async (node, _run, _signal, kind) => {
    await stop(node, kind);
    const end = await node.lastEnd();
    if (end === undefined) return 'gone';
    return end.signal === null ? `ended with exit code ${end.code ?? '?'}` : `ended by ${end.signal}`;
  },
});

async function stop(node: Node, kind: string): Promise<void> {
  if (kind === 'force') await node.forceDelete?.();
  else if (kind.startsWith('evict')) await node.evict?.();
  else await node.signal('SIGTERM');
}
