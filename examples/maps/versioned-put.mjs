// A key-value store whose put takes effect only if it names the key's current version. The records are Porcupine's
// operations, as the labs of MIT's course 6.5840 make them. This module is both the map and the model:
//
//   faultline check versioned-put.ndjson --map versioned-put.mjs --model versioned-put.mjs
import { defineModel } from 'faultline';

export const model = defineModel({
  name: 'versioned-kv',
  operations: { get: 'null -> { value, version }', put: '{ value, version } -> whether it took effect' },
  init: () => ({ value: '', version: 0 }),
  apply(state, { f, argument }) {
    if (f === 'get') return { state, result: state };
    if (argument.version !== state.version) return { state, result: false };
    return { state: { value: argument.value, version: state.version + 1 }, result: true };
  },
});

// After any other error, such as ErrMaybe, the outcome is unknown.
const ANSWERS = ['OK', 'ErrNoKey', 'ErrVersion'];

export default function map({ ClientId, Input, Call, Output, Return }) {
  const type = ANSWERS.includes(Output.Err) ? 'ok' : 'info';
  const call = { process: ClientId, key: Input.Key, start: Call, end: Return, type };
  const found = { value: Output.Value ?? '', version: Output.Version ?? 0 };
  if (Input.Op === 0) return { ...call, f: 'get', result: found };
  return { ...call, f: 'put', value: { value: Input.Value, version: Input.Version }, result: Output.Err === 'OK' };
}
