import { mkdir } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { join, resolve } from 'node:path';
import { FaultlineError, type ProvisionRequest, type UnexpectedExit } from '../../src/index.js';
import { findFaketime } from '../shared/clocks/faketime.js';
import { NodeClock } from '../shared/process/clock.js';
import { LocalCluster } from './cluster.js';
import { Detours } from './detours.js';
import { canTellDiallers, diallerOf, sourceOf, type Groups } from './dialler.js';
import {
  CONTROLLER_VARIABLE,
  formatName,
  NODE_VARIABLE,
  noteResource,
  RUN_VARIABLE,
  selfName,
} from '../shared/programs/ledger.js';
import { LocalNet } from './net.js';
import { ProcessNode } from '../shared/programs/process-node.js';
import { allocatePorts } from './ports.js';
import { tracerSupport } from '../shared/process/tracer.js';

/** What a program gets of the controller's environment; all else is the run's own. */
const INHERITED = ['PATH', 'HOME', 'USER', 'LANG', 'LC_ALL', 'TZ', 'TMPDIR', 'LD_LIBRARY_PATH'] as const;

/**
 * Makes folders, ports and ways for the nodes; no program runs yet. Throws FaultlineError `port-in-use`,
 * `no-free-port`, `relay-listen`, `ledger` or `unsupported-platform`, with nothing left behind but empty folders.
 */
export async function provisionLocal(request: ProvisionRequest): Promise<LocalCluster> {
  if (process.platform === 'win32')
    throw new FaultlineError(
      'unsupported-platform',
      'the local cluster needs process groups and signals, which Windows does not have',
      { hint: 'Run in WSL.', kind: 'usage' },
    );
  request.signal.throwIfAborted();
  const names = Array.from({ length: request.nodeCount }, (_, i) => `n${i + 1}`);
  const ports = await assignPorts(names, request);
  const net = new LocalNet(names, request.clock, request.random.fork('links'));
  const exits: UnexpectedExit[] = [];
  const controller = selfName();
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
        environment: inheritedEnvironment(),
        marks: { [RUN_VARIABLE]: request.runId, [NODE_VARIABLE]: name, [CONTROLLER_VARIABLE]: formatName(controller) },
        clock: request.clock,
        ...(library === undefined
          ? {}
          : {
              wallClock: new NodeClock(
                join(resolve(request.runDir), 'nodes', name, 'clock', 'rc'),
                library,
                request.clock,
              ),
            }),
        onUnexpectedExit: (exit) => exits.push(exit),
      }),
  );
  const detours = canTellDiallers ? new Detours(nodes, request.peerPorts, net.aliasHosts) : undefined;
  const traces = request.needs.includes('slow-disk') && tracerSupport().ok;
  const cluster = new LocalCluster(nodes, net, exits, traces, detours);
  try {
    await mkdir(request.runDir, { recursive: true });
    noteResource(request.runDir, { kind: 'controller', runId: request.runId, ...controller });
    await Promise.all(nodes.map((node) => node.prepare()));
    await openWays(nodes, net, request.peerPorts);
    request.signal.throwIfAborted();
    return cluster;
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
}

async function assignPorts(
  names: readonly string[],
  request: ProvisionRequest,
): Promise<ReadonlyMap<string, ReadonlyMap<string, number>>> {
  const wishes = names.flatMap((name) => request.ports.map((port) => ({ name, port, use: `${port} port of ${name}` })));
  // Another run with the same seed may be under way: the run's id makes its draws different.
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

function inheritedEnvironment(): Readonly<Record<string, string>> {
  return Object.fromEntries(
    INHERITED.flatMap((name) => {
      const value = process.env[name];
      return value === undefined ? [] : [[name, value] as const];
    }),
  );
}
