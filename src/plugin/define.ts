import { z } from 'zod';
import { FaultlineError } from '../errors.js';
import { capitalized } from '../text.js';
import type { Checker } from './checker.js';
import { marked, type PluginKind, type PluginKinds } from './kinds.js';
import { LOG_PATTERN_FIELDS } from './log-patterns.js';
import { METHOD, NAME, TEXTS } from './shapes.js';
import { SYSTEM_FIELDS } from './system-fields/table.js';

const PORT = z.int('expected a port from 1 to 65535').min(1).max(65_535);
const WORDS = z.array(z.string().regex(/^[a-z\d][a-z\d_-]*$/, 'expected one lowercase word')).optional();
const TIER_HINTS = z.looseObject({
  name: NAME,
  command: z.instanceof(RegExp),
  port: PORT,
  portVariables: TEXTS.optional(),
});
const NAMED = z.record(z.string(), z.string());

export const JUDGES = z.enum(['safety', 'liveness', 'coverage']);

/** The fields that are validated at run time for each kind of plug-in. The rest is left to the type checker. */
const SHAPES = {
  nemesis: z.looseObject({
    name: NAME,
    description: z.string(),
    needs: TEXTS,
    stateLabel: z.string().optional(),
    kinds: NAMED,
    create: METHOD,
  }),
  checker: z.looseObject({
    name: NAME,
    description: z.string(),
    judges: JUDGES,
    check: METHOD,
    stands: METHOD.optional(),
    independentKeys: z.boolean().optional(),
    needsFinal: z.boolean().optional(),
  }),
  cluster: z.looseObject({
    name: NAME,
    description: z.string(),
    ownership: METHOD.optional(),
    examine: METHOD,
    provision: METHOD,
    clean: METHOD,
  }),
  database: z.looseObject({
    name: NAME,
    aliases: z.array(NAME).optional(),
    port: PORT,
    schemes: WORDS,
    driver: z.string().optional(),
    imageWords: WORDS,
    portVariables: TEXTS.optional(),
    listeners: METHOD.optional(),
    dataVariables: TEXTS.optional(),
    dataFolders: TEXTS.optional(),
    otherPorts: z.array(PORT).optional(),
    serverCommand: z.instanceof(RegExp).optional(),
    toolCommand: z.instanceof(RegExp).optional(),
    watcher: TIER_HINTS.optional(),
    tiers: z.array(TIER_HINTS).optional(),
    coordinatedBy: z.instanceof(RegExp).optional(),
    rank: z.number().optional(),
    hasCommonPort: z.literal(true).optional(),
    isOftenAuxiliary: z.literal(true).optional(),
    ...LOG_PATTERN_FIELDS,
    checkCommand: METHOD.optional(),
    usuallySurvivesPower: METHOD.optional(),
    usuallyDurable: METHOD.optional(),
    recognizes: METHOD,
    inspect: METHOD,
    system: METHOD,
  }),
} satisfies Partial<Record<PluginKind, z.ZodType>>;

/** The hint to show when a field is missing or invalid. */
const REMEDIES: Readonly<Record<string, string>> = {
  'database.inspect()': 'Return { summary, settings }: one sentence for the user, and JSON data for system().',
  'database.system()': 'Return { workloads: ["register"], client: defineClient({ connect, operations }) }.',
  'nemesis.create': 'Add create, or the short form start: async ({ nodes }) => ({ stop }), which injects one fault.',
  'workload.operations':
    'Describe each, as in operations: { put: "a value -> anything", get: { meaning: "null -> it", readOnly: true } }.',
  'workload.final': 'Add final: (run, keys) => ..., which reads every key again after healing.',
  'workload.trial': 'List calls with their correct results, as in trial: [{ f: "get", value: null, expected: [0] }].',
  'workload.checkers':
    'List at least one, as in checkers: [{ checker: "linearizable", options: { model: "register" } }].',
};

/** Defines a checker for the `checkers` list of a workload. Throws FaultlineError `bad-plugin` (usage). */
export function defineChecker(checker: Checker): Checker {
  return checked('checker', checker);
}

/**
 * Validates a definition and marks it with its kind. Throws FaultlineError `bad-plugin` (usage) with the definition's
 * name, the invalid field and a hint.
 */
export function checked<K extends keyof typeof SHAPES>(kind: K, thing: PluginKinds[K]): PluginKinds[K] {
  assertShape(kind, SHAPES[kind], thing);
  return marked(kind, thing);
}

/** Throws the same error as `checked` if a definition does not match `shape`. */
export function assertShape(kind: PluginKind, shape: z.ZodType, thing: { readonly name: unknown }): void {
  const result = shape.safeParse(thing);
  if (result.success) return;
  const [issue] = result.error.issues;
  const part = issue?.path.join('.') ?? '';
  const missing =
    issue?.path.reduce<unknown>((value, step) => (value as Record<PropertyKey, unknown> | undefined)?.[step], thing) ===
    undefined;
  const name = typeof thing.name === 'string' ? ` "${thing.name}"` : '';
  throw new FaultlineError(
    'bad-plugin',
    `${kind}${name}: ${part} ${missing ? 'is missing' : `is invalid: ${issue?.message ?? ''}`}`,
    {
      kind: 'usage',
      hint: hintFor(kind, String(issue?.path[0])),
    },
  );
}

function hintFor(kind: PluginKind, name: string): string {
  const field = kind === 'system' ? SYSTEM_FIELDS[name] : undefined;
  if (field !== undefined) return field.hint ?? `Write it like this: ${name}: ${field.example}`;
  return REMEDIES[`${kind}.${name}`] ?? `See the reference for the fields of define${capitalized(kind)}.`;
}
