import { wallClock } from '../../src/time/clock.js';
import { githubLog, gitlabLog, plainLog, type CiLog } from '../report/ci/log.js';
import type { CliContext } from '../shared/context.js';
import { defined } from '../shared/defined.js';
import { freshSeed } from '../shared/entropy.js';

export function isGithub({ environment }: CliContext): boolean {
  return environment['GITHUB_ACTIONS'] === 'true';
}

export function ciLog(context: CliContext, id: string): CiLog {
  if (isGithub(context)) return githubLog(`${id}-${freshSeed().toString(36)}`);
  return context.environment['GITLAB_CI'] === 'true'
    ? gitlabLog(() => Math.floor(wallClock().getTime() / 1000))
    : plainLog;
}

/** The variables in which CI services name the commit being built. */
const REVISION_VARIABLES = [
  'GITHUB_SHA',
  'CI_COMMIT_SHA',
  'BUILDKITE_COMMIT',
  'CIRCLE_SHA1',
  'GIT_COMMIT',
  'BUILD_SOURCEVERSION',
  'BITBUCKET_COMMIT',
  'DRONE_COMMIT_SHA',
  'SEMAPHORE_GIT_SHA',
  'TRAVIS_COMMIT',
] as const;

/** Where GitHub, GitLab and Jenkins put the number that all jobs of one night share. */
const PIPELINE_VARIABLES = ['GITHUB_RUN_ID', 'CI_PIPELINE_ID', 'BUILD_NUMBER'] as const;

/** The revision under test according to the CI service. Undefined outside CI. */
export function revisionIn(context: CliContext): string | undefined {
  return firstSet(REVISION_VARIABLES, context);
}

export function pipelineIn(context: CliContext): { readonly pipeline?: string; readonly attempt?: number } {
  const attempt = Number(context.environment['GITHUB_RUN_ATTEMPT']);
  return defined({ pipeline: firstSet(PIPELINE_VARIABLES, context), attempt: attempt > 0 ? attempt : undefined });
}

function firstSet(names: readonly string[], { environment }: CliContext): string | undefined {
  return names.map((name) => environment[name]).find((value) => value !== undefined && value !== '');
}
