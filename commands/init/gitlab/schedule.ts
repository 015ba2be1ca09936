/*
 * A schedule on GitLab starts the project's whole pipeline, which may deploy. So the nightly job is written only for a
 * pipeline whose other jobs certainly stay out of that schedule.
 */
import { stringify } from 'yaml';
import { usageError } from '../../../src/options/option-spec.js';
import { andList } from '../../../runner/shared/text.js';
import { DEFAULT_BRANCH, type Value, type Variables } from './condition.js';
import { JOB_FILE, PIPELINE_FILE, readPipeline, type Pipeline } from './pipeline.js';
import { isScheduled } from './rules.js';
import type { Mapping } from './yaml.js';

/** How the nightly job joins a project's pipeline. */
export interface Placement {
  /** Gives the text of the job its stage and its rule. */
  readonly place: (job: string) => string;
  /** What the user has to add to the pipeline, and in the project's settings. */
  readonly include: string;
  readonly schedule: string;
}

/** Which schedules are faultline's. */
interface Schedule {
  readonly variable: string;
  readonly value: string;
}

const ANY: Schedule = { variable: 'CI_PIPELINE_SOURCE', value: 'schedule' };
/** For a project that has schedules of its own. */
const NAMED: Schedule = { variable: 'CI_PIPELINE_SCHEDULE_DESCRIPTION', value: 'faultline' };
const OWN_JOBS = ['faultline', 'faultline-collect'];
const MOVED_FILE = '.gitlab/project.yml';
const MAX_NAMES = 20;

const conditionOf = ({ variable, value }: Schedule, operator = '=='): string => `$${variable} ${operator} "${value}"`;

/** `root` is the top of the repository. Throws a usage error with the rules that the pipeline lacks. */
export function placeInPipeline(root: string): Placement {
  const any = examine(root, ANY);
  const named = examine(root, NAMED);
  const fit = [any, named].find(({ pipeline, intruders }) => pipeline.unread.length + intruders.length === 0);
  if (fit === undefined) throw sharedSchedule(hasOwnSchedules(any) ? named : any);
  const { schedule, pipeline } = fit;
  const condition = conditionOf(schedule);
  const starts = isScheduled(pipeline.workflow, variablesOf(schedule));
  if (starts === false)
    throw usageError(
      `the workflow of ${PIPELINE_FILE} starts no pipeline for a schedule`,
      `Put this first under workflow:rules, and run the command again:\n${snippet([{ if: condition }])}`,
    );
  const stage = stringify(stageOf(pipeline)).trimEnd();
  const description = schedule === NAMED ? ` with exactly the description "${NAMED.value}"` : '';
  const doubt = starts === true ? '' : ` If it starts no pipeline, put \`- if: ${condition}\` first in workflow:rules.`;
  // The stage may be missing from the pipelines that include more files.
  const entry = pipeline.omitsFiles ? `{ local: ${JOB_FILE}, rules: [{ if: '${condition}' }] }` : `'${JOB_FILE}'`;
  return {
    place: (job) =>
      job.replaceAll('stage: test', () => `stage: ${stage}`).replaceAll(conditionOf(ANY), () => condition),
    include: pipeline.hasIncludes
      ? `Add \`- ${entry}\` to the list under \`include\` in ${PIPELINE_FILE}`
      : `Add \`include: ${entry}\` to ${PIPELINE_FILE}`,
    schedule: `add a schedule for the default branch${description} under Build > Pipeline schedules.${doubt}`,
  };
}

interface Examined {
  readonly schedule: Schedule;
  readonly pipeline: Pipeline;
  /** The project's jobs that the schedule may have. A manual one counts, because it may need a job that is left out. */
  readonly intruders: readonly (readonly [name: string, job: Mapping])[];
}

function examine(root: string, schedule: Schedule): Examined {
  const variables = variablesOf(schedule);
  const pipeline = readPipeline(root, variables);
  const intruders = [...pipeline.jobs].filter(
    ([name, job]) => !isSettingOfOurs(name, job) && isScheduled(job, variables) !== false,
  );
  return { schedule, pipeline, intruders };
}

/** GitLab merges jobs of the same name, so a project can give faultline's its `tags`, for example. */
function isSettingOfOurs(name: string, job: Mapping): boolean {
  if (!OWN_JOBS.includes(name)) return false;
  if (!['script', 'run', 'trigger'].some((key) => key in job)) return true;
  throw usageError(`the pipeline already has a job "${name}"`, 'Rename or remove it, and run the command again.');
}

/** What is certain in a schedule for the default branch. Any other variable may be set in the project's settings. */
function variablesOf({ variable, value }: Schedule): Variables {
  return (name): Value => {
    if (name === variable) return value;
    if (name === ANY.variable) return ANY.value;
    if (/^CI_(COMMIT_BRANCH|COMMIT_REF_NAME|DEFAULT_BRANCH)$/.test(name)) return DEFAULT_BRANCH;
    return /^CI_(COMMIT_TAG$|MERGE_REQUEST_|EXTERNAL_PULL_REQUEST_)/.test(name) ? null : undefined;
  };
}

/** A pipeline that has only `.pre` and `.post` does not start. */
function stageOf({ stages }: Pipeline): unknown {
  const usable = stages.filter((stage) => !/^\.(pre|post)$|\$\[\[/.test(String(stage)));
  if (usable.length === 0)
    throw usageError(
      `${PIPELINE_FILE} has no stage for the job`,
      'Add `test` to its stages, and run the command again.',
    );
  return usable.includes('test') ? 'test' : usable[0];
}

/** It only chooses which rule is suggested first. */
function hasOwnSchedules({ intruders }: Examined): boolean {
  return intruders.some(([, { rules, only, except }]) => /schedule/i.test(JSON.stringify([rules, only, except])));
}

function sharedSchedule({ schedule, pipeline, intruders }: Examined): Error {
  const never = { if: conditionOf(schedule), when: 'never' };
  const names = intruders.map(([name]) => name);
  const isKnown = pipeline.unread.length === 0;
  const whole =
    `move the pipeline to ${MOVED_FILE}, which also covers future jobs, and leave only this in ${PIPELINE_FILE}:\n` +
    snippet({ include: [{ local: MOVED_FILE, rules: [never, { when: 'always' }] }] });
  const remedies = isKnown
    ? [...editsOf(schedule, pipeline, intruders), `Or ${whole}`]
    : [`To keep them out, ${whole}`];
  const others =
    schedule === ANY
      ? 'These edits take the jobs out of every schedule. If the project has schedules that must keep them, compare ' +
        `$${NAMED.variable} with "${NAMED.value}" wherever they compare $${ANY.variable} with "${ANY.value}".`
      : "These edits leave the project's own schedules as they are.";
  return usageError(
    isKnown
      ? `a nightly schedule could also run ${andList(names, MAX_NAMES)}, so no job was written`
      : `cannot read ${andList(pipeline.unread, MAX_NAMES)}, whose jobs a nightly schedule could also run`,
    [others, ...remedies, 'Then run the command again.'].join('\n').replaceAll('\n', '\n  '),
  );
}

/** Each edit leaves a job as it is in all other pipelines. GitLab refuses a job with both `rules` and `except`. */
function editsOf(schedule: Schedule, { workflow }: Pipeline, intruders: Examined['intruders']): readonly string[] {
  const condition = conditionOf(schedule);
  // Unless the workflow has rules, a job without any is left out of the pipelines of merge requests.
  const asBefore = 'rules' in workflow ? '' : ` && $${ANY.variable} != "merge_request_event"`;
  const editOf = ({ rules, only, except }: Mapping): readonly [string, unknown] => {
    if (rules) return ['Put this before the other rules of', [{ if: condition, when: 'never' }]];
    if (only || except) return ['Merge this into', { except: { variables: [condition] } }];
    return ['Add this to', { rules: [{ if: conditionOf(schedule, '!=') + asBefore }] }];
  };
  const groups = Map.groupBy(intruders, ([, job]) => editOf(job)[0]);
  return [...groups].map(([words, jobs]) => {
    const names = jobs.map(([name]) => name);
    return `${words} ${andList(names, MAX_NAMES)}:\n${snippet(editOf(jobs[0]?.[1] ?? {})[1])}`;
  });
}

function snippet(value: unknown): string {
  return stringify(value, { lineWidth: 0 }).trimEnd().replace(/^/gm, '  ');
}
