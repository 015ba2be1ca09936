import { checkTable } from '../checkers/linearizable/index.js';
import { historyOf, tableOf, type Setting } from './histories.js';
import { ORDINARY, type Ordinary, type Values } from './ordinary.js';
import { optionOf } from './whole-process.js';

const LENGTHS = [100, 300, 999];
const CLIENTS = [3, 10, 50];
const VALUES: readonly Values[] = ['unique', 5];
const DOUBTS = [0, 0.05];
/** The default limits of `faultline check`. */
const MEMORY_BYTES = 2 * 1024 ** 3;
const DEFAULT_SECONDS = 60;

/**
 * Checks ordinary histories of every model, each with and without an injected error. Prints the wrong and undecided
 * verdicts and the time taken. `--model=stack,set` selects models, `--seconds=10` sets the time limit, and `--seed=2`
 * generates different histories.
 */
export async function benchVerdicts(): Promise<void> {
  const models = optionOf('model')?.split(',') ?? Object.keys(ORDINARY);
  const seconds = Number(optionOf('seconds') ?? DEFAULT_SECONDS);
  const seed = Number(optionOf('seed') ?? 1);
  let [wrong, undecided] = [0, 0];
  for (const model of models) {
    const outcomes = settingsOf(model).map((setting) => ({ setting, ...judge(model, { ...setting, seed }, seconds) }));
    const open = outcomes.filter(({ verdict }) => verdict === 'unknown');
    const false_ = outcomes.filter(({ verdict, setting }) => verdict !== 'unknown' && verdict !== setting.valid);
    const slowest = Math.max(...outcomes.map(({ took }) => took));
    wrong += false_.length;
    undecided += open.length;
    const counts = `${outcomes.length} histories, ${false_.length} wrong, ${open.length} undecided`;
    process.stdout.write(`${model.padEnd(18)} ${counts}, at most ${slowest.toFixed(1)} s\n`);
    for (const { setting, summary } of false_) process.stdout.write(`  WRONG ${nameOf(setting)}: ${summary}\n`);
    for (const { setting, summary } of open) process.stdout.write(`  undecided ${nameOf(setting)}: ${summary}\n`);
  }
  process.stdout.write(`${wrong} wrong, ${undecided} undecided within ${seconds} s\n`);
}

function settingsOf(model: string): readonly Setting[] {
  const excusable = ORDINARY[model]?.excusable === true;
  return LENGTHS.flatMap((operations) =>
    CLIENTS.flatMap((clients) =>
      VALUES.flatMap((values) =>
        DOUBTS.flatMap((doubt) =>
          [true, false].flatMap((valid) =>
            valid || doubt === 0 || !excusable ? { operations, clients, values, doubt, valid } : [],
          ),
        ),
      ),
    ),
  );
}

function nameOf({ operations, clients, values = 'unique', doubt = 0, valid }: Setting): string {
  const of = values === 'unique' ? 'unique values' : `${values} values`;
  return `${operations} operations, ${clients} clients, ${of}, ${doubt * 100}% unknown${valid ? '' : ', an error'}`;
}

function judge(model: string, setting: Setting, seconds: number): { verdict: unknown; summary: string; took: number } {
  const table = tableOf(historyOf(ORDINARY[model] as Ordinary<unknown>, setting));
  const begun = performance.now();
  const limits = { timeLimitMs: seconds * 1000, memoryLimitBytes: MEMORY_BYTES };
  const { valid, summary } = checkTable(table, model, limits);
  return { verdict: valid, summary, took: (performance.now() - begun) / 1000 };
}
