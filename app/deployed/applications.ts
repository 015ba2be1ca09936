/** Keeps the loaded test files of `--app`, so that planning and checking can look them up without waiting. */
import type { Ownership } from '../../src/control/ownership.js';
import { usageError } from '../../src/options/option-spec.js';
import type { Workload } from '../../src/plugin/workload.js';
import { workloads } from '../registry/built-ins.js';
import { lookUp } from '../shared/suggest.js';
import { APP_WORKLOAD } from '../store/app-tests.js';
import type { Application } from './application/load.js';

/** The options, or the fields of a plan, that name an application's tests. */
export interface NamedTests {
  readonly app?: string | undefined;
  readonly tests?: readonly string[] | undefined;
}

/** The test that `faultline init app` drafts. Its paths are made up, so no run starts while it has this name. */
export const DRAFT_TEST = 'RENAME_ME';

export const TO_TEST_APPLICATION = 'To test an application, run faultline init app, and add --app with its file.';

const loaded = new Map<string, Application>();

const keyOf = ({ app, tests }: NamedTests): string => JSON.stringify([app, tests]);

/** Loads the file that `--app` names, once. Returns undefined without that option. */
export async function useApplication(named: NamedTests): Promise<Application | undefined> {
  if (named.app !== undefined && !loaded.has(keyOf(named))) {
    const { loadApplication } = await import('./application/load.js');
    const application = await loadApplication(named.app, named.tests);
    if (application.file.tests.some(({ name }) => name === DRAFT_TEST))
      throw usageError(
        `${named.app} still has the example test ${DRAFT_TEST}`,
        'Put the paths of your application and a rule into that test, and name it after what it checks.',
      );
    loaded.set(keyOf(named), application);
  }
  return applicationOf(named);
}

/** Throws a usage error if the loaded file must not run on such nodes. Call it before anything starts. */
export function requireCopyIfAsked(named: NamedTests, { data }: Ownership): void {
  if (applicationOf(named)?.file.onlyInCopy !== true || data === 'disposable') return;
  throw usageError(
    `${named.app} may run only in a private copy, because its requests could reach existing data`,
    'Use --compose FILE, or draft the file again with --at. If the requests can do no harm on this server, remove ' +
      'this line from the file: export const onlyInCopy = true;',
  );
}

/** Returns what `useApplication` has loaded, or undefined without `--app`. */
export function applicationOf(named: NamedTests): Application | undefined {
  const application = loaded.get(keyOf(named));
  if (named.app !== undefined && application === undefined) throw new Error(`${named.app} has not been loaded`);
  return application;
}

/** The commands of a test file, which a plan does not store. There are none unless the file has been loaded. */
export function loadedCommands(named: NamedTests): Application['commands'] {
  return loaded.get(keyOf(named))?.commands ?? {};
}

/** The workload of a plan: the tests of its application, or else the registered one of that name. */
export function workloadIn(plan: NamedTests & { readonly workload: string }): Workload {
  const application = plan.workload === APP_WORKLOAD ? applicationOf(plan) : undefined;
  return application?.workload ?? lookUp('workload', plan.workload, workloads);
}
