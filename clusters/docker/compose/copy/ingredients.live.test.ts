import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { Project } from '../read/project.js';
import { ingredientsIn } from './ingredients.js';

it.each(['.', 'api'])('leaves out what git ignores in the build context %s of an application', (context) => {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, 'api'));
  for (const name of ['compose.yaml', 'api/server.js', 'api/dump.sql']) writeFileSync(join(directory, name), '');
  writeFileSync(join(directory, '.gitignore'), '*.sql');
  execFileSync('git', ['init', '--quiet'], { cwd: directory });

  const file = { services: { api: { build: { context: join(directory, context) } } } };
  const project = { name: 'shop', directory, file, images: {}, paths: {} } as unknown as Project;
  const deployment = { compose: [join(directory, 'compose.yaml')], isApplication: true };
  const { files, lacking } = ingredientsIn(deployment, project, ['api'], ['api']);
  expect(new Set(files.map(({ path }) => relative(directory, path)))).toEqual(
    new Set(['compose.yaml', 'api/server.js']),
  );
  expect(lacking).toEqual([expect.stringContaining('git-ignored')]);
});
