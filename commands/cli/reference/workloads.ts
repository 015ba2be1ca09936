import type { Checker } from '../../../src/plugin/checker.js';
import { meaningsOf } from '../../../src/plugin/operation.js';
import { checkerOf, checkers, keyValue, PROMISES, workloads } from '../../../runner/registry/built-ins.js';
import { MODELS, TRANSACTION_MODELS } from '../../../runner/registry/models.js';
import { EVENTUAL, isDelivery, isLevel } from '../../../runner/registry/promises.js';
import { ADMIN_CALLS } from '../../../runner/run/judge/admin-calls.js';
import { CRASHES } from '../../../runner/run/judge/crashes.js';
import { LOGS } from '../../../runner/run/judge/log-findings.js';
import { TERMS } from '../../../runner/run/judge/term-findings.js';
import { answerChecker } from '../../../runner/run/judge/trusted-client.js';
import { replicasChecker } from '../../../runner/run/judge/replicas.js';
import { FINAL_READS } from '../../../runner/run/judge/unread-keys.js';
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
  const checkerRows = Object.keys(checkers).map((name) =>
    checkerRow({ ...checkerOf({ checker: name, options: CHECKER_OPTIONS[name] ?? {} }), name }),
  );
  return [
    '# Workloads, checkers, models and promises',
    '## Workloads',
    'Select one with `--workload`. A plug-in can define another, with one ' +
      '[record for each operation](../guide/extending.md#describe-its-operations).',
    operationsTable(Object.values(workloads).map((each) => ({ ...each, operations: meaningsOf(each.operations) }))),
    '## Checkers',
    table(['name', 'checks', 'description'], checkerRows),
    'A run adds the following ones where they apply.',
    table(
      ['name', 'checks', 'description'],
      [keyValue, replicasChecker, CRASHES, LOGS, TERMS, answerChecker, ADMIN_CALLS, FINAL_READS].map(checkerRow),
    ),
    'See also the [kinds of finding](findings.md), and [what VALID requires](thresholds.md).',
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

function checkerRow({ name, judges, description }: Pick<Checker, 'name' | 'judges' | 'description'>): Blocks {
  return [code(name), judges, firstSentence(description)];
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
