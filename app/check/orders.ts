import { statSync } from 'node:fs';
import { FaultlineError } from '../../src/errors.js';
import type { Verdict } from '../../src/history/op.js';
import { ORDER_HINT, type Order } from '../formats/event-order.js';
import { notice, type CliContext } from '../shared/context.js';
import type { CheckedFile } from './answer.js';
import { inputName, type FormatFlags } from './history-input.js';

/** Sorting holds a history in memory, so a larger one is only sorted on request. */
const MAX_BYTES = 128 * 2 ** 20;

/**
 * Judges a history. If its indices or times contradict its lines, nothing in it says which are right: Jepsen's threads
 * log late now and then, and other programs log both events of an operation when it has ended. It is then judged in
 * each order, and refused unless the verdicts agree.
 */
export async function judgeInAnyOrder<T extends CheckedFile>(
  source: string,
  context: CliContext,
  judge: (context: CliContext, flags: FormatFlags) => Promise<T>,
): Promise<T & { readonly order?: Order }> {
  const stdin = source === '-' ? new Replayable(context.stdin as AsyncIterable<Uint8Array>) : undefined;
  const canRepeat = () => stdin?.isWhole ?? (statSync(source).isFile() && statSync(source).size <= MAX_BYTES);
  // Spreading the context would call the getter `signal`, after which Ctrl-C no longer ends the process.
  const quiet = Object.create(context, { err: { value: () => undefined } }) as CliContext;
  const by = (order: Order, how: CliContext) => orError(judge(how, { stdin, order }), isUnsortable);
  const seen = { doubt: false };
  const onDoubt = () => void (seen.doubt = true);
  const first = await orError(judge(context, { stdin, onDoubt }), ({ hint }) => hint === ORDER_HINT);
  if (!(first instanceof FaultlineError)) {
    const { valid } = first.result;
    if (!seen.doubt || valid === 'unknown') return first;
    const second = canRepeat() ? await by('time', quiet) : undefined;
    const timed = second === undefined || second instanceof FaultlineError ? 'unknown' : second.result.valid;
    const message = `${inputName(source)}: some times contradict the order of the lines by up to 1 ms`;
    if (timed === 'unknown') notice(context, `faultline: ${message}. The verdict goes by the lines.`);
    else if (timed !== valid)
      throw refusal({ code: 'history-order', message }, differing({ lines: valid, time: timed }));
    return first;
  }
  if (!canRepeat()) throw first;
  const verdicts: Partial<Record<Order, Verdict>> = {};
  let late: T | undefined;
  const note = async (order: Order, how: CliContext): Promise<T> => {
    const file = await by(order, how);
    if (file instanceof FaultlineError)
      throw refusal(first, order === 'time' ? `${file.message}. ${ORDER_HINT}` : (file.hint ?? ORDER_HINT));
    if (file.result.reason?.kind === 'time-limit') late ??= file;
    else verdicts[order] = file.result.valid;
    return file;
  };
  if (/ index: expected /.test(first.message)) await note('index', quiet);
  await note('lines', quiet);
  const file = await note('time', context);
  if (new Set(Object.values(verdicts)).size > 1) throw refusal(first, differing(verdicts));
  if (late !== undefined) {
    notice(
      context,
      `faultline: ${first.message}. There was no time to check it in each order; choose one with --order.`,
    );
    return late;
  }
  notice(context, `faultline: ${first.message}. The verdict is the same in either order; findings go by time.`);
  return { ...file, order: 'time' };
}

const isUnsortable = ({ code }: FaultlineError): boolean => code === 'history-unsortable';

async function orError<T>(work: Promise<T>, isExpected: (error: FaultlineError) => boolean) {
  try {
    return await work;
  } catch (error) {
    if (error instanceof FaultlineError && isExpected(error)) return error;
    throw error;
  }
}

function refusal({ code, message }: Pick<FaultlineError, 'code' | 'message'>, hint: string): FaultlineError {
  return new FaultlineError(code, message, { kind: 'usage', hint });
}

function differing(verdicts: Partial<Record<Order, Verdict>>): string {
  const each = Object.entries(verdicts).map(([order, valid]) => {
    const verdict = valid === 'unknown' ? valid : valid ? 'valid' : 'invalid';
    return `${verdict} by ${order === 'lines' ? 'the order of its lines' : order}`;
  });
  return `The history is ${each.join(', and ')}. ${ORDER_HINT}`;
}

/** A stream that can be read again from its beginning, as long as it is short. */
class Replayable implements AsyncIterable<Uint8Array> {
  isWhole = true;
  readonly #rest: AsyncIterator<Uint8Array>;
  #kept: Uint8Array[] = [];
  #bytes = 0;

  constructor(stream: AsyncIterable<Uint8Array>) {
    this.#rest = stream[Symbol.asyncIterator]();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    if (!this.isWhole)
      throw new FaultlineError('history-order', 'standard input is out of order', { kind: 'usage', hint: ORDER_HINT });
    yield* [...this.#kept];
    for (let next = await this.#rest.next(); next.done !== true; next = await this.#rest.next()) {
      this.isWhole = (this.#bytes += next.value.length) <= MAX_BYTES;
      if (this.isWhole) this.#kept.push(Buffer.from(next.value));
      else this.#kept = [];
      yield next.value;
    }
  }
}
