import { existsSync } from 'node:fs';
import { dirname, extname, resolve } from 'node:path';
import { z } from 'zod';
import type { ServiceChoice } from '../../../src/control/deployment.js';
import { isRecord } from '../../../src/history/is-record.js';
import type { CommandLine } from '../../../src/plugin/define-system.js';
import { isPowerAnswer, POWER_HINT } from '../../../src/plugin/define.js';
import { kindOf } from '../../../src/plugin/kinds.js';
import { LOG_PATTERN_FIELDS, type LogPatterns } from '../../../src/plugin/log-patterns.js';
import type { System } from '../../../src/plugin/system.js';
import type { OperationForm, Workload } from '../../../src/plugin/workload.js';
import { canPromise, workloads } from '../../registry/built-ins.js';
import { isDelivery, isLevel, LINEARIZABLE, promiseName, STRICT } from '../../registry/promises.js';
import { defined } from '../../shared/defined.js';
import { editDistance, lookUp } from '../../shared/suggest.js';
import { mistake, show } from './mistake.js';
import { statusExport, type StatusExport } from './status-export.js';
import { isConverted } from './values.js';

export type UserFunction = (...args: unknown[]) => unknown;
export type Functions = Readonly<Record<string, UserFunction>>;
type Exports = Readonly<Record<string, unknown>>;

/** The validated exports of a client file. */
export interface ClientFile {
  readonly path: string;
  readonly choice: ServiceChoice;
  /** The operations and hooks of each available workload. Empty if the file has only settings. */
  readonly workloads: Readonly<Record<string, Functions>>;
  readonly command: CommandLine | undefined;
  /** The operations that the program of `command` knows, if the file lists them. */
  readonly operations: readonly string[] | undefined;
  readonly primary: string | UserFunction | undefined;
  readonly ready: UserFunction | undefined;
  readonly status: StatusExport;
  /** What the file says about the system. It overrules a known database, but adds to its patterns. */
  readonly traits: Pick<System, 'detectionMs' | 'failover' | 'oneLeaderPerTerm' | 'survivesPower' | keyof LogPatterns>;
  /** The exported numbers and booleans that mean nothing to faultline. */
  readonly unused: readonly string[];
  /** What reads at any node promise, or the level of transactions, if the file says so. */
  promise(workload: string): string | undefined;
}

const HOOK_PARAMETERS: Readonly<Record<string, readonly string[]>> = {
  connect: ['{ host, port, env }'],
  setup: ['db'],
  remove: ['db', 'key'],
  close: ['db'],
};
const HOOKS = Object.keys(HOOK_PARAMETERS);
/** The start of a function whose body is a block rather than an expression. */
const BLOCK_BODY = /^[\w\s]*\([^()]*\)\s*(=>\s*)?\{/;

const name = z.string().min(1);
const services = z.union([z.array(name), name.transform((one) => [one])]);
const callable = z.custom<UserFunction>((value) => typeof value === 'function');
const portNumber = z.union([z.number(), name.transform(Number)]).pipe(z.int().min(1).max(65535));
const SETTINGS = z
  .object({
    nodes: services.refine((list) => list.length > 0),
    withoutClients: services,
    leaveOut: services,
    alsoStart: services,
    port: z.union([portNumber, z.record(name, portNumber)]),
    internet: z.boolean(),
    primary: z.union([name, callable]),
    ready: callable,
    promise: z.union([name, z.record(name, name)]),
    command: z.tuple([name], z.string()),
    // A smaller number is probably meant as seconds.
    detectionMs: z.union([z.number(), name.transform(Number)]).pipe(z.number().min(100)),
    // A function of this name is a helper of the file's own.
    failover: z.union([z.boolean(), callable.transform(() => undefined)]),
    oneLeaderPerTerm: z.boolean(),
    survivesPower: z.custom<true | string>(isPowerAnswer),
    ...LOG_PATTERN_FIELDS,
  })
  .partial();
const EXAMPLES: Readonly<Record<string, string>> = {
  nodes: "['db1', 'db2']",
  withoutClients: "['sentinel']",
  leaveOut: "['web']",
  alsoStart: "['vault']",
  port: '5432',
  internet: 'true',
  primary: "'db'",
  ready: 'async (nodes) => { ... }',
  promise: "'monotonic-reads'",
  command: "['python3', 'client.py']",
  detectionMs: '10_000',
  failover: 'false',
  oneLeaderPerTerm: 'true',
  survivesPower: 'true',
  logPatterns: "[/^panic: /, 'Assertion failed']",
  ignoredLogPatterns: "['lost the quorum']",
};
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  connect: ['open'],
  close: ['disconnect'],
  setup: ['init'],
  remove: ['del', 'delete'],
  primary: ['leader', 'master'],
  promise: ['consistency'],
  detectionMs: ['detection', 'detectms', 'detectiontime', 'detectiontimems', 'detectiontimeout'],
  failover: ['hasfailover', 'nofailover'],
  oneLeaderPerTerm: ['singleleaderperterm', 'one_leader_per_term'],
  ignoredLogPatterns: ['excludedlogpatterns', 'excludelogpatterns'],
};

/** Validates a module's exports. Throws a usage error that says what to change. */
export function readExports(path: string, module: Exports): ClientFile {
  if (Object.values(module).some((value) => kindOf(value) === 'system'))
    throw mistake('it defines a whole system', `Use --plugin ${path} with --system instead of --client.`);
  const exports = withGroupNames(membersOf(module), (value, { operations }) => hasAny(value, operations));
  refuseMisspelled(exports);
  const parsed = SETTINGS.safeParse(exports);
  if (!parsed.success) {
    const setting = String(parsed.error.issues[0]?.path[0]);
    const hint = `Write it like this: export const ${setting} = ${EXAMPLES[setting]};`;
    throw mistake(`${setting} cannot be ${show(exports[setting])}`, setting === 'survivesPower' ? POWER_HINT : hint);
  }
  const { primary, ready, promise, command, detectionMs, failover, survivesPower, port, ...rest } = parsed.data;
  const { logPatterns, ignoredLogPatterns, oneLeaderPerTerm, ...choice } = rest;
  const traits = defined({
    logPatterns,
    ignoredLogPatterns,
    detectionMs,
    failover,
    oneLeaderPerTerm,
    survivesPower: survivesPower === undefined ? undefined : () => survivesPower,
  });
  const status = typeof exports['status'] === 'function' ? exports['status'] : undefined;
  const settings = { ...choice, ...defined({ port, status }), ...traits };
  const isOnlySettings = Object.keys(exports).every((key) => key in settings || key === 'default');
  const available =
    isOnlySettings && Object.keys(settings).length > 0 ? {} : workloadsOf(exports, command !== undefined);
  const promises =
    typeof promise === 'string'
      ? spreadPromise(promiseName(promise), primary !== undefined)
      : withGroupNames(Object.fromEntries(Object.entries(promise ?? {}).map(([key, to]) => [key, promiseName(to)])));
  if (isRecord(promise)) for (const each of Object.keys(promises)) lookUp('workload in promise', each, available);
  const nextToFile = (word: string): string => {
    const file = resolve(dirname(path), word);
    return (extname(word) !== '' || word.includes('/')) && existsSync(file) ? file : word;
  };
  const commandLine: CommandLine | undefined = command && [nextToFile(command[0]), ...command.slice(1).map(nextToFile)];
  return {
    path,
    choice: defined(typeof port === 'object' ? { ...choice, ports: port } : { ...choice, port }),
    workloads: available,
    command: commandLine,
    operations: command && listedOperations(exports),
    primary,
    ready,
    status: statusExport(exports, commandLine, isOnlySettings),
    traits,
    unused: Object.keys(exports).filter((key) => !(key in EXAMPLES) && /number|boolean/.test(typeof exports[key])),
    promise: (workload) => promises[workload],
  };
}

/**
 * Gives one promise to the workloads that it is about. Those that cannot be checked for it are then refused, which is
 * better than to accuse a bank at read committed, or replicas that may lag.
 */
function spreadPromise(promise: string, hasPrimary: boolean): Readonly<Record<string, string>> {
  const applies = (workload: string): boolean =>
    isLevel(promise)
      ? canPromise(workload, STRICT)
      : // A workload to which the promise does not apply can still test the primary.
        !(hasPrimary || isDelivery(promise)) || promise === LINEARIZABLE || canPromise(workload, promise);
  return Object.fromEntries(
    Object.keys(workloads).flatMap((workload) => (applies(workload) ? [[workload, promise]] : [])),
  );
}

function listedOperations({ operations: list }: Exports): readonly string[] | undefined {
  if (!Array.isArray(list)) return undefined;
  const known = Object.fromEntries(Object.values(workloads).flatMap(({ operations }) => Object.entries(operations)));
  for (const f of list) lookUp('operation', String(f), { ...known, status: true });
  return (list as readonly string[]).filter((f) => f in known);
}

/** The name of a workload as a JavaScript identifier. */
function identifierOf({ name: words }: Workload): string {
  return words.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** Renames members such as `multiRegister` to the workload that they stand for. */
function withGroupNames<T>(
  members: Readonly<Record<string, T>>,
  fits: (value: T, workload: Workload) => boolean = () => true,
): Readonly<Record<string, T>> {
  const meant = (key: string, value: T) =>
    Object.values(workloads).find((one) => identifierOf(one) === key && !(one.name in members) && fits(value, one));
  return Object.fromEntries(Object.entries(members).map(([key, value]) => [meant(key, value)?.name ?? key, value]));
}

function hasAny(group: unknown, operations: Workload['operations']): boolean {
  return isRecord(group) && Object.keys(operations).some((f) => f in group);
}

/** Flattens default exports and class instances. Methods keep their `this`. */
function membersOf(object: Exports): Exports {
  const inherited = Object.getPrototypeOf(object) as object | null;
  const methods = inherited === null ? [] : Object.getOwnPropertyNames(inherited).filter((key) => !(key in {}));
  const members = [...methods, ...Object.keys(object)].map((key): [string, unknown] => {
    const value = object[key];
    if (typeof value !== 'function') return [key, value];
    // A bound function hides its source, which `functionsOf` checks.
    return [key, Object.assign(value.bind(object), { toString: () => String(value) })];
  });
  const inner = object['default'];
  return { ...Object.fromEntries(members), ...(isRecord(inner) && inner !== object ? membersOf(inner) : {}) };
}

/** The workloads that a file may mean. The operations of the others are ordinary names. */
function candidatesFor(exports: Exports): readonly Workload[] {
  return Object.values(workloads).filter(
    ({ name, operations, onlyIfGrouped = false }) => !onlyIfGrouped || hasAny(exports[name], operations),
  );
}

/** A misspelled optional export would otherwise change the test without notice. */
function refuseMisspelled(exports: Exports, ...chosen: readonly Workload[]): void {
  const candidates = [...candidatesFor(exports), ...chosen];
  const operations = candidates.flatMap(tellingNames);
  const functions = [...operations, ...HOOKS, 'primary', 'ready'];
  const settings = [...Object.keys(EXAMPLES), ...candidates.map((workload) => workload.name)];
  const groups = Object.keys(workloads).map((workload) => exports[workload]);
  const isPresent = (key: string): boolean => [exports, ...groups].some((each) => isRecord(each) && key in each);
  const synonymsOf = (known: string): readonly string[] =>
    SYNONYMS[known] ?? Object.values(workloads).flatMap(({ forms }) => forms?.[known]?.synonyms ?? []);
  const letters = (word: string): string => [...word].sort().join('');
  for (const [key, value] of Object.entries(exports)) {
    if (functions.includes(key) || key in EXAMPLES || (isRecord(value) && key in workloads)) continue;
    const word = key.toLowerCase();
    const meant = (typeof value === 'function' ? functions : settings).find(
      (known) =>
        !isPresent(known) &&
        (editDistance(word, known.toLowerCase()) <= (known.length > 3 ? 1 : 0) ||
          letters(word) === letters(known) ||
          synonymsOf(known).some((synonym) => synonym.toLowerCase() === word)),
    );
    if (meant !== undefined)
      throw mistake(`unknown export "${key}". Did you mean ${meant}?`, `Rename it to ${meant}, or do not export it.`);
  }
}

function workloadsOf(exports: Exports, hasCommand: boolean): Readonly<Record<string, Functions>> {
  const all = candidatesFor(exports);
  const isExported = (f: string): boolean => typeof exports[f] === 'function';
  const grouped = all.filter((workload) => isRecord(exports[workload.name]));
  const flat = all.filter((workload) => !grouped.includes(workload) && requiredBy(workload).every(isExported));
  const found = all.filter((workload) => grouped.includes(workload) || flat.includes(workload));
  if (hasCommand) {
    if (found.length > 0) throw mistake('it exports both command and operations', 'Remove one or the other.');
    const listed = listedOperations(exports);
    const known = Object.values(workloads).filter((one) => requiredBy(one).every((f) => listed?.includes(f) ?? true));
    if (known.length === 0) throw mistake('operations has too few names for any workload', 'List all that it knows.');
    return Object.fromEntries(known.map((workload) => [workload.name, functionsOf(exports, hooksOf(workload))]));
  }
  for (const f of flat.flatMap(requiredBy)) {
    // One function cannot return the results of two workloads.
    const readers = flat.filter(({ forms }) => isConverted(forms?.[f]));
    if (readers.length < 2) continue;
    const lines = readers.map((workload) => `export const ${workload.name} = { ${requiredBy(workload).join(', ')} };`);
    throw mistake(
      `${f} could belong to the workload ${readers.map((workload) => workload.name).join(' or ')}`,
      `Export a group for each workload that you mean, with its own ${f}:\n  ${lines.join('\n  ')}`,
    );
  }
  // With a group, the functions that it contains may also be exported.
  const chosen = found.filter(
    (workload) => !flat.includes(workload) || !grouped.some((group) => isSubset(workload, group)),
  );
  const isUnused = (f: string): boolean => isExported(f) && !chosen.some(({ operations }) => f in operations);
  const incomplete = all.find((workload) => tellingNames(workload).some(isUnused));
  if (incomplete === undefined && chosen.length === 0) throw noOperations(exports);
  return Object.fromEntries(
    [...chosen, ...(incomplete === undefined ? [] : [incomplete])].map((workload) => {
      const group = exports[workload.name];
      const members = isRecord(group) ? { ...exports, [workload.name]: undefined, ...membersOf(group) } : exports;
      refuseMisspelled(members, workload);
      const names = [...hooksOf(workload, group), ...Object.keys(workload.operations)];
      const functions = functionsOf(members, names, workload.forms);
      const missing = requiredBy(workload).filter((f) => functions[f] === undefined);
      if (missing.length === 0) return [workload.name, functions];
      throw mistake(
        `the workload ${workload.name} also needs ${missing.join(' and ')}`,
        `Export ${signaturesOf(missing, workload)}.`,
      );
    }),
  );
}

function requiredBy({ operations, optional = [] }: Workload): readonly string[] {
  return Object.keys(operations).filter((f) => !optional.includes(f));
}

/** The operations that show which workload a file means. A name such as `ack` says nothing by itself. */
function tellingNames({ operations, optional = [], forms = {} }: Workload): readonly string[] {
  return Object.keys(operations).filter((f) => !optional.includes(f) || forms[f]?.follows === undefined);
}

/** In a file that needs no group, a top-level `create` is an ordinary name. */
function hooksOf({ fixedKeys, onlyIfGrouped = false }: Workload, group?: unknown): readonly string[] {
  const isMeant = onlyIfGrouped || (isRecord(group) && 'create' in group);
  return isMeant && fixedKeys !== undefined ? [...HOOKS, 'create'] : HOOKS;
}

function isSubset(workload: Workload, other: Workload): boolean {
  return other.onlyIfGrouped !== true && requiredBy(workload).every((f) => f in other.operations);
}

function parametersOf(f: string, form: OperationForm | undefined): readonly string[] | undefined {
  return form?.parameters === undefined ? HOOK_PARAMETERS[f] : ['db', ...form.parameters];
}

function signatureOf(f: string, form: OperationForm | undefined): string {
  return `${f}(${parametersOf(f, form)?.join(', ') ?? 'db, key, value'})`;
}

function signaturesOf(names: readonly string[], { forms }: Workload): string {
  return names.map((f) => signatureOf(f, forms?.[f])).join(' and ');
}

function functionsOf(members: Exports, names: readonly string[], forms: Workload['forms'] = {}): Functions {
  // An `ack` or `create` that is no function is a setting of the file's own.
  const isSetting = (f: string): boolean =>
    (f === 'create' || forms[f]?.follows !== undefined) && typeof members[f] !== 'function';
  const present = names.filter((f) => members[f] !== undefined && !isSetting(f));
  for (const f of present) {
    const [value, form] = [members[f], forms[f]];
    const signature = signatureOf(f, form);
    const hint = `Write it as ${signature}. db is the result of connect, or { host, port } if there is none.`;
    if (typeof value !== 'function') throw mistake(`${f} is ${show(value)}, not a function`, hint);
    const source = String(value);
    // With rest or default parameters, `length` says nothing about what the function takes.
    const length = /^[^)]*(\.\.\.|=(?!>))/.test(source) ? 0 : value.length;
    // The connection of an operation that follows another may already know its arguments.
    const needed = form?.follows === undefined ? (parametersOf(f, form)?.length ?? 0) : 0;
    if (length > 0 && length < needed) throw mistake(`${f} has too few parameters`, hint);
    // The last parameter may be the signal.
    if (form?.keyless === true && length > (parametersOf(f, form)?.length ?? Infinity) + 1)
      throw mistake(`${f} has too many parameters`, hint);
    // The trial would find this too, but only after waiting as it does for a replica that lags behind.
    const needsResult = isConverted(form) || form?.refusal !== undefined;
    if (needsResult && BLOCK_BODY.test(source) && !/\breturn\b|\[native code\]/.test(source))
      throw mistake(`${f} has no return statement`, `Return the result of ${signature}.`);
  }
  return Object.fromEntries(present.map((f) => [f, members[f] as UserFunction]));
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
      'export nothing but nodes, withoutClients, port, leaveOut, alsoStart, internet, detectionMs, failover, ' +
      'survivesPower, status, oneLeaderPerTerm, logPatterns or ignoredLogPatterns.',
  );
}
