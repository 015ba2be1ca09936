import { z } from 'zod';
import { FaultlineError, OBJECT_PROMISES, type Checker, type CheckerRef, type ObjectPart } from '../src/internal.js';
import { bank } from './bank/index.js';
import { consistency, LEVELS } from './consistency/index.js';
import { eventual } from './eventual/index.js';
import { EVENTUAL_MODELS } from './eventual/promise.js';
import { isolation } from './isolation/index.js';
import { ISOLATION_LEVELS } from './isolation/levels.js';
import { STRICT } from './isolation/names.js';
import { append, counter } from './linearizable/lists-and-counters.js';
import { coverage } from './coverage/index.js';
import { linearizable, modelOf, usersModelOf, type AnyModel } from './linearizable/index.js';
import { TRANSACTION_MODELS } from './linearizable/models/index.js';
import { withLeases } from './leases/index.js';
import { liveness } from './liveness/index.js';
import { log } from './log/index.js';
import { markers } from './log/markers.js';
import { lost, withDurableWrites, withLostElements, withLostWrites } from './lost/index.js';
import { objectStore } from './objects/index.js';
import { predicates } from './predicates/index.js';
import { queue } from './queue/index.js';
import { stats } from './stats/index.js';

export * from './consistency/index.js';
export { judge, type CheckerOutcome, type Judgement } from './combine.js';
export { append } from './linearizable/lists-and-counters.js';
export { coverage } from './coverage/index.js';
export * from './linearizable/index.js';
export { liveness } from './liveness/index.js';
export { stats } from './stats/index.js';

/** Creates a checker from its options. Throws FaultlineError (usage) for unknown options. */
export type CheckerFactory = (options?: unknown) => Checker;

const MODEL = z.custom<string | AnyModel>(
  (model) => typeof model === 'string' || (typeof model === 'object' && model !== null && 'step' in model),
  'expected a model name or the result of defineModel',
);

// The schemas are created once, because building and first using one takes longer than checking a short history.
const NO_OPTIONS = z.strictObject({});
const LINEARIZABLE_OPTIONS = z.strictObject({ model: MODEL, init: z.unknown() }).partial({ init: true });
const ISOLATION_OPTIONS = z
  .strictObject({
    model: z.enum(TRANSACTION_MODELS),
    level: z.enum(ISOLATION_LEVELS).default(STRICT),
    init: z.unknown(),
  })
  .partial({ init: true });
const PREDICATE_OPTIONS = z.strictObject({ level: z.enum(ISOLATION_LEVELS).default(STRICT) });
const CONSISTENCY_OPTIONS = z
  .strictObject({ level: z.enum(LEVELS).default('sequential'), init: z.unknown() })
  .partial({ init: true });
const QUEUE_OPTIONS = z.strictObject({ promise: z.string(), acks: z.boolean() }).partial();
const LOG_OPTIONS = z.strictObject({ promise: z.string().optional() });
const BANK_OPTIONS = z
  .strictObject({ model: z.enum(['bank', 'bank-with-overdraft']).default('bank'), init: z.unknown() })
  .partial({ init: true });
const EVENTUAL_OPTIONS = z
  .strictObject({ model: z.enum(EVENTUAL_MODELS).default('set'), init: z.unknown() })
  .partial({ init: true });

const OBJECT_PARTS = Object.keys(OBJECT_PROMISES) as ObjectPart[];
const OBJECT_OPTIONS = z.strictObject({ parts: z.array(z.enum(OBJECT_PARTS)).min(1).default(OBJECT_PARTS) });

const REGISTERS = ['register', 'cas-register'];

/** A plug-in's checker of such a name is for its own workloads. The built-in ones name a model, and keep theirs. */
export const COMMON_CHECKERS = ['bank', 'eventual', 'isolation', 'log'];

/** The checkers that a workload can refer to by name. */
export const checkers: Readonly<Record<string, CheckerFactory>> = {
  linearizable: (options) => {
    const chosen = parsed('linearizable', LINEARIZABLE_OPTIONS, options);
    const model = usersModelOf(chosen.model);
    const isRegister = REGISTERS.some((name) => model === modelOf(name));
    const checker = isRegister ? withLostWrites(linearizable(chosen), chosen.init) : linearizable(chosen);
    // A user of `Checker.model` applies it to each key by itself.
    if (model.spansKeys !== undefined) return checker;
    return model === modelOf('owner-mutex') ? withLeases({ ...checker, model }) : { ...checker, model };
  },
  consistency: (options) => {
    const chosen = parsed('consistency', CONSISTENCY_OPTIONS, options);
    return withDurableWrites(consistency(chosen), chosen.init);
  },
  isolation: (options) => isolation(parsed('isolation', ISOLATION_OPTIONS, options)),
  predicates: (options) => predicates(parsed('predicates', PREDICATE_OPTIONS, options).level),
  append: without({ ...withLostElements(append), model: modelOf('append-list') }),
  counter: without({ ...counter, model: modelOf('counter') }),
  bank: (options) => bank(parsed('bank', BANK_OPTIONS, options)),
  eventual: (options) => eventual(parsed('eventual', EVENTUAL_OPTIONS, options)),
  lost: without(lost),
  queue: (options) => queue(parsed('queue', QUEUE_OPTIONS, options)),
  log: (options) => log(parsed('log', LOG_OPTIONS, options)),
  'object-store': (options) => objectStore(parsed('object-store', OBJECT_OPTIONS, options)),
  markers: without(markers),
  stats: without(stats),
  liveness: without(liveness),
  coverage: without(coverage),
};

/** The checkers of every run, besides the workload's. */
export const standardCheckers: readonly Checker[] = [stats, liveness, coverage];

/**
 * Resolves the checker that a workload names or supplies. Throws FaultlineError `unknown-checker` or
 * `bad-checker-options` (usage).
 */
export function checkerOf(ref: CheckerRef): Checker {
  if (!('checker' in ref)) return ref;
  const factory = checkers[ref.checker];
  if (factory !== undefined) return factory(ref.options);
  throw new FaultlineError('unknown-checker', `there is no checker "${ref.checker}"`, {
    kind: 'usage',
    hint: `Use one of: ${Object.keys(checkers).join(', ')}.`,
  });
}

function without(checker: Checker): CheckerFactory {
  return (options) => {
    parsed(checker.name, NO_OPTIONS, options ?? {});
    return checker;
  };
}

function parsed<T extends z.ZodType>(name: string, schema: T, options: unknown): z.infer<T> {
  const result = schema.safeParse(options ?? {});
  if (result.success) return result.data;
  const issue = result.error.issues[0];
  throw new FaultlineError(
    'bad-checker-options',
    `checker ${name}: ${[...(issue?.path ?? []), issue?.message ?? 'bad options'].join(': ')}`,
    {
      kind: 'usage',
      hint:
        'Only these checkers take options: linearizable, bank and eventual (model, init), consistency (level, init), ' +
        'isolation (model, level, init), predicates (level), queue (promise, acks), log (promise) and ' +
        'object-store (parts).',
    },
  );
}
