import { History, type Anomaly, type Op } from '../../src/internal.js';
import { LEVELS } from '../consistency/index.js';
import { checkerOf } from '../index.js';
import { unlessMistyped } from '../linearizable/validate.js';
import { CONTEXT, script } from './script.js';

/**
 * Builds events on k1 at n4 from sequential calls: `write 1; write 2 fail; write 3 info; read = 1`. A call marked
 * `late` ends after all others. `initial 5` sets the initial state.
 */
export function parseCalls(text: string): { readonly ops: readonly Op[]; readonly initial: unknown } {
  const [, initial, calls = ''] = /^(?:initial (\d+); )?(.*)$/.exec(text) ?? [];
  const late: string[] = [];
  const lines = calls.split('; ').flatMap((call, i) => {
    const [, f, argument = 'null', result = argument, mark = 'ok'] =
      /^(\S+)(?: (\S+))??(?: = (\S+))?(?: (fail|info|late))?$/.exec(call) ?? [];
    const process = mark === 'ok' ? 0 : i + 1;
    if (mark === 'late') late.push(`${process} ok ${result}`);
    return [`${process} ${f} ${argument}`, ...(mark === 'late' ? [] : [`${process} ${mark} ${result}`])];
  });
  const ops = script(...lines, ...late).map((op) => ({ ...op, key: 'k1', node: 'n4' }));
  return { ops, initial: initial === undefined ? undefined : Number(initial) };
}

/** Returns the findings of a model, a consistency level, or the `lost` or `append` checker. */
export async function findingsOf(name: string, ops: readonly Op[], initial?: unknown): Promise<readonly Anomaly[]> {
  const ref = LEVELS.some((level) => level === name)
    ? { checker: 'consistency', options: { level: name } }
    : { checker: 'linearizable', options: { model: name } };
  const checker = checkerOf(name === 'lost' || name === 'append' ? { checker: name } : ref);
  return (await unlessMistyped(() => checker.check(History.from(ops), { ...CONTEXT, initial }))).anomalies;
}
