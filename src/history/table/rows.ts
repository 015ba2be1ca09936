import type { Op, Operation, OpError, OpType } from '../op.js';
import { OUTCOME, valueOf, type OpTable } from './op-table.js';

/** An event while it is being built. */
export type Draft = { -readonly [Field in keyof Op]: Op[Field] };
type Columns = Omit<OpTable, 'operation'>;

/** Builds the operation of a row from the columns. Without `circumstances`, the time of an event is its index. */
export function operationIn(table: Columns, row: number, circumstances?: { addTo(op: Draft): void }): Operation {
  const argument = valueOf(table.values, table.argument[row] ?? 0, table.argument2[row] ?? -1);
  const invoke = eventIn(table, row, table.invoked[row] ?? 0, 'invoke', argument);
  circumstances?.addTo(invoke);
  const index = table.completed[row] ?? -1;
  if (index < 0) return { invoke };

  const outcome = table.outcome[row];
  const completion =
    outcome === OUTCOME.ok
      ? eventIn(table, row, index, 'ok', valueOf(table.values, table.result[row] ?? 0, table.result2[row] ?? -1))
      : eventIn(table, row, index, outcome === OUTCOME.fail ? 'fail' : 'info', argument);
  circumstances?.addTo(completion);
  const error = errorIn(table, row);
  if (error !== undefined) completion.error = error;
  return { invoke, completion };
}

/** The error with which a row ended as `fail` or `info`. */
export function errorIn({ outcome, values, result, result2 }: Columns, row: number): OpError | undefined {
  const codeId = result[row] as number;
  if (outcome[row] === OUTCOME.ok || codeId < 0) return undefined;
  const code = values.value(codeId) as string;
  const messageId = result2[row] as number;
  return messageId < 0 ? { code } : { code, message: values.value(messageId) as string };
}

function eventIn(table: Columns, row: number, index: number, type: OpType, value: unknown): Draft {
  const process = table.process[row] ?? 0;
  const f = table.names[table.f[row] ?? 0] ?? '';
  const key = table.keys[table.key[row] ?? 0];
  if (key === undefined) return { index, time: index, process, type, f, value };
  return { index, time: index, process, type, f, value, key };
}
