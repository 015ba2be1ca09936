import { describe, expect, it } from 'vitest';
import { History } from '../../src/internal.js';
import { phase, type Event } from '../testing/run-events.js';
import { missingInRegisters } from './lagging-registers.js';

const BOUND_MS = 10_000;

/** Each call is `second process node f value`, and may end with its outcome. The final phase begins at 60 s. */
function missingIn(...calls: readonly string[]) {
  const events = calls.flatMap((call): Event[] => {
    const [second, process, node = '', f = '', json = '', type = 'ok'] = call.split(' ');
    const [time, value] = [Number(second) * 1e9, JSON.parse(json) as unknown];
    const common = { process: Number(process), node, f, key: 'k' };
    return [
      { ...common, time, type: 'invoke', value: f === 'read' ? null : value },
      { ...common, time: time + 1e6, type: type as 'ok', value },
    ];
  });
  const ops = [phase(0, 'load'), ...events, phase(60_000, 'final')].toSorted((a, b) => a.time - b.time);
  const { lost, behind } = missingInRegisters(History.from(ops.map((op, index) => ({ ...op, index }))), null, BOUND_MS);
  return { lost: lost.map(({ register }) => register?.value), behind };
}

const endsWith = (value: number | null, second = 75) => [
  `${second} 8 n1 read ${value}`,
  `${second + 1} 9 n2 read ${value}`,
];

describe('a write under a promise that ignores real time', () => {
  it.each([
    ['the key is empty', ['1 0 n1 write 2'], null],
    ['its client wrote the final value before', ['1 0 n1 write 1', '2 0 n1 write 2'], 1],
    ['another client had read the final value', ['1 0 n1 write 1', '2 1 n2 read 1', '3 2 n1 write 2'], 1],
    ['it is a cas from the final value', ['1 0 n1 write 1 info', '2 1 n2 cas [1,2]'], 1],
  ])('is lost if %s', (_, calls, value) => {
    expect(missingIn(...calls, ...endsWith(value))).toEqual({ lost: [2], behind: [] });
    expect(missingIn(...calls, ...endsWith(value, 61))).toEqual({ lost: [], behind: ['k'] });
  });

  it.each([
    ['the store may have ordered it first', ['1 0 n1 write 1', '2 0 n1 read 1', '3 1 n2 write 2', ...endsWith(1)]],
    ['the final value may have arrived late', ['1 0 n1 write 1 info', '2 0 n1 write 2', ...endsWith(1)]],
    ['it was never acknowledged', ['1 0 n1 write 2 info', ...endsWith(null)]],
    ['the final value was written again', ['1 0 n1 write 1', '2 0 n1 write 2', '3 0 n1 write 1', ...endsWith(1)]],
    ['one node has it', ['1 0 n1 write 2', '75 8 n1 read 2', '76 9 n2 read null']],
    ['a node that may have it is silent', ['1 0 n1 write 2', '75 8 n1 read null info', '76 9 n2 read null']],
    ['the nodes catch up', ['1 0 n1 write 2', ...endsWith(null, 61), ...endsWith(2)]],
  ])('is not missing if %s', (_, calls) => {
    expect(missingIn(...calls)).toEqual({ lost: [], behind: [] });
  });
});
