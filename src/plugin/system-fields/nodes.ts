import { z } from 'zod';
import { CLUSTER_CAPABILITIES, type Capability, type ClusterCapability } from '../../control/capability.js';
import { STOP_SIGNALS, type ExecResult, type Node, type StopSignal } from '../../control/cluster.js';
import type { Simulation } from '../../control/machine.js';
import { LINK_MODES, type LinkMode } from '../../control/namespaces.js';
import type { TierDraft } from '../../control/tiers.js';
import type { BugInfo, ControlInfo } from '../bugs.js';
import { METHOD, NAME, TEXTS } from '../shapes.js';
import { awaited, count, direct, flag, timeout, value, type Awaitable, type Method } from './field.js';

/** A program and its arguments. */
export type CommandLine = readonly [program: string, ...rest: string[]];
/** Port names, for which faultline chooses the numbers, or a fixed number for each name. */
export type PortsDraft = readonly string[] | Readonly<Record<string, number>>;

const NUMBERED_PORTS = z
  .record(
    z.string(),
    z.int('expected a port number from 1 to 65535').min(1).max(65_535),
    'expected an array of names or an object of port numbers',
  )
  .refine((ports) => Object.keys(ports).length > 0, 'expected at least one port')
  .refine(
    (ports) => new Set(Object.values(ports)).size === Object.keys(ports).length,
    'two ports have the same number',
  );
/** Unlike a union, this reports what is wrong with the form that was chosen. */
const PORTS = z.unknown().superRefine((ports, context) => {
  const { error } = (Array.isArray(ports) ? TEXTS.min(1) : NUMBERED_PORTS).safeParse(ports);
  for (const { path, message } of error?.issues ?? []) context.addIssue({ code: 'custom', path, message });
});
const FOLDER = z
  .string()
  .regex(/^(\/(?!\.\.?(\/|$))[^/\0]+)+\/?$/, 'expected an absolute path other than /, without "." or ".."');
const CAPABILITY = z.enum(Object.keys(CLUSTER_CAPABILITIES), {
  error: ({ input }) => `${JSON.stringify(input)} is not a capability`,
});
const NAMED_ITEMS = z.array(z.looseObject({ name: z.string() }));

/** How faultline sets up and starts the nodes. None of this applies to nodes that come with their program. */
export const nodeFields = <Options, Run>() => ({
  /** The name for `--system`: lowercase letters, digits and hyphens. */
  name: value<string>(NAME, "'mydb'"),
  /** A one-line description of the system. Defaults to the name. */
  description: value<string>(z.string(), "'A replicated store'"),
  /** The number of nodes. Defaults to 5, and to 3 for `faultline doctor`. */
  nodes: count('3'),
  /**
   * Prepares a node before its first start, for example with `node.upload` or `node.exec`. If it returns the result of
   * `node.exec`, a failed command ends the run and its output is shown.
   */
  install: value<
    Method<[node: Node, run: Run], Awaitable<ExecResult | void>>,
    Method<[node: Node, run: Run], Promise<void>>
  >(METHOD, "(node, run) => node.exec(['mydb', 'init', node.dataDir])"),
  /**
   * Returns the command line of a node's program, which must stay in the foreground. Its output goes to `<name>.log`.
   * It may instead call `node.start` and return nothing.
   */
  start: value<
    Method<[node: Node, run: Run], Awaitable<CommandLine | void>>,
    Method<[node: Node, run: Run], Promise<void>>
  >(METHOD, "(node, run) => ['mydb', '--data', node.dataDir]", {
    hint: 'Return the command line, as in start: (node) => ["mydb", "--port", String(node.listen("client").port)].',
  }),
  /**
   * Throws until a node answers, even if it cannot serve clients yet. Each attempt may take two seconds. By default, a
   * node is ready when its first port accepts connections, or any port if it has no clients.
   */
  ready: value<
    Method<[node: Node, run: Run, signal: AbortSignal], unknown>,
    Method<[node: Node, run: Run, signal: AbortSignal], Promise<void>>
  >(METHOD, 'async (node, run, signal) => { ... }'),
  /** The time within which a node must answer after it starts or restarts. */
  startMs: timeout('60_000'),
  /** The signal that stops the program gracefully. Defaults to `SIGTERM`. */
  stopSignal: value<StopSignal>(z.enum(STOP_SIGNALS), "'SIGINT'"),
  /**
   * Returns the name of a node's tier, if the nodes have different jobs. For a tier without clients or data, return
   * `{ name, hasClients: false }` or `{ name, keepsData: false }`.
   */
  tier: direct<[node: Pick<Node, 'name' | 'index'>, nodes: number, options: Options], string | TierDraft>(
    "(node, nodes, options) => (node.index === 0 ? 'gateway' : 'store')",
  ),
  /**
   * The ports that a node listens on. If you list names, as in the default `['client']`, faultline chooses the port
   * numbers. Fixed numbers, as in `{ client: 5432 }`, imply `needs: ['addresses']`.
   */
  ports: value<PortsDraft, readonly string[]>(PORTS, "['client', 'peer']", {
    hint: 'Name the ports, as in ports: ["client", "peer"], or number them, as in ports: { client: 5432 }.',
  }),
  /**
   * The ports that nodes use among themselves, which network faults affect. Use `['client']` if one port serves both
   * clients and peers. Defaults to `peer` if `ports` has it.
   */
  peerPorts: value<readonly string[]>(TEXTS, "['client']"),
  /**
   * `'packets'` gives each local node its own address where the machine allows it. Neither nodes nor clients then reach
   * the internet or servers on the host. Defaults to `'relays'`.
   */
  links: value<LinkMode>(z.enum(LINK_MODES, 'expected "packets" or "relays"'), "'packets'", {
    hint: 'Set links: "packets" to give each local node its own address.',
  }),
  /**
   * The capabilities without which the system cannot run. Nodes that tell each other their addresses need `addresses`,
   * and so cannot run with `--links relays`.
   */
  needs: value<readonly ClusterCapability[]>(z.array(CAPABILITY, 'expected an array'), "['addresses']", {
    hint: 'If the nodes tell each other their addresses, set needs: ["addresses"].',
  }),
  /** Folders that local nodes must not share. Each node gets an empty one. Implies `needs: ['addresses']`. */
  privateFolders: value<readonly string[]>(z.array(FOLDER, 'expected an array'), "['/tmp']", {
    hint: 'List the folders that nodes must not share, as in privateFolders: ["/tmp"].',
  }),
  /**
   * A Docker image to use instead of faultline's, which is Debian with Node.js and `python3-minimal`. For all of
   * Python's standard library, add `python3` to `packages`.
   */
  image: value<string>(z.string(), "'mydb:1'"),
  /** Debian packages to add to faultline's Docker image. On other clusters, install them yourself. */
  packages: value<readonly string[]>(TEXTS, "['redis-server']"),
  /**
   * Says that the program adds the seconds in the file that `FAULTLINE_CLOCK_FILE` names to its clock, so that local
   * nodes get [clock faults without libfaketime](../guide/faults.md). `status` must return `wallMs`.
   */
  readsClockFile: flag(true),
  /** The faults that the system's own functions implement: `membership`, `transfer` or `power-loss`. */
  capabilities: value<readonly Capability[]>(TEXTS, "['power-loss']"),
  /** Discards a stopped node's unsynced writes for `--nemesis power`, and describes them. It needs `power-loss`. */
  powerLoss: awaited<[node: Node, run: Run], string>("async (node, run) => 'dropped 3 writes'"),
  /** The bugs that `--bug` can switch on. `run.systemOptions.bugs` names those that are on. */
  bugs: value<readonly BugInfo[]>(NAMED_ITEMS, "[{ name: 'no-fsync', ... }]"),
  /** With `--bug`, neither crashes nor `logPatterns` count, so that they do not end the search for the symptom. */
  bugsMayCrash: flag(true),
  /** Conditions under which one of the bugs must not be found. */
  controls: value<readonly ControlInfo[]>(NAMED_ITEMS, "[{ name: 'calm', bug: 'no-fsync', ... }]"),
  /** An implementation of the system for the simulation. */
  simulate: value<Simulation>(
    z.custom((simulation) => Object(simulation) === simulation),
    '{ ... }',
  ),
});
