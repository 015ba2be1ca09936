/** Provides the server for a draft: that of `--at`, or a private copy of `--compose`. */
import { mkdtempSync, readdirSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusters, defined, learnSecretsOfNodes, lookUp, notice, type CliContext } from '../../../runner/index.js';
import { clientNodes, type Node } from '../../../src/control/cluster.js';
import type { Deployment, Guess } from '../../../src/control/deployment.js';
import { WrongGuess } from '../../../src/control/wrong-guess.js';
import { isUsageError } from '../../../src/errors.js';
import { realClock } from '../../../src/time/clock.js';
import { ServerLogs } from '../../trial/server-logs.js';
import { forClientFile, hinted } from '../../../targets/deployment.js';
import type { Inspection } from '../../../targets/recognize/ask.js';
import { confirmFront } from '../../../targets/recognize/fronts.js';
import { startAndAsk } from '../../../targets/recognize/recognize.js';
import { writeStartLogs } from '../../../targets/recognize/start-logs.js';
import { showLayout } from '../../../targets/resolve.js';
import type { Settings } from '../settings.js';
import { firstAnswer, type Start } from './first-answer.js';
import { Server } from './server.js';

const NO_FAULTS = { options: { nemesis: ['none'] }, firstCopy: undefined };

export interface Visit<T> {
  /** What the options say. They overrule the settings. */
  readonly target: Pick<Deployment, 'at' | 'compose' | 'service' | 'pull' | 'addressed'>;
  readonly settings: Settings;
  /** Throws unless this server has the API. It is needed only if several services of a copy might. */
  readonly recognize: (server: Server, signal: AbortSignal) => Promise<void>;
  /** Gets a server that has answered, after the login. */
  readonly work: (server: Server, waiting: (what: string) => void) => Promise<T>;
}

/** A copy is removed afterwards, however the visit ends. */
export async function visitServer<T>(visit: Visit<T>, context: CliContext): Promise<T> {
  const { service, port, leaveOut, alsoStart, internet, outside, prepare, command } = visit.settings;
  const chosen = defined({ service, port, leaveOut, alsoStart, internet, outside, prepare, command });
  const deployment = forClientFile({ isApplication: true, ...chosen, ...visit.target });
  const cluster = deployment.at === undefined ? 'compose' : 'at';
  const layout = await showLayout(cluster, deployment, context);
  const target = { provider: lookUp('cluster', cluster, clusters), deployment: hinted(deployment), layout };
  const question = { goal: 'try the requests', expected: undefined, ask: (nodes: Started) => useNodes(visit, nodes) };
  try {
    return await startAndAsk(target, question, NO_FAULTS, context);
  } catch (error) {
    if (!context.signal.aborted) keepLogs(error, context);
    throw error;
  }
}

/** There is no run in whose folder they could be. */
function keepLogs(error: unknown, context: CliContext): void {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-init-'));
  writeStartLogs(error, folder);
  if (readdirSync(folder).length === 0) rmdirSync(folder);
  else notice(context, `The logs of the copy are in ${folder}`);
}

type Started = Omit<Inspection, 'named'>;

async function useNodes<T>(visit: Visit<T>, { cluster, guess, limitMs, signal, waiting }: Started): Promise<T> {
  const { settings } = visit;
  const clock = realClock();
  learnSecretsOfNodes(cluster.nodes);
  const logs = await ServerLogs.fromNow({ cluster, clock }, settings.prepare !== undefined);
  const start = { cluster, clock, settings, signal, logs, limitMs, waiting: waiting ?? (() => undefined) };
  using server = new Server(await entranceOf(start, guess, visit.recognize), start);
  await firstAnswer(server, '/', start);
  try {
    await server.logIn();
    return await visit.work(server, start.waiting);
  } catch (error) {
    // An empty database is the usual reason why a fresh copy refuses everything.
    throw isUsageError(error) ? await logs.explain(error, false) : error;
  }
}

/** The node that gets the requests. */
async function entranceOf(start: Start, guess: Guess | undefined, recognize: Visit<unknown>['recognize']) {
  const [guessed] = clientNodes(start.cluster) as [Node];
  if (guess?.fronts === undefined || guess.fronts.length < 2) return guessed;
  const answering: Node[] = [];
  const attempt = async ([node = guessed]: readonly Node[], signal: AbortSignal): Promise<void> => {
    using server = new Server(node, { ...start, signal });
    await firstAnswer(server, '/', { ...start, signal });
    await recognize(server, signal);
    answering.push(node);
  };
  try {
    await confirmFront(start.cluster, { ...guess, doubtful: [] }, attempt, start);
    return guessed;
  } catch (error) {
    if (!(error instanceof WrongGuess)) throw error;
    const { serving = [] } = error.answers;
    return answering.find(({ instance }) => serving.includes(instance?.service ?? '')) ?? guessed;
  }
}
