/** Says whether a history without a finding has put a promise to the test. */
import {
  CONDITION_REFUSED,
  objectPartOf,
  RARE_SHAPE_NAMES,
  shapeOf,
  writtenValue,
  type History,
  type Operation,
  type OperationList,
} from '../../src/internal.js';
import { BYTES, type Promised } from './breach.js';
import { answeredReads } from './reads.js';

export type Evidence = 'enough' | 'too little' | 'refused';

const isOk = ({ completion }: Operation): boolean => completion?.type === 'ok';
const endsWith = ({ completion }: Operation, code: string): boolean => completion?.error?.code === code;
export const isMismatch = (call: Operation): boolean => endsWith(call, 'cas-mismatch');

export function conditionalWrites(promise: Promised, calls: OperationList): OperationList {
  return calls.filter(({ invoke }) => invoke.f === 'cas' && objectPartOf(invoke.key) === promise);
}

export function isMultipart({ invoke }: Operation): boolean {
  return shapeOf(Number(writtenValue(invoke))).partBytes !== undefined;
}

export function evidenceFor(promise: Promised, history: History): Evidence {
  const enoughIf = (isTested: boolean): Evidence => (isTested ? 'enough' : 'too little');
  const ofPart = [...history.clientsByKey].flatMap(([key, ofKey]) => (objectPartOf(key) === promise ? [ofKey] : []));
  const hasSequence = (...names: readonly string[]) => enoughIf(ofPart.some((ofKey) => happens(names, ofKey)));
  if (promise === BYTES) return enoughIf(shapesRead(history).size > 0);
  if (promise === 'overwrite') return hasSequence('write', 'write', 'read');
  if (promise === 'delete') return hasSequence('write', 'delete', 'read');
  if (promise === 'list') return hasSequence('add', 'read');
  const writes = conditionalWrites(promise, history.clients);
  if (!writes.some(isOk) && writes.some((write) => endsWith(write, CONDITION_REFUSED))) return 'refused';
  const hasMissed = (ofKey: OperationList): boolean => {
    const deleted = ofKey.find((call) => call.invoke.f === 'delete' && isOk(call))?.completion?.index ?? Infinity;
    return ofKey.some((call) => isMismatch(call) && call.invoke.index > deleted);
  };
  return enoughIf(writes.some(isOk) && (promise === 'if-deleted' ? ofPart.some(hasMissed) : writes.some(isMismatch)));
}

/** Whether calls with these names have succeeded, each after the end of the one before. */
function happens(names: readonly string[], calls: OperationList): boolean {
  let after = -1;
  for (const name of names) {
    const call = calls.find((each) => isOk(each) && each.invoke.f === name && each.invoke.index > after);
    if (call?.completion === undefined) return false;
    after = call.completion.index;
  }
  return true;
}

function shapesRead({ clientsByKey }: History): ReadonlySet<string> {
  const shapes = new Set<string>();
  for (const ofKey of clientsByKey.values()) {
    for (const { completion } of answeredReads([...ofKey])) {
      if (typeof completion?.value === 'number') shapes.add(shapeOf(completion.value).name);
    }
  }
  return shapes;
}

/** The kinds of upload that the verdict says nothing about. */
export function untestedUploads(history: History): readonly string[] {
  const read = shapesRead(history);
  const unread = RARE_SHAPE_NAMES.filter((name) => !read.has(name)).map((name) => `${name}s`);
  const conditional = history.clients.filter(({ invoke }) => invoke.f === 'cas');
  const isRefusedOnlyThere =
    conditional.some(isOk) &&
    !conditional.filter(isMultipart).some(isOk) &&
    conditional.filter(isMultipart).some((write) => endsWith(write, CONDITION_REFUSED));
  return isRefusedOnlyThere ? [...unread, 'conditions in multipart uploads'] : unread;
}
