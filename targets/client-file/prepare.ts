/** The order in which a user's client is set up and tried. `trial.ts` has the single steps. */
import { hasDisposableData } from '../../src/control/ownership.js';
import { FaultlineError } from '../../src/errors.js';
import { BATCH, DELETE_KEY, SCAN } from '../../src/history/key-value.js';
import { FOLLOWED_PARTITION } from '../../src/history/log/followers.js';
import { canPromise } from '../../runner/registry/built-ins.js';
import { STRICT } from '../../runner/registry/promises.js';
import type { ClientsAt } from '../load-trial.js';
import { FileClient } from './client.js';
import { describeError } from './error-text.js';
import { outagesOf } from './outages.js';
import type { ClientFileSession } from './session.js';
import { ClientFileTrial, WRONG_ANSWER } from './trial.js';

/** Each attempt with the largest values may store megabytes, and the system has just worked, so there are few. */
const LARGEST_VALUES_MS = 3000;

/**
 * Prepares a run: waits for `ready`, calls `setup`, and tries each operation at each node. A cluster that is still
 * starting gets time. Throws a usage error that says what to change.
 */
export async function prepare(session: ClientFileSession, signal: AbortSignal): Promise<void> {
  const trial = await setUp(session, signal);
  await using relayed = await trial.relayProgram();
  if (relayed !== undefined) await trial.requireAddress(relayed);
  try {
    await tryOperations(trial, session);
    await tryShapedKeys(trial, session);
  } catch (error) {
    if (!(error instanceof FaultlineError) || error.code !== WRONG_ANSWER) throw error;
    const blamesServer = session.file.isTrusted || (await trial.passesAtTimes());
    if (!blamesServer) throw error;
    session.wrongAnswer = describeError(error);
    await trial.retry((attempt) => trial.resetKeyless(attempt));
  }
  await trial.refuseHiddenErrors(relayed);
  for (const key of fixedKeysOf(session)) await trial.retry(() => trial.create(key));
  await trial.checkDurability();
  session.isOnTrial = false;
}

/** Makes the checks for which the trial had no script. Throws a usage error that says what to change. */
export async function examine(session: ClientFileSession, signal: AbortSignal): Promise<void> {
  const clients: ClientsAt = {
    async *outagesAt(home) {
      yield* outagesOf(session, await session.writerFor(home, signal).catch(() => home), signal);
    },
    open: (home, limit) => FileClient.opened(session, home, limit),
  };
  await session.loadTrial.finish(clients, signal);
}

/** The keys of the workload, and the partition of its followers if the run has any. */
function fixedKeysOf({ workload, run }: ClientFileSession): readonly string[] {
  const { fixedKeys = [], operations } = workload;
  const trims = 'trim' in operations && run.system.client.operations?.includes('trim') === true;
  return trims && hasDisposableData(run.cluster) ? [...fixedKeys, FOLLOWED_PARTITION] : fixedKeys;
}

async function tryOperations(trial: ClientFileTrial, session: ClientFileSession): Promise<void> {
  const { nodes, sizes } = session;
  // An adapter has no `primary`, so it may leave it to the other nodes to refuse its calls.
  if (session.file.adapter !== undefined) return trial.runScriptAnywhere();
  await trial.retry(() => trial.examine());
  let key = '';
  for (const node of nodes) key = await trial.retry((attempt) => trial.runScript(node, attempt));
  for (const node of nodes.slice(0, -1)) await trial.retry(() => trial.readElsewhere(node, key));
  if (sizes !== undefined) await trial.retry(() => trial.tryLargestValues(sizes), 'the trial', LARGEST_VALUES_MS);
  await trial.retry(() => trial.refusePartialCommits());
  if (session.functions['remove'] !== undefined && session.keys.size > 0) await trial.retry(() => trial.remove(key));
}

async function tryShapedKeys(trial: ClientFileTrial, session: ClientFileSession): Promise<void> {
  const { workload, run } = session;
  if (workload.operations[SCAN]?.packing === undefined || run.promise !== undefined) return;
  const hasRanges = session.has(SCAN) || session.has(BATCH);
  if (hasRanges) await trial.retry(() => trial.tryScansAndBatches());
  const hasLargeShapes = (hasRanges || session.has(DELETE_KEY)) && hasDisposableData(run.cluster);
  session.takesLongKeys = hasLargeShapes && (await trial.takesLongKeys());
}

/** Resolves once the operations have worked at any node. Whether they are sound is left to `prepare`. */
export async function tryOut(session: ClientFileSession, signal: AbortSignal): Promise<void> {
  const trial = await setUp(session, signal);
  await trial.runScriptAnywhere();
}

async function setUp(session: ClientFileSession, signal: AbortSignal): Promise<ClientFileTrial> {
  const trial = new ClientFileTrial(session, signal);
  await session.begin(signal);
  await trial.retry(() => trial.ready(), 'ready to return');
  if (session.functions['setup'] !== undefined)
    await session.setups.once(session, () => trial.retry((attempt) => trial.setup(attempt), 'setup'));
  return trial;
}

/** Makes one change and one read at every node. Their results are left to the checkers. */
export async function probe(session: ClientFileSession, signal: AbortSignal): Promise<void> {
  const trial = new ClientFileTrial(session, signal);
  // A database with a single writer, such as SQLite, aborts transactions that overlap, even on different keys.
  if (canPromise(session.workload.name, STRICT)) for (const node of session.nodes) await trial.probe(node);
  else await Promise.all(session.nodes.map((node) => trial.probe(node)));
}
