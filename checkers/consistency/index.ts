import { FaultlineError, type Checker } from '../../src/internal.js';
import { modelOf } from '../linearizable/models/index.js';
import { interpretedOperations } from '../meaning/index.js';
import { LEVELS, PROMISES, type Level } from './levels.js';
import { judgeLevel } from './weaker-promises.js';

export { GUARANTEES, LEVELS, PROMISES, type Level } from './levels.js';
export { judgeLevel, weakerPromises, type WeakerPromises } from './weaker-promises.js';

/** Options of the checker `consistency`. */
export interface ConsistencyOptions {
  readonly level: Level;
  /** The state of a key that was never written. Defaults to the context's initial value, or null. */
  readonly init?: unknown;
}

/**
 * Checks a promise weaker than linearizability on registers with read, write and cas. Throws FaultlineError
 * `unknown-level` (usage).
 *
 * @example checker: { checker: 'consistency', options: { level: 'sequential' } }
 */
export function consistency({ level, init }: ConsistencyOptions): Checker {
  if (!LEVELS.includes(level)) {
    throw new FaultlineError('unknown-level', `there is no consistency level "${String(level)}"`, {
      kind: 'usage',
      hint: `Use one of: ${LEVELS.join(', ')}.`,
    });
  }
  return {
    name: `consistency/${level}`,
    description: PROMISES[level],
    judges: 'safety',
    model: modelOf('cas-register'),
    // These levels ignore real time, so a write that begins later may still explain that value.
    stands: ({ kind }) => kind !== 'value-from-nowhere',
    check: async (history, context) => {
      const options = {
        initial: init === undefined ? context.initial : init,
        timeLimitMs: context.timeLimitMs,
        deadline: context.deadline,
        memoryLimitBytes: context.memoryLimitBytes,
        isRun: context.nodes.length > 0,
      };
      return interpretedOperations(history.table, 'cas-register', options, (operations) => {
        const { detail, ...result } = judgeLevel(level, operations, options);
        return { ...result, details: { level, ...detail } };
      });
    },
  };
}
