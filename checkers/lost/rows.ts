/** Presents the rows of one key as a list whose elements are their changes. A query shows some of those. */
import {
  isQueryStep,
  rangeStepsOf,
  type Operation,
  type QueryStep,
  type RangeStep,
  type RowStep,
} from '../../src/internal.js';
import type { Item } from './items.js';

/** "delete of row 3". */
function changeName([f, id]: RowStep): string {
  return `${f} of row ${id}`;
}

/** Returns nothing unless the operations have range queries. */
export function rowItemsOf(operations: readonly Operation[]): readonly Item[] {
  const possible = operations.filter(({ completion }) => completion?.type !== 'fail');
  const asked = possible.flatMap(({ invoke }) => rangeStepsOf(invoke) ?? []);
  if (asked.length === 0) return [];
  const stepsOf = new Map(possible.map((operation) => [operation, withCountedDeletes(operation, asked)]));
  const steps = [...stepsOf.values()].flat();
  const changes = steps.filter((step) => !isQueryStep(step));
  const lasting = new Set(changes.filter((change) => !steps.some((step) => mayUndo(step, change))));
  const writes = [...stepsOf].flatMap(([operation, ofOperation]) =>
    ofOperation
      .filter((step) => !isQueryStep(step))
      .filter((step) => lasting.has(step))
      .map((step) => ({ operation, value: changeName(step), replaced: undefined })),
  );
  const reads = possible.flatMap((operation) => {
    const answered = operation.completion?.type === 'ok' ? rangeStepsOf(operation.completion) : undefined;
    // Later steps could show the transaction's own writes.
    const first = answered?.[0];
    if (first === undefined || !isQueryStep(first)) return [];
    return [{ operation, value: changes.filter((change) => shows(first, change, changes)).map(changeName) }];
  });
  return [{ name: undefined, isList: true, isTable: true, writes, reads }];
}

/** The steps of an operation. If the count of a delete by a predicate is known, it stands for the delete of its row. */
function withCountedDeletes({ invoke, completion }: Operation, all: readonly RangeStep[]): readonly RangeStep[] {
  const answered = completion?.type === 'ok' ? rangeStepsOf(completion) : undefined;
  return (rangeStepsOf(invoke) ?? []).flatMap((step, i): readonly RangeStep[] => {
    const count = answered?.[i]?.[2];
    if (step[0] !== 'delete-where' || typeof count !== 'number') return [step];
    const target = all.find((other): other is RowStep => other[0] === 'insert' && covers(step, other[2]));
    return count === 0 || target === undefined ? [] : [['delete', target[1], null]];
  });
}

/** A delete hides the insert of its row. */
function mayUndo(step: RangeStep, [f, id, bucket]: RowStep): boolean {
  if (f !== 'insert') return false;
  return step[0] === 'delete-where' ? covers(step, bucket) : step[0] === 'delete' && step[1] === id;
}

function covers([, [from, to]]: QueryStep, bucket: number | null): boolean {
  return bucket !== null && from <= bucket && bucket <= to;
}

function shows(query: QueryStep, [f, id, bucket]: RowStep, changes: readonly RowStep[]): boolean {
  const [, , result] = query;
  if (result === null || typeof result === 'number') return false;
  // A plug-in's client may return a map from ids to buckets, or numbers as text.
  const rows: readonly (readonly unknown[])[] = Array.isArray(result) ? result : Object.entries(result);
  const found = rows.find((row) => Number(row[0]) === id);
  if (f === 'insert') return found !== undefined;
  if (f === 'update') return Number(found?.[1]) === bucket;
  return found === undefined && changes.some((other) => other[1] === id && covers(query, other[2]));
}
