import { once } from 'node:events';
import { connect } from 'node:net';
import {
  clientNodes,
  defineDatabase,
  FaultlineError,
  labelOf,
  messageOf,
  ownershipOf,
  readTextFile,
  retry,
  SeparateServers,
  whyUnreachable,
  within,
  type Database,
  type DatabaseDraft,
  type Endpoint,
  type Node,
  type Run,
  type System,
} from '../src/internal.js';

const HANDSHAKE_MS = 2000;
const MAX_GREETING_BYTES = 65_536;
const REMOVAL_MS = 10_000;
const REMOVAL_ATTEMPT_MS = 3000;
/** Captures the name of `$NAME`, or the name and the default of `${NAME:-default}`. */
const SHELL_VARIABLE = /\$(?:(\w+)|\{(\w+)(?::?-([^}]*)|:?\?[^}]*)?\})/g;
/** `$(cat FILE)` or `$(< FILE)`. */
const FILE_CONTENT = /^\$\((?:cat |<) *(\S+)\)$/;
const QUOTED = /^(["'])(.*)\1$/s;

/** The record of a built-in database. `bundled` is the system with which faultline starts the nodes itself. */
export function builtIn(bundled: System, draft: DatabaseDraft): Database & { readonly bundled: System } {
  const { logPatterns = [], ignoredLogPatterns = [] } = bundled;
  return { ...defineDatabase({ logPatterns, ignoredLogPatterns, ...draft }), bundled };
}

/** Valid for both Redis and NATS, and long enough that other servers reject it instead of waiting for more. */
export const PINGS = 'PING\r\nPING\r\n';

/**
 * Sends `hello` and returns the response as Latin-1 text, once it is complete or the server closes or stays silent.
 * Rejects only if it cannot connect.
 */
export async function firstBytes(
  endpoint: Endpoint,
  hello: string | Uint8Array,
  signal: AbortSignal,
  isComplete: (text: string) => boolean = () => true,
): Promise<string> {
  const socket = connect({ ...endpoint, signal: within(HANDSHAKE_MS, signal) }).setEncoding('latin1');
  await once(socket, 'connect');
  let text = '';
  socket.on('error', () => undefined).write(hello);
  socket.on('data', (more: string) => {
    text += more;
    if (isComplete(text) || text.length > MAX_GREETING_BYTES) socket.destroy();
  });
  await new Promise((resolve) => socket.once('close', resolve));
  return text;
}

/** Returns the first of the variables that is set, as NAME or NAME_FILE, in the node's environment or faultline's. */
export async function variable(node: Node, ...names: readonly string[]): Promise<string | undefined> {
  const controller = { env: process.env, readFile: async (path: string) => readTextFile(path) };
  for (const name of names) {
    for (const source of [node.instance ?? controller, controller]) {
      const { [name]: value = '', [`${name}_FILE`]: path = '' } = source.env;
      // The file comes first, because Bitnami's images give the plain variable a default.
      if (path !== '' && source.readFile !== undefined) {
        const text = await source.readFile(path).catch((error: unknown) => {
          const message = `cannot read ${name}_FILE for ${labelOf(node)}: ${messageOf(error)}`;
          throw refusal(message, `Correct the path, or set ${name} instead.`);
        });
        return text.replace(/[\r\n]+$/, '');
      }
      if (value !== '') return value;
    }
  }
  return undefined;
}

/** Returns the value of a flag on the node's command line, which may be a script for `sh -c`. */
export async function flag(node: Node, ...names: readonly string[]): Promise<string | undefined> {
  const { argv = [] } = node.instance ?? {};
  for (const name of names) {
    for (const [i, word] of argv.entries()) {
      if (word === name) return argv[i + 1];
      if (word.startsWith(`${name}=`)) return word.slice(name.length + 1);
      const inScript = wordAfter(name, word);
      if (inScript !== undefined) return shellValueOf(inScript, node);
    }
  }
  return undefined;
}

/** What the node's shell would make of a word: it removes the quotes, inserts variables, and reads `$(cat FILE)`. */
async function shellValueOf(word: string, { instance }: Node): Promise<string | undefined> {
  if (word.startsWith("'")) return unquoted(word);
  const expanded = unquoted(word).replaceAll(
    SHELL_VARIABLE,
    (_, bare?: string, braced?: string, fallback?: string) => instance?.env[bare ?? braced ?? ''] ?? fallback ?? '',
  );
  const path = FILE_CONTENT.exec(expanded)?.[1];
  if (path === undefined) return expanded;
  return (await instance?.readFile?.(path))?.trimEnd();
}

/** Returns the word after `name` in a script or configuration file, with its quotes. Ignores comment lines. */
export function wordAfter(name: string, text: string): string | undefined {
  const pattern = new RegExp(String.raw`(?:^|\s)${name}[= \t]+("[^"]*"|'[^']*'|\$\([^)]*\)|[^\s;]+)`);
  return pattern.exec(text.replaceAll(/^\s*#.*/gm, ''))?.[1];
}

export function unquoted(word: string): string {
  return word.replace(QUOTED, '$2');
}

/** Remembers a lookup for each node once it has succeeded, because it may not work while the node is down. */
export function perNode<T>(find: (node: Node) => Promise<T>): (node: Node) => Promise<T> {
  const found = new WeakMap<Node, Promise<T>>();
  return (node) => {
    const lookup = found.get(node) ?? find(node);
    found.set(node, lookup);
    lookup.catch(() => found.delete(node));
    return lookup;
  };
}

/** Removes repeated logins, because every refused one takes time and is logged by the server. */
export function distinct<T>(logins: readonly T[]): readonly T[] {
  return [...new Map(logins.map((login) => [JSON.stringify(login), login])).values()];
}

export function httpUrlOf({ host, port }: Endpoint): string {
  return `http://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

export function withClients(nodes: readonly Node[]): readonly Node[] {
  return clientNodes({ nodes });
}

/** Whether the node is a container, rather than an address of `--at`. */
export function isContainer({ instance }: Node): boolean {
  return instance?.isContainer ?? (instance?.argv.length ?? 0) > 0;
}

/** Returns what a command prints in the node's container, or nothing if it cannot run there. */
export async function outputOf(node: Node, ...argv: readonly [string, ...string[]]): Promise<string> {
  if (!isContainer(node)) return '';
  const result = await node.exec(argv).catch(() => undefined);
  return result?.stdout ?? '';
}

/** Creates the error for a database that cannot be tested as it is. */
export function refusal(message: string, hint: string): FaultlineError {
  return new FaultlineError('cannot-test', message, { kind: 'usage', hint });
}

export const CHOOSE_NODES = 'List the nodes of one cluster with --service, or their addresses with --at.';

export function unrelated(nodes: readonly Node[], why: string, hint = CHOOSE_NODES): FaultlineError {
  return new SeparateServers(`${nodes.map(labelOf).join(', ')} do not form one cluster: ${why}`, hint);
}

export function loginRefused(node: Node, hadCredentials: boolean, variables: string): FaultlineError {
  return refusal(
    `${labelOf(node)} ${hadCredentials ? 'rejects the credentials' : 'requires a password'}`,
    `Set ${variables} when you run faultline, or log in with your own client file (--client).`,
  );
}

/** The name of a run's stream or queue, and the prefix of its keys. */
export function namespaceOf({ id }: Pick<Run, 'id'>): string {
  return `faultline-${id}`;
}

/** Tries to remove a run's data through one node after another. `what` names it in the error. */
export async function removeData(
  run: Run,
  remove: (node: Node, signal: AbortSignal) => Promise<unknown>,
  what = `${namespaceOf(run)}*`,
  limit = run.clock.within(REMOVAL_MS),
): Promise<void> {
  const nodes = withClients(run.cluster.nodes);
  const { clock } = run;
  const attempt = (turn: number): Promise<unknown> =>
    remove(nodes[turn % nodes.length] as Node, clock.within(REMOVAL_ATTEMPT_MS)).catch((cause: unknown) => {
      throw new Error(`cannot remove ${what}: ${messageOf(cause)}`, { cause });
    });
  const onError = async (cause: unknown): Promise<void> => {
    if (await areGone(run)) throw new Error(`cannot remove ${what}: no server accepts connections`, { cause });
  };
  await retry(attempt, { clock, signal: limit, pauseMs: 200, onError });
}

/** Whether no address of `--at` accepts connections. Waiting would not help, because faultline has not stopped them. */
async function areGone({ cluster }: Run): Promise<boolean> {
  if (ownershipOf(cluster).processes !== 'out-of-reach') return false;
  const reasons = await Promise.all(cluster.nodes.map((node) => whyUnreachable(node.endpoint('client'))));
  return reasons.every((reason) => reason !== undefined);
}

/** Turns the answer that `inspect` stored, if any, into `survivesPower`. */
export function storedSurvival({
  survivesPower: answer,
}: Readonly<Record<string, unknown>>): Pick<System, 'survivesPower'> {
  return answer === true || typeof answer === 'string' ? { survivesPower: () => answer } : {};
}
