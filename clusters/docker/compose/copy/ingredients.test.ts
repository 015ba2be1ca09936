import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { Project } from '../read/project.js';
import { ingredientsIn } from './ingredients.js';

const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
afterAll(() => rmSync(directory, { recursive: true }));

const SOURCES = ['.dockerignore', 'Dockerfile', 'compose.yaml', 'src/api.js'];
const OTHERS = ['.env.production', '.aws/config', 'notes.txt', 'shop-1.zip', 'results/shop/1/plan.json'];
for (const name of [...SOURCES, ...OTHERS]) {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), name === '.dockerignore' ? 'notes.txt' : '');
}
symlinkSync('shop/1', join(directory, 'results/latest'));

function ingredients(isApplication: boolean) {
  const file = { services: { api: { build: { context: directory } } } };
  const project = { name: 'shop', directory, file, images: {}, paths: {} } as unknown as Project;
  const deployment = { compose: [join(directory, 'compose.yaml')], ...(isApplication && { isApplication }) };
  const { files, lacking } = ingredientsIn(deployment, project, ['api'], ['api']);
  return { names: [...new Set(files.map(({ path }) => relative(directory, path)))].sort(), lacking };
}

it("takes an application's sources, but no hidden or ignored file", () => {
  const lacking = ['any hidden, git-ignored or zip files that the Dockerfile of api copies'];
  expect(ingredients(true)).toEqual({ names: SOURCES, lacking });
});

it('leaves them out if only a database is tested', () => {
  expect(ingredients(false).names).toEqual(['Dockerfile', 'compose.yaml']);
});

it('marks the build context of a database as its sources', () => {
  const file = { services: { db: { build: { context: join(directory, 'src') } } } };
  const project = { name: 'shop', directory, file, images: {}, paths: {} } as unknown as Project;
  const { files } = ingredientsIn({ compose: [join(directory, 'compose.yaml')] }, project, ['db'], ['db']);
  expect(files.filter(({ isSource }) => isSource).map(({ path }) => path)).toEqual([join(directory, 'src/api.js')]);
});
