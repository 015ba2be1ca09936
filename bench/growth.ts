import { checkTable } from '../checkers/linearizable/index.js';
import { showCount } from '../src/text.js';
import { historyOf, tableOf, type Setting } from './histories.js';
import { MEMBERS, ORDINARY, type Ordinary } from './ordinary.js';

/** One row per algorithm. */
const ROWS: readonly (readonly [model: string, change?: Partial<Setting>])[] = [
  ['cas-register', { clients: 50, doubt: 0.02 }],
  ['cas-register', { clients: 20, values: 5 }],
  ['fifo-queue'],
  ['unordered-queue'],
  ['stack'],
  ['priority-queue'],
  ['set'],
  ['counter'],
  ['mutex'],
  ['unique-ids'],
];

const LENGTHS = [10_000, 100_000, 1_000_000];
const LIMITS = { timeLimitMs: 60_000, memoryLimitBytes: 2 * 1024 ** 3 };

/** Times each algorithm on valid histories in memory, and shows whether its time grows faster than n log n. */
export function benchGrowth(): void {
  process.stdout.write(
    'growth: operations checked per second, by length, and the change in time / (n log n) from the first to the last\n',
  );
  print('', LENGTHS.map(showCount));
  for (const [model, change] of ROWS) {
    const setting = { clients: 10, valid: true, ...change };
    const seconds = LENGTHS.map((operations) => secondsFor(model, { ...setting, operations }));
    const scaled = LENGTHS.map((length, i) => (seconds[i] ?? NaN) / (length * Math.log2(length)));
    print(`${model}, ${setting.clients} clients, ${setting.values ?? 'unique'} values`, [
      ...LENGTHS.map((length, i) => showCount(length / (seconds[i] ?? NaN))),
      `x ${((scaled.at(-1) ?? NaN) / (scaled[0] ?? NaN)).toFixed(2)}`,
    ]);
  }
}

function print(label: string, cells: readonly string[]): void {
  process.stdout.write(`  ${label.padEnd(44)}${cells.map((cell) => cell.padStart(12)).join('')}\n`);
}

/** The best of three checks. */
function secondsFor(model: string, setting: Setting): number {
  const table = tableOf(historyOf((model === 'set' ? MEMBERS : ORDINARY[model]) as Ordinary<unknown>, setting));
  const once = (): number => {
    const begun = performance.now();
    const { valid, summary } = checkTable(table, model, LIMITS);
    if (valid !== true) throw new Error(`expected a valid history of ${model}, got ${String(valid)}: ${summary}`);
    return (performance.now() - begun) / 1000;
  };
  return Math.min(once(), once(), once());
}
