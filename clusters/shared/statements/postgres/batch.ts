import type { Reply, StatementValue } from '../../../../src/internal.js';
import { MAX_TEXT_BYTES, MAX_VALUES } from '../clip.js';
import type { Awaited, Conversation } from '../reader.js';

/** Drivers check a connection with a query that has only semicolons and comments. */
const COMMENTS = /--.*|\/\*[^]*?(\*\/|$)/g;
const isEmpty = (sql: string): boolean => !/^\s*\w/.test(sql) && /^[\s;]*$/.test(sql.replace(COMMENTS, ''));

/** The messages of a client up to a Query, a Sync or a Flush, and the reply to them. Only a watched one is built. */
export class Batch {
  #text = '';
  #values: StatementValue[] = [];
  /** Set once the gate knows of the batch. */
  awaited: Awaited | undefined;
  rows: number | undefined;
  firstRow: readonly StatementValue[] | undefined;

  execute(text: string, values: readonly StatementValue[]): void {
    if (isEmpty(text)) return;
    this.#values.push(...values.slice(0, MAX_VALUES - this.#values.length));
    if (this.#text.length > MAX_TEXT_BYTES) return;
    const joined = this.#text === '' ? text : `${this.#text}; ${text}`;
    this.#text = joined.length > MAX_TEXT_BYTES ? `${joined.slice(0, MAX_TEXT_BYTES)}…` : joined;
  }

  send(conversation: Conversation): void {
    if (this.#text === '') conversation.pass();
    else this.awaited = conversation.sent(this.#text, this.#values);
  }

  countRows(rows: number): void {
    this.rows = (this.rows ?? 0) + rows;
  }

  answer(error: Reply['error'], inTransaction: boolean): void {
    this.awaited?.answered({
      ...(this.rows !== undefined && { rows: this.rows }),
      ...(this.firstRow !== undefined && { values: this.firstRow }),
      ...(error !== undefined && { error }),
      inTransaction,
    });
    this.awaited = undefined;
  }
}
