import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { dirname, isAbsolute, join, normalize } from 'node:path';
import { execaSync } from 'execa';
import { messageOf } from '../../src/errors.js';
import { declaredManager, packageManagerOf, YARN, type PackageManager } from '../../runner/shared/package-manager.js';
import type { GitState } from './secrets.js';

/** Makes .gitignore cover results/, and node_modules/ if the file is new or the folder exists. Returns messages. */
export function ignoreResults(): readonly string[] {
  try {
    const isNew = !existsSync('.gitignore');
    const text = isNew ? '' : readFileSync('.gitignore', 'utf8');
    const folders = [isNew || existsSync('node_modules') ? 'node_modules' : [], 'results']
      .flat()
      .filter((name) => !new RegExp(String.raw`^\uFEFF?!?(/|\*\*/)?${name}(/\*{0,2})? *$`, 'm').test(text))
      .map((name) => `${name}/`);
    if (folders.length === 0) return [];
    const newline = text.includes('\r\n') ? '\r\n' : '\n';
    appendFileSync(
      '.gitignore',
      `${text === '' || text.endsWith('\n') ? '' : newline}${folders.join(newline)}${newline}`,
    );
    return [`Added ${folders.join(' and ')} to .gitignore.`];
  } catch (error) {
    return [`warning: could not add results/ to .gitignore: ${messageOf(error)}`];
  }
}

/** Without Git or a repository, every file is new. */
export function gitState(path: string): GitState {
  const git = (...args: string[]): boolean => !execaSync('git', [...args, '--', path], { reject: false }).failed;
  if (git('--literal-pathspecs', 'ls-files', '--error-unmatch')) return 'tracked';
  return git('check-ignore', '--quiet') ? 'ignored' : 'new';
}

/** Lists the reasons why a CI job would fail in a fresh clone of the current project. */
export function projectWarnings(): readonly string[] {
  const manager = packageManagerOf();
  const warnings = [installWarning(manager) ?? [], versionWarning(manager) ?? []].flat();
  const root = repositoryRoot(process.cwd());
  if (root !== undefined && root !== process.cwd())
    warnings.push(`the CI jobs expect their files at the top of the repository. Run faultline init in ${root}.`);
  return warnings.map((text) => `warning: ${text}`);
}

function installWarning({ name, addForDevelopment, install, lockFile }: PackageManager): string | undefined {
  const problem = dependencyProblem();
  if (problem !== undefined)
    return [
      `${problem}. Install it from a git URL, or from a packed file that you commit:`,
      ...(existsSync('package.json') ? [] : ['npm init -y']),
      'npm pack PATH_OF_FAULTLINE --ignore-scripts',
      `${addForDevelopment} ./faultline-*.tgz`,
    ].join('\n    ');
  if (existsSync(lockFile) || existsSync('npm-shrinkwrap.json')) return undefined;
  return `the CI jobs run ${install}, which needs ${lockFile}. Run ${name} install and commit that file.`;
}

/** Corepack falls back to Yarn 1. */
function versionWarning(manager: PackageManager): string | undefined {
  if (manager !== YARN || declaredManager('.') !== undefined) return undefined;
  return 'the CI jobs take the version of Yarn from package.json, which names none. Run yarn set version self.';
}

function dependencyProblem(): string | undefined {
  let source: unknown;
  try {
    const text = existsSync('package.json') ? readFileSync('package.json', 'utf8').trim() : '{}';
    const manifest = JSON.parse(text) as Partial<Record<string, { readonly faultline?: unknown }>>;
    source = manifest['devDependencies']?.faultline ?? manifest['dependencies']?.faultline;
  } catch (error) {
    return `package.json cannot be read (${messageOf(error)}), so a CI job cannot install faultline`;
  }
  if (typeof source !== 'string') return 'faultline is not in package.json, so a CI job will not have it';
  if (!/^(file:|link:|\.|~?\/)/.test(source))
    return /[:/]|\.tgz$/.test(source)
      ? undefined
      : `package.json takes faultline ${source} from a registry, but it is not published on the public one`;
  const path = normalize(source.replace(/^(file|link):/, ''));
  if (!/\.(tgz|tar|tar\.gz)$/.test(path)) return `faultline is a link to the checkout ${path}, which CI will not have`;
  const isOutside = isAbsolute(path) || /^(\.\.|~)[/\\]/.test(path);
  return isOutside ? `faultline comes from ${path}, a path that a fresh clone will not have` : undefined;
}

/** The top of the Git repository that contains a folder. */
export function repositoryRoot(folder: string): string | undefined {
  if (existsSync(join(folder, '.git'))) return folder;
  return dirname(folder) === folder ? undefined : repositoryRoot(dirname(folder));
}
