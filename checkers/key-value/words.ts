/** Puts the operations on shaped keys into words. */
import {
  answeredBy,
  BATCH,
  canonical,
  familyOf,
  keyIn,
  keysIn,
  plural,
  SCAN,
  showCount,
  type AnomalyMoment,
  type KeyFamily,
  type KeyRun,
  type Operation,
  type RecordedScan,
} from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { changesBy, type WrongRead } from './family-check.js';

const PADDING = /x{4,}/;
const MOST_CHARACTERS = { value: 20, foreignKey: 40 };
const OUTCOMES = { ok: 'It was acknowledged', fail: 'It failed', info: 'Its outcome is unknown' };

/** A key without most of its padding. */
export function keyWords(family: KeyFamily, key: number | string): string {
  if (typeof key === 'number') return keyIn(family, key).replace(PADDING, '…');
  return shorten(JSON.stringify(key.replace(PADDING, '…')), MOST_CHARACTERS.foreignKey);
}

export function valueWords(value: unknown): string {
  return shorten(canonical(value), MOST_CHARACTERS.value);
}

export function nodeOf(operation: Operation): string {
  return answeredBy(operation) ?? 'the system';
}

export function answerWords({ read, number, found }: WrongRead, family: KeyFamily): string {
  const answer = `${nodeOf(read)} returned ${valueWords(found)} for ${keyWords(family, number)}`;
  return read.invoke.f === SCAN ? `${answer} in a scan` : answer;
}

/** "a batch of 40 changes that wrote 7 to f1k03" */
export function changeWords({ invoke }: Operation, key: string, value: unknown): string {
  if (invoke.f !== BATCH)
    return value === null ? `the delete of ${key}` : `the write of ${valueWords(value)} to ${key}`;
  const size = keysIn(invoke.value as readonly KeyRun[]);
  const effect = value === null ? `deleted ${key}` : `wrote ${valueWords(value)} to ${key}`;
  return `a batch of ${plural(size, 'change')} that ${effect}`;
}

export function scanWords({ invoke }: Operation, family: KeyFamily): string {
  const { from, to, limit, backward } = invoke.value as RecordedScan;
  const range = `from ${keyWords(family, from)} to before ${keyWords(family, to)}`;
  return `a ${backward ? 'backward ' : ''}scan for up to ${plural(limit, 'key')} ${range}`;
}

/** Empty for a key that has no family. */
export function shapeWords({ name, count, valueBytes }: KeyFamily): string {
  if (count === 1) return '';
  const values = valueBytes === 0 ? 'small values' : `values of up to ${plural(valueBytes, 'byte')}`;
  return `The key is one of up to ${showCount(count)} with ${name.length} characters and ${values}.`;
}

/** The change that bears on a wrong read, the read that had seen its effect, and the wrong read itself. */
export function storyOf(wrong: WrongRead, family: KeyFamily, change?: Operation, witness?: Operation) {
  const { read, number, found } = wrong;
  const key = keyWords(family, number);
  const result = found === null ? 'nothing' : valueWords(found);
  const text =
    read.invoke.f === SCAN
      ? `made ${scanWords(read, family)}, and got ${result} for ${key}.`
      : `read ${key}, and got ${result}.`;
  const moments = [
    ...(change === undefined ? [] : [changeMoment(change, wrong)]),
    ...(witness === undefined ? [] : [momentOf(witness, 'read a value that this call had written.', 'seen')]),
    { ...momentOf(read, text, result), wrong: true },
  ];
  const shape = shapeWords(family);
  return [...moments.toSorted((a, b) => (a.time ?? 0) - (b.time ?? 0)), ...(shape === '' ? [] : [{ text: shape }])];
}

function changeMoment(change: Operation, { missed, number, found }: WrongRead): AnomalyMoment {
  const family = familyOf(change.invoke.key) as KeyFamily;
  const [at, value] = missed
    ? [number, missed.value]
    : ([...changesBy(change, family)].find(([, v]) => v === found) ?? []);
  const type = change.completion?.type;
  const outcome = type === 'ok' || type === 'fail' ? type : 'info';
  const text = `sent ${changeWords(change, keyWords(family, at ?? number), value)}. ${OUTCOMES[outcome]}.`;
  return momentOf(change, text, outcome === 'info' ? '?' : outcome);
}

function momentOf(operation: Operation, text: string, received: string): AnomalyMoment {
  const { process, time, index, f } = operation.invoke;
  const node = answeredBy(operation);
  const client = `process ${process}`;
  return { text: `Process ${process} ${text}`, time, event: index, client, ...(node && { node }), sent: f, received };
}
