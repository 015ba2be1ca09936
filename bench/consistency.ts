import { LEVELS } from '../checkers/consistency/index.js';
import { checkPromise } from '../checkers/library.js';
import { generate, type HistorySpec } from './histories.js';

const BASE: HistorySpec = { kind: 'uniqcas', clients: 10, operations: 100_000, keys: 20, valid: true };

const ROWS: readonly (readonly [name: string, change: Partial<HistorySpec>])[] = [
  ['linearizable, 10 clients', {}],
  ['linearizable, 50 clients', { clients: 50 }],
  ['linearizable, 10 clients, 2% unknown outcomes', { indeterminate: 0.02 }],
  ['one stale read per key, 10 clients', { valid: false }],
];

/** Prints the CPU time and the verdict of each weaker consistency guarantee as a Markdown table. */
export function benchConsistency(): void {
  process.stdout.write(`| history | ${LEVELS.join(' | ')} |\n|${'---|'.repeat(LEVELS.length + 1)}\n`);
  for (const [name, change] of ROWS) {
    const history = [...generate({ ...BASE, ...change })];
    const cells = LEVELS.map((level) => {
      const before = process.cpuUsage();
      const { valid } = checkPromise(level, history, { timeLimitMs: 30_000, allowUnknown: true });
      const { user, system } = process.cpuUsage(before);
      const verdict = valid === true ? '' : valid === false ? ', violated' : ', unknown';
      return `${((user + system) / 1e6).toFixed(1)} s${verdict}`;
    });
    process.stdout.write(`| ${name} | ${cells.join(' | ')} |\n`);
  }
}
