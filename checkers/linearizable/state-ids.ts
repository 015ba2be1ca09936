import { isSameStructure, structureOf } from '../own-model/structure.js';
import type { AnyModel } from './model.js';

type Keyed = Pick<AnyModel, 'key' | 'keyIsHash' | 'assertState'>;

/** Numbers a model's states, so that two get the same number only if they are equal. */
export class StateIds {
  /** The state of each number. */
  readonly states: unknown[] = [];
  /** The key of the state that was last asked about. */
  lastKey = '';
  readonly #model: Keyed;
  readonly #isHash: boolean;
  readonly #ids = new Map<string, number>();
  /** Whether different states have had the same key. */
  #hasCollided = false;

  constructor(model: Keyed) {
    this.#model = model;
    this.#isHash = model.keyIsHash === true;
  }

  id(state: unknown): number {
    const key = this.#model.key(state);
    const id = this.#idByKey(key, state);
    const first = this.states[id];
    if (!this.#isHash || first === state) return id;
    if (!this.#hasCollided && isSameStructure(first, state)) return id;
    // A key that loses contents may lose their order too, and may be the same for all states.
    this.#hasCollided = true;
    const structure = structureOf(state);
    return structure === structureOf(first) ? id : this.#idByKey(`${key}\0${structure}`, state);
  }

  #idByKey(key: string, state: unknown): number {
    this.lastKey = key;
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    this.#model.assertState?.(state, key);
    this.#ids.set(key, this.states.length);
    return this.states.push(state) - 1;
  }
}

export function isSameState(model: Keyed, a: unknown, b: unknown): boolean {
  if (a === b) return true;
  return model.key(a) === model.key(b) && (model.keyIsHash !== true || isSameStructure(a, b));
}
