import { z } from 'zod';
import { shorten } from '../../src/history/call-text.js';
import type { RecordedFault } from '../../src/history/faults.js';
import { isRecord } from '../../src/history/is-record.js';
import { isClientOp, type Op } from '../../src/history/op.js';
import { UPDATE_STEPS, type FileStep } from '../../src/history/power.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { nameStep } from '../../src/history/step-words.js';
import { printable } from '../shared/text.js';

const step = z.object({ step: z.enum(UPDATE_STEPS), path: z.string(), to: z.string().optional() });
const steps = z.array(step).catch([]);
const file = z.object({ path: z.string(), writes: z.number(), syncedAgoMs: z.number().optional() });

/** Reads a `PowerRecord`. A part of the wrong form counts as missing. */
const record = z.object({
  cutAfterMs: z.number(),
  after: step.optional().catch(undefined),
  files: z.array(file).catch([]),
  fileCount: z.number().catch(0),
  names: steps,
  nameCount: z.number().catch(0),
  truncated: steps,
  spared: steps,
});

/** What a power failure did to one node. Times are in nanoseconds on the run's clock. */
export interface NodeCut extends Omit<z.infer<typeof record>, 'files'> {
  readonly fault: RecordedFault;
  readonly node: string;
  readonly time: number;
  /** `synced` is undefined if the file was not synced since the load began. */
  readonly files: readonly { readonly path: string; readonly writes: number; readonly synced: number | undefined }[];
}

/** The power failures that recorded what they took back, in order. */
export function powerCutsOf(ops: readonly Op[], faults: readonly RecordedFault[]): readonly NodeCut[] {
  const notes = ops.filter((op) => !isClientOp(op));
  return faults.flatMap((fault) => {
    const { power } = fault.details;
    if (!isRecord(power)) return [];
    const began = notes.find(({ index }) => index === fault.startIndex)?.time ?? 0;
    return Object.entries(power).flatMap(([node, value]) => {
      const { data } = record.safeParse(value);
      if (data === undefined) return [];
      const time = began + data.cutAfterMs * NS_PER_MS;
      const files = data.files.map(({ path, writes, syncedAgoMs }) => ({
        path,
        writes,
        synced: syncedAgoMs === undefined ? undefined : time - syncedAgoMs * NS_PER_MS,
      }));
      return [{ ...data, fault, node, time, files }];
    });
  });
}

/** A program's file name, short and safe to print. */
export function showPath(path: string): string {
  return shorten(printable(path), 60);
}

export function stepWords(step: FileStep): string {
  return nameStep(step, showPath);
}
