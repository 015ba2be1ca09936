import {
  groupBy,
  OBJECT_PROMISES,
  objectPartOf,
  plural,
  type Anomaly,
  type Checker,
  type CheckResult,
  type History,
  type ObjectPart,
  type Operation,
  type OperationList,
} from '../../src/internal.js';
import { eventsOf } from '../shared/words.js';
import { BYTES, describe, type Breach, type Promised } from './breach.js';
import { wrongWinners } from './conditions.js';
import { conditionalWrites, evidenceFor, isMismatch, isMultipart, untestedUploads } from './evidence.js';
import { objectCallsOf, wrongListings, wrongReads } from './reads.js';

const NAMES: Readonly<Record<Promised, string>> = { ...OBJECT_PROMISES, [BYTES]: 'intact bytes' };
const RULES: Readonly<Record<Promised, string>> = {
  overwrite: 'A read that begins after a write was acknowledged must return that write or a later one.',
  delete: 'A read that begins after a delete was acknowledged must not return what was deleted.',
  'if-match': 'A write with If-Match may take effect only while the object has that ETag.',
  create: 'A write with If-None-Match: * may take effect only while there is no object.',
  list: 'A listing must reflect every write and delete that was acknowledged before it began.',
  'if-deleted': 'A write with If-Match may take effect only while the object exists and has that ETag.',
  [BYTES]: 'A read must return exactly the bytes of one write to its key.',
};
/** The findings that are listed for each promise. The tally counts all. */
const EXAMPLES = 10;
/** A store that has broken a condition, has accepted this many writes and has refused none, ignores it. */
const IGNORED_FROM = 3;

/** Checks the promises of an object store, each by itself. `parts` are those of the workload. */
export function objectStore({ parts }: { readonly parts: readonly ObjectPart[] }): Checker {
  return {
    name: 'object-store',
    description:
      'Reads and listings reflect every acknowledged write and delete, conditional writes respect their ' +
      'conditions, and objects are returned intact.',
    judges: 'safety',
    stands: () => true,
    check: async (history) => check(history, parts),
  };
}

function check(history: History, parts: readonly ObjectPart[]): CheckResult {
  const keys = [...history.clientsByKey.values()];
  const breaches = keys.flatMap((calls) => firstBreach([...calls])).sort((a, b) => a.provenAt - b.provenAt);
  const broken = groupBy(breaches, ({ promise }) => promise);
  const others = [...parts, BYTES as Promised].filter((promise) => !broken.has(promise));
  const byEvidence = groupBy(others, (promise) => evidenceFor(promise, history));
  const named = (promises: Iterable<Promised> = []): string[] => [...promises].map((promise) => NAMES[promise]);
  const untested = named(byEvidence.get('too little'));
  const promises = {
    kept: named(byEvidence.get('enough')),
    broken: named(broken.keys()),
    'refused as not implemented': named(byEvidence.get('refused')),
    'not tested': [...untested, ...untestedUploads(history)],
  };
  const remarks = Object.entries(promises).flatMap(([state, names]) =>
    names.length === 0 ? [] : `${state}: ${names.join(', ')}`,
  );
  const facts = {
    summary: remarks.join('; '),
    anomalies: [...broken.values()].flatMap((ofPromise) => anomaliesOf(ofPromise, history.clients)),
    extent: { unit: 'key', total: keys.length, affected: breaches.length, remarks },
    details: { promises },
  };
  if (breaches.length > 0) return { ...facts, valid: false };
  const lacking =
    untested[0] ?? (byEvidence.get('refused')?.length === parts.length ? NAMES[parts[0] ?? BYTES] : undefined);
  if (lacking === undefined) return { ...facts, valid: true };
  const brief = `Too few calls succeeded to test ${lacking}.`;
  const advice = 'Look at the errors in the report. If there are none, raise --time.';
  return { ...facts, valid: 'unknown', reason: { kind: 'too-little-evidence', brief, advice } };
}

/** Later breaches on the same key may only follow from the first. */
function firstBreach(calls: readonly Operation[]): readonly Breach[] {
  const ofObject = (): readonly Breach[] => {
    const object = objectCallsOf(calls);
    return [...wrongReads(object), ...wrongWinners(object)];
  };
  const all = objectPartOf(calls[0]?.invoke.key) === 'list' ? wrongListings(calls) : ofObject();
  return all.toSorted((a, b) => a.provenAt - b.provenAt).slice(0, 1);
}

/** The earliest breach leads, because later ones have more faults before them. */
function anomaliesOf(breaches: readonly Breach[], calls: OperationList): readonly Anomaly[] {
  const ignoring = ignoredCondition(breaches, calls);
  return breaches.slice(0, EXAMPLES).map(({ promise, kind, wrong, witnesses, brief }, i) => {
    const proof = [...new Set([...witnesses, wrong])].filter((call) => call !== undefined);
    const steps = proof.toSorted((a, b) => a.invoke.index - b.invoke.index).map(describe);
    return {
      kind: ignoring === undefined ? kind : 'ignored-condition',
      title: NAMES[promise],
      part: promise,
      brief: ignoring ?? brief,
      message: [ignoring ?? [], brief, `The calls: ${steps.join('; ')}.`].flat().join(' '),
      rule: RULES[promise],
      ops: eventsOf(proof),
      ...(wrong.invoke.key !== undefined && { key: wrong.invoke.key }),
      culprit: wrong.invoke.index,
      tally: plural(breaches.length, 'key'),
      rank: Math.min(i, 1),
    };
  });
}

/** Says so if the store has never refused a write for this condition, or never a multipart upload. */
function ignoredCondition(breaches: readonly Breach[], calls: OperationList): string | undefined {
  const promise = breaches[0]?.promise ?? BYTES;
  const writes = conditionalWrites(promise, calls);
  const header = promise === 'create' ? 'If-None-Match' : 'If-Match';
  const consequence = 'It accepts a write with status 200 whether or not the condition holds.';
  if (isNeverRefused(writes)) return `The store ignores ${header}. ${consequence}`;
  const multipart = writes.filter(isMultipart);
  const invoked = new Set(Array.from(multipart, ({ invoke }) => invoke.index));
  const isOnlyThere = breaches.every(({ wrong }) => invoked.has(wrong.invoke.index)) && isNeverRefused(multipart);
  return isOnlyThere ? `The store ignores ${header} when it completes a multipart upload.` : undefined;
}

function isNeverRefused(writes: OperationList): boolean {
  const accepted = writes.filter(({ completion }) => completion?.type === 'ok');
  return accepted.length >= IGNORED_FROM && !writes.some(isMismatch);
}
