import { describe, expect, it } from 'vitest';
import { History, type Op } from '../../src/internal.js';
import { checkerOf } from '../index.js';
import { checkIsolation, checkLinearizable, listAppendModel } from '../library.js';
import { promisesOf } from '../model-table.js';
import { CONTEXT, script } from '../testing/script.js';
import { ISOLATION_LEVELS, type IsolationLevel } from './levels.js';
import { storeHistory } from './testing/store.js';

const checker = (level: IsolationLevel, model = 'list-append') =>
  checkerOf({ checker: 'isolation', options: { model, level } });
const txn = (process: number, asked: string, answered = asked) => [
  `${process} txn ${asked}`,
  `${process} ok ${answered}`,
];
const REPEATED = script(
  ...txn(0, '[["w","x",1]]'),
  ...txn(0, '[["w","x",1]]'),
  ...txn(0, '[["r","x",null]]', '[["r","x",1]]'),
);

describe('the checker isolation', () => {
  it('judges all groups of a run as one graph', async () => {
    // Each session writes to one group and then misses the other session's write to the other group.
    const ops = script(
      ...txn(0, '[["append","a",1]]'),
      ...txn(1, '[["append","a",1]]'),
      ...[0, 1].flatMap((process) => txn(process, '[["r","a",null]]', '[["r","a",[]]]')),
      ...txn(2, '[["r","a",null]]', '[["r","a",[1]]]'),
    ).map((op): Op => ({ ...op, key: 'kllkk'.charAt(op.index >> 1) }));
    const verdict = async (level: IsolationLevel) => (await checker(level).check(History.from(ops), CONTEXT)).valid;
    expect([await verdict('serializable'), await verdict('strong-session-serializable')]).toEqual([true, false]);
  });

  it('searches a run with repeated values at the strict level, which can only prove the others', async () => {
    const check = (level: IsolationLevel) => checker(level, 'multi-register').check(History.from(REPEATED), CONTEXT);
    expect(await check('strict-serializable')).toMatchObject({ valid: true });
    for (const level of ISOLATION_LEVELS) expect(await check(level)).toMatchObject({ valid: true });
    const stale = History.from(
      script(
        ...[1, 2, 1].flatMap((value) => txn(0, `[["w","x",${value}]]`)),
        ...txn(1, '[["r","x",null]]', '[["r","x",1]]'),
        ...txn(1, '[["r","x",null]]', '[["r","x",2]]'),
      ),
    );
    const open = await checker('serializable', 'multi-register').check(stale, CONTEXT);
    expect(open).toMatchObject({ valid: 'unknown', reason: { kind: 'repeated-values' } });
  });

  it.each(['isolation', 'linearizable'])('stands in for %s at every level, beside lost', (name) => {
    const lost = { checker: 'lost' };
    const promises = promisesOf({ checkers: [lost, { checker: name, options: { model: 'multi-register', init: 0 } }] });
    expect(Object.keys(promises)).toEqual(ISOLATION_LEVELS);
    expect(promises['causal']?.checkers).toEqual([
      lost,
      { checker: 'isolation', options: { model: 'multi-register', level: 'causal', init: 0 } },
    ]);
  });
});

describe('checkIsolation', () => {
  it.each([true, false])('infers the model, and judges the promised level (lists: %s)', (hasLists) => {
    const history = storeHistory({ hasLists, bug: 'write-skew', transactions: 300 });
    expect(checkIsolation(history, { promise: 'snapshot-isolation' })).toMatchObject({ valid: true, anomalies: [] });
    const { valid, levels, strongest, anomalies } = checkIsolation(history, { promise: 'serializable' });
    expect([valid, levels['strict-serializable']]).toEqual([false, false]);
    expect(strongest).toContain('strong-snapshot-isolation');
    expect(anomalies[0]?.code).toBe('G2-item');
    expect(checkIsolation(history, { explain: false })).toMatchObject({ valid: false, anomalies: [] });
  });

  it('takes keys with an initial value for registers, even if that is an array', () => {
    const read = { f: 'txn', value: [['r', 'x', null]], result: [['r', 'x', [1]]], start: 0, end: 1 };
    expect(checkIsolation([read], { initial: [1] }).valid).toBe(true);
  });

  it('collects fewer cycles if each is as long as the history', () => {
    const txn = (start: number, value: unknown) => ({ f: 'txn', value, result: value, start, end: start + 0.5 });
    const reads = Array.from({ length: 10_000 }, (_, i) => ['r', 'x', i === 0 ? null : i]);
    const updates = reads.map((read, i) => txn(i, [read, ['w', 'x', i + 1]]));
    // On a busy machine, the usual time limit would end the explanation.
    const options = { promise: 'read-atomic', timeLimitMs: 3_600_000 } as const;
    const { anomalies } = checkIsolation([...updates, txn(updates.length, reads)], options);
    expect(anomalies[0]?.kind).toBe('internal');
    expect(anomalies[0]?.tally).not.toContain('1,000');
  });

  it('takes operations without processes, and locates a finding among them', () => {
    const update = (value: number, start: number) => ({
      ...{ f: 'txn', start, end: start + 1 },
      value: [
        ['r', 'x', null],
        ['w', 'x', value],
      ],
      result: [
        ['r', 'x', 0],
        ['w', 'x', value],
      ],
    });
    const history = [update(2, 10), update(1, 0)];
    const options = { model: 'rw-register', initial: 0 } as const;
    expect(checkIsolation(history, { ...options, promise: 'snapshot-isolation' }).anomalies).toMatchObject([
      { kind: 'lost-update', at: [1, 0] },
    ]);
    expect(checkIsolation(history, { ...options, promise: 'causal', allowUnknown: true }).levels.causal).toBe(true);
  });

  it('passes no store that forgets every write', () => {
    const history = script(...txn(0, '[["append","x",1]]'), ...txn(1, '[["r","x",null]]', '[["r","x",[]]]'));
    const options = { model: listAppendModel, promise: 'serializable' } as const;
    expect(() => checkIsolation(history, options)).toThrow("no transaction read another one's write");
    expect(checkIsolation(history, { ...options, allowUnknown: true })).toMatchObject({
      valid: 'unknown',
      coverage: { readsOfOthers: 0 },
    });
  });

  it('refuses unknown names', () => {
    expect(() => checkIsolation([], { promise: 'cache' as 'causal' })).toThrow('there is no isolation level "cache"');
    expect(() => checkIsolation([], { model: 'set' as 'list-append' })).toThrow('no model of transactions "set"');
  });

  it('decides the strict level if values repeat, which proves the others', () => {
    expect(checkLinearizable(REPEATED, 'rw-register').valid).toBe(true);
    for (const promise of ISOLATION_LEVELS)
      expect(checkIsolation(REPEATED, { promise })).toMatchObject({
        valid: true,
        strongest: ['strict-serializable'],
        coverage: { committed: 3, reads: 1, readsOfOthers: 1, keys: 1 },
      });
    const stale = script(
      ...[1, 1, 2].flatMap((value) => txn(0, `[["w","x",${value}]]`)),
      ...txn(1, '[["r","x",null]]', '[["r","x",1]]'),
    );
    expect(checkIsolation(stale)).toMatchObject({ valid: false, levels: { serializable: 'unknown' }, strongest: [] });
    expect(() => checkIsolation(stale, { promise: 'serializable' })).toThrow(
      expect.objectContaining({ code: 'repeated-values' }) as Error,
    );
  });
});
