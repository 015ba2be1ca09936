import type { Socket } from 'node:net';
import type { Alias, ClusterContext, ClusterParts, Endpoint, ProvisionRequest } from '../../../src/internal.js';
import { SHARED_HOME } from '../../shared/programs/node-home.js';
import { ProcessNode, type CommonNodeSpec, type ProcessNodeSpec } from '../../shared/programs/process-node.js';
import { canTellDiallers, diallerOf, sourceOf, type Groups } from './connections.js';
import { Detours } from './detours.js';
import { relayCapabilities } from '../examine.js';
import { ConnectionWatch } from '../watch/watch.js';
import { LocalNet } from './net.js';
import { allocatePorts } from './ports.js';

/** A node on loopback, which reaches each peer through another relay. */
class RelayedNode extends ProcessNode {
  readonly source = canTellDiallers ? sourceOf(this.index) : undefined;
  readonly #net: LocalNet;

  constructor(spec: Omit<ProcessNodeSpec, 'way'>, net: LocalNet) {
    super({ ...spec, way: (to, port) => net.way(spec.name, to, port) });
    this.#net = net;
  }

  get alias(): Alias {
    return this.#net.alias(this.name);
  }

  announced(port: string): Endpoint {
    return this.#net.wayForAll(this.name, port);
  }
}

/** Creates nodes that are linked by relays. Throws FaultlineError `port-in-use`, `no-free-port` or `relay-listen`. */
export async function provisionRelays(
  request: ProvisionRequest,
  context: ClusterContext,
  common: CommonNodeSpec,
): Promise<ClusterParts> {
  const { names, defer } = context;
  const watch = await ConnectionWatch.start(request, context);
  const ports = await assignPorts(names, request);
  const net = new LocalNet(names, request.clock, request.random.fork('links'));
  const nodes = names.map((name, index) => {
    const programHome = watch.programHome(name, SHARED_HOME);
    return new RelayedNode({ ...common, name, index, programHome, ports: ports.get(name) ?? new Map() }, net);
  });
  watch.follow(nodes);
  for (const part of [...nodes, net]) defer('stop', () => part[Symbol.asyncDispose]());
  await Promise.all(nodes.map((node) => node.prepare()));
  await openWays(nodes, net, request.peerPorts);
  const detours = new Detours(nodes, request.peerPorts, net.aliasHosts, watch);
  return {
    nodes,
    net,
    capabilities: relayCapabilities(),
    // Relays carry only TCP, so their traffic shows that a node has opened a connection.
    unwatched: async () => watch.obstacle((await net.stats()).some(({ deliveredBytes }) => deliveredBytes > 0)),
    ...(canTellDiallers ? { detours: () => detours.look() } : {}),
  };
}

async function assignPorts(
  names: readonly string[],
  request: ProvisionRequest,
): Promise<ReadonlyMap<string, ReadonlyMap<string, number>>> {
  const wishes = names.flatMap((name) => request.ports.map((port) => ({ name, port, use: `${port} port of ${name}` })));
  // The run ID keeps concurrent runs with the same seed from picking the same ports.
  const numbers = await allocatePorts(wishes, request.basePort, request.random.fork(`ports of ${request.runId}`));
  return new Map(
    names.map((name) => [
      name,
      new Map(wishes.flatMap((wish, i) => (wish.name === name ? [[wish.port, numbers[i] ?? 0]] : []))),
    ]),
  );
}

async function openWays(nodes: readonly RelayedNode[], net: LocalNet, peerPorts: readonly string[]): Promise<void> {
  for (const from of nodes) {
    for (const to of nodes) {
      if (from === to) continue;
      for (const port of peerPorts) await net.open(from.name, to.name, port, to.listen(port));
    }
    await net.openAlias(from.name);
  }
  if (!canTellDiallers) return;
  const nodeBy = (groupsOf: (node: ProcessNode) => readonly number[]): Groups =>
    new Map(nodes.flatMap((node) => groupsOf(node).map((pgid) => [pgid, node.name] as const)));
  const dialler = async (socket: Socket): Promise<string | undefined> =>
    nodes.find(({ source }) => source === socket.remoteAddress)?.name ??
    diallerOf(
      socket,
      nodeBy(({ groups }) => groups),
      () => nodeBy((node) => node.laterGroups()),
    );
  for (const node of nodes) {
    for (const port of peerPorts) await net.openToAll(node.name, port, node.listen(port), dialler);
  }
}
