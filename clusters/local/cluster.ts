import type { Capability, Cluster, Detour, UnexpectedExit } from '../../src/index.js';
import type { Detours } from './detours.js';
import type { LocalNet } from './net.js';
import type { ProcessNode } from '../shared/programs/process-node.js';

/** Nodes as processes of this machine, under this controller. */
export class LocalCluster implements Cluster {
  readonly provider = 'local';
  readonly nodes: readonly ProcessNode[];
  readonly net: LocalNet;
  /** Absent where the kernel does not show who is connected to whom. */
  readonly detours?: () => Promise<readonly Detour[]>;
  readonly #exits: readonly UnexpectedExit[];

  readonly #tracer: boolean;

  /** `exits` is the list that the nodes report to; `tracer`: whether programs can be traced. */
  constructor(
    nodes: readonly ProcessNode[],
    net: LocalNet,
    exits: readonly UnexpectedExit[],
    tracer: boolean,
    detours: Detours | undefined,
  ) {
    this.nodes = nodes;
    this.net = net;
    this.#exits = exits;
    this.#tracer = tracer;
    if (detours !== undefined) this.detours = () => detours.look();
  }

  supports(capability: Capability): boolean {
    const all: readonly Capability[] = [
      'links',
      'link-delay',
      'link-bandwidth',
      'kill',
      'terminate',
      'pause',
      'disk-damage',
    ];
    return (
      all.includes(capability) ||
      (capability === 'clock' && this.nodes.every((node) => node.hasClock)) ||
      (capability === 'slow-disk' && this.#tracer)
    );
  }

  unexpectedExits(): readonly UnexpectedExit[] {
    return [...this.#exits];
  }

  /** Ends every process and closes every way, all of them even if one fails. Idempotent. */
  async [Symbol.asyncDispose](): Promise<void> {
    const ends = await Promise.allSettled([...this.nodes, this.net].map((part) => part[Symbol.asyncDispose]()));
    const failure = ends.find((end) => end.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
  }
}
