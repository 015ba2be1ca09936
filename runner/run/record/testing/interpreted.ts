import { expect } from 'vitest';
import { clients, concat, limit, repeat } from '../../../../src/generator/index.js';
import { History } from '../../../../src/history/history.js';
import type { Op } from '../../../../src/history/op.js';
import { realClock } from '../../../../src/time/clock.js';
import type { Call, Client, Outcome } from '../../../../src/plugin/client.js';
import { interpret, type InterpreterOptions } from '../interpreter.js';
import { Recorder } from '../recorder.js';

export type Invoke = (
  call: Call,
  signal: AbortSignal,
  client: { readonly process: number; readonly thread: number },
) => Promise<Outcome>;

interface Ran {
  readonly ops: readonly Op[];
  readonly stats: ReturnType<typeof countsOf> & { readonly processes: readonly number[]; readonly durationNs: number };
  readonly opened: readonly number[];
  readonly closed: readonly number[];
}

export const ok: Invoke = async (call) => ({ type: 'ok', value: call.value });
export const never = new Promise<never>(() => undefined);

/** Runs the interpreter with clients that call `invoke`, and asserts that the history is well formed. */
export async function run(
  options: Partial<InterpreterOptions> & { readonly invoke?: Invoke; readonly ops?: Op[] },
): Promise<Ran> {
  const { invoke = ok, ops = [], clock = realClock(), ...rest } = options;
  const recorder = new Recorder(clock, (op) => ops.push(op));
  const opened: number[] = [];
  const closed: number[] = [];
  const processes = await interpret({
    generator: concat(),
    threads: 3,
    openClient: async (client): Promise<Client> => {
      opened.push(client.process);
      return {
        invoke: (call, signal) => invoke(call, signal, client),
        [Symbol.asyncDispose]: async () => void closed.push(client.process),
      };
    },
    clock,
    seed: 1,
    record: (event) => recorder.record(event),
    callTimeoutMs: 60_000,
    ...rest,
  });
  const stats = { ...countsOf(ops), processes, durationNs: clock.now() };
  History.from(ops);
  expect(ops.map((op) => op.index)).toEqual(ops.map((_, i) => i));
  expect(ops.every((op, i) => op.time >= (ops[i - 1]?.time ?? 0))).toBe(true);
  expect(ops.filter((op) => op.type === 'invoke')).toHaveLength(ops.filter((op) => op.type !== 'invoke').length);
  return { ops, stats, opened, closed };
}

export const reads = (count: number): ReturnType<typeof limit> => clients(limit(count, repeat({ f: 'read' })));
export const completions = (ops: readonly Op[]): readonly Op[] => ops.filter((op) => op.type !== 'invoke');

/** Counts the outcomes of operations. */
function countsOf(ops: readonly Op[]) {
  const calls = completions(ops);
  const ended = (type: Op['type'], code?: string): number =>
    calls.filter((op) => op.type === type && (code === undefined || op.error?.code === code)).length;
  return {
    operations: calls.length,
    ok: ended('ok'),
    fail: ended('fail'),
    info: ended('info'),
    timeouts: ended('info', 'timeout'),
    interrupted: ended('info', 'interrupted'),
    openFailures: ended('fail', 'open-failed'),
  };
}
