import {
  FaultlineError,
  type ClusterCapability,
  type Deployment,
  type HostFact,
  type HostReport,
  type Pull,
  type Support,
} from '../../src/internal.js';
import { connectEngine, type Engine, type EngineFacts } from './engine/connect.js';
import { ensureImage, findImage } from './image/ensure.js';
import { clockSupportOn } from '../shared/clocks/faketime.js';
import { clientLinkCapability, linkCapabilities, type LinkMeans } from '../shared/links/means.js';
import { POWER_LAYER, probePower } from './power/probe.js';
import { probeKernel, type KernelProbe } from './probe-kernel.js';

/** The minimum memory for a node and its holder, and a reserve for the engine. */
const BYTES_PER_NODE = 160 * 2 ** 20;
const RESERVE_BYTES = 256 * 2 ** 20;

/** An engine's report, with the mechanisms it would use for link faults. */
export interface EngineReport extends HostReport {
  readonly means: LinkMeans;
}

/**
 * Reports the capabilities of the engine. Probing the kernel needs the node image, which is built if `prepare` is set.
 */
export async function examineDocker(options: {
  readonly nodeCount: number;
  readonly packages?: readonly string[];
  readonly pull?: Pull;
  readonly deployment?: Deployment;
  readonly prepare?: (progress: string) => void;
  readonly signal: AbortSignal;
  /** Saves the trial of the power layer if that is ruled out anyway. */
  readonly power?: Support | undefined;
  readonly keepsPower?: boolean;
}): Promise<HostReport> {
  const engine = await connectEngine(process.env);
  requireMemory(engine, options.nodeCount);
  const examine = async (image: string): Promise<HostReport> => {
    const trial = Promise.resolve(
      options.power ?? (options.keepsPower === true ? POWER_LAYER : probePower(engine, image)),
    );
    // The trial must remove its containers even if the other probes fail.
    const report = await reportOf(engine, image, options.signal).finally(() => trial);
    return { ...report, capabilities: new Map([...report.capabilities, ['power-loss', await trial]]) };
  };
  if (options.prepare !== undefined) {
    const { tag } = await ensureImage({
      engine,
      mode: 'auto',
      pull: options.pull ?? options.deployment?.pull,
      packages: options.packages ?? [],
      log: options.prepare,
      signal: options.signal,
    });
    return examine(tag);
  }
  const tag = await findImage(engine);
  return tag === undefined ? withoutImage(engine) : examine(tag);
}

/** Throws FaultlineError `engine-memory` if the engine has too little memory for `nodeCount` nodes. */
export function requireMemory({ facts, describe }: Engine, nodeCount: number): void {
  const needed = RESERVE_BYTES + nodeCount * BYTES_PER_NODE;
  if (facts.memoryBytes >= needed) return;
  const fitting = Math.max(0, Math.floor((facts.memoryBytes - RESERVE_BYTES) / BYTES_PER_NODE));
  const mib = (bytes: number): number => Math.round(bytes / 2 ** 20);
  throw new FaultlineError(
    'engine-memory',
    `the engine at ${describe} has ${mib(facts.memoryBytes)} MiB of memory; ` +
      `${nodeCount} nodes need about ${mib(needed)} MiB`,
    {
      kind: 'usage',
      hint:
        `Use fewer --nodes (${fitting} fit), ` +
        'or give the engine more memory (in Docker Desktop: Settings, Resources).',
    },
  );
}

/** By engine and image. */
const kernels = new Map<string, Promise<KernelProbe>>();

/** Probes the kernel once for all runs of a command. A probe that could not be carried out is tried again. */
function kernelOf({ docker, describe }: Engine, image: string, signal: AbortSignal): Promise<KernelProbe> {
  const key = `${describe} ${image}`;
  const kernel = kernels.get(key) ?? probeKernel(docker, image, signal);
  kernels.set(key, kernel);
  kernel.catch(() => kernels.delete(key));
  return kernel;
}

/** Reports which faults the engine's kernel lets a holder inject. */
export async function reportOf(engine: Engine, image: string, signal: AbortSignal): Promise<EngineReport> {
  const kernel = await kernelOf(engine, image, signal);
  return {
    provider: 'docker',
    facts: [...engineFacts(engine), { what: 'node image', ok: true, detail: image }],
    capabilities: capabilitiesOf(kernel, engine.facts),
    means: kernel,
  };
}

/** The report of an engine whose kernel cannot be probed yet. */
export function withoutImage(engine: Engine): HostReport {
  const unknown: Support = {
    ok: false,
    why: 'not checked because the node image is not built',
    remedy: 'faultline image build',
    isUnchecked: true,
  };
  const tried: readonly ClusterCapability[] = [
    'links',
    'link-delay',
    'link-bandwidth',
    'link-loss',
    'link-duplicate',
    'link-reorder',
    'client-links',
    'clock',
    'slow-disk',
    'power-loss',
  ];
  return {
    provider: 'docker',
    facts: [
      ...engineFacts(engine),
      {
        what: 'node image',
        ok: false,
        detail: 'not built',
        remedy:
          'Run faultline image build, or faultline image build --offline if no registry is reachable. ' +
          'faultline test also builds the image.',
      },
    ],
    capabilities: new Map([
      ...ALWAYS,
      ...tried.map((capability) => [capability, unknown] as const),
      ...lacking(engine.facts),
    ]),
  };
}

function engineFacts({ describe, facts }: Engine): readonly HostFact[] {
  const gib = (bytes: number): string => (bytes / 2 ** 30).toFixed(1);
  return [
    { what: 'engine', ok: true, detail: `${describe}, version ${facts.version}, API ${facts.apiVersion}` },
    {
      what: 'machine',
      ok: true,
      detail: `${facts.system}, kernel ${facts.kernel}, ${facts.architecture}, cgroup v${facts.cgroupVersion}`,
    },
    { what: 'memory', ok: true, detail: `${gib(facts.memoryBytes)} GiB, ${facts.cpus} processors` },
  ];
}

/** The capabilities that need no probe. */
const ALWAYS: readonly (readonly [ClusterCapability, Support])[] = [
  ['addresses', { ok: true, by: 'a container for each node' }],
  ['kill', { ok: true, by: 'the engine (SIGKILL)' }],
  ['terminate', { ok: true, by: 'the engine (SIGTERM)' }],
  ['pause', { ok: true, by: 'the engine (cgroup freezer)' }],
  ['out-of-memory', { ok: true, by: "the container's memory limit" }],
  ['disk-damage', { ok: true, by: 'the agent in the holder, on the data volume' }],
  ['full-disk', { ok: true, by: 'a ballast file on the small data volume' }],
];

export function capabilitiesOf(kernel: KernelProbe, facts: EngineFacts): ReadonlyMap<ClusterCapability, Support> {
  return new Map<ClusterCapability, Support>([
    ...linkCapabilities(kernel),
    clientLinkCapability(kernel),
    ...ALWAYS,
    ['clock', clockSupportOn(facts.architecture, kernel.faketime)],
    ['slow-disk', kernel.strace],
    ...lacking(facts),
  ]);
}

const NO_CGROUPS: Support = {
  ok: false,
  why: 'the engine has no cgroups, so it can neither freeze a container nor limit its memory',
  remedy: 'A rootless engine needs cgroup v2 and systemd.',
};

function lacking({ hasCgroups, limitsMemory }: EngineFacts): readonly (readonly [ClusterCapability, Support])[] {
  // A program is frozen while its clocks are replaced.
  if (!hasCgroups) return (['pause', 'clock', 'out-of-memory'] as const).map((each) => [each, NO_CGROUPS]);
  const remedy = "Enable the memory cgroup on the engine's host.";
  return limitsMemory ? [] : [['out-of-memory', { ok: false, why: 'the engine cannot limit memory', remedy }]];
}

/** The support for clock faults in a project's containers, which have no libfaketime. */
export function projectClocks({ architecture, hasCgroups }: Pick<EngineFacts, 'architecture' | 'hasCgroups'>): Support {
  if (!hasCgroups) return NO_CGROUPS;
  return architecture === 'amd64'
    ? { ok: true, by: 'the vDSO of each process' }
    : { ok: false, why: `the clocks of a project can be set only on amd64, and the engine runs on ${architecture}` };
}
