import type { Capability } from '../../src/control/capability.js';
import type { Cluster } from '../../src/control/cluster.js';
import type { Deployment, Guess, Layout } from '../../src/control/deployment.js';
import type { HostReport } from '../../src/control/host-report.js';
import type { ClusterProvider } from '../../src/control/provider.js';
import { WrongGuess } from '../../src/control/wrong-guess.js';
import type { KnownDatabase } from '../../src/plugin/known-database.js';
import { realClock } from '../../src/time/clock.js';
import { ownershipOn, traitsOfCluster } from '../../runner/registry/cluster-facts.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { blameJob, mentioningJobs } from '../../runner/shared/jobs.js';
import { logWaits, showWaits } from '../../runner/shared/waiting.js';
import { knownDatabase } from '../known-database.js';
import { askNodes, type Database, type Inspection } from './ask.js';
import { firstAnswerMs } from './complete.js';
import { EarlyStart } from './early-start.js';
import { DISK_NEEDS, expectedNeeds, possibleNeeds, type FaultOptions, type UsualDatabase } from './expected-needs.js';
import type { FirstCopy } from './first-copy.js';
import { confirmFront } from './fronts.js';
import { fileAttempt, type FileOnTrial } from './try-file.js';
import { PORTS } from '../system.js';
import { resolveHosts } from '../resolve-hosts.js';
import { admitClients, unlessBreached } from '../../runner/shared/breach.js';

export interface Candidate {
  readonly provider: ClusterProvider;
  readonly deployment: Deployment;
  readonly layout: Layout;
  /** The user's files whose code may ask the nodes. By default, these are all that were loaded. */
  readonly files?: readonly string[];
}

/** The runs for which the settings are read, and where a copy may wait for the first of them. */
interface Purpose {
  readonly options: FaultOptions;
  readonly firstCopy: FirstCopy | undefined;
}

/** What the nodes are started for. */
interface Question<T> {
  /** Completes "Starting a private copy to". */
  readonly goal: string;
  readonly expected: UsualDatabase | undefined;
  readonly ask: (nodes: Omit<Inspection, 'named'>, copyId: string) => Promise<T>;
}

/** Finds out which known database the nodes run, and reads its settings. `named` is the one that `--client` names. */
export function recognize(
  candidate: Candidate,
  named: KnownDatabase | undefined,
  purpose: Purpose,
  context: CliContext,
): Promise<Database> {
  const { guess } = candidate.layout;
  const expected = named ?? knownDatabase(guess?.database);
  for (const [service, command] of Object.entries(guess?.commands ?? {})) expected?.checkCommand?.(service, command);
  const ask: Question<Database>['ask'] = (nodes) => askNodes({ ...nodes, named });
  return startAndAsk(candidate, { goal: "read the database's settings", expected, ask }, purpose, context);
}

/** Tries a client file at the tiers of a copy. Throws WrongGuess unless the guessed tiers are right. */
export function tryFileAtTiers(
  candidate: Candidate,
  guess: Guess,
  file: FileOnTrial,
  purpose: Purpose,
  context: CliContext,
): Promise<void> {
  const { system } = file;
  const expected = {
    usuallySurvivesPower: () => system.survivesPower?.({}, candidate.layout.instances.length) === true,
  };
  const ask: Question<void>['ask'] = ({ cluster, waiting, signal }, copyId) =>
    confirmFront(cluster, guess, fileAttempt(file, { cluster, ...(waiting && { waiting }) }, copyId), {
      clock: realClock(),
      signal,
    });
  return startAndAsk(candidate, { goal: 'try the client at its tiers', expected, ask }, purpose, context);
}

/** Provisions the nodes without faults for a question. A copy is then kept for the first run, or removed. */
export async function startAndAsk<T>(
  candidate: Candidate,
  question: Question<T>,
  purpose: Purpose,
  context: CliContext,
): Promise<T> {
  const { provider, deployment, layout } = candidate;
  const { firstCopy } = purpose;
  const { signal } = context;
  const isCopy = ownershipOn(provider.name, deployment).data === 'disposable';
  const keeper = isCopy && firstCopy?.isWanted === true ? firstCopy : undefined;
  const laterNeeds = isCopy ? await prepareCopy(candidate, question, purpose, keeper !== undefined, context) : [];

  using display = showWaits(context);
  const start = new EarlyStart();
  const logWait = logWaits(start.log);
  const waiting = (what: string): void => {
    logWait(what);
    display.waiting(what);
  };
  let answer: T;
  try {
    // The user's client may turn out to be one that only the nodes can cut off.
    const wantsClientLinks = laterNeeds.length > 0 && purpose.options.client !== undefined;
    const request = { nodeCount: layout.instances.length, deployment, laterNeeds, wantsClientLinks, waiting, signal };
    const ask = (nodes: Omit<Inspection, 'named'>): Promise<T> => question.ask(nodes, start.runId);
    answer = await askStarted(await start.provision(provider, request), candidate, ask, waiting, signal);
  } catch (error) {
    if (isCopy) display.waiting('the copy to be removed');
    throw await start.abandon(error);
  } finally {
    logWait();
  }
  if (keeper !== undefined) {
    keeper.keep(start, layout.instances);
    return answer;
  }
  if (isCopy) display.waiting('the copy to be removed');
  await start.remove();
  return answer;
}

/** Makes room for a new copy. Returns what it must be prepared for, if it `isKept` for the first run. */
async function prepareCopy(
  candidate: Candidate,
  { goal, expected }: Question<unknown>,
  { options, firstCopy }: Purpose,
  isKept: boolean,
  context: CliContext,
): Promise<readonly Capability[]> {
  await firstCopy?.remove();
  const host = await examine(candidate, options, context);
  const { instances, guess } = candidate.layout;
  const commands = Object.values(guess?.commands ?? {});
  const needs = isKept ? withoutMissingDisks(expectedNeeds(options, instances, expected, commands), host) : [];
  notice(context, `Starting a private copy to ${goal} ...`);
  return needs;
}

/** Builds the helper image if it is missing. The provider remembers its probes for the planning. */
function examine({ provider, deployment, layout }: Candidate, options: FaultOptions, context: CliContext) {
  const nodeCount = layout.instances.length;
  return provider.examine({
    nodeCount,
    deployment,
    keepsPower: !possibleNeeds(options, nodeCount).includes('power-loss'),
    prepare: (line) => notice(context, line),
    signal: context.signal,
  });
}

/** No plan will ask for a file system that the engine cannot mount, and the attempt would end the start. */
function withoutMissingDisks(needs: readonly Capability[], { capabilities }: HostReport): readonly Capability[] {
  return needs.filter((need) => !DISK_NEEDS.includes(need) || capabilities.get(need)?.ok === true);
}

async function askStarted<T>(
  cluster: Cluster,
  { layout: { guess, startMs }, files }: Candidate,
  ask: (nodes: Omit<Inspection, 'named'>) => Promise<T>,
  showWait: (what: string) => void,
  signal: AbortSignal,
): Promise<T> {
  using _hosts = resolveHosts(cluster);
  using clients = admitClients(cluster, PORTS.ports, traitsOfCluster(cluster.provider), files);
  const limitMs = firstAnswerMs(cluster.provider, startMs);
  const waiting = mentioningJobs(cluster, realClock(), showWait);
  try {
    return await unlessBreached(cluster, signal, (limit) =>
      clients.run(() => ask({ cluster, waiting, guess, signal: limit, limitMs })),
    );
  } catch (error) {
    throw signal.aborted || error instanceof WrongGuess ? error : await blameJob(cluster, error);
  }
}
