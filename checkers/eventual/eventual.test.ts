import { describe, expect, it } from 'vitest';
import { History, type CheckResult, type Op } from '../../src/internal.js';
import { CONTEXT } from '../testing/script.js';
import { eventual } from './index.js';
import type { EventualModel } from './promise.js';
import { sumsOf } from './sums.js';

/**
 * Events from steps such as `0 add 1` and `1@n2 final [1]`, a millisecond apart. A step is a whole operation, unless it
 * ends with `...`; then `0 ok 1` completes it. `! kill` is an event of a nemesis, `~ load` begins a phase of a run, and
 * `wait` lets a second pass.
 */
function events(text: string): readonly Op[] {
  const ops: Op[] = [];
  let time = 0;
  const push = (op: Omit<Op, 'index' | 'time'>): number => ops.push({ ...op, index: ops.length, time: (time += 1e6) });
  for (const step of text.split('; ')) {
    const [who = '', word = '', json = 'null', end = 'ok'] = step.split(' ');
    const [process, node] = who.split('@');
    if (who === 'wait') time += 1e9;
    else if (who === '~') push({ process: 'runner', type: 'info', f: 'phase', value: word });
    else if (who === '!') push({ process: 'nemesis', type: 'info', f: word, value: null });
    else {
      const [f, value] = [word === 'final' ? 'read' : word, JSON.parse(json) as unknown];
      const op = {
        process: Number(process),
        f,
        ...(node && { node }),
        ...(word === 'final' && { final: true as const }),
      };
      if (word !== 'ok') push({ ...op, type: 'invoke', value: f === 'read' ? null : value });
      if (end !== '...') push({ ...op, type: end as Op['type'], value });
    }
  }
  return ops;
}

const check = (model: EventualModel, text: string, init?: unknown): Promise<CheckResult> =>
  eventual({ model, init }).check(History.from(events(text)), CONTEXT);

async function outcome(model: EventualModel, text: string, init?: unknown): Promise<string> {
  const { valid, anomalies } = await check(model, text, init);
  return valid === false ? anomalies.map(({ kind }) => kind).join() : String(valid);
}

describe('a set', () => {
  it.each([
    ['lags', '0 add 1; 1 read []; 1 read [1]; 0 read [1]', 'true'],
    ['goes back and recovers', '0 add 1; 1 read [1]; 1 read []; 1 read [1]', 'true'],
    ['is complete before the acknowledgment', '0 add 1 ...; 1 read [1]; 0 ok 1', 'true'],
    ['is read during the last write', '0 add 1 ...; 1 read []; 0 ok 1', 'unknown'],
    ['is never read', '0 add 1', 'unknown'],
    ['acknowledges nothing', '0 add 1 info; 1 read []', 'unknown'],
    ['loses a write', '0 add 1; 0 final []; 1 final []', 'lost-acknowledged'],
    ['has a write at one node', '0 add 1; 0 final [1]; 1 final []', 'replicas-disagree'],
    ['has it in an unmarked last read only', '1 add 1; 0 read [1]; 1 final []', 'replicas-disagree'],
    ['agrees at the second final read', '0 add 1; 1 final []; 1 final [1]', 'true'],
    ['has two clients at one node', '0@a add 1; 1@a read []; 0@a read [1]', 'true'],
    ['has a node that is only written to', '0@a add 1; 1@b final [1]', 'unknown'],
    ['has a reader that stops early', '1 read []; 0 add 1; 0 final [1]', 'unknown'],
    ['gets new clients for the final reads', '0 add 1; 0 read []; 1 read []; 8 final [1]; 9 final [1]', 'true'],
    ['has a failed final read', '0 add 1; 0 final [1]; 1 final null fail', 'unknown'],
    ['lags before a failed last read', '0 add 1; 1 read []; 0 read [1]; 1 read null fail', 'unknown'],
    ['has a last read in doubt', '0 add 1; 0 read [1]; 1 read null info; 2 read [1]', 'unknown'],
    ['has a client that goes on', '0 add 1; 1 read []; 1 read null info; 0 read [1]; 3 read [1]', 'true'],
    ['is wrong at one node and silent at another', '0 add 1; 0 final []; 1 final null fail', 'lost-acknowledged'],
    ['is read before the healing', '! start; 0 add 1; 1 read []; ! stop', 'unknown'],
    ['is never healed', '! start-partition; 0 add 1; 1 final []', 'unknown'],
    ['is healed', '! start-partition; 0 add 1; ! stop-partition; 1 final []', 'lost-acknowledged'],
    ['is restarted', '0 add 1; ! kill; ! start; 1 final []', 'lost-acknowledged'],
    ['stays paused', '0 add 1; ! pause; ! kill; ! start; 1 final []', 'unknown'],
    ['shows a failed write for a while', '0 add 1; 0 add 2 fail; 1 read [2]; 1 read [1]', 'unexpected-element'],
    ['shows a write that failed once', '0 add 1 fail; 0 add 1; 1 read [1]', 'true'],
    ['shows the future', '1 read [1]; 0 add 1; 1 read [1]', 'unexpected-element'],
    ['has an element twice', '0 add 1; 0 add 1; 1 read [1,1]', 'duplicate'],
    ['drops a write in doubt', '0 add 1; 2 add 2 info; 0 final [1]; 1 final [1]', 'true'],
    ['drops it after it was read', '0 add 1; 2 add 2 info; 0 read [2]; 0 final [1]; 1 final [1]', 'vanished'],
    ['drops an open write after it was read', '0 add 1; 2 add 2 ...; 0 read [1,2]; 0 read [1]', 'vanished'],
    ['hides it for a while', '0 add 1; 2 add 2 info; 0 read [2]; 0 read [1]; 0 final [1,2]', 'true'],
    ['drops it between final reads', '0 add 1; 2 add 2 info; 0 final [1,2]; 0 final [1]', 'vanished'],
    ['keeps it in an unmarked read', '1 add 1; 2 add 2 info; 0 read [1,2]; 1 final [1]', 'replicas-disagree'],
    ['drops it under a fault', '0 add 1; 2 add 2 info; 0 read [1,2]; ! kill; 0 final [1]', 'unknown'],
    ['may apply a write in doubt late', '0 add 1; 2 add 2 info; 0 final [1]; 1 final [1,2]', 'unknown'],
    ['applied it at one node', '0 add 1; 2 add 2 info; 1 final [1,2]; 0 final [1]', 'replicas-disagree'],
    [
      'lacks it between two reads',
      '0 add 1; 3 add 2 info; 0 final [1,2]; 1 final [1]; 2 final [1,2]',
      'replicas-disagree',
    ],
    ['lags for good', '0 add 1; wait; 1 read []; 0 read [1]', 'replicas-disagree'],
    ['is read sooner than it lags', '0 add 1; wait; 1 read []; 1 read [1]; 0 add 2; 1 read [1]', 'unknown'],
    ['is read later', '0 add 1; wait; 1 read []; 1 read [1]; 0 add 2; wait; wait; 1 read [1]', 'lost-acknowledged'],
    ['has removals', '0 add 1; 0 add 2; 0 add 3; 0 remove 1; 1 read [2,3]; 0 read [3,2]', 'true'],
    ['has removals and lags', '0 add 1; 1 read []; 0 remove 1; 1 read []', 'unknown'],
    ['keeps what was removed', '0 add 1; 0 remove 1; 1 read [1]', 'unknown'],
    ['is not read after a removal', '0 add 1; 1 read [1]; 0 remove 1', 'unknown'],
    ['is read at one node after a removal', '0@n1 add 1; 1@n2 read [1]; 0@n1 remove 1; 0@n1 read []', 'unknown'],
    ['is read during a removal', '0 add 1; 0 remove 1 ...; 1 read [1]; 0 ok 1', 'unknown'],
    ['differs by a removal in doubt', '0 add 1; 2 remove 1 info; 0 read [1]; 1 read []', 'unknown'],
    ['has removals and a read of another type', '0 add 1; 0 remove 1; 1 read 0', 'unknown'],
    ['is read as a number', '0 add 1; 1 read 1', 'unknown'],
  ])('that %s', async (_, text, expected) => expect(await outcome('set', text)).toBe(expected));

  it('keeps its initial elements', async () => {
    expect(await outcome('set', '0 add 1; 0 read [7,1]', [7])).toBe('true');
    expect(await outcome('set', '0 add 1; 0 read [1]', [7])).toBe('lost-initial');
  });

  it('is visible when the last read that lacks it began', async () => {
    const { details } = await check('set', '0 add 1; 0 add 2; wait; 1 read [1]; 1 read [1,2]');
    expect(details?.visibleMs).toEqual({ p50: 0, p99: 1001, max: 1001 });
  });

  it('gets no times if no read lacks it', async () => {
    const { extent } = await check('set', '0 add 1; wait; 1 read [1]');
    expect(extent?.remarks).toEqual(['no read lagged behind a write']);
  });
});

describe('a system with dirty reads', () => {
  const note: Op = { index: 0, time: 0, process: 'runner', type: 'info', f: 'dirty-reads', value: true };

  it.each<[EventualModel, string, boolean]>([
    ['set', '0 add 1; 2 add 2 info; 0 read [1,2]; 0 final [1]', true],
    ['counter', '0 add 1; 2 add 2 info; 0 read 3; 0 final 1', true],
    ['set', '0 add 1; 2 add 2; 0 read [1,2]; 0 final [1]', false],
    ['counter', '0 add 1; 2 add 2; 0 read 3; 0 final 1', false],
  ])('may take back only a write that it never acknowledged: %s with %s', async (model, text, valid) => {
    const history = History.from([note, ...events(text)].map((op, index) => ({ ...op, index })));
    expect((await eventual({ model }).check(history, CONTEXT)).valid).toBe(valid);
  });
});

describe('a set without final reads', () => {
  const SPREAD = '0 add 1; 1 read [1]; 2 read [1]';
  const WITHOUT = '0 add 2; 1 read [2]; 2 read [2]; 1 read [2]; 2 read [2]';
  const LAG = '0 add 7; wait; 1 read []; 1 read [7]';

  it.each([
    ['loses what all readers had', `${SPREAD}; ${WITHOUT}`, 'vanished'],
    ['loses a write in doubt', `3 add 1 info; 1 read [1]; 2 read [1]; ${WITHOUT}`, 'vanished'],
    ['loses it at its only reader', '0 add 1; 1 read [1]; 0 add 2; 1 read [2]; 1 read [2]', 'vanished'],
    ['loses it in a fault', `${SPREAD}; ! kill; ! start; ${WITHOUT}`, 'vanished'],
    ['loses it before the last fault', `${SPREAD}; ! start; ! stop; ${WITHOUT}; ! start`, 'vanished'],
    ['loses it and a reader', `3 read []; ${SPREAD}; 3 read [1]; 3 read null info; ${WITHOUT}`, 'vanished'],
    ['lacks it only during a fault', `${SPREAD}; ! kill; ${WITHOUT}; ! start`, 'unknown'],
    ['lacks it during a fault of another name', `${SPREAD}; ! split; ${WITHOUT}; ! join`, 'unknown'],
    ['gets it back', `${SPREAD}; ${WITHOUT}; 1 read [1,2]`, 'unknown'],
    ['keeps it at one reader', `${SPREAD}; 3 read [1]; ${WITHOUT}; 3 read [1,2]`, 'unknown'],
    ['goes back to an earlier state', `${SPREAD}; 0 add 2; 1 read []; 2 read []; 1 read []; 2 read []`, 'unknown'],
    ['misses it once', `${SPREAD}; 0 add 2; 1 read [2]; 2 read [2]`, 'unknown'],
    ['had it at one of two readers', `0 add 1; 1 read [1]; ${WITHOUT}`, 'unknown'],
    ['never shows it', `0 add 1; ${WITHOUT}`, 'unknown'],
    ['has lagged for longer', `${LAG}; ${SPREAD}; ${WITHOUT.replaceAll('[2]', '[2,7]')}`, 'unknown'],
  ])('that %s', async (_, text, expected) => expect(await outcome('set', `${text}; 0 add 9`)).toBe(expected));

  it.each([
    ['may lag longer than before', `2 read []; 0 add 1; ${LAG}; wait; 0 add 2; 1 read [7]`, 'unknown'],
    ['comes after a pause', `2 read []; ${LAG}; 0 add 1; wait; wait; wait; 1 read [7]`, 'lost-acknowledged'],
    ['is marked', `2 read []; ${LAG}; 0 add 1; 1 final [7]`, 'lost-acknowledged'],
    ['is the first to lack a write', '2 read []; 0 add 1; 1 read []', 'lost-acknowledged'],
    ['follows a lag in a fault', `2 read []; ! start; ${LAG}; ! stop; 0 add 1; 1 read [7]`, 'lost-acknowledged'],
  ])('that ends with one read, which %s', async (_, text, expected) => {
    expect(await outcome('set', text)).toBe(expected);
  });

  it('that ends with one read may lag in a file without times', async () => {
    const ops = events(`2 read []; ${LAG}; 0 add 1; 1 read [7]`).map((op) => ({ ...op, time: op.index }));
    expect((await eventual({ model: 'set' }).check(History.from(ops), CONTEXT)).valid).toBe('unknown');
  });

  it('is judged like a list', async () => {
    const text = `${SPREAD}; ${WITHOUT}; 0 add 9`.replaceAll('add', 'append');
    expect(await outcome('append-list', text)).toBe('vanished');
  });

  it.each([
    [`0 add 1; 1 read [1]; ${WITHOUT}`, '1 was read and then never again'],
    [`${SPREAD}; 3 read [1]; ${WITHOUT}`, '1 was read and then never again'],
    [`0 add 1; 0 add 3; ${WITHOUT}`, '1 and 3 were acknowledged but never read'],
    [`${SPREAD}; 0 add 2; 1 read [1]`, 'no read came after the last write'],
  ])('names what may be lost in %s', async (text, words) => {
    expect((await check('set', `${text}; 0 add 9`)).reason?.message).toMatch(new RegExp(`^${words}`));
  });
});

describe('a run', () => {
  const context = { ...CONTEXT, nodes: ['a', 'b'], livenessBoundMs: 500 };
  const judge = (model: EventualModel, text: string) =>
    eventual({ model }).check(History.from(events(`~ load; 0@a add 1; ${text}`)), context);
  const [BEHIND, DOUBT] = ['0@a final [1]; 1@b final []', '2@a add 2 info; ~ final; 0@a final 1; 1@b final 3'];

  it.each([
    ['set', 'catches up', `~ final; ${BEHIND}; 1@b final [1]`, true],
    ['set', 'stays behind for the bound', `~ final; wait; ${BEHIND}`, false],
    ['set', 'ends before the bound', `wait; ~ final; ${BEHIND}`, 'unknown'],
    ['set', 'has a late probe', `~ final; wait; 2@a add 2; 0@a final [1,2]; 1@b final [1]`, 'unknown'],
    ['set', 'does not wait', 'wait; ~ final; 0@a read [1]; 1@b read []', 'unknown'],
    ['set', 'does not wait, and need not', '~ final; 0@a read [1]; 1@b read [1]', true],
    ['set', 'ends in its load', 'wait; 0@a read [1]; 1@b read []', 'unknown'],
    ['set', 'cannot read a node any more', `~ final; ${BEHIND}; wait; 0@a final [1]; 1@b final null fail`, 'unknown'],
    ['set', 'drops what it showed', '2@a add 2 info; 1@b read [2]; ~ final; wait; 0@a final [1]; 1@b final [1]', false],
    ['set', 'may show it again', '2@a add 2 info; 1@b read [2]; ~ final; 0@a final [1]; 1@b final [1]', 'unknown'],
    ['set', 'never reads a node', '~ final; wait; 0@a final [1]', 'unknown'],
    ['counter', 'may have applied a write in doubt late', DOUBT, 'unknown'],
    ['counter', 'keeps a write in doubt at one node', `${DOUBT}; wait; 0@a final 1; 1@b final 3`, false],
  ] as const)('of a %s that %s', async (model, _, text, valid) => expect((await judge(model, text)).valid).toBe(valid));

  it('does not take the end of the load on a key for the end of a lag', async () => {
    const load = 'wait; 1@b read []; 1@b read [1]; 0@a add 2; 0@a add 3; 1@b read [1]; wait';
    const { details } = await judge('set', `${load}; ~ final; 0@a final [1,2,3]; 1@b final [1,2,3]`);
    expect(details?.visibleMs).toMatchObject({ p50: 1001 });
  });
});

describe('a list', () => {
  it.each([
    ['changes its order early', '0 append 1; 1 append 2; 1 read [2,1]; 0 read [1,2]; 1 read [1,2]', 'true'],
    ['ends in two orders', '0 append 1; 1 append 2; 0 read [1,2]; 1 read [2,1]', 'orders-disagree'],
    ['repeats a value', '0 append 1; 0 append 1; 0 read [1,1]', 'true'],
    ['loses a repeated value', '0 append 1; 0 append 1; 0 read [1]', 'lost-acknowledged'],
    ['drops a write in doubt that was read', '0 append 1; 2 append 1 info; 0 read [1,1]; 0 final [1]', 'vanished'],
    ['applies a write twice', '0 append 1; 0 read [1,1]', 'duplicate'],
  ])('that %s', async (_, text, expected) => expect(await outcome('append-list', text)).toBe(expected));
});

describe('a counter', () => {
  const DOUBT = '0 add 10; 1 add 5 info; 2 add -1 info; 3 add -1 info';
  it.each([
    ['lags', '0 add 3; 1 read 0; 0 final 3; 1 final 3', 'true'],
    ['stays behind at one node', '0 add 3; 0 final 3; 1 final 0', 'replicas-disagree'],
    ['stays behind everywhere', '0 add 3; 0 add 1; 0 final 3; 1 final 3', 'lost-acknowledged'],
    ['is too high for a while', '0 add 3; 0 add 1 fail; 0 read 4; 0 final 3', 'wrong-total'],
    ['has a sum of the writes in doubt', `${DOUBT}; 0 final 13`, 'true'],
    ['has a total between those sums', `${DOUBT}; 0 final 11`, 'wrong-total'],
    ['may apply a write in doubt late', '0 add 1; 2 add 2 info; 0 final 1; 1 final 3', 'unknown'],
    ['applied it at one node', '0 add 1; 2 add 2 info; 1 final 3; 0 final 1', 'replicas-disagree'],
    ['drops a write in doubt', '0 add 1; 2 add 2 info; 0 read 1; 0 final 1', 'true'],
    ['drops it after it was read', '0 add 1; 2 add 2 info; 0 read 3; 0 final 1; 1 final 1', 'vanished'],
    ['hides that behind later writes', '2 add 2 info; 0 read 2; 0 add 5; 0 final 5', 'vanished'],
    ['drops a subtraction that was read', '0 add 1; 2 add -2 info; 0 read -1; 0 final 1', 'vanished'],
    ['may have applied a subtraction too', '0 add 1; 2 add 2 info; 3 add -2 info; 0 read 3; 0 final 1', 'true'],
    ['may have lacked a subtraction', '0 add 2; 0 add -2; 2 add 2 info; 0 read 2; 0 final 0', 'true'],
    ['is right only before its writes', '1 read 0; 0 add 1; 0 add -1', 'unknown'],
    ['rounds', '0 add 0.1; 0 add 0.2; 0 read 0.30000000000000004; 1 read 0.3', 'true'],
    ['loses a fraction', '0 add 0.1; 0 add 0.2; 0 read 0.2', 'lost-acknowledged'],
    ['invents a fraction', '0 add 1; 0 read 0.9', 'wrong-total'],
  ])('that %s', async (_, text, expected) => expect(await outcome('counter', text)).toBe(expected));

  it.each([1n, 10n ** 18n])('has exactly the sums of its amounts, times %s', (scale) => {
    const amounts = [3n, 3n, 3n, 3n, -7n, 20n, 0n].map((amount) => amount * scale + (amount === 20n ? 1n : 0n));
    const all = amounts.reduce((sums, amount) => [...sums, ...sums.map((sum) => sum + amount)], [0n]);
    const sums = sumsOf(amounts);
    for (let n = -9n; n < 36n; n++)
      for (const sum of [n * scale, n * scale + 1n]) expect(sums.has(sum)).toBe(all.includes(sum));
  });
});

describe('additions in doubt with too many sums', () => {
  const amounts = Array.from({ length: 250 }, (_, i) => (i < 249 ? i + 1 : 1e9));
  const totals = amounts.map((_, i) => amounts.reduce((sum, one, j) => (j <= i && j !== 200 ? sum + one : sum), 1));

  it('are settled by the reads between them, if those never lag', async () => {
    const steps = amounts.map((amount, i) => `${i + 1} add ${amount} info; 0 read ${totals[i]}`);
    expect(await outcome('counter', ['0 add 1', ...steps].join('; '))).toBe('true');
    expect(await outcome('counter', ['0 add 1', '0 read 0', ...steps].join('; '))).toBe('unknown');
  });
});
