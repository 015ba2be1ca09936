import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { main } from '../app/cli/main.js';
import { SCHEMAS, schemaText } from '../app/cli/schema.js';

const EXAMPLES = fileURLToPath(new URL('../examples/ci/', import.meta.url));
const results = mkdtempSync(join(tmpdir(), 'faultline-ci-'));
afterAll(() => rmSync(results, { recursive: true }));

/** Actions by their major version, with the inputs that they take (their action.yml). */
const ACTIONS = {
  'actions/checkout@v4': ['ref', 'fetch-depth'],
  'actions/setup-node@v4': ['node-version', 'node-version-file', 'cache'],
  'actions/cache/restore@v4': ['path', 'key', 'restore-keys', 'fail-on-cache-miss'],
  'actions/cache/save@v4': ['path', 'key'],
  'actions/upload-artifact@v4': ['name', 'path', 'retention-days', 'if-no-files-found'],
} as const;

const using = z.strictObject({
  uses: z.enum(Object.keys(ACTIONS) as [keyof typeof ACTIONS]),
  if: z.string().optional(),
  with: z.record(z.string(), z.union([z.string(), z.number()])).optional(),
});
const running = z.strictObject({ run: z.string(), if: z.string().optional() });

/** The part of a workflow's syntax that the example uses. */
const workflowSchema = z.strictObject({
  name: z.string(),
  on: z.strictObject({
    schedule: z.array(z.strictObject({ cron: z.string().regex(/^(\S+ ){4}\S+$/) })),
    workflow_dispatch: z.null(),
  }),
  permissions: z.strictObject({ contents: z.literal('read') }),
  jobs: z.record(
    z.string().regex(/^[a-z_][\w-]*$/i),
    z.strictObject({
      'runs-on': z.string(),
      'timeout-minutes': z.int(),
      strategy: z.strictObject({ 'fail-fast': z.literal(false), matrix: z.strictObject({ shard: z.array(z.int()) }) }),
      steps: z.array(z.union([using, running])),
    }),
  ),
});

/** The same of GitLab's. */
const jobSchema = z.strictObject({
  image: z.string(),
  rules: z.array(z.strictObject({ if: z.string() })),
  timeout: z.string().regex(/^\d+ (hour|minute)s?$/),
  parallel: z.int().min(2).max(200),
  script: z.array(z.string()),
  cache: z.strictObject({ key: z.string(), paths: z.array(z.string()), when: z.literal('always') }),
  artifacts: z.strictObject({
    when: z.literal('always'),
    expire_in: z.string(),
    paths: z.array(z.string()),
    reports: z.strictObject({ junit: z.string() }),
  }),
});

function read(name: string): string {
  return readFileSync(join(EXAMPLES, name), 'utf8');
}

/** What the command line makes of a line of a job, but that it carries nothing out; the suite is the example. */
async function dryRun(line: string): Promise<{ readonly code: number; readonly out: string; readonly err: string }> {
  let [out, err] = ['', ''];
  const argv = line
    .replace(/^npx faultline /, '')
    .replace('faultline.suite.yaml', join(EXAMPLES, 'faultline.suite.yaml'))
    .split(' ');
  const code = await main([...argv, '--dry-run', '--results', results], {
    out: (text) => void (out += text),
    err: (text) => void (err += text),
    environment: {},
    signal: new AbortController().signal,
    terminal: false,
    columns: 100,
    stdin: Readable.from([]),
  });
  return { code, out, err };
}

describe('the nightly job for GitHub', () => {
  const workflow = workflowSchema.parse(parse(read('github-nightly.yml')));
  const [job] = Object.values(workflow.jobs);
  const steps = job?.steps ?? [];

  it('gives actions only inputs that they take', () => {
    for (const step of steps)
      if ('uses' in step)
        expect(ACTIONS[step.uses], step.uses).toEqual(expect.arrayContaining(Object.keys(step.with ?? {})));
  });

  it('keeps reports and the index also after a failure, and each shard its own', () => {
    const kept = steps.flatMap((step) => ('uses' in step && /save|upload/.test(step.uses) ? [step] : []));
    expect(kept.map((step) => [step.if, step.with?.['key'] ?? step.with?.['name']])).toEqual([
      ['always()', expect.stringContaining('${{ matrix.shard }}')],
      ['always()', 'faultline-${{ matrix.shard }}'],
    ]);
    const restore = steps.flatMap((step) =>
      'uses' in step && step.uses === 'actions/cache/restore@v4' ? [step.with] : [],
    )[0];
    expect(String(kept[0]?.with?.['key']).startsWith(String(restore?.['restore-keys']))).toBe(true);
    expect(restore?.['path']).toBe(kept[0]?.with?.['path']);
  });

  it('has command lines that faultline takes, whose shards are the whole suite', async () => {
    const lines = steps.flatMap((step) => ('run' in step && step.run.startsWith('npx faultline') ? [step.run] : []));
    expect(lines).toHaveLength(1);
    const shards = job?.strategy.matrix.shard ?? [];
    const entries: string[] = [];
    for (const shard of shards) {
      const { code, out, err } = await dryRun(
        (lines[0] ?? '')
          .replace('${{ matrix.shard }}', String(shard))
          .replace('${{ strategy.job-total }}', String(shards.length)),
      );
      expect(code, err).toBe(0);
      entries.push(...out.split('\n').filter((line) => line.includes('faultline test --seed')));
    }
    expect(entries).toHaveLength(8);
  });
});

describe('the nightly job for GitLab', () => {
  const jobs = z.record(z.string(), jobSchema).parse(parse(read('gitlab-nightly.yml')));

  it('has command lines that faultline takes, and keeps the file that they write', async () => {
    const [job] = Object.values(jobs);
    const line = job?.script.find((text) => text.startsWith('npx faultline')) ?? '';
    const { code, err } = await dryRun(
      line.replace('$CI_NODE_INDEX', '1').replace('$CI_NODE_TOTAL', String(job?.parallel)),
    );
    expect(code, err).toBe(0);
    expect(line).toContain(`--junit ${job?.artifacts.reports.junit}`);
  });
});

describe('docs/schema', () => {
  it.each(Object.keys(SCHEMAS) as (keyof typeof SCHEMAS)[])(
    '%s.schema.json is as the code has it (faultline schema NAME > docs/schema/NAME.schema.json)',
    (name) => {
      expect(readFileSync(new URL(`../docs/schema/${name}.schema.json`, import.meta.url), 'utf8')).toBe(
        schemaText(name),
      );
    },
  );
});
