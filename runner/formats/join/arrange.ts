/** Makes one history of several files, such as one for each client, or the parts of a rotated log. */
import { Ties } from '../../../src/history/ties.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { Order } from '../event-order.js';
import { clientsOf, type Clients } from './clients.js';
import type { Columns } from './columns.js';
import { assertOneClock } from './far-apart.js';
import { logsOf, unpaired, type Candidates, type Logs } from './logs.js';
import { byTime, inTurn } from './merge.js';
import type { Part } from './part.js';
import { beginsInCall, lastStintsOf } from './succession.js';
import { areTimed, commonTimes, type Span } from './times.js';

export interface JoinOptions {
  readonly order?: Order | undefined;
  readonly ties?: Ties | undefined;
  /** Set if no file goes on with the clients of another. */
  readonly separate?: boolean | undefined;
  /** Which of the ways to assign the files to logs is taken. By default, it is the likeliest. */
  readonly way?: number | undefined;
}

/** The order and the processes of the events in all files. */
export interface Arrangement {
  readonly parts: readonly Part[];
  readonly columns: Columns;
  /** By event, the number of its file in `parts`. */
  readonly partOf: Int32Array;
  readonly order: Int32Array;
  readonly clients: Clients;
  /** False if the files only follow one another, because nothing tells the order of their events. */
  readonly hasTime: boolean;
  /** Whether the columns have a time for each event. */
  readonly isTimed: boolean;
  readonly candidates: Candidates;
}

const AS_ONE_LOG =
  'If the files are one log, name them from the oldest to the newest and add --order lines, or add --order index if ' +
  'its events have indices.';

/** `parts` have been read, and are not empty. Throws a usage error if their events have no common order. */
export function arranged(parts: readonly Part[], columns: Columns, options: JoinOptions): Arrangement {
  const { order: by, way = 0, ties = new Ties() } = options;
  const isTimed = by !== 'lines' && parts.length > 0 && areTimed(parts, by !== undefined);
  const spans = isTimed ? commonTimes(parts) : undefined;
  const candidates = candidatesOf(parts, spans, options);
  if (spans !== undefined && by === undefined) assertOneClock(spans, ({ part }) => part.stints.some(beginsInCall));
  const logs = candidates.ways[way] as Logs;
  const clients = clientsOf(logs, columns.stints);
  const partOf = new Int32Array(columns.size);
  for (const [n, { from, to }] of parts.entries()) partOf.fill(n, from, to);
  const order =
    spans === undefined ? inTurn(logs.flat(), columns) : byTime({ parts, partOf, spans, logs, clients }, ties);
  if (by === 'index') assertDistinct(order, partOf, parts, columns);
  const hasTime = isTimed || by === 'lines' || parts.length === 0;
  return { parts, columns, partOf, order, clients, hasTime, isTimed, candidates };
}

function candidatesOf(parts: readonly Part[], spans: readonly Span[] | undefined, options: JoinOptions): Candidates {
  const only = (logs: Logs): Candidates => ({ ways: [logs], isComplete: true, doubt: undefined });
  if (options.order === 'lines') {
    assertEvents(parts, options);
    return only([parts]);
  }
  const hasInvocations = parts.some((part) => part.hasInvocations);
  const inCall = hasInvocations ? parts.flatMap(({ stints }) => stints).find(beginsInCall) : undefined;
  const apart = parts.map((part) => [part]);
  if (options.separate === true) {
    if (inCall === undefined) return only(apart);
    throw unpaired(inCall, 'the file lacks that invocation', 'If the log was rotated, leave out --separate.');
  }
  if (spans !== undefined) return logsOf(spans);
  if (inCall !== undefined) throw unpaired(inCall, 'no times tell which file has that invocation', AS_ONE_LOG);
  const message = sharedProcessIn(parts);
  if (message === undefined) return only(apart);
  const ways = [apart, [parts], [parts.toReversed()]];
  return { ways, isComplete: true, doubt: { message, concernsOnlySessions: false } };
}

function assertEvents(parts: readonly Part[], { separate }: JoinOptions): void {
  const hint = 'Join them by time or by index.';
  if (separate === true) throw usageError('--order lines: separate files have no common order of lines', hint);
  const ofOperations = parts.find(({ operations }) => operations !== undefined);
  if (ofOperations === undefined) return;
  const message = `--order lines: ${ofOperations.name} has whole operations, which may be in any order`;
  throw usageError(message, 'Leave out --order.');
}

/** Without times, nothing tells whether the same process in two files is one client. */
function sharedProcessIn(parts: readonly Part[]): string | undefined {
  const earlier = new Map<unknown, Part>();
  for (const part of parts) {
    const shared = part.stints.find(({ client, isClient }) => isClient && earlier.has(client));
    if (shared !== undefined) {
      const whose = `the client of ${earlier.get(shared.client)?.name} or another one`;
      return `${part.positionOf(shared.first)}: process ${shared.client} may be ${whose}`;
    }
    for (const client of lastStintsOf(part).keys()) earlier.set(client, part);
  }
  return undefined;
}

function assertDistinct(order: Int32Array, partOf: Int32Array, parts: readonly Part[], columns: Columns): void {
  const decisive = order.filter((event) => columns.isDecisive(event));
  const at = decisive.findIndex((event, n) => n > 0 && columns.time[event] === columns.time[decisive[n - 1] as number]);
  if (at < 0) return;
  const positions = [...decisive.subarray(at - 1, at + 1)].map((event) =>
    parts[partOf[event] as number]?.positionOf(event),
  );
  throw usageError(`--order index: ${positions.join(' and ')} have the same index`, 'Join the files by time.');
}
