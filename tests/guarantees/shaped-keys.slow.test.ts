// The load of changing shapes and its checker, against a store in memory that has one bug or none.
import { describe, expect, it } from 'vitest';
import { keyValue } from '../../checkers/key-value/index.js';
import {
  familyOf,
  gen,
  History,
  isShaped,
  Random,
  type BatchStep,
  type Call,
  type CheckContext,
  type Generator,
  type Op,
  type Run,
  type ScanRange,
} from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { registerWorkload } from '../../workloads/register/index.js';
import { withShapes } from '../../workloads/shared/shapes/load.js';

type Bug = 'skips' | 'disorders' | 'tears' | 'resurrects' | 'neighbor' | 'forgets';

interface Setting {
  readonly bug?: Bug;
  readonly seed?: number;
  /** The share of the changes whose outcome is unknown. They land at once, later or never. */
  readonly doubt?: number;
  readonly mostSteps?: number;
  /** From this time on, in nanoseconds, no change gets an answer or has an effect. */
  readonly readOnlyFrom?: number;
  readonly data?: 'disposable' | 'users';
}

const CONTEXT: CheckContext = {
  timeLimitMs: 60_000,
  memoryLimitBytes: 2 ** 29,
  nodes: ['n1'],
  nemeses: [],
  livenessBoundMs: 1000,
};

class Store {
  /** By family. */
  readonly #data = new Map<string | undefined, Map<string, number>>();
  readonly #delayed: (readonly BatchStep[])[] = [];
  readonly #random: Random;
  missingDeletes = 0;
  refusals = 0;

  constructor(private readonly setting: Setting) {
    this.#random = Random.fromSeed(setting.seed ?? 1);
  }

  perform({ f, key, value, time }: Call & { time?: number }): { type: Op['type']; value?: unknown } {
    if (this.#random.float() < 0.01) this.#apply(this.#delayed.pop() ?? []);
    if (f === 'read') return { type: 'ok', value: this.#read(String(key)) };
    if (f === 'scan') return { type: 'ok', value: this.#scan(value as ScanRange) };
    if (Number(time) >= (this.setting.readOnlyFrom ?? Infinity)) return { type: 'info' };
    const steps = (f === 'batch' ? value : [[f, key, value]]) as readonly BatchStep[];
    if (steps.length > (this.setting.mostSteps ?? Infinity)) {
      this.refusals++;
      return { type: 'fail' };
    }
    if (this.#random.float() >= (this.setting.doubt ?? 0)) {
      if (!this.#strikes('forgets', 0.02)) this.#apply(steps);
      return { type: 'ok', value };
    }
    if (this.#strikes('tears', 1)) this.#apply(steps.slice(0, steps.length / 2));
    else if (this.#random.float() < 0.5) this.#apply(steps);
    else this.#delayed.push(steps);
    return { type: 'info' };
  }

  #apply(steps: readonly BatchStep[]): void {
    for (const [f, key, value] of steps) {
      if (f === 'write') this.#keysLike(key).set(key, value);
      else if (!this.#strikes('resurrects', 0.1) && !this.#keysLike(key).delete(key)) this.missingDeletes++;
    }
  }

  #read(key: string): number | null {
    const keys = this.#keysLike(key);
    return keys.get(key) ?? (this.#strikes('neighbor', 0.1) ? keys.values().next().value : null) ?? null;
  }

  #scan({ from, to, limit, backward }: ScanRange) {
    const rows = [...this.#keysLike(from)].filter(([key]) => from <= key && key < to);
    rows.sort(([a], [b]) => (a < b === backward ? 1 : -1));
    if (backward && rows.length > 2 && this.#strikes('skips', 1)) rows.splice(1, 1);
    if (this.#strikes('disorders', 0.1)) rows.reverse();
    return rows.slice(0, limit);
  }

  #keysLike(key: string): Map<string, number> {
    return this.#data.getOrInsertComputed(familyOf(key)?.name, () => new Map());
  }

  #strikes(bug: Bug, probability: number): boolean {
    return this.setting.bug === bug && this.#random.float() < probability;
  }
}

/** Plays 200 operations a second at one node. */
async function play(setting: Setting) {
  const { seed = 1, data = 'disposable' } = setting;
  const plain = testRun({ seed, deletes: true, rangeOperations: ['scan', 'batch'] });
  const cluster = { nodes: [{ name: 'n1' }], ownership: { processes: 'ours', data } };
  const run = { ...plain, cluster, system: { client: { takesLongKeys: () => true } } } as unknown as Run;
  const usual = gen.cycle(gen.concat({ f: 'write', key: 'k0', value: 1 }, { f: 'read', key: 'k0', value: null }));
  const load = gen.timeLimit(12_000, gen.stagger(5, withShapes(run, 'write', usual)));
  const store = new Store(setting);
  const model = (call: Call) => {
    const { packing } = registerWorkload.operations[call.f] ?? {};
    const { type, value } = store.perform({ ...call, value: packing?.unpack(call) ?? call.value });
    return { type, latencyMs: 8, value: type === 'ok' ? (packing?.pack(call, value) ?? value) : call.value };
  };
  const simulate = (work: Generator) =>
    gen.simulate(gen.clients(work), { threads: 8, seed, model } as Parameters<typeof gen.simulate>[1]).ops;
  const ops = simulate(load);
  const families = [...new Set(ops.flatMap(({ key }) => familyOf(key)?.name ?? []))];
  const final = simulate(registerWorkload.final(run, families)).map((op) => ({ ...op, process: 1000 }));
  const phase = { process: 'runner', type: 'info', f: 'phase', value: 'final', time: 0 } as const;
  const events = [...ops, phase, ...final].map((op, index): Op => ({ ...op, index, node: 'n1' }));
  const calls = events.filter(({ type, key }) => type === 'invoke' && isShaped(key));
  return { store, calls, result: await keyValue.check(History.from(events), CONTEXT) };
}

describe('a correct store', () => {
  it.each([1, 2, 3])('is valid if changes land late or never, seed %i', async (seed) => {
    const { result } = await play({ seed, doubt: 0.05 });
    expect(result).toMatchObject({ valid: true, anomalies: [] });
  });

  it('gets tens of thousands of keys in many shapes, and no delete of a missing one', async () => {
    const { result, calls, store } = await play({});
    const families = new Set(calls.map(({ key }) => familyOf(key)?.name ?? ''));
    expect(result.summary).toMatch(/^\d{2,3},\d{3} keys written, [\d,]+ keys stayed deleted$/);
    expect(new Set(calls.map(({ f }) => f))).toEqual(new Set(['write', 'read', 'deleteKey', 'scan', 'batch']));
    expect(families.size).toBeGreaterThan(4);
    expect([...families].some(({ length }) => length > 150)).toBe(true);
    expect(store.missingDeletes).toBe(0);
  });

  it('gets smaller batches if it refuses large ones', async () => {
    const { calls, store } = await play({ mostSteps: 25 });
    const batches = calls.filter(({ f }) => f === 'batch').length;
    expect(store.refusals).toBeGreaterThan(0);
    expect(store.refusals).toBeLessThan(batches / 5);
    expect(store.missingDeletes).toBe(0);
  });

  it('still has its data read after a long time without changes', async () => {
    const { calls } = await play({ readOnlyFrom: 2e9 });
    const stored = new Set(calls.filter(({ time }) => time < 2e9).map(({ key }) => familyOf(key)?.name));
    const lastReads = calls.filter(({ f, time }) => f === 'read' && time > 11e9 && time < 12e9);
    expect(lastReads.some(({ key }) => stored.has(familyOf(key)?.name))).toBe(true);
    expect(calls.filter(({ f, time }) => f === 'batch' && time > 2.1e9)).toEqual([]);
  });

  it("gets few and short keys if its data is the user's", async () => {
    const { result, calls } = await play({ data: 'users' });
    const changed = calls.flatMap(({ f, key, value }) =>
      f === 'batch' ? (registerWorkload.operations[f]?.packing?.unpack({ key: key ?? '', value }) as unknown[]) : [],
    );
    expect(result.valid).toBe(true);
    expect(changed.length + calls.filter(({ f }) => f === 'write').length).toBeLessThan(170);
    expect(Math.max(...calls.map(({ key }) => String(key).length))).toBeLessThanOrEqual(20);
  });
});

it.each<[Bug, string, RegExp]>([
  ['skips', 'skipped-key', /^A scan at n1 skipped f\d+\S*k\d+, which had been written\.$/],
  ['disorders', 'misplaced-key', /^A scan at n1 returned f\d+\S*k\d+, out of order\.$/],
  ['tears', 'partial-batch', /^Half a batch: n1 returned /],
  ['resurrects', 'resurrected-key', /^A deleted key came back: n1 returned \d+ for f/],
  ['neighbor', 'phantom-value', /^n1 returned \d+ for f\S+, which is the value of f\d+\S*k\d+\.$/],
  ['forgets', 'lost-acknowledged', /^n1 returned \S+ for f\S+( in a scan)?, although \d+ had been written\.$/],
])('a store that %s is invalid, with the finding %s', async (bug, kind, brief) => {
  const { result } = await play({ bug, doubt: bug === 'tears' ? 0.05 : 0 });
  const finding = result.anomalies.find((each) => each.kind === kind);
  expect(finding?.brief).toMatch(brief);
  if (bug === 'skips') expect(new Set(result.anomalies.map((each) => each.kind))).toEqual(new Set([kind]));
  expect(keyValue.stands?.(finding!)).toBe(true);
});
