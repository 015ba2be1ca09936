import { z } from 'zod';
import { shorten } from '../../src/history/call-text.js';
import type { RecordedFault } from '../../src/history/faults.js';
import type { History } from '../../src/history/history.js';
import { isRecord } from '../../src/history/is-record.js';
import { UPDATE_STEPS, type FileStep } from '../../src/history/power.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { nameStep } from '../../src/history/step-words.js';
import { printable } from '../shared/text.js';

const step = z.object({ step: z.enum(UPDATE_STEPS), path: z.string(), to: z.string().optional() });
const steps = z.array(step).catch([]);
const numbers = z.array(z.number()).catch([]);
const file = z.object({
  path: z.string(),
  writes: z.number(),
  syncedAgoMs: z.number().optional(),
  changedAgoMs: z.number().optional(),
  numbers,
  isTorn: z.boolean().optional(),
  zeros: z.number().optional(),
  renamedFrom: z.string().optional(),
  size: z.number().optional(),
});
const durableFile = z.object({ path: z.string(), agoMs: z.number(), numbers, wasSynced: z.boolean().optional() });

/** Reads a `PowerRecord`. A part of the wrong form counts as missing. */
const record = z.object({
  cutAfterMs: z.number(),
  cutAtNs: z.number().optional().catch(undefined),
  errorMs: z.number().catch(0),
  after: step.optional().catch(undefined),
  heldSync: z.string().optional().catch(undefined),
  keptLastWrite: z.string().optional().catch(undefined),
  files: z.array(file).catch([]),
  fileCount: z.number().catch(0),
  names: steps,
  nameCount: z.number().catch(0),
  namesAgoMs: z.number().optional().catch(undefined),
  idleMs: z.record(z.string(), z.number()).catch({}),
  durable: z.array(durableFile).optional().catch(undefined),
  truncated: steps,
  spared: steps,
});
type CutRecord = z.infer<typeof record>;

/** A file that lost writes. `LostFile` describes the other fields. */
export interface CutFile extends Omit<z.infer<typeof file>, 'syncedAgoMs' | 'changedAgoMs'> {
  /** Undefined if the file was not synced since the load began. */
  readonly synced: number | undefined;
  /** No change that was taken back is older than this. It is -Infinity if the run did not record that. */
  readonly changed: number;
}

export interface DurableCutFile {
  readonly path: string;
  /** When it became durable, at the latest. */
  readonly time: number;
  readonly numbers: readonly number[];
  /** False if it was only written back. */
  readonly wasSynced?: boolean | undefined;
}

/** What a power failure did to one node. Times are in nanoseconds on the run's clock. */
export interface NodeCut extends Pick<
  CutRecord,
  'after' | 'heldSync' | 'keptLastWrite' | 'fileCount' | 'names' | 'nameCount' | 'truncated' | 'spared'
> {
  readonly fault: RecordedFault;
  readonly node: string;
  readonly time: number;
  /** How imprecise the times of its files are. */
  readonly errorNs: number;
  readonly files: readonly CutFile[];
  /** Like `changed` of a file, for `names`. */
  readonly namesChanged: number;
  /** No unsynced change of a path is later than this. It has only the paths for which the run recorded that. */
  readonly lastChanged: ReadonlyMap<string, number>;
  /** Undefined if the run did not record them. */
  readonly durable: readonly DurableCutFile[] | undefined;
}

/** The power failures that recorded what they took back, in order. */
export function powerCutsOf(history: History, faults: readonly RecordedFault[]): readonly NodeCut[] {
  return faults.flatMap((fault) => {
    const { power } = fault.details;
    if (!isRecord(power)) return [];
    const began = history.event(fault.startIndex)?.time ?? 0;
    return Object.entries(power).flatMap(([node, value]) => {
      const { data } = record.safeParse(value);
      if (data === undefined) return [];
      return { fault, node, ...dated(data, began) };
    });
  });
}

/** Turns the ages in a record into times. */
function dated(data: CutRecord, began: number): Omit<NodeCut, 'fault' | 'node'> {
  const time = data.cutAtNs ?? began + data.cutAfterMs * NS_PER_MS;
  const errorNs = data.errorMs * NS_PER_MS;
  const latest = (agoMs: number): number => time - agoMs * NS_PER_MS;
  const earliest = (agoMs = Infinity): number => latest(agoMs) - errorNs;
  return {
    ...data,
    time,
    errorNs,
    files: data.files.map(({ syncedAgoMs, changedAgoMs, ...rest }) => ({
      ...rest,
      synced: syncedAgoMs === undefined ? undefined : latest(syncedAgoMs),
      changed: earliest(changedAgoMs),
    })),
    namesChanged: earliest(data.namesAgoMs),
    lastChanged: new Map(Object.entries(data.idleMs).map(([path, agoMs]) => [path, latest(agoMs)])),
    durable: data.durable?.map(({ agoMs, ...rest }) => ({ ...rest, time: latest(agoMs) })),
  };
}

/** A program's file name, short and safe to print. */
export function showPath(path: string): string {
  return shorten(printable(path), 60);
}

export function stepWords(step: FileStep): string {
  return nameStep(step, showPath);
}
