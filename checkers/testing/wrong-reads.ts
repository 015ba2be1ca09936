import { Random, type Op } from '../../src/internal.js';
import { longRun, registerService, type LongRun } from './long-run.js';

/**
 * A register with unique values in which about one in `every` reads returns a value that is written nearby, and as many
 * of the failed cas succeed.
 */
export function withWrongReads(run: LongRun, every: number): readonly Op[] {
  const random = Random.fromSeed(run.seed);
  let serial = 0;
  return [...longRun(registerService('unique'), run)].map((op): Op => {
    if (op.type === 'invoke') serial++;
    if (op.type === 'invoke' || op.type === 'info' || random.int(every) > 0) return op;
    if (op.f !== 'read') return { ...op, type: 'ok' };
    const value = serial + 2 - random.int(12);
    return { ...op, value: value > 0 ? value : null };
  });
}
