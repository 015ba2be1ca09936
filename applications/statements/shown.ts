/** The statements of one round as they are stored and shown. A value that the test has not seen gets a stand-in. */
import type { Reply, Statement } from '../../src/control/statements.js';
import { placed } from './clauses.js';
import { readingOf } from './reading.js';
import { textOfCommand } from './redis-text.js';
import { resultOfCommand, resultOfError, resultOfSql } from './results.js';
import { textOfSql } from './sql-text.js';
import { tokensOf, untilDoubt } from './tokens.js';
import { Values } from './values.js';

export class Shown {
  readonly #values: Values;

  /** `seen` is everything that the test has sent or read in the round: paths, bodies and results. */
  constructor(seen: readonly unknown[]) {
    this.#values = new Values(seen);
  }

  of(statement: Statement, reply: Reply | undefined): { text: string; result?: string } {
    const text = this.#textOf(statement);
    const result = reply && this.#resultOf(statement, reply);
    return { text, ...(result !== undefined && { result }) };
  }

  #textOf({ protocol, text, values }: Statement): string {
    if (protocol === 'redis') return textOfCommand(text, values, this.#values);
    const tokens = tokensOf(text, protocol);
    return textOfSql(placed(text.includes('\\') ? untilDoubt(tokens) : tokens), values, this.#values);
  }

  #resultOf(statement: Statement, reply: Reply): string | undefined {
    if (reply.error !== undefined) return resultOfError(reply.error, this.#values);
    if (statement.protocol === 'redis') return resultOfCommand(reply, this.#values);
    return resultOfSql(reply, readingOf(statement).verb, this.#values);
  }
}
