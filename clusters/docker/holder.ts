import type Docker from 'dockerode';
import { FaultlineError, messageOf, type WriteCache } from '../../src/internal.js';
import { AGENT_REQUESTS, type AgentClient } from '../shared/helpers/agent-requests.js';
import { connectHelper } from '../shared/helpers/helper-client.js';
import type { AgentTap } from '../shared/tap/agent-tap.js';
import { ignoringGone, reasonOf, removeContainer, statusOf, withDeadline } from './deadline.js';
import { labelsOf } from './labels.js';
import type { RunNetwork } from './network/network.js';
import type { PublishedPorts } from './network/ports.js';
import { inMemory, makeVolume, mountLayer, type MountedLayer } from './power/mount.js';
import { ATTACHED, startAttached } from './program/exec.js';

/** Where the data volume is mounted, in the holder and in the program's container. */
export const VOLUME_DIR = '/faultline';
/** The program's data folder in that volume. */
export const DATA_DIR = `${VOLUME_DIR}/data`;

/** The timeout for asking the engine why a holder is gone. It is short so that the run ends promptly. */
const LOSS_MS = 3000;

export interface HolderRequest {
  readonly docker: Docker;
  readonly runId: string;
  readonly name: string;
  readonly index: number;
  readonly image: string;
  readonly network: RunNetwork;
  /** Names of all nodes, in order. */
  readonly nodes: readonly string[];
  readonly publish: PublishedPorts;
  /** Whether the run uses link faults or the links to clients. Only then does the agent get NET_ADMIN. */
  readonly links: boolean;
  /** Whether the power layer covers the data folder. */
  readonly power?: boolean;
  readonly volumeBytes: number;
  readonly log: (message: string) => void;
  /** Called with FaultlineError `holder-gone` if the holder or its agent exits before the run ends. */
  readonly onLost: (error: Error) => void;
}

/**
 * The container that owns a node's network namespace and data volume for the whole run. It runs the agent that injects
 * faults, and is the node's only container that may have NET_ADMIN. If it exits early, the run is void.
 */
export class Holder implements AsyncDisposable {
  readonly agent: AgentClient;
  readonly mounts: readonly Docker.MountSettings[];
  readonly #container: Docker.Container;
  readonly #volume: Docker.Volume;
  readonly #layer: MountedLayer | undefined;

  private constructor(container: Docker.Container, volume: Docker.Volume, agent: AgentClient, layer?: MountedLayer) {
    this.#layer = layer;
    this.#container = container;
    this.#volume = volume;
    this.agent = agent;
    this.mounts = mountsOf(volume.name);
  }

  get id(): string {
    return this.#container.id;
  }

  get cache(): WriteCache | undefined {
    return this.#layer?.cache;
  }

  /**
   * Creates the volume and the container, attaches to the agent and starts it. Throws FaultlineError `port-in-use`,
   * `power-layer` or `holder-start`.
   */
  static async start(request: HolderRequest): Promise<Holder> {
    const { docker, runId, name } = request;
    // It is small enough to fill. The node's containers share it as long as any is running.
    const volume = docker.getVolume(await makeVolume(request, '', inMemory(request.volumeBytes, '1777')));
    let layer: MountedLayer | undefined;
    let container: Docker.Container | undefined;
    try {
      // A container sees only the mounts that were there when it started.
      if (request.power === true) layer = await mountLayer(request, { carrier: volume.name, store: volume.name });
      container = await withDeadline(
        `${name}: creating the holder`,
        docker.createContainer(optionsOf(request, volume.name)),
      );
      const agent = await connectAgent(container, request);
      return new Holder(container, volume, agent, layer);
    } catch (cause) {
      // The final sweep retries anything that cannot be removed now.
      if (container !== undefined) await removeContainer(container).catch(() => undefined);
      await Promise.allSettled([layer?.[Symbol.asyncDispose]()]);
      await ignoringGone(withDeadline('removing the volume', volume.remove({ force: true }))).catch(() => undefined);
      throw startFailure(runId, name, cause);
    }
  }

  /** The holder's MAC address on the run's network, and its published ports on the engine's host. */
  async facts(network: RunNetwork): Promise<{ readonly mac: string; readonly published: ReadonlyMap<number, number> }> {
    const { NetworkSettings } = await withDeadline('inspecting the holder', this.#container.inspect());
    const published = Object.entries(NetworkSettings.Ports ?? {}).flatMap(([key, bindings]) => {
      const port = Number(bindings?.[0]?.HostPort);
      return Number.isInteger(port) ? [[Number.parseInt(key, 10), port] as const] : [];
    });
    return { mac: NetworkSettings.Networks[network.name]?.MacAddress ?? '', published: new Map(published) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.agent[Symbol.asyncDispose]();
    await removeContainer(this.#container, 'the holder');
    await this.#layer?.[Symbol.asyncDispose]();
    await ignoringGone(withDeadline('removing the volume', this.#volume.remove({ force: true })));
  }
}

/** Starts a holder and connects to its agent. `tap` gets the agent's events about statements. */
export async function connectAgent(
  container: Docker.Container,
  { docker, name, log, onLost }: Pick<HolderRequest, 'docker' | 'name' | 'log' | 'onLost'>,
  tap?: AgentTap,
): Promise<AgentClient> {
  const ends = await startAttached(docker, container, `${name}: the holder`, (said) =>
    log(`agent of ${name}: ${said}`),
  );
  const agent: AgentClient = connectHelper(AGENT_REQUESTS, {
    ...ends,
    name,
    onEvent: (event) => {
      if (event['event'] === 'tap') tap?.hear(agent, event);
      else log(`agent of ${name}: ${JSON.stringify(event)}`);
    },
    onGone: (cause) => void lossOf(container, name, cause).then(onLost),
  });
  return agent;
}

/** The Linux capabilities of a holder. Only with `links` may it change the node's network. */
export function holderCapabilities(links: boolean): string[] {
  return [...(links ? ['NET_ADMIN', 'NET_RAW'] : []), 'DAC_OVERRIDE', 'CHOWN', 'FOWNER', 'FSETID'];
}

function mountsOf(volume: string): readonly Docker.MountSettings[] {
  return [{ Type: 'volume', Source: volume, Target: VOLUME_DIR }];
}

function optionsOf(
  { runId, name, index, image, network, nodes, publish, links }: HolderRequest,
  volume: string,
): Docker.ContainerCreateOptions {
  const exposed = [...publish.ports.keys()].map((port) => `${port}/tcp`);
  return {
    name: `faultline-${runId}-${name}-net`,
    Hostname: name,
    Image: image,
    Entrypoint: [],
    Cmd: ['node', '/opt/faultline/link-agent.js', JSON.stringify({ runId, self: name })],
    Labels: labelsOf(runId, 'holder', name),
    // The agent's standard input is our lease: the engine closes it when our connection is gone.
    ...ATTACHED,
    ExposedPorts: Object.fromEntries(exposed.map((port) => [port, {}])),
    HostConfig: {
      NetworkMode: network.name,
      // Fault injection has priority over the nodes' programs.
      CpuShares: 8192,
      CapDrop: ['ALL'],
      CapAdd: holderCapabilities(links),
      RestartPolicy: { Name: 'no' },
      Mounts: [...mountsOf(volume)],
      ExtraHosts: nodes.map((node, i) => `${node}:${network.address(i)}`),
      PortBindings: Object.fromEntries(
        [...publish.ports].map(([port, hostPort]) => [
          `${port}/tcp`,
          [{ HostIp: publish.host, HostPort: hostPort === 0 ? '' : String(hostPort) }],
        ]),
      ),
      LogConfig: { Type: 'none', Config: {} },
    },
    NetworkingConfig: { EndpointsConfig: { [network.name]: { IPAMConfig: { IPv4Address: network.address(index) } } } },
  };
}

/** Asks the engine why a holder's agent is gone. */
async function lossOf(container: Docker.Container, name: string, cause: FaultlineError): Promise<FaultlineError> {
  const how = await withDeadline('inspecting the holder', container.inspect(), LOSS_MS).then(
    ({ State }) =>
      State.Running
        ? `${State.Paused ? 'its holder is paused' : 'its holder is running'}, but ${cause.message}`
        : exitOf(State),
    (error: unknown) =>
      statusOf(error) === 404
        ? 'its holder has been removed'
        : `${cause.message}; the engine could not report why: ${reasonOf(error)}`,
  );
  return new FaultlineError(
    'holder-gone',
    `${name}: ${how}. The node's network and its faults were lost, so the run is void`,
    {
      cause,
      hint:
        'A container may have been removed, or the engine stopped or ran out of memory. ' +
        "Check the engine's log and try again.",
    },
  );
}

/** A holder exits without an error only when its input ends. */
function exitOf({ ExitCode, OOMKilled }: Docker.ContainerInspectInfo['State']): string {
  if (ExitCode === 0) return 'the connection to its holder in the Docker engine was closed';
  return `its holder has exited (exit code ${ExitCode}${OOMKilled ? ', killed by the kernel: out of memory' : ''})`;
}

export function startFailure(runId: string, name: string, cause: unknown): FaultlineError {
  if (cause instanceof FaultlineError) return cause;
  const reason = reasonOf(cause);
  if (/port is already allocated|address already in use/.test(reason)) {
    const port = /:(\d{2,5})[ :]/.exec(reason)?.[1] ?? '';
    return new FaultlineError('port-in-use', `${name}: port ${port} is in use on the engine's host: ${reason}`, {
      cause,
      kind: 'usage',
      hint:
        'Use another --base-port, or omit it to pick free ports. ' +
        'Run faultline clean to remove leftovers of killed runs.',
    });
  }
  return new FaultlineError('holder-start', `${name}: its container failed to start: ${messageOf(cause)}`, {
    cause,
    hint: `Check the engine with faultline doctor --cluster docker. Run ${runId} left nothing behind.`,
  });
}
