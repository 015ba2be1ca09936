import { z } from 'zod';
import { assertShape, JUDGES } from './define.js';
import { marked } from './kinds.js';
import type { OperationForm, WorkloadOperation, WorkloadOperations } from './operation.js';
import { METHOD, NAME, TEXTS } from './shapes.js';
import type { Workload } from './workload.js';

/** A workload as users write it. `readOnly` and `forms` add to operations that a model or another workload supplies. */
export interface WorkloadDraft extends Omit<Workload, 'operations'> {
  /** A record for each operation, or only its `meaning`. */
  readonly operations: Readonly<Record<string, WorkloadOperation | string>>;
  /** Sets `readOnly` for these operations. All others are writes, unless their records say otherwise. */
  readonly readOnly?: readonly string[];
  /** Further fields for the records of these operations. */
  readonly forms?: Readonly<Record<string, OperationForm>>;
}

const FORM = z
  .strictObject({
    parameters: TEXTS,
    keyless: z.boolean(),
    synonyms: TEXTS,
    result: z.enum(['number', 'list', 'unordered', 'identifier', 'offset', 'records', 'pairs', 'ignored']),
    refusal: z.string(),
    follows: z.string(),
    atPrimary: z.boolean(),
    isName: z.boolean(),
    spansPartitions: z.boolean(),
    callTimeoutMs: z.number().positive(),
    mayNotWait: z.literal([true, false, 'if-unanswered']),
    mayBeRejected: z.boolean(),
    statuses: z.record(z.string(), z.enum(['nothing', 'result'])),
  } satisfies Record<keyof OperationForm, z.ZodType>)
  .partial();

const OPERATION = FORM.extend({
  meaning: z.string(),
  optional: z.boolean().optional(),
  packing: z.object({ unpack: METHOD, pack: METHOD }).optional(),
  readOnly: z
    .custom((value) => ['boolean', 'function'].includes(typeof value), 'expected true, false or a function')
    .optional(),
});

/** The fields that are validated at run time. The rest is left to the type checker. */
const SHAPE = z
  .looseObject({
    name: NAME,
    description: z.string(),
    operations: z.record(z.string(), z.preprocess(asRecord, OPERATION)),
    readOnly: z.array(z.string(), 'expected a list of operations').optional(),
    forms: z.record(z.string(), FORM).optional(),
    generator: METHOD,
    final: METHOD,
    audits: z.boolean().optional(),
    checkers: z.array(z.looseObject({ judges: JUDGES.optional() })).min(1),
    concurrency: z.int().min(1).optional(),
    parts: TEXTS.optional(),
    statements: TEXTS.optional(),
    together: z.int().min(1).optional(),
    takesSpareClients: z.boolean().optional(),
    clientsPerGroup: z.int().min(1).optional(),
    rate: z.number().min(0).optional(),
    fixedKeys: TEXTS.optional(),
    trial: z
      .array(z.looseObject({ f: z.string(), value: z.json(), expected: z.array(z.json()).min(1).optional() }))
      .optional(),
  })
  .superRefine(({ operations, readOnly = [], forms = {}, trial = [] }, context) => {
    const named = { readOnly, forms: Object.keys(forms), trial: trial.map(({ f }) => f) };
    for (const [field, names] of Object.entries(named))
      for (const f of names)
        if (!Object.hasOwn(operations, f))
          context.addIssue({ code: 'custom', path: [field], message: `there is no operation ${f}` });
  });

/** Defines the operations that clients perform and how they are checked. Throws FaultlineError `bad-plugin` (usage). */
export function defineWorkload(draft: WorkloadDraft): Workload {
  assertShape('workload', SHAPE, draft);
  // A draft may be an instance of a class, whose methods and getters a spread would lose.
  const { name, description, checkers, readOnly: _, forms: __, ...rest } = draft;
  const methods = { generator: draft.generator.bind(draft), final: draft.final.bind(draft) };
  return marked('workload', { ...rest, name, description, operations: recordsOf(draft), checkers, ...methods });
}

function recordsOf({ operations, readOnly, forms }: WorkloadDraft): WorkloadOperations {
  const records = Object.entries(operations).map(([f, written]) => {
    const record = { ...asRecord(written), ...forms?.[f] };
    return [
      f,
      readOnly === undefined ? record : { ...record, readOnly: readOnly.includes(f) || (record.readOnly ?? false) },
    ] as const;
  });
  return Object.fromEntries(records);
}

function asRecord<T>(written: T | string): T | WorkloadOperation {
  return typeof written === 'string' ? { meaning: written } : written;
}
