import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { databaseHints } from '../../../../runner/registry/built-ins.js';
import { copyOf } from '../copy/copy.js';
import { findCompose, resolveProject } from './resolve.js';
import { ENV_CASES } from './testing/env-cases.js';
import { layoutOf } from '../choose/layout.js';

const root = mkdtempSync(join(tmpdir(), 'faultline-compose-'));
afterAll(() => rmSync(root, { recursive: true }));

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(root, 'shop'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  }
  return folder;
}

describe('findCompose', () => {
  const standalone = (version: string, script = ''): string =>
    folderWith({ 'docker-compose': `#!/bin/sh\nif [ "$1" = version ]; then echo ${version}; exit; fi\n${script}` });

  it.each(['v2.23.1', '2.100.0-desktop.1', '5.0.0', 'dev'])("points %s at faultline's engine", async (version) => {
    const PATH = standalone(version, 'echo "$DOCKER_HOST,$DOCKER_CONTEXT"');
    const compose = await findCompose({ PATH, DOCKER_HOST: `unix://${root}/engine`, DOCKER_CONTEXT: 'other' });
    expect(await compose(['up'])).toBe(`unix://${root}/engine,`);
  });

  it('refuses an old or missing Compose', async () => {
    await expect(findCompose({ PATH: standalone('1.29.2') })).rejects.toThrow('this machine has 1.29.2');
    await expect(findCompose({ PATH: root })).rejects.toThrow('it is not installed');
  });

  it('kills the children of a call that times out', async () => {
    const compose = await findCompose({ PATH: standalone('5.0.0', '/bin/sleep 200 & wait') });
    await expect(compose(['up'], { timeoutMs: 100 })).rejects.toThrow('timed out');
  });
});

it('finds out which mounted folders are small', async () => {
  const folder = folderWith({ 'compose.yaml': '', 'small/a/b': 'text', 'large/a/b': '' });
  truncateSync(join(folder, 'large/a/b'), 2 ** 25);
  const volumes = ['small', 'large'].map((source) => ({ type: 'bind', source }));
  const { paths } = await resolveProject(async () => JSON.stringify({ services: { db: { volumes } } }), [folder]);
  expect(paths).toMatchObject({ small: { isSmall: true }, large: { isSmall: false } });
});

const isMissing = await findCompose().then(
  () => false,
  () => true,
);

describe.skipIf(isMissing)(`resolveProject${isMissing ? ' (skipped: needs Docker Compose 2)' : ''}`, () => {
  it('reads the sample env files as env-values.test.ts expects', async () => {
    const services = Object.fromEntries(ENV_CASES.map((_, i) => [`s${i}`, { image: 'redis', env_file: `${i}.env` }]));
    const envFiles = Object.fromEntries(ENV_CASES.map(([text], i) => [`${i}.env`, `${text}\n`]));
    const folder = folderWith({ ...envFiles, 'compose.yaml': JSON.stringify({ services }) });
    const { file } = await resolveProject(await findCompose(), [folder]);
    // Compose prints each dollar sign twice.
    const values = ENV_CASES.map((_, i) => file.services[`s${i}`]?.environment?.['A']?.replaceAll('$$', '$'));
    expect(values).toEqual(ENV_CASES.map(([, value]) => value));
  });

  it('applies .env and the override file, and its copy survives a second interpolation', async () => {
    const folder = folderWith({
      '.env': "SHOP_PASSWORD='a$b'",
      'docker-compose.yml': 'services: { db: { image: redis, volumes: [./a$$.conf:/a, ./conf:/b, ./data:/c] } }',
      'docker-compose.override.yml': 'services: { db: { environment: [P=$SHOP_PASSWORD] } }',
      'a$.conf': '$x',
      'conf/b': '',
      'data/.gitkeep': '',
    });
    const compose = await findCompose();
    const project = await resolveProject(compose, [join(folder, 'docker-compose.yml')]);
    expect(Object.values(project.paths)).toMatchObject([{ text: '$x' }, { kind: 'folder' }, { kind: 'empty' }]);
    const options = { choice: {}, labels: () => ({}), holder: () => ({ image: 'holder' }) };
    const input = JSON.stringify(
      copyOf(project, layoutOf(project, { databases: databaseHints() }).nodes, options).file,
    );
    expect(JSON.parse(await compose(['-f', '-', '-p', 'copy', 'config', '--format', 'json'], { input }))).toMatchObject(
      {
        services: { db: { environment: { P: 'a$$b' } } },
        networks: { default: { name: 'copy_default', internal: true } },
        volumes: { 'db-c': { name: 'copy_db-c' } },
      },
    );
  });

  it.each([
    ['compose.yaml', /compose.yaml: .*imag/],
    ['compose.yml', /there is no compose file at/],
  ])('reports a bad %s as a usage error', async (name, message) => {
    const folder = folderWith({ 'compose.yaml': 'services: { db: { imag: redis } }' });
    const resolving = resolveProject(await findCompose(), [join(folder, name)]);
    await expect(resolving).rejects.toThrow(message);
    await expect(resolving).rejects.toMatchObject({ exitCode: 254 });
  });
});
