import { FaultlineError, type Transactions } from '../../src/internal.js';
import { countBelow } from '../shared/sorted.js';
import { showOperation, showValue } from '../shared/words.js';
import type { RepeatedValue } from './decision.js';

/** The usage error `repeated-values`, which names the writes. */
export function repeatedError(transactions: Transactions, { repeated }: RepeatedValue): FaultlineError {
  const { hasLists } = transactions;
  const message = `${describeWrites(transactions, repeated)}, so a read of it does not show which write it saw`;
  return new FaultlineError('repeated-values', message, {
    kind: 'usage',
    hint:
      `Give each write to a key a value of its own${hasLists ? '' : ', other than the initial one'}. ` +
      'With repeated values, only strict serializability can be checked: leave out the promise.',
  });
}

/** Says which transactions wrote which value to which key. */
function describeWrites(transactions: Transactions, [step = 0, otherStep]: readonly number[]): string {
  const { firstStep, key, value, hasLists } = transactions;
  const rowOf = (write: number): number => countBelow(firstStep, write + 1) - 1;
  const writerOf = (write: number): string => showOperation(transactions.operation(rowOf(write)));
  const version = value[step] as number;
  const written = version < 0 ? 'the initial value' : showValue(transactions.versionValue(version));
  const valueAndKey = `${written} to ${showValue(transactions.keyName(key[step] as number).name)}`;
  const verb = hasLists ? 'append' : 'write';
  if (otherStep === undefined) return `${writerOf(step)} ${verb}s ${valueAndKey}`;
  if (rowOf(otherStep) === rowOf(step)) return `${writerOf(step)} ${verb}s ${valueAndKey} twice`;
  return `both ${writerOf(step)} and ${writerOf(otherStep)} ${verb} ${valueAndKey}`;
}
