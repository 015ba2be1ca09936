import { statSync } from 'node:fs';
import { FaultlineError } from '../../src/errors.js';
import type { Verdict } from '../../src/history/op.js';
import { ORDER_HINT, type Order } from '../formats/event-order.js';
import { notice, type CliContext } from '../shared/context.js';
import type { CheckedFile } from './check-answer.js';
import type { FormatFlags } from './history-input.js';

/** Sorting holds a history in memory, so a larger one is only sorted on request. */
const MAX_BYTES = 128 * 2 ** 20;
const WORDS: Readonly<Record<Order, string>> = { lines: 'the order of its lines', index: 'index', time: 'time' };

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
  let disorder: FaultlineError;
  try {
    return await judge(context, { stdin });
  } catch (error) {
    if (!(error instanceof FaultlineError) || error.hint !== ORDER_HINT) throw error;
    if (!(stdin?.isWhole ?? (statSync(source).isFile() && statSync(source).size <= MAX_BYTES))) throw error;
    disorder = error;
  }
  const refusal = (hint: string) => new FaultlineError(disorder.code, disorder.message, { kind: 'usage', hint });
  const by = async (order: Order, how: CliContext): Promise<T> => {
    try {
      return await judge(how, { stdin, order });
    } catch (error) {
      if (!(error instanceof FaultlineError) || error.code !== 'history-unsortable') throw error;
      throw refusal(order === 'time' ? `${error.message}. ${ORDER_HINT}` : (error.hint ?? ORDER_HINT));
    }
  };
  const others: readonly Order[] = / index: expected /.test(disorder.message) ? ['index', 'lines'] : ['lines'];
  const verdicts: (readonly [Order, Verdict])[] = [];
  for (const order of others)
    verdicts.push([order, (await by(order, { ...context, err: () => undefined })).result.valid]);
  const file = await by('time', context);
  if (verdicts.some(([, valid]) => valid !== file.result.valid)) {
    const each = [...verdicts, ['time', file.result.valid] as const].map(
      ([order, valid]) => `${valid === 'unknown' ? valid : valid ? 'valid' : 'invalid'} by ${WORDS[order]}`,
    );
    throw refusal(`The history is ${each.join(', and ')}. ${ORDER_HINT}`);
  }
  notice(context, `faultline: ${disorder.message}. The verdict is the same in either order; findings go by time.`);
  return { ...file, order: 'time' };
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
