import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { SimClock } from '../../clusters/sim/clock.js';
import { gen, type Op, type Workload } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { interpret } from '../../runner/run/record/interpreter.js';
import { Recorder } from '../../runner/run/record/recorder.js';
import { appendWorkload } from '../../workloads/append/index.js';
import { lockWorkload } from '../../workloads/lock/index.js';
import { registerWorkload } from '../../workloads/register/index.js';
import { setWorkload } from '../../workloads/set/index.js';

/**
 * The load of a run, and the time that its clients need to connect. A generated operation does not start until then.
 */
interface Load {
  readonly seed: number;
  readonly threads: number;
  readonly together: number;
  readonly openMs: number;
  /** One in this many answers is lost, which retires the client. */
  readonly lostEvery: number;
}

const LOADS = fc.record<Load>({
  seed: fc.nat(),
  threads: fc.integer({ min: 2, max: 24 }),
  together: fc.integer({ min: 1, max: 8 }),
  openMs: fc.constantFrom(0, 5, 150),
  lostEvery: fc.constantFrom(7, 50, Infinity),
});

const OPERATIONS = 300;

/** Runs the load and final phases in virtual time against a service that accepts every operation. */
async function historyOf(
  workload: Workload,
  { seed, threads, together, openMs, lostEvery }: Load,
): Promise<readonly Op[]> {
  const run = testRun({ concurrency: threads, cluster: { nodes: [{}] } });
  const clock = new SimClock();
  const ops: Op[] = [];
  const recorder = new Recorder(clock, (op) => ops.push(op));
  let calls = 0;
  await interpret({
    generator: gen.phases(
      gen.clients(gen.limit(OPERATIONS, gen.stagger(10, workload.generator(run), together))),
      gen.clients(workload.final(run, ['k0'])),
    ),
    threads,
    openClient: async () => {
      await clock.sleep(openMs);
      return {
        invoke: async ({ value }) => {
          await clock.sleep(2);
          return ++calls % lostEvery === 0 ? { type: 'info', error: { code: 'lost' } } : { type: 'ok', value };
        },
        [Symbol.asyncDispose]: async () => undefined,
      };
    },
    clock,
    seed,
    record: (event) => recorder.record(event),
    callTimeoutMs: 2000,
  });
  return ops;
}

/** Returns the values that the operations with this name write. */
const brought = (ops: readonly Op[], f: string): readonly unknown[] =>
  ops
    .filter((op) => op.type === 'invoke' && op.f === f)
    .map(({ value }) => (f === 'cas' ? (value as readonly unknown[])[1] : value));

describe('a value that a workload promises to be unique', () => {
  it.each<[Workload, readonly string[]]>([
    [registerWorkload, ['write', 'cas']],
    [appendWorkload, ['append']],
    [setWorkload, ['add']],
    [lockWorkload, ['acquire']],
  ])('is used once, however many clients begin while others are still connecting: $name', async (workload, names) => {
    await fc.assert(
      fc.asyncProperty(LOADS, async (load) => {
        const ops = await historyOf(workload, load);
        const values = names.flatMap((f) => brought(ops, f));
        expect(values.length).toBeGreaterThan(0);
        expect(values.filter((value, i) => values.indexOf(value) !== i)).toEqual([]);
      }),
      { numRuns: 60 },
    );
  });
});
