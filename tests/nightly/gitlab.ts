import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { parse } from 'yaml';
import { z } from 'zod';
import { Machine, newFolder, textOf, type Morning, type Night, type Variables } from './machine.js';

const text = z.string();
const when = z.literal('always').optional();

/** Strict, so that the jobs cannot use anything that is not emulated here. */
const jobSchema = z.strictObject({
  stage: z.literal('test'),
  inherit: z.strictObject({ default: z.tuple([z.literal('tags')]) }),
  image: text,
  rules: z.tuple([z.strictObject({ if: text.includes('$CI_PIPELINE_SOURCE == "schedule"'), when })]),
  timeout: text.regex(/^\d+ (hour|minute)s?$/),
  variables: z.record(text, text).optional(),
  script: z.array(text),
  cache: z.strictObject({ key: text, paths: z.tuple([text]), policy: z.literal('pull').optional(), when }),
  artifacts: z.strictObject({
    when,
    expire_in: text,
    paths: z.array(text),
    reports: z.strictObject({ junit: text }).optional(),
  }),
});
const pipelineSchema = z.strictObject({
  faultline: jobSchema.extend({ needs: z.tuple([]), parallel: z.int().min(1).max(200) }),
  'faultline-collect': jobSchema.extend({ needs: z.tuple([z.literal('faultline')]) }),
});

const COPY = { recursive: true, verbatimSymlinks: true };

/** Runs the repository's pipeline by GitLab's rules. Signals stop a shard's script, not the whole pipeline. */
export async function gitlab(night: Night): Promise<Morning> {
  const pipeline = pipelineSchema.parse(parse(textOf(join(night.repository, '.gitlab/faultline.yml'))));
  const { faultline: shard, 'faultline-collect': collect } = pipeline;
  const jobs = await Promise.all(
    Array.from({ length: shard.parallel }, (_, index) =>
      runJob(shard, { CI_NODE_INDEX: `${index + 1}`, CI_NODE_TOTAL: `${shard.parallel}` }, night, []),
    ),
  );
  if (collect.rules[0].when === 'always' || jobs.every(({ code }) => code === 0))
    jobs.push(await runJob(collect, { CI_NODE_TOTAL: '1' }, night, jobs));
  return {
    codes: jobs.map(({ code }) => code),
    logs: jobs.map(({ log }) => log),
    // The Tests tab adds up the reports of all jobs.
    junit: jobs.map(({ junit }) => junit).join(''),
    results: join(jobs.at(-1)?.artifact ?? '', 'results'),
  };
}

async function runJob(
  { script, variables, cache, artifacts }: z.infer<typeof jobSchema>,
  position: Variables,
  night: Night,
  needs: readonly { readonly artifact: string }[],
) {
  const machine = new Machine(night);
  const { workspace } = machine;
  machine.checkOut();
  machine.restore(cache.key, cache.paths[0]);
  for (const { artifact } of needs) cpSync(artifact, workspace, COPY);
  await machine.run(['bash', '-eo', 'pipefail'], script.join('\n'), {
    GITLAB_CI: 'true',
    CI_COMMIT_SHA: night.revision,
    CI_PIPELINE_ID: `${night.number}`,
    CI_PROJECT_DIR: workspace,
    ...position,
    ...variables,
  });
  const { code, log } = machine;
  if (cache.policy !== 'pull' && (code === 0 || cache.when === 'always')) machine.save(cache.key, cache.paths[0]);
  const artifact = newFolder(night);
  for (const path of code === 0 || artifacts.when === 'always' ? artifacts.paths : [])
    if (existsSync(join(workspace, path))) cpSync(join(workspace, path), join(artifact, path), COPY);
  const reports = artifacts.reports?.junit ?? '/dev/null';
  const { stdout: junit } = await execa(`cat ${reports}`, { cwd: workspace, shell: true, reject: false });
  return { code, log, artifact, junit };
}
