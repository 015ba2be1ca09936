import { describe, expect, it } from 'vitest';
import type { Op } from '../history/op.js';
import {
  any,
  clients,
  concat,
  eachThread,
  limit,
  onNemesis,
  onUpdate,
  repeat,
  reserve,
  type Generator,
  type SimulatedCall,
  type SimulatedOutcome,
} from './index.js';
import { ops, r, drawn, nemeses, run, invocations } from './testing/run.js';

describe('threads', () => {
  it('clients, nemeses and onNemesis route to the matching threads', () => {
    const made = invocations(
      any(
        clients(limit(20, repeat({ f: 'c' }))),
        nemeses(limit(20, repeat({ f: 'n' }))),
        onNemesis('b', limit(5, repeat({ f: 'b' }))),
      ),
    );
    for (const op of made) expect(typeof op.process).toBe(op.f === 'c' ? 'number' : 'string');
    expect(made).toHaveLength(45);
    expect(new Set(made.filter((op) => op.f === 'b').map((op) => op.process))).toEqual(new Set(['nemesis/b']));
    expect(() => run(onNemesis('c', r))).toThrow(/no nemesis "c"/);
  });

  it('a source receives only the events of its own threads', () => {
    const heard: Op[] = [];
    const listener = (): Generator => onUpdate(repeat(r, 5), (generator, event) => (heard.push(event), generator));
    run(any(clients(listener()), nemeses(repeat({ f: 'n' }, 5))));
    // The last two completions arrive after the source is done.
    expect(heard).toHaveLength(8);
    expect(heard.every((op) => typeof op.process === 'number')).toBe(true);
  });

  it('reserve divides the threads and gives the rest to others', () => {
    const made = invocations(
      limit(
        300,
        reserve(
          [
            [2, repeat({ f: 'a' })],
            [3, repeat({ f: 'b' })],
          ],
          repeat({ f: 'c' }),
        ),
      ),
      { threads: 8 },
    );
    const byF = (f: string): readonly unknown[] =>
      [...new Set(made.filter((op) => op.f === f).map((op) => op.process))].sort();
    expect(byF('a')).toEqual([0, 1]);
    expect(byF('b')).toEqual([2, 3, 4]);
    expect(byF('c')).toEqual([5, 6, 7, 'nemesis/a', 'nemesis/b']);
    expect(() => run(reserve([[4, r]]))).toThrow(/needs 4 client threads, but has only 3/);
  });

  it('reserve can be nested', () => {
    const inner = reserve([[1, repeat({ f: 'a' })]], repeat({ f: 'b' }));
    const made = invocations(
      limit(
        300,
        clients(
          reserve(
            [
              [2, repeat({ f: 'z' })],
              [3, inner],
            ],
            inner,
          ),
        ),
      ),
      { threads: 9 },
    );
    const byF = (f: string): readonly unknown[] =>
      [...new Set(made.filter((op) => op.f === f).map((op) => op.process))].sort();
    expect(byF('z')).toEqual([0, 1]);
    expect(byF('a')).toEqual([2, 5]);
    expect(byF('b')).toEqual([3, 4, 6, 7, 8]);
  });

  it('eachThread gives every thread its copy, once', () => {
    const made = invocations(eachThread(concat(...ops('a', 'b'))));
    expect(made).toHaveLength(10);
    for (const process of [0, 1, 2, 'nemesis/a', 'nemesis/b'])
      expect(made.filter((op) => op.process === process).map((op) => op.f)).toEqual(['a', 'b']);
    const values = invocations(eachThread(limit(1, drawn))).map((op) => op.value);
    expect(new Set(values).size).toBe(5);
  });

  it('after a crash, eachThread continues', () => {
    const model = ({ time }: SimulatedCall): SimulatedOutcome => ({ type: time === 0 ? 'info' : 'ok', latencyMs: 1 });
    const twice = concat(...ops('a', 'b'));
    expect(invocations(clients(eachThread(twice)), { model, threads: 1 }).map((op) => [op.process, op.f])).toEqual([
      [0, 'a'],
      [1, 'b'],
    ]);
  });
});
