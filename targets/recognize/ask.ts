import { clientNodes, labelOf, type Endpoint, type Node } from '../../src/control/cluster.js';
import type { Guess } from '../../src/control/deployment.js';
import { NeedsClient } from '../../src/control/needs-client.js';
import { hasDisposableData, isAddressedByUser, ownershipOf } from '../../src/control/ownership.js';
import { WrongGuess } from '../../src/control/wrong-guess.js';
import { hintOf, isUsageError, messageOf } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';
import type { KnownDatabase } from '../../src/plugin/known-database.js';
import { whyUnreachable } from '../../src/plugin/reach.js';
import type { Run } from '../../src/plugin/system.js';
import { realClock } from '../../src/time/clock.js';
import { heeding, within } from '../../src/time/within.js';
import { isBuiltInDatabase, knownDatabases, protocolOf } from '../../runner/registry/built-ins.js';
import { learnSecretsOfNodes } from '../../runner/shared/node-secrets.js';
import { andList, orList } from '../../runner/shared/text.js';
import type { StoredDeployed } from '../../runner/store/deployed.js';
import { speaksTls } from '../addresses.js';
import { TO_TEST_APPLICATION } from '../user-code.js';
import { keepTrying, refuseExited, waitFor, whileForming } from './complete.js';
import { confirmFront } from './fronts.js';
import { identify, isServing, speaksHttp } from './handshakes.js';
import { splitIntoClusters } from './split.js';

export type Database = NonNullable<StoredDeployed['database']>;

/** Nodes that have started. */
export interface Inspection extends Pick<Run, 'cluster' | 'waiting'> {
  /** The database that `--client` names. */
  readonly named: KnownDatabase | undefined;
  /** Absent if the nodes must stay as they are. */
  readonly guess: Guess | undefined;
  readonly signal: AbortSignal;
  /** The time for each step. */
  readonly limitMs: number;
}

/** The database whose handshake a node answers, or else what the node does instead. */
type Answer = KnownDatabase | string;

const HELP = 'Check the port, or write a client file (docs/guide/your-own-system.md) and add --client client.mjs.';
const WRITE_CLIENT = 'Run faultline init compose, and add --client client.mjs.';
const SUBSET_MS = 20_000;

const serviceOf = (node: Node): string => node.instance?.service ?? node.name;

/** Asks the nodes which database they run, and reads its settings. Throws WrongGuess if they correct the guess. */
export async function askNodes(inspection: Inspection): Promise<Database> {
  const { cluster, named } = inspection;
  await confirmTiers(inspection);
  const database = await databaseOf(inspection);
  const [name] = database.names;
  const inspect = whileForming(cluster, (signal) => database.inspect(cluster.nodes, signal, named !== undefined));
  try {
    const facts = await ask(inspection, `the settings of ${name}`, `cannot read the settings of ${name}`, inspect);
    return { name, ...facts };
  } catch (error) {
    // Each node would pass for a database of its own.
    if (error instanceof NeedsClient) throw error;
    throw asOtherProduct(error, name, inspection) ?? (await splitOf(database, inspection)) ?? error;
  }
}

/** Throws WrongGuess if the tier that answers a handshake is not the one with the clients. */
async function confirmTiers(inspection: Inspection): Promise<void> {
  const { cluster, guess, signal } = inspection;
  if (guess?.fronts === undefined) return;
  const attempt = async ([node]: readonly Node[], limit: AbortSignal): Promise<void> => {
    const answer = await answerOf(node as Node, { ...inspection, signal: limit });
    if (typeof answer === 'string') throw await refusalOf(node as Node, answer, inspection);
  };
  await confirmFront(cluster, guess, attempt, { clock: realClock(), signal });
}

/** If the project suggests a product that only speaks this database's protocol, the database's own hint misleads. */
function asOtherProduct(error: unknown, database: string, inspection: Inspection): Error | undefined {
  const name = withoutClient(inspection);
  if (name === undefined || protocolOf(name) !== database) return undefined;
  return usageError(messageOf(error), needsClientFile(name));
}

function needsClientFile(name: string): string {
  const help = `It looks like ${name}, which needs a client file. ${WRITE_CLIENT}`;
  const protocol = protocolOf(name);
  if (protocol === undefined) return help;
  return `${help}\n  To use the built-in client for its protocol instead, add --client ${protocol}.`;
}

/** The first of the likely servers speaks for all of them. Each doubtful one must answer like it. */
async function databaseOf(inspection: Inspection): Promise<KnownDatabase> {
  const { cluster, guess } = inspection;
  const nodes = clientNodes(cluster);
  const doubtful = nodes.filter((node) => guess?.doubtful.includes(serviceOf(node)));
  const likely = nodes.find((node) => !doubtful.includes(node));
  const asked = likely === undefined ? doubtful : [likely, ...doubtful];
  const answers: Answer[] = [];
  for (const node of asked) answers.push(await answerOf(node, inspection));
  const database = likely === undefined ? bestAnswer(answers, guess) : answers[0];
  if (typeof database !== 'object') throw await refusalOf(asked[0] as Node, database ?? '', inspection);
  const strangers = asked.filter((_, i) => answers[i] !== database);
  if (strangers.length === 0) return database;
  const why = `does not answer like ${database.names[0]}`;
  const dropped = Object.fromEntries(strangers.map((node) => [serviceOf(node), why]));
  const ports = Object.fromEntries(Object.entries(guess?.ports ?? {}).filter(([service]) => !(service in dropped)));
  throw new WrongGuess(strangers.map((node) => `${labelOf(node)} ${why}`).join(', and '), { dropped, ports });
}

/** Among the answers of doubtful nodes, the guessed database comes first, and then any other. */
function bestAnswer(answers: readonly Answer[], guess: Guess | undefined): Answer | undefined {
  const databases = answers.filter((answer) => typeof answer === 'object');
  return databases.find(({ names }) => names[0] === guess?.database) ?? databases[0] ?? answers[0];
}

/** Repeats an attempt until the time is up. `goal` is shown meanwhile, and `failure` starts the error's message. */
async function ask<T>(
  inspection: Inspection,
  goal: string,
  failure: string,
  attempt: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { cluster, limitMs, signal } = inspection;
  learnSecretsOfNodes(cluster.nodes);
  const attemptIfUp = async (inTime: AbortSignal): Promise<T> => {
    refuseExited(cluster);
    return attempt(inTime);
  };
  try {
    return await keepTrying(attemptIfUp, realClock(), within(limitMs, signal), waitFor(goal, inspection));
  } catch (error) {
    if (isUsageError(error)) throw error;
    throw usageError(`${failure}: ${messageOf(error)}`, hintOf(error) ?? HELP);
  }
}

function answerOf(node: Node, inspection: Inspection): Promise<Answer> {
  const { named } = inspection;
  const endpoint = node.endpoint('client');
  const possible = knownDatabases().filter(({ names }) => endpoint.usesTls !== true || speaksTls(names[0]));
  const candidates = named === undefined ? possible : [named];
  return ask(inspection, `${labelOf(node)} to answer`, `cannot recognize ${labelOf(node)}`, async (signal) => {
    const why = await whyUnreachable(endpoint);
    if (why !== undefined) throw new Error(why);
    const expected = await expectedAt(endpoint, inspection, signal);
    if (expected !== undefined) return expected;
    // The handshakes must come after the sign that the server has started.
    const isUp = await hasStarted(endpoint, inspection, signal);
    const found = await identify(endpoint, candidates, signal);
    const unknown = `does not answer like ${orList(candidates.map(({ names }) => names[0]))}`;
    if (found === 'tls' && endpoint.usesTls === true) return unknown;
    if (found === 'tls') return `accepts only TLS on this port, which needs ${forTls(inspection)}`;
    if (found === undefined && !isUp) throw new Error(`it ${unknown}`);
    return found ?? unknown;
  });
}

function forTls({ cluster, named }: Inspection): string {
  const mayBeS3 = isAddressedByUser(ownershipOf(cluster)) && speaksTls(named?.names[0]);
  return mayBeS3 ? 'a client file, or https:// in the address of an S3 store' : 'a client file';
}

/** Whether a failed handshake is final. Only a new copy may still be starting. */
async function hasStarted(endpoint: Endpoint, inspection: Inspection, signal: AbortSignal): Promise<boolean> {
  const { cluster, guess, named } = inspection;
  if (!hasDisposableData(cluster) || withoutClient(inspection) !== undefined) return true;
  // CockroachDB serves other protocols on the same port well before that of PostgreSQL.
  const isSureToAnswer = named !== undefined && protocolOf(guess?.database) === named.names[0];
  return !isSureToAnswer && isServing(endpoint, signal);
}

/**
 * Tries only the database that the project suggests, after those of plug-ins, which may share its protocol. Foreign
 * handshakes take seconds, and leave complaints in the server's log.
 */
async function expectedAt(endpoint: Endpoint, { guess, named }: Inspection, signal: AbortSignal) {
  const guessed = knownDatabases().find(({ names }) => names[0] === guess?.database);
  if (guessed === undefined) return undefined;
  const likely = knownDatabases().filter((database) => database === guessed || !isBuiltInDatabase(database));
  const found = await identify(endpoint, named === undefined ? likely : [named], signal);
  return found === 'tls' ? undefined : found;
}

/** The database that the nodes seem to run, if faultline has no client for it. Waiting for one would be in vain. */
function withoutClient({ guess, named }: Inspection): string | undefined {
  const isKnown = knownDatabases().some(({ names }) => names[0] === guess?.database);
  return isKnown || named !== undefined ? undefined : guess?.database;
}

async function refusalOf(node: Node, answer: string, inspection: Inspection): Promise<Error> {
  const name = withoutClient(inspection);
  const endpoint = node.endpoint('client');
  const mayBeApplication = name === undefined && inspection.named === undefined && endpoint.usesTls !== true;
  const isWeb = mayBeApplication && (await speaksHttp(endpoint, inspection.signal));
  const usual = isWeb ? `It answers HTTP. ${TO_TEST_APPLICATION}\n  If you meant a database: ${HELP}` : HELP;
  const help = name === undefined ? usual : needsClientFile(name);
  const other = inspection.guess === undefined ? '' : '\n  To test another service, name it with --service.';
  return usageError(`${labelOf(node)} ${answer}`, help + other);
}

/** Finds out whether the settings could not be read because the guessed nodes are several clusters. */
async function splitOf(database: KnownDatabase, inspection: Inspection): Promise<WrongGuess | undefined> {
  const { cluster, guess, named, signal } = inspection;
  if (guess === undefined || guess.parts.length < 2 || signal.aborted) return undefined;
  // That job may have been meant to join them.
  if ((await cluster.jobs?.())?.failure !== undefined) return undefined;
  inspection.waiting?.('the servers to say which of them belong together');
  const clusters = await splitIntoClusters(guess.parts, (services) => {
    const nodes = cluster.nodes.filter((node) => services.includes(serviceOf(node)));
    const inTime = within(SUBSET_MS, signal);
    return heeding(inTime, database.inspect(nodes, inTime, named !== undefined)).then(
      () => true,
      () => false,
    );
  });
  if (clusters === undefined) return undefined;
  const names = clusters.map((services) => (services.length === 1 ? services.join() : `(${services.join(', ')})`));
  return new WrongGuess(`${andList(names)} do not form one cluster`, { clusters, ports: guess.ports ?? {} });
}
