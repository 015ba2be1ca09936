import { cpSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readRecord, recordFiles } from '../../runner/store/batch-record.js';
import { run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const entry = { name: 'a', cluster: 'sim', nemesis: 'none', nodes: 1, time: '1s', rate: 30, seeds: [1, 2] };
const TEST = ['test', '--suite', file('suite.json', JSON.stringify({ name: 'nightly', entries: [entry] }))];

/** `A=1 B=2` as an environment. */
const variables = (line: string): Record<string, string> =>
  Object.fromEntries([...line.matchAll(/(\w+)=(\S*)/g)].map(([, name = '', value = '']) => [name, value]));

const slurm = (id: number, min: number, max: number, step: number, count: number): string =>
  Object.entries({ ID: id, MIN: min, MAX: max, STEP: step, COUNT: count })
    .map(([name, value]) => `SLURM_ARRAY_TASK_${name}=${value}`)
    .join(' ');

async function plan(line: string, ...flags: string[]) {
  const { code, out, err } = await run([...TEST, '--dry-run', ...flags], '', variables(line));
  return { code, shard: /With these seeds: .*--shard (\S+)/.exec(out)?.[1], err: err.replace(/\s+/g, ' ') };
}

describe('--shard auto', () => {
  it.each([
    ['auto', 'CI_NODE_INDEX=1 CI_NODE_TOTAL=3', '1/3'],
    ['auto/3', 'CI_NODE_INDEX=3 CI_NODE_TOTAL=3', '3/3'],
    ['auto', 'CI_NODE_TOTAL=1', '1/1'],
    ['auto', 'CIRCLE_NODE_INDEX=0 CIRCLE_NODE_TOTAL=4', '1/4'],
    ['auto', 'BUILDKITE_PARALLEL_JOB=4 BUILDKITE_PARALLEL_JOB_COUNT=5', '5/5'],
    ['auto', 'AWS_BATCH_JOB_ARRAY_INDEX=9999 AWS_BATCH_JOB_ARRAY_SIZE=10000', '10000/10000'],
    ['auto/8', 'AWS_BATCH_JOB_ARRAY_INDEX=1', '2/8'],
    [' Auto/20 ', 'JOB_COMPLETION_INDEX=0 CI_NODE_INDEX=', '1/20'],
    ['auto', slurm(0, 0, 19, 1, 20), '1/20'],
    ['auto', slurm(7, 5, 8, 1, 4), '3/4'],
    ['auto', slurm(7, 1, 7, 2, 4), '4/4'],
    ['auto', `CI_NODE_TOTAL=1 ${slurm(2, 1, 3, 1, 3)}`, '2/3'],
    ['auto', `CIRCLE_NODE_INDEX=0 CIRCLE_NODE_TOTAL=1 ${slurm(2, 1, 3, 1, 3)}`, '2/3'],
    ['2/7', 'CI_NODE_INDEX=1 CI_NODE_TOTAL=3 FAULTLINE_SHARD=auto', '2/7'],
  ])('"%s" with %s is %s', async (value, line, shard) => {
    expect(await plan(line, '--shard', value)).toMatchObject({ code: 0, shard });
  });

  it('can be set in a variable or a file, and for `plan`', async () => {
    const config = file('faultline.json', '{ "shard": "auto/4" }');
    expect(await plan('JOB_COMPLETION_INDEX=1 FAULTLINE_SHARD=auto/4')).toMatchObject({ shard: '2/4' });
    expect(await plan('JOB_COMPLETION_INDEX=1', '--config', config)).toMatchObject({ shard: '2/4' });
    const { code, err } = await run(['plan', ...TEST.slice(1), '--config', config]);
    expect(code).toBe(254);
    expect(err.replace(/\s+/g, ' ')).toContain('faultline.json: shard auto/4: this job has no number');
  });

  it.each([
    ['auto', '', /None of these is set: CI_NODE_INDEX, .*JOB_COMPLETION_INDEX/],
    ['auto/4', 'SLURM_JOB_ID=7', /None of these is set: .*SLURM_ARRAY_TASK_ID/],
    ['auto', 'GITHUB_ACTIONS=true', /matrix\.shard/],
    ['auto', 'JOB_COMPLETION_INDEX=3', /JOB_COMPLETION_INDEX is set, but Kubernetes .* --shard auto\/20/],
    ['auto', 'CI_NODE_TOTAL=1 JOB_COMPLETION_INDEX=0', /JOB_COMPLETION_INDEX is set/],
    ['auto', 'AWS_BATCH_JOB_ARRAY_INDEX=3', /AWS_BATCH_JOB_ARRAY_SIZE is not/],
    ['auto', 'CI_NODE_TOTAL=3', /CI_NODE_TOTAL is set, but CI_NODE_INDEX is not/],
    ['auto', 'CI_NODE_INDEX=0 CI_NODE_TOTAL=3', /not one of 3 \(CI_NODE_INDEX=0, CI_NODE_TOTAL=3\)/],
    ['auto/3', 'JOB_COMPLETION_INDEX=3', /not one of 3 \(JOB_COMPLETION_INDEX=3\)/],
    ['auto/20', 'CI_NODE_INDEX=1 CI_NODE_TOTAL=3', /another number of jobs \(CI_NODE_TOTAL=3\)/],
    ['auto/20', 'CI_NODE_TOTAL=1', /another number of jobs \(CI_NODE_TOTAL=1\)/],
    ['auto', 'CIRCLE_NODE_INDEX=$i CIRCLE_NODE_TOTAL=3', /CIRCLE_NODE_INDEX must be a whole number/],
    ['auto', slurm(1, 0, 6, 1, 4), /has gaps.*SLURM_ARRAY_TASK_MAX=6.*--array=1-20/],
    ['auto', slurm(3, 0, 6, 2, 4), /not one of 4 \(SLURM_ARRAY_TASK_ID=3/],
    ['auto', `CI_NODE_INDEX=1 CI_NODE_TOTAL=2 ${slurm(2, 1, 3, 1, 3)}`, /both GitLab and Slurm/],
    ['auto/0', 'JOB_COMPLETION_INDEX=0', /not a valid shard/],
    ['auto/', 'CI_NODE_INDEX=1 CI_NODE_TOTAL=3', /not a valid shard/],
  ])('"%s" with %j is a usage error', async (value, line, message) => {
    const { code, err } = await plan(line, '--shard', value);
    expect(err).toMatch(message);
    expect(code).toBe(254);
  });
});

describe('collect', () => {
  async function shard(line: string): Promise<string> {
    const results = mkdtempSync(join(folder, 'part-'));
    const { code, err } = await run([...TEST, '--shard', 'auto/2', '--results', results], '', variables(line));
    expect(code, err).toBe(0);
    return results;
  }
  /** Collects copies, so that the parts are still new to the next call. */
  async function collect(parts: readonly string[], line: string): Promise<number> {
    const root = mkdtempSync(join(folder, 'all-'));
    for (const [i, part] of parts.entries()) cpSync(part, join(root, `parts/${i}`), { recursive: true });
    return (await run(['collect', join(root, 'parts'), '--results', join(root, 'results')], '', variables(line))).code;
  }

  it.each([
    {
      service: 'Slurm',
      job: (night: number, index: number) => `SLURM_ARRAY_JOB_ID=${night} ${slurm(index, 0, 1, 1, 2)}`,
      retry: 'SLURM_RESTART_COUNT=1',
      collecting: { 'SLURM_JOB_ID=9': 0, 'SLURM_ARRAY_JOB_ID=9': 0 },
    },
    {
      service: 'AWS Batch',
      job: (night: number, index: number) =>
        `AWS_BATCH_JOB_ID=f-${night}:${index} AWS_BATCH_JOB_ARRAY_INDEX=${index} AWS_BATCH_JOB_ATTEMPT=1`,
      retry: 'AWS_BATCH_JOB_ATTEMPT=2',
      collecting: { 'AWS_BATCH_JOB_ID=f-9': 0, 'GITHUB_RUN_ID=9': 0 },
    },
    {
      service: 'Buildkite',
      job: (night: number, index: number) =>
        `BUILDKITE_BUILD_ID=b-${night} BUILDKITE_PARALLEL_JOB=${index} BUILDKITE_RETRY_COUNT=0`,
      retry: 'BUILDKITE_RETRY_COUNT=1',
      collecting: { 'BUILDKITE_BUILD_ID=b-1': 0, 'BUILDKITE_BUILD_ID=b-2': 254 },
    },
  ])('tells the nights of $service apart, and accepts a retried job', async ({ job, retry, collecting }) => {
    const [first, second] = [await shard(job(1, 0)), await shard(job(1, 1))];
    expect(recordFiles(second).map((path) => readRecord(path)?.command)).toEqual([expect.stringContaining(' 2/2 ')]);
    for (const [line, code] of Object.entries(collecting)) expect(await collect([first, second], line)).toBe(code);
    expect(await collect([first, second, await shard(`${job(1, 1)} ${retry}`)], '')).toBe(0);
    expect(await collect([first, await shard(job(2, 1))], '')).toBe(255);
  });

  it("keeps CircleCI's night when failed jobs are rerun in a new workflow", async () => {
    const job = (workflow: number) => `CIRCLE_WORKFLOW_WORKSPACE_ID=w CIRCLE_WORKFLOW_ID=${workflow}`;
    const parts = [await shard(`${job(1)} CIRCLE_NODE_INDEX=0`), await shard(`${job(2)} CIRCLE_NODE_INDEX=1`)];
    expect(await collect(parts, job(2))).toBe(0);
    expect(await collect(parts, 'CIRCLE_WORKFLOW_WORKSPACE_ID=next')).toBe(254);
  });

  it('accepts shards that recorded no pipeline', async () => {
    const parts = [await shard('JOB_COMPLETION_INDEX=0'), await shard('JOB_COMPLETION_INDEX=1')];
    expect(await collect(parts, 'BUILDKITE_BUILD_ID=b-1')).toBe(0);
  });
});
