import { expect, it } from 'vitest';
import { shardsNote } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { realClock } from '../../../src/time/clock.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { Recorder } from '../record/recorder.js';
import { ShardNotes } from '../record/shard-notes.js';
import { shardCause } from './shard-cause.js';

/** The keys of a transaction, each with its shard if that is known. */
type Transaction = Readonly<Record<string, string | undefined>>;

function recorded(transactions: readonly Transaction[]): readonly Op[] {
  const ops: Op[] = [];
  const recorder = new Recorder(realClock(), (op) => ops.push(op));
  let current: Transaction = {};
  const notes = new ShardNotes({ shardOf: (_, name) => current[name] }, recorder);
  for (current of transactions) {
    for (const type of ['invoke', 'ok'] as const) {
      const event = {
        process: 0,
        type,
        f: 'txn',
        key: 'k1',
        value: Object.keys(current).map((name) => ['r', name, null]),
      };
      notes.observe(event);
      recorder.record(event);
    }
  }
  return ops;
}

const APART = { a: 'east', b: 'west' };

it.each<[string, Transaction[], string | undefined]>([
  ['on two shards', [APART, APART], 'east held k1/a, and west held k1/b'],
  [
    'on two shards, with one that is not in common',
    [{ ...APART, c: 'west' }, APART],
    'east held k1/a, and west held k1/b',
  ],
  ['of which two share a shard', Array(2).fill({ c: 'east', ...APART }), 'east held k1/a and k1/c, and west held k1/b'],
  ['on one shard', Array(2).fill({ a: 'east', b: 'east' }), undefined],
  ['of which one has moved', [APART, { a: 'north', b: 'west' }], undefined],
  ['of which one is moving', [APART, { a: undefined, b: 'west' }], undefined],
  ['on unknown shards', Array(2).fill({ a: undefined, b: undefined }), undefined],
])('describes transactions with keys %s', (_, transactions, places) => {
  const ops = recorded(transactions);
  const cast = ops.filter(({ type }) => type === 'ok').map(({ index }) => ({ event: index, name: 'T', steps: [] }));
  expect(shardCause({ cast }, AnalyzedHistory.from(ops))).toBe(places && `These transactions span shards: ${places}.`);
});

it('notes a key only at its first use and when it moves', () => {
  const ops = recorded([APART, APART, { a: undefined }, { a: 'west', b: 'west' }]);
  expect(ops.map(shardsNote).filter(Boolean)).toEqual([
    { 'k1/a': 'east', 'k1/b': 'west' },
    { 'k1/a': null },
    { 'k1/a': 'west' },
  ]);
});
