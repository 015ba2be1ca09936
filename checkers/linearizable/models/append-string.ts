import type { Model, ModelOp } from '../model.js';

/**
 * A string that is replaced, grown at its end and read: a value of the key-value service of MIT's 6.824 labs, as in
 * Porcupine's corpus.
 */
export const appendString: Model<string> = {
  name: 'append-string',
  description: 'A string: put replaces it, append grows it at its end, get reads it.',
  operations: {
    get: 'null -> the string; null counts as empty',
    put: 'a string -> anything',
    append: 'a string -> anything',
  },
  init: (initial) => (typeof initial === 'string' ? initial : ''),
  complaint: (op) => {
    const value = op.f === 'get' ? (op.result ?? '') : op.argument;
    return typeof value === 'string' ? undefined : `the value of a ${op.f} is a string`;
  },
  step: (state, op) => {
    if (op.f === 'get') return textOf(op) === state ? state : undefined;
    return op.f === 'put' ? String(op.argument) : state + String(op.argument);
  },
  key: (state) => state,
  show: (state) => JSON.stringify(state),
  leadsTo: (state, op) => op.f !== 'get' || textOf(op).startsWith(state),
  observes: (op) => op.f === 'get',
  blind: (op) => op.f !== 'get',
  overwrites: (op) => op.f === 'put',
  isBlind: (op) => op.f !== 'get',
  witnesses: (gets) => {
    const longest = longestOf(gets.map(textOf));
    return ({ argument }) => longest.some((text) => text.includes(String(argument)));
  },
};

function textOf(get: ModelOp): string {
  return typeof get.result === 'string' ? get.result : '';
}

/**
 * Texts of which every other one is a beginning, or nearly: only neighbours are compared, as texts grow in about the
 * order in which they were read.
 */
function longestOf(texts: readonly string[]): readonly string[] {
  const longest: string[] = [];
  for (const text of texts) {
    const last = longest.at(-1);
    if (last?.startsWith(text) === true) continue;
    if (last !== undefined && text.startsWith(last)) longest.pop();
    longest.push(text);
  }
  return longest;
}

/**
 * The key-value service of Porcupine's corpus and of MIT's 6.824 labs: get, put and append of strings. Operations name
 * their key as the key of the operation, so that every key is an object of its own, and one object is exactly an
 * `append-string`.
 */
export const kv: Model<string> = {
  ...appendString,
  name: 'kv',
  description: 'A key-value store of strings (get, put, append): every key is an append-string.',
};
