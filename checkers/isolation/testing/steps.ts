/** Transactions as plain objects. The references use these, so that they share no code with the checker. */
import type { Op } from '../../../src/internal.js';

export type Name = string | number;

/** A step as a history spells it. */
export type Step = readonly [f: 'r' | 'w' | 'append', key: Name, value: number | null | readonly number[]];

export const isWrite = ([f]: Step): boolean => f !== 'r';

/** The elements of a list that was read, or the value of a step as a list. */
export const valuesOf = ([, , value]: Step): readonly number[] => (typeof value === 'number' ? [value] : (value ?? []));

/** The steps as they are invoked, without the results of reads. */
export const invocationOf = (steps: readonly Step[]): readonly Step[] =>
  steps.map((step) => (isWrite(step) ? step : ['r', step[1], null]));

/** What a checker needs of an event. */
export type Event = Pick<Op, 'process' | 'type' | 'value' | 'key'>;

export function opOf({ process, type, value, key }: Event, index: number): Op {
  const op = { index, time: index * 100_000, process, type, f: 'txn', value };
  return key === undefined ? op : { ...op, key };
}

export interface Sample {
  readonly hasLists: boolean;
  readonly events: readonly Event[];
  /** False if the checker may use only the order within each session. */
  readonly hasTime?: boolean;
}

export interface Txn {
  readonly row: number;
  readonly process: Op['process'];
  readonly invoked: number;
  /** Infinity unless the outcome is `ok`. */
  completed: number;
  outcome: 'ok' | 'fail' | 'info';
  /** Their keys include the group. Only the reads of an `ok` transaction have results. */
  steps: readonly Step[];
}

/** The transactions in order of invocation. */
export function txnsOf(events: readonly Event[]): readonly Txn[] {
  const txns: Txn[] = [];
  const open = new Map<Op['process'], Txn>();
  events.forEach(({ process, type, value, key: group }, at) => {
    const steps = (value as readonly Step[]).map(([f, key, result]): Step => [
      f,
      group === undefined ? key : `${group}/${key}`,
      result ?? null,
    ]);
    if (type === 'invoke') {
      const txn: Txn = { row: txns.length, process, invoked: at, completed: Infinity, outcome: 'info', steps };
      open.set(process, txn);
      txns.push(txn);
      return;
    }
    const txn = open.get(process) as Txn;
    txn.outcome = type;
    if (type === 'ok') Object.assign(txn, { completed: at, steps });
  });
  return txns;
}

/** The values that a transaction writes to a key, before the step at `end` if there is one. */
export const writesTo = (txn: Txn, key: Name, end?: number): readonly number[] =>
  txn.steps.slice(0, end).flatMap((step) => (isWrite(step) && step[1] === key ? valuesOf(step) : []));

export const startsWith = (list: readonly number[], prefix: readonly number[]): boolean =>
  prefix.every((value, i) => list[i] === value);

/** One line for each transaction, for the message of a failed test. */
export function textOf(events: readonly Event[]): string {
  const line = ({ row, process, invoked, completed, outcome, steps }: Txn): string =>
    `T${row} p${process} ${invoked}..${completed} ${outcome}: ` +
    steps.map(([f, key, value]) => `${f} ${key} ${JSON.stringify(value)}`).join(', ');
  return txnsOf(events).map(line).join('\n');
}

/**
 * A history from lines such as `r x nil, w x 1`, in which a list is spelled `1.2`. The lines run at once, unless
 * `timing` has them run one after the other: in one `session`, or `inTurn` by a process each.
 */
export function sampleFrom(lines: readonly string[], hasLists: boolean, timing?: 'session' | 'inTurn'): Sample {
  const stepOf = (text: string): Step => {
    const [f, key = '', value = ''] = text.split(' ');
    const values = value === 'nil' ? [] : value.split('.').map(Number);
    if (f === 'w') return [hasLists ? 'append' : 'w', key, Number(value)];
    return ['r', key, hasLists ? values : (values.at(-1) ?? null)];
  };
  const pairs = lines.map((line, i): readonly [Event, Event] => {
    const [process, steps] = [timing === 'session' ? 0 : i, line.split(', ').map(stepOf)];
    return [
      { process, type: 'invoke', value: invocationOf(steps) },
      { process, type: 'ok', value: steps },
    ];
  });
  return { hasLists, events: timing ? pairs.flat() : [...pairs.map(([a]) => a), ...pairs.map(([, b]) => b)] };
}
