import { canonical, isUsageError, type CheckResult, type History, type Operation } from '../../src/internal.js';
import { checkTable } from '../linearizable/check.js';
import type { CheckOptions } from '../linearizable/judge.js';
import { modelOf } from '../linearizable/models/index.js';
import { endingOf, isDone, settingOf, type Context, type Done, type Setting } from './final-reads.js';
import type { EventualModel } from './promise.js';

/**
 * Proves the promise for a history that its own check leaves open. Linearizability shows that the last reads have every
 * acknowledged write, but says nothing about a node that was not read again. So those reads must exist, and agree.
 */
export function byLinearizability(
  history: History,
  model: EventualModel,
  context: Context & CheckOptions,
): CheckResult | undefined {
  const setting = settingOf(history, context);
  const written = [...history.clientsByKey.values()].filter((ofKey) =>
    ofKey.some((one) => isWrite(one) && isDone(one)),
  );
  if (written.length === 0 || !written.every((ofKey) => endsInAgreement([...ofKey], model, setting))) return undefined;
  try {
    if (checkTable(history.table, modelOf(model), { ...context, explain: false }).valid !== true) return undefined;
  } catch (error) {
    if (isUsageError(error)) return undefined;
    throw error;
  }
  return { valid: true, summary: 'the last reads agree, and the history is linearizable', anomalies: [] };
}

const isWrite = ({ invoke: { f } }: Operation): boolean => f !== 'read' && f !== 'contains';

function endsInAgreement(ofKey: readonly Operation[], model: EventualModel, setting: Setting): boolean {
  const writes = ofKey.filter(isWrite);
  const reads = ofKey.filter(({ invoke }) => invoke.f === 'read');
  const { final, early, unread } = endingOf(writes, reads, setting);
  const last = [...final, ...early];
  const acknowledged = writes.filter(isDone).reduce((latest, { completion }) => Math.max(latest, completion.index), -1);
  const isAfterWrites = last.some(({ invoke }) => invoke.index > acknowledged);
  return unread.length === 0 && isAfterWrites && new Set(last.map((read) => stateOf(read, model))).size === 1;
}

/** The result of a read as text, which is the same for equal states. */
function stateOf({ completion: { value } }: Done, model: EventualModel): string {
  const elements = value ?? [];
  const isSet = model === 'set' && Array.isArray(elements);
  return canonical(isSet ? elements.map(canonical).sort() : value);
}
