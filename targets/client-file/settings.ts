/** The exports of a client file that are not operations. */
import { z } from 'zod';
import { isPowerAnswer, POWER_HINT } from '../../src/plugin/define.js';
import { LOG_PATTERN_FIELDS } from '../../src/plugin/log-patterns.js';
import type { Exports, UserFunction } from './members.js';
import { mistake, show } from './mistake.js';
import { mayBeHandled } from './watch.js';

const name = z.string().min(1);
const services = z.union([z.array(name), name.transform((one) => [one])]);
const callable = z.custom<UserFunction>((value) => typeof value === 'function');
const portNumber = z.union([z.number(), name.transform(Number)]).pipe(z.int().min(1).max(65535));
/** A smaller number is probably meant as seconds. */
const milliseconds = z.union([z.number(), name.transform(Number)]).pipe(z.number().min(100));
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
    handledStatuses: z.record(name, z.array(z.int().refine(mayBeHandled))),
    trustClient: z.boolean(),
    detectionMs: milliseconds,
    leaseMs: milliseconds,
    compactsAfter: z.int().positive(),
    // A function of this name is a helper of the file's own.
    failover: z.union([z.boolean(), callable.transform(() => undefined)]),
    oneLeaderPerTerm: z.boolean(),
    survivesPower: z.custom<true | string>(isPowerAnswer),
    ...LOG_PATTERN_FIELDS,
  })
  .partial();

export type Settings = z.infer<typeof SETTINGS>;

/** A valid value for each setting. */
export const EXAMPLES: Readonly<Record<string, string>> = {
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
  handledStatuses: '{ read: [409], setup: [400] }',
  trustClient: 'true',
  detectionMs: '10_000',
  leaseMs: '10_000',
  compactsAfter: '100',
  failover: 'false',
  oneLeaderPerTerm: 'true',
  survivesPower: 'true',
  logPatterns: "[/^panic: /, 'Assertion failed']",
  ignoredLogPatterns: "['lost the quorum']",
};

/** Throws a usage error with an example for the first invalid setting. */
export function readSettings(exports: Exports): Settings {
  const parsed = SETTINGS.safeParse(exports);
  if (parsed.success) return parsed.data;
  const setting = String(parsed.error.issues[0]?.path[0]);
  const hint = `Write it like this: export const ${setting} = ${EXAMPLES[setting]};`;
  throw mistake(`${setting} cannot be ${show(exports[setting])}`, setting === 'survivesPower' ? POWER_HINT : hint);
}
