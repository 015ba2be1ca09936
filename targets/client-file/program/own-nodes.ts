/** `install` and `start` work with the methods of a node, so a program exchanges data instead. */
import { dirname, posix, resolve } from 'node:path';
import type { Endpoint, Node } from '../../../src/control/cluster.js';
import { isRecord } from '../../../src/history/is-record.js';
import type { Run } from '../../../src/plugin/system.js';
import { mistake, show } from '../mistake.js';

type ByPort = Readonly<Record<string, Endpoint>>;

export interface NodeToStart {
  readonly name: string;
  readonly dataDir: string;
  /** The addresses on which the node must listen. */
  readonly listen: ByPort;
  /** For each node, the addresses at which this one reaches it. */
  readonly peers: Readonly<Record<string, ByPort>>;
  readonly options: unknown;
}

export function nodeToStart(node: Node, { system, cluster, systemOptions: options }: Run): NodeToStart {
  const { name, dataDir } = node;
  const byPort = (lookUp: (port: string) => Endpoint): ByPort =>
    Object.fromEntries(system.ports.flatMap((port) => entryFor(port, lookUp)));
  const peers = cluster.nodes.map((other) => [other.name, byPort((port) => node.peer(other.name, port))] as const);
  return { name, dataDir, listen: byPort((port) => node.listen(port)), peers: Object.fromEntries(peers), options };
}

/** Copies what `install` has returned: for each name in the node's data folder, a path from the program's file. */
export async function uploadTo(node: Node, files: unknown, program: string): Promise<void> {
  const entries = isRecord(files) ? Object.entries(files) : [];
  if (entries.length === 0 || entries.some(([, source]) => typeof source !== 'string'))
    throw mistake(`install returned ${show(files)}`, 'Return the files to copy, as in {".server": "../build/server"}.');
  for (const [name, source] of entries)
    await node.upload(resolve(dirname(program), source as string), posix.join(node.dataDir, name));
}

/** A node has no way to a port that is not for peers, and may have none to itself. */
function entryFor(port: string, lookUp: (port: string) => Endpoint): readonly (readonly [string, Endpoint])[] {
  try {
    return [[port, lookUp(port)]];
  } catch {
    return [];
  }
}
