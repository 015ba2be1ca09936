import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { NPM, YARN } from '../../runner/shared/package-manager.js';
import { withPackageManager } from './job-install.js';

const template = (service: string) =>
  readFileSync(new URL(`../../examples/ci/${service}-nightly.yml`, import.meta.url), 'utf8');

it.each(['github', 'gitlab'])('leaves no trace of npm in the jobs for %s', (service) => {
  expect(withPackageManager(template(service), NPM, false)).toBe(template(service));
  const jobs = JSON.stringify(parse(withPackageManager(template(service), YARN, true)));
  expect(jobs).not.toMatch(/npm|node_modules/);
  for (const words of ['corepack enable', 'yarn install --immutable', 'yarn bin faultline'])
    expect(jobs.split(words)).toHaveLength(3);
});

it('starts the link in node_modules if there is one', () => {
  expect(withPackageManager(template('github'), YARN, false)).toContain('exec node_modules/.bin/faultline test');
});
