import { FaultlineError } from '../errors.js';
import { groupBy } from './group-by.js';
import { isClientOp, type Key, type Op, type Operation, type ProcessId } from './op.js';

/** A recorded history with its invocations paired to their completions. */
export class History {
  readonly ops: readonly Op[];
  /** All operations of the clients, the nemeses and the runner, in order of invocation. */
  readonly operations: readonly Operation[];
  #clients: readonly Operation[] | undefined;

  private constructor(ops: readonly Op[], operations: readonly Operation[]) {
    this.ops = ops;
    this.operations = operations;
  }

  /**
   * Pairs invocations with completions. Throws FaultlineError `history-pairing` (usage) if a completion has no
   * invocation, or if a process has two open operations.
   */
  static from(ops: readonly Op[]): History {
    const open = new Map<ProcessId, number>();
    const operations: { invoke: Op; completion?: Op }[] = [];
    for (const op of ops) {
      const at = open.get(op.process);
      if (op.type === 'invoke') {
        if (at !== undefined) {
          throw pairingError(
            op.index,
            `process ${op.process} invokes ${op.f} while its ${operations[at]?.invoke.f} ` +
              `(#${operations[at]?.invoke.index}) is still open`,
          );
        }
        open.set(op.process, operations.length);
        operations.push({ invoke: op });
        continue;
      }
      if (at === undefined) {
        // Notes such as a monitor's observation or a phase change are single `info` events.
        if (!isClientOp(op)) {
          operations.push({ invoke: op, completion: op });
          continue;
        }
        throw pairingError(op.index, `completion (${op.type} ${op.f}) of process ${op.process} without an invocation`);
      }
      open.delete(op.process);
      const operation = operations[at];
      if (operation !== undefined) operation.completion = op;
    }
    return new History(ops, operations);
  }

  /** Client operations in order of invocation. */
  clientOperations(): readonly Operation[] {
    return (this.#clients ??= this.operations.filter(({ invoke }) => isClientOp(invoke)));
  }

  /** Client operations by key (undefined for operations without one), in order of invocation. */
  byKey(): ReadonlyMap<Key | undefined, readonly Operation[]> {
    return groupBy(this.clientOperations(), ({ invoke }) => invoke.key);
  }
}

export function pairingError(index: number, message: string): FaultlineError {
  return new FaultlineError('history-pairing', `event ${index}: ${message}`, {
    kind: 'usage',
    hint: 'Each process must alternate between invocations and completions, starting with an invocation.',
  });
}
