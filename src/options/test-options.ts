import { z } from 'zod';
import {
  choice,
  count,
  NAMES,
  NUMBER,
  OPTION_GROUPS,
  planField,
  SWITCH,
  TEXT,
  timeSpan,
  type TestOptionRow,
} from './test-option-row.js';
import { HOST_OPTIONS } from './host-options.js';
import { flag, list, text, type OptionValues } from './option-spec.js';
import { DEPLOYMENT_OPTIONS, YIELDS_TO_DEPLOYMENT } from './deployment-options.js';
import {
  concurrency,
  findingNames,
  folderName,
  keyValues,
  keyValueText,
  part,
  shard,
  type Concurrency,
  type Shard,
} from './test-option-values.js';
import { MAX_TIMEOUT_FACTOR } from '../time/timeout-factor.js';

export type { Shard } from './test-option-values.js';

/** The most runs of a search. Other commands have at most a hundredth of that. */
export const MAX_SEARCH_RUNS = 10_000_000;

/**
 * The options of `faultline test`. A row yields the flag and its help, the FAULTLINE_ variable, the key in
 * faultline.json and in suites, the field of plan.json, and the words in the "run again" commands.
 */
export const TEST_OPTIONS = {
  system: {
    flag: '--system <name>',
    group: 'What to test',
    help: 'the system under test',
    defaultText: "the plug-ins' only system; without one, paxos",
    ...TEXT,
    ...YIELDS_TO_DEPLOYMENT,
    plan: planField('system', z.string()),
  },
  plugin: {
    flag: '--plugin <path|package>',
    group: 'What to test',
    help: 'load your own systems, workloads, nemeses, checkers or clusters; repeatable',
    parse: list,
    repeatable: true,
    plan: planField('plugins', z.array(z.string()).exactOptional()),
  },
  cluster: {
    flag: '--cluster <name>',
    group: 'Nodes',
    help: 'where the nodes run: local, docker, ssh or sim',
    defaultText: 'local',
    ...TEXT,
    ...YIELDS_TO_DEPLOYMENT,
    plan: planField('cluster', z.string()),
  },
  ...DEPLOYMENT_OPTIONS,
  links: {
    flag: '--links <kind>',
    group: 'Nodes',
    help: 'how local nodes are connected: packets (each has its own address), relays (all share 127.0.0.1) or auto',
    defaultText: 'auto: packets if the system and this machine allow it',
    ...choice('auto', 'packets', 'relays'),
    plan: planField('links', z.enum(['packets', 'relays']).exactOptional()),
  },
  tcpBackoff: {
    flag: '--tcp-backoff <limit>',
    group: 'Nodes',
    help: 'with --links packets, the maximum TCP retransmission delay: short (1 s, on Linux 6.15 or later) or kernel',
    defaultText: 'short',
    ...choice('short', 'kernel'),
    plan: planField('tcpBackoff', z.enum(['short', 'kernel']).exactOptional(), 'short'),
  },
  nodes: {
    flag: '--nodes <n>',
    group: 'Nodes',
    help: 'number of nodes',
    defaultText: '5',
    ...count(1, 99),
    ...YIELDS_TO_DEPLOYMENT,
    plan: planField('nodes', z.int().min(1)),
  },
  workload: {
    flag: '--workload <names>',
    group: 'Load',
    help: 'workloads to run, separated by commas, or all; with --runs, they take turns',
    defaultText:
      "the system's first workload, or list-append if a client file names the level of its txn and the data is " +
      'disposable; several runs on real nodes also use the other workloads',
    ...NAMES,
    suiteHelp: 'workloads to run; they take turns across the seeds of an entry',
  },
  promise: {
    flag: '--promise <name>',
    group: 'Load',
    help: 'the guarantee to check in the workloads that support it, such as snapshot-isolation or eventual',
    defaultText: 'what the system promises with its options',
    ...TEXT,
  },
  statements: {
    flag: '--statements <names>',
    group: 'Load',
    help: 'the statements of the predicates workload: select, select-for-update, update-where or delete-where',
    defaultText: 'select',
    ...NAMES,
    plan: planField('statements', z.array(z.string()).exactOptional()),
  },
  nemesis: {
    flag: '--nemesis <names>',
    group: 'Faults',
    help:
      'faults to inject, separated by commas, or all or none; select a single kind as in partition/leader, ' +
      'aim at a tier or service as in pause/one:gateway, or cut off named nodes as in partition/split:n1+n2',
    defaultText: 'all',
    ...NAMES,
  },
  schedule: {
    flag: '--schedule <names>',
    group: 'Faults',
    help: 'the order of the faults (see faultline schedules); to mix sequences, separate their names by commas',
    defaultText: '"mixed", which several runs divide; a run that cannot play sequences uses "independent"',
    ...NAMES,
    plan: planField('schedule', z.array(z.string()).exactOptional()),
  },
  part: {
    flag: '--part <i/n>',
    group: 'Faults',
    help: 'divide the rounds that the schedule owes into n parts, and play only part i',
    defaultText: 'all of them in a single run; several runs get a part each',
    parse: part,
    format: (value: Shard) => `${value.part}/${value.of}`,
    suiteType: z.string({ error: 'a part like 2/3' }),
    plan: planField('part', z.object({ part: z.int().min(1), of: z.int().min(1) }).exactOptional()),
  },
  time: {
    flag: '--time <duration>',
    group: 'Load',
    help: 'how long the clients run while faults are injected',
    defaultText:
      'until the planned faults are over, or until a violation; faultline plan estimates how long that takes',
    ...timeSpan(1000),
    plan: planField('timeMs', z.number()),
  },
  faultLength: {
    flag: '--fault-length <duration>',
    group: 'Faults',
    help:
      'minimum length of each independent fault; if --schedule selects sequences, the failover time to assume ' +
      'instead of measuring it',
    defaultText: '1 to 3 s, or longer if the system sets detectionMs',
    ...timeSpan(100),
    plan: planField('faultLengthMs', z.number().exactOptional()),
  },
  concurrency: {
    flag: '--concurrency <n>',
    group: 'Load',
    help: 'number of clients; 2n means two per node',
    defaultText: '2n, or more if the run has transactions or sequences of faults',
    parse: concurrency,
    format: ({ count, perNode }: Concurrency) => `${count}${perNode ? 'n' : ''}`,
    suiteType: z.union([z.int(), z.string()], { error: 'a number of clients, like 10 or 2n' }),
  },
  rate: {
    flag: '--rate <n>',
    group: 'Load',
    help: 'total operations per second over all clients; 0 means no limit',
    defaultText: '100, or more if the run has transactions or sequences of faults',
    ...NUMBER,
    plan: planField('rate', z.number(), 100),
  },
  seed: {
    flag: '--seed <n>',
    group: 'Faults',
    help: 'seed for all random choices in the plan; each further run adds 1',
    defaultText: 'random',
    ...count(0, 2 ** 32 - 1),
    suiteHelp: 'seed for all random choices in the run',
    plan: planField('seed', z.int().min(0)),
  },
  runs: {
    flag: '--runs <n>',
    group: 'Several runs and CI',
    help: 'number of runs, which divide the rounds of faults on real nodes; the worst verdict determines the exit code',
    defaultText: '1',
    ...count(1, MAX_SEARCH_RUNS),
    suiteHelp: 'number of runs; in simulation, they form one search that uses all cores',
    repeatIn: 'batch',
  },
  parallel: {
    flag: '--parallel <n>',
    group: 'Several runs and CI',
    help: 'number of runs at once, each with its own nodes; a single run is divided into that many parts',
    defaultText: '1',
    ...count(1, 32),
    suiteHelp: 'most runs in progress while one of this entry is; 1 lets its runs have the machine to themselves',
    repeatIn: 'batch',
  },
  turn: {
    flag: '--turn <n>',
    group: 'Several runs and CI',
    help: 'which schedules and parts the runs of a suite or of --runs get; turn 2 continues where turn 1 ended',
    defaultText: 'the turn after the last one in the results folder, or 1 with --seed',
    parse: count(1, 1_000_000).parse,
    repeatIn: 'batch',
  },
  bug: {
    flag: '--bug <name>',
    group: 'What to test',
    help: 'switch on a bug in a bundled system (see faultline bugs); repeatable',
    ...NAMES,
    repeatable: true,
    suiteHelp: 'bugs of the bundled system to switch on',
    plan: planField('bugs', z.array(z.string()), []),
  },
  option: {
    flag: '-o, --option <key=value>',
    group: 'What to test',
    help: 'set an option of the system, such as q1=4; repeatable',
    parse: keyValues,
    repeatable: true,
    format: (values: object) => Object.entries(values).map(keyValueText),
    suiteType: z.record(
      z.string(),
      z.union([z.string(), z.number(), z.boolean()], 'a string, a number, true or false'),
      {
        error: 'a map of settings, like { q1: 4 }',
      },
    ),
    suiteHelp: 'options of the system, e.g. { q1: 4 }',
  },
  callTimeout: {
    flag: '--call-timeout <duration>',
    group: 'Load',
    help: 'timeout for each client operation',
    defaultText: '2s, or with --app at least 6s for each request',
    ...timeSpan(10),
    plan: planField('callTimeoutMs', z.number(), 2000),
  },
  adminTimeout: {
    flag: '--admin-timeout <duration>',
    group: 'Load',
    help: 'timeout for each administrative call',
    defaultText: '30s',
    ...timeSpan(10),
    plan: planField('adminTimeoutMs', z.number().exactOptional()),
  },
  livenessBound: {
    flag: '--liveness-bound <duration>',
    group: 'Load',
    help: 'time after healing within which every client must succeed again',
    defaultText: "the system's own limit, or at least 2m",
    ...timeSpan(500),
    plan: planField('livenessBoundMs', z.number()),
  },
  timeoutFactor: {
    flag: '--timeout-factor <n>',
    group: 'Nodes',
    help: 'multiply every timeout by n, for a host that is slow or far away',
    defaultText: '1',
    ...count(1, MAX_TIMEOUT_FACTOR),
    plan: planField('timeoutFactor', z.int().min(1).max(MAX_TIMEOUT_FACTOR).exactOptional()),
  },
  damage: {
    flag: '--damage <extent>',
    group: 'Faults',
    help: 'how many nodes may have their files damaged by the disk nemesis: minority or majority',
    defaultText: 'minority',
    ...choice('minority', 'majority'),
    plan: planField('damage', z.enum(['minority', 'majority']).exactOptional(), 'minority'),
  },
  crashPoints: {
    flag: '--crash-points <mode>',
    group: 'Faults',
    help: 'whether a default run crashes nodes at their file operations and fails those, which needs FUSE: auto or off',
    defaultText: 'auto',
    ...choice('auto', 'off'),
    plan: planField('crashPoints', z.enum(['auto', 'off']).exactOptional()),
  },
  image: {
    flag: '--image <name>',
    group: 'Nodes',
    help: 'container image for the nodes',
    defaultText: "the system's own, or faultline's",
    ...TEXT,
    ...YIELDS_TO_DEPLOYMENT,
    plan: planField('image', z.string().exactOptional()),
  },
  pull: {
    flag: '--pull <when>',
    group: 'Nodes',
    help: 'when to pull an image: missing (only if it is absent) or never (no registry is contacted)',
    defaultText: 'missing',
    ...choice('missing', 'never'),
    plan: planField('pull', z.enum(['missing', 'never']).exactOptional()),
  },
  hosts: { ...NAMES, ...HOST_OPTIONS.hosts, ...YIELDS_TO_DEPLOYMENT, group: 'SSH' },
  sshKey: { ...TEXT, ...HOST_OPTIONS.sshKey, group: 'SSH' },
  sshJump: { ...TEXT, ...HOST_OPTIONS.sshJump, group: 'SSH' },
  sshKnownHosts: { ...TEXT, ...HOST_OPTIONS.sshKnownHosts, group: 'SSH' },
  basePort: {
    flag: '--base-port <n>',
    group: 'Nodes',
    help: 'first port to assign to the nodes',
    defaultText: 'any free ports',
    ...count(1024, 65_000),
    ...YIELDS_TO_DEPLOYMENT,
    plan: planField('basePort', z.int().exactOptional()),
  },
  results: {
    flag: '--results <dir>',
    group: 'Output',
    help: 'folder of stored runs',
    defaultText: 'results',
    parse: text,
    repeatIn: 'batch',
  },
  name: {
    flag: '--name <name>',
    group: 'Output',
    help: 'subfolder of the results folder to store the run in',
    defaultText: "the suite's name, or system-workload",
    parse: folderName,
    plan: planField('suite', z.string()),
    repeatIn: 'batch',
  },
  suite: {
    flag: '--suite <file>',
    group: 'Several runs and CI',
    help: 'run the suite in this file (YAML, JSON or a module); command-line options apply to all its runs',
    parse: text,
    repeatIn: 'batch',
  },
  shard: {
    flag: '--shard <i/n>',
    group: 'Several runs and CI',
    help:
      'split the runs, or the rounds of a single run, into n shards and run only shard i; ' +
      'auto or auto/n reads the shard from the CI environment',
    parse: shard,
    repeatIn: 'batch',
  },
  queue: {
    flag: '--queue <url>',
    group: 'Simulation',
    help: "share a suite's searches with the workers of this Redis, Valkey or PostgreSQL server",
    parse: text,
    repeatIn: 'none',
  },
  workerTimeout: {
    flag: '--worker-timeout <duration>',
    group: 'Simulation',
    help: 'how long a worker may be silent before its work is reassigned; the server may be down 4 times as long',
    defaultText: '30s',
    parse: timeSpan(1000).parse,
    repeatIn: 'none',
  },
  keepData: {
    flag: '--keep-data',
    group: 'Nodes',
    help: "keep the nodes' data folders even if the run is valid",
    ...SWITCH,
    plan: planField('keepData', z.boolean(), false),
    repeatIn: 'batch',
  },
  keepRunning: {
    flag: '--keep-running',
    group: 'Nodes',
    help:
      'keep the nodes up after the verdict, until Ctrl-C; with several runs, this applies to the first run that ' +
      'fails, or else to the last run',
    ...SWITCH,
    plan: planField('keepRunning', z.boolean().exactOptional(), false),
  },
  about: {
    flag: '--about <theme>',
    group: 'Simulation',
    help: 'focus all runs on one theme: leaders, disks, time, members or duels; simulation only',
    defaultText: 'varies by run',
    ...choice('leaders', 'disks', 'time', 'members', 'duels'),
  },
  jobs: {
    flag: '--jobs <n>',
    group: 'Simulation',
    help: 'number of threads for simulated runs',
    defaultText: 'one per CPU',
    ...count(1, 256),
    repeatIn: 'batch',
  },
  keepGoing: {
    flag: '--keep-going',
    group: 'Simulation',
    help: 'continue after a run that is not valid (simulation only, with --runs)',
    ...SWITCH,
    suiteHelp: 'continue a search after a run that is not valid',
    repeatIn: 'batch',
  },
  shrinkLimit: {
    flag: '--shrink-limit <duration>',
    group: 'Simulation',
    help: 'time for shrinking the failures of a search; 0 turns it off',
    defaultText: '1m in a suite or shard, or with --keep-going; otherwise 0',
    ...timeSpan(0),
    repeatIn: 'batch',
  },
  budget: {
    flag: '--budget <duration>',
    group: 'Several runs and CI',
    help:
      'end a single run in time for the whole command to take about this long; ' +
      'with several runs, start no further one after this long',
    ...timeSpan(1000),
    suiteHelp: 'start no further run of a search after this long',
    repeatIn: 'batch',
  },
  revision: {
    flag: '--revision <text>',
    group: 'Several runs and CI',
    help: 'revision under test; reports name the revisions between which a finding came',
    defaultText: 'the commit reported by the CI service',
    parse: text,
    repeatIn: 'none',
  },
  failFast: {
    flag: '--fail-fast',
    group: 'Several runs and CI',
    help: 'end a run at its first new finding of any kind; with --runs, stop after the first run that is not valid',
    ...SWITCH,
    suiteHelp: 'end a run at its first new finding of any kind',
    plan: planField('failFast', z.boolean().exactOptional(), false),
  },
  lives: {
    flag: '--lives <n>',
    group: 'Several runs and CI',
    help: 'start at most this many fresh clusters in a run, to find further bugs and those of young clusters',
    defaultText: '12, and 1 with --fail-fast or on nodes that have your data',
    ...count(1, 100),
    repeatIn: 'none',
  },
  known: {
    flag: '--known <finding>',
    group: 'Several runs and CI',
    help: 'let runs go on past this finding, and do not fail for it; give its name or part of its log line; repeatable',
    ...NAMES,
    parse: findingNames,
    repeatable: true,
    separator: '\n',
    suiteHelp: 'findings that neither end a run nor fail it, each given by its name or a part of its log line',
    plan: planField('known', z.array(z.string()).exactOptional()),
  },
  verbose: {
    flag: '--verbose',
    group: 'Output',
    help: "print more details, such as each checker's result and the tables of operations and faults",
    ...SWITCH,
    repeatIn: 'batch',
  },
  dryRun: {
    flag: '--dry-run',
    group: 'Output',
    help: 'show the planned faults and operations without running them',
    parse: flag,
    repeatIn: 'none',
  },
  junit: {
    flag: '--junit <file>',
    group: 'Several runs and CI',
    help: 'also write the verdicts to this file as JUnit XML',
    parse: text,
    repeatIn: 'none',
  },
  artifact: {
    flag: '--artifact <name>',
    group: 'Several runs and CI',
    help: 'name of the CI artifact that will hold the results, so that summaries can point to the reports',
    parse: text,
    repeatIn: 'none',
  },
  json: {
    flag: '--json',
    group: 'Output',
    help: 'print one JSON document per run, and a final one for a suite; messages go to standard error',
    parse: flag,
    repeatIn: 'none',
  },
} as const satisfies Record<string, TestOptionRow>;

export type TestOptions = OptionValues<typeof TEST_OPTIONS>;

/** The rows with their keys, in the order of the table. */
export const TEST_OPTION_ROWS = Object.entries(TEST_OPTIONS) as readonly [keyof TestOptions, TestOptionRow][];

/** The rows as the help shows them. */
export const TEST_OPTION_GROUPS = OPTION_GROUPS.map((title) => ({
  title,
  rows: TEST_OPTION_ROWS.map(([, row]) => row).filter((row) => row.group === title),
}));

type PlanField = Extract<(typeof TEST_OPTIONS)[keyof TestOptions], { plan: object }>['plan'];

/** The schemas of the fields of plan.json that store an option, by field. */
export const PLAN_FIELDS = Object.fromEntries(
  TEST_OPTION_ROWS.flatMap(([, { plan }]) => (plan === undefined ? [] : [[plan.name, plan.schema]])),
) as { [Field in PlanField as Field['name']]: Field['schema'] };
