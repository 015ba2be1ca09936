/** What histories, results and plans store about stepping. */
import { z } from 'zod';
import { PROTOCOLS } from '../../src/control/statements.js';
import { HOLD_KINDS } from '../../src/history/holds.js';

/** `lock` is a locking read or an advisory lock. A command of Redis gets the verb that comes closest. */
const VERBS = [
  'select',
  'lock',
  'insert',
  'upsert',
  'update',
  'delete',
  'begin',
  'commit',
  'rollback',
  'other',
] as const;

const callSchema = z.object({ f: z.string(), value: z.number().nullable() });

/** See `Hold`. */
const holdSchema = z.object({
  test: z.string(),
  kind: z.enum(HOLD_KINDS),
  prefix: z.array(callSchema).readonly(),
  first: callSchema,
  second: callSchema.exactOptional(),
  shape: z.string(),
  occurrence: z.int(),
  isBefore: z.literal(true).exactOptional(),
});

/** See `SteppingPlan`. */
export const steppingPlanSchema = z.object({
  timeMs: z.number(),
  usualMs: z.number().exactOptional(),
  hasFaults: z.boolean(),
  holds: z.array(holdSchema).readonly().exactOptional(),
  isAll: z.literal(true).exactOptional(),
});

const tracedSchema = z.object({
  /** The call that sent it. `background` stands for anything else, such as a job. */
  by: z.enum(['first', 'second', 'background']),
  database: z.string(),
  protocol: z.enum(PROTOCOLS),
  /** Such as `SELECT … FROM stock WHERE id = 7` and `no rows`. A value that the test has not seen has a stand-in. */
  text: z.string(),
  result: z.string().exactOptional(),
  verb: z.enum(VERBS),
  /** The tables or the patterns of keys that it uses, and those of them that it changes or locks. */
  tables: z.array(z.string()).readonly(),
  writes: z.array(z.string()).readonly(),
  /** Set if it ran inside a transaction, or ended one. */
  inTransaction: z.literal(true).exactOptional(),
  isError: z.literal(true).exactOptional(),
  /** Set on an error at which the database has rolled the transaction back by itself. */
  isAbort: z.literal(true).exactOptional(),
  /** Set on a write whose transaction has ended without a commit. */
  isUndone: z.literal(true).exactOptional(),
  /** Set if it counts as a statement of a call, although a background job may have sent it. */
  mayBeOfJob: z.literal(true).exactOptional(),
  /** Set if its result or its fate is another in serial order. Then this is its result there, if it has one. */
  serial: z.string().exactOptional(),
  /**
   * `held` marks the statement of the hold, and `cut` the one whose reply was lost. `waited` got no reply until the
   * other call went on. `unsent` is a write that the call makes when it is not cut, and has not made this time.
   */
  mark: z.enum(['held', 'cut', 'waited', 'unsent']).exactOptional(),
});

/** The statements of a stepped round, in the order in which they were sent. */
const traceSchema = z.object({
  hold: holdSchema,
  statements: z.array(tracedSchema).readonly(),
  /** The number of all statements that the calls have sent. */
  total: z.int(),
  /** The call that comes first in the serial order with which the statements were compared. */
  earlier: z.enum(['first', 'second']).exactOptional(),
  /** The length of the lease that the hold has outlasted. */
  leaseMs: z.number().exactOptional(),
  /** Set if the second call did not end while the first was held, although no statement of it was waiting. */
  isSecondLate: z.literal(true).exactOptional(),
  /** Set if the first call went on while it was held, with statements that look like those of the second. */
  isMixed: z.literal(true).exactOptional(),
  /** Set if the client repeated its request after the cut. */
  isRepeated: z.literal(true).exactOptional(),
});

/** A trace that is cut down to the statements that matter. */
export const explainedSchema = z.object({
  ...traceSchema.shape,
  /** One sentence about what happened, and one about the usual cure if the pattern is plain. */
  story: z.string(),
  cure: z.string().exactOptional(),
});

/** How far a test was stepped. */
export const steppedSchema = z.object({
  /** The holds and the lost replies that were played. */
  holds: z.int(),
  cuts: z.int(),
  /** Those of both whose statement did not come. */
  missed: z.int(),
  /** Set if stepping ended before all its likely holds were played. */
  isCutShort: z.literal(true).exactOptional(),
  /** Set in a replay if the statement of its hold is gone, so that its calls were stepped from the start. */
  isChanged: z.literal(true).exactOptional(),
});

export type Verb = (typeof VERBS)[number];
export type Traced = z.infer<typeof tracedSchema>;
export type Trace = z.infer<typeof traceSchema>;
export type Explained = z.infer<typeof explainedSchema>;
export type Stepped = z.infer<typeof steppedSchema>;
