import { z } from 'zod';
import type { ExecResult, Node, StopSignal } from '../control/cluster.js';
import { FaultlineError, messageOf } from '../errors.js';
import type { ClientAdapter } from './client.js';
import { whyUnreachable } from './reach.js';
import type { Run } from './run-context.js';
import type { System } from './system.js';
import { isSlip, messageWithPlace } from './client-errors.js';
import { defineClient, type ClientParts } from './define-client.js';
import { checked } from './define.js';
import { leadersByStatus, statusOf, type RawStatus } from './leaders.js';

/** The program of a node and its arguments. */
export type CommandLine = readonly [program: string, ...rest: string[]];

/** What faultline waits for: these may answer directly as well as by a promise. */
const AWAITED = ['transfer', 'powerLoss'] as const;
type AwaitedPart = 'primaries' | (typeof AWAITED)[number];
/** What it asks before a run, or in the middle of a decision: these have to answer directly. */
const DIRECT = ['promise', 'quorum', 'appendOnlyFiles'] as const;

/** What is declared anew for authors. */
type OwnPart =
  | 'description'
  | 'ports'
  | 'peerPorts'
  | 'options'
  | 'client'
  | 'install'
  | 'start'
  | 'ready'
  | 'status'
  | AwaitedPart;
type Shared<Options> = Omit<System<NoInfer<Options>>, OwnPart>;
type Maybe<T> = T | null | undefined;

/**
 * A system as its author writes it: what most have in common may be left out. `C` is a connection of its clients, `F`
 * the names of their operations.
 */
export type SystemDraft<Options = unknown, C = unknown, F extends string = string> = Shared<Options> & {
  /** Default: the name. */
  readonly description?: string;
  /** Default: `client`. */
  readonly ports?: readonly string[];
  /** Default: `peer`, if that is one of its ports. */
  readonly peerPorts?: readonly string[];
  /**
   * Options that `-o name=value` sets, by their defaults: `{ fsync: true, shards: 4 }`. Or a zod schema, where more is
   * to be said. Default: it has none.
   */
  readonly options?: z.ZodType<Options> | Options;
  /**
   * Once on each node, before its first start: files, an empty database. Give what `node.exec` gave, and a command that
   * failed ends the run with what it said.
   */
  install?(node: Node, run: Run<NoInfer<Options>>): ExecResult | void | Promise<ExecResult | void>;
  /**
   * Gives the command line of a node's program, which stays in the foreground and logs to `<name>.log`; or starts it by
   * `node.start`.
   */
  start(node: Node, run: Run<NoInfer<Options>>): CommandLine | void | Promise<CommandLine | void>;
  /**
   * What asks the program to end in order, where that is not SIGTERM: `SIGINT` for PostgreSQL, which waits for its
   * clients else.
   */
  readonly stopSignal?: StopSignal;
  /**
   * Rejects as long as the node does not answer: it is asked again. Each attempt has two seconds. Default: the first
   * port takes connections.
   */
  ready?(node: Node, run: Run<NoInfer<Options>>, signal: AbortSignal): unknown;
  /** What a node says of itself: `leader` (the name of the node that leads, as far as it knows), `term`, `role` ... */
  status?(node: Node, run: Run<NoInfer<Options>>, signal: AbortSignal): Maybe<RawStatus> | Promise<Maybe<RawStatus>>;
  /** Nodes that lead now, newest first. Default: those that lead by what `status` says. */
  primaries?(run: Run<NoInfer<Options>>, signal: AbortSignal): readonly string[] | Promise<readonly string[]>;
  /** Has the leader hand over, and says in words what it answered. Throws if the leader refuses. */
  transfer?(leader: string, to: Maybe<Node>, run: Run<NoInfer<Options>>, signal: AbortSignal): Promise<string> | string;
  /** Takes back what was not durable, and says in words what that was. */
  powerLoss?(node: Node, run: Run<NoInfer<Options>>): string | Promise<string>;
  /** How clients talk to it: a client in its parts, as defineClient takes it, or an adapter. */
  readonly client: ClientParts<C, F, NoInfer<Options>> | ClientAdapter<NoInfer<Options>>;
};

const ATTEMPT_MS = 2000;
const PAUSE_MS = 50;
/** So long a status may take unless the system says otherwise. */
const STATUS_MS = 500;
/** So much is quoted of a command that failed, characters. */
const SAID = 500;

/**
 * A system to test: how a node's program starts, when it answers, and how clients talk to it. Throws FaultlineError
 * `bad-plugin` (usage) that names it and what is missing.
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
  const ports = draft.ports ?? ['client'];
  return checked('system', {
    description: draft.name,
    statusMs: STATUS_MS,
    ...draft,
    ports,
    peerPorts: draft.peerPorts ?? ports.filter((port) => port === 'peer'),
    options: schemaOf(draft.name, draft.options ?? {}),
    ...methodsOf(draft as SystemDraft),
  } as System);
}

/** What the runner calls, each so that its errors name the plug-in. What is missing stays so, to be found missing. */
function methodsOf(draft: SystemDraft): Partial<System> {
  const { name, client } = draft;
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
    ...functionsOf(
      draft,
      AWAITED,
      (call) =>
        async (...args) =>
          call(...args),
    ),
    ...functionsOf(
      draft,
      DIRECT,
      (call, part) =>
        (...args) =>
          direct(name, part, call(...args)),
    ),
    ...(typeof draft.start === 'function'
      ? { start: (node, run) => runPart(name, 'start', () => started(draft, node, run)) }
      : {}),
    ...(typeof draft.install === 'function'
      ? { install: (node, run) => runPart(name, 'install', () => installed(draft, node, run)) }
      : {}),
    ready: (node, run, signal) => answered(draft, node, run, signal),
    ...(typeof client === 'object' && 'operations' in client && !('open' in client)
      ? { client: defineClient(client, name) }
      : {}),
  };
}

type Call = (...args: readonly unknown[]) => unknown;
type Change = (call: Call, name: string) => Call;

/** Those of these functions that the system has, changed. */
function functionsOf(draft: SystemDraft, names: readonly (keyof SystemDraft)[], change: Change): Partial<System> {
  const known = names.filter((name) => typeof draft[name] === 'function');
  return Object.fromEntries(known.map((name) => [name, change((draft[name] as Call).bind(draft), name)]));
}

function direct(system: string, part: string, answer: unknown): unknown {
  if (typeof (answer as { readonly then?: unknown } | undefined)?.then !== 'function') return answer;
  const hint = 'It has to answer directly: write it without async and await.';
  throw new FaultlineError('bad-plugin', `system "${system}": ${part} gives a promise`, { kind: 'usage', hint });
}

/** Does a part of a plug-in. What goes wrong in it carries its name; what faultline itself says stays as it is. */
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
      `${(result.stderr.trim() || result.stdout.trim()).slice(-SAID)}`,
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

async function answered(draft: SystemDraft, node: Node, run: Run, signal: AbortSignal): Promise<void> {
  for (;;) {
    signal.throwIfAborted();
    try {
      await asked(draft, node, run, run.clock.within(ATTEMPT_MS, signal));
      return;
    } catch (error) {
      if (isSlip(error))
        throw new FaultlineError('bad-plugin', `system "${draft.name}": ready: ${messageWithPlace(error)}`, {
          kind: 'usage',
          hint: 'Correct it there.',
          cause: error,
        });
      // The last answer says more than that the time was up.
      await run.clock.sleep(PAUSE_MS, signal).catch(() => {
        throw new Error(messageOf(error), { cause: error });
      });
    }
  }
}

async function asked(draft: SystemDraft, node: Node, run: Run, signal: AbortSignal): Promise<void> {
  if (draft.ready !== undefined) return void (await draft.ready(node, run, signal));
  const why = await whyUnreachable(node.endpoint(draft.ports?.[0] ?? 'client'));
  if (why !== undefined) throw new Error(why);
}

/** The schema of the system's options, made of their defaults unless it is one. */
function schemaOf(system: string, options: unknown): z.ZodType {
  if (typeof (options as { readonly safeParse?: unknown }).safeParse === 'function') return options as z.ZodType;
  return z.strictObject(
    Object.fromEntries(
      Object.entries(options as object).map(([name, value]: [string, unknown]) => [
        name,
        optionOf(system, name, value),
      ]),
    ),
  );
}

function optionOf(system: string, name: string, value: unknown): z.ZodType {
  const help = `default: ${JSON.stringify(value)}`;
  if (typeof value === 'boolean') return z.boolean().default(value).describe(help);
  if (typeof value === 'number') return z.number().default(value).describe(help);
  // On the command line, `-o version=5` reads as a number.
  if (typeof value === 'string') return z.coerce.string().default(value).describe(help);
  throw new FaultlineError('bad-plugin', `system "${system}": the option ${name} has the default ${String(value)}`, {
    kind: 'usage',
    hint:
      'Defaults are texts, numbers, true or false; for anything else give a zod schema: options: ' +
      'z.strictObject({ ... }).',
  });
}
