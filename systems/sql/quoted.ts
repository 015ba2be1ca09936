import { failed } from '../../src/internal.js';

/** Values are part of the statement, which the drivers send faster. The workloads' names need no escaping. */
export function quoted(value: string | number): string {
  if (/['\\]/.test(String(value))) throw failed('bad-name', `cannot store ${value}`);
  return `'${value}'`;
}
