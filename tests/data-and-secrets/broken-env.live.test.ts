import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../runner/shared/temporary-folder.js';
import { connectEngine } from '../../clusters/docker/engine/connect.js';
import { findCompose } from '../../clusters/docker/compose/read/resolve.js';
import { ROOT } from '../support/source-files.js';

const isMissing = await Promise.all([findCompose(), connectEngine(process.env)]).then(
  () => false,
  () => true,
);

it('keeps the passwords of a broken .env out of every output', async ({ skip }) => {
  skip(isMissing, 'needs Docker and Docker Compose 2');
  using folder = temporaryFolder('faultline-test-');
  const at = (name: string): string => join(folder.path, name);
  writeFileSync(at('compose.yaml'), 'services: { db: { image: redis, command: "--requirepass ${DB_PASSWORD}" } }');
  writeFileSync(at('.env'), '# Logins\nDB_PASSWORD="Zq7wombat\nMAIL_PASSWORD="Xk4otter!"\n');
  const argv = [join(ROOT, 'bin/faultline.js'), 'test', '--compose', 'compose.yaml', '--junit', 'junit.xml'];
  const env = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: at('summary.md') };
  const { exitCode, all } = await execa(process.execPath, argv, { cwd: folder.path, env, all: true, reject: false });
  expect(exitCode).toBe(254);
  for (const text of [all, readFileSync(at('junit.xml'), 'utf8')])
    expect(text).toContain('.env, line 2: the value of DB_PASSWORD has no closing quote');
  const written = readdirSync(folder.path, { recursive: true, encoding: 'utf8' })
    .filter((name) => name !== '.env' && statSync(at(name)).isFile())
    .map((name) => readFileSync(at(name), 'utf8'));
  expect([all, ...written].join('\n')).not.toMatch(/wombat|otter/);
});
