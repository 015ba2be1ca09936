import { statSync } from 'node:fs';
import { FaultlineError } from '../../src/errors.js';
import type { Verdict } from '../../src/history/op.js';
import { ORDER_HINT, OutOfOrder, type Order } from '../../runner/formats/event-order.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import type { CheckedFile } from './answer.js';
import { inputName, type FormatFlags } from './history-input.js';
import { Replayable } from './replayable.js';

/** Sorting holds a history in memory, so a larger one is only sorted on request. */
export const MAX_BYTES = 128 * 2 ** 20;

type Judge<T> = (context: CliContext, flags: FormatFlags) => Promise<T>;
type Verdicts = Partial<Record<Order, Verdict>>;

/**
 * Judges a history. If its indices or times contradict its lines, nothing in it says which are right: Jepsen's threads
 * log late now and then, and other programs log both events of an operation when it has ended. It is then judged in
 * each order, and refused unless the verdicts agree.
 */
export async function judgeInAnyOrder<T extends CheckedFile>(
  source: string,
  context: CliContext,
  judge: Judge<T>,
): Promise<T & { readonly order?: Order }> {
  const history = new Rereading(source, context, judge);
  try {
    const asWritten = await history.judgeAsWritten();
    if (asWritten instanceof OutOfOrder) return await judgeInEachOrder(history, asWritten, context);
    const { valid } = asWritten.result;
    if (history.hasDoubtfulTimes && valid !== 'unknown') await assertSameByTime(history, valid, context);
    return asWritten;
  } finally {
    history.close();
  }
}

/** For times that go back so little that the reader tolerated it. The verdict must not depend on that. */
async function assertSameByTime(history: Rereading<CheckedFile>, byLines: Verdict, context: CliContext): Promise<void> {
  const sorted = history.canRepeat() ? await history.judgeBy('time', silenced(context)) : undefined;
  const byTime = sorted === undefined || sorted instanceof FaultlineError ? 'unknown' : sorted.result.valid;
  if (byTime === byLines) return;
  const message = `${history.name}: some times contradict the order of the lines by up to 1 ms`;
  if (byTime !== 'unknown')
    throw refusal({ code: 'history-order', message }, differing({ lines: byLines, time: byTime }));
  notice(context, `faultline: ${message}. The verdict goes by the lines.`);
}

/** For a history that the reader refused as out of order. Returns the result by time if all orders agree. */
async function judgeInEachOrder<T extends CheckedFile>(
  history: Rereading<T>,
  disorder: OutOfOrder,
  context: CliContext,
): Promise<T & { readonly order?: Order }> {
  if (!history.canRepeat()) throw disorder;
  const orders: readonly Order[] = disorder.field === 'index' ? ['index', 'lines', 'time'] : ['lines', 'time'];
  const verdicts: Verdicts = {};
  let byTime: T | undefined;
  let outOfTime: T | undefined;
  for (const order of orders) {
    // Only the check whose findings are shown prints its warnings.
    const file = await history.judgeBy(order, order === 'time' ? context : silenced(context));
    if (file instanceof FaultlineError) throw refusal(disorder, unsortableHint(order, file));
    if (file.result.reason?.kind === 'time-limit') outOfTime ??= file;
    else verdicts[order] = file.result.valid;
    if (order === 'time') byTime = file;
  }
  if (new Set(Object.values(verdicts)).size > 1) throw refusal(disorder, differing(verdicts));
  if (outOfTime !== undefined) {
    const remedy = 'There was no time to check it in each order; choose one with --order.';
    notice(context, `faultline: ${disorder.message}. ${remedy}`);
    return outOfTime;
  }
  notice(context, `faultline: ${disorder.message}. The verdict is the same in either order; findings go by time.`);
  return { ...(byTime as T), order: 'time' };
}

function unsortableHint(order: Order, { message, hint }: FaultlineError): string {
  return order === 'time' ? `${message}. ${ORDER_HINT}` : (hint ?? ORDER_HINT);
}

/** Spreading the context would call the getter `signal`, after which Ctrl-C no longer ends the process. */
export function silenced(context: CliContext): CliContext {
  return Object.create(context, { err: { value: () => undefined } }) as CliContext;
}

function refusal({ code, message }: Pick<FaultlineError, 'code' | 'message'>, hint: string): FaultlineError {
  return new FaultlineError(code, message, { kind: 'usage', hint });
}

function differing(verdicts: Verdicts): string {
  const phrases = Object.entries(verdicts).map(
    ([order, valid]) => `${verdictWord(valid)} by ${order === 'lines' ? 'the order of its lines' : order}`,
  );
  return `The history is ${phrases.join(', and ')}. ${ORDER_HINT}`;
}

function verdictWord(valid: Verdict): string {
  if (valid === 'unknown') return valid;
  return valid ? 'valid' : 'invalid';
}

/** A history that may have to be judged several times, even if it comes from standard input. */
class Rereading<T extends CheckedFile> {
  readonly name: string;
  /** Whether an end and a beginning changed places when it was judged as written. */
  hasDoubtfulTimes = false;
  readonly #source: string;
  readonly #context: CliContext;
  readonly #judge: Judge<T>;
  readonly #stdin: Replayable | undefined;

  constructor(source: string, context: CliContext, judge: Judge<T>) {
    this.name = inputName(source);
    this.#source = source;
    this.#context = context;
    this.#judge = judge;
    this.#stdin = source === '-' ? new Replayable(context.stdin as AsyncIterable<Uint8Array>, MAX_BYTES) : undefined;
  }

  async judgeAsWritten(): Promise<T | OutOfOrder> {
    const onDoubt = (): void => {
      this.hasDoubtfulTimes = true;
    };
    try {
      return await this.#judge(this.#context, { stdin: this.#stdin, onDoubt });
    } catch (error) {
      if (error instanceof OutOfOrder) return error;
      throw error;
    }
  }

  close(): void {
    this.#stdin?.close();
  }

  canRepeat(): boolean {
    if (this.#stdin !== undefined) return this.#stdin.isWhole;
    const stats = statSync(this.#source);
    return stats.isFile() && stats.size <= MAX_BYTES;
  }

  /** Returns FaultlineError `history-unsortable` if the events have no such order. */
  async judgeBy(order: Order, context: CliContext): Promise<T | FaultlineError> {
    try {
      return await this.#judge(context, { stdin: this.#stdin, order });
    } catch (error) {
      if (error instanceof FaultlineError && error.code === 'history-unsortable') return error;
      throw error;
    }
  }
}
