import { FaultlineError, OUTCOME, type OpTable } from '../../src/index.js';
import { isRead } from '../linearizable/micro-ops.js';
import { showValue } from '../shared/words.js';

/** The operations that take no argument. */
const ASKING: readonly string[] = ['read', 'get', 'dequeue', 'drain', 'pop', 'extract-min'];

/**
 * Rejects a history that would get a wrong verdict as that of one object. A read takes no argument, so a read of
 * [8 nil] must be a jepsen.independent tuple, and one of [[:r 8 nil]] a transaction. A lock ignores its argument, so
 * there it takes two keys to matter. Throws FaultlineError `model-operation` (usage).
 */
export function assertShapes(table: OpTable, isRegister: boolean, prefix: string): void {
  const { size, names, f, keys, key, argument, argument2, outcome, invoked, values } = table;
  const nothing = values.find(null);
  const refusal = (row: number, value: unknown, what: string): FaultlineError => {
    const name = names[f[row] as number];
    const does = `${name === 'read' ? 'reads' : `invokes ${name} with`} ${showValue(value)}`;
    const message = `${prefix}event ${invoked[row]} ${does}, which is ${what}`;
    return new FaultlineError('model-operation', message, { kind: 'usage' });
  };
  const read = isRegister ? names.indexOf('read') : -1;
  const first = read < 0 ? -1 : f.findIndex((of, row) => of === read && outcome[row] === OUTCOME.ok);
  const { invoke, completion } = first < 0 ? {} : table.operation(first);
  const steps = [invoke?.value, completion?.value].find(areReads);
  if (steps !== undefined) throw refusal(first, steps, 'a transaction');
  const [asks, acquire] = [names.map((name) => ASKING.includes(name)), names.indexOf('acquire')];
  let lock: number | undefined;
  for (let row = nothing < 0 ? -1 : argument2.indexOf(nothing); row >= 0 && row < size; row++) {
    if (argument2[row] !== nothing || keys[key[row] as number] !== undefined) continue;
    if (asks[f[row] as number] === true || (f[row] === acquire && (lock ??= argument[row]) !== argument[row]))
      throw refusal(row, table.operation(row).invoke.value, 'a [key value] tuple');
  }
}

function areReads(value: unknown): boolean {
  const isStep = (step: unknown): boolean => Array.isArray(step) && isRead(step[0]) && step.length > 1;
  return Array.isArray(value) && value.length > 0 && value.every(isStep);
}
