/** Gives each client of the joined files a process of its own. */
import type { ProcessId } from '../../../src/history/op.js';
import type { Logs } from './logs.js';
import type { Stint } from './part.js';
import { endsInCall } from './succession.js';

export interface Clients {
  /** By the ID of a stint, the ID of the first stint of its client. */
  readonly firstStints: Int32Array;
  /** By the ID of a stint. */
  readonly processes: readonly ProcessId[];
  /** The process of the first operation without a client. The others follow. */
  readonly firstStray: number;
  /** The clients that got another number or name, because another log has theirs. */
  readonly renamed: readonly { readonly file: string; readonly old: ProcessId; readonly process: ProcessId }[];
}

/** New processes are numbered after the others, except for those too large to count on from. */
const MAX_COUNTED = 2 ** 30;

/** A process belongs to one log, because each client of a harness may call itself 0. */
export function clientsOf(logs: Logs, stintCount: number): Clients {
  const firstStints = new Int32Array(stintCount);
  const processes = Array<ProcessId>(stintCount).fill(0);
  const renamed: Clients['renamed'][number][] = [];
  const taken = new Set<ProcessId>();
  const numbers = logs.flat().flatMap(({ stints }) => stints.map(({ client }) => client));
  let free = numbers.reduce<number>((next, n) => (Number(n) < MAX_COUNTED ? Math.max(next, Number(n) + 1) : next), 0);

  const newProcess = ({ client, isClient, part }: Stint, isContinued: boolean): ProcessId => {
    if (!isClient || !taken.has(client)) return client;
    const process = typeof client === 'number' || isContinued ? free++ : `${client} of ${part.name}`;
    if (!isContinued) renamed.push({ file: part.name, old: client, process });
    return process;
  };
  for (const log of logs) {
    const lastStints = new Map<ProcessId, Stint>();
    for (const stint of log.flatMap(({ stints }) => stints)) {
      const before = lastStints.get(stint.client);
      // As in Jepsen, a client goes on as a new process after a call that never returned.
      const isNew = before === undefined || (endsInCall(before) && stint.part.columns.isInvoke(stint.first));
      firstStints[stint.id] = isNew ? stint.id : (firstStints[before.id] as number);
      processes[stint.id] = isNew ? newProcess(stint, before !== undefined) : (processes[before.id] as ProcessId);
      taken.add(stint.client);
      lastStints.set(stint.client, stint);
    }
  }
  return { firstStints, processes, firstStray: free, renamed };
}
