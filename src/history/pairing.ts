import { FaultlineError } from '../errors.js';
import { isClientOp, type Op, type Operation, type ProcessId } from './op.js';

/**
 * Pairs invocations with completions. Throws FaultlineError `history-pairing` (usage) if a client's completion has no
 * invocation, or if a process has two open operations.
 */
export function paired(ops: readonly Op[]): readonly Operation[] {
  const open = new Map<ProcessId, { invoke: Op; completion?: Op }>();
  const operations: Operation[] = [];
  for (const op of ops) {
    const operation = open.get(op.process);
    if (op.type === 'invoke') {
      if (operation !== undefined) {
        const { f, index } = operation.invoke;
        throw pairingError(op.index, `process ${op.process} invokes ${op.f} while its ${f} (#${index}) is still open`);
      }
      const begun = { invoke: op };
      open.set(op.process, begun);
      operations.push(begun);
    } else if (operation !== undefined) {
      open.delete(op.process);
      operation.completion = op;
    } else if (isClientOp(op)) {
      throw pairingError(op.index, `completion (${op.type} ${op.f}) of process ${op.process} without an invocation`);
    } else {
      // Notes such as a monitor's observation or a phase change are single `info` events.
      operations.push({ invoke: op, completion: op });
    }
  }
  return operations;
}

export function pairingError(index: number, message: string): FaultlineError {
  return new FaultlineError('history-pairing', `event ${index}: ${message}`, {
    kind: 'usage',
    hint: 'Each process must alternate between invocations and completions, starting with an invocation.',
  });
}
