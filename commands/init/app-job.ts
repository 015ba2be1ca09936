/** What a nightly job needs for the tests of an application. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { composeFiles, composeInputs } from '../../runner/registry/built-ins.js';
import { NPM, packageManagerOf, type PackageManager } from '../../runner/shared/package-manager.js';
import { foldersUp, isInside, relativePath } from '../../runner/shared/paths.js';
import { shellWord } from '../../runner/shared/text.js';
import { OF_THE_MACHINE, type Secret } from './secrets.js';

/** `process.env.NAME`, unless it has a default or is only compared. */
const VARIABLE = /process\.env(?:\.|\[['"])(\w+)\b(?!(?:['"]\])?\s*(?:\?|\|\||[=!]=))/g;
const COMMENT_LINE = /^\s*(\/\/|\/?\*).*/gm;
const PACKAGE_IMPORT = /(?:\bfrom |\bimport[ (]|\brequire\()['"](?!\.|node:|faultline['"/])/;

export interface ApplicationNeeds {
  /** The commands that install the packages of the test files, beyond those at the top of the repository. */
  readonly installs: readonly string[];
  /** The commands that build the images. */
  readonly builds: readonly string[];
  /** The variables that the test files read. */
  readonly secrets: readonly Secret[];
}

/** `entries` are the options of a suite's entries. Those without `app` need nothing. */
export function applicationNeeds(
  entries: readonly { readonly app?: string | undefined; readonly compose?: readonly string[] | undefined }[],
): ApplicationNeeds {
  const apps = [...new Set(entries.flatMap(({ app }) => app ?? []))].filter(existsSync);
  const projects = entries.flatMap(({ app, compose }) => (app === undefined || compose === undefined ? [] : [compose]));
  return {
    installs: [...new Set(apps.flatMap(installCommand))],
    builds: [...new Set(projects.flatMap(buildCommand))],
    secrets: apps.flatMap(secretsOf),
  };
}

const codeOf = (app: string): string => readFileSync(app, 'utf8').replace(COMMENT_LINE, '');

function installCommand(app: string): readonly string[] {
  const folder = foldersUp(dirname(resolve(app))).find((one) => existsSync(join(one, 'package.json')));
  const isBelow = folder !== undefined && folder !== process.cwd() && isInside('.', folder);
  if (!isBelow || !PACKAGE_IMPORT.test(codeOf(app))) return [];
  const manager = packageManagerOf(folder);
  if (manager === NPM) return [npmInstall(folder)];
  if (isInWorkspace(folder, manager)) return [];
  if (!existsSync(join(folder, manager.lockFile))) return [npmInstall(folder)];
  const setup = manager === packageManagerOf() ? [] : manager.setup;
  return [...setup, `(cd ${shellWord(relativePath('.', folder))} && ${manager.install})`];
}

function npmInstall(folder: string): string {
  const command = existsSync(join(folder, NPM.lockFile)) ? 'ci' : 'install';
  return `npm ${command} --prefix ${shellWord(relativePath('.', folder))}`;
}

/** Whether the installation at the top of the repository has covered the folder, which then has no lock file. */
function isInWorkspace(folder: string, { lockFile }: PackageManager): boolean {
  if (!existsSync(lockFile) || existsSync(join(folder, lockFile))) return false;
  const path = relativePath('.', folder);
  const locked = readFileSync(lockFile, 'utf8');
  return locked.includes(`\n  ${path}:`) || locked.includes(`@workspace:${path}"`);
}

function buildCommand(compose: readonly string[]): readonly string[] {
  if (composeInputs(compose).builds.length === 0) return [];
  const files = composeFiles(compose).map((path) => `-f ${shellWord(relativePath('.', path))}`);
  return [`docker compose ${files.join(' ')} build`];
}

function secretsOf(app: string): readonly Secret[] {
  const names = [...codeOf(app).matchAll(VARIABLE)].map(([, name = '']) => name);
  return names
    .filter((name) => !OF_THE_MACHINE.test(name))
    .map((name) => ({ name, isPassword: true, services: [app] }));
}
