import type { Capability } from '../../../src/control/capability.js';
import type { Cluster } from '../../../src/control/cluster.js';
import type { Deployment, Layout } from '../../../src/control/deployment.js';
import type { HostReport } from '../../../src/control/host-report.js';
import type { ClusterProvider } from '../../../src/control/provider.js';
import { WrongGuess } from '../../../src/control/wrong-guess.js';
import type { KnownDatabase } from '../../../src/plugin/known-database.js';
import { realClock } from '../../../src/time/clock.js';
import { notice, type CliContext } from '../../shared/context.js';
import { blameJob, mentioningJobs } from '../../shared/jobs.js';
import { logWaits, showWaits } from '../../shared/waiting.js';
import { askNodes, type Database } from './ask.js';
import { knownDatabase } from '../clients.js';
import { firstAnswerMs } from './complete.js';
import { EarlyStart } from './early-start.js';
import { DISK_NEEDS, expectedNeeds, possibleNeeds, type FaultOptions } from './expected-needs.js';
import type { FirstCopy } from './first-copy.js';
import { resolveHosts } from '../resolve-hosts.js';

interface Target {
  readonly provider: ClusterProvider;
  readonly deployment: Deployment;
  readonly layout: Layout;
}

/** The runs for which the settings are read, and where a copy may wait for the first of them. */
interface Purpose {
  readonly options: FaultOptions;
  readonly firstCopy: FirstCopy | undefined;
}

/** Finds out which known database the nodes run, and reads its settings. `named` is the one that `--client` names. */
export async function recognize(
  target: Target,
  named: KnownDatabase | undefined,
  purpose: Purpose,
  context: CliContext,
): Promise<Database> {
  const { provider, deployment, layout } = target;
  const { firstCopy } = purpose;
  const { signal } = context;
  const expected = named ?? knownDatabase(layout.guess?.database);
  for (const [service, command] of Object.entries(layout.guess?.commands ?? {}))
    expected?.checkCommand?.(service, command);
  const isCopy = deployment.compose !== undefined;
  const keeper = isCopy && firstCopy?.isWanted === true ? firstCopy : undefined;
  const laterNeeds = isCopy ? await prepareCopy(target, expected, purpose, keeper !== undefined, context) : [];

  using display = showWaits(context);
  const start = new EarlyStart();
  const logWait = logWaits(start.log);
  const waiting = (what: string): void => {
    logWait(what);
    display.waiting(what);
  };
  let database: Database;
  try {
    const request = { nodeCount: layout.instances.length, deployment, laterNeeds, waiting, signal };
    database = await ask(await start.provision(provider, request), layout, named, waiting, signal);
  } catch (error) {
    if (isCopy) display.waiting('the copy to be removed');
    throw await start.abandon(error);
  } finally {
    logWait();
  }
  if (keeper !== undefined) {
    keeper.keep(start, database);
    return database;
  }
  if (isCopy) display.waiting('the copy to be removed');
  await start.remove();
  return database;
}

/** Makes room for a new copy. Returns what it must be prepared for, if it `isKept` for the first run. */
async function prepareCopy(
  target: Target,
  expected: KnownDatabase | undefined,
  { options, firstCopy }: Purpose,
  isKept: boolean,
  context: CliContext,
): Promise<readonly Capability[]> {
  await firstCopy?.remove();
  const host = await examine(target, options, context);
  const needs = isKept ? withoutMissingDisks(expectedNeeds(options, target.layout.instances, expected), host) : [];
  notice(context, "Starting a private copy to read the database's settings ...");
  return needs;
}

/** Builds the helper image if it is missing. The provider remembers its probes for the planning. */
function examine({ provider, deployment, layout }: Target, options: FaultOptions, context: CliContext) {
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

async function ask(
  cluster: Cluster,
  { guess, startMs }: Layout,
  named: KnownDatabase | undefined,
  showWait: (what: string) => void,
  signal: AbortSignal,
): Promise<Database> {
  using _hosts = resolveHosts(cluster);
  const limitMs = firstAnswerMs(cluster.provider, startMs);
  const waiting = mentioningJobs(cluster, realClock(), showWait);
  try {
    return await askNodes({ cluster, waiting, named, guess, signal, limitMs });
  } catch (error) {
    throw signal.aborted || error instanceof WrongGuess ? error : await blameJob(cluster, error);
  }
}
