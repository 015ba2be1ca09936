import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { SCHEMAS, schemaText } from '../../commands/cli/schema.js';
import { run } from '../support/command.js';

describe('the example suite', () => {
  it('has ten runs that three shards share, and searches that they divide', async () => {
    const suite = join(import.meta.dirname, '../../examples/ci/faultline.suite.yaml');
    const entries: string[] = [];
    for (const shard of ['1/3', '2/3', '3/3']) {
      const { code, out, err } = await run(['test', '--suite', suite, '--shard', shard, '--dry-run']);
      expect(code, err).toBe(0);
      entries.push(...out.split('\n').filter((line) => line.includes('faultline test --seed')));
    }
    const searches = entries.filter((line) => line.startsWith('simulated (register)'));
    expect(entries.filter((line) => !line.startsWith('simulated'))).toHaveLength(10);
    expect(searches).toHaveLength(3);
  });
});

describe('docs/schema', () => {
  it.each(Object.keys(SCHEMAS) as (keyof typeof SCHEMAS)[])(
    '%s.schema.json is up to date (faultline schema NAME > docs/schema/NAME.schema.json)',
    (name) => {
      expect(readFileSync(new URL(`../../docs/schema/${name}.schema.json`, import.meta.url), 'utf8')).toBe(
        schemaText(name),
      );
    },
  );
});

describe('the jobs for GitHub', () => {
  it.each(['.github/workflows/ci.yml', 'examples/ci/github-nightly.yml', 'examples/kubernetes/github-nightly.yml'])(
    '%s names a fixed version of Ubuntu',
    (path) => {
      const runners = readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8').match(/(?<=runs-on: )\S+/g);
      expect([...new Set(runners)]).toEqual([expect.stringMatching(/^ubuntu-\d\d\.04$/)]);
    },
  );
});

it('names the version of Debian in the jobs for GitLab', () => {
  const job = readFileSync(new URL('../../examples/ci/gitlab-nightly.yml', import.meta.url), 'utf8');
  expect([...new Set(job.match(/(?<=image: )\S+/g))]).toEqual([expect.stringMatching(/^node:\d+-[a-z]+$/)]);
});
