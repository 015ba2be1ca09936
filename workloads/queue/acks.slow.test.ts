import { describe, expect, it } from 'vitest';
import { queue } from '../../checkers/queue/index.js';
import { gen, History, type Op, type Run } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { queueWorkload } from './index.js';

const THREADS = 6;
const CONTEXT = { timeLimitMs: 600_000, memoryLimitBytes: 2 ** 29, nodes: ['n1'], nemeses: [], livenessBoundMs: 1000 };
const SEEDS = [1, 2, 3, 4, 5];
const LEASE_NS = 3e9;

interface Setup {
  readonly operations?: readonly string[];
  readonly bug?: 'dequeue-acks' | 'ack-does-nothing';
  readonly seed?: number;
}

/** A broker that hides a message until its lease ends, whatever becomes of the connection. */
function leasingBroker(bug: Setup['bug']): (call: gen.SimulatedCall) => unknown {
  const visibleFrom = new Map<unknown, number>();
  return ({ f, value, time }) => {
    if (f === 'enqueue' || f === 'nack') visibleFrom.set(value, time);
    if (f === 'ack' && bug !== 'ack-does-nothing') visibleFrom.delete(value);
    if (f !== 'dequeue' && f !== 'drain') return value;
    const visible = [...visibleFrom].flatMap(([element, from]) => (from <= time ? [element] : []));
    const taken = visible.slice(0, f === 'drain' ? 20 : 1);
    for (const element of taken)
      if (f === 'drain' || bug === 'dequeue-acks') visibleFrom.delete(element);
      else visibleFrom.set(element, time + LEASE_NS);
    return f === 'drain' ? taken : (taken[0] ?? null);
  };
}

function runOf(operations: Setup['operations']): Run {
  return testRun({ concurrency: THREADS, system: { client: { operations } } });
}

function simulate({ operations, bug, seed = 1 }: Setup): readonly Op[] {
  const run = runOf(operations);
  const broker = leasingBroker(operations?.includes('ack') === true ? bug : 'dequeue-acks');
  const model = (call: gen.SimulatedCall): gen.SimulatedOutcome => {
    const luck = call.f === 'drain' ? 1 : call.draw(0);
    if (luck < 0.04) return { type: luck < 0.02 ? 'fail' : 'info', error: { code: 'down' }, latencyMs: 5 };
    return { type: luck < 0.06 ? 'info' : 'ok', value: broker(call), latencyMs: 1 + call.draw(1) * 5 };
  };
  const source = gen.phases(
    gen.clients(gen.limit(1500, gen.stagger(2, queueWorkload.generator(run)))),
    gen.clients(gen.timeLimit(15_000, queueWorkload.final(run, []))),
  );
  return gen.simulate(source, { threads: THREADS, seed, model }).ops;
}

async function kindsIn(ops: readonly Op[], promise: string): Promise<readonly string[]> {
  const { valid, anomalies } = await queue({ promise }).check(History.from(ops), CONTEXT);
  return valid === 'unknown' ? ['unknown'] : [...new Set(anomalies.map(({ kind }) => kind))];
}

/** What each process did after it got a message. */
function fates(ops: readonly Op[]): readonly string[] {
  return ops.flatMap((op, i) => {
    if (op.f !== 'dequeue' || op.type !== 'ok' || op.value === null) return [];
    const next = ops.slice(i + 1).find(({ process }) => process === op.process);
    if (next === undefined || Number(next.value) < 0) return 'abandon';
    return next.value === op.value ? next.f : `${next.f} while holding a message`;
  });
}

describe('the queue workload with ack', () => {
  const operations = ['ack', 'nack'];

  it.each(SEEDS)('settles or abandons each message, and waits for the leases, seed %i', async (seed) => {
    const ops = simulate({ operations, seed });
    const all = fates(ops);
    expect(new Set(all)).toEqual(new Set(['ack', 'nack', 'abandon']));
    expect(all.filter((f) => f === 'ack').length / all.length).toBeCloseTo(0.9, 0.8);
    const settled = ops.filter(({ f, type }) => operations.includes(f) && type === 'invoke');
    expect(settled).toHaveLength(all.filter((f) => f !== 'abandon').length);
    expect(await kindsIn(ops, 'exactly-once')).toEqual([]);
    expect(ops.at(-1)?.time).toBeLessThan(10e9);
  });

  it('abandons another marker if a dequeue in doubt may hide a message for longer', async () => {
    const broker = leasingBroker(undefined);
    let dequeues = 0;
    const model = (call: gen.SimulatedCall): gen.SimulatedOutcome => {
      const isLate = call.f === 'dequeue' && ++dequeues === 1;
      const value = broker(isLate ? { ...call, time: call.time + 1e9 } : call);
      return isLate ? { type: 'info', latencyMs: 1000 } : { type: 'ok', value, latencyMs: 1 };
    };
    const { ops } = gen.simulate(queueWorkload.final(runOf(operations), []), { threads: THREADS, seed: 1, model });
    expect(await kindsIn(ops, 'at-least-once')).toEqual([]);
  });

  it('repeats a final dequeue that failed, so that the client is seen to recover', () => {
    const broker = leasingBroker(undefined);
    let dequeues = 0;
    const model = (call: gen.SimulatedCall): gen.SimulatedOutcome =>
      call.f === 'dequeue' && ++dequeues === 1
        ? { type: 'fail', error: { code: 'down' }, latencyMs: 1 }
        : { type: 'ok', value: broker(call), latencyMs: 5 };
    const { ops } = gen.simulate(queueWorkload.final(runOf(operations), []), { threads: THREADS, seed: 1, model });
    const failure = ops.find(({ type }) => type === 'fail');
    expect(ops.findLast(({ f, process }) => f === 'dequeue' && process === failure?.process)?.type).toBe('ok');
  });

  it.each([[['ack']], [[]]])('leaves few enough messages to drain them one by one, with %j', (listed) => {
    const run = runOf(listed);
    const broker = leasingBroker(listed.length > 0 ? undefined : 'dequeue-acks');
    const model = (call: gen.SimulatedCall): gen.SimulatedOutcome => ({
      type: 'ok',
      value: broker(call),
      latencyMs: 1,
    });
    const load = gen.clients(gen.limit(3000, queueWorkload.generator(run)));
    const done = gen.simulate(load, { threads: THREADS, seed: 1, model }).ops.filter(({ type }) => type === 'ok');
    const count = (name: string): number => done.filter(({ f, value }) => f === name && value !== null).length;
    const backlog = count('enqueue') - count(listed[0] ?? 'dequeue');
    expect(backlog).toBeGreaterThan(150);
    expect(backlog).toBeLessThan(250);
  });

  it.each([
    [['ack'], ['ack']],
    [['nack'], []],
    [undefined, []],
  ])('with the operations %j uses %j', (listed, used) => {
    const names = new Set(simulate(listed === undefined ? {} : { operations: listed }).map(({ f }) => f));
    expect(operations.filter((f) => names.has(f))).toEqual(used);
  });

  it('repeats a final dequeue in doubt, even if another client takes a marker meanwhile', () => {
    const broker = leasingBroker(undefined);
    let dequeues = 0;
    const model = (call: gen.SimulatedCall): gen.SimulatedOutcome =>
      call.f === 'dequeue' && ++dequeues === 1
        ? { type: 'info', latencyMs: 1 }
        : { type: 'ok', value: broker(call), latencyMs: 5 };
    const { ops } = gen.simulate(queueWorkload.final(runOf(operations), []), { threads: THREADS, seed: 1, model });
    expect(ops.filter(({ f, type }) => f === 'dequeue' && type === 'ok')).toHaveLength(THREADS);
  });

  it.each([
    ['dequeue-acks', 'not-redelivered'],
    ['ack-does-nothing', 'duplicate'],
  ] as const)('finds the bug %s', async (bug, kind) => {
    expect(await kindsIn(simulate({ operations: ['ack'], bug }), 'exactly-once')).toContain(kind);
  });
});
