import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { standIn as minio } from '../../clusters/docker/testing/stand-ins/minio.js';
import { suiteSchema } from '../../src/options/suite-schema.js';
import { run, scratchFolder } from '../support/command.js';
import { COMPOSE_CASES, textOf } from '../support/doc-commands.js';

const { folder, file } = scratchFolder();

describe('an entry that names its finding', () => {
  const test = (keys: string) => {
    const suite = file('s.yaml', `name: s\nentries:\n  - { name: e, cluster: sim, time: 10s, seed: 12, ${keys} }\n`);
    return run(['test', '--suite', suite, '--results', join(folder, 'results')]);
  };

  it.each([
    ['bug: local-read, expect: invalid, finding: stale-read', 0, 'invalid, as expected'],
    ['bug: local-read, expect: invalid, finding: Stale read', 0, 'invalid, as expected'],
    ['bug: local-read, expect: invalid, finding: lost-update', 1, 'Expected lost-update, but found stale-read.'],
    ['expect: invalid, finding: stale-read', 1, 'Expected invalid, but was valid'],
    ['finding: stale-read', 254, 'needs expect: invalid'],
    ['expect: invalid, finding: stale-read, runs: 5', 254, 'does not apply to a search'],
    ['expect: invalid, finding: stale-read, workload: [set, append]', 254, 'needs one workload'],
  ])('with %s exits with %i', async (keys, expected, said) => {
    const { code, err } = await test(keys);
    expect(err).toContain(said);
    expect(code).toBe(expected);
  });
});

it.each(COMPOSE_CASES)('the case %s has a control, and is in the manual', (name) => {
  expect(suiteSchema.parse(parse(textOf(`examples/cases/${name}/suite.yaml`)))).toMatchObject({
    name,
    entries: [
      expect.toBeOneOf([
        expect.objectContaining({ name: 'unsafe', expect: 'invalid', finding: expect.any(String) as unknown }),
        expect.objectContaining({ name: 'unsafe', expect: 'stuck' }),
      ]),
      expect.not.objectContaining({ expect: expect.anything() as unknown }),
    ],
  });
  const readme = textOf(`examples/cases/${name}/README.md`).replaceAll(/\s*\\\n\s*/g, ' ');
  expect(readme.match(/^\*\*\w+\.\*\*/gm)).toEqual(['**Cause.**', '**Cure.**', '**Source.**']);
  const options = /^npx faultline test --compose compose.yaml *(.*?)(?: +#.*)?$/m.exec(readme)?.[1];
  const row = textOf('docs/evidence/casebook.md')
    .split('\n')
    .find((line) => line.includes(`/${name}/README.md`));
  expect(row).toContain(options === '' ? '| none |' : `\`${options}\``);
});

it('builds the MinIO that the tests run', () => {
  const installed = textOf('examples/cases/minio-abandoned-overwrite/Dockerfile').match(/minio-server\S*/g);
  expect(installed).toEqual(minio.conda);
});
