import { canonical } from '../../src/internal.js';

/** One step of a transaction, as [action, key, value]. */
export type MicroOp = readonly [string, unknown, unknown?];

/** Whether a micro-operation with this name is a read. */
export function isRead(f: unknown): boolean {
  return f === 'read' || f === 'r';
}

/** Returns a transaction's micro-operations, or undefined if it is malformed. `changes` names the allowed updates. */
export function microOpsOf(
  value: unknown,
  changes: readonly string[] = ['write', 'w'],
): readonly MicroOp[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const fits = (micro: unknown): boolean =>
    Array.isArray(micro) &&
    (isRead(micro[0]) || changes.includes(micro[0] as string)) &&
    micro.length >= (isRead(micro[0]) ? 2 : 3) &&
    micro.length <= 3;
  return value.every(fits) ? (value as readonly MicroOp[]) : undefined;
}

/** Whether a transaction's result matches its request, apart from the values. */
export function answersWhatWasAsked(argument: unknown, result: unknown, changes?: readonly string[]): boolean {
  const asked = microOpsOf(argument, changes);
  const answered = microOpsOf(result, changes);
  return (
    asked !== undefined &&
    answered?.length === asked.length &&
    answered.every(([f, key], i) => isRead(f) === isRead(asked[i]?.[0]) && canonical(key) === canonical(asked[i]?.[1]))
  );
}
