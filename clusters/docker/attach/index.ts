import { BORROWED_NODES, defineCluster, instanceOf, realClock } from '../../../src/internal.js';
import { examineDocker } from '../examine.js';
import { findImage } from '../image/ensure.js';
import { ON_ENGINE } from '../index.js';
import { startMsOf } from '../inspect.js';
import { findProject, provisionAttached, refusedIn } from './provision.js';
import { risksOf, watcherWarnings } from './risks.js';

const NO_POWER = {
  ok: false,
  why: 'a power failure would destroy data in the volumes of an attached container',
  remedy: 'Test a private copy with --compose.',
} as const;

/** Injects faults into containers that already run, and restores them. See docs/guide/running-system.md. */
export const attachProvider = defineCluster({
  ...ON_ENGINE,
  name: 'attach',
  description: 'The running containers that --attach names. They are restored after the run.',
  isolatesRuns: false,
  ownership: () => BORROWED_NODES,
  provision: provisionAttached,
  layout: async (deployment) => {
    const { project, all } = await findProject(deployment);
    return {
      name: project.name,
      instances: project.targets.map(instanceOf),
      lines: [...project.lines, ...watcherWarnings(all)],
      details: project.details,
      atRisk: risksOf(project, realClock().wallMs()),
      startMs: Math.max(...project.targets.map(({ info }) => startMsOf(info))),
    };
  },
  examine: async (options) => {
    const found = options.deployment && (await findProject(options.deployment));
    // The nodes already have their memory and their programs.
    const { facts, capabilities } = await examineDocker({ ...options, nodeCount: 0, packages: [], power: NO_POWER });
    const refused = found === undefined ? [] : await refusedIn(found, await findImage(found.engine));
    return { provider: 'attach', facts, capabilities: new Map([...capabilities, ...refused]) };
  },
});
