/** The exports of a client file that are not operations. */
import { z } from 'zod';
import { isPowerAnswer, POWER_HINT } from '../../src/plugin/define.js';
import { LOG_PATTERN_FIELDS } from '../../src/plugin/log-patterns.js';
import type { Exports, UserFunction } from './members.js';
import { mistake, show } from './mistake.js';
import { PAUSE_STEP } from './pause-step.js';
import { mayBeHandled } from './watch.js';

const name = z.string().min(1);
const services = z.union([z.array(name), name.transform((one) => [one])]);
const callable = z.custom<UserFunction>((value) => typeof value === 'function');
const portNumber = z.union([z.number(), name.transform(Number)]).pipe(z.int().min(1).max(65535));
/** A smaller number is probably meant as seconds. */
const milliseconds = z.union([z.number(), name.transform(Number)]).pipe(z.number().min(100));
const reasonsByFault = z.record(name, name);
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
    trustClient: z.boolean(),
    // The longest list of the smallest texts needs this much.
    valueBytes: z.int().min(2500),
    extraSteps: z.array(z.literal(PAUSE_STEP)),
    detectionMs: milliseconds,
    recoveryMs: z.number().positive(),
    leaseMs: milliseconds,
    restartDelayMs: milliseconds,
    compactsAfter: z.int().positive(),
    failover: z.boolean(),
    appointsLeaders: z.boolean(),
    oneLeaderPerTerm: z.boolean(),
    survivesPower: z.custom<true | string>(isPowerAnswer),
    durable: z.boolean(),
    survivesOneLoss: z.boolean(),
    unbearable: reasonsByFault,
    onlyIfNamed: reasonsByFault,
    ...LOG_PATTERN_FIELDS,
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
      'What reads at any node guarantee, or the isolation level of ' + '`txn`. An object gives one for each workload.',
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
      'The 4xx statuses that a function checks itself. If it ' + 'returns normally after one, the call has succeeded.',
  },
  trustClient: {
    example: 'true',
    meaning:
      'Blames the server rather than the file for wrong answers in the trial, malformed ones in the load, and ' +
      'violations that an unchecked operation could explain.',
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
  detectionMs: {
    example: '10_000',
    meaning: 'The longest time that the system needs to notice a lost member. Faults last longer than this.',
  },
  recoveryMs: {
    example: '300_000',
    meaning: 'The time after the last fault within which every client must succeed again.',
  },
  leaseMs: {
    example: '10_000',
    meaning: 'How long a lock lasts if it is not released. The `lock` workload then lets grants expire.',
  },
  restartDelayMs: {
    example: '20_000',
    meaning: 'How long a node must stay down unless it has shut down cleanly, as until its old session has expired.',
  },
  compactsAfter: {
    example: '100',
    meaning:
      'A follower that has missed this many writes needs a ' + 'snapshot. Rounds keep followers away for that long.',
  },
  failover: {
    example: 'false',
    meaning:
      'Whether another node can replace the primary. With `true`, a run whose faults should have caused a ' +
      'failover is VALID only if one happened.',
  },
  appointsLeaders: {
    example: 'true',
    meaning:
      'Says that a controller appoints the leader of each group in `status`, as in Kafka. Runs then offer it a ' +
      'replica that is out of sync, instead of the rounds about quorums.',
  },
  oneLeaderPerTerm: { example: 'true', meaning: 'Makes a run INVALID if `status` shows two leaders of one term.' },
  survivesPower: {
    example: 'true',
    meaning:
      'Says that acknowledged writes survive a power failure, so that default runs include one. A string says ' +
      'why they do not.',
  },
  durable: {
    example: 'false',
    meaning:
      'Says whether a node keeps its data when its program exits. With `false`, faults that stop programs are ' +
      'skipped. It is required if a write changes no file.',
  },
  survivesOneLoss: {
    example: 'true',
    meaning:
      'Says that a system without durable data survives [the loss of one node at a time](../guide/your-own-system.md' +
      '#a-store-in-memory). It needs `ready`.',
  },
  unbearable: {
    example: "{ partition: 'both sides take writes', 'power/all': 'it needs an operator' }",
    meaning:
      'The nemeses and kinds of fault that the system is [not designed to survive](../guide/your-own-system.md' +
      '#faults-that-it-does-not-bear), each with the reason. No run gets them.',
  },
  onlyIfNamed: {
    example: "{ clock: 'its leases need good clocks' }",
    meaning: 'The nemeses that run only if `--nemesis` names them, each with the reason.',
  },
  logPatterns: {
    example: "[/^panic: /, 'Assertion failed']",
    meaning: 'Lines of a log that show a bug. A match makes the run INVALID.',
  },
  ignoredLogPatterns: {
    example: "['lost the quorum']",
    meaning:
      'Lines that are no finding, although they match `logPatterns` or come before an exit. A signal or an exit ' +
      'code, as in `exit code 75`, can be named too.',
  },
} satisfies Record<keyof Settings, SettingRow>;

/** Throws a usage error with an example for the first invalid setting. */
export function readSettings(exports: Exports): Settings {
  const parsed = SETTINGS.safeParse(exports);
  if (parsed.success) return parsed.data;
  const setting = String(parsed.error.issues[0]?.path[0]);
  const hint = `Write it like this: export const ${setting} = ${SETTING_ROWS[setting]?.example};`;
  throw mistake(`${setting} cannot be ${show(exports[setting])}`, setting === 'survivesPower' ? POWER_HINT : hint);
}
