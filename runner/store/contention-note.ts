/* The note of the process `runner` at the end of the contention with which a load begins. */
import { z } from 'zod';
import { isRunnerNote } from '../../src/history/notes.js';
import type { Op } from '../../src/history/op.js';

export const CONTENTION = 'contention';

export const contentionNoteSchema = z.object({
  /** The number of clients that had a success. */
  clients: z.int(),
  /** The number of successful operations. */
  operations: z.int(),
  /** How long before this note the contention began. */
  ms: z.number(),
});

export type ContentionNote = z.infer<typeof contentionNoteSchema>;

/** Undefined for any other event, and for a note whose value has the wrong form. */
export function contentionNote(op: Op): ContentionNote | undefined {
  return isRunnerNote(op, CONTENTION) ? contentionNoteSchema.safeParse(op.value).data : undefined;
}
