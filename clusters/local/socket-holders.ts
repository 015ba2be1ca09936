/** Finds out which node holds a socket. Requires Linux. */
import { listProcesses, type ProcessInfo } from '../shared/programs/process-table.js';
import { socketsOf } from './relay/connections.js';

export interface RunningNode {
  readonly name: string;
  /** The PID of its program, or undefined if none is running. */
  readonly programId: number | undefined;
}

/** Processes, each with the name of its node. */
export type NodeProcesses = ReadonlyMap<number, string>;

/** The processes of the nodes' programs. */
export function processesOf(nodes: readonly RunningNode[]): NodeProcesses {
  const programs = new Map(
    nodes.flatMap(({ name, programId }) => (programId === undefined ? [] : [[programId, name] as const])),
  );
  const processes = new Map(listProcesses().map((info) => [info.pid, info]));
  const holderOf = (info: ProcessInfo | undefined): string | undefined => {
    if (info === undefined) return undefined;
    return (
      programs.get(info.pid) ??
      programs.get(info.session) ??
      (info.pid === process.pid ? undefined : holderOf(processes.get(info.parent)))
    );
  };
  return new Map(
    [...processes.values()].flatMap((info) => {
      const holder = holderOf(info);
      return holder === undefined ? [] : [[info.pid, holder] as const];
    }),
  );
}

/**
 * Maps the inodes of sockets to their nodes. It keeps polling until `reading` has settled, because some connections are
 * shorter than the reading of a table.
 */
export async function holdersDuring(
  reading: Promise<unknown>,
  processes: NodeProcesses,
): Promise<ReadonlyMap<string, string>> {
  const holders = new Map<string, string>();
  const read = new AbortController();
  void Promise.allSettled([reading]).then(() => read.abort());
  while (!read.signal.aborted) {
    for (const [pid, holder] of processes) for (const inode of socketsOf(pid)) holders.set(inode, holder);
    await new Promise((resolve) => setImmediate(resolve));
  }
  return holders;
}
