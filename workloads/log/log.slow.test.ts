import { describe, expect, it } from 'vitest';
import { checkerOf } from '../../runner/registry/built-ins.js';
import { judge } from '../../checkers/combine.js';
import { promisesOf } from '../../checkers/model-table.js';
import { exactNumber } from '../../src/history/exact-number.js';
import { gen, History, withoutBigints, type CheckContext, type Op } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { logWorkload } from './index.js';

type Bug = 'loses' | 'cuts-tail' | 'repeats' | 'reorders' | 'skips' | 'skips-for-group' | 'stalls' | 'drops-marker';

interface Setting {
  readonly bug?: Bug;
  readonly promise?: string;
  readonly nodes?: number;
  readonly concurrency?: number;
  /** Whether the client keeps its own position, and has groups. */
  readonly isFull?: boolean;
  readonly doubt?: number;
  readonly firstOffset?: bigint;
  readonly hidesOffsets?: boolean;
}

const BOUND_MS = 15_000;

/** A broker that takes every call at its invocation. Offsets are even, so they have gaps. */
function broker({ bug, isFull, doubt = 0, firstOffset = 0n, hidesOffsets }: Setting) {
  const logs = new Map<unknown, (number | undefined)[]>(['p0', 'p1', 'p2'].map((key) => [key, []]));
  const places = new Map<string, number>();
  const offsetOf = (place: number) => exactNumber(String(firstOffset + 2n * BigInt(place)));
  const placeOf = (offset: unknown) => Math.max(0, Number((BigInt(String(offset)) - firstOffset + 1n) / 2n));
  let hasStruck = false;
  const strikes = (name: Bug, when: boolean) => bug === name && when && !hasStruck && (hasStruck = true);
  const perform = ({ f, key, value, process, thread }: gen.SimulatedCall): unknown => {
    const log = logs.get(key) ?? [];
    const [reader, group] = [`${process} ${key}`, `group ${key}`];
    const isLate = log.length > 20;
    if (f === 'send') {
      if (strikes('cuts-tail', (value as number) < 0)) log.length -= 8;
      if (strikes('reorders', isLate)) log.push(undefined);
      const gap = bug === 'reorders' && log.length > 24 ? log.indexOf(undefined) : -1;
      if (gap >= 0) return (log[gap] = value as number) && offsetOf(gap);
      if (strikes('repeats', isLate)) log.push(value as number);
      log.push(
        strikes('loses', isLate) || strikes('drops-marker', (value as number) < 0) ? undefined : (value as number),
      );
      return hidesOffsets ? -1 : offsetOf(log.length - 1);
    }
    if (f === 'assign') return places.set(reader, placeOf(value)).size;
    if (f === 'subscribe') return places.set(`member ${reader}`, 0).size;
    if (isFull && !places.has(f === 'poll' ? reader : `member ${reader}`)) throw new Error(`${f} was not prepared`);
    let from = f === 'consume' ? (places.get(group) ?? 0) : isFull ? (places.get(reader) as number) : placeOf(value);
    if (strikes(f === 'poll' ? 'skips' : 'skips-for-group', from > 10 && from + 1 < log.length)) from++;
    const to = Math.max(from, Math.min(from + 7, bug === 'stalls' && thread === 1 && f === 'poll' ? 10 : log.length));
    places.set(f === 'poll' ? reader : group, to);
    return log.slice(from, to).flatMap((record, n) => (record === undefined ? [] : [[offsetOf(from + n), record]]));
  };
  return (call: gen.SimulatedCall): gen.SimulatedOutcome => {
    const latencyMs = 1 + 3 * call.draw(0);
    const error = { code: 'down' };
    if (call.draw(1) < doubt) return { type: call.draw(2) < 0.5 ? 'fail' : 'info', error, latencyMs };
    const value = perform(call);
    return call.draw(3) < doubt ? { type: 'info', error, latencyMs } : { type: 'ok', value, latencyMs };
  };
}

async function verdictOf(setting: Setting, seed = 1) {
  const { nodes: count = 3, concurrency = 6, isFull, promise = 'exactly-once+fifo' } = setting;
  const nodes = Array.from({ length: count }, (_, n) => ({ name: `n${n + 1}` }));
  const operations = isFull ? Object.keys(logWorkload.operations).filter((f) => f !== 'join') : ['send', 'poll'];
  const run = testRun({ concurrency, cluster: { nodes }, system: { client: { operations } } });
  const load = gen.limit(500, logWorkload.generator(run));
  const phases = gen.phases(load, gen.timeLimit(BOUND_MS, logWorkload.final(run, [])));
  const recorded = gen.simulate(gen.clients(phases), { threads: concurrency, seed, model: broker(setting) }).ops;
  const final = recorded.findIndex(({ f, value }) => f === 'send' && (value as number) < 0);
  const note = { ...recorded[final], process: 'runner', type: 'info', f: 'phase', value: 'final' } as Op;
  const ops = recorded.toSpliced(final, 0, note).map((op, index) => ({ ...op, index }));
  const context = { nodes: [], livenessBoundMs: BOUND_MS, concurrency } as unknown as CheckContext;
  const checkers = promisesOf(logWorkload)[promise]?.checkers.map(checkerOf) ?? [];
  const { valid, outcomes } = await judge(
    checkers,
    History.from(ops.map((op) => ({ ...op, value: withoutBigints(op.value) }))),
    context,
  );
  const anomalies = outcomes.flatMap((outcome) => (outcome.status === 'judged' ? outcome.result.anomalies : []));
  return { valid, kinds: [...new Set(anomalies.map(({ kind }) => kind))], anomalies, ops };
}

describe('the workload log', () => {
  it.each<Setting>([
    {},
    { isFull: true },
    { isFull: true, doubt: 0.05 },
    { doubt: 0.05, hidesOffsets: true },
    { isFull: true, doubt: 0.05, firstOffset: 2n ** 60n },
    { isFull: true, nodes: 1, concurrency: 1 },
    { isFull: true, nodes: 5, concurrency: 7, doubt: 0.02 },
    { isFull: true, nodes: 2, concurrency: 20, doubt: 0.02 },
  ])('finds a correct broker valid: %o', async (setting) => {
    for (let seed = 1; seed <= 10; seed++)
      expect(await verdictOf(setting, seed), `seed ${seed}`).toMatchObject({ valid: true, kinds: [] });
  });

  it.each<[Bug, string, Setting?]>([
    ['loses', 'lost-acknowledged'],
    ['loses', 'lost-acknowledged', { hidesOffsets: true }],
    ['loses', 'lost-acknowledged', { firstOffset: 2n ** 60n, hidesOffsets: true }],
    ['drops-marker', 'lost-acknowledged'],
    ['cuts-tail', 'inconsistent-offsets'],
    ['repeats', 'duplicate'],
    ['reorders', 'nonmonotonic-send'],
    ['skips', 'poll-skip'],
    ['skips-for-group', 'group-skip'],
    ['stalls', 'stuck'],
  ])('finds a broker that %s as %s', async (bug, kind, more) => {
    const { valid, kinds } = await verdictOf({ bug, isFull: true, ...more });
    expect(valid).toBe(false);
    expect(kinds).toContain(kind);
  });

  it('names the partition by its key', async () => {
    expect((await verdictOf({ bug: 'loses' })).anomalies[0]?.key).toMatch(/^p\d$/);
  });

  it.each([1, 2, 3])('sends only to partitions that one of %i clients reads under load', async (concurrency) => {
    const { ops } = await verdictOf({ nodes: 1, concurrency });
    const keysOf = (name: string) => new Set(ops.slice(0, 1000).flatMap(({ f, key }) => (f === name ? [key] : [])));
    expect(keysOf('send')).toEqual(keysOf('poll'));
  });

  it('reads every partition from the beginning at every node in the end', async () => {
    const { ops } = await verdictOf({ nodes: 5, concurrency: 7 });
    const final = ops.slice(ops.findIndex(({ f }) => f === 'phase'));
    const starts = final.filter(({ type, f, value }) => type === 'invoke' && f === 'poll' && value === 0);
    expect(new Set(starts.map(({ process, key }) => `${(Number(process) % 7) % 5} ${key}`)).size).toBe(15);
  });
});
