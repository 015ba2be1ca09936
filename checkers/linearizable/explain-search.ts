import type { Operation } from '../../src/index.js';
import { count, eventsOf, listOf, showOperation } from '../shared/words.js';
import type { Core } from './core.js';
import type { Explanation } from './explain-unique.js';
import type { Ending } from './explanation.js';
import { operationOf, TOGETHER, type ObjectHistory } from './object-history.js';

/**
 * Says which operations cannot all be right, and how far the history can be put in order. No operation is singled out:
 * the one at which a search ends may have answered rightly, and an earlier one wrongly.
 */
export function explainCore(history: ObjectHistory, core: Core | undefined, ending?: Ending): Explanation {
  const operations = core?.operations.map((op) => operationOf(history, op)) ?? [];
  const end = ending === undefined ? undefined : operationOf(history, ending.stuck.op).completion?.index;
  const what = core === undefined ? 'No order of the operations explains their results.' : inWords(operations, core);
  const before = count(ending?.stuck.steps ?? 0, 'completion');
  const where =
    end === undefined ? '' : ` ${before} before #${end} can be put in order, but not with the one at #${end}.`;
  const ops = core === undefined && end !== undefined ? [end] : eventsOf(operations);
  return { anomaly: { kind: TOGETHER, message: what + where, ops }, operations };
}

function inWords(operations: readonly Operation[], { minimal, onTimeSince }: Core): string {
  const names = listOf(operations.map(showOperation));
  const anyway =
    onTimeSince === undefined
      ? 'Whatever came of the other operations,'
      : 'Unless another operation took effect after it had ended,';
  if (operations.length === 1) return `${anyway} this one is impossible: ${names}.`;
  const [all, alone] =
    operations.length === 2
      ? ['these two cannot both be right', 'Each of them could be without the other.']
      : [`these ${operations.length} cannot all be right`, 'Without any one of them the rest could be.'];
  return `${anyway} ${all}: ${names}.${minimal ? ` ${alone}` : ''}`;
}
