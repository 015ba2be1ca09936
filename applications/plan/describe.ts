/** What a run with `--app` says before it starts. */
import { PRIVATE_COPY } from '../../targets/deployment-target.js';
import {
  andList,
  faultNames,
  formatDuration,
  holdsText,
  plural,
  printable,
  type Plan,
  type Target,
} from '../../runner/index.js';
import type { Hold, SteppingPlan } from '../../src/history/holds.js';
import { isCompared, type AppFile } from '../file.js';

/** What a run will do to an application. The warning about its data comes first. */
export function introduction(file: AppFile, target: Target, plan: Plan): readonly string[] {
  const { seed, rate, concurrency } = plan;
  const hasLoad = plan.stepping?.isAll !== true;
  const tests = `${plural(file.tests.length, 'test')} of ${file.path}`;
  const pace = `${plural(concurrency, 'client')}${rate === 0 ? '' : `, at most ${plural(rate, 'call')} per second`}`;
  return [
    dataLine(target, plan, hasLoad),
    ...(hasLoad ? [`seed ${seed}: ${tests}, ${pace}, faults: ${faultNames(plan).join(', ') || 'none'}`] : []),
    ...replayLines(file, plan),
  ];
}

function dataLine({ deployment, instances = [] }: Target, plan: Plan, hasLoad: boolean): string {
  if (plan.ownership.data === 'users') {
    const where = andList(instances.flatMap(({ label, hasClients }) => (hasClients ? label : [])));
    return `The tests leave their data behind in ${where}${hasLoad ? ', for hundreds of ids' : ''}.`;
  }
  return deployment?.start === undefined ? PRIVATE_COPY : 'The services are a private copy. The application is not.';
}

/** What a dry run says about stepping. A real run announces it only once it has seen a statement. */
export function steppingLines(file: AppFile, plan: Plan): readonly string[] {
  const { stepping } = plan;
  if (stepping === undefined || plan.ownership.processes !== 'ours') return [];
  return stepping.isAll === true ? replayLines(file, plan) : [steppingLine(stepping, 'PostgreSQL, MySQL and Redis')];
}

export function steppingLine({ timeMs, hasFaults, holds = [] }: SteppingPlan, databases = 'database'): string {
  const kinds = hasFaults ? 'holds and lost replies' : 'holds';
  const first = holds.length === 0 ? '' : `, starting with the ${holdsWords(holds)} that failed`;
  return `stepping: ${kinds} at ${databases} statements, for at most ${formatDuration(timeMs)} before the load${first}`;
}

function replayLines({ tests }: AppFile, { stepping }: Plan): readonly string[] {
  if (stepping?.isAll !== true) return [];
  const names = tests.map(({ name }) => name);
  return [`Replaying only what failed: ${holdsWords(stepping.holds ?? [])} in ${andList(names, 8)}.`];
}

function holdsWords(holds: readonly Hold[]): string {
  const cuts = holds.filter(({ kind }) => kind === 'cut').length;
  return holdsText(holds.length - cuts, cuts);
}

/** Lists the tests in place of their calls, which cannot be planned. */
export function testsLines({ tests }: AppFile): readonly string[] {
  const lines = tests.map((test) => {
    const rounds = isCompared(test) ? 'pairs of calls and their serial orders' : `rounds of about ${test.calls} calls`;
    return `  ${test.name}: ${rounds} (${Object.keys(test.actions).join(', ')})`;
  });
  return ['Tests (the answers of the application decide what is called next):', ...lines.map(printable)];
}
