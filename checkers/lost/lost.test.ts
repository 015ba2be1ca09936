import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { History, transactionsOf, type Op } from '../../src/internal.js';
import { modelOf } from '../linearizable/index.js';
import { historyOf, operationsOf } from '../testing/arbitrary.js';
import { bruteForce } from '../testing/brute-force.js';
import { readSetMachine } from '../testing/machines.js';
import { CONTEXT, history, script } from '../testing/script.js';
import { checkerOf } from '../index.js';
import { lost } from './index.js';

const check = (ops: readonly Op[]): ReturnType<typeof lost.check> => lost.check(History.from(ops), CONTEXT);

describe('lost elements', () => {
  it('are found only in sets that are not linearizable', async () => {
    let found = 0;
    await fc.assert(
      fc.asyncProperty(historyOf(readSetMachine, { maxOps: 7, processes: 3, edited: true }), async (ops) => {
        if ((await check(ops)).valid === true) return;
        found++;
        expect(bruteForce(operationsOf(ops), modelOf('set'))).toBe(false);
      }),
      { numRuns: 3000 },
    );
    expect(found).toBeGreaterThan(10);
  });

  it.each([
    [
      'an element that only a stale read lacks',
      ['0 add 1', '0 ok 1', '1 read null', '1 ok []', '1 read null', '1 ok [1]'],
    ],
    ['an element whose addition is in doubt', ['0 add 1', '0 info 1', '1 read null', '1 ok []']],
    ['an element that nobody could have read', ['1 read null', '0 add 1', '0 ok 1', '1 ok []']],
  ])('are not %s', async (_, lines) => {
    expect((await check(script(...lines))).valid).toBe(true);
  });
});

it.each([
  ['final', ['stale-read', 'lost-acknowledged']],
  ['heal', ['stale-read']],
])('an append that was read, and is gone in the phase %s, gives %j', async (value, kinds) => {
  const calls = script('0 append 1', '0 ok 1', '0 read null', '0 ok [1]', '0 read null', '0 ok []');
  const ops = calls.toSpliced(4, 0, { index: 0, time: 0, process: 'runner', type: 'info', f: 'phase', value });
  const numbered = History.from(ops.map((op, index) => ({ ...op, index, time: index })));
  const { anomalies } = await checkerOf({ checker: 'append' }).check(numbered, CONTEXT);
  expect(anomalies.map(({ kind }) => kind)).toEqual(kinds);
});

describe('a loss', () => {
  const S = 1e9;
  const client = (
    process: number,
    type: Op['type'],
    f: string,
    value: unknown,
    time: number,
    node = 'n1',
  ): Omit<Op, 'index'> => ({ process, type, f, value, time: time * S, node, key: 'k0' });
  const nemesis = (type: Op['type'], f: string, value: unknown, time: number): Omit<Op, 'index'> => ({
    process: 'nemesis/partition',
    type,
    f,
    value,
    time: time * S,
  });
  const added = (value: number, time: number, node = 'n1'): readonly Omit<Op, 'index'>[] => [
    client(0, 'invoke', 'add', value, time, node),
    client(0, 'ok', 'add', value, time, node),
  ];
  const cut = { kind: 'leader', targets: ['n1'], grudge: { n1: ['n2', 'n3'], n2: ['n1'], n3: ['n1'] } };

  it('names its size, the acknowledging node, the time, the partition and the next leader', async () => {
    const events = history(
      ...added(1, 1),
      nemesis('invoke', 'start', null, 2),
      nemesis('info', 'start', cut, 2),
      ...added(2, 2.5),
      client(1, 'invoke', 'read', null, 3),
      client(1, 'ok', 'read', [1, 2], 3),
      ...added(3, 3.5),
      { process: 'monitor', type: 'info', f: 'leader', value: { node: 'n3', term: '1' }, time: 4 * S },
      nemesis('invoke', 'stop', null, 5),
      nemesis('info', 'stop', cut, 5),
      ...added(4, 7.5),
      client(1, 'invoke', 'read', null, 8),
      client(1, 'ok', 'read', [1], 8),
    );
    const { valid, summary, anomalies } = await lost.check(events, CONTEXT);
    expect([valid, summary]).toEqual([false, '3 of 4 acknowledged elements are missing from the final reads']);
    expect(anomalies.map(({ message }) => message)).toEqual([
      '2 acknowledged elements are gone: no final read contains them. ' +
        'All were acknowledged by n1 between 2.5 s and 3.5 s, while it was cut off from n2 and n3 (partition leader, ' +
        '2.0 s to 5.0 s). n3 became the leader at 4.0 s. 1 of them had been read before.',
      'The acknowledged element 4 is gone: no final read contains it. It was acknowledged by n1 at 7.5 s, ' +
        'after a time when it was cut off from n2 and n3 (partition leader, until 5.0 s).',
    ]);
  });

  /** n1 is cut off from 2 s to 5 s and killed at 30 s. Every addition is lost. */
  async function findings(...additions: readonly Omit<Op, 'index'>[]): Promise<readonly string[]> {
    const kill = { process: 'nemesis/kill' };
    const events = [
      ...(['invoke', 'info'] as const).flatMap((type) => [
        nemesis(type, 'start', cut, 2),
        nemesis(type, 'stop', cut, 5),
        { ...nemesis(type, 'start', { kind: 'one', targets: ['n1'] }, 30), ...kill },
      ]),
      ...additions,
      client(1, 'invoke', 'read', null, 40),
      client(1, 'ok', 'read', [], 40),
    ];
    const { anomalies } = await lost.check(history(...events.sort((a, b) => a.time - b.time)), CONTEXT);
    return anomalies.map(({ brief, message }) => `${brief} ${message}`);
  }

  it('is one finding that names no node if the clients were only given theirs', async () => {
    const routed = [...added(1, 3, 'n2'), ...added(2, 4, 'n3')].map(({ node = '', ...event }) => ({
      ...event,
      ...(event.type === 'invoke' ? { node } : {}),
      routed: true as const,
    }));
    expect(await findings(...routed)).toEqual([
      'The system acknowledged 2 elements, starting with 1 for k0, that are missing from the final reads. ' +
        '2 acknowledged elements are gone: no final read contains them. All were acknowledged between 3.0 s and ' +
        '4.0 s, while a fault was active (partition leader of n1, 2.0 s to 5.0 s).',
    ]);
  });

  it('is one finding if several nodes passed the acknowledgments on', async () => {
    expect(await findings(...added(1, 3, 'n2'), ...added(2, 3.5), ...added(3, 4))).toEqual([
      expect.stringMatching(/^The system acknowledged 3 .* \(2 by n1 and 1 by n2\)/),
    ]);
  });

  it('includes what was acknowledged just before and after its fault', async () => {
    expect(await findings(...added(1, 1.9), ...added(2, 3), ...added(3, 5.5), ...added(4, 6.2))).toEqual([
      expect.stringMatching(/^n1 acknowledged 4 elements, including 2 .* 6.2 s, 1 of them while it was cut off/),
    ]);
  });

  it('is blamed on the kill that followed, not on the fault that was long over', async () => {
    const kill = (f: 'start' | 'stop', time: number): readonly Omit<Op, 'index'>[] =>
      (['invoke', 'info'] as const).map((type) => ({
        process: 'nemesis/kill',
        type,
        f,
        value: type === 'invoke' ? null : { kind: 'one', targets: ['n1'] },
        time: time * S,
      }));
    const { anomalies } = await lost.check(
      history(
        ...kill('start', 1),
        ...kill('stop', 2),
        ...added(1, 9),
        ...kill('start', 9.5),
        ...kill('stop', 11),
        client(1, 'invoke', 'read', null, 12),
        client(1, 'ok', 'read', [], 12),
      ),
      CONTEXT,
    );
    expect(anomalies[0]?.message).toContain(
      'acknowledged by n1 at 9.0 s, before a fault (kill one of n1, from 9.5 s).',
    );
  });
});

describe('a write to a register', () => {
  const txn = (...steps: string[]): string[] => {
    const done = `[${steps.map((step) => step.replace(/(\w) (\w+)/, '["$1","x",$2]')).join()}]`;
    return [`0 txn ${done.replace(/"r","x",\w+/g, '"r","x",null')}`, `0 ok ${done}`];
  };
  const lostAfter = async (load: string[][], last: string, final = true): Promise<unknown> => {
    const note = { process: 'runner', type: 'info', f: 'phase', value: final ? 'final' : 'load' };
    const ops = [...script(...load.flat()), note, ...script(...txn(`r ${last}`))];
    return (await check(ops.map((op, index) => ({ ...op, index, time: index }) as Op))).details?.['lost'];
  };
  const CHAIN = [txn('r null', 'w 1'), txn('r 1', 'w 2'), txn('r 2', 'w 3')];

  it.each<[string, string[][], string, number]>([
    ['the last of a chain', CHAIN, '3', 0],
    ['the first of a chain', CHAIN, '1', 2],
    ['nothing', CHAIN, 'null', 3],
    ['the winner of a lost update, which weak levels allow', [...CHAIN, txn('r 1', 'w 4')], '4', 0],
    ['either of two blind writes', [txn('w 1'), txn('w 2')], '1', 0],
    ['a value that was written again', [...CHAIN, txn('r 3', 'w 1')], '1', 0],
    ['a null that was written', [...CHAIN, txn('r 3', 'w null')], 'null', 0],
  ])('counts as lost as it must if the register ends with %s', async (_, load, last, count) => {
    expect(await lostAfter(load, last)).toBe(count);
  });

  it('is not lost without a final phase, because the last read may be stale', async () => {
    expect(await lostAfter(CHAIN, 'null', false)).toBe(0);
  });
});

describe('the final reads of transactions', () => {
  /** Steps such as `n1 x + 1` (an append), `n2 x [1]` (a read), `final` and `wait`, which lets 0.6 s pass. */
  async function judge(text: string, livenessBoundMs = 60_000) {
    const ops: Omit<Op, 'index'>[] = [];
    let time = 0;
    for (const step of text.split('; ')) {
      time += step === 'wait' ? 600e6 : 1000;
      const [node = '', key, word = '', appended] = step.split(' ');
      if (step === 'final') ops.push({ process: 'runner', type: 'info', f: 'phase', value: 'final', time });
      if (key === undefined) continue;
      const done = appended === undefined ? ['r', 'a', JSON.parse(word)] : ['append', 'a', Number(appended)];
      const asked = appended === undefined ? ['r', 'a', null] : done;
      const op = { process: 0, f: 'txn', node, key, time };
      ops.push({ ...op, type: 'invoke', value: [asked] }, { ...op, type: 'ok', value: [done] });
    }
    const recorded = history(...ops);
    const context = { ...CONTEXT, livenessBoundMs };
    const result = await lost.check(recorded, context);
    // A table that has been taken apart into steps lets the checker skip the keys that are intact.
    transactionsOf(recorded.table, { hasLists: true });
    expect(await lost.check(recorded, context)).toEqual(result);
    return result;
  }
  const START = 'n1 x + 1; n1 y + 2; final; n1 y + -1';

  it.each([
    ['have everything', 'n1 y [2]; n1 x [1]', true],
    ['have everything at one node', 'n1 y [2]; n1 x [1]; n2 y []', true],
    ['lack a write after the probe', 'n1 y [2,-1]; n1 x []', false],
    ['lack it also at a node that is stuck', 'n1 y [2,-1]; n1 x []; n2 y []; n2 x []', false],
    ['lack it before the probe', 'n1 x []; n1 y [2,-1]', 'unknown'],
    ['lack it soon after a late probe', 'wait; n1 y []; n1 y [2,-1]; n1 x []', 'unknown'],
    ['lack it long after a late probe', 'wait; n1 y []; n1 y [2,-1]; wait; wait; wait; wait; n1 x []', false],
    ['lack it at the one node that read it', 'n1 y [2,-1]; n1 x []; n2 y [2,-1]', 'unknown'],
    ['leave out a key', 'n1 y [2,-1]', 'unknown'],
  ])('that %s', async (_, reads, valid) => expect((await judge(`${START}; ${reads}`)).valid).toBe(valid));

  it('prove a loss without a probe once the bound is over', async () => {
    const { anomalies } = await judge(`${START}; wait; n1 y []; n1 x []`, 500);
    expect(anomalies[0]?.message).toContain('The nodes had at least 500 ms to catch up.');
  });

  it('say how many keys they left out, whatever the verdict', async () => {
    for (const read of ['n1 y [2,-1]', 'n1 y [-1]'])
      expect((await judge(`${START}; ${read}`)).extent?.remarks).toEqual(['1 of 2 keys not read in the end']);
  });
});
