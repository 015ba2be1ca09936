export { EVENTUAL } from '../../src/internal.js';

export const EVENTUAL_SENTENCE = 'In the end, all nodes agreed and had every acknowledged write.';

/** The models that have the promise, with the names of their writes. `broadcast` is Maelstrom's. */
export const EVENTUAL_WRITES = {
  set: ['add', 'broadcast'],
  'append-list': ['append'],
  counter: ['add'],
  'grow-only-counter': ['add'],
} as const satisfies Readonly<Record<string, readonly string[]>>;

export type EventualModel = keyof typeof EVENTUAL_WRITES;

export const EVENTUAL_MODELS = Object.keys(EVENTUAL_WRITES) as readonly EventualModel[];

export function isCounter(model: EventualModel): boolean {
  return model.endsWith('counter');
}

export function isEventualModel(name: string): name is EventualModel {
  return Object.hasOwn(EVENTUAL_WRITES, name);
}
