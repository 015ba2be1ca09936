import type { ClientParts } from '../../../src/plugin/define-client.js';
import type { SystemDraft } from '../../../src/plugin/define-system.js';

/** The fields of `defineSystem` that few adapters need. Their doc comments describe them. */
export const RARE_FIELDS = [
  'advice',
  'appointsLeaders',
  'bugs',
  'bugsMayCrash',
  'compact',
  'compactKeepsLog',
  'compactsAfter',
  'controls',
  'countsOnRestarts',
  'detectsDataLoss',
  'hasUnlinkedNodes',
  'mayHaveLeases',
  'minKeys',
  'settled',
  'shardOf',
  'sqlBegin',
  'workloadsIfNamed',
] as const;

/** The other fields, the most common first. The type keeps the list complete. */
export const SYSTEM_FIELDS: Readonly<Record<Exclude<keyof SystemDraft, (typeof RARE_FIELDS)[number]>, string>> = {
  name: 'Required. The name for `--system`: lowercase letters, digits and dashes.',
  workloads: 'Required. The names of the workloads that the client supports.',
  install: '`(node, run)` prepares a node before its first start, for example with `node.upload` or `node.exec`.',
  start: "Required. `(node, run)` returns the command line of a node's program, which must stay in the foreground.",
  ready:
    '`(node, run, signal)` checks that a node answers, and throws if it does not. faultline retries it until it ' +
    'succeeds. By default, a node is ready when its first port accepts connections.',
  client: 'Required. An object with the fields below.',
  options:
    "The system's options with their defaults, such as `{ fsync: true }`, or a zod schema. An array lists " +
    'the allowed values, of which the first is the default. Set an option with ' +
    '`-o fsync=false`, and read it from `run.systemOptions`.',
  nodes: 'The number of nodes. Defaults to 5, and to 3 for `faultline doctor`.',
  tier:
    "`(node, nodes, options)` returns the name of a node's tier, if the nodes have different jobs. For a tier " +
    'without clients or data, return `{ name, hasClients: false }` or `{ name, keepsData: false }`.',
  ports:
    "The ports that a node listens on. If you list names, as in the default `['client']`, faultline chooses the " +
    "port numbers. Fixed numbers, as in `{ client: 5432 }`, imply `needs: ['addresses']`.",
  peerPorts:
    "The ports that nodes use among themselves, which network faults affect. Use `['client']` if one port serves " +
    'both clients and peers. Defaults to `peer` if `ports` has it.',
  links: "`'packets'` gives each local node its own address where the machine allows it. Defaults to `'relays'`.",
  needs:
    "Set it to `['addresses']` if the nodes tell each other their addresses. Each node then needs its own " +
    'address, so the system cannot run with `--links relays`.',
  privateFolders:
    "Folders that local nodes must not share, such as `['/tmp']`. Each node gets an empty one. " +
    "Implies `needs: ['addresses']`.",
  durable:
    'Set it to `false` if the system loses its data when its program exits. Faults that stop programs are then ' +
    'skipped. If a write changes no file, it must be `false` or `true`.',
  survivesOneLoss:
    'Set it to `true` beside `durable: false` if the system survives [the loss of one node at a time](../guide/your-' +
    'own-system.md#a-store-in-memory). `settled(run, signal)` must then reject until it could bear the next.',
  stopSignal: 'The signal that stops the program gracefully. Defaults to `SIGTERM`.',
  promise:
    '`(options, workload, nodes)` returns a [promise](workloads.md#promises) that is weaker than linearizability, ' +
    "such as `'monotonic-reads'` for replicas that lag behind.",
  recoveryMs: 'The time after the last fault within which every client must succeed again.',
  startMs: 'The time within which a node must answer after it starts or restarts.',
  detectionMs: 'The longest time that the system needs to notice a lost member. Faults last longer than this.',
  restartDelayMs:
    'How long a node must stay down unless it has shut down cleanly, as until its old session has expired.',
  leaseMs: 'How long a lock lasts if it is not released. The `lock` workload then lets grants expire.',
  leaseFor: '`(options)` returns `leaseMs`, if the options decide it.',
  electionTimeoutMs:
    '`(options)` returns the longest election timeout. A partition that lasts this long [counts toward a VALID ' +
    'verdict](../guide/reading-a-result.md). On real nodes, the `independent` schedule extends ' +
    'partitions to this length, unless it exceeds a third of the load phase. Other faults are not extended.',
  failover:
    'Set it to `false` if no other node can replace the primary. If it is `true`, a run whose faults should have ' +
    'caused a failover is VALID only if one happened.',
  oneLeaderPerTerm:
    'Set it to `true` if no term has two leaders, as in Raft and Paxos. A run is INVALID if `status` [shows ' +
    'otherwise](../guide/leaders.md). The field may also be a function of the options.',
  logPatterns:
    'Regular expressions and strings for [lines of a log](../guide/reading-a-result.md) that show a bug, such as ' +
    '`[/^panic: /]`. A match makes the run INVALID.',
  ignoredLogPatterns:
    'Patterns for log lines that are no finding, although they match `logPatterns` or come before an exit. They ' +
    'may also name the way in which a node exits, such as `SIGABRT` or `exit code 75`.',
  onlyIfNamed: 'The nemeses that run only if `--nemesis` names them, each with the reason: `{ kill: why }`.',
  readsClock:
    "How the program reads the clock: `'vdso'` if it is written in Go or statically linked, and otherwise " +
    "`'libc'`. This determines whether it supports [clock faults on arm64](../guide/faults.md).",
  readsClockFile:
    'Set it to `true` if the program reads the offset of its clock from a file, so that local nodes get [clock ' +
    'faults without libfaketime](../guide/faults.md).',
  trustClient:
    'Set it to `true` if the client reports all its errors. A violation then counts even if [faultline cannot ' +
    'check that](../guide/your-own-system.md#the-trial-before-the-load).',
  unbearable:
    'The nemeses and kinds of fault that the system is not designed to survive, each with a reason: ' +
    "`{ partition: why, 'disk/lost-directory': why }`. They are skipped.",
  packages: "Debian packages to add to faultline's Docker image. On other clusters, install them yourself.",
  image: "A Docker image to use instead of faultline's.",
  description: 'A one-line description of the system. Defaults to the name.',
  quorum:
    '`(options, nodes)` returns how many nodes suffice to serve every operation, which a simulation then tests. ' +
    'With `oneLeaderPerTerm` or groups, it defaults to a majority.',
  status:
    '`(node, run, signal)` returns [what a node reports about itself](#status). faultline uses the result to check ' +
    '`oneLeaderPerTerm` and to aim faults at the leader. To find the leader, it needs only one node that knows it.',
  primaries:
    '`(run, signal)` returns the names of the current leaders, the newest first. Defaults to what `status` reports. ' +
    'If both are defined, faults use `primaries`, and leader changes are counted from `status` if it names a leader.',
  statusMs: 'The timeout of `status` and `primaries`.',
  capabilities: 'The faults that the adapter itself implements: `membership`, `transfer` or `power-loss`.',
  members: '[Functions that remove and add members](#members), for `--nemesis members`.',
  transfer: '`(leader, to, run, signal)` transfers leadership, for `--nemesis transfer`. Throws if that is refused.',
  admin: 'The result of `defineAdmin`: calls that run during the load, such as moving a shard.',
  powerLoss: '`(node, run)` discards the writes that were not synced, for `--nemesis power`.',
  survivesPower:
    'Set it to `true` if acknowledged writes survive a power failure. Default runs then include `power`. ' +
    'Otherwise, give a string that says why writes can be lost and which setting would prevent that. The field ' +
    'may also be a function `(options, nodes)` that returns either value.',
  appendOnlyFiles:
    '`(files)` returns the files that the program only appends to. Faults may leave torn writes in these files.',
  simulate: 'An implementation of the system for the simulation.',
};

/** The fields of a system's `client`. */
export const CLIENT_FIELDS: Readonly<Record<keyof ClientParts<unknown>, string>> = {
  setup: '`(run, signal)` runs once, after all nodes are ready and before any client connects. Create tables here.',
  setupMs: "How long `setup` may take, in milliseconds. The default is 2 min, and grows with the system's `startMs`.",
  connect: "Required. `({ node }, run, signal)` returns one client's connection to its node.",
  operations:
    'Required. A function `(connection, { key, value }, signal)` for each operation, which returns the result or ' +
    'throws. The signal aborts when the operation times out.',
  isDefinite:
    '`(error)` returns true if the operation had no effect and never will. By default, only errors created with ' +
    '`failed` are definite.',
  readOnly:
    'The operations that change nothing. Any error in one of them counts as a definite failure. Defaults to the ' +
    "workload's read-only operations.",
  routes:
    "Whether the driver picks its nodes by itself. By default, faultline finds out by watching the driver's sockets. " +
    'It assumes so of a native driver.',
  pauses:
    'Set it to `true` to test [transactions that pause between ' +
    'reads](../guide/transactions.md). If a call has a `pauseMs`, `txn` and `balances` must ' +
    'then wait that long after their first read. Leave it out if reads take locks.',
  close: '`(connection)` closes a connection.',
};
