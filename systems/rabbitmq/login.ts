import { z } from 'zod';
import { FaultlineError, labelOf, messageOf, type Node } from '../../src/internal.js';
import { isContainer, outputOf, perNode, refusal, unquoted, variable, wordAfter } from '../deployed.js';
import { Connection, type AmqpSession, type Broker } from './connection.js';

export interface Account {
  readonly username: string;
  readonly password: string;
  readonly vhost: string;
}

/** Prints the configuration, from wherever the official image or Bitnami's keeps it. */
const PRINT_CONFIG = `for folder in /etc/rabbitmq /opt/bitnami/rabbitmq/etc/rabbitmq; do
  cat $folder/rabbitmq.conf $folder/conf.d/*.conf $folder/*.config; done
cat "$RABBITMQ_CONFIG_FILE" "$RABBITMQ_CONFIG_FILE.conf"; echo "$RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"`;
const DEFINITIONS = /^[^#%\n]*(?:load_definitions|definitions\.local\.path)[\s=,"'\\]+(\/[^\s"'\\]+)/m;
const definitionsSchema = z.object({
  users: z.array(z.object({ name: z.string(), password: z.string().optional() })),
  permissions: z.array(z.object({ user: z.string(), vhost: z.string() })),
});
const LOGIN_HINT =
  'Set RABBITMQ_USERNAME and RABBITMQ_PASSWORD when you run faultline. If they are right, the account may be ' +
  "confined to the broker's own host: set loopback_users.NAME = false in rabbitmq.conf, or for Bitnami's image " +
  'RABBITMQ_MANAGEMENT_ALLOW_WEB_ACCESS=true.';

const accepted = new WeakMap<Node, Account>();

const fromVariables = perNode(async (node): Promise<Account> => {
  const isBitnami = node.instance?.env['BITNAMI_APP_NAME'] !== undefined;
  return {
    username: (await variable(node, 'RABBITMQ_USERNAME', 'RABBITMQ_DEFAULT_USER')) ?? (isBitnami ? 'user' : 'guest'),
    password: (await variable(node, 'RABBITMQ_PASSWORD', 'RABBITMQ_DEFAULT_PASS')) ?? (isBitnami ? 'bitnami' : 'guest'),
    vhost: (await variable(node, 'RABBITMQ_VHOST', 'RABBITMQ_DEFAULT_VHOST')) ?? '/',
  };
});

/** The users of the configuration and the definitions. A hashed password must come from a variable. */
async function fromFiles(node: Node): Promise<readonly Account[]> {
  const config = await outputOf(node, 'sh', '-c', PRINT_CONFIG);
  const set = await fromVariables(node);
  const setting = (name: string, fallback: string): string => unquoted(wordAfter(name, config) ?? fallback);
  const configured = {
    username: setting('default_user', set.username),
    password: setting('default_pass', set.password),
    vhost: setting('default_vhost', set.vhost),
  };
  const path = DEFINITIONS.exec(config)?.[1];
  const { users, permissions } = await (path === undefined ? Promise.resolve('') : outputOf(node, 'cat', path))
    .then((text) => definitionsSchema.parse(JSON.parse(text)))
    .catch(() => ({ users: [], permissions: [] }));
  const defined = users.flatMap(({ name: username, password = set.password }) =>
    permissions.filter(({ user }) => user === username).map(({ vhost }) => ({ username, password, vhost })),
  );
  return [{ ...set, vhost: configured.vhost }, configured, ...defined];
}

/** A cluster shares its accounts, so a project often sets them on one node only. */
async function* candidates(node: Node, nodes: readonly Node[]): AsyncGenerator<Account> {
  yield await accountOf(node);
  for (const each of [node, ...nodes]) yield await fromVariables(each);
  for (const each of nodes) yield* await fromFiles(each);
}

/**
 * Finds an account for every node, and returns their versions. It can be repeated, because a node loses its own
 * accounts when it joins a cluster.
 */
export async function logIn(nodes: readonly Node[], signal: AbortSignal): Promise<readonly string[]> {
  const answers = await Promise.all(nodes.map((node) => logInAt(node, nodes, signal)));
  const versions = answers.filter((answer) => typeof answer === 'string');
  const refused = answers.find((answer) => typeof answer !== 'string');
  if (refused === undefined) return versions;
  if (versions.length === 0 || !nodes.some(isContainer)) throw refused;
  // This node may be about to join the others.
  throw new FaultlineError('not-joined', refused.message, { hint: refused.hint ?? LOGIN_HINT });
}

async function logInAt(node: Node, nodes: readonly Node[], signal: AbortSignal): Promise<string | FaultlineError> {
  const tried = new Map<string, Account>();
  let barred: Account | undefined;
  for await (const account of candidates(node, nodes)) {
    if (tried.has(JSON.stringify(account))) continue;
    tried.set(JSON.stringify(account), account);
    try {
      const version = await at(node, signal, async ({ model }) => model.connection.serverProperties.version, account);
      accepted.set(node, account);
      return version;
    } catch (cause) {
      const message = messageOf(cause);
      if (/ConnectionOpenOk|NOT.ALLOWED/.test(message)) barred ??= account;
      else if (!/ACCESS.REFUSED/.test(message)) throw new Error(`${labelOf(node)}: ${message}`, { cause });
    }
  }
  if (barred !== undefined)
    return refusal(
      `${labelOf(node)} does not let ${barred.username} use the virtual host ${barred.vhost}`,
      'Set RABBITMQ_VHOST when you run faultline.',
    );
  const accounts = [...tried.values()];
  const names = [...new Set(accounts.map(({ username }) => username))].join(', ');
  const problem = accounts.some(({ password }) => password !== 'guest')
    ? 'rejects the credentials'
    : 'requires a password';
  return refusal(`${labelOf(node)} ${problem} (tried: ${names})`, LOGIN_HINT);
}

/** The account that `logIn` found. */
export async function accountOf(node: Node): Promise<Account> {
  return accepted.get(node) ?? fromVariables(node);
}

export async function brokerOf(node: Node, account?: Account): Promise<Broker> {
  const { host, port } = node.endpoint('client');
  const { username, password, vhost } = account ?? (await accountOf(node));
  return { hostname: host, port, username, password, vhost: encodeURIComponent(vhost) };
}

/** Runs an action on a connection of its own. */
export async function at<T>(
  node: Node,
  signal: AbortSignal,
  action: (session: AmqpSession) => Promise<T>,
  account?: Account,
): Promise<T> {
  const connection = new Connection(() => brokerOf(node, account));
  return connection.use(signal, action).finally(() => connection.close());
}
