import type Docker from 'dockerode';
import { WrongGuess } from '../../../../src/internal.js';
import type { Inspected } from '../../inspect.js';
import { flattened, isIdle, mainProcessOf, type Process } from './activity.js';
import type { NodeService } from '../choose/nodes.js';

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
    if (guessed !== 'doubtful' || othersThan(service, this.#nodes).length === 0) return;
    const why = await this.#evidence(suspect);
    if (why === undefined) return;
    throw new WrongGuess(
      `${service} was taken for a node, but ${why}`,
      { dropped: { [service]: why } },
      hintWithout(service, this.#nodes),
    );
  }

  async #evidence({ node, info, isLeftBehind }: Suspect): Promise<string | undefined> {
    const { Running, Restarting, ExitCode, Health } = info.State;
    if (Restarting) return undefined;
    if (!Running) return ExitCode === 0 ? 'ends like a job' : undefined;
    if (await this.#staysAsleep(info)) return 'only sleeps';
    const isHealthy = Health === undefined || Health.Status === 'healthy';
    return isLeftBehind && isHealthy ? `never listens on port ${node.port}` : undefined;
  }

  /** A busy script may look idle for a moment, but not twice with the same processes. */
  async #staysAsleep(info: Suspect['info']): Promise<boolean> {
    const main = await this.#processOf(info);
    const processes = main === undefined ? [] : flattened(main);
    const isAsleep = processes.length > 0 && processes.every((process) => isIdle(process, LONG_SLEEP_MS));
    const before = this.#idle.get(info.Id);
    const now = isAsleep ? processes.map(({ pid }) => pid).join() : undefined;
    this.#idle.set(info.Id, now);
    return isAsleep && now === before;
  }
}
