import type { Protocol } from '../../../src/internal.js';
import { mysql } from './mysql/index.js';
import { postgres } from './postgres/index.js';
import type { Dialect } from './reader.js';
import { redis } from './redis/index.js';

export const DIALECTS: Readonly<Record<Protocol, Dialect>> = { postgres, mysql, redis };

/** The obstacle for a database without a dialect. `where` is its service or its setting. */
export function unreadable(database: string, where: string): string {
  return `faultline cannot read the statements of ${database} (${where})`;
}
