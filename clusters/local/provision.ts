import { mkdir } from 'node:fs/promises';
import type { Socket } from 'node:net';
import {
  FaultlineError,
  type ClusterContext,
  type ClusterParts,
  type ProvisionRequest,
  type Support,
} from '../../src/index.js';
import { findFaketime } from '../shared/clocks/faketime.js';
import { clockSupport } from '../shared/clocks/node-clock.js';
import { Detours } from './detours.js';
import { canTellDiallers, diallerOf, sourceOf, type Groups } from './connections.js';
import { noteResource, selfName } from '../shared/programs/ledger.js';
import { capabilitiesOf } from './examine.js';
import { LocalNet } from './net.js';
import { ProcessNode } from '../shared/programs/process-node.js';
import { allocatePorts } from './ports.js';
import { tracerSupport } from '../shared/disks/tracer.js';

const UNPREPARED: Support = { ok: false, why: 'the run was not prepared for it' };

/**
 * Creates the nodes' folders, ports and relays, but starts no program. Throws FaultlineError `port-in-use`,
 * `no-free-port`, `relay-listen`, `ledger` or `unsupported-platform`, leaving only empty folders behind.
 */
export async function provisionLocal(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts> {
  if (process.platform === 'win32')
    throw new FaultlineError(
      'unsupported-platform',
      'the local cluster needs process groups and signals, which Windows does not have',
      { hint: 'Run in WSL.', kind: 'usage' },
    );
  request.signal.throwIfAborted();
  const { names } = context;
  const ports = await assignPorts(names, request);
  const net = new LocalNet(names, request.clock, request.random.fork('links'));
  const library = request.needs.includes('clock') ? findFaketime() : undefined;
  const nodes = names.map(
    (name, index) =>
      new ProcessNode({
        name,
        index,
        runId: request.runId,
        runDir: request.runDir,
        ports: ports.get(name) ?? new Map(),
        way: (to, port) => net.way(name, to, port),
        alias: () => net.alias(name),
        wayForAll: (port) => net.wayForAll(name, port),
        source: canTellDiallers ? sourceOf(index) : undefined,
        clock: request.clock,
        faketime: library,
        onUnexpectedExit: context.onUnexpectedExit,
      }),
  );
  for (const part of [...nodes, net]) context.defer('stop', () => part[Symbol.asyncDispose]());
  await mkdir(request.runDir, { recursive: true });
  noteResource(request.runDir, { kind: 'controller', runId: request.runId, ...selfName() });
  await Promise.all(nodes.map((node) => node.prepare()));
  await openWays(nodes, net, request.peerPorts);
  request.signal.throwIfAborted();
  const capabilities = capabilitiesOf(
    library === undefined ? UNPREPARED : clockSupport(),
    request.needs.includes('slow-disk') ? tracerSupport() : UNPREPARED,
  );
  const detours = new Detours(nodes, request.peerPorts, net.aliasHosts);
  return { nodes, net, capabilities, ...(canTellDiallers ? { detours: () => detours.look() } : {}) };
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

async function openWays(nodes: readonly ProcessNode[], net: LocalNet, peerPorts: readonly string[]): Promise<void> {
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
