import { FaultlineError } from '../../../src/internal.js';
import type { AnyModel, Model } from '../model.js';
import { appendList } from './append-list.js';
import { appendString, kv } from './append-string.js';
import { counterModel, growOnlyCounter } from './counter.js';
import { consensus } from './consensus.js';
import { listAppend } from './list-append.js';
import { multiRegister } from './multi-register.js';
import { fencedMutex, mutex, ownerMutex } from './mutex.js';
import { fifoQueue, unorderedQueue } from './queue.js';
import { setModel } from './set.js';
import { uniqueIds } from './unique-ids.js';
import { priorityQueue } from './priority-queue.js';
import { casRegister, register } from './register.js';
import { stack } from './stack.js';

/** The models, by the names that `--model` accepts. */
export const models: Readonly<Record<string, AnyModel>> = Object.fromEntries(
  [
    register,
    casRegister,
    opaque(appendString),
    opaque(appendList),
    opaque(counterModel),
    fifoQueue,
    unorderedQueue,
    setModel,
    growOnlyCounter,
    mutex,
    ownerMutex,
    fencedMutex,
    uniqueIds,
    multiRegister,
    listAppend,
    kv,
    consensus,
    opaque(stack),
    opaque(priorityQueue),
  ].map((model) => [model.name, model]),
);

/** The models whose operations are transactions. */
export const TRANSACTION_MODELS = ['list-append', 'multi-register'] as const;
export type TransactionModel = (typeof TRANSACTION_MODELS)[number];

export function isTransactionModel(name: string): name is TransactionModel {
  return TRANSACTION_MODELS.some((model) => model === name);
}

/** Translates Elle's name for a model or workload, unless `table` has something of that name. */
export function ownName(name: string, table: object = models): string {
  return name === 'rw-register' && !Object.hasOwn(table, name) ? multiRegister.name : name;
}

/** Resolves a model or its name. Throws FaultlineError `unknown-model` (usage), which lists the valid names. */
export function modelOf(model: string | AnyModel): AnyModel {
  if (typeof model !== 'string') return model;
  const found = models[ownName(model)];
  if (found !== undefined) return found;
  throw new FaultlineError('unknown-model', `there is no model "${model}"`, {
    kind: 'usage',
    hint: `Use one of: ${Object.keys(models).join(', ')}.`,
  });
}

/** What a model says about its operations, as opposed to the shortcuts that follow from its `step`. */
const PLAIN_PARTS = ['name', 'description', 'operations', 'init', 'key', 'show', 'complaint', 'echoes', 'silent'];

/** Like `modelOf`, for a user's model. A copy of a built-in model with another `step` loses those shortcuts. */
export function usersModelOf(model: string | AnyModel): AnyModel {
  const builtIns = Object.values<object>(models) as readonly Readonly<Record<string, unknown>>[];
  const parts = Object.entries(modelOf(model));
  const isCopied = ([name, part]: [string, unknown]): boolean => builtIns.some((other) => other[name] === part);
  const kept = parts.filter((entry) => PLAIN_PARTS.includes(entry[0]) || entry[1] === undefined || !isCopied(entry));
  const keepsRules = parts.some((entry) => entry[0] === 'step' && isCopied(entry));
  return keepsRules || kept.length === parts.length
    ? modelOf(model)
    : (Object.fromEntries(kept) as unknown as AnyModel);
}

/** Returns a sentence that lists the models that support all of the named operations. */
export function whoKnows(names: readonly string[]): string {
  const knowing = Object.values(models).filter(({ operations }) => names.every((f) => Object.hasOwn(operations, f)));
  if (knowing.length === 0) return 'No built-in model supports all operations of this history.';
  return `Models that support all operations of this history: ${knowing.map(({ name }) => name).join(', ')}.`;
}

/** Erases the type of a model's states. */
function opaque<S>(model: Model<S>): AnyModel {
  const show = model.show?.bind(model);
  // The casts are safe because callers only pass back states that the model returned.
  return {
    ...model,
    init: (initial) => model.init(initial),
    step: (state, op) => model.step(state as S, op),
    key: (state) => model.key(state as S),
    ...(show === undefined ? {} : { show: (state: unknown) => show(state as S) }),
  };
}
