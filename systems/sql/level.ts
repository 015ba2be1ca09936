import type { Sql } from './session.js';

const BEGINS = /^BEGIN\b/;
const ENDS = /^(COMMIT|ROLLBACK)$/;

/**
 * Runs each single statement that `needsLevel` picks in a transaction of its own, which starts with `begin`. The level
 * of the session must not be changed instead, because a pooler may hand the session to another client.
 */
export function atLevel(sql: Sql, begin: readonly string[], needsLevel: (statement: string) => boolean): Sql {
  let isInTransaction = false;
  return async (statement, ...values) => {
    isInTransaction ||= BEGINS.test(statement);
    if (isInTransaction || !needsLevel(statement)) {
      if (ENDS.test(statement)) isInTransaction = false;
      return sql(statement, ...values);
    }
    try {
      for (const each of begin) await sql(each);
      const result = await sql(statement, ...values);
      await sql('COMMIT');
      return result;
    } catch (error) {
      await sql('ROLLBACK').catch(() => undefined);
      throw error;
    }
  };
}
