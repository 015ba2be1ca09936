/** Finds the workloads whose operations a client file exports, and refuses the mistakes that show without a run. */
import { distance } from 'fastest-levenshtein';
import { BATCH, DELETE_KEY, SCAN } from '../../src/history/key-value.js';
import { isRecord } from '../../src/history/is-record.js';
import { READ_REPLICA } from '../../src/history/replicas.js';
import { requiredIn, type OperationForm } from '../../src/plugin/operation.js';
import type { Workload } from '../../src/plugin/workload.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { isLevel, isTimeless } from '../../runner/registry/promises.js';
import { syntaxOf } from './function-syntax.js';
import {
  hasAny,
  identifierOf,
  membersOf,
  originalOf,
  type Exports,
  type Functions,
  type UserFunction,
} from './members.js';
import { mistake, show } from './mistake.js';
import { SETTING_ROWS } from './settings.js';
import { TRAIT_FIELDS } from './traits.js';
import { isConverted } from './values.js';

const HOOK_PARAMETERS: Readonly<Record<string, readonly string[]>> = {
  connect: ['{ host, port, env }'],
  setup: ['db'],
  remove: ['db', 'key'],
  close: ['db'],
  create: ['db', 'key'],
};
const HOOKS = ['connect', 'setup', 'remove', 'close'];

/** A leading underscore marks a helper. */
const INNER_UNDERSCORES = /(?<=[a-z])_/gi;

const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  connect: ['open'],
  close: ['disconnect'],
  setup: ['init'],
  remove: ['del', 'delete'],
  primary: ['leader', 'master'],
  promise: ['consistency', 'consistencyLevel', 'consistencyModel', 'guarantee', 'isolation', 'isolationLevel'],
  survivesPower: ['powerSafe', 'survivesPowerCut', 'survivesPowerFailure', 'survivesPowerLoss'],
  detectionMs: ['detection', 'detectms', 'detectiontime', 'detectiontimems', 'detectiontimeout'],
  failover: ['hasfailover', 'nofailover'],
  oneLeaderPerTerm: ['singleleaderperterm'],
  ignoredLogPatterns: ['excludedlogpatterns', 'excludelogpatterns'],
};

/** Returns the operations and hooks of each workload that the file implements. Throws a usage error if it has none. */
export function workloadsOf(exports: Exports): Readonly<Record<string, Functions>> {
  const candidates = candidatesFor(exports);
  // A file exports a workload's operations either in a group that is named after it, or flat, at the top level.
  const grouped = candidates.filter((workload) => isRecord(exports[workload.name]));
  const isExported = (f: string): boolean => typeof exports[f] === 'function';
  const flat = candidates.filter((workload) => !grouped.includes(workload) && requiredBy(workload).every(isExported));
  refuseAmbiguous(flat);
  // With a group, the functions that it contains may also be exported.
  const standalone = flat.filter((workload) => !grouped.some((group) => isSubset(workload, group)));
  const chosen = candidates.filter((workload) => grouped.includes(workload) || standalone.includes(workload));
  // An operation that no chosen workload uses shows that the file means another one, of which a part may be missing.
  const isUnused = (f: string): boolean => isExported(f) && !chosen.some(({ operations }) => f in operations);
  const incomplete = candidates.find((workload) => tellingNames(workload).some(isUnused));
  const meant = incomplete === undefined ? chosen : [...chosen, incomplete];
  if (meant.length === 0) throw noOperations(exports);
  return Object.fromEntries(meant.map((workload) => [workload.name, functionsOfWorkload(exports, workload)]));
}

/** The workloads that a file may mean. The operations of the others are ordinary names. */
function candidatesFor(exports: Exports): readonly Workload[] {
  return Object.values(workloads).filter(
    ({ name, operations, onlyIfGrouped = false }) => !onlyIfGrouped || hasAny(exports[name], operations),
  );
}

/** One function cannot return the results of two workloads. */
function refuseAmbiguous(flat: readonly Workload[]): void {
  for (const f of flat.flatMap(requiredBy)) {
    const readers = flat.filter(({ operations }) => isConverted(operations[f]));
    if (readers.length < 2) continue;
    const lines = readers.map((workload) => `export const ${workload.name} = { ${requiredBy(workload).join(', ')} };`);
    throw mistake(
      `${f} could belong to the workload ${readers.map((workload) => workload.name).join(' or ')}`,
      `Export a group for each workload that you mean, with its own ${f}:\n  ${lines.join('\n  ')}`,
    );
  }
}

/** The members of the workload's group take precedence over the top level. Throws if an operation is missing. */
function functionsOfWorkload(exports: Exports, workload: Workload): Functions {
  const group = exports[workload.name];
  const spanning = spanningIn(workload);
  const shared = Object.fromEntries(Object.entries(exports).filter(([f]) => !spanning.includes(f)));
  const members = isRecord(group) ? { ...shared, [workload.name]: undefined, ...membersOf(group) } : shared;
  refuseMisspelled(members, workload);
  const names = [...hooksOf(workload), ...Object.keys(workload.operations)];
  const functions = functionsOf(members, names, workload.operations);
  const required = [...requiredBy(workload), ...(spanning.some((f) => f in functions) ? spanning : [])];
  const missing = required.filter((f) => functions[f] === undefined);
  if (missing.length === 0) return functions;
  throw mistake(
    `the workload ${workload.name} also needs ${missing.join(' and ')}`,
    `Export ${signaturesOf(missing, workload)}.`,
  );
}

/** A misspelled optional export would otherwise change the test without notice. */
export function refuseMisspelled(exports: Exports, ...chosen: readonly Workload[]): void {
  const candidates = [...candidatesFor(exports), ...chosen];
  const functionNames = [...candidates.flatMap(tellingNames), ...HOOKS, 'primary', 'ready'];
  const settings = [...Object.keys(SETTING_ROWS), ...TRAIT_FIELDS];
  const otherNames = [...settings, ...candidates.map((workload) => workload.name)];
  for (const [key, value] of Object.entries(exports)) {
    const isGroup = isRecord(value) && key in workloads;
    if (isGroup || functionNames.includes(key) || settings.includes(key)) continue;
    const names = typeof value === 'function' ? functionNames : otherNames;
    const isMeant = (name: string): boolean => resembles(key, name) || (name === 'promise' && isPromise(value));
    const meant = names.find((name) => !isPresent(exports, name) && isMeant(name));
    if (meant !== undefined)
      throw mistake(`unknown export "${key}". Did you mean ${meant}?`, `Rename it to ${meant}, or do not export it.`);
  }
}

/** Whether a value is the name of an isolation level or of a promise about sessions, as `--promise` spells it. */
function isPromise(value: unknown): boolean {
  return typeof value === 'string' && (isLevel(value) || isTimeless(value));
}

/** Whether the file has a member of this name, at the top level or in a group. */
function isPresent(exports: Exports, name: string): boolean {
  const groups = Object.keys(workloads).map((workload) => exports[workload]);
  return [exports, ...groups].some((members) => isRecord(members) && name in members);
}

/** Whether `key` differs from `name` by case and underscores, one letter or the order of letters, or is a synonym. */
export function resembles(key: string, name: string, synonyms = synonymsOf(name)): boolean {
  const word = key.replace(INNER_UNDERSCORES, '').toLowerCase();
  const allowedEdits = name.length > 3 ? 1 : 0;
  if (distance(word, name.toLowerCase()) <= allowedEdits) return true;
  if (sortedLetters(word) === sortedLetters(name)) return true;
  return synonyms.some((synonym) => synonym.toLowerCase() === word);
}

function synonymsOf(name: string): readonly string[] {
  return SYNONYMS[name] ?? Object.values(workloads).flatMap(({ operations }) => operations[name]?.synonyms ?? []);
}

function sortedLetters(word: string): string {
  return [...word].sort().join('');
}

/** Picks those of the named functions that the file has, and checks each. */
function functionsOf(members: Exports, names: readonly string[], operations: Workload['operations']): Functions {
  const present = names.filter((f) => members[f] !== undefined);
  for (const f of present) checkFunction(f, members[f], operations[f]);
  return Object.fromEntries(present.map((f) => [f, members[f] as UserFunction]));
}

function checkFunction(f: string, value: unknown, form: OperationForm | undefined): void {
  const signature = signatureOf(f, form);
  const hint = `Write it as ${signature}. db is the result of connect, or { host, port } if there is none.`;
  if (typeof value !== 'function') throw mistake(`${f} is ${show(value)}, not a function`, hint);
  const { hasOptionalParameters, neverReturns } = syntaxOf(String(originalOf(value)));
  const problem = hasOptionalParameters ? undefined : arityProblem(f, value.length, form);
  if (problem !== undefined) throw mistake(`${f} has ${problem} parameters`, hint);
  // The trial would find this too, but only after waiting as it does for a replica that lags behind.
  const needsResult = isConverted(form) || form?.refusal !== undefined;
  if (needsResult && neverReturns) throw mistake(`${f} has no return statement`, `Return the result of ${signature}.`);
}

function arityProblem(f: string, arity: number, form: OperationForm | undefined): 'too few' | 'too many' | undefined {
  const expected = parametersOf(f, form)?.length;
  if (expected === undefined || arity === 0) return undefined;
  // The connection of an operation that follows another may already know its arguments.
  if (arity < expected && form?.follows === undefined) return 'too few';
  // The last parameter may be the signal.
  if (arity > expected + 1 && form?.keyless === true) return 'too many';
  return undefined;
}

function noOperations(exports: Exports): Error {
  const ungrouped = Object.values(workloads).find((workload) => requiredBy(workload).every((f) => f in exports));
  if (ungrouped?.onlyIfGrouped === true)
    return mistake(
      `only a group chooses the workload ${ungrouped.name}`,
      `Add: export const ${identifierOf(ungrouped)} = { ${requiredBy(ungrouped).join(', ')} };`,
    );
  const first = Object.values(workloads)[0] as Workload;
  const example = `Export an object: export default { ${requiredBy(first).join(', ')} };`;
  if (typeof exports['default'] === 'function') return mistake('its default export is a function or class', example);
  return mistake(
    'it exports the operations of no workload',
    `Export at least ${signaturesOf(requiredBy(first), first)}. To keep the client of a known database, ` +
      'export nothing but nodes, withoutClients, tiers, port, leaveOut, alsoStart, internet, detectionMs, failover, ' +
      'leaseMs, restartDelayMs, survivesPower, unbearable, status, oneLeaderPerTerm, logPatterns or ' +
      'ignoredLogPatterns.',
  );
}

function requiredBy({ operations }: Workload): readonly string[] {
  return requiredIn(operations);
}

/** The operations that count only in the workload's group, and only together. */
function spanningIn({ operations }: Workload): readonly string[] {
  return Object.keys(operations).filter((f) => operations[f]?.spansPartitions === true);
}

/** The operations that show which workload a file means. A name such as `ack` says nothing by itself. */
function tellingNames(workload: Workload): readonly string[] {
  const { operations } = workload;
  const vague = [DELETE_KEY, SCAN, BATCH, READ_REPLICA, ...spanningIn(workload)];
  const isTelling = (f: string): boolean => !vague.includes(f) && operations[f]?.follows === undefined;
  return Object.keys(operations).filter((f) => operations[f]?.optional !== true || isTelling(f));
}

function hooksOf({ fixedKeys }: Workload): readonly string[] {
  return fixedKeys === undefined ? HOOKS : [...HOOKS, 'create'];
}

function isSubset(workload: Workload, other: Workload): boolean {
  return other.onlyIfGrouped !== true && requiredBy(workload).every((f) => f in other.operations);
}

function parametersOf(f: string, form: OperationForm | undefined): readonly string[] | undefined {
  return form?.parameters === undefined ? HOOK_PARAMETERS[f] : ['db', ...form.parameters];
}

/** How a client file declares an operation or a hook, such as `write(db, key, value)`. */
export function signatureOf(f: string, form: OperationForm | undefined): string {
  return `${f}(${parametersOf(f, form)?.join(', ') ?? 'db, key, value'})`;
}

function signaturesOf(names: readonly string[], { operations }: Workload): string {
  return names.map((f) => signatureOf(f, operations[f])).join(' and ');
}
