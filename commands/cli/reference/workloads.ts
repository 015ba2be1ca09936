import { checkerOf, checkers, PROMISES, workloads } from '../../../runner/registry/built-ins.js';
import { MODELS, TRANSACTION_MODELS } from '../../../runner/registry/models.js';
import { EVENTUAL, isDelivery, isLevel } from '../../../runner/registry/promises.js';
import { code, definitions, table, type Blocks } from './markdown.js';

interface WithOperations {
  readonly name: string;
  readonly description: string;
  readonly operations: Readonly<Record<string, string>>;
}

/** A row that has all operations of an earlier one refers to it. */
function operationsTable(parts: readonly WithOperations[]): string {
  const linesOf = (part?: WithOperations): string[] =>
    Object.entries(part?.operations ?? {}).map(([f, shape]) => `${code(f)}: ${shape}`);
  const rows = parts.map((part, index) => {
    const lines = linesOf(part);
    const base = parts.slice(0, index).find((other) => linesOf(other).every((line) => lines.includes(line)));
    const added = lines.filter((line) => !linesOf(base).includes(line));
    const shown =
      added.length === lines.length || base === undefined ? added : [`the operations of ${code(base.name)}`, ...added];
    return [code(part.name), part.description, shown.join('<br>')];
  });
  return table(['name', 'description', 'operations: argument -> result'], rows);
}

export function workloadsPage(): Blocks {
  const checkerRows = Object.keys(checkers).map((name) => {
    const { judges, description } = checkerOf({
      checker: name,
      options: CHECKER_OPTIONS[name] ?? {},
    });
    return [code(name), judges, firstSentence(description)];
  });
  return [
    '# Workloads, checkers, models and promises',
    '## Workloads',
    'Select one with `--workload`.',
    operationsTable(Object.values(workloads)),
    '## Checkers',
    table(['name', 'checks', 'description'], checkerRows),
    '[The verdict](../guide/reading-a-result.md) says what `stats` and `coverage` require.',
    '## Models',
    'Select one with `faultline check --model`.',
    operationsTable(Object.values(MODELS)),
    '## Promises',
    'Select one with `--promise`. These are for registers:',
    promiseTable(isForRegisters),
    'These isolation levels are for transactions:',
    promiseTable(isLevel),
    'These are for queues and logs. Use `+` to combine a delivery guarantee with an ordering guarantee, as in ' +
      '`at-least-once+fifo`:',
    promiseTable((name) => isDelivery(name) && !name.includes('+')),
    'This is for sets, lists and counters:',
    promiseTable((name) => name === EVENTUAL),
  ];
}

const firstSentence = (text: string): string => text.replace(/(?<=\.) [A-Z].*/, '');

/** The options that a checker needs before it can describe itself. */
const CHECKER_OPTIONS: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
  linearizable: { model: 'cas-register' },
  isolation: { model: TRANSACTION_MODELS[0] },
};

const isForRegisters = (name: string): boolean => !isLevel(name) && !isDelivery(name) && name !== EVENTUAL;

function promiseTable(fits: (name: string) => boolean): Blocks[number] {
  const rows = Object.entries(PROMISES).filter(([name]) => fits(name));
  return definitions('name', Object.fromEntries(rows));
}
