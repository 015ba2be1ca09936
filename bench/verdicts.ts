import { checkTable } from '../checkers/linearizable/index.js';
import { longRun } from '../checkers/testing/long-run.js';
import { TableBuilder, type Op, type OpTable } from '../src/index.js';
import { ORDINARY, type Ordinary, type Values } from './ordinary.js';

/** An ordinary history: how long it is, and what makes it hard. */
interface Setting {
  readonly model: string;
  readonly operations: number;
  readonly clients: number;
  readonly values: Values;
  /** The fraction of operations with an unknown outcome. */
  readonly doubt: number;
  readonly valid: boolean;
}

const LENGTHS = [100, 300, 999];
const CLIENTS = [3, 10, 50];
const VALUES: readonly Values[] = ['unique', 5];
const DOUBTS = [0, 0.05];
/** The default limits of `faultline check`. */
const MEMORY_BYTES = 2 * 1024 ** 3;
const DEFAULT_SECONDS = 60;
/** The number of client steps for which an operation is open. Its outcome can become unknown at each. */
const STEPS = 2;

/**
 * Checks ordinary histories of every model, each with and without an injected error. Prints the wrong and undecided
 * verdicts and the time taken. `--model=stack,set` selects models, `--seconds=10` sets the time limit, and `--seed=2`
 * generates different histories.
 */
export async function benchVerdicts(): Promise<void> {
  const option = (name: string): string | undefined =>
    process.argv.find((argument) => argument.startsWith(`--${name}=`))?.slice(name.length + 3);
  const models = option('model')?.split(',') ?? Object.keys(ORDINARY);
  const seconds = Number(option('seconds') ?? DEFAULT_SECONDS);
  const seed = Number(option('seed') ?? 1);
  let [wrong, undecided] = [0, 0];
  for (const model of models) {
    const outcomes = settingsOf(model).map((setting) => ({ setting, ...judge(setting, seconds, seed) }));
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
            valid || doubt === 0 || !excusable ? { model, operations, clients, values, doubt, valid } : [],
          ),
        ),
      ),
    ),
  );
}

function nameOf({ operations, clients, values, doubt, valid }: Setting): string {
  const of = values === 'unique' ? 'unique values' : `${values} values`;
  return `${operations} operations, ${clients} clients, ${of}, ${doubt * 100}% unknown${valid ? '' : ', an error'}`;
}

function judge(setting: Setting, seconds: number, seed: number): { verdict: unknown; summary: string; took: number } {
  const table = tableOf(historyOf(setting, seed));
  const begun = performance.now();
  const limits = { timeLimitMs: seconds * 1000, memoryLimitBytes: MEMORY_BYTES };
  const { valid, summary } = checkTable(table, setting.model, limits);
  return { verdict: valid, summary, took: (performance.now() - begun) / 1000 };
}

/** The clients run 60% of the operations, pause for the error if there is one, and then run the rest. */
function* historyOf({ model, operations, clients, values, doubt, valid }: Setting, seed: number): Generator<Op> {
  const { service: make, error } = ORDINARY[model] as unknown as Ordinary<unknown>;
  const service = make(values);
  const calls = Math.floor(operations * 0.6);
  const run = { clients, crashes: doubt / STEPS };
  let index = 0;
  const next = (op: Omit<Op, 'index' | 'time'>): Op => ({ ...op, index, time: index++ });
  const first = longRun(service, { ...run, seed, calls });
  let step = first.next();
  for (; step.done !== true; step = first.next()) yield next(step.value);
  let state = step.value;
  const fresh = 2 * operations;
  if (!valid) {
    const { calls: wrong, after = state } = error(state);
    state = after;
    for (const { f, value, result } of wrong) {
      yield next({ process: fresh, type: 'invoke', f, value });
      yield next({ process: fresh, type: 'ok', f, value: result });
    }
  }
  const rest = {
    ...service,
    init: state,
    ask: (serial: number, now: unknown, random: never) => service.ask(serial + calls, now, random),
  };
  for (const op of longRun(rest, { ...run, seed: seed + 1000, calls: operations - calls })) {
    yield next({ ...op, process: (op.process as number) + fresh + 1 });
  }
}

function tableOf(ops: Iterable<Op>): OpTable {
  const builder = new TableBuilder();
  for (const op of ops) builder.add(op);
  return builder.build();
}
