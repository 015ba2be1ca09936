import { z } from 'zod';
import { STOP_SIGNALS } from '../control/cluster.js';
import { FaultlineError } from '../errors.js';
import { capitalized } from '../text.js';
import { isAdmin } from './admin.js';
import type { Checker } from './checker.js';
import { marked, type PluginKind, type PluginKinds } from './kinds.js';
import { LOG_PATTERN_FIELDS } from './log-patterns.js';

export const NAME = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,39}$/, 'expected at most 40 lowercase letters, digits and hyphens, starting with a letter');
export const METHOD = z.custom((value) => typeof value === 'function', 'expected a function');
export const isPowerAnswer = (value: unknown): value is true | string =>
  value === true || (typeof value === 'string' && !/^\s*(true|false)?\s*$/.test(value));
export const POWER_HINT =
  'Use true if acknowledged writes survive a power failure. Otherwise give the reason and its cure, ' +
  'as in "it syncs once a second; set sync=always".';
export const TEXTS = z.array(z.string());
const SPAN = z
  .number('expected a positive number of milliseconds')
  .positive('expected a positive number of milliseconds')
  .optional();
/** The optional methods of a system. */
const OPTIONAL = z
  .looseObject({
    install: METHOD,
    promise: METHOD,
    advice: METHOD,
    quorum: METHOD,
    electionTimeoutMs: METHOD,
    status: METHOD,
    primaries: METHOD,
    settled: METHOD,
    transfer: METHOD,
    compact: METHOD,
    powerLoss: METHOD,
    survivesPower: z.custom((value) => typeof value === 'function', {
      error: ({ input }) => `expected true, a reason or a function, but got ${JSON.stringify(input)}`,
    }),
    appendOnlyFiles: METHOD,
    tier: METHOD,
    admin: z.custom(isAdmin, 'expected the result of defineAdmin({ ... })'),
  })
  .partial().shape;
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
  system: z
    .looseObject({
      name: NAME,
      description: z.string(),
      ports: TEXTS.min(1),
      peerPorts: TEXTS,
      workloads: TEXTS.min(1),
      workloadsIfNamed: TEXTS.optional(),
      start: METHOD,
      ready: METHOD,
      nodes: z.int().positive().optional(),
      image: z.string().optional(),
      packages: TEXTS.optional(),
      stopSignal: z.enum(STOP_SIGNALS).optional(),
      startMs: SPAN,
      detectionMs: SPAN,
      leaseMs: SPAN,
      restartDelayMs: SPAN,
      failover: z.boolean().optional(),
      appointsLeaders: z.boolean().optional(),
      survivesOneLoss: z.boolean().optional(),
      readsClockFile: z.boolean().optional(),
      trustClient: z.boolean().optional(),
      oneLeaderPerTerm: z.union([z.boolean(), METHOD]).optional(),
      statusMs: SPAN,
      unbearable: z.record(z.string().regex(/^\S+$/), z.string()).optional(),
      ...OPTIONAL,
      ...LOG_PATTERN_FIELDS,
      client: z.looseObject({ open: METHOD, setupMs: z.number().positive().or(z.literal(Infinity)).optional() }),
    })
    .refine(({ oneLeaderPerTerm, status }) => !oneLeaderPerTerm || status !== undefined, {
      path: ['oneLeaderPerTerm'],
      error: 'it needs status',
    })
    .refine(({ survivesOneLoss, settled }) => survivesOneLoss !== true || settled !== undefined, {
      path: ['survivesOneLoss'],
      error: 'it needs settled',
    }),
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
  'system.start':
    'Return the command line, as in start: (node) => ["mydb", "--port", String(node.listen("client").port)].',
  'system.client': 'Describe how clients talk to the system with client: defineClient({ connect, operations }).',
  'system.ports': 'Name the ports, as in ports: ["client", "peer"], or number them, as in ports: { client: 5432 }.',
  'system.links': 'Set links: "packets" to give each local node its own address.',
  'system.needs': 'If the nodes tell each other their addresses, set needs: ["addresses"].',
  'system.privateFolders': 'List the folders that nodes must not share, as in privateFolders: ["/tmp"].',
  'system.oneLeaderPerTerm': 'Set it to true or false. With true, define a status that returns { role, term }.',
  'system.survivesPower': POWER_HINT,
  'system.unbearable': 'Name each fault as --nemesis does, as in unbearable: { "disk/truncate": "the reason" }.',
  'system.workloads':
    'List the supported workloads, as in workloads: ["register"]. Run faultline reference to see them all.',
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
      hint:
        REMEDIES[`${kind}.${String(issue?.path[0])}`] ??
        `See the reference for the fields of define${capitalized(kind)}.`,
    },
  );
}
