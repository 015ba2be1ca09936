/** Makes a system and a test of the test file for `--app`. */
import { readFile } from 'node:fs/promises';
import { APP_WORKLOAD, defined, type TargetTest } from '../runner/index.js';
import { isUsageError } from '../src/errors.js';
import { usageError } from '../src/options/option-spec.js';
import type { DeployedSystem } from '../src/plugin/known-database.js';
import type { Run } from '../src/plugin/system.js';
import { knownSecrets } from '../src/secrets/known.js';
import { importUserFile } from '../targets/client-file/import-file.js';
import { membersOf } from '../targets/client-file/members.js';
import { mistake } from '../targets/client-file/mistake.js';
import type { UserCode } from '../targets/user-code.js';
import { addressedIn } from './addressed.js';
import { Session } from './client.js';
import { refuseUnusedFunctions } from './commands.js';
import { DRAFT_TEST, readAppFile, type AppFile } from './file.js';
import { applicationTest } from './test.js';
import { aroundTrial } from './trial/started.js';
import { tryTests } from './trial/trial.js';
import { workloadOf } from './play/workload.js';

const NOT_FOR_APPLICATIONS = 'an application does not get it unless --nemesis names it';

/** A loaded test file. */
export interface Application extends UserCode {
  readonly file: AppFile;
  readonly system: DeployedSystem;
  readonly test: TargetTest;
}

/** Throws a usage error that says what to change. `chosen` are the names in `--tests`. */
export async function loadApplication(path: string, chosen: readonly string[] | undefined): Promise<Application> {
  const module = await inFile(path, () => importUserFile(path, 'test file'));
  const file = await inFile(path, async () => readAppFile(path, module, chosen));
  await inFile(path, async () => refuseUnusedFunctions(membersOf(module), await readFile(path, 'utf8')));
  refuseDraft(file);
  const { prepare, command, startEnv, startMs, mayReach, needsPrivileges } = file;
  const commands = defined({ prepare, command, startEnv, startMs, mayReach, needsPrivileges });
  knownSecrets().addNames(file.tests.flatMap(({ name, actions }) => [name, ...Object.keys(actions)]));
  const { service, port, neverKill, alsoKill, leaveOut, alsoStart, internet, outside } = file;
  const addressed = addressedIn(file);
  const sessionOf = sessionsOf(file);
  return {
    path,
    file,
    commands,
    onlyInCopy: file.onlyInCopy === true,
    traits: {},
    warnings: [],
    impliedOptions: ['workload'],
    choice: {
      isApplication: true,
      ...commands,
      ...defined({ service, port, neverKill, alsoKill, leaveOut, alsoStart, internet, outside, addressed }),
    },
    system: systemOf(file, sessionOf),
    test: applicationTest(
      file,
      workloadOf(file, (run) => sessionOf(run).survey),
    ),
    tryOut: (run, _copyId, signal) => inFile(path, () => tryTests(new Session(file, run), signal)),
  };
}

function refuseDraft({ path, tests }: AppFile): void {
  if (!tests.some(({ name }) => name === DRAFT_TEST)) return;
  throw usageError(
    `${path} still has the example test ${DRAFT_TEST}`,
    'Put the paths of your application and a rule into that test, and name it after what it checks.',
  );
}

/** Returns a function that gives each run its own session. */
function sessionsOf(file: AppFile): (run: Run) => Session {
  const sessions = new WeakMap<Run['cluster'], Session>();
  return (run) => {
    const session = sessions.get(run.cluster) ?? new Session(file, run);
    sessions.set(run.cluster, session);
    return session;
  };
}

function systemOf(file: AppFile, sessionOf: (run: Run) => Session): DeployedSystem {
  return {
    workloads: [APP_WORKLOAD],
    failover: false,
    countsOnRestarts: true,
    ...defined({ ignoredLogPatterns: file.ignoredLogPatterns }),
    hasUnlinkedNodes: true,
    onlyIfNamed: { clock: NOT_FOR_APPLICATIONS, disk: NOT_FOR_APPLICATIONS, memory: NOT_FOR_APPLICATIONS },
    footprint: () => 'new data for each of several hundred rounds, and that data stays behind',
    client: {
      setup(run, signal) {
        const session = sessionOf(run);
        return aroundTrial(session, () => inFile(file.path, () => tryTests(session, signal)), signal);
      },
      // Every call of the trial has its own limit.
      setupMs: Infinity,
      limits: (run) => sessionOf(run).limits,
      open: ({ node }, run, signal) => sessionOf(run).open(node, signal),
    },
  };
}

/** Names the file in the message about a mistake. */
async function inFile<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!isUsageError(error)) throw error;
    throw mistake(`${path}: ${error.message}`, error.hint ?? 'Correct the name.');
  }
}
