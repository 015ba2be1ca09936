import type { Op } from '../../../../src/history/op.js';
import { TableBuilder } from '../../../../src/history/table/index.js';
import { checkHistory, models } from '../../../registry/models.js';
import { parseExplained, type Explained } from '../explained.js';

type Event = readonly [process: number, type: Op['type'], f: string, value: unknown];

export const HOSTILE = `</script></style><img src=x onerror=alert(1)><!-- "'\`\u202e`;

/** Two clients write and compare-and-set while a third reads a stale value. One write's outcome is unknown. */
export const STALE_READ: readonly Event[] = [
  [0, 'invoke', 'write', 1],
  [3, 'invoke', 'write', 9],
  [0, 'ok', 'write', 1],
  [1, 'invoke', 'cas', [1, 2]],
  [2, 'invoke', 'read', null],
  [2, 'ok', 'read', 1],
  [1, 'ok', 'cas', [1, 2]],
  [0, 'invoke', 'cas', [7, 8]],
  [0, 'fail', 'cas', [7, 8]],
  [2, 'invoke', 'read', null],
  [2, 'ok', 'read', 2],
  [1, 'invoke', 'write', 1],
  [1, 'ok', 'write', 1],
  [2, 'invoke', 'read', null],
  [2, 'ok', 'read', 2],
];

/** Operations that run one after another on five processes. A read gets its value as its result. */
export function inSequence(calls: readonly (readonly [f: string, value: unknown])[]): readonly Event[] {
  return calls.flatMap(([f, value], i): Event[] => [
    [i % 5, 'invoke', f, f === 'read' ? null : value],
    [i % 5, 'ok', f, value],
  ]);
}

/** The checker's explanation of an invalid history, with events 2.5 ms apart. */
export async function explain(modelName: string, events: readonly Event[]): Promise<Explained> {
  const table = new TableBuilder();
  events.forEach(([process, type, f, value], index) => table.add({ index, time: index, process, type, f, value }));
  const model = models[modelName];
  if (model === undefined) throw new Error(`no model ${modelName}`);
  const limits = { timeLimitMs: 30_000, memoryLimitBytes: 2 ** 30 };
  const [explained] = parseExplained(await checkHistory(table.build(), model, limits));
  if (explained === undefined) throw new Error('the checker explained nothing');
  const operations = explained.operations.map((op) => ({
    ...op,
    beginTime: op.begin * 2_500_000,
    ...(op.end === undefined ? {} : { endTime: op.end * 2_500_000 }),
  }));
  return { ...explained, operations };
}
