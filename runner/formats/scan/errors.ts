import type { OpError } from '../../../src/history/op.js';
import type { ValueTable } from '../../../src/history/table/index.js';
import { Pairs } from '../../../src/history/transactions/pairs.js';
import { errorOf } from '../broker-fields.js';
import type { TextCache } from './text-cache.js';
import type { Tokens } from './tokens.js';

const NONE = -1;

/** Reads errors as numbers. An empty error, as Go writes it for a success, is 0. */
export class Errors {
  readonly #tokens: Tokens;
  readonly #values: ValueTable;
  /** The IDs of each error's code and message in the table of values. */
  readonly #ids = new Pairs();
  readonly #cache: TextCache;

  constructor(tokens: Tokens, values: ValueTable) {
    this.#tokens = tokens;
    this.#values = values;
    this.#cache = tokens.cacheOf((value) => this.#numberOf(errorOf(value)));
    this.#numberOf(undefined);
  }

  /** Returns NaN if the error needs the full parser. */
  read(): number {
    return this.#tokens.parsed(this.#cache);
  }

  /** The ID of an error's code, or -1. */
  codeId(error: number): number {
    return this.#ids.first[error] as number;
  }

  /** The ID of an error's message, or -1. */
  messageId(error: number): number {
    return (this.#ids.second[error] as number) | 0;
  }

  decode(error: number): OpError | undefined {
    if (error === 0) return undefined;
    const code = this.#values.value(this.codeId(error)) as string;
    const message = this.messageId(error);
    return message === NONE ? { code } : { code, message: this.#values.value(message) as string };
  }

  #numberOf(error: OpError | undefined): number {
    const idOf = (text: string | undefined): number => (text === undefined ? NONE : this.#values.id(text));
    return this.#ids.id(idOf(error?.code), idOf(error?.message));
  }
}
