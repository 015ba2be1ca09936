/** `--shard auto`: reads a job's place among its siblings from the variables of the service that started it. */
import { integer, usageError } from '../../src/options/option-spec.js';
import { MAX_SHARDS, type Shard, type ShardRequest } from '../../src/options/test-option-values.js';
import type { CliContext } from '../../runner/shared/context.js';

type Environment = CliContext['environment'];

interface Service {
  readonly name: string;
  /** The variable with the job's number. */
  readonly index: string;
  /** The variable with the number of jobs, if the service has one. */
  readonly total?: string;
  /** The number of the first job. Slurm lets the user choose it. */
  readonly first: 0 | 1 | 'slurm';
}

const SERVICES: readonly Service[] = [
  { name: 'GitLab', index: 'CI_NODE_INDEX', total: 'CI_NODE_TOTAL', first: 1 },
  { name: 'CircleCI', index: 'CIRCLE_NODE_INDEX', total: 'CIRCLE_NODE_TOTAL', first: 0 },
  { name: 'Buildkite', index: 'BUILDKITE_PARALLEL_JOB', total: 'BUILDKITE_PARALLEL_JOB_COUNT', first: 0 },
  { name: 'AWS Batch', index: 'AWS_BATCH_JOB_ARRAY_INDEX', total: 'AWS_BATCH_JOB_ARRAY_SIZE', first: 0 },
  { name: 'Slurm', index: 'SLURM_ARRAY_TASK_ID', total: 'SLURM_ARRAY_TASK_COUNT', first: 'slurm' },
  { name: 'Kubernetes', index: 'JOB_COMPLETION_INDEX', first: 0 },
];

const BY_HAND = 'name the shard yourself, as in --shard 2/5.';

/** The shard of this job. Throws a usage error that names the variables if they are missing or disagree. */
export function autoShard({ of }: ShardRequest, source: string, environment: Environment): Shard {
  const trimmed = Object.entries(environment).map(([name, value = '']) => [name, value.trim()] as const);
  const values = new Map(trimmed.filter(([, value]) => value !== ''));
  // GitLab leaves out the index of a job without `parallel`.
  if (values.get('CI_NODE_TOTAL') === '1' && !values.has('CI_NODE_INDEX')) values.set('CI_NODE_INDEX', '1');
  const variables = { values, label: `${source} auto${of === undefined ? '' : `/${of}`}` };
  const present = SERVICES.filter(({ index }) => values.has(index));
  // The tasks of an array inherit the variables of the CI job that submitted them, in which it is job 1 of 1.
  const divided = present.filter(({ total = '' }) => values.get(total) !== '1');
  const [service, other] = divided.length > 0 ? divided : present.slice(0, 1);
  if (service === undefined) throw noService(variables);
  if (other !== undefined)
    throw usageError(
      `${variables.label}: both ${service.name} and ${other.name} number this job ` +
        `(${settings([service.index, other.index], variables)})`,
      `Unset one of the variables, or ${BY_HAND}`,
    );
  return shardOn(service, of, variables);
}

interface Variables {
  /** Those that are not empty. */
  readonly values: ReadonlyMap<string, string>;
  /** The option as the user wrote it, for messages. */
  readonly label: string;
}

function shardOn({ name, index, total, first }: Service, asked: number | undefined, variables: Variables): Shard {
  const { values, label } = variables;
  const count = total !== undefined && values.has(total) ? numberIn(total, variables, 1, MAX_SHARDS) : undefined;
  const of = asked ?? count;
  if (of === undefined)
    throw usageError(
      `${label}: ${index} is set, but ` +
        (total === undefined ? `${name} does not tell a job how many there are` : `${total} is not`),
      'Add the number of jobs, as in --shard auto/20.',
    );
  if (count !== undefined && count !== of)
    throw usageError(`${label}: ${name} started another number of jobs (${total}=${count})`, 'Use --shard auto.');
  const part = 1 + (first === 'slurm' ? slurmPosition(of, variables) : numberIn(index, variables) - first);
  if (!Number.isInteger(part) || part < 1 || part > of)
    throw usageError(
      `${label}: this job is not one of ${of} (${settings([index, total ?? []].flat(), variables)})`,
      count === undefined
        ? 'The number after auto/ must be the number of jobs.'
        : `These are not the values that ${name} sets. Correct them, or ${BY_HAND}`,
    );
  return { part, of };
}

/** Counts from 0. A task sees only the bounds of its array, so with gaps it cannot know how many tasks precede it. */
function slurmPosition(count: number, variables: Variables): number {
  const read = (name: string, min = 0): number => numberIn(`SLURM_ARRAY_TASK_${name}`, variables, min);
  const min = read('MIN');
  const step = variables.values.has('SLURM_ARRAY_TASK_STEP') ? read('STEP', 1) : 1;
  if (min + step * (count - 1) === read('MAX')) return (read('ID') - min) / step;
  const names = ['MIN', 'MAX', 'STEP', 'COUNT'].map((name) => `SLURM_ARRAY_TASK_${name}`);
  throw usageError(
    `${variables.label}: the array has gaps, so a task cannot tell which shard it is (${settings(names, variables)})`,
    'Submit one range, such as --array=1-20 or --array=0-38:2. To repeat a task, use scontrol requeue.',
  );
}

function numberIn(name: string, { values, label }: Variables, min = 0, max?: number): number {
  return integer(min, max)(values.get(name) ?? '', `${label}: ${name}`);
}

function settings(names: readonly string[], { values }: Variables): string {
  return names.flatMap((name) => (values.has(name) ? `${name}=${values.get(name)}` : [])).join(', ');
}

function noService({ values, label }: Variables): Error {
  const partial = SERVICES.find(({ total = '' }) => values.has(total));
  if (partial !== undefined)
    return usageError(`${label}: ${partial.total} is set, but ${partial.index} is not`, `Pass it on, or ${BY_HAND}`);
  return usageError(
    `${label}: this job has no number. None of these is set: ${SERVICES.map(({ index }) => index).join(', ')}`,
    values.get('GITHUB_ACTIONS') === 'true'
      ? 'GitHub has no such variable. Use --shard ${{ matrix.shard }}/${{ strategy.job-total }}.'
      : `Start it as a parallel or array job and pass the variable on to any container, or ${BY_HAND}`,
  );
}
