/** Finds the sets of an EDN history that stand where a model needs a list. */
import { FaultlineError, STEPPED, type OpTable, type SetUse } from '../../src/internal.js';

/** By model, the operations whose value is a list in which the order matters. */
const ORDERED_VALUES: Readonly<Record<string, readonly string[]>> = {
  'cas-register': ['cas'],
  'append-list': ['read'],
  'fifo-queue': ['drain'],
  log: STEPPED,
  bank: ['read', 'balances'],
  'bank-with-overdraft': ['read', 'balances'],
};
/** The models whose steps return lists. */
const ORDERED_RESULTS: readonly string[] = ['list-append', 'log'];
const TRANSACTIONAL: readonly string[] = ['list-append', 'multi-register'];

/** Throws FaultlineError `history-format` (usage) if the verdict would rest on the order of a set. */
export function assertOrdered({ sets = [] }: OpTable, model: string, promise: string | undefined, name: string): void {
  const use = sets.find((set) => needsOrder(set, model, promise ?? ''));
  if (use === undefined) return;
  const checked = model === 'queue' ? `the promise ${promise}` : `the model ${model}`;
  const message = `${name}: event ${use.event} (${use.f}) has a set where ${checked} needs a list: a set has no order`;
  const hint = 'Have the client record a vector, with the elements in the order in which it got them.';
  throw new FaultlineError('history-format', message, { kind: 'usage', hint });
}

function needsOrder({ f, place }: SetUse, model: string, promise: string): boolean {
  if (place === 'step') return ORDERED_RESULTS.includes(model);
  if (model === 'queue') return f === 'drain' && promise.includes('fifo');
  return TRANSACTIONAL.includes(model) || ORDERED_VALUES[model]?.includes(f) === true;
}
