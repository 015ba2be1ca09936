import { describe, expect, it, vi } from 'vitest';
import { deadlineIn, tableOf, type Op } from '../../src/internal.js';
import { checkHistory } from '../check-history.js';
import { operationsOf } from '../testing/arbitrary.js';
import { longRun, registerService } from '../testing/long-run.js';
import { CONTEXT, script } from '../testing/script.js';
import { withWrongReads } from '../testing/wrong-reads.js';

const check = (ops: readonly Op[], details: boolean) =>
  checkHistory(tableOf(operationsOf(ops)), 'cas-register', { ...CONTEXT, details });

const numbered = (ops: readonly Op[]): readonly Op[] => ops.map((op, index) => ({ ...op, index, time: index }));

describe('a check without details', () => {
  it('gives the same summary and findings', async () => {
    const summaries = new Set<string>();
    for (let seed = 0; seed < 100; seed++) {
      const ops = numbered(
        Array.from({ length: 1 + (seed % 2) }, (_, key) =>
          withWrongReads({ clients: 2 + (seed % 7), seed: 2 * seed + key, calls: 30 }, 15).map((op) => ({
            ...op,
            key,
          })),
        ).flat(),
      );
      const [{ summary, anomalies }, short] = [await check(ops, true), await check(ops, false)];
      expect(short, `seed ${seed}`).toMatchObject({ summary, anomalies });
      summaries.add(summary.replace(/.*that hold/, ''));
    }
    expect(summaries.size).toBeGreaterThan(4);
  });

  it('sees that sessions contradict each other across keys', async () => {
    const calls = [
      '0 write 1',
      '0 ok 1',
      '1 write 1',
      '1 ok 1',
      '0 read null',
      '0 ok null',
      '1 read null',
      '1 ok null',
    ];
    const ops = script(...calls).map((op, i) => ({ ...op, key: 'xxyyyyxx'.charAt(i) }));
    expect((await check(ops, false)).summary).toContain('that hold: cache consistency');
  });

  it('does not vouch for the keys that it had no time to judge', async () => {
    const staleFor = (reader: number, key: number): readonly Op[] =>
      script('0 write 1', '0 ok 1', `${reader} read null`, `${reader} ok null`).map((op) => ({ ...op, key }));
    const ops = numbered(Array.from({ length: 101 }, (_, key) => staleFor(key < 100 ? 1 : 0, key)).flat());
    const limits = { ...CONTEXT, deadline: { ...deadlineIn(0), graceMs: Infinity }, details: false };
    const { extent, summary } = await checkHistory(tableOf(operationsOf(ops)), 'register', limits);
    expect(extent).toMatchObject({ affected: 100, undecided: 1 });
    expect(summary).not.toMatch(/that hold: (sequential|cache|all)/);
  });

  it('looks only at the operations near the violation, and draws nothing', async () => {
    const stale = script('0 write -1', '0 ok -1', '0 write -2', '0 ok -2', '1 read null', '1 ok -1');
    const ops = numbered([...longRun(registerService('unique'), { clients: 5, seed: 1, calls: 2000 }), ...stale]);
    const table = tableOf(operationsOf(ops));
    const built = vi.spyOn(table, 'operation');
    const { summary, details } = await checkHistory(table, 'cas-register', { ...CONTEXT, details: false });
    expect(summary).toContain('that hold: sequential consistency');
    expect(built.mock.calls.length).toBeLessThan(30);
    expect(details?.findings).toEqual([expect.not.objectContaining({ explained: expect.anything() as unknown })]);
  });

  it('refutes the promises about reads on a few of many stale reads', async () => {
    const calls = Array.from({ length: 1000 }, (_, i) => [
      ...[
        `0 write ${2 * i}`,
        `0 ok ${2 * i}`,
        '0 read null',
        `0 ok ${2 * i}`,
        `0 write ${2 * i + 1}`,
        `0 ok ${2 * i + 1}`,
      ],
      ...['0 read null', `0 ok ${2 * i + 1}`, '0 read null', `0 ok ${2 * i}`],
    ]);
    const table = tableOf(operationsOf(script(...calls.flat())));
    const built = vi.spyOn(table, 'operation');
    const { summary } = await checkHistory(table, 'register', { ...CONTEXT, details: false });
    expect(summary).toContain('that hold: only monotonic-writes and writes-follow-reads');
    expect(built.mock.calls.length).toBeLessThan(2000);
  });

  it('refutes a long register with repeated values where the plain search gave up', async () => {
    const stale = script('0 write 1', '0 ok 1', '1 read null', '1 ok 2');
    const ops = numbered([...longRun(registerService(5), { clients: 3, seed: 1, calls: 5000 }), ...stale]);
    const [{ anomalies }, short] = [await check(ops, true), await check(ops, false)];
    expect(short.anomalies).toEqual(anomalies);
    expect(short.details?.findings).toEqual([expect.not.objectContaining({ visited: expect.anything() as unknown })]);
  });
});
