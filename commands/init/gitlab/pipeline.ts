/** Puts a project's pipeline together as GitLab does: first the includes, then `extends`, then `!reference`. */
import { existsSync, readdirSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { isRecord } from '../../../src/history/is-record.js';
import { relativePath } from '../../../runner/shared/paths.js';
import type { Variables } from './condition.js';
import { isScheduled } from './rules.js';
import { listOf, MAX_DEPTH, readPipelineFile, Reference, type Mapping } from './yaml.js';

export const PIPELINE_FILE = '.gitlab-ci.yml';
export const JOB_FILE = '.gitlab/faultline.yml';

const KEYWORDS = /^(default|include|stages|variables|workflow|image|services|cache|before_script|after_script)$/;
const DEFAULT_STAGES = ['build', 'test', 'deploy'];

/** The configuration of a scheduled pipeline, without faultline's own file. */
export interface Pipeline {
  /** All jobs, whatever their rules say. */
  readonly jobs: ReadonlyMap<string, Mapping>;
  readonly stages: readonly unknown[];
  readonly workflow: Mapping;
  /** The includes, templates and references that are not in the repository. */
  readonly unread: readonly string[];
  /** Whether other pipelines include files that this one does not. */
  readonly omitsFiles: boolean;
  readonly hasIncludes: boolean;
}

/** `root` is the top of the repository. Throws a usage error if a file cannot be read. */
export function readPipeline(root: string, variables: Variables): Pipeline {
  const unread = new Set<string>();
  const seen = new Set([JOB_FILE]);
  let omitsFiles = false;
  const load = (file: string): Mapping => {
    if (seen.has(file)) return {};
    seen.add(file);
    const own = readPipelineFile(relative('.', join(root, file)));
    const included = listOf(own['include']).flatMap((entry) => {
      const include = isRecord(entry) ? entry : { local: entry };
      if (isScheduled(include, variables) === false) {
        omitsFiles = true;
        return [];
      }
      const files = filesOf(include, root);
      if (files === undefined) unread.add(`the include ${String(sourceOf(include))}`);
      return files ?? [];
    });
    return [...included.map(load), own].reduce(merged);
  };
  const config = resolved(existsSync(join(root, PIPELINE_FILE)) ? load(PIPELINE_FILE) : {}, unread);
  const jobs = Object.entries(config).flatMap(([name, job]) =>
    isRecord(job) && !name.startsWith('.') && !KEYWORDS.test(name) ? [[name, job] as const] : [],
  );
  const { stages, workflow } = config;
  return {
    jobs: new Map(jobs),
    stages: listOf(stages ?? DEFAULT_STAGES),
    workflow: isRecord(workflow) ? workflow : {},
    unread: [...unread],
    omitsFiles,
    hasIncludes: 'include' in config,
  };
}

function sourceOf({ local, project, remote, template, component }: Mapping): unknown {
  return local ?? project ?? remote ?? template ?? component;
}

/** The paths from the top of the repository, or undefined if they are not known to be in it. */
function filesOf({ local }: Mapping, root: string): readonly string[] | undefined {
  if (typeof local !== 'string' || /\$|^https?:/.test(local)) return undefined;
  const path = posix.join('.', local);
  if (!path.includes('*')) return path === JOB_FILE || existsSync(join(root, path)) ? [path] : undefined;
  const folder = join(root, path.replace(/[^/]*\*.*/, ''));
  const pattern = new RegExp(`^${RegExp.escape(path).replaceAll('\\*\\*', '.*').replaceAll('\\*', '[^/]*')}$`);
  return (existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [])
    .map((name) => relativePath(root, join(folder, name)))
    .filter((file) => pattern.test(file))
    .sort();
}

/** Mappings are merged, and anything else is replaced. */
function merged(base: Mapping, over: Mapping): Mapping {
  const entries = Object.entries(over).map(([key, value]) => {
    const old = base[key];
    return [key, isMapping(old) && isMapping(value) ? merged(old, value) : value] as const;
  });
  return { ...base, ...Object.fromEntries(entries) };
}

/** Follows `extends` and `!reference`, and adds the targets that it cannot find to `unread`. */
function resolved(config: Mapping, unread: Set<string>): Mapping {
  const extended = (value: unknown, below: readonly string[]): unknown => {
    if (!isMapping(value)) return value;
    const parents = listOf(value['extends']).map((name) => {
      const parent = below.includes(String(name)) ? undefined : config[String(name)];
      if (parent === undefined) unread.add(`the template ${String(name)}`);
      return extended(parent, [...below, String(name)]);
    });
    return [...parents, value].filter(isMapping).reduce(merged);
  };
  const whole = mapValues(config, (value) => extended(value, []));
  const followed = (value: unknown, depth: number): unknown => {
    if (Array.isArray(value)) return value.map((item) => followed(item, depth));
    if (isMapping(value)) return mapValues(value, (item) => followed(item, depth));
    if (!(value instanceof Reference)) return value;
    const step = (parent: unknown, key: string): unknown => (isMapping(parent) ? parent[key] : undefined);
    const target = depth < MAX_DEPTH ? value.path.reduce(step, whole) : undefined;
    if (target === undefined) unread.add(`the reference [${value.path.join(', ')}]`);
    return followed(target, depth + 1);
  };
  return mapValues(whole, (value) => followed(value, 0));
}

function mapValues(mapping: Mapping, change: (value: unknown) => unknown): Mapping {
  return Object.fromEntries(Object.entries(mapping).map(([key, value]) => [key, change(value)]));
}

function isMapping(value: unknown): value is Mapping {
  return isRecord(value) && !(value instanceof Reference);
}
