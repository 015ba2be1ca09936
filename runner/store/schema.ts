import { z } from 'zod';
import type { Instance } from '../../src/control/deployment.js';
import { ownershipSchema } from '../../src/control/ownership.js';
import { RESOURCES } from '../../src/history/notes.js';
import { PLAN_FIELDS } from '../../src/options/test-options.js';
import { checkResultSchema } from '../../src/plugin/check-result.js';
import { testResultSchema } from './app-tests.js';
import { budgetSchema } from './budget.js';
import { crashPointsSchema } from './crash-points.js';
import { deployedSchema } from './deployed.js';
import { lifeSchema, livesSchema } from './lives.js';
import { portionSchema } from './portion.js';
import { reachSchema } from './reach.js';
import { contentionNoteSchema } from './contention-note.js';
import { familySchema } from './families.js';
import { playedRoundsSchema, roundSchema } from './rounds.js';
import { sourcesSchema } from './sources.js';
import { steppingPlanSchema } from './stepping.js';
import { scopedFaultSchema, tierSchema } from './tiers.js';
import { timingSchema } from './timing.js';

/**
 * Adjusts the pace of a nemesis. `quiet` and `length` scale the time between faults and their duration. `kinds`
 * restricts the kinds of fault. `aimed` is the share of faults that wait for a message before they start or end, if the
 * cluster can observe messages.
 */
const paceSchema = z.object({
  quiet: z.number().positive(),
  length: z.number().positive(),
  kinds: z.array(z.string()).exactOptional(),
  scoped: z.array(scopedFaultSchema).readonly().exactOptional(),
  aimed: z.number().min(0).max(1).exactOptional(),
});
export type StoredPace = z.infer<typeof paceSchema>;

const traitsSchema = z.object({
  needs: z.array(z.string()),
  stateLabel: z.string().exactOptional(),
  hitsClients: z.literal(true).exactOptional(),
});

const timedOpSchema = z.object({
  thread: z.int().min(0),
  atMs: z.number(),
  f: z.string(),
  key: z.union([z.string(), z.number()]).exactOptional(),
  value: z.unknown(),
  pauseMs: z.number().exactOptional(),
});
const timeSchema = z.object({ atMs: z.number() });
/** `fault` is the name of the nemesis. */
const timedStepSchema = roundSchema.shape.steps.element.extend({
  value: z.unknown(),
  from: timeSchema,
  to: timeSchema,
});

/**
 * A fixed schedule that replaces the choices of the workload and the nemeses, for replaying and shrinking. Times are in
 * milliseconds from the start of the phase. A busy client or nemesis acts as soon as it is free. Omitted parts are
 * chosen as usual.
 */
const scriptSchema = z.object({
  /** Client operations of the load phase. */
  load: z.array(timedOpSchema).exactOptional(),
  /** All faults of the load phase. It replaces `rounds` and the pace of each nemesis. */
  round: roundSchema.extend({ steps: z.array(timedStepSchema) }).exactOptional(),
  /** The healthy quorum, the faults of the other nodes, and the client operations. Null skips this phase. */
  core: z
    .object({ core: z.array(z.string()), ailments: z.record(z.string(), z.string()), ops: z.array(timedOpSchema) })
    .nullable()
    .exactOptional(),
  /** Client operations of the final phase. */
  final: z.array(timedOpSchema).exactOptional(),
});
export type StoredScript = z.infer<typeof scriptSchema>;
export type StoredTimedOp = z.infer<typeof timedOpSchema>;
export type TimedStep = z.infer<typeof timedStepSchema>;

const patternsSchema = z.array(z.object({ source: z.string(), flags: z.string() }));
const logPatternsSchema = z.object({
  found: patternsSchema,
  ignored: patternsSchema,
  /** faultline's own patterns, for a process that dies without ending its node's program. */
  deaths: patternsSchema.exactOptional(),
});
export type StoredLogPatterns = z.infer<typeof logPatternsSchema>;

/** plan.json: everything that was decided before the run started. Times in milliseconds. */
export const planSchema = z.object({
  format: z.literal(1),
  // seed, nodes, timeMs and every other field that stores an option of `test`
  ...PLAN_FIELDS,
  /** Why a local run fell back to relays, or what its packets cannot do. A local run without `links` used relays. */
  linksNote: z.string().exactOptional(),
  /** Whether the load ends as soon as each round has been played once. */
  playsOnce: z.literal(true).exactOptional(),
  /** The families among which the rounds are divided. */
  families: z.array(familySchema).exactOptional(),
  /** Every sequence that `--schedule complete` would play. Absent if the schedule has only named sequences. */
  sequences: z.array(z.string()).exactOptional(),
  /** With --part, the sequences and nemeses that the run leaves to the other parts. */
  elsewhere: z.object({ sequences: z.array(z.string()), nemeses: z.array(z.string()) }).exactOptional(),
  /** See `System.compactsAfter`. */
  compactsAfter: z.number().exactOptional(),
  /** Those of `members`, `compact` and `transfer` that the client file lacks, and that the run could have used. */
  missingExports: z.array(z.string()).exactOptional(),
  /** Why the rounds cannot steer elections, followed by what would help. */
  racesNote: z.string().exactOptional(),
  /** The same for crash points. */
  pointsNote: z.string().exactOptional(),
  deployed: deployedSchema.exactOptional(),
  /** Set if the client file starts the nodes. `spared` has the kinds of fault that the options would have to name. */
  ownNodes: z.object({ spared: z.array(z.string()) }).exactOptional(),
  /** Whose the nodes are. */
  ownership: ownershipSchema,
  /** The tiers that an adapter declares. Ask `tiersOf`, which also knows those of a deployment. */
  tiers: z.array(tierSchema).readonly().exactOptional(),
  /** The deployment did not start, so nothing was planned: the nodes, workload and times are placeholders. */
  unstarted: z.boolean().exactOptional(),
  systemOptions: z.record(z.string(), z.unknown()),
  workload: z.string(),
  nemeses: z.array(z.string()),
  /** Why each nemesis that default runs cannot use here is missing. Absent in simulations. */
  leftOut: z.record(z.string(), z.string()).exactOptional(),
  /** The capabilities that each nemesis needs, and how reports name its faults. */
  nemesisTraits: z.record(z.string(), traitsSchema),
  /** The administrative calls of the run. They are no faults, so `nemeses` does not list them. */
  admin: z
    .object({
      calls: z.array(z.string()),
      /** Set if `--nemesis` names `each` of them, or `all` together as `admin`. Each of them must then succeed. */
      named: z.enum(['each', 'all']).exactOptional(),
    })
    .exactOptional(),
  concurrency: z.int().min(1),
  /** If set, only this many of the clients work throughout the load. The others join a contention or a jam. */
  regularClients: z.int().min(1).exactOptional(),
  /** Set if followers read a log or a watch beside the workload. */
  hasFollowers: z.literal(true).exactOptional(),
  /** The number of operations that start simultaneously, to create contention. Defaults to 1. */
  together: z.int().min(1).exactOptional(),
  /** The number of keys in use at a time. By default, the workload decides. */
  keys: z.int().min(1).exactOptional(),
  /** Whether the workload replaces keys early and reads them again later. */
  rereads: z.boolean().exactOptional(),
  /** Whether the workload reads the last writes before a crash or a failover, and does not overwrite them. */
  keepsLastWrites: z.boolean().exactOptional(),
  /** Whether the workload also writes keys that it then deletes and reads again. */
  deletes: z.boolean().exactOptional(),
  /** Those of `scan` and `batch` that the workload uses. */
  rangeOperations: z.array(z.string()).readonly().exactOptional(),
  /** Whether the run ends by comparing the nodes' own copies of its keys. */
  comparesReplicas: z.boolean().exactOptional(),
  /** Says why deletes or the nodes' own copies were not tested. */
  untestedNote: z.string().exactOptional(),
  /**
   * The hosts to use as nodes and how to reach them. Contains names and paths, but no secrets. If absent, the cluster
   * creates its own nodes.
   */
  access: z
    .object({
      hosts: z.array(z.string()).min(1),
      key: z.string().exactOptional(),
      jump: z.string().exactOptional(),
      knownHosts: z.string().exactOptional(),
    })
    .exactOptional(),
  /** Whether a random quorum must make progress after the load while the rest stays broken. Defaults to false. */
  core: z.boolean().exactOptional(),
  /**
   * The rounds of sequences, which repeat if the load outlasts them. If absent, the faults are independent: the run
   * draws timed rounds for each nemesis, from the seed and `paces`.
   */
  rounds: z.array(roundSchema).exactOptional(),
  /**
   * If set, the length of the load depends on the measured elections: it is between this and `timeMs`, unless the
   * rounds that the run owes take longer.
   */
  leastTimeMs: z.number().exactOptional(),
  /** Set if --budget bounds the command. The load then ends in time for that, whatever it still owes. */
  budget: budgetSchema.exactOptional(),
  /** Set if --liveness-bound gave `livenessBoundMs`, so that nodes which lag get no more time than that. */
  isBoundFixed: z.literal(true).exactOptional(),
  /** Set if --rate gave a limit for real nodes, so that a load which misses it gets a warning. */
  isRateFixed: z.literal(true).exactOptional(),
  /** Set if the workload's own rate was lowered: the number of operations that the machine's memory could judge. */
  maxOperations: z.int().exactOptional(),
  /** Set if `callTimeoutMs` is only the workload's default, which grows if the trial finds the system slow. */
  adaptsTimeout: z.literal(true).exactOptional(),
  /** Set if the history is checked during the load, which a finding then ends. `failFast` has that effect too. */
  checksDuringLoad: z.literal(true).exactOptional(),
  /** Set for real nodes without --time: the load may outlast `timeMs` while faults are owed or it has tried little. */
  mayRunLonger: z.literal(true).exactOptional(),
  /** The kind of violation that a suite expects. No other kind ends the load. */
  finding: z.string().exactOptional(),
  /** Set if the calls of an application are stepped at its databases, before the time of the load begins. */
  stepping: steppingPlanSchema.exactOptional(),
  /** How long the load runs before its first fault. */
  calmMs: z.number().exactOptional(),
  /** A heavier load at the start, which lasts for `ms`. */
  burst: z
    .object({
      /** By default, it is as high as the system allows. */
      rate: z.number().positive().exactOptional(),
      ms: z.number(),
      /** Set if the first fault waits for the burst, and spare clients join it. */
      contention: z
        .object({
          clients: z.int().min(1),
          /** It ends early after this many successes. */
          operations: z.int().min(1),
          /** The time for the load of changing shapes, which follows it. */
          shapingMs: z.number().exactOptional(),
        })
        .exactOptional(),
    })
    .exactOptional(),
  /** What is known about failovers. If absent, as in a run without faults, the verdict requires none. */
  timing: timingSchema.exactOptional(),
  /** Whether the user named the nemeses, so that the verdict requires an effect of each. */
  namesNemeses: z.boolean().exactOptional(),
  /** A fixed schedule. If absent, the workload and the nemeses choose. */
  script: scriptSchema.exactOptional(),
  /** The folder of the run that this one replays or was shrunk from. */
  origin: z.string().exactOptional(),
  /** The parameters of the simulated world, in the cluster's own format. */
  world: z.unknown().exactOptional(),
  /** Adjustments to the pace of each nemesis. */
  paces: z.record(z.string(), paceSchema).exactOptional(),
  /** The system's consistency guarantee with these settings, if it is weaker than linearizability. */
  promise: z.string().exactOptional(),
  /** What the system advises after a finding of each kind, after any other (`invalid`), and after a `valid` run. */
  advice: z.record(z.string(), z.string()).exactOptional(),
  /** The SQL with which the transactions begin, if the system says so. */
  sqlBegin: z.string().exactOptional(),
  /** How long the system's locks and leases last, if it says so. */
  leaseMs: z.number().exactOptional(),
  /** Set if the file layer is mounted to see whether nodes read damaged bytes. */
  watchesReads: z.literal(true).exactOptional(),
  /** The system's word on whether acknowledged writes survive a power failure: true, or the reason and its cure. */
  survivesPower: z.union([z.literal(true), z.string()]).exactOptional(),
  /** The regular expressions for log lines that show a bug, and for exceptions. If absent, no log is searched. */
  logPatterns: logPatternsSchema.exactOptional(),
  /** Set if the history notes unexpected exits, and a crash is a finding. */
  checksCrashes: z.literal(true).exactOptional(),
  /** Set if each term must have one leader. The fields say through which faults a node must remember its votes. */
  oneLeaderPerTerm: z
    .object({ durable: z.boolean(), survivesPower: z.boolean(), detectsDataLoss: z.boolean() })
    .exactOptional(),
  /** Whether the system must recover once all faults are healed. Defaults to true. */
  progress: z.boolean().exactOptional(),
  /** Set if other runs could be in progress beside this one: the most runs at once. */
  parallel: z.int().exactOptional(),
  /** Set if the run may have several lives. */
  life: lifeSchema.exactOptional(),
  /** The command that repeats the run. */
  command: z.string(),
});

/** run.json: the process that executed the run. */
export const runSchema = z.object({
  format: z.literal(1),
  id: z.string(),
  /** faultline's version. */
  version: z.string(),
  /** Wall clock, ISO 8601. */
  started: z.string(),
  /** The process of the command, outside the run's namespaces. */
  controllerPid: z.int(),
  ...planSchema.pick({ links: true, linksNote: true }).shape,
  argv: z.array(z.string()),
  /** The revision under test, such as a commit or release. Differing verdicts at one revision mark a flaky entry. */
  revision: z.string().exactOptional(),
  /** The settings of a known database from which its promise follows. */
  conditions: z.string().exactOptional(),
  sources: sourcesSchema.exactOptional(),
  /** The folder outside the results to which the nodes wrote their data and logs. It may have been removed. */
  privateDir: z.string().exactOptional(),
  /** An id shared by all runs of one command. */
  batch: z.string().exactOptional(),
  /** The entry of the suite file that the run belongs to. */
  entry: z.string().exactOptional(),
  /** The verdict that the entry expects, if it tests a known bug. */
  expected: z.enum(['invalid', 'stuck']).exactOptional(),
});

const checkerSchema = z.object({
  name: z.string(),
  judges: z.enum(['safety', 'liveness', 'coverage']),
  ...checkResultSchema.shape,
  /** `crash` means that the checker itself failed and gave no verdict. */
  valid: z.union([z.boolean(), z.literal('unknown'), z.literal('crash')]),
});

/** results.json: the verdict and its evidence. */
export const resultsSchema = z.object({
  format: z.literal(1),
  runId: z.string(),
  verdict: z.enum(['valid', 'invalid', 'unknown']),
  /** Why the run is not valid: it broke a guarantee, was safe but stuck, or tested too little. */
  kind: z.enum(['safety', 'liveness', 'coverage']).exactOptional(),
  /** Set if --known names all findings of an invalid run: the verdict on the rest of it. */
  besidesKnown: z.enum(['valid', 'unknown']).exactOptional(),
  /** The result in one sentence. */
  headline: z.string(),
  /** The likely cause, and what to do about it. */
  cause: z.string().exactOptional(),
  advice: z.string().exactOptional(),
  /** The calls around the headline's finding that failed or have an unknown outcome. */
  calls: z.string().exactOptional(),
  /** If a run that broke safety was also stuck: its last success, and the fault before the standstill. */
  stuck: z.string().exactOptional(),
  /** With --app, the result of each test. */
  tests: z.array(testResultSchema).readonly().exactOptional(),
  /** Set if the run had several lives, and this one gives its verdict. The other fields describe only this life. */
  lives: livesSchema.exactOptional(),
  checkers: z.array(checkerSchema),
  /** Client operations by function and outcome, with the latencies of ok operations in milliseconds. */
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
  /** The successful operations that may change data, if they were counted. */
  acknowledgedWrites: z.int().exactOptional(),
  /** Key figures for comparing runs. A figure is null if there was nothing to measure. */
  figures: z
    .object({
      /** The rate and latency of successful operations in the load phase. */
      okPerSecond: z.number().nullable(),
      p50Ms: z.number().nullable(),
      p99Ms: z.number().nullable(),
      /** The share of operations that succeeded with and without active faults. */
      okDuringFaults: z.number().nullable(),
      okOtherwise: z.number().nullable(),
      /** The time from healing until all clients and nodes succeeded again. */
      recoveryMs: z.number().nullable(),
    })
    .exactOptional(),
  /** How many rounds began with a burst of load, and the rates of successful operations that their faults met. */
  bursts: z.object({ count: z.int(), medianOkPerSecond: z.number(), mostOkPerSecond: z.number() }).exactOptional(),
  /** What the contention at the start of the load reached. */
  contention: contentionNoteSchema.exactOptional(),
  /** The time after healing within which the system had to recover. */
  livenessBoundMs: z.number(),
  /** Number of events in the history. */
  events: z.int(),
  faults: z.array(
    z.object({
      nemesis: z.string(),
      kind: z.string(),
      targets: z.array(z.string()),
      /** When the fault was active, in milliseconds since the run started. `toMs` is null if it never ended. */
      fromMs: z.number(),
      toMs: z.number().nullable(),
      /** The mechanism that the cluster used, such as nftables or strace. */
      by: z.string().exactOptional(),
      /** The interval in which the links changed, in milliseconds since the run started. */
      appliedMs: z.tuple([z.number(), z.number()]).readonly().exactOptional(),
      effect: z.object({ observed: z.boolean(), evidence: z.string() }).exactOptional(),
      healed: z.object({ observed: z.boolean(), evidence: z.string() }).exactOptional(),
      /** Why the fault could not have exposed a bug, although it took effect. */
      uncounted: z.string().exactOptional(),
      /** What happened in a steered election. */
      story: z.string().exactOptional(),
    }),
  ),
  leaderChanges: z.int(),
  /** How failover was tested, such as "9 failovers". */
  failoverEvidence: z.string().exactOptional(),
  /** What each tier, each pair of tiers that talk, and each group got. Absent if the system has none. */
  reach: reachSchema.exactOptional(),
  /** What the run did and did not reach, such as "filer got no pause". */
  reachEvidence: z.array(z.string()).exactOptional(),
  rounds: playedRoundsSchema.exactOptional(),
  portion: portionSchema.exactOptional(),
  crashPoints: crashPointsSchema.exactOptional(),
  /** The same for the points at which an operation can fail. `crashes` counts the errors. */
  errorPoints: crashPointsSchema.exactOptional(),
  /** Says why deletes or the nodes' own copies were not tested. */
  untestedNote: z.string().exactOptional(),
  /** The services of a compose project that use the nodes, but were not started. */
  unstartedUsers: z.array(z.string()).readonly().exactOptional(),
  nodes: z.array(
    z.object({
      name: z.string(),
      /** The service or address that the node stands for, with --compose, --attach and --at. */
      label: z.string().exactOptional(),
      /** The image and command line of its container, with --compose and --attach. Passwords are hidden. */
      image: z.string().exactOptional(),
      command: z.string().exactOptional(),
      /** The node's last reported status, such as its role, term and counters. */
      status: z.record(z.string(), z.unknown()).exactOptional(),
      /** Descriptions of the process exits that no nemesis caused. */
      unexpectedExits: z.array(z.string()),
    }),
  ),
  /** The tiers of the system, if it has several. */
  tiers: z.array(tierSchema).readonly().exactOptional(),
  /** The names of nodes that also occur in the clients' data. Reports do not replace them with labels. */
  namesInData: z.array(z.string()).readonly().exactOptional(),
  /** The observed values of the nodes' counters, summed over all nodes and incarnations. */
  exercised: z.record(z.string(), z.number()).exactOptional(),
  /** Problems that did not end the run. */
  troubles: z.array(z.string()),
  interrupted: z.boolean(),
  /** Set if the checkers saw secrets that are hidden in the stored history or logs. */
  sawSecrets: z.literal(true).exactOptional(),
  /** The controller's wall-clock time at the run's time zero, in milliseconds since 1970. */
  zeroWallMs: z.number().exactOptional(),
  /** Set if the machine was overloaded during the recovery, and still was after the nodes had been removed. */
  wasBusyWithoutNodes: z.literal(true).exactOptional(),
  /** The length of the load in milliseconds, if a check during the run found a violation and ended it. */
  shortenedToMs: z.number().exactOptional(),
  /** When that load began, in milliseconds since the run's time zero. */
  shortenedLoadBeganMs: z.number().exactOptional(),
  /** What ran short, if the load was ended so that its history could still be judged. */
  shortage: z.enum(RESOURCES).exactOptional(),
  /** The wall-clock duration of the whole run and of its check, in milliseconds. */
  durationMs: z.number(),
  checkMs: z.number(),
});

export type StoredPlan = z.infer<typeof planSchema>;
/**
 * A plan as planning, recording and judging see it: without the fields that say where its target comes from. It is the
 * same object as the stored plan, so functions of the store such as `tiersOf` still answer for every target.
 */
export type Plan = Omit<StoredPlan, 'app' | 'tests' | 'client' | 'deployed' | 'ownNodes'>;
export type StoredRun = z.infer<typeof runSchema>;
export type StoredResults = z.infer<typeof resultsSchema>;
export type StoredChecker = z.infer<typeof checkerSchema>;
export type StoredAnomaly = StoredChecker['anomalies'][number];
export type StoredFault = StoredResults['faults'][number];

/** What n1, n2 and so on stand for. Undefined if they have no other names. */
export function instancesOf({ deployed }: StoredPlan): readonly Instance[] | undefined {
  return deployed?.instances;
}
