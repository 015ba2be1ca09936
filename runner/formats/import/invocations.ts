import { argumentOf } from '../../../src/history/lone-completion.js';
import type { Op, OpType } from '../../../src/history/op.js';
import { mayBeClient, type ReadOp } from '../../../src/history/table/index.js';
import { isOpType, withoutColons, withUsualNames, type Fields } from '../fields.js';
import { isProcess } from '../parse-op.js';

/** Whether the first bytes of NDJSON have a client's completion, but no invocation. */
export function hasOnlyCompletions(sample: Buffer): boolean {
  let hasCompletion = false;
  // Most files are told by their first line, so the text is not split at once.
  for (const [line] of sample.toString().matchAll(/.+/g)) {
    const type = clientsTypeIn(line);
    if (type === 'invoke') return false;
    hasCompletion ||= type !== undefined;
  }
  return hasCompletion;
}

function clientsTypeIn(line: string): OpType | undefined {
  try {
    const { type, process } = withUsualNames(withoutColons(JSON.parse(line) as Fields));
    const isNote = typeof process === 'string' && (type === 'info' || !mayBeClient(process));
    const hasClient = (process ?? null) === null || isProcess(process);
    return isOpType(type) && hasClient && !isNote ? type : undefined;
  } catch {
    return undefined;
  }
}

/** Puts an invocation before each completion of a file that has none, and renumbers the events after it. */
export class Invocations {
  #added = 0;

  /** The events that take the place of one. */
  of(op: ReadOp): readonly ReadOp[] {
    if (op.isAlone !== true) return [this.#added === 0 ? op : { ...op, index: op.index + this.#added }];
    const { isAlone: _isAlone, isStray: _isStray, ...completion } = op;
    const { error: _error, ...call } = completion;
    const index = op.index + this.#added++;
    const stray = op.isStray && { isStray: op.isStray };
    return [
      { ...call, ...stray, index, type: 'invoke', value: argumentOf(op), isAssumed: true },
      { ...completion, index: index + 1 },
    ];
  }

  async *in(batches: AsyncIterable<readonly ReadOp[]>): AsyncGenerator<readonly Op[]> {
    for await (const batch of batches) {
      const isComplete = this.#added === 0 && !batch.some((op) => op.isAlone);
      yield isComplete ? batch : batch.flatMap((op) => this.of(op));
    }
  }
}
