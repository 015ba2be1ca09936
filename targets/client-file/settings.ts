/** The exports of a client file that are neither operations nor fields of `defineSystem`. */
import { z } from 'zod';
import type { Exports, UserFunction } from './members.js';
import { invalidExport } from './mistake.js';
import { PAUSE_STEP } from './pause-step.js';
import { mayBeHandled } from './watch.js';

const name = z.string().min(1);
const services = z.union([z.array(name), name.transform((one) => [one])]);
const callable = z.custom<UserFunction>((value) => typeof value === 'function');
const portNumber = z.union([z.number(), name.transform(Number)]).pipe(z.int().min(1).max(65535));
const SETTINGS = z
  .object({
    nodes: services.refine((list) => list.length > 0),
    withoutClients: services,
    tiers: z.record(name, z.array(name).min(1)),
    leaveOut: services,
    alsoStart: services,
    port: z.union([portNumber, z.record(name, portNumber)]),
    internet: z.boolean(),
    mayReach: services,
    primary: z.union([name, callable]),
    ready: callable,
    promise: z.union([name, z.record(name, name)]),
    handledStatuses: z.record(name, z.array(z.int().refine(mayBeHandled))),
    // The longest list of the smallest texts needs this much.
    valueBytes: z.int().min(2500),
    extraSteps: z.array(z.literal(PAUSE_STEP)),
  })
  .partial();

export type Settings = z.infer<typeof SETTINGS>;

/** What messages and the reference say about a setting. */
export interface SettingRow {
  /** A valid value, as source code. */
  readonly example: string;
  readonly meaning: string;
}

export const SETTING_ROWS: Readonly<Record<string, SettingRow>> = {
  promise: {
    example: "'monotonic-reads'",
    meaning:
      'What reads at any node guarantee, or the isolation level of `txn`. An object gives one for each workload.',
  },
  ready: { example: 'async (nodes) => { ... }', meaning: 'Throws or returns `false` until the cluster is complete.' },
  primary: {
    example: "'db'",
    meaning:
      'A function `async (nodes) => node` that finds the primary. Writes go there, and so do reads unless you ' +
      'set `promise`. If you name a fixed service instead, failover is not tested.',
  },
  handledStatuses: {
    example: '{ read: [409], setup: [400] }',
    meaning:
      'The 4xx statuses that a function checks itself. If it returns normally after one, the call has succeeded.',
  },
  valueBytes: {
    example: '1_000_000',
    meaning:
      'The largest value that the system accepts, at least 2,500. `register` and `list-append` then write [text of ' +
      'many sizes](../guide/your-own-system.md#large-values) instead of numbers.',
  },
  extraSteps: {
    example: "['pause']",
    meaning: "`txn` also gets the step `['pause', null, ms]`, and must then wait that long.",
  },
  nodes: { example: "['db1', 'db2']", meaning: 'The services that clients connect to, unless `--service` is given.' },
  withoutClients: { example: "['sentinel']", meaning: 'Services that get faults but no clients.' },
  tiers: {
    example: "{ gateway: ['s3a', 's3b'] }",
    meaning: 'The tiers and their services, which all become nodes.',
  },
  port: {
    example: '5432',
    meaning: 'The port for clients, inside the containers. An object gives one for each service.',
  },
  leaveOut: { example: "['web']", meaning: 'Services that the copy of a compose project omits.' },
  alsoStart: { example: "['vault']", meaning: 'Services that the copy starts even if no node seems to need them.' },
  internet: { example: 'true', meaning: 'Lets the copy reach the outside world.' },
  mayReach: {
    example: "['auth.example.com:443']",
    meaning: 'The servers [outside the run](../guide/data-and-secrets.md#what-clients-may-reach) that it may use.',
  },
} satisfies Record<keyof Settings, SettingRow>;

/** Throws a usage error with an example for the first invalid setting. */
export function readSettings(exports: Exports): Settings {
  const parsed = SETTINGS.safeParse(exports);
  if (parsed.success) return parsed.data;
  const setting = String(parsed.error.issues[0]?.path[0]);
  throw invalidExport(setting, exports[setting], SETTING_ROWS[setting] as SettingRow);
}
