import type { ClientParts } from '../../src/plugin/define-client.js';
import type { SystemDraft } from '../../src/plugin/define-system.js';

/**
 * What each field of defineSystem is for, those first that most systems need: the reference is made of it. A field that
 * is missing here, or is none, does not compile.
 */
export const SYSTEM_FIELDS: Readonly<Record<keyof SystemDraft, string>> = {
  name: 'required: small letters, digits and dashes; `--system` takes it',
  workloads: 'required: names of the workloads that its client can do',
  install: '`(node, run)`: once on each node, before its first start: files, `initdb` by `node.exec`',
  start: "required: `(node, run)` gives the command line of a node's program, which stays in the foreground",
  ready:
    '`(node, run, signal)`: throws as long as the node does not answer, and is called again; default: ' +
    'its first port takes connections',
  client: 'required: see below; or what `defineCommandClient` gives',
  options:
    'its own options by their defaults, `{ fsync: true }`, or a zod schema; `-o fsync=false` sets one, ' +
    '`run.systemOptions` has them',
  nodes: 'how many nodes a run has; default: 5, and 3 for `faultline doctor`',
  ports: "names of the ports that a node listens on; default: `['client']`",
  peerPorts:
    "those of them by which nodes talk to each other, where links are cut: `['client']` if one port serves both; " +
    'default: `peer`, if it is one of `ports`',
  durable: '`false`: it keeps nothing when its program ends, and is spared what ends programs',
  stopSignal: 'the signal at which its program ends in order; default: `SIGTERM`',
  promise:
    '`(options)` gives one of the promises above, where it is less than linearizability: ' +
    "`() => 'monotonic-reads'` for replicas that lag behind",
  recoveryMs: 'so long after the last fault everybody must be served again, milliseconds; default: 15000',
  startMs: 'maximum time from the start or restart of a node until it answers, milliseconds; default: 15000',
  detectionMs:
    'maximum time until the system notices that a member is lost, milliseconds: faults then last longer than that; ' +
    'default: faults last 1 to 3 s',
  unbearable:
    "faults that it does not promise to stand, each with the reason: `{ 'disk lost-directory': " +
    "'...' }`; they are left out",
  packages:
    "Debian packages that its nodes need in faultline's own image, on the Docker cluster; " +
    'elsewhere they must be installed',
  image: 'a Docker image of your own for its nodes',
  description: 'one line for lists; default: the name',
  quorum: '`(options, nodes)`: how many nodes can do everything by themselves; default: a majority',
  status:
    '`(node, run, signal)` returns what the node reports about itself, all of it optional: `leader` (the name of the ' +
    'node that it takes for the leader), `term` (a number or text that changes with each new ' +
    'leader), `role` (`leader`, ' +
    '`primary` or `master` if it leads). Used to aim at the leader, never for a verdict; one node that knows the ' +
    'leader is enough',
  primaries:
    '`(run, signal)` returns the names of the nodes that lead now, the newest first; default: taken from `status`. ' +
    'If both are defined, faults use `primaries`, and changes of leader are counted from `status` ' +
    'if it reports a leader',
  statusMs: 'maximum time for an answer of `status` or `primaries`, milliseconds; default: 500',
  capabilities: 'what it helps nemeses to do: `membership`, `transfer`, `power-loss`',
  members: 'takes nodes out of the cluster, and new ones in: for `--nemesis members`',
  transfer:
    '`(leader, to, run, signal)`: hands leadership over, and throws if that is refused: for `--nemesis transfer`',
  powerLoss: '`(node, run)`: takes back what was not made durable: for `--nemesis power`',
  appendOnlyFiles: '`(files)`: those that its program only appends to, so that torn writes can be told from damage',
  simulate: 'how it runs in virtual time',
  bugs: 'bugs that `--bug` switches on, for a system that is made to be tested on',
  controls: 'settings in which one of these bugs must not be found',
};

/** The same for the parts of its client. */
export const CLIENT_FIELDS: Readonly<Record<keyof ClientParts<unknown>, string>> = {
  setup: '`(run, signal)`: once, when all nodes are ready and before any client connects: the schema',
  connect: 'required: `({ node }, run, signal)` gives the connection of one client to its node',
  operations:
    'required: by name, `(connection, { key, value }, signal)` does it and gives the result, or throws; ' +
    'the signal ends at its deadline',
  isDefinite:
    '`(error)`: whether the operation certainly had no effect and never will; default: only what `failed` made',
  readOnly: "operations that change nothing, so that an error counts as failed; default: `['read']`",
  close: '`(connection)`: ends it',
};
