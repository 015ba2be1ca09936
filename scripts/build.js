// Runs the steps of the build, and records which sources they saw. With --if-changed, it does nothing if that record is
// current. npm calls it that way before the tests, and for every `npx faultline` in a clone. A needless build would
// delay that command, and replace the files of a run that is still going on in another terminal.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** It must stay out of dist/bundle, whose hash names the images and has to be the same in every clone. */
const RECORD = 'dist/sources.log';
const SETTINGS = ['package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.build.json', 'vite.bundle.config.ts'];

function filesIn(folder) {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => !/\.test\.ts$|__pycache__/.test(name)).map((name) => join(folder, name));
}

function describeFile(path) {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats?.isFile() ? [`${path} ${stats.size} ${stats.mtimeMs}`] : [];
}

function describeSources() {
  const { include } = JSON.parse(readFileSync('tsconfig.build.json', 'utf8'));
  const paths = [...SETTINGS, ...[...include, 'bin', 'scripts'].flatMap(filesIn)];
  return paths.flatMap(describeFile).join('\n');
}

const sources = describeSources();
const isCurrent = existsSync(RECORD) && readFileSync(RECORD, 'utf8') === sources;
if (!isCurrent || !process.argv.includes('--if-changed')) {
  rmSync(RECORD, { force: true });
  const { status } = spawnSync('npm run build:steps', { shell: true, stdio: 'inherit' });
  rmSync('dist/compile-cache', { recursive: true, force: true });
  if (status === 0) writeFileSync(RECORD, sources);
  process.exitCode = status ?? 1;
}
