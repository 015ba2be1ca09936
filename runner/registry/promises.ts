import { PROMISES as REGISTER_PROMISES, type Level } from '../../checkers/consistency/levels.js';
import type { WeakerPromises } from '../../checkers/consistency/weaker-promises.js';
import {
  DELIVERY_CHOICES,
  DELIVERY_PARTS,
  DELIVERY_PROMISES,
  parseDelivery,
  usualDelivery,
} from '../../checkers/delivery/promises.js';
import { EVENTUAL } from '../../checkers/eventual/promise.js';
import { implies, needsTime } from '../../checkers/isolation/levels.js';
import { isLevel, spelledPromise as spelledLevel, STRICT } from '../../checkers/isolation/names.js';
import { levelName } from '../../checkers/isolation/words.js';
import { PROMISES, type ModelRow } from '../../checkers/model-table.js';
import { FaultlineError } from '../../src/errors.js';
import { guess } from '../shared/suggest.js';

export { EVENTUAL };
export { isLevel, STRICT } from '../../checkers/isolation/names.js';

/** The name for a model's own guarantee, which is the default. */
export const LINEARIZABLE = 'linearizable';

/** Matches the isolation levels and delivery promises that depend on the order of each client's operations. */
const ABOUT_SESSIONS = /session|causal|parallel|producer/;

/** The promises whose names cannot stand alone in a sentence. */
const KINDS_OF_CONSISTENCY = [EVENTUAL, 'sequential', 'cache'];

/** The promises of registers that restrict what a read returns, strongest first. */
const ABOUT_READS: readonly Level[] = ['sequential', 'cache', 'read-your-writes', 'monotonic-reads'];

type Promises = ModelRow['promises'];

/** The usual spelling of a promise, which need not exist. */
export function spelledPromise(text: string): string {
  return usualDelivery(spelledLevel(text));
}

/** Whether this is a promise of queues and logs. */
export function isDelivery(name: string): boolean {
  return Object.hasOwn(DELIVERY_PROMISES, name);
}

/** Whether a promise is about the order in which each client worked. */
export function isOfSessions(name: string): boolean {
  return Object.hasOwn(REGISTER_PROMISES, name) || ABOUT_SESSIONS.test(name);
}

/** Whether a promise can be checked without knowing when operations ran. */
export function isTimeless(name: string): boolean {
  return isLevel(name) ? !needsTime(name) : Object.hasOwn(REGISTER_PROMISES, name);
}

/** The strongest promise about reads that registers keep, by the details of a failed check of linearizability. */
export function keptByRegisters(details: Readonly<Record<string, unknown>> | undefined): string | undefined {
  const { levels } = (details?.['promises'] ?? {}) as Partial<WeakerPromises>;
  return ABOUT_READS.find((name) => levels?.[name].valid === true);
}

/** A sentence that offers these promises. Those of queues and logs are offered by their parts. */
export function choicesAmong(names: readonly string[]): string {
  if (names.every(isDelivery)) return DELIVERY_CHOICES;
  return `Choose from: ${names.filter((name) => !isDelivery(name) || !name.includes('+')).join(', ')}.`;
}

/** The usage error for a promise that no model has. */
export class UnknownPromise extends FaultlineError {
  constructor(message: string, hint: string) {
    super('bad-option', message, { kind: 'usage', hint });
  }
}

/**
 * The name of a promise, however it was spelled. Throws UnknownPromise if no model has it, which lists the promises in
 * `fitting`, or all if that is empty.
 */
export function promiseName(text: string, fitting: Promises = {}): string {
  const name = spelledPromise(text);
  if (name === LINEARIZABLE) return STRICT in fitting ? STRICT : name;
  if (Object.hasOwn(PROMISES, name) || Object.hasOwn(fitting, name)) return name;
  if (name.split('+').every((part) => Object.hasOwn(DELIVERY_PARTS, part))) return parseDelivery(name).name;
  const names = Object.keys(Object.keys(fitting).length > 0 ? fitting : PROMISES);
  // In a list of levels, only one may be wrong.
  const wrong = text.split(',').find((part) => !Object.hasOwn(PROMISES, spelledPromise(part))) ?? text;
  throw new UnknownPromise(`unknown promise "${wrong}".${guess(spelledPromise(wrong), names)}`, choicesAmong(names));
}

/** A promise as it stands in a sentence. */
export function promiseInWords(name: string): string {
  if (isLevel(name)) return levelName(name);
  return KINDS_OF_CONSISTENCY.includes(name) ? `${name} consistency` : name;
}

/** Whether a model or workload with these promises can be checked for the one of this name. */
export function knows(promises: Promises, name: string): boolean {
  return name === LINEARIZABLE || Object.hasOwn(promises, name);
}

/** Whether a transaction that only reads may go to a replica, and miss even what its own session has written. */
export function letsReadsLag(name: string): boolean {
  return isLevel(name) && !implies(name, 'read-atomic') && name !== 'serializable+linearizable-keys';
}
