/** The generators that the package exports as `gen`. */
export { concat, fromArray } from './concat.js';
export { repeat } from './cycle.js';
export { eachThread } from './each.js';
export { sleep } from './pace.js';
export type { OpSpec, Source } from './source.js';
export { withState } from './state.js';
export type { Generator, GeneratorContext } from './types.js';
export { untilOk } from './until-ok.js';
