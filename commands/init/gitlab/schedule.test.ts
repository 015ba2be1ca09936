import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { failureText } from '../../../runner/shared/failure.js';
import { temporaryFolder } from '../../../runner/shared/temporary-folder.js';
import { placeInPipeline } from './schedule.js';

const TEMPLATE = readFileSync(new URL('../../../examples/ci/gitlab-nightly.yml', import.meta.url), 'utf8');
const SCHEDULED = '$CI_PIPELINE_SOURCE == "schedule"';
const NAMED = '$CI_PIPELINE_SCHEDULE_DESCRIPTION == "faultline"';
const NEVER = `{ if: '${SCHEDULED}', when: never }`;
const GUARDED = `[${NEVER}, { when: always }]`;

/** The job and the steps for a project with this pipeline, or else the refusal. */
function init(pipeline: string, files: Record<string, string> = {}): { jobs?: unknown; refusal?: string } {
  using root = temporaryFolder('faultline-test-');
  for (const [name, text] of Object.entries({ '.gitlab-ci.yml': pipeline, ...files })) {
    mkdirSync(dirname(join(root.path, name)), { recursive: true });
    writeFileSync(join(root.path, name), text);
  }
  try {
    const { place, ...steps } = placeInPipeline(root.path);
    return { jobs: parse(place(TEMPLATE)) as unknown, ...steps };
  } catch (error) {
    return { refusal: failureText(error) };
  }
}

const deploy = (keys: string): string => `deploy: { script: [ship], ${keys} }\n`;
const deployIf = (condition: string): string => deploy(`rules: [{ if: '${condition}' }]`);

describe('a job that a schedule could run', () => {
  it.each([
    deploy('stage: deploy'),
    deploy('when: manual'),
    deploy('only: [main]'),
    deploy('only: [tags, schedules]'),
    deploy('except: [schedules@group/project]'),
    deploy('only: { changes: [src/*] }'),
    deployIf('$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH'),
    deployIf('$CI_COMMIT_REF_NAME =~ /^(main|release)/'),
    deployIf('$SHIP'),
    deployIf('$CI_COMMIT_TAG == null'),
    deployIf('$CI_COMMIT_TAG && $A || $CI_COMMIT_BRANCH'),
    deployIf('$CI_PIPELINE_SOURCE != "push"'),
    deployIf('$CI_PIPELINE_SOURCE == "$[[ inputs.source ]]"'),
    deployIf('$CI_PIPELINE_SOURCE =~ /\\Aschedule\\z/'),
    deploy(`rules: [{ if: $CI_COMMIT_BRANCH }, ${NEVER}]`),
    deploy(`rules: [{ if: '${SCHEDULED} && $A', when: never }, { when: always }]`),
    deploy(`rules: [{ if: '${SCHEDULED}', exists: [a], when: never }, { when: always }]`),
    `.safe: { rules: ${GUARDED} }\n${deploy('extends: .safe, rules: [{ when: always }]')}`,
    `.safe: { rules: ${GUARDED} }\n${deploy('extends: .safe, rules: null')}`,
    `.open: &open { rules: [{ when: always }] }\n${deploy(`rules: ${GUARDED}, <<: *open`)}`,
    `workflow: { rules: ${GUARDED} }\n${deploy('stage: deploy')}`,
    `spec: { inputs: {} }\n---\n${deploy('stage: deploy')}`,
  ])('is refused: %s', (pipeline) =>
    expect(init(pipeline).refusal).toMatch(/^a nightly schedule could also run deploy,/),
  );

  it.each(['/ci/a.yml', '[{ local: ci/*.yml }]', 'ci/**.yml', `[{ local: ci/a.yml, rules: [{ if: $A }] }]`])(
    'is found through the include %s',
    (include) => {
      const files = { 'ci/a.yml': 'include: [ci/deep/b.yml, .gitlab-ci.yml]', 'ci/deep/b.yml': deploy('stage: test') };
      expect(init(`include: ${include}`, files).refusal).toContain('could also run deploy');
    },
  );

  it.each([
    ['include: { template: Auto-DevOps.gitlab-ci.yml }', 'the include Auto-DevOps'],
    ['include: [{ project: ops/ci, file: a.yml }]', 'the include ops/ci'],
    ['include: https://example.com/a.yml', 'the include https:'],
    ['include: ci/$KIND.yml', 'the include ci/$KIND.yml'],
    [deploy('extends: deploy'), 'the template deploy'],
    [deploy('rules: !reference [deploy, rules]'), 'the reference [deploy, rules]'],
  ])('may hide behind %s', (pipeline, what) => expect(init(pipeline).refusal).toContain(`cannot read ${what}`));

  it.each(['when: manual', 'only: [main]', 'rules: [{ if: $SHIP }]', `rules: [{ if: '${SCHEDULED}' }]`])(
    'with %s is accepted after either edit that the refusal prints',
    (keys) => {
      const blocks = init(deploy(keys)).refusal?.match(/(?<=:\n)( {4,}.*\n)+/g) ?? [];
      const [edit, whole] = blocks.map((block) => parse(block) as object);
      const job = (parse(deploy(keys)) as { deploy: { rules: object[] } }).deploy;
      const edited = Array.isArray(edit)
        ? { ...job, rules: [...(edit as object[]), ...job.rules] }
        : { ...job, ...edit };
      const rules = [{ if: keys.includes(SCHEDULED) ? NAMED : SCHEDULED }];
      expect(init(JSON.stringify({ deploy: edited }))).toMatchObject({ jobs: { faultline: { rules } } });
      expect(init(JSON.stringify(whole), { '.gitlab/project.yml': `stages: [ship]\n${deploy(keys)}` })).toMatchObject({
        jobs: { faultline: { rules, stage: 'test' } },
        include: expect.stringContaining(`rules: [{ if: '${rules[0]?.if}' }]`) as unknown,
      });
    },
  );
});

it.each([
  '',
  'default: { image: ruby }\nvariables: { A: b }\n.hidden: { script: [a] }',
  'include: .gitlab/faultline.yml\nfaultline: { tags: [big] }',
  deploy(`rules: ${GUARDED}`),
  deploy('only: [tags, merge_requests]'),
  deploy('only: [main], except: { refs: [schedules], changes: [a] }'),
  deployIf('$CI_COMMIT_TAG =~ /^v/ || $CI_MERGE_REQUEST_IID'),
  deployIf('($A || $B) && ${CI_PIPELINE_SOURCE} =~ /^(PUSH|WEB)$/i'),
  deployIf('$CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH'),
  `.a: { rules: ${GUARDED} }\n.b: { extends: .a }\n.c: { rules: [{ when: always }] }\n${deploy('extends: [.c, .b]')}`,
  `.a: &a { rules: ${GUARDED} }\n${deploy('<<: *a')}`,
  `.a: { rules: [${NEVER}] }\n.b: { extends: .a }\n${deploy('rules: [!reference [.b, rules], { when: always }]')}`,
  `include: [{ template: A.yml, rules: ${GUARDED} }]`,
])('accepts a pipeline that has no job for a schedule: %s', (pipeline) => {
  expect(init(pipeline)).toMatchObject({ jobs: { faultline: { stage: 'test', rules: [{ if: SCHEDULED }] } } });
});

it.each([
  ['[build, deploy]', 'build'],
  ['[.pre, "a: $&", deploy]', 'a: $&'],
  ['[build, [test]]', 'test'],
])('with the stages %s, puts both jobs into %s', (stages, stage) => {
  const job = { stage, inherit: { default: ['tags'] } };
  const { jobs } = init('include: stages.yml', { 'stages.yml': `stages: ${stages}` });
  expect(jobs).toMatchObject({ faultline: { ...job, needs: [] }, 'faultline-collect': job });
});

it.each([
  ['stages: [.pre, .post]', 'no stage for the job'],
  ['workflow: { rules: [{ if: $CI_MERGE_REQUEST_IID }] }', 'starts no pipeline for a schedule'],
  ['faultline: { script: [a] }', 'already has a job "faultline"'],
  ['a: 1\nb: [', '.gitlab-ci.yml:2: '],
  ['a: *b', 'no anchor for *b'],
  ['a: &a [*a]', 'contains itself'],
  ['- a', 'not a mapping'],
])('refuses %j', (pipeline, reason) => expect(init(pipeline).refusal).toContain(reason));
