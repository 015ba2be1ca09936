import { downingNemesis } from '../shared/downing.js';

/** How long to wait for the kernel to kill a program that is out of memory. */
const KILL_MS = 6000;

/** Lowers the memory limit of nodes to their current usage, so that the kernel kills them when they allocate more. */
export const memoryNemesis = downingNemesis({
  name: 'memory',
  description:
    'Makes nodes run out of memory until the kernel kills them, then restarts them with their data and original limit.',
  verb: 'Exhausts the memory of',
  needs: ['out-of-memory'],
  stateLabel: 'out of memory',
  past: 'starved',
  down: async (node, run, signal) => {
    await node.exhaustMemory(run.clock.within(KILL_MS, signal));
    return 'killed by the kernel, out of memory';
  },
});
