import { z } from 'zod';
import type { Node } from '../control/cluster.js';
import { getsClients } from '../control/tiers.js';
import { FaultlineError, messageOf } from '../errors.js';
import { lastOutput } from '../log-tail.js';
import { retry } from '../time/retry.js';
import { whyUnreachable } from './reach.js';
import type { System, ClientAdapter, Run, SystemTable } from './system.js';
import { looksLikeTypo, messageWithPlace } from './client-errors.js';
import { defineClient, type ClientParts } from './define-client.js';
import { assertShape } from './define.js';
import { marked } from './kinds.js';
import { leadersByStatus, statusOf } from './leaders.js';
import type { GivenFields } from './system-fields/field.js';
import { REQUIRED_FIELDS, SYSTEM_FIELDS } from './system-fields/table.js';
import { usedFields } from './system-fields/use.js';
import { networkOf } from './system-network.js';
import { schemaOf } from './system-options.js';

type Given<Options> = GivenFields<SystemTable<Options>>;
type RequiredField = (typeof REQUIRED_FIELDS)[number];
type Ports = System['ports'];

/**
 * The argument of `defineSystem`. Most fields have defaults. `C` is the type of a client's connection, and `F` is the
 * union of its operation names.
 */
export interface SystemDraft<Options = unknown, C = unknown, F extends string = string>
  extends
    Omit<Given<NoInfer<Options>>, RequiredField | 'options'>,
    Required<Pick<Given<NoInfer<Options>>, Exclude<RequiredField, 'client'>>>,
    Pick<Given<Options>, 'options'> {
  /** How clients talk to the system. Pass either the argument of `defineClient` or a client adapter. */
  readonly client: ClientParts<C, F, NoInfer<Options>> | ClientAdapter<NoInfer<Options>>;
}

const isRequired = (name: string): boolean => REQUIRED_FIELDS.some((field) => field === name);
const SHAPE = z
  .looseObject(
    Object.fromEntries(
      Object.entries(SYSTEM_FIELDS).map(([name, { schema }]) => [name, isRequired(name) ? schema : schema.optional()]),
    ),
  )
  .refine(({ oneLeaderPerTerm, status }) => !oneLeaderPerTerm || status !== undefined, {
    path: ['oneLeaderPerTerm'],
    error: 'it needs status',
  })
  .refine(({ survivesOneLoss, settled }) => survivesOneLoss !== true || settled !== undefined, {
    path: ['survivesOneLoss'],
    error: 'it needs settled',
  });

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
  const { name, client, bugs = [] } = draft;
  const isParts = typeof client === 'object' && 'operations' in client && !('open' in client);
  // An instance of a class inherits its methods.
  const fields = Object.keys(SYSTEM_FIELDS).map((field) => [field, draft[field as keyof SystemDraft]] as const);
  const given = { ...Object.fromEntries(fields), name, client: isParts ? defineClient(client, name) : client };
  assertShape('system', SHAPE, given);
  const network = networkOf(draft);
  const own = draft as SystemDraft;
  const status: System['status'] = async (node, run, signal) =>
    statusOf(node.name, await own.status?.(node, run, signal));
  return marked('system', {
    description: name,
    statusMs: STATUS_MS,
    ...(own.status && { primaries: (run, signal) => leadersByStatus(status, run, signal) }),
    ...(draft as object),
    ...usedFields(given, `system "${name}"`, draft),
    ...network,
    options: schemaOf(
      name,
      draft.options ?? {},
      bugs.map((bug) => bug.name),
    ),
    ...(own.status && { status }),
    ...(own.install && { install: (node, run) => runPart(name, 'install', () => installed(own, node, run)) }),
    start: (node, run) => runPart(name, 'start', () => started(own, node, run)),
    ready: (node, run, signal) => answered(own, network.ports, node, run, signal),
  } as System);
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
