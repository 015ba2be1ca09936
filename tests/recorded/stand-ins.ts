/** Replaces everything that a command would ask of this machine, and registers the user's adapters. */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { onTestFinished, vi } from 'vitest';
import { clusters, databases, systems } from '../../runner/registry/built-ins.js';
import { openPrivateFolder } from '../../runner/store/private-folder.js';
import { FaultlineError } from '../../src/errors.js';
import type { Cluster, ClusterProvider, Endpoint, ProvisionRequest, System } from '../../src/internal.js';
import { ADAPTERS } from './adapters.js';
import { layoutOf, reportOn } from './hosts.js';
import { DATABASE_FACTS, type Project } from './projects.js';

/** Starts the message with which a run ends when it asks for its nodes. */
const STOP = 'the run asks for';

/**
 * Until the test ends, deployments find this project, and no stored run gets real nodes. The
 * providers keep their identity, and a copy of one reports under its own name.
 */
export async function useStandIns(project: Project, results: string): Promise<void> {
  onTestFinished(() => void vi.restoreAllMocks());
  onTestFinished(() => void vi.unstubAllEnvs());
  // A run lists the files of its compose project, for which it would ask the engine.
  vi.stubEnv('DOCKER_HOST', `unix://${results}/no-engine`);
  vi.stubEnv('FAULTLINE_TIMEOUT_FACTOR', undefined);
  const endpoint = await silentServer();
  for (const provider of Object.values(clusters)) {
    if (provider.virtual !== undefined) continue;
    fixAnswers(provider, project);
    vi.spyOn(provider, 'provision').mockImplementation(async function (this: ClusterProvider, request) {
      if (openPrivateFolder(request.runDir) !== undefined) throw stop(describeRequest(request));
      return clusterAt(endpoint, this.name, layoutOf(request.deployment ?? {}, project));
    });
  }
  for (const [name, database] of Object.entries(databases)) {
    vi.spyOn(database, 'recognizes').mockResolvedValue(name === project);
    vi.spyOn(database, 'inspect').mockResolvedValue(DATABASE_FACTS[name] ?? { summary: name, settings: {} });
  }
  for (const adapter of ADAPTERS) register(adapter);
}

function fixAnswers(provider: ClusterProvider, project: Project): void {
  const { name, namespaces } = provider;
  const complete = provider as Required<ClusterProvider>;
  vi.spyOn(provider, 'examine').mockImplementation(async function (this: ClusterProvider, options) {
    return { provider: this.name, ...reportOn(name, options, project) };
  });
  if ('layout' in provider)
    vi.spyOn(complete, 'layout').mockImplementation(async (deployment) => layoutOf(deployment, project));
  if ('leftovers' in provider) vi.spyOn(complete, 'leftovers').mockResolvedValue([]);
  if (namespaces === undefined) return;
  vi.spyOn(namespaces, 'support').mockReturnValue({ ok: true, by: 'this host' });
  vi.spyOn(namespaces, 'enclose').mockImplementation(() => {
    throw stop('a network of its own');
  });
}

function stop(what: string): FaultlineError {
  return new FaultlineError('recorded', `${STOP} ${what}`, { kind: 'usage' });
}

function describeRequest({ nodeCount, needs, tapsStatements }: ProvisionRequest): string {
  const wishes = [...needs, ...(tapsStatements === true ? ['statements'] : [])];
  return `${nodeCount} nodes, with ${wishes.join(', ') || 'nothing else'}`;
}

/** Before faultline tries its handshakes at a node, the node must accept a connection. */
async function silentServer(): Promise<Endpoint> {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

/** As much of a cluster as it takes to recognize its database. */
function clusterAt(endpoint: Endpoint, provider: string, { instances }: ReturnType<typeof layoutOf>): Cluster {
  const nodes = instances.map((instance, index) => ({
    name: `n${index + 1}`,
    index,
    instance: { ...instance, env: {}, argv: [], hosts: () => [], isHealthy: async () => true },
    endpoint: () => endpoint,
    state: async () => 'running',
  }));
  const lost = new AbortController().signal;
  const remove = async (): Promise<void> => undefined;
  return { provider, nodes, lost, unexpectedExits: () => [], [Symbol.asyncDispose]: remove } as unknown as Cluster;
}

/** `--plugin` would leave an adapter in the process, and put its file into all later plans. */
function register(adapter: System): void {
  const table = systems as Record<string, System>;
  table[adapter.name] = adapter;
  onTestFinished(() => void delete table[adapter.name]);
}
