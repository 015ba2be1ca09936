import { createHash } from 'node:crypto';
import { ordinaryNemeses } from '../../runner/run/plan/nemeses.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { planRun } from './implied-target.js';

/** Seeds that together cover every nemesis, workload and message order. A test checks this. */
const SEEDS = [20, 12, 26, 22, 11, 15];
const SHORT = SEEDS.map((seed, number): StoredPlan =>
  planRun(
    parseFlags(TEST_OPTIONS, {
      cluster: 'sim',
      workload: 'all',
      time: '2s',
      nemesis:
        number === 0
          ? ordinaryNemeses()
              .map(({ name }) => name)
              .join()
          : 'all',
    }),
    seed - number,
    number,
  ),
);

/** This seed steers elections, which takes longer. */
const STEERED = planRun(parseFlags(TEST_OPTIONS, { cluster: 'sim', time: '6s', rate: '30' }), 17, 0);
const WINDOWS = planRun(parseFlags(TEST_OPTIONS, { cluster: 'sim', time: '2s', nemesis: 'abandon,request,jam' }), 3, 0);
export const PLANS: readonly StoredPlan[] = [...SHORT, { ...STEERED, core: false }, WINDOWS];

export function hash(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 32);
}
