import { wallClock } from '../../src/time/clock.js';
import { githubLog, gitlabLog, plainLog, type CiLog } from '../../runner/report/ci/log.js';
import type { CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { freshSeed } from '../../runner/shared/entropy.js';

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

/** Where CI services put the id that all jobs of one night share, including the one that collects. */
const PIPELINE_VARIABLES = [
  'GITHUB_RUN_ID',
  'CI_PIPELINE_ID',
  'BUILD_NUMBER',
  'BUILDKITE_BUILD_ID',
  // Unlike the id of the workflow, it stays the same when failed jobs are rerun.
  'CIRCLE_WORKFLOW_WORKSPACE_ID',
] as const;

/** The variables that count a job's attempts, with their value in the first. */
const ATTEMPT_VARIABLES = {
  GITHUB_RUN_ATTEMPT: 1,
  BUILDKITE_RETRY_COUNT: 0,
  AWS_BATCH_JOB_ATTEMPT: 1,
  SLURM_RESTART_COUNT: 0,
};

const ARRAY = 'array ';

/** The revision under test according to the CI service. Undefined outside CI. */
export function revisionIn(context: CliContext): string | undefined {
  return firstSet(REVISION_VARIABLES, context);
}

/** The CI pipeline that this command runs in. */
export function ciPipelineIn(context: CliContext): string | undefined {
  return firstSet(PIPELINE_VARIABLES, context);
}

/** What a shard records about its job. Outside CI, its array of jobs stands for the pipeline. */
export function pipelineIn(context: CliContext): { readonly pipeline?: string; readonly attempt?: number } {
  const { environment } = context;
  // A child of an array on AWS Batch has the id PARENT:INDEX.
  const array =
    firstSet(['SLURM_ARRAY_JOB_ID'], context) ?? /^(.+):\d+$/.exec(environment['AWS_BATCH_JOB_ID'] ?? '')?.[1];
  // A CI job may submit an array, and either may be retried.
  const retries = Object.entries(ATTEMPT_VARIABLES)
    .map(([name, first]) => Number(environment[name]) - first)
    .filter((count) => count >= 0);
  return defined({
    pipeline: ciPipelineIn(context) ?? (array && `${ARRAY}${array}`),
    attempt: retries.length === 0 ? undefined : retries.reduce((sum, count) => sum + count, 1),
  });
}

/** Whether a shard's pipeline is not the one that collects. That job is never part of the shards' array. */
export function isOtherPipeline(recorded: string | undefined, collecting: string | undefined): boolean {
  return recorded !== undefined && collecting !== undefined && recorded !== collecting && !recorded.startsWith(ARRAY);
}

function firstSet(names: readonly string[], { environment }: CliContext): string | undefined {
  return names.map((name) => environment[name]).find((value) => value !== undefined && value !== '');
}
