import { z } from 'zod';
import { PLAN_FIELDS } from '../../src/options/test-options.js';

/**
 * How a nemesis departs from its usual pace: factors of the quiet between faults and of their length, the kinds of
 * fault that it keeps to, and what part of its faults waits for a message, to begin or to end (where the cluster can
 * tell).
 */
const paceSchema = z.object({
  quiet: z.number().positive(),
  length: z.number().positive(),
  kinds: z.array(z.string()).exactOptional(),
  aimed: z.number().min(0).max(1).exactOptional(),
});
export type StoredPace = z.infer<typeof paceSchema>;

const traitsSchema = z.object({ needs: z.array(z.string()), stateLabel: z.string().exactOptional() });

const timedOpSchema = z.object({
  thread: z.int().min(0),
  atMs: z.number(),
  f: z.string(),
  key: z.union([z.string(), z.number()]).exactOptional(),
  value: z.unknown(),
});
const timedFaultSchema = z.object({ nemesis: z.string(), atMs: z.number(), untilMs: z.number(), value: z.unknown() });

/**
 * What is done when, in place of what the workload and the nemeses would choose: for repeating a run, and for making
 * one smaller. Times in milliseconds from the beginning of the phase; who is not free then does it as soon as it is.
 * What is left out is chosen as ever.
 */
const scriptSchema = z.object({
  /** Client operations of the load phase. */
  load: z.array(timedOpSchema).exactOptional(),
  /** Faults, from their start to their stop. */
  faults: z.array(timedFaultSchema).exactOptional(),
  /** A quorum that is left alone, what ails the others, and what its clients do; null: there is no such phase. */
  core: z
    .object({ core: z.array(z.string()), ailments: z.record(z.string(), z.string()), ops: z.array(timedOpSchema) })
    .nullable()
    .exactOptional(),
  /** Client operations of the final phase. */
  final: z.array(timedOpSchema).exactOptional(),
});
export type StoredScript = z.infer<typeof scriptSchema>;
export type StoredTimedOp = z.infer<typeof timedOpSchema>;
export type StoredTimedFault = z.infer<typeof timedFaultSchema>;

/** plan.json: everything that was decided before the run started. Times in milliseconds. */
export const planSchema = z.object({
  format: z.literal(1),
  // seed, nodes, timeMs and every other field that stores an option of `test`
  ...PLAN_FIELDS,
  systemOptions: z.record(z.string(), z.unknown()),
  workload: z.string(),
  nemeses: z.array(z.string()),
  /** By nemesis: what it needs and how reports name its faults. Absent in runs of older versions. */
  nemesisTraits: z.record(z.string(), traitsSchema).exactOptional(),
  concurrency: z.int().min(1),
  /** So many operations begin at the same moment, so that clients get in each other's way. Absent: one. */
  together: z.int().min(1).exactOptional(),
  /** Keys in use at a time. Absent: as many as the workload likes. */
  keys: z.int().min(1).exactOptional(),
  /**
   * The machines that are its nodes, and how they are reached: names and paths, no secrets. Absent: the cluster makes
   * its own.
   */
  access: z
    .object({
      hosts: z.array(z.string()).min(1),
      key: z.string().exactOptional(),
      jump: z.string().exactOptional(),
      knownHosts: z.string().exactOptional(),
    })
    .exactOptional(),
  /** Whether, after the load, a random quorum has to make progress while everything else stays broken. Absent: no. */
  core: z.boolean().exactOptional(),
  /** What is done when, if that is not left to the workload and the nemeses. */
  script: scriptSchema.exactOptional(),
  /** The run that this one repeats, or was made from by making it smaller: its folder. */
  origin: z.string().exactOptional(),
  /** In virtual time: what the simulated world is like, as the cluster describes it. */
  world: z.unknown().exactOptional(),
  /** By nemesis: how it departs from its usual pace. */
  paces: z.record(z.string(), paceSchema).exactOptional(),
  /** What the system promises in this setting, where that is less than linearizability. */
  promise: z.string().exactOptional(),
  /** Whether it must serve again once all faults are healed. Absent: yes. */
  progress: z.boolean().exactOptional(),
  /** The command that repeats the run. */
  command: z.string(),
});

/** run.json: which process carried the run out. */
export const runSchema = z.object({
  format: z.literal(1),
  id: z.string(),
  /** faultline's version. */
  version: z.string(),
  /** Wall clock, ISO 8601. */
  started: z.string(),
  controllerPid: z.int(),
  argv: z.array(z.string()),
  /**
   * What was tested, as the tested project names it: a commit, a release. Runs of the same revision whose verdicts
   * differ show what is flaky.
   */
  revision: z.string().exactOptional(),
  /** Shared by all runs that one command carried out. */
  batch: z.string().exactOptional(),
  /** The entry of the suite file that the run belongs to. */
  entry: z.string().exactOptional(),
  /** The verdict that the entry expects, if it tests a known bug. */
  expected: z.enum(['invalid', 'stuck']).exactOptional(),
});

const anomalySchema = z.object({
  kind: z.string(),
  message: z.string(),
  /** One short sentence without event numbers. */
  brief: z.string().exactOptional(),
  /** Indices of the events to look at. */
  ops: z.array(z.int()),
  key: z.union([z.string(), z.number()]).exactOptional(),
});

const checkerSchema = z.object({
  name: z.string(),
  judges: z.enum(['safety', 'liveness', 'coverage']),
  /** `crash`: the checker itself failed, which is no verdict. */
  valid: z.union([z.boolean(), z.literal('unknown'), z.literal('crash')]),
  summary: z.string(),
  anomalies: z.array(anomalySchema),
  details: z.record(z.string(), z.unknown()).exactOptional(),
});

/** results.json: the verdict and how it came about. */
export const resultsSchema = z.object({
  format: z.literal(1),
  runId: z.string(),
  verdict: z.enum(['valid', 'invalid', 'unknown']),
  /** What made it so, if it is not valid: a broken promise, "safe but stuck", or a test that showed too little. */
  kind: z.enum(['safety', 'liveness', 'coverage']).exactOptional(),
  /** One sentence for people. */
  headline: z.string(),
  /** For a stuck or unknown run: the likely cause, and what to do about it. */
  cause: z.string().exactOptional(),
  advice: z.string().exactOptional(),
  checkers: z.array(checkerSchema),
  /** Client operations by function and outcome; `open` never completed. Latencies of ok operations, milliseconds. */
  operations: z.array(
    z.object({
      f: z.string(),
      ok: z.int(),
      fail: z.int(),
      info: z.int(),
      p50Ms: z.number().nullable(),
      p99Ms: z.number().nullable(),
      maxMs: z.number().nullable(),
    }),
  ),
  /** The run in a few numbers, for comparing runs. Null: there was nothing to measure. */
  figures: z
    .object({
      /** Successful operations a second in the load phase, and how long they took. */
      okPerSecond: z.number().nullable(),
      p50Ms: z.number().nullable(),
      p99Ms: z.number().nullable(),
      /** Share of the operations that succeeded while faults were in force, and while not. */
      okDuringFaults: z.number().nullable(),
      okOtherwise: z.number().nullable(),
      /** After healing, until everything was served again. */
      recoveryMs: z.number().nullable(),
    })
    .exactOptional(),
  /** Number of events in the history. */
  events: z.int(),
  faults: z.array(
    z.object({
      nemesis: z.string(),
      kind: z.string(),
      targets: z.array(z.string()),
      /** When it was in force, milliseconds of the run; null: never ended. */
      fromMs: z.number(),
      toMs: z.number().nullable(),
      /** The means, as the cluster names it: nftables, strace ... */
      by: z.string().exactOptional(),
      /** Between these moments the links changed, milliseconds of the run. */
      appliedMs: z.tuple([z.number(), z.number()]).readonly().exactOptional(),
      effect: z.object({ observed: z.boolean(), evidence: z.string() }).exactOptional(),
      healed: z.object({ observed: z.boolean(), evidence: z.string() }).exactOptional(),
    }),
  ),
  leaderChanges: z.int(),
  nodes: z.array(
    z.object({
      name: z.string(),
      /** The last status it gave: role, term, counters ... */
      status: z.record(z.string(), z.unknown()).exactOptional(),
      /** Ends of its program that no nemesis asked for, in words. */
      unexpectedExits: z.array(z.string()),
    }),
  ),
  /**
   * What the nodes counted of what happened in them, summed over all nodes and their lives, as far as it was seen: what
   * the run has exercised.
   */
  exercised: z.record(z.string(), z.number()).exactOptional(),
  /** What went wrong around the run without ending it. */
  troubles: z.array(z.string()),
  interrupted: z.boolean(),
  /** What the controller's wall clock showed when the run's time was zero, milliseconds since 1970. */
  zeroWallMs: z.number().exactOptional(),
  /** The run ended before its time, as a violation was proven at this event. */
  endedEarly: z.object({ event: z.int(), message: z.string() }).exactOptional(),
  /** Wall time of the whole run and of judging it, milliseconds. */
  durationMs: z.number(),
  checkMs: z.number(),
});

export type StoredPlan = z.infer<typeof planSchema>;
export type StoredRun = z.infer<typeof runSchema>;
export type StoredResults = z.infer<typeof resultsSchema>;
export type StoredChecker = z.infer<typeof checkerSchema>;
export type StoredAnomaly = z.infer<typeof anomalySchema>;
export type StoredFault = StoredResults['faults'][number];
