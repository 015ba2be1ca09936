import fc from 'fast-check';
import {
  any,
  clients,
  concat,
  cycle,
  delay,
  eachThread,
  limit,
  mix,
  onUpdate,
  phases,
  repeat,
  sleep,
  stagger,
  synchronize,
  timeLimit,
  untilOk,
  type Source,
} from '../index.js';
import { r, drawn, nemeses } from './run.js';

/** Random nestings of all combinators. Each either ends by itself or waits for the clock. */
export const { tree: terminating } = fc.letrec<{ tree: Source }>((tie) => {
  const sub = tie('tree');
  const subs = fc.array(sub, { minLength: 1, maxLength: 3 });
  const ms = fc.integer({ min: 0, max: 20 });
  const count = fc.integer({ min: 0, max: 6 });
  return {
    tree: fc.oneof(
      { depthSize: 'medium', withCrossShrink: true },
      fc.constantFrom<Source>(r, drawn, { f: 'x', value: 1, key: 'k' }, repeat(r, 4), sleep(3)),
      subs.map((all) => concat(...all)),
      subs.map((all) => mix(all)),
      subs.map((all) => any(...all)),
      subs.map((all) => phases(...all)),
      fc.tuple(count, sub).map(([n, child]) => limit(n, child)),
      fc.tuple(count, sub).map(([n, child]) => cycle(child, n)),
      fc.tuple(count, sub).map(([n, child]) => repeat(child, n)),
      fc.tuple(ms, sub).map(([n, child]) => timeLimit(n, child)),
      fc.tuple(ms, sub).map(([n, child]) => stagger(n, child)),
      fc.tuple(ms, sub).map(([n, child]) => delay(n, child)),
      sub.map((child) => synchronize(child)),
      sub.map((child) => eachThread(limit(5, child))),
      sub.map((child) => untilOk(child)),
      sub.map((child) => clients(child)),
      sub.map((child) => nemeses(child)),
      sub.map((child) => onUpdate(child, (generator) => generator)),
    ),
  };
});
