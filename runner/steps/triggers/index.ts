/** The table of triggers, and the points in a round that are made of them. */
import { z } from 'zod';
import { behind } from './behind.js';
import { compacted } from './compacted.js';
import { fileOperation } from './file-operation.js';
import { logged } from './logged.js';
import { message } from './message.js';
import { ended, ending, started } from './milestones.js';
import { played } from './played.js';
import { replaced } from './replaced.js';
import type { Trigger } from './trigger.js';
import { writes } from './writes.js';
import { wrote } from './wrote.js';

/** Plans store these names. */
const TRIGGERS = {
  started,
  replaced,
  wrote,
  behind,
  compacted,
  played,
  ending,
  ended,
  writes,
  message,
  'file-operation': fileOperation,
  logged,
};

export type TriggerName = keyof typeof TRIGGERS;

/** The fields of all triggers together. Inferring a parameter turns their union into an intersection. */
type Fields = { [Name in TriggerName]: (fields: (typeof TRIGGERS)[Name]['fields']) => void }[TriggerName] extends (
  fields: infer All extends z.ZodRawShape,
) => void
  ? All
  : never;

const ownFields = Object.assign({}, ...Object.values(TRIGGERS).map(({ fields }) => fields)) as Fields;

/**
 * A point in a round: a time, then a trigger, and then a delay, each of which may be absent. Lengths are in elections:
 * the time that the system takes to replace a leader.
 */
export const whenSchema = z
  .object({
    /** The earliest time, in milliseconds from the start of the round. */
    atMs: z.number().min(0).exactOptional(),
    /** What must have happened to the step with the index `step`. */
    after: z.enum(Object.keys(TRIGGERS) as TriggerName[]).exactOptional(),
    /** Defaults to the step itself. */
    step: z.int().min(0).exactOptional(),
    /** The longest wait for the trigger. */
    most: z.number().positive().exactOptional(),
    ...z.object(ownFields).partial().shape,
    /** A further delay. */
    plus: z.number().min(0).exactOptional(),
    /** Replaces `plus` with a share of the time that the last node needed to rejoin, once it answered. */
    rejoins: z.number().min(0).exactOptional(),
    /** Replaces `plus` with a length in milliseconds. */
    ms: z.number().min(0).exactOptional(),
    /** Bounds for `plus`, in milliseconds. */
    leastMs: z.number().min(0).exactOptional(),
    mostMs: z.number().min(0).exactOptional(),
  })
  .superRefine((when, context) => {
    for (const [name, schema] of Object.entries(triggerOf(when)?.fields ?? {})) {
      const isMissing = !(name in when) && !z.object({ [name]: schema }).safeParse({}).success;
      if (isMissing) context.addIssue({ code: 'custom', path: [name], message: `"${when.after}" needs this field` });
    }
  });

export type When = z.infer<typeof whenSchema>;

/** Undefined for a point that is only a time. */
export function triggerOf({ after }: { readonly after?: TriggerName }): Trigger | undefined {
  return after === undefined ? undefined : TRIGGERS[after];
}

/** The trigger of a point with its fields, as the step that it refers to would wait for it. */
export function conditionOf(when: When): When {
  const names = new Set(['after', 'most', ...Object.keys(triggerOf(when)?.fields ?? {})]);
  return Object.fromEntries(Object.entries(when).filter(([name]) => names.has(name)));
}
