import type Docker from 'dockerode';
import { andList, WrongGuess } from '../../../../src/internal.js';
import type { NodeService } from '../../../shared/choose/nodes.js';
import type { Inspected } from '../../inspect.js';
import { flattened, isIdle, mainProcessOf, type Process } from './activity.js';

/** A shorter sleep may be a replica's wait for its primary. */
const LONG_SLEEP_MS = 300_000;

/** The services with clients, except this one. */
const othersThan = (service: string, nodes: readonly NodeService[]): string[] => [
  ...new Set(nodes.filter((node) => node.hasClients && node.service !== service).map((node) => node.service)),
];

/** What to do if a service was wrongly taken for a node. A single name for --service would bring it back. */
export function hintWithout(service: string, nodes: readonly NodeService[]): string {
  const others = othersThan(service, nodes);
  const how =
    others.length === 1
      ? `add to a file for --client: export const nodes = ['${others.join()}'];`
      : `name the nodes with --service${others.length === 0 ? '.' : ` ${others.join()}`}`;
  return `If ${service} is not a node, ${how}`;
}

/** A node that is not ready, and what the start knows about the others. */
interface Suspect {
  readonly node: Pick<NodeService, 'service' | 'port' | 'guessed'>;
  readonly info: Pick<Inspected, 'Id' | 'State'>;
  /** Whether its time has run out, although another node is ready and no job has failed. */
  readonly isLeftBehind: boolean;
}

const isHealthy = ({ State: { Health } }: Suspect['info']): boolean =>
  Health === undefined || Health.Status === 'healthy';

/** Finds the guessed nodes that are no servers. One that fails is not among them: it may be a broken replica. */
export class Bystanders {
  /** The processes of each container, if all were idle when it was last looked at. */
  readonly #idle = new Map<string, string | undefined>();
  readonly #nodes: readonly NodeService[];
  readonly #processOf: (info: Suspect['info']) => Promise<Process | undefined>;

  constructor(nodes: readonly NodeService[], processOf: (info: Suspect['info']) => Promise<Process | undefined>) {
    this.#nodes = nodes;
    this.#processOf = processOf;
  }

  static in(docker: Docker, nodes: readonly NodeService[]): Bystanders {
    return new Bystanders(nodes, ({ Id, State }) => mainProcessOf(docker.getContainer(Id), State.Pid));
  }

  /** Throws WrongGuess if a doubtful node has shown that it is no server, and it is not the only one. */
  async refuse(suspect: Suspect): Promise<void> {
    const { service, guessed } = suspect.node;
    const hasOthers = this.#nodes.some((node) => (node.hasClients || node.mayServe) && node.service !== service);
    if (guessed !== 'doubtful' || !hasOthers) return;
    const why = await this.#evidence(suspect);
    if (why === undefined) return;
    throw new WrongGuess(
      `${service} was taken for a node, but ${why}`,
      { dropped: { [service]: why } },
      hintWithout(service, this.#nodes),
    );
  }

  /**
   * Throws WrongGuess if another tier may get the clients. `laggards` are the nodes that are not ready when the time is
   * over, and no node with clients is. A worker may have the image of a server, and so seem to have its port.
   */
  refuseTier(laggards: readonly { readonly node: NodeService; readonly info: Suspect['info'] }[]): void {
    const isSilent = laggards.every(({ node, info }) => node.hasClients && info.State.Running && isHealthy(info));
    if (laggards.length === 0 || !isSilent || !this.#nodes.some(({ mayServe }) => mayServe)) return;
    const silent = [...new Set(laggards.map(({ node }) => node.service))];
    const addresses = [...new Set(laggards.map(({ node }) => `${node.service}:${node.port}`))];
    throw new WrongGuess(`nothing listens for clients at ${andList(addresses)}`, { silent });
  }

  async #evidence({ node, info, isLeftBehind }: Suspect): Promise<string | undefined> {
    const { Running, Restarting, ExitCode } = info.State;
    if (Restarting) return undefined;
    if (!Running) return ExitCode === 0 ? 'ends like a job' : undefined;
    if (await this.staysAsleep(info)) return 'only sleeps';
    return isLeftBehind && isHealthy(info) ? `never listens on port ${node.port}` : undefined;
  }

  /** A busy script may look idle for a moment, but not twice with the same processes. */
  async staysAsleep(info: Suspect['info']): Promise<boolean> {
    const main = await this.#processOf(info);
    const processes = main === undefined ? [] : flattened(main);
    const isAsleep = processes.length > 0 && processes.every((process) => isIdle(process, LONG_SLEEP_MS));
    const before = this.#idle.get(info.Id);
    const now = isAsleep ? processes.map(({ pid }) => pid).join() : undefined;
    this.#idle.set(info.Id, now);
    return isAsleep && now === before;
  }
}
