/**
 * To change a value of a `.env` file, faultline sets it in the environment, where it overrules every file and every
 * default in the code. That is only safe if the application would have used this very value.
 */
import { basename, join, relative, resolve } from 'node:path';
import { entriesIn, textOf } from '../../docker/compose/read/env-file.js';
import type { Wish } from '../plan.js';
import { NAMED_FILE, type Setting } from '../variables.js';
import { envFilesIn, lastFolderOf, withScripts, wordsOf } from './project.js';

/** The libraries and frameworks that load `.env`, as a list of dependencies names them. */
const LOADER =
  /dotenv|"(next|nuxt|@nestjs\/config|@adonisjs\/core)"|laravel\/framework|django.environ|pydantic.settings|decouple/i;
const MANIFESTS = [
  'package.json',
  'requirements.txt',
  'pyproject.toml',
  'Pipfile',
  'Gemfile',
  'composer.json',
  'go.mod',
];
const LOADING_CODE = /dotenv|loadEnvFile\(\)|["'`]\.env["'`]/;
const SOURCE_FILE = /\.([cm]?[jt]s|py|rb|php|go)$/;
const TEST_FILE = /^\.env\.test/;

export class EnvFiles {
  readonly #folder: string;
  readonly #lastFolder: string;
  /** The command and its scripts. */
  readonly #lines: readonly string[];
  /** The paths of the files that those name. */
  readonly #named: readonly string[];
  readonly #mayBeTest: boolean;

  constructor({ line, folder }: Pick<Wish, 'line' | 'folder'>, settings: readonly Setting[]) {
    this.#folder = folder;
    this.#lastFolder = lastFolderOf(line, folder);
    this.#lines = withScripts(line, folder);
    const named = [...this.#lines.join('\n').matchAll(NAMED_FILE)];
    this.#named = named.map(([, file = '']) => resolve(this.#lastFolder, file));
    const modes = settings.filter(({ name }) => name.endsWith('_ENV')).map(({ value }) => value);
    this.#mayBeTest = [...this.#lines, ...modes].some((text) => /\btest/.test(text));
  }

  /** Says why the application might not use this setting of a file, in a clause that completes "because". */
  doubtAbout(setting: Setting): string | undefined {
    const doubt = this.#doubtAboutValue(setting) ?? this.#doubtAboutReading(setting);
    return doubt && `${doubt} (to settle that, set it in startEnv or in the environment)`;
  }

  #doubtAboutValue({ name, value, source }: Setting): string | undefined {
    const isPlain = !/[$\\]/.test(value) && valuesOf(name, resolve(this.#folder, source)).every((one) => one === value);
    if (!isPlain) return `libraries differ in how they read ${name} in ${source}`;
    const rival = this.#readableFiles().find((path) => valuesOf(name, path).some((one) => one !== value));
    return rival && `${source} and ${relative(this.#folder, rival)} have different values for ${name}`;
  }

  #doubtAboutReading({ name, source }: Setting): string | undefined {
    // Loaders differ in which further files they read, but a file that is named overrules their usual one.
    const usual = this.#named.length === 0 && this.#hasLoader() ? [join(this.#lastFolder, '.env')] : [];
    const isRead = [...this.#named, ...usual].some((path) => valuesOf(name, path).length > 0);
    return isRead ? undefined : `nothing shows that the application reads ${name} from ${source}`;
  }

  #readableFiles(): readonly string[] {
    const found = [...new Set([this.#folder, this.#lastFolder])].flatMap((folder) => envFilesIn(folder));
    return [...this.#named, ...found.filter((path) => this.#mayBeTest || !TEST_FILE.test(basename(path)))];
  }

  #hasLoader(): boolean {
    const read = (file: string): string => textOf(resolve(this.#lastFolder, file));
    const programs = this.#lines.flatMap(wordsOf).filter((word) => SOURCE_FILE.test(word));
    const hasLoadingCode = [...this.#lines, ...programs.map(read)].some((text) => LOADING_CODE.test(text));
    return hasLoadingCode || MANIFESTS.some((file) => LOADER.test(read(file)));
  }
}

/** Reads by the rules of Compose, which makes this a second opinion on what dotenv has read. */
function valuesOf(name: string, path: string): readonly string[] {
  return entriesIn(textOf(path)).flatMap(({ key, value }) => (key === name ? [value] : []));
}
