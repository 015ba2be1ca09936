/** How the file of `--client` is run if it is not JavaScript. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import type { CommandLine } from '../../../src/plugin/system-fields/nodes.js';
import { cargoCommand } from './cargo.js';

export interface Language {
  /** The file that `init` writes for the user to edit. Its extension stands for the language. */
  readonly client: string;
  /** The files that describe a project. The first marks its folder. */
  readonly manifests: readonly string[];
  /** Builds the file if necessary, and runs it. The working directory is the project's folder. */
  command(file: string): CommandLine;
  /** Only downloads and compiles. It is needed if the build tool would run the program in its own process. */
  readonly build?: CommandLine;
}

const MAVEN = ['mvn', '--quiet', '--batch-mode', 'compile', 'exec:java'] as const;

export const LANGUAGES: Readonly<Record<string, Language>> = {
  go: { client: 'client.go', manifests: ['go.mod', 'go.sum'], command: (file) => ['go', 'run', dirname(file)] },
  java: {
    client: 'Client.java',
    manifests: ['pom.xml'],
    command: (file) => [...MAVEN, '--offline', `-Dexec.mainClass=${classOf(file)}`],
    build: [...MAVEN, '-Dexec.mainClass=none', '-Dexec.skip'],
  },
  python: { client: 'client.py', manifests: [], command: (file) => ['python3', file] },
  rust: { client: 'client.rs', manifests: ['Cargo.toml', 'Cargo.lock'], command: cargoCommand },
};

const JAVASCRIPT = /^\.[mc]?[jt]s$/;
const JAVA_PACKAGE = /^\s*package\s+([\w.]+)\s*;/m;

export interface ProgramCommand {
  readonly command: CommandLine;
  readonly folder: string;
  /** Whether the first start may have to download packages and compile. */
  readonly builds: boolean;
  readonly build?: CommandLine | undefined;
}

/** Returns undefined unless the file is a program: an executable, a jar, or source code in a known language. */
export function commandFor(path: string): ProgramCommand | undefined {
  const file = resolve(path);
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats?.isFile() !== true || JAVASCRIPT.test(extname(file))) return undefined;
  const language = languageOf(file);
  if (language !== undefined) {
    const builds = language.manifests.length > 0;
    return { command: language.command(file), folder: projectOf(file, language), builds, build: language.build };
  }
  const folder = dirname(file);
  if (extname(file) === '.jar') return { command: ['java', '-jar', file], folder, builds: false };
  const isExecutable = (stats.mode & 0o111) !== 0 || extname(file) === '.exe';
  // A script may call a build tool.
  return isExecutable ? { command: [file], folder, builds: true } : undefined;
}

/** The manifests of a compiled program, and the source files beside it. Any other file has none. */
export function projectFilesOf(path: string): readonly string[] {
  const file = resolve(path);
  const language = languageOf(file);
  if (language === undefined || language.manifests.length === 0 || !existsSync(file)) return [];
  const folder = dirname(file);
  const sources = readdirSync(folder).filter((name) => extname(name) === extname(file));
  const manifests = language.manifests.map((name) => join(projectOf(file, language), name));
  return [...sources.map((name) => join(folder, name)), ...manifests.filter(existsSync)];
}

function languageOf(file: string): Language | undefined {
  return Object.values(LANGUAGES).find(({ client }) => extname(client) === extname(file));
}

/** The nearest folder with a manifest, or else that of the file. */
function projectOf(file: string, { manifests: [manifest] }: Language): string {
  if (manifest === undefined) return dirname(file);
  for (let folder = dirname(file); folder !== dirname(folder); folder = dirname(folder))
    if (existsSync(join(folder, manifest))) return folder;
  return dirname(file);
}

function classOf(file: string): string {
  const name = basename(file, extname(file));
  const inPackage = JAVA_PACKAGE.exec(readFileSync(file, 'utf8'))?.[1];
  return inPackage === undefined ? name : `${inPackage}.${name}`;
}
