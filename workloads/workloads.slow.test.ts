import { describe, expect, it } from 'vitest';
import {
  defineWorkload,
  gen,
  History,
  requiredIn,
  type Key,
  type Op,
  type Verdict,
  type Workload,
  type WorkloadDraft,
} from '../src/internal.js';
import { testRun } from '../src/plugin/testing/run.js';
import { checkerOf } from '../runner/registry/built-ins.js';
import { withDefaults, WORKLOADS } from './index.js';
import { lockWorkload } from './lock/index.js';
import { queueWorkload } from './queue/index.js';
import { setWorkload } from './set/index.js';

const CONCURRENCY = 6;
const RUN = testRun({ concurrency: CONCURRENCY, cluster: { nodes: [{}, {}, {}] } });
const CONTEXT = { timeLimitMs: 600_000, memoryLimitBytes: 2 ** 29, nodes: [], nemeses: [], livenessBoundMs: 1000 };

/** A fake service. It returns undefined to refuse a call. */
type Service = (call: gen.SimulatedCall) => unknown;

/** Simulates the load and final phase against a service that responds at once but sometimes loses responses. */
function history(workload: Workload, service: Service, seed: number): readonly Op[] {
  let final = false;
  const model = (call: gen.SimulatedCall): gen.SimulatedOutcome => {
    final ||= Number(call.value) < 0;
    const isLost = !final && call.draw(0) < 0.05;
    const value = isLost && call.draw(1) < 0.5 ? undefined : service(call);
    if (isLost) return { type: 'info', latencyMs: 20 };
    return value === undefined
      ? { type: 'fail', error: { code: call.f === 'release' ? 'not-held' : 'held' }, latencyMs: 1 }
      : { type: 'ok', value, latencyMs: 1 + call.draw(2) * 5 };
  };
  const source = gen.phases(
    gen.clients(gen.limit(900, gen.stagger(2, workload.generator(RUN)))),
    gen.clients(workload.final(RUN, ['k0', 'k1'])),
  );
  const { ops, end } = gen.simulate(source, { threads: CONCURRENCY, seed, model, maxOperations: 3000 });
  expect(end).toBe('done');
  return ops;
}

async function verdict(workload: Workload, ops: readonly Op[]): Promise<Verdict | undefined> {
  const results = await Promise.all(workload.checkers.map((ref) => checkerOf(ref).check(History.from(ops), CONTEXT)));
  return results.find(({ valid }) => valid !== true)?.valid ?? true;
}

/** In-memory sets. `spoil` corrupts the result of a read. */
function sets(
  spoil: (elements: readonly unknown[], call: gen.SimulatedCall) => readonly unknown[] = (elements) => elements,
): Service {
  const stored = new Map<Key | undefined, readonly unknown[]>();
  return (call) => {
    const elements = stored.get(call.key) ?? [];
    if (call.f === 'read') return spoil(elements, call);
    stored.set(call.key, [...elements, call.value]);
    return call.value;
  };
}

/** In-memory locks that forget one in every `forgets` grants, so that a second client gets the lock. */
function locks(forgets = Infinity): Service {
  const holders = new Map<Key | undefined, unknown>();
  let grants = 0;
  return ({ f, key, value }) => {
    if (f === 'acquire') {
      if (holders.has(key)) return undefined;
      if (++grants % forgets !== 0) holders.set(key, value);
      return value;
    }
    if (holders.get(key) !== value) return undefined;
    holders.delete(key);
    return value;
  };
}

const SEEDS = [1, 2, 3, 4, 5];

describe('the set workload', () => {
  it.each(SEEDS)('accepts a correct set, seed %i', async (seed) => {
    expect(await verdict(setWorkload, history(setWorkload, sets(), seed))).toBe(true);
  });

  it.each<[string, Parameters<typeof sets>[0]]>([
    ['lost', (elements) => elements.slice(0, 9)],
    ['never added', (elements, { draw }) => (draw(3) < 0.02 ? [...elements, 'phantom'] : elements)],
    ['there twice', (elements, { draw }) => (draw(3) < 0.02 ? [...elements, ...elements.slice(0, 1)] : elements)],
  ])('finds elements that are %s', async (_, spoil) => {
    expect(await verdict(setWorkload, history(setWorkload, sets(spoil), 1))).toBe(false);
  });
});

describe('the queue workload', () => {
  /** An in-memory queue that keeps its newest `capacity` elements. Dequeued elements are delivered again. */
  const bounded = (capacity: number): Service => {
    let elements: unknown[] = [];
    return ({ f, value }) => {
      if (f === 'dequeue') return elements[0] ?? null;
      if (f === 'drain') return elements.splice(0, 10);
      elements = [...elements, value].slice(-capacity);
      return value;
    };
  };

  it.each(SEEDS)('drains a correct queue in batches, seed %i', async (seed) => {
    expect(await verdict(queueWorkload, history(queueWorkload, bounded(Infinity), seed))).toBe(true);
  });

  it('finds a queue that overflows', async () => {
    expect(await verdict(queueWorkload, history(queueWorkload, bounded(100), 1))).toBe(false);
  });
});

describe('the lock workload', () => {
  it.each(SEEDS)('accepts a correct lock and keeps it busy, seed %i', async (seed) => {
    const ops = history(lockWorkload, locks(), seed);
    expect(await verdict(lockWorkload, ops)).toBe(true);
    const granted = ops.filter(({ f, type }) => f === 'acquire' && type === 'ok').length;
    const refused = ops.filter(({ f, type }) => f === 'acquire' && type === 'fail').length;
    expect(granted).toBeGreaterThan(60);
    expect(refused).toBeGreaterThan(50);
  });

  it('finds a lock that two clients hold at the same time', async () => {
    expect(await verdict(lockWorkload, history(lockWorkload, locks(50), 1))).toBe(false);
  });

  it('lets every client acquire and release a lock of its own at the end', () => {
    const ops = history(lockWorkload, locks(), 1).filter(({ value, type }) => type === 'ok' && Number(value) < 0);
    expect(ops.map(({ f, key }) => `${f} ${key}`).sort()).toEqual(
      ['acquire', 'release'].flatMap((f) =>
        Array.from({ length: CONCURRENCY }, (_, thread) => `${f} final-0-${thread}`),
      ),
    );
  });

  it.each(SEEDS)(
    'ends with every client having held a lock, despite lost answers and late calls, seed %i',
    async (seed) => {
      const service = locks();
      const late: gen.SimulatedCall[] = [];
      const model = (call: gen.SimulatedCall): gen.SimulatedOutcome => {
        if (call.draw(0) < 0.3) for (const each of late.splice(0)) service(each);
        if (call.draw(1) < 0.4) {
          if (call.draw(2) < 0.5) service(call);
          else late.push(call);
          return { type: 'info', latencyMs: 5 };
        }
        return service(call) === undefined
          ? { type: 'fail', error: { code: call.f === 'release' ? 'not-held' : 'held' }, latencyMs: 1 }
          : { type: 'ok', latencyMs: 1 };
      };
      const { ops, end } = gen.simulate(gen.clients(lockWorkload.final(RUN, [])), {
        threads: CONCURRENCY,
        seed,
        model,
        maxOperations: 3000,
      });
      expect(end).toBe('done');
      expect(await verdict(lockWorkload, ops)).toBe(true);
      const last = new Map(ops.map((op) => [op.key, `${op.f} ${op.type}`]));
      expect([...last.values()]).toEqual(Array.from({ length: CONCURRENCY }, () => 'release ok'));
    },
  );

  describe.each([2, 8])('with %i clients at 100 operations per second for 8 s', (concurrency) => {
    /** Simulates a service that grants a lock if `isFree` is true. `age` is the milliseconds since its last grant. */
    const load = (seed: number, isFree: (age: number) => boolean): readonly Op[] => {
      const held = new Map<Key | undefined, { readonly grant: unknown; readonly time: number }>();
      const model = ({ f, key, value, time }: gen.SimulatedCall): gen.SimulatedOutcome => {
        const holder = held.get(key);
        const refused =
          f === 'acquire' ? holder !== undefined && !isFree((time - holder.time) / 1e6) : holder?.grant !== value;
        if (refused) return { type: 'fail', error: { code: f === 'acquire' ? 'held' : 'not-held' }, latencyMs: 3 };
        if (f === 'acquire') held.set(key, { grant: value, time });
        else held.delete(key);
        return { type: 'ok', latencyMs: 3 };
      };
      const run = { ...RUN, concurrency };
      return gen.simulate(gen.clients(gen.timeLimit(8000, gen.stagger(10, lockWorkload.generator(run)))), {
        threads: concurrency,
        seed,
        model,
      }).ops;
    };

    it.each(SEEDS)('uses the rate, and gives every lock to many clients in turn, seed %i', async (seed) => {
      const ops = load(seed, () => false);
      expect(await verdict(lockWorkload, ops)).toBe(true);
      expect(ops.filter(({ type }) => type === 'invoke').length).toBeGreaterThan(600);
      expect(ops.filter(({ f, type }) => f === 'acquire' && type === 'ok').length).toBeGreaterThan(100);
      expect(ops.filter(({ f, type }) => f === 'acquire' && type === 'fail').length).toBeGreaterThan(50);
    });

    it.each(SEEDS)('catches a service that checks a lock and takes it 2 ms later, seed %i', async (seed) => {
      expect(
        await verdict(
          lockWorkload,
          load(seed, (age) => age < 2),
        ),
      ).toBe(false);
    });

    it.each(SEEDS)('finds a lock that is lost after 1.5 s, seed %i', async (seed) => {
      expect(
        await verdict(
          lockWorkload,
          load(seed, (age) => age > 1500),
        ),
      ).toBe(false);
    });
  });
});

describe("a plug-in's workload", () => {
  const [register] = WORKLOADS as [Workload];
  const plugIn = (name: string, ...operations: string[]): WorkloadDraft => ({
    name,
    description: '',
    operations: Object.fromEntries(operations.map((f) => [f, ''])),
    generator: (run) => register.generator(run),
    final: (...args) => register.final(...args),
    checkers: register.checkers,
  });

  const registered = (draft: WorkloadDraft): Workload => withDefaults(defineWorkload(draft));

  it('is called as the names of its operations imply, and its results are not converted', () => {
    const { operations, trial } = registered(plugIn('documents', 'read', 'write', 'cas', 'append', 'move'));
    expect(trial).toBeUndefined();
    expect(operations).toMatchObject({ cas: { parameters: ['key', 'from', 'to'], refusal: 'cas-mismatch' }, move: {} });
    expect(Object.values(operations).map(({ result }) => result)).toEqual([
      undefined,
      'ignored',
      undefined,
      undefined,
      undefined,
    ]);
  });

  it('keeps the methods of a class', () => {
    class Mine {
      readonly #done = gen.fromArray([]);
      name = 'register';
      description = '';
      checkers = register.checkers;
      get operations() {
        return register.operations;
      }
      generator() {
        return this.#done;
      }
      final() {
        return this.#done;
      }
    }
    const mine = new Mine();
    const workload = registered(mine);
    expect(workload.generator({} as never)).toBe(mine.generator());
    expect(workload.final({} as never, [])).toBe(mine.final());
  });

  it('inherits from the built-in one that it replaces, if it has its operations', () => {
    const variant = registered(plugIn('register', 'read', 'write'));
    expect(variant).toMatchObject({ trial: register.trial, operations: { read: { result: 'number' } } });
    expect(requiredIn(registered(plugIn('register', 'read', 'write', 'cas')).operations)).toContain('cas');
    expect(registered(plugIn('register', 'read', 'enroll')).trial).toBeUndefined();
  });

  it('keeps the form that it gives an operation with a usual name', () => {
    const cas = { meaning: '', statuses: { 400: 'result' } } as const;
    expect(registered({ ...plugIn('mine'), operations: { cas } }).operations).toEqual({ cas });
  });

  it('gets the same records from strings, `readOnly` and `forms`, also when it is defined again', () => {
    const operations = {
      read: { meaning: 'takes it', readOnly: false },
      peek: { meaning: 'shows it', readOnly: true, parameters: ['key'] },
    };
    const short = defineWorkload({
      ...plugIn('mine'),
      operations: { read: 'takes it', peek: 'shows it' },
      readOnly: ['peek'],
      forms: { peek: { parameters: ['key'] } },
    });
    expect(short.operations).toEqual(operations);
    expect(defineWorkload({ ...short }).operations).toEqual(operations);
  });

  it.each<[Partial<WorkloadDraft>, string]>([
    [{ operations: { read: { readOnly: true } as never } }, 'operations.read.meaning is missing'],
    [{ operations: { read: { meaning: '', readonly: true } as never } }, 'Unrecognized key: "readonly"'],
    [{ operations: { read: { meaning: '', readOnly: 'yes' as never } } }, 'expected true, false or a function'],
    [{ operations: { read: { meaning: '', result: 'text' as never } } }, 'operations.read.result is invalid'],
    [{ checkers: [{ judges: 'saftey' } as never] }, 'judges is invalid'],
    [{ readOnly: ['raed'] }, 'readOnly is invalid: there is no operation raed'],
    [{ readOnly: 'read' as never }, 'readOnly is invalid: expected a list of operations'],
    [{ forms: { get: {} } }, 'forms is invalid: there is no operation get'],
    [{ forms: { read: { result: 'text' as never } } }, 'forms.read.result is invalid'],
    [{ trial: [{ f: 'get', value: null }] }, 'trial is invalid: there is no operation get'],
    [{ trial: [{ f: 'read', value: null, expected: 0 as never }] }, 'trial.0.expected is invalid'],
  ])('cannot have %j', (fields, message) => {
    expect(() => defineWorkload({ ...plugIn('mine', 'read'), ...fields })).toThrow(message);
  });
});

it.each(WORKLOADS)('$name describes and tries each of its operations', (workload) => {
  const { operations, trial = [] } = defineWorkload({ ...workload });
  const names = new Set(Object.keys(operations));
  // A step of the trial has one key, so the operations that span several are tried separately.
  const examined = [...names].filter((f) => operations[f]?.spansPartitions === true || operations[f]?.packing);
  const described = [...names].filter((f) => operations[f]?.parameters !== undefined);
  expect([new Set(described), new Set([...trial.map(({ f }) => f), ...examined])]).toEqual([names, names]);
});
