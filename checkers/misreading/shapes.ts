import { FaultlineError, OUTCOME, type OpTable } from '../../src/internal.js';
import { isRead } from '../linearizable/micro-ops.js';
import { showValue } from '../shared/words.js';

/** The operations that take no argument. */
const ASKING: readonly string[] = ['read', 'get', 'dequeue', 'drain', 'pop', 'extract-min'];

/** A value that shows that the history is not that of one object, and what it is. */
interface Misfit {
  readonly row: number;
  readonly value: unknown;
  readonly shape: string;
}

/**
 * Rejects a history that would get a wrong verdict as that of one object. A read takes no argument, so a read of
 * [8 nil] must be a jepsen.independent tuple, and one of [[:r 8 nil]] a transaction. A lock ignores its argument, so
 * there it takes two keys to matter. Throws FaultlineError `model-operation` (usage).
 */
export function assertShapes(table: OpTable, isRegister: boolean, prefix: string): void {
  const misfit = (isRegister ? transactionIn(table) : undefined) ?? tupleIn(table);
  if (misfit === undefined) return;
  const { row, value, shape } = misfit;
  const name = table.names[table.f[row] as number];
  const does = name === 'read' ? 'reads' : `invokes ${name} with`;
  const message = `${prefix}event ${table.invoked[row]} ${does} ${showValue(value)}, which is ${shape}`;
  throw new FaultlineError('model-operation', message, { kind: 'usage' });
}

/** Looks only at the first successful read. */
function transactionIn(table: OpTable): Misfit | undefined {
  const { names, f, outcome } = table;
  const read = names.indexOf('read');
  if (read < 0) return undefined;
  const row = f.findIndex((name, at) => name === read && outcome[at] === OUTCOME.ok);
  if (row < 0) return undefined;
  const { invoke, completion } = table.operation(row);
  const value = [invoke.value, completion?.value].find(areReads);
  return value === undefined ? undefined : { row, value, shape: 'a transaction' };
}

/** Finds an argument of the form [key null] in an operation without a key. */
function tupleIn(table: OpTable): Misfit | undefined {
  const { size, names, f, keys, key, argument, argument2, values } = table;
  const nullId = values.find(null);
  if (nullId < 0) return undefined;
  const takesNoArgument = names.map((name) => ASKING.includes(name));
  const acquire = names.indexOf('acquire');
  let firstLock: number | undefined;
  for (let row = argument2.indexOf(nullId); row >= 0 && row < size; row++) {
    if (argument2[row] !== nullId || keys[key[row] as number] !== undefined) continue;
    const isAcquire = f[row] === acquire;
    if (isAcquire) firstLock ??= argument[row];
    const isSecondLock = isAcquire && argument[row] !== firstLock;
    if (takesNoArgument[f[row] as number] === true || isSecondLock)
      return { row, value: table.operation(row).invoke.value, shape: 'a [key value] tuple' };
  }
  return undefined;
}

function areReads(value: unknown): boolean {
  const isStep = (step: unknown): boolean => Array.isArray(step) && isRead(step[0]) && step.length > 1;
  return Array.isArray(value) && value.length > 0 && value.every(isStep);
}
