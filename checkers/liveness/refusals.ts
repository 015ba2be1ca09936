/** A service that rightly refuses, as for a seat that is sold, is not stuck. */
import { changesData, type Anomaly, type Key, type Operation } from '../../src/index.js';
import { isDeclaredRefusal } from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { groupByName } from '../shared/figures.js';

/**
 * Turns a refusal of a plug-in's operation into a success, if a write to its key may explain it. A service that refuses
 * a key which nothing has changed makes no progress. `refused` has the operations that were turned.
 */
export function withRefusalsAsAnswers(recorded: readonly Operation[]): {
  readonly operations: readonly Operation[];
  readonly refused: ReadonlySet<Operation>;
} {
  const changed = new Set<Key>();
  for (const { invoke, completion } of recorded)
    if (invoke.key !== undefined && completion?.type !== 'fail' && changesData(invoke)) changed.add(invoke.key);
  const refused = new Set<Operation>();
  const operations = recorded.map((operation) => {
    const { invoke, completion } = operation;
    const isExplained = invoke.key !== undefined && changed.has(invoke.key);
    if (completion?.type !== 'fail' || !isDeclaredRefusal(completion.error) || !isExplained) return operation;
    const answered: Operation = { invoke, completion: { ...completion, type: 'ok' } };
    refused.add(answered);
    return answered;
  });
  return { operations, refused };
}

/** Warns of each operation that was answered after healing only by refusals, as a lock that has leaked would be. */
export function onlyRefused(afterHealing: readonly Operation[], refused: ReadonlySet<Operation>): readonly Anomaly[] {
  const answered = afterHealing.filter(({ completion }) => completion?.type === 'ok');
  return [...groupByName(answered, ({ invoke }) => invoke.f)]
    .filter(([, operations]) => operations.every((operation) => refused.has(operation)))
    .map(([f, operations]) => ({
      kind: 'only-refused',
      message: `every ${f} in the final phase was refused`,
      brief: `Every ${shorten(f, 28)} in the final phase was refused, so it may not have reached all keys.`,
      ops: operations.slice(0, 1).map(({ invoke }) => invoke.index),
    }));
}
