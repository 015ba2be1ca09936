/** The exports of the draft beside its tests: the headers of `--header`, and what the module of `--login` has. */
import { relative, resolve, sep } from 'node:path';
import { isUsageError } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';
import { type AppFile, readAppFile } from '../file.js';
import { importUserFile } from '../../targets/client-file/import-file.js';
import { type Header, headerEntries, quoted, variableComment } from './headers.js';

/** The name under which the draft imports the user's `login`, because it may need a `login` of its own. */
export const SIGN_IN = 'signIn';
/** Drafted tests speak HTTP, so they have no use for `connect`. `onlyInCopy` is about the tests of its own file. */
const NOT_SHARED = ['path', 'tests', 'connect', 'onlyInCopy'];
/** The settings are checked like those of a test file, which must have a test. */
const ANY_TESTS = { any: { actions: { any: () => undefined }, noErrors: true } };

export type Settings = Omit<AppFile, 'path' | 'tests'>;

export interface LoginModule {
  readonly path: string;
  readonly settings: Settings;
  /** The names of the settings that it exports. */
  readonly names: readonly string[];
}

export async function loadLoginModule(path: string): Promise<LoginModule> {
  try {
    const { default: _default, ...exports } = await importUserFile(path, 'test file');
    const settings = readAppFile(path, { ...exports, tests: ANY_TESTS });
    const names = Object.keys(exports).filter((name) => name in settings && !NOT_SHARED.includes(name));
    if (names.length > 0) return { path, settings, names };
    throw usageError(
      'it exports neither login nor another setting',
      'Export them by name, as in: export async function login(api) { ... }',
    );
  } catch (error) {
    throw isUsageError(error) ? usageError(`--login ${path}: ${error.message}`, error.hint) : error;
  }
}

/** The code that comes before the tests. `folder` is that of the draft. */
export function preambleOf(headers: readonly Header[], module: LoginModule | undefined, folder: string): string {
  const { names = [] } = module ?? {};
  const from = `from ${specifierOf(module?.path ?? '', folder)};`;
  const mergesHeaders = headers.length > 0 && names.includes('headers');
  const passedOn = names.filter((name) => name !== 'login' && !(name === 'headers' && mergesHeaders));
  const imported = [names.includes('login') && `login as ${SIGN_IN}`, mergesHeaders && 'headers as usualHeaders'];
  const entries = [...(mergesHeaders ? ['...usualHeaders'] : []), ...headerEntries(headers)];
  const lines = entries.map((entry) => `  ${entry},\n`);
  return [
    imported.some(Boolean) && `import { ${imported.filter(Boolean).join(', ')} } ${from}`,
    passedOn.length > 0 && `export { ${passedOn.join(', ')} } ${from}`,
    entries.length > 0 && `${variableComment(headers)}export const headers = {\n${lines.join('')}};`,
  ]
    .filter(Boolean)
    .join('\n\n');
}

/** A specifier is a URL, in which these characters have a meaning. */
function specifierOf(path: string, folder: string): string {
  const steps = relative(resolve(folder), resolve(path)).split(sep).join('/');
  const url = steps.replace(/[%#?\\\p{Cc}]/gu, encodeURIComponent);
  return quoted(url.startsWith('../') ? url : `./${url}`);
}
