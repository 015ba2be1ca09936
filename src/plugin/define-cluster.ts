import { z } from 'zod';
import { isClusterGone } from '../control/cluster-gone.js';
import { CLUSTER_CAPABILITIES, type ClusterCapability } from '../control/capability.js';
import type { Cluster, Node, Takeover, UnexpectedExit } from '../control/cluster.js';
import { openClusters, openingListeners, type OpenCluster } from '../control/open-clusters.js';
import type { ClusterProvider, ProvisionRequest } from '../control/provider.js';
import type { Support } from '../control/host-report.js';
import type { Net } from '../control/links.js';
import { FaultlineError, messageOf } from '../errors.js';
import { checked } from './define.js';
import { METHOD } from './shapes.js';

const STAGES = ['stop', 'collect', 'release', 'remove', 'disconnect'] as const;

/**
 * The stages of teardown, in order: `stop` programs and faults, `collect` logs and data, `release` what kept the nodes
 * alive, `remove` what is left, `disconnect`.
 */
export type TeardownStage = (typeof STAGES)[number];

/** Lets a provider register cleanup steps and report failures of its cluster. */
export interface ClusterContext {
  /** The names that the nodes must have: `n1`, `n2` ... */
  readonly names: readonly string[];
  /**
   * Registers a step of teardown, which also runs if provisioning fails. The steps of a stage run concurrently, and a
   * failed step does not prevent any other.
   */
  readonly defer: (stage: TeardownStage, undo: () => PromiseLike<void> | void) => void;
  /** Reports that a program crashed. */
  readonly onUnexpectedExit: (exit: UnexpectedExit) => void;
  /** Reports that the cluster itself has broken, which ends the run and aborts `lost`. */
  readonly onLost: (error: Error) => void;
  readonly lost: AbortSignal;
}

/** The parts of a cluster that a provider builds for one run. */
export interface ClusterParts extends Pick<
  Cluster,
  | 'nodes'
  | 'jobs'
  | 'warnings'
  | 'isFresh'
  | 'copyCheck'
  | 'clientPlace'
  | 'clientLinks'
  | 'statements'
  | 'detours'
  | 'unwatched'
  | 'powerCut'
  | 'moment'
  | 'exchange'
> {
  /** May be left out if the run has no link faults. */
  readonly net?: Net;
  /** The capabilities of these nodes, in the form that `examine` reports. */
  readonly capabilities: ReadonlyMap<ClusterCapability, Support>;
  /** Builds the parts again for a run that takes the nodes over. They keep their context. See `Cluster.handOver`. */
  readonly handOver?: (run: Takeover) => Promise<ClusterParts>;
}

/** The argument of `defineCluster`. */
export interface ClusterDraft extends Omit<ClusterProvider, 'provision' | 'clean'> {
  /** Creates the nodes, without starting a program on them. */
  provision(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts>;
  /** May be left out if nothing survives a killed controller. */
  readonly clean?: ClusterProvider['clean'];
}

const methods = <T>(...names: readonly (keyof T)[]) => Object.fromEntries(names.map((name) => [name, METHOD]));

const PARTS = z.object({
  nodes: z.array(
    z.object({
      name: z.string(),
      index: z.int(),
      dataDir: z.string(),
      logDir: z.string(),
      disk: z.object({}),
      ...methods<Node>('endpoint', 'listen', 'peer', 'javascript', 'exec', 'upload', 'download', 'wipe'),
      ...methods<Node>('start', 'restart', 'signal', 'state', 'expectEnd', 'lastEnd', 'setClock', 'exhaustMemory'),
    }),
  ),
  net: z.object(methods<Net>('apply', 'clear', 'heal', 'stats', 'probe', 'faulty')).optional(),
  capabilities: z.map(z.enum(Object.keys(CLUSTER_CAPABILITIES)), z.object({ ok: z.boolean() })),
});

/** The links of a run without link faults: they are left alone, and nothing is known about them. */
const UNTOUCHED: Net = {
  apply: async () => ({ by: 'nothing', interval: [0, 0] }),
  clear: async () => undefined,
  heal: async () => undefined,
  stats: async () => [],
  probe: async () => [],
  faulty: () => false,
};

/**
 * Defines a cluster provider for `--cluster`; see docs/guide/extending.md. Throws FaultlineError `bad-plugin`
 * (usage) if the definition is incomplete. Provisioning throws the same error if it returns incomplete parts.
 */
export function defineCluster(draft: ClusterDraft): ClusterProvider {
  const provision = (request: ProvisionRequest): Promise<Cluster> => buildCluster(draft, request);
  const provider = checked('cluster', { clean: async () => [], ...draft, provision });
  if (typeof draft.provision !== 'function') throw badCluster(draft.name, 'provision must be a function');
  return provider;
}

async function buildCluster(draft: ClusterDraft, request: ProvisionRequest): Promise<Cluster> {
  const teardown = new Teardown(draft.name);
  const exits: UnexpectedExit[] = [];
  const lost = new AbortController();
  const names = Array.from({ length: request.nodeCount }, (_, i) => `n${i + 1}`);
  const context: ClusterContext = {
    names,
    defer: teardown.defer,
    onUnexpectedExit: (exit) => exits.push(exit),
    onLost: (error) => lost.abort(error),
    lost: lost.signal,
  };
  const open: OpenCluster = {
    provider: draft.name,
    runId: request.runId,
    lose: context.onLost,
    remove: () => teardown.run().finally(() => openClusters.delete(open)),
  };
  openClusters.add(open);
  for (const listener of openingListeners) listener();
  const assemble = async (build: () => Promise<ClusterParts>, { needs }: Takeover): Promise<Cluster> => {
    try {
      const parts = await build();
      checkParts(draft.name, parts, names, needs);
      const { capabilities, net = UNTOUCHED, handOver, ...rest } = parts;
      return {
        ...(parts.nodes.some(({ disk }) => disk.cache !== undefined) ? { powerCut } : {}),
        ...rest,
        ...(handOver && { handOver: (run) => assemble(() => handOver(run), run) }),
        provider: draft.name,
        net,
        lost: lost.signal,
        supports: (capability) => capabilities.get(capability)?.ok === true,
        unexpectedExits: () => [...exits],
        [Symbol.asyncDispose]: open.remove,
      };
    } catch (error) {
      const clean = draft.hosts === true ? `faultline clean --cluster ${draft.name}` : 'faultline clean';
      await open.remove().catch((failure: unknown) => {
        if (isClusterGone(failure)) throw failure;
        request.log(`not everything could be removed: ${messageOf(failure)} (run ${clean} to try again)`);
      });
      throw error;
    }
  };
  return assemble(() => draft.provision(request, context), request);
}

/** The plain power failure of a node with a cache, for the nemeses of plug-ins. */
async function powerCut(node: Node): Promise<string> {
  await node.signal('SIGKILL');
  const loss = await node.disk.cache?.cut({});
  if (loss === undefined) return 'only killed: it has no volume for its data';
  return `lost what was not synced (files: ${loss.fileCount}, names: ${loss.nameCount})`;
}

function checkParts(
  provider: string,
  parts: ClusterParts,
  names: readonly string[],
  needs: readonly ClusterCapability[],
): void {
  const [issue] = PARTS.safeParse(parts).error?.issues ?? [];
  if (issue !== undefined)
    throw badCluster(provider, `provision returned no valid ${issue.path.join('.') || 'parts'}: ${issue.message}`);
  if (parts.nodes.length !== names.length || parts.nodes.some(({ name, index }, i) => name !== names[i] || index !== i))
    throw badCluster(provider, `provision must return the nodes ${names.join(', ')}, indexed from 0`);
  const linkFault = needs.find((need) => need.startsWith('link') && parts.capabilities.get(need)?.ok === true);
  if (linkFault !== undefined && parts.net === undefined)
    throw badCluster(provider, `provision returned no net, which the capability ${linkFault} needs`);
}

function badCluster(provider: string, problem: string): FaultlineError {
  const hint = 'See docs/guide/extending.md.';
  return new FaultlineError('bad-plugin', `cluster "${provider}": ${problem}`, { kind: 'usage', hint });
}

class Teardown {
  readonly #stages = new Map<TeardownStage, (() => PromiseLike<void> | void)[]>(STAGES.map((stage) => [stage, []]));
  #done: Promise<void> | undefined;

  constructor(readonly provider: string) {}

  readonly defer: ClusterContext['defer'] = (stage, undo) => {
    const steps = this.#stages.get(stage);
    if (steps === undefined) throw badCluster(this.provider, `defer takes one of the stages ${STAGES.join(', ')}`);
    steps.push(undo);
  };

  /** Runs every step once, then throws the first failure, or the one that explains the others. Idempotent. */
  run(): Promise<void> {
    return (this.#done ??= this.#runStages());
  }

  async #runStages(): Promise<void> {
    const results: PromiseSettledResult<void>[] = [];
    for (const steps of this.#stages.values())
      results.push(...(await Promise.allSettled(steps.map(async (undo) => undo()))));
    const failures = results.filter((result) => result.status === 'rejected');
    const failure = failures.find(({ reason }) => isClusterGone(reason)) ?? failures[0];
    if (failure !== undefined) throw failure.reason;
  }
}
