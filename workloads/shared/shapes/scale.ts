/** What a run allows its shaped keys: which operations, and how much data. */
import { BATCH, clientNodes, DELETE_KEY, hasDisposableData, SCAN, type Run } from '../../../src/internal.js';

/** An amount of work for the system. A row of a scan counts as a part of a change. */
export interface Volume {
  readonly keys: number;
  /** Only large values count. */
  readonly bytes: number;
}

export interface Scale {
  /** The operation that gives a key one value. */
  readonly write: string;
  /** Unset for sets and lists, whose keys have a single value only if they are written once. */
  readonly overwrites: boolean;
  readonly deletes: boolean;
  readonly scans: boolean;
  /** Whether every client may write. On a cluster, some only read, so that they never hang in a write. */
  readonly allWrite: boolean;
  /** The share of the load's operations that may go to shaped keys. */
  readonly share: number;
  readonly perSecond: Volume;
  /** The choices for a family and a shape. */
  readonly digits: readonly number[];
  readonly paddings: readonly number[];
  readonly valueBytes: readonly number[];
  readonly batches: readonly number[];
  /** The most bytes in one batch. */
  readonly requestBytes: number;
}

/** Replicas must copy all data after a fault, and servers with other users may charge for it. */
const PER_SECOND = {
  oneNode: { keys: 6000, bytes: 1_000_000 },
  cluster: { keys: 300, bytes: 50_000 },
  shared: { keys: 8, bytes: 0 },
};
/** The volume is granted this early, and after that time it grows only slowly, so that a long run fills no disk. */
const PACE = { aheadSeconds: 5, fullSeconds: 120, laterShare: 1 / 50 };
const LONG_PADDING = 150;
/** The limit of a request if the client states none. */
const USUAL_REQUEST_BYTES = 250_000;

/** A later life may have lost an operation that the plan has. */
export function uses({ deletes, rangeOperations = [], system }: Run, f: string): boolean {
  const isPlanned = f === DELETE_KEY ? deletes === true : rangeOperations.includes(f);
  return isPlanned && system.client.operations?.includes(f) !== false;
}

export function scaleOf(run: Run, write: string): Scale {
  const { client } = run.system;
  const isOwn = hasDisposableData(run.cluster);
  const isOneNode = clientNodes(run.cluster).length === 1;
  const overwrites = write === 'write';
  const largest = isOwn && overwrites ? (client.valueBytes ?? 0) : 0;
  const batches = isOwn ? [1, 10, 100, 1000, 1000] : [1, 4];
  const owned = isOneNode ? PER_SECOND.oneNode : PER_SECOND.cluster;
  return {
    write,
    overwrites,
    deletes: uses(run, DELETE_KEY),
    scans: uses(run, SCAN),
    allWrite: isOneNode,
    share: isOwn && isOneNode ? 0.5 : 0.25,
    perSecond: isOwn ? owned : PER_SECOND.shared,
    digits: overwrites ? [1, 2, 3, 4, 4, 5, 5] : [3, 4],
    paddings: isOwn && client.takesLongKeys?.(run) === true ? [0, 0, 0, 20, LONG_PADDING] : [0],
    valueBytes: largest === 0 ? [0] : [0, 0, 0, 0, 200, 2000, Math.min(20_000, largest), largest],
    batches: uses(run, BATCH) ? batches : [1],
    requestBytes: Math.min(client.valueBytes ?? Infinity, USUAL_REQUEST_BYTES),
  };
}

/** The volume that a load may have had after this time. */
export function allowedAfter(seconds: number, { perSecond }: Scale): Volume {
  const { aheadSeconds, fullSeconds, laterShare } = PACE;
  const granted = aheadSeconds + Math.min(seconds, fullSeconds) + laterShare * Math.max(0, seconds - fullSeconds);
  return { keys: granted * perSecond.keys, bytes: granted * perSecond.bytes };
}
