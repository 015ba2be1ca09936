import { FaultlineError, type OpTable } from '../../src/internal.js';
import { needsTime, type IsolationLevel } from './levels.js';
import { STRICT } from './names.js';

/** The promised level, or else the strongest that a history can show. Throws a usage error if it cannot show that. */
export function levelFor(
  { hasTime = true, strays = 0 }: Pick<OpTable, 'hasTime' | 'strays'>,
  promise: IsolationLevel | undefined,
): IsolationLevel {
  if (hasTime) return promise ?? STRICT;
  const strongest = strays === 0 ? 'strong-session-serializable' : 'serializable';
  if (promise === undefined || !needsTime(promise)) return promise ?? strongest;
  throw new FaultlineError('bad-option', `--promise ${promise}: this history does not record when transactions ran`, {
    kind: 'usage',
    hint: `Choose a level without real time. The strongest is ${strongest}.`,
  });
}
