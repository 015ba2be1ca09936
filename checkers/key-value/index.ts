import {
  exitNote,
  familyOf,
  groupBy,
  isFaultEvent,
  phaseStart,
  plural,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type History,
  type KeyFamily,
  type OperationList,
} from '../../src/internal.js';
import { changesBy, checkFamily, isRead, type FamilyResult, type WrongRead } from './family-check.js';
import { findingOf, misplacedKey, RANK, type Scene } from './finding.js';
import { keyWords } from './words.js';

const EXAMPLES = 5;
/** Explaining a finding takes another pass over its family, and one about a stray value a pass over all of them. */
const EXPLAINED = { first: 4, lasting: 4, strayValues: 8 };
/** A run that has written fewer keys has nothing to add to its count of writes. */
const MANY_KEYS = 10_000;

/** Judges the shaped keys of a run whose reads must not lag. */
export const keyValue: Checker = {
  name: 'deletes',
  description:
    'A key keeps its value until it is changed, and stays deleted. A scan returns all keys of its range in order, ' +
    'and a batch takes effect as a whole.',
  judges: 'safety',
  // The other findings are proven too, but the usual keys will soon give a better example of a stale read.
  stands: ({ rank }) => rank === RANK.own,
  independentKeys: true,
  check: async (history, context) => check(history, context),
};

function check(history: History, { nodes }: CheckContext): CheckResult {
  const families = familiesIn(history);
  const finalIndex = phaseStart(history.notes, 'final')?.index ?? Infinity;
  const faults = history.notes.filter((op) => isFaultEvent(op) || exitNote(op) !== undefined).map(({ index }) => index);
  const findings: Anomaly[] = [];
  const counts = { written: 0, deleted: 0, affected: 0, strayValues: 0 };
  for (const [family, list] of families) {
    const operations = [...list];
    const { wrongReads, wrongRows, writtenKeys, deletedKeys } = checkFamily(family, operations);
    counts.written += writtenKeys;
    counts.deleted += deletedKeys;
    counts.affected += wrongReads.length + wrongRows.length;
    const writerOf = (value: unknown) => writerIn(families, value);
    const scene: Scene = { family, operations, isOneNode: nodes.length === 1, faults, finalIndex, writerOf };
    findings.push(...wrongRows.slice(0, EXAMPLES).map((row) => misplacedKey(row, scene)));
    for (const wrong of worthExplaining(wrongReads))
      if (wrong[0].missed !== undefined || ++counts.strayValues <= EXPLAINED.strayValues)
        findings.push(findingOf(wrong, scene));
  }
  if (findings.length === 0) return validResult(counts.written, counts.deleted);
  const total = Math.max(counts.written, counts.affected);
  return {
    valid: false,
    summary: `${counts.affected} of ${plural(total, 'key')} of the changing load had a wrong read`,
    anomalies: [...groupBy(findings, ({ kind }) => kind).values()].flatMap((alike) =>
      examplesOf(alike, findings.length < counts.affected),
    ),
    extent: { unit: 'key', total, affected: counts.affected },
  };
}

/** The keys that were wrong first, and those that were wrong last. Only the latter can show that a write is lost. */
function worthExplaining(wrongReads: FamilyResult['wrongReads']): FamilyResult['wrongReads'] {
  const lastOf = (reads: readonly WrongRead[]): number => reads.at(-1)?.read.invoke.index ?? 0;
  const others = wrongReads.slice(EXPLAINED.first).sort((a, b) => lastOf(b) - lastOf(a));
  return [...wrongReads.slice(0, EXPLAINED.first), ...others.slice(0, EXPLAINED.lasting)];
}

function validResult(written: number, deleted: number): CheckResult {
  const summary = deleted === 0 ? 'no key was deleted' : `${plural(deleted, 'key')} stayed deleted`;
  const remarks = written < MANY_KEYS ? [summary] : [`${plural(written, 'key')} written`, summary];
  return { valid: true, summary: remarks.join(', '), anomalies: [], extent: { unit: 'key', remarks } };
}

function examplesOf(alike: readonly Anomaly[], mayBeMore: boolean): readonly Anomaly[] {
  const tally = `${mayBeMore ? 'at least ' : ''}${plural(alike.length, 'key')}`;
  const first = alike.toSorted((a, b) => (a.culprit ?? 0) - (b.culprit ?? 0)).slice(0, EXAMPLES);
  return first.map((finding) => ({ ...finding, tally }));
}

function familiesIn({ table, clients }: History): ReadonlyMap<KeyFamily, OperationList> {
  const names = table.keys.map((key) => familyOf(key)?.name);
  const groups = [...clients.groupBy((row) => names[table.key[row] as number])];
  return new Map(groups.flatMap(([name, list]) => (name === undefined ? [] : [[familyOf(name) as KeyFamily, list]])));
}

function writerIn(families: ReadonlyMap<KeyFamily, OperationList>, value: unknown): ReturnType<Scene['writerOf']> {
  for (const [family, list] of families) {
    for (const operation of list.filter((one) => !isRead(one))) {
      for (const [number, written] of changesBy(operation, family))
        if (written === value) return { operation, key: keyWords(family, number) };
    }
  }
  return undefined;
}
