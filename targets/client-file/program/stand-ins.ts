/** Makes the exports of a client file from those of a program, so that both are validated and called alike. */
import type { Node } from '../../../src/control/cluster.js';
import { isRecord } from '../../../src/history/is-record.js';
import { defineAdmin, type AdminCall } from '../../../src/plugin/admin.js';
import type { Run } from '../../../src/plugin/system.js';
import type { Exports, UserFunction } from '../members.js';
import type { FileNode } from '../nodes.js';
import { nodeToStart, uploadTo } from './own-nodes.js';
import type { ProgramProcess } from './process.js';
import type { Program } from './program.js';
import type { Description } from './protocol.js';

const MAX_SEED = 2 ** 31;

let connections = 0;

/** What `connect` returns. The driver's connection stays in the process that has opened it. */
class RemoteConnection {
  readonly number = ++connections;

  constructor(
    private readonly program: Program,
    readonly process: ProgramProcess,
  ) {}

  async close(): Promise<void> {
    if (this.process.hasEnded) return;
    await this.process.ask({ f: 'close', connection: this.number, ...(this.program.isOnTrial && { keep: true }) });
  }
}

/** Returns a function for each function of the program, beside its settings. */
export function standInsFor(program: Program, { functions, settings }: Description): Exports {
  const standIns = Object.entries(functions).map(([name, count]) => [name, standIn(program, name, count)] as const);
  const exports = grouped([...Object.entries(settings), ...standIns.filter(([name]) => lastPart(name) !== 'close')]);
  const { admin } = exports;
  return isRecord(admin) ? { ...exports, admin: adminOf(admin) } : exports;
}

/** A bound function has no source, so validation sees only the number of the program's parameters. */
function standIn(program: Program, name: string, parameters: number | null): UserFunction {
  return Object.defineProperty(callerOf(program, name).bind(undefined), 'length', { value: parameters ?? 0 });
}

function callerOf(program: Program, f: string): UserFunction {
  if (lastPart(f) === 'connect') return (node, signal) => connect(program, f, node, signal as AbortSignal);
  if (f === 'start') return (node, run) => call(program, f, [nodeToStart(node as Node, run as Run)]);
  if (f === 'install') return (node, run) => install(program, node as Node, run as Run);
  return (...args) => {
    const signal = args.pop() as AbortSignal;
    const [first, ...rest] = args;
    if (!(first instanceof RemoteConnection)) return call(program, f, args, signal);
    return first.process.ask({ f, connection: first.number, args: rest }, signal);
  };
}

async function connect(program: Program, f: string, node: unknown, signal: AbortSignal): Promise<RemoteConnection> {
  const args = [asData(program, node)];
  const connection = new RemoteConnection(program, await program.running());
  await connection.process.ask({ f, connection: connection.number, args }, signal);
  return connection;
}

async function install(program: Program, node: Node, run: Run): Promise<void> {
  await uploadTo(node, await call(program, 'install', [nodeToStart(node, run)]), program.launch.path);
}

async function call(program: Program, f: string, args: readonly unknown[], signal?: AbortSignal): Promise<unknown> {
  const data = args.map((arg) => asData(program, arg));
  const process = await program.running();
  signal?.throwIfAborted();
  return process.ask({ f, args: data }, signal);
}

/** Looks up the addresses of nodes. A list leaves out the nodes that have none, such as stopped containers. */
function asData(program: Program, value: unknown): unknown {
  if (Array.isArray(value))
    return value.filter((item) => !isNode(item) || hasAddress(item)).map((item) => asData(program, item));
  if (!isNode(value)) return value;
  return { ...value, ...program.addressOf(value), seeds: value.seeds.map((seed) => program.addressOf(seed)) };
}

function isNode(value: unknown): value is FileNode {
  return isRecord(value) && 'argv' in value && 'host' in value;
}

function hasAddress(node: FileNode): boolean {
  try {
    return node.host !== '';
  } catch {
    return false;
  }
}

/** A program gets a seed instead of the run's random numbers. */
function adminOf(calls: Exports): unknown {
  const adapted = Object.entries(calls).map(([name, perform]) => {
    if (typeof perform !== 'function') return [name, perform];
    const withSeed: AdminCall<FileNode> = (nodes, random, signal) =>
      (perform as UserFunction)(nodes, random.int(MAX_SEED), signal) as Promise<string>;
    return [name, withSeed];
  });
  return defineAdmin(Object.fromEntries(adapted) as Record<string, AdminCall<FileNode>>);
}

/** Turns names such as `list_append.txn` into groups, and spells them as a client file does. */
function grouped(entries: readonly (readonly [string, unknown])[]): Exports {
  const exports = new Map<string, unknown>();
  for (const [name, value] of entries) {
    const [first = '', member] = camelCase(name).split('.');
    const group = exports.get(first);
    exports.set(first, member === undefined ? value : { ...(isRecord(group) && group), [member]: value });
  }
  return Object.fromEntries(exports);
}

function camelCase(name: string): string {
  return name.replaceAll(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

function lastPart(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1);
}
