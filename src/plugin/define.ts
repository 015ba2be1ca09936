import { z } from 'zod';
import { STOP_SIGNALS } from '../control/cluster.js';
import { FaultlineError } from '../errors.js';
import type { Checker } from './checker.js';
import type { Workload } from './workload.js';
import { marked, type PluginKind, type PluginKinds } from './kinds.js';

const NAME = z.string().regex(/^[a-z][a-z0-9-]{0,39}$/, 'a name of small letters, digits and dashes is needed');
export const METHOD = z.custom((value) => typeof value === 'function', 'a function is needed');
const TEXTS = z.array(z.string());
const SPAN = z.number('a number of milliseconds is needed').positive('a number of milliseconds is needed').optional();
/** Functions that a system may have. */
const OPTIONAL = z
  .looseObject({
    install: METHOD,
    promise: METHOD,
    quorum: METHOD,
    status: METHOD,
    primaries: METHOD,
    transfer: METHOD,
    powerLoss: METHOD,
    appendOnlyFiles: METHOD,
  })
  .partial().shape;
const NAMED = z.record(z.string(), z.string());

/** What must be there, by kind; what else there is, is the type's business. */
const SHAPES = {
  system: z.looseObject({
    name: NAME,
    description: z.string(),
    ports: TEXTS.min(1),
    peerPorts: TEXTS,
    workloads: TEXTS.min(1),
    start: METHOD,
    ready: METHOD,
    stopSignal: z.enum(STOP_SIGNALS).optional(),
    startMs: SPAN,
    detectionMs: SPAN,
    statusMs: SPAN,
    ...OPTIONAL,
    client: z.looseObject({ open: METHOD }),
  }),
  workload: z.looseObject({
    name: NAME,
    description: z.string(),
    operations: NAMED,
    generator: METHOD,
    final: METHOD,
    checkers: z.array(z.looseObject({})).min(1),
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
    judges: z.enum(['safety', 'liveness', 'coverage']),
    check: METHOD,
  }),
  cluster: z.looseObject({ name: NAME, description: z.string(), examine: METHOD, provision: METHOD, clean: METHOD }),
} satisfies Record<PluginKind, z.ZodType>;

/** What each part that may be missing is for: the remedy in the message. */
const REMEDIES: Readonly<Record<string, string>> = {
  'system.start':
    'start: (node) => ["mydb", "--port", String(node.listen("client").port)] gives the command line of a node.',
  'system.client': 'client: defineClient({ connect, operations }) says how a client talks to it.',
  'system.workloads': 'workloads: ["register"] names what clients can do with it; faultline reference lists them.',
  'nemesis.create': 'Give it create, or the short form start: async ({ nodes }) => ({ stop }), which starts one fault.',
  'workload.final': 'final: (run, keys) => ... reads everything once more after healing.',
  'workload.checkers':
    'checkers: [{ checker: "linearizable", options: { model: "register" } }] says what judges the history.',
};

/** What clients do, and what judges it. Throws FaultlineError `bad-plugin` (usage). */
export function defineWorkload(workload: Workload): Workload {
  return checked('workload', workload);
}

/** A judge of histories, for the `checkers` of a workload. Throws FaultlineError `bad-plugin` (usage). */
export function defineChecker(checker: Checker): Checker {
  return checked('checker', checker);
}

/**
 * What a plug-in brings, with its kind for whoever looks for it. Throws FaultlineError `bad-plugin` (usage) that names
 * it, the part that is wrong, and the remedy.
 */
export function checked<K extends PluginKind>(kind: K, thing: PluginKinds[K]): PluginKinds[K] {
  assertShape(kind, SHAPES[kind], thing);
  return marked(kind, thing);
}

/** Throws as `checked` does, unless a part of a plug-in has this shape. */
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
    `${kind}${name}: ${part} ${missing ? 'is missing' : `is not right: ${issue?.message ?? ''}`}`,
    {
      kind: 'usage',
      hint:
        REMEDIES[`${kind}.${String(issue?.path[0])}`] ??
        `define${kind[0]?.toUpperCase()}${kind.slice(1)} takes what its type says: see the reference.`,
    },
  );
}
