/** What the stepper needs to know about a statement. None of it contains a value. */
import { createHash } from 'node:crypto';
import type { Verb } from '../../runner/index.js';
import type { Statement, StatementValue } from '../../src/control/statements.js';
import { placed } from './clauses.js';
import { patternOfKey } from './redis-keys.js';
import { isScript, keyPositions, leaseOf, verbOfCommand } from './redis-reading.js';
import { effectOfSql, outlineOfSql } from './sql-reading.js';
import { tokensOf } from './tokens.js';

export interface Reading {
  /** A short hash that is the same whenever one place in the application's code sends the statement. */
  shape: string;
  verb: Verb;
  /** The tables or the patterns of keys that it uses, and those of them that it changes or locks. */
  tables: readonly string[];
  writes: readonly string[];
  /** Set if it takes a lock that expires. */
  leaseMs?: number;
}

export function readingOf(statement: Pick<Statement, 'protocol' | 'text' | 'values'>): Reading {
  if (statement.protocol === 'redis') return readingOfCommand(statement.text, statement.values);
  const tokens = placed(tokensOf(statement.text, statement.protocol));
  return { shape: hashOf(outlineOfSql(tokens)), ...effectOfSql(tokens) };
}

function readingOfCommand(command: string, values: readonly StatementValue[]): Reading {
  const verb = verbOfCommand(command, values);
  const patterns = [...new Set(keyPositions(command, values).map((i) => patternOfKey(values[i] ?? '')))];
  const tables = patterns.length === 0 && isScript(command) ? ['script'] : patterns;
  const leaseMs = leaseOf(command, values);
  // A client sends a script first as text and then as a hash. The text may be clipped, so only the keys identify it.
  const name = command.replace('EVALSHA', 'EVAL');
  return {
    shape: hashOf([name, ...tables.toSorted()].join('\n')),
    verb,
    tables,
    writes: verb === 'select' ? [] : tables,
    ...(leaseMs !== undefined && { leaseMs }),
  };
}

function hashOf(outline: string): string {
  return createHash('sha256').update(outline).digest('hex').slice(0, 10);
}
