import { describe, expect, it } from 'vitest';
import { phaseOf } from '../../../src/history/notes.js';
import { isClientOp, type Op } from '../../../src/history/op.js';
import { RUN_MATTERS } from '../../../src/control/machine.js';
import { planRun, runInMemory } from '../../../tests/support/implied-target.js';
import { scriptOf } from './script.js';

const never = new AbortController().signal;

const TIME_MS = 2000;

/** Returns the client events of the load phase, without operations that are still waiting for healing at its end. */
function load(ops: readonly Op[]): readonly unknown[] {
  const begun = ops.find((op) => phaseOf(op) === 'load')?.time ?? 0;
  const end = ops.findIndex((op) => phaseOf(op) === 'heal');
  return ops
    .slice(0, end)
    .filter((op) => isClientOp(op) && op.time < begun + TIME_MS * 1e6)
    .map(({ index: _, ...op }) => op);
}

describe('the script of a simulated run', () => {
  it.each(RUN_MATTERS)(
    'with the theme %s reproduces the run, including faults that waited for a moment',
    async (about) => {
      for (let number = 0; number < 4; number++) {
        const plan = planRun({ cluster: 'sim', about, time: TIME_MS, workload: ['all'] }, 11, number);
        const { ops } = await runInMemory(plan, never);
        const again = await runInMemory({ ...plan, script: scriptOf(plan, ops) }, never);
        expect(load(ops).length).toBeGreaterThan(10);
        expect(load(again.ops), `seed ${plan.seed}`).toEqual(load(ops));
      }
    },
  );
});
