/**
 * The cluster `compose`. Its folders are the steps from a compose file to running nodes, and none imports a later one:
 *
 * 1. read/ has Docker Compose resolve the files into a `Project`, and pulls or builds its images.
 * 2. choose/ describes each service (facts.ts), has clusters/shared/choose/ pick the nodes, and decides what else must
 *    start (needs.ts). source.ts runs both steps.
 * 3. copy/ rewrites the project, so that the copy shares nothing writable with the original.
 * 4. start/ starts the copy, waits for its setup, and turns its containers into nodes. names/ filters their DNS.
 *
 * `layout` starts nothing: targets/resolve.ts plans a run from it. `provision` goes through all four steps.
 */
import { defineCluster, OWN_NODES, type ClusterProvider, type HostReport } from '../../../src/internal.js';
import { allOf } from '../../shared/async.js';
import { examineDocker } from '../examine.js';
import { ON_ENGINE } from '../index.js';
import { loadProject } from './choose/source.js';
import { draftOf, limitsOf } from './copy/draft.js';
import { describeBlanks } from './read/unset.js';
import { provisionCopy } from './start/provision.js';
import { MissingServices } from './start/start.js';

const provider = defineCluster({
  ...ON_ENGINE,
  name: 'compose',
  description: 'A private copy of a compose project, with empty volumes and internal networks (--compose).',
  isolatesRuns: true,
  ownership: () => OWN_NODES,
  layout: async (deployment, signal, onProgress) => {
    const source = await loadProject(deployment, signal, { isFresh: true, onProgress });
    const { name, instances, lines, details, guess, unstartedUsers, startMs = 0 } = source.layout;
    const caveat = describeBlanks(source.project.blanks, (service) => source.needs.has(service));
    const copy = draftOf(source);
    const [fixedNetwork] = Object.entries(copy.file.networks ?? {}).find(([, network]) => 'ipam' in network) ?? [];
    const allLines = [...lines, ...copy.notes, ...(caveat === undefined ? [] : [`warning: ${caveat}`])];
    return { name, instances, guess, startMs, caveat, fixedNetwork, details, unstartedUsers, lines: allLines };
  },
  examine: async (options): Promise<HostReport> => {
    const { deployment } = options;
    const examining = examineDocker({ ...options, packages: [] });
    const loading = deployment && loadProject(deployment, options.signal);
    // The probes must remove their containers even if the project cannot be read.
    await allOf<unknown>([examining, loading]);
    const report = { ...(await examining), provider: 'compose' };
    const source = await loading;
    if (source === undefined) return report;
    return {
      ...report,
      capabilities: new Map([...report.capabilities, ...limitsOf(draftOf(source).nodes, source.engine.facts)]),
    };
  },
  provision: provisionCopy,
});

/** For each project, the services that its nodes have asked for in earlier copies. */
const asked = new Map<string, readonly string[]>();

/** Runs a private copy of a compose project. See docs/guide/compose.md. */
export const composeProvider: ClusterProvider = {
  ...provider,
  async provision(request) {
    const { deployment = {} } = request;
    const key = String(deployment.compose);
    for (;;) {
      const alsoStart = [...(deployment.alsoStart ?? []), ...(asked.get(key) ?? [])];
      try {
        return await provider.provision({ ...request, deployment: { ...deployment, alsoStart } });
      } catch (error) {
        if (!(error instanceof MissingServices)) throw error;
        asked.set(key, [...(asked.get(key) ?? []), ...error.services]);
        request.log(`${error.message}, so the copy is started again. Name that in alsoStart to save the time.`);
        request.waiting?.(`a new copy, because ${error.message}`);
      }
    }
  },
};
