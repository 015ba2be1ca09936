/** Says whose value it is if an answer has one that nobody wrote to its key. */
import { stepKeyName } from '../../../src/history/notes.js';
import type { Op, Operation } from '../../../src/history/op.js';
import { leadingIncident } from '../../analysis/incident.js';
import { holds, valuesFound, valuesWritten } from '../../analysis/shown-writes.js';
import { workloads } from '../../registry/built-ins.js';
import type { Diagnosis, Violation } from './evidence.js';

/** The findings in which a value may have no origin. The result of a counter or a bank never is a written value. */
const WITHOUT_ORIGIN: readonly string[] = [
  'phantom-value',
  'value-from-nowhere',
  'phantom',
  'never-added',
  'never-written',
  'unexpected-element',
  'foreign-object',
];
const MIXED_UP =
  'Look for a place where keys get mixed up: a lookup that returns a neighbor of a missing key, a reused buffer, ' +
  'or a client that takes the reply to another request.';

/** A number in an answer that no operation has tried to write there. */
export interface StrayValue {
  readonly value: number;
  readonly wrong: Operation;
}

export function strayValueOf({ lead, results, history }: Violation): StrayValue | undefined {
  const wrong = WITHOUT_ORIGIN.includes(lead.kind) ? leadingIncident(results, history)?.wrong : undefined;
  if (wrong === undefined) return undefined;
  const written = new Set<string>();
  for (const { invoke } of history.onKey(wrong.invoke.key))
    for (const [name, value] of valuesWritten(invoke)) written.add(`${String(name)} ${String(value)}`);
  for (const [name, found] of valuesFound(wrong)) {
    const value = [found].flat().find((one) => typeof one === 'number' && !written.has(`${String(name)} ${one}`));
    if (typeof value === 'number') return { value, wrong };
  }
  return undefined;
}

/** Undefined unless the value was written to another key. */
export function ownerCause(violation: Violation): Diagnosis | undefined {
  const stray = strayValueOf(violation);
  if (stray === undefined) return undefined;
  const owners = [lastWriter(stray, violation), isOfTrial(stray, violation) && 'the trial before the load wrote it'];
  const known = owners.filter(Boolean).join(', and ');
  return known === ''
    ? undefined
    : { cause: `${stray.value} is the value of another key: ${known}.`, advice: MIXED_UP };
}

/** "#12 wrote it to k3" */
function lastWriter({ value, wrong }: StrayValue, { history }: Violation): string | undefined {
  const nameIn = (op: Op): unknown => valuesWritten(op).find(([, written]) => holds(written, value))?.[0];
  const earlier = history.clients.invokedBefore((wrong.completion ?? wrong.invoke).index);
  const writer = earlier.findLast(
    ({ invoke, completion }) => completion?.type !== 'fail' && nameIn(invoke) !== undefined,
  );
  if (writer === undefined) return undefined;
  const { index, key } = writer.invoke;
  const name = nameIn(writer.invoke) as string | number;
  return `#${index} wrote it to ${name === '' ? String(key) : stepKeyName(key, name)}`;
}

/** The trial of a user's client leaves its own keys in the system, and is no part of the history. */
function isOfTrial({ value }: StrayValue, { plan, traits }: Violation): boolean {
  const steps = traits.hasUsersDriver ? (workloads[plan.workload]?.trial ?? []) : [];
  const stored = steps.filter(({ expected }) => expected?.[0] !== false).flatMap((step) => valuesWritten(step as Op));
  return stored.some(([, written]) => holds(written, value));
}
