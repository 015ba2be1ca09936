/** The operations that only shaped keys get: see src/history/shaped-keys.ts. */
import {
  DELETE_KEY,
  familyOf,
  keyIn,
  numberAt,
  numberIn,
  type BatchStep,
  type KeyFamily,
  type KeyRun,
  type RecordedScan,
  type ScanRange,
  type TrialStep,
  type WorkloadOperation,
} from '../../../src/internal.js';

export const DELETE_OPERATION: WorkloadOperation = {
  meaning: 'null -> anything; afterward, the key reads as if never written',
  optional: true,
  parameters: ['key'],
  result: 'ignored',
};

export const SCAN_OPERATION: WorkloadOperation = {
  meaning:
    '{ from, to, limit, backward } -> the first `limit` pairs [key, value] from `from` to before `to`, in the order ' +
    'of their keys or backward',
  optional: true,
  readOnly: true,
  parameters: ['from', 'to', 'limit', 'backward'],
  result: 'pairs',
  packing: {
    unpack({ key, value }): ScanRange {
      const family = familyOf(key) as KeyFamily;
      const { from, to, limit, backward } = value as RecordedScan;
      return { from: keyIn(family, from), to: keyIn(family, to), limit, backward };
    },
    pack({ key, value }, result): RecordedScan {
      const family = familyOf(key) as KeyFamily;
      const pairs = result as readonly (readonly [string, unknown])[];
      const rows = pairs.map(([name, found]) => [numberIn(family, name) ?? name, found] as const);
      return { ...(value as RecordedScan), rows };
    },
  },
};

export const BATCH_OPERATION: WorkloadOperation = {
  meaning: "steps such as ['write', key, value] and ['deleteKey', key] -> anything; all take effect at once, or none",
  optional: true,
  parameters: ['steps'],
  result: 'ignored',
  packing: {
    unpack: ({ key, value }) => (value as readonly KeyRun[]).flatMap((run) => stepsOf(run, familyOf(key) as KeyFamily)),
    pack: ({ value }) => value,
  },
};

function stepsOf(run: KeyRun, family: KeyFamily): readonly BatchStep[] {
  return Array.from({ length: run.count }, (_, place) => {
    const key = keyIn(family, numberAt(run, place, family));
    return run.value === null ? [DELETE_KEY, key] : ['write', key, run.value + place];
  });
}

/** The steps that try a client's delete. A read must then return `nothing`, and `restore` creates the key again. */
export function deleteTrial(nothing: unknown, ...restore: readonly TrialStep[]): readonly TrialStep[] {
  const needs = [DELETE_KEY];
  const hint = `Check that ${DELETE_KEY} deletes the whole key, and that no await is missing.`;
  return [
    { f: DELETE_KEY, value: null, needs },
    { f: 'read', value: null, expected: [nothing], when: `after ${DELETE_KEY}`, hint, needs },
    ...restore.map((step) => ({ ...step, needs })),
  ];
}
