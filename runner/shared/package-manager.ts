import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { foldersUp } from './paths.js';

/** The commands of a package manager, as they are printed for users and written into CI jobs. */
export interface PackageManager {
  readonly name: 'npm' | 'pnpm' | 'yarn';
  readonly lockFile: string;
  /** Other files that an installation reads, if they exist. */
  readonly settings: readonly string[];
  /** Adds the packages that follow. */
  readonly add: string;
  readonly addForDevelopment: string;
  /** Runs the program of an installed package in the working directory. */
  readonly exec: string;
  /** Makes the manager available on a machine that has Node.js. */
  readonly setup: readonly string[];
  /** Installs exactly what the lock file names. */
  readonly install: string;
}

export const NPM: PackageManager = {
  name: 'npm',
  lockFile: 'package-lock.json',
  settings: [],
  add: 'npm install',
  addForDevelopment: 'npm install --save-dev',
  exec: 'npx',
  setup: [],
  install: 'npm ci',
};

const PNPM: PackageManager = {
  name: 'pnpm',
  lockFile: 'pnpm-lock.yaml',
  settings: ['pnpm-workspace.yaml'],
  add: 'pnpm add',
  addForDevelopment: 'pnpm add --save-dev',
  exec: 'pnpm exec',
  setup: ['npm install --global pnpm'],
  install: 'pnpm install --frozen-lockfile',
};

export const YARN: PackageManager = {
  name: 'yarn',
  lockFile: 'yarn.lock',
  settings: ['.yarnrc.yml', '.yarn/releases'],
  add: 'yarn add',
  addForDevelopment: 'yarn add --dev',
  exec: 'yarn',
  setup: ['corepack enable'],
  install: 'yarn install --immutable',
};

/** Yarn 1 would run a program in the project's top folder. CI machines come with it. */
const CLASSIC_YARN: PackageManager = {
  ...YARN,
  settings: ['.yarnrc'],
  exec: 'npx',
  setup: [],
  install: 'yarn install --frozen-lockfile',
};

const DECLARED = /"packageManager"\s*:\s*"(\w+)@(\d+)/;

/**
 * The manager of the nearest project that names one or has a lock file. The default is npm. package-manager-detector
 * would take every yarn.lock for one of Yarn 1, and prefer it to a package-lock.json.
 */
export function packageManagerOf(folder = '.'): PackageManager {
  for (const project of foldersUp(resolve(folder))) {
    const manager = declaredManager(project) ?? managerByLockFile(project);
    if (manager !== undefined) return manager;
    if (existsSync(join(project, '.git'))) break;
  }
  return NPM;
}

/** The manager in the field `packageManager` of a folder's package.json. */
export function declaredManager(folder: string): PackageManager | undefined {
  const [, name, major] = DECLARED.exec(textOf(join(folder, 'package.json'))) ?? [];
  if (name === 'yarn' && major === '1') return CLASSIC_YARN;
  return [NPM, PNPM, YARN].find((manager) => manager.name === name);
}

function managerByLockFile(folder: string): PackageManager | undefined {
  const manager = [NPM, PNPM, YARN].find(({ lockFile }) => existsSync(join(folder, lockFile)));
  const isClassic = manager === YARN && textOf(join(folder, YARN.lockFile)).includes('# yarn lockfile v1');
  return isClassic ? CLASSIC_YARN : manager;
}

/** Whether a project uses Yarn's Plug'n'Play, and so has no node_modules. */
export function usesPlugAndPlay(folder: string): boolean {
  return existsSync(join(folder, '.pnp.cjs'));
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
