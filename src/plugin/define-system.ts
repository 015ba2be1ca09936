import type { z } from 'zod';
import type { ExecResult, Node, StopSignal } from '../control/cluster.js';
import { getsClients } from '../control/tiers.js';
import { FaultlineError, messageOf } from '../errors.js';
import { lastOutput } from '../log-tail.js';
import { retry } from '../time/retry.js';
import { whyUnreachable } from './reach.js';
import type { BugInfo, System, ClientAdapter, Run } from './system.js';
import { looksLikeTypo, messageWithPlace } from './client-errors.js';
import { defineClient, type ClientParts } from './define-client.js';
import { checked, isPowerAnswer } from './define.js';
import { leadersByStatus, statusOf, type RawStatus } from './leaders.js';
import { networkOf, type PortsDraft } from './system-network.js';
import { schemaOf, type OptionDefaults } from './system-options.js';

/** A program and its arguments. */
export type CommandLine = readonly [program: string, ...rest: string[]];

/** The methods that faultline awaits. They may return a value or a promise. */
const AWAITED = ['transfer', 'compact', 'powerLoss'] as const;
type AwaitedPart = 'primaries' | (typeof AWAITED)[number];
/** The methods that must be synchronous, because faultline calls them while planning or in the middle of a decision. */
const SYNCHRONOUS = ['promise', 'advice', 'quorum', 'electionTimeoutMs', 'appendOnlyFiles', 'survivesPower'] as const;

/** The members of System that SystemDraft redeclares. */
type OwnPart =
  | 'description'
  | 'ports'
  | 'peerPorts'
  | 'portNumbers'
  | 'options'
  | 'client'
  | 'install'
  | 'start'
  | 'ready'
  | 'status'
  | 'survivesPower'
  | AwaitedPart;
type Shared<Options> = Omit<System<NoInfer<Options>>, OwnPart | 'optionWorkloads'>;
type Ports = System['ports'];
type Maybe<T> = T | null | undefined;

/**
 * The argument of `defineSystem`. Most fields have defaults. `C` is the type of a client's connection, and `F` is the
 * union of its operation names.
 */
export type SystemDraft<Options = unknown, C = unknown, F extends string = string> = Shared<Options> & {
  /** A short description. Defaults to the name. */
  readonly description?: string;
  /**
   * The ports that each node listens on. For names, as in the default `['client']`, faultline chooses the numbers.
   * Fixed numbers, as in `{ client: 5432 }`, are the same on every node and imply `needs: ['addresses']`.
   */
  readonly ports?: PortsDraft;
  /** The ports that nodes use to talk to each other. Defaults to `peer`, if `ports` includes it. */
  readonly peerPorts?: readonly string[];
  /**
   * The options that `-o name=value` can set, with their defaults: `{ fsync: true, reads: ['quorum', 'local'] }`. An
   * array lists the allowed values, and its first element is the default. For anything more complex, pass a zod schema.
   */
  readonly options?: z.ZodType<Options> | OptionDefaults<Options>;
  /**
   * Prepares a node before its first start, for example by copying files or creating an empty database. If you return
   * the result of `node.exec`, a failed command ends the run and its output is shown.
   */
  install?(node: Node, run: Run<NoInfer<Options>>): ExecResult | void | Promise<ExecResult | void>;
  /**
   * Returns the command line of a node's program, which must stay in the foreground. Its output goes to `<name>.log`.
   * Alternatively, call `node.start` and return nothing.
   */
  start(node: Node, run: Run<NoInfer<Options>>): CommandLine | void | Promise<CommandLine | void>;
  /**
   * The signal that stops the program gracefully. Defaults to SIGTERM. PostgreSQL needs `SIGINT`, because on SIGTERM it
   * waits for its clients.
   */
  readonly stopSignal?: StopSignal;
  /**
   * Throws or rejects if the node is not ready yet, and is then called again. Each attempt may take two seconds. By
   * default, a node is ready once its first port accepts connections. For a node without clients, any port will do.
   */
  ready?(node: Node, run: Run<NoInfer<Options>>, signal: AbortSignal): unknown;
  /** Returns the node's own view, such as `leader` (the name of the node it considers leader), `term` and `role`. */
  status?(node: Node, run: Run<NoInfer<Options>>, signal: AbortSignal): Maybe<RawStatus> | Promise<Maybe<RawStatus>>;
  /** Returns the names of the current leaders, newest first. By default, they are derived from `status`. */
  primaries?(run: Run<NoInfer<Options>>, signal: AbortSignal): readonly string[] | Promise<readonly string[]>;
  /** Asks the leader to hand over leadership, and returns a description of its response. Throws if it refuses. */
  transfer?(leader: string, to: Maybe<Node>, run: Run<NoInfer<Options>>, signal: AbortSignal): Promise<string> | string;
  /** Makes a node take a snapshot and discard its log. */
  compact?(node: Node, run: Run<NoInfer<Options>>, signal: AbortSignal): Promise<void> | void;
  /** Discards a stopped node's unsynced data, and returns a description of the lost data. */
  powerLoss?(node: Node, run: Run<NoInfer<Options>>): string | Promise<string>;
  /**
   * True if acknowledged writes survive a power failure of all nodes. Otherwise the reason, followed by the setting
   * that would cure it. Only with true do default runs cut the power.
   */
  readonly survivesPower?: true | string | ((options: NoInfer<Options>, nodes?: number) => true | string);
  /** How clients talk to the system. Pass either the argument of `defineClient` or a client adapter. */
  readonly client: ClientParts<C, F, NoInfer<Options>> | ClientAdapter<NoInfer<Options>>;
};

const ATTEMPT_MS = 2000;
const PAUSE_MS = 50;
/** The default timeout for `status`. */
const STATUS_MS = 500;
/** The number of lines quoted from the output of a failed command. */
const QUOTED_LINES = 8;

/**
 * Defines a system to test: how to start a node, when it is ready, and how clients talk to it. Throws FaultlineError
 * `bad-plugin` (usage) if a field is missing or invalid.
 *
 * @example
 * export default defineSystem({
 *   name: 'mydb',
 *   workloads: ['register'],
 *   start: (node) => ['mydb', '--port', String(node.listen('client').port), '--data', node.dataDir],
 *   client: {
 *     connect: ({ node }) => new Db(node.endpoint('client')),
 *     operations: { read: (db, { key }) => db.get(key), write: (db, { key, value }) => db.put(key, value) },
 *     close: (db) => db.close(),
 *   },
 * });
 */
export function defineSystem<Options = unknown, C = unknown, F extends string = string>(
  draft: SystemDraft<Options, C, F>,
): System {
  const network = networkOf(draft);
  return checked('system', {
    description: draft.name,
    statusMs: STATUS_MS,
    ...draft,
    ...network,
    options: schemaOf(
      draft.name,
      draft.options ?? {},
      Array.isArray(draft.bugs) ? draft.bugs.map(({ name }: BugInfo) => name) : [],
    ),
    ...methodsOf(draft as SystemDraft, network.ports),
  } as System);
}

/** Wraps the methods so that their errors name the plug-in. Missing methods are left for validation to report. */
function methodsOf(draft: SystemDraft, ports: Ports): Partial<System> {
  const { name, client, survivesPower } = draft;
  const status: System['status'] = async (node, run, signal) => {
    return statusOf(node.name, await draft.status?.(node, run, signal));
  };
  const leaders: System['primaries'] = (run, signal) => leadersByStatus(status, run, signal);
  return {
    ...(typeof draft.status === 'function' ? { status, primaries: leaders } : {}),
    // An adapter in JavaScript may return one name, or nothing.
    ...(typeof draft.primaries === 'function'
      ? { primaries: async (run, signal) => [(await draft.primaries?.(run, signal)) ?? []].flat() }
      : {}),
    ...(isPowerAnswer(survivesPower) ? { survivesPower: () => survivesPower } : {}),
    ...functionsOf(draft, AWAITED, async (call) => call()),
    ...functionsOf(draft, SYNCHRONOUS, (call, part) => direct(name, part, call())),
    ...(typeof draft.start === 'function'
      ? { start: (node, run) => runPart(name, 'start', () => started(draft, node, run)) }
      : {}),
    ...(typeof draft.install === 'function'
      ? { install: (node, run) => runPart(name, 'install', () => installed(draft, node, run)) }
      : {}),
    ready: (node, run, signal) => answered(draft, ports, node, run, signal),
    ...(typeof client === 'object' && 'operations' in client && !('open' in client)
      ? { client: defineClient(client, name) }
      : {}),
  };
}

type Method = (...args: readonly unknown[]) => unknown;
type Around = (call: () => unknown, part: string) => unknown;

/** Wraps each of the named methods that the system defines, so that `around` makes its calls. */
function functionsOf(draft: SystemDraft, names: readonly (keyof SystemDraft)[], around: Around): Partial<System> {
  const wrapped = (name: keyof SystemDraft): Method => {
    const method = (draft[name] as Method).bind(draft);
    return (...args) => around(() => method(...args), name);
  };
  const known = names.filter((name) => typeof draft[name] === 'function');
  return Object.fromEntries(known.map((name) => [name, wrapped(name)]));
}

function direct(system: string, part: string, answer: unknown): unknown {
  if (typeof (answer as { readonly then?: unknown } | undefined)?.then !== 'function') return answer;
  const hint = 'It must be synchronous. Write it without async and await.';
  throw new FaultlineError('bad-plugin', `system "${system}": ${part} returned a promise`, { kind: 'usage', hint });
}

/** Runs a method of a plug-in and adds the plug-in's name to any error other than a FaultlineError. */
async function runPart(system: string, part: string, action: () => Promise<void>): Promise<void> {
  try {
    await action();
  } catch (error) {
    if (error instanceof FaultlineError) throw error;
    throw new FaultlineError('bad-plugin', `system "${system}": ${part}: ${messageWithPlace(error)}`, {
      kind: 'usage',
      cause: error,
    });
  }
}

async function installed(draft: SystemDraft, node: Node, run: Run): Promise<void> {
  const result = await draft.install?.(node, run);
  if (typeof result !== 'object' || result.exitCode === 0) return;
  throw new Error(
    `${node.name}: a command ended with exit code ${result.exitCode}: ` +
      lastOutput(result.stderr.trim() || result.stdout.trim(), QUOTED_LINES),
  );
}

async function started(draft: SystemDraft, node: Node, run: Run): Promise<void> {
  const argv = await draft.start(node, run);
  if (argv !== undefined)
    await node.start({
      argv: [argv[0], ...argv.slice(1)],
      logFile: `${draft.name}.log`,
      ...(draft.stopSignal === undefined ? {} : { stopSignal: draft.stopSignal }),
    });
}

async function answered(draft: SystemDraft, ports: Ports, node: Node, run: Run, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  const attempt = (): Promise<void> =>
    asked(draft, ports, node, run, run.clock.within(ATTEMPT_MS, signal)).catch((cause: unknown) => {
      if (!looksLikeTypo(cause)) throw new Error(messageOf(cause), { cause });
      const message = `system "${draft.name}": ready: ${messageWithPlace(cause)}`;
      throw new FaultlineError('bad-plugin', message, { kind: 'usage', hint: 'Fix this error in the adapter.', cause });
    });
  await retry(attempt, { clock: run.clock, signal, pauseMs: PAUSE_MS });
}

async function asked(draft: SystemDraft, ports: Ports, node: Node, run: Run, signal: AbortSignal): Promise<void> {
  if (draft.ready !== undefined) {
    await draft.ready(node, run, signal);
    return;
  }
  const candidates = getsClients(node) ? ports.slice(0, 1) : ports;
  const reasons = await Promise.all(candidates.map((port) => whyNotListening(node, port)));
  if (!reasons.includes(undefined)) throw new Error(reasons[0]);
}

/** A remote Docker engine does not publish peer ports, so asking for their addresses may throw. */
async function whyNotListening(node: Node, port: string): Promise<string | undefined> {
  try {
    return await whyUnreachable(node.endpoint(port));
  } catch (error) {
    return messageOf(error);
  }
}
