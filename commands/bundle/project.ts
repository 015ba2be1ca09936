import { existsSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { hide, hideInCode } from '../../src/secrets/hide.js';
import { knownSecrets } from '../../src/secrets/known.js';
import { STAND_IN, type PasswordList } from '../../src/secrets/password-list.js';
import { HIDDEN } from '../../src/secrets/passwords.js';
import { keysInCode } from '../../src/secrets/tokens.js';
import type { PublicFile } from '../../runner/registry/built-ins.js';
import { copiesOf, digestOf } from '../../runner/run/sources/sources.js';
import { learnGeneratedValues } from '../../runner/shared/code-secrets.js';
import { foldersUp, isInside, relativePath } from '../../runner/shared/paths.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import type { StoredSources } from '../../runner/store/sources.js';

/** A file of the archive. */
export interface Entry {
  readonly name: string;
  readonly bytes: Buffer;
  readonly mode?: number;
}

export type BundledProject = ReturnType<typeof projectOf>;

/** Where the user's files are on this machine, and what they are called in the bundle. */
interface Layout {
  /** The folder of the first file, such as the compose file. Paths in variables are relative to it. */
  readonly anchor: string;
  /** The nearest folder, from the anchor upwards, that holds all files. */
  readonly root: string;
  /** The folder from which the run is repeated. */
  readonly start: string;
  readonly nameOf: (path: string) => string;
}

/** The user's files as they go into a bundle: without passwords, and below one folder in their original layout. */
export function projectOf(plan: StoredPlan, sources: StoredSources, withSources: boolean) {
  // A run from another machine is bundled in a checkout of its project.
  const cwd = existsSync(sources.folder) ? resolve(sources.folder) : process.cwd();
  const { files, list } = copiesOf(sources, plan, (path) => resolve(cwd, path));
  learnSecretsOfFiles(files, list, sources);
  const layout = layoutOf(files, cwd, plan.plugins !== undefined);
  const { root, start, nameOf } = layout;
  const locate = (named: string): string => resolve(cwd, relativePath(sources.folder, resolve(sources.folder, named)));
  const testFile = plan.app === undefined ? undefined : locate(plan.app);
  // Whatever an application mounts or its tests import may be its code.
  const isSource = ({ path, kind }: PublicFile, i: number): boolean =>
    testFile === undefined ? sources.files[i]?.isSource === true : kind === 'other' && path !== testFile;
  const withheld = withSources ? [] : files.filter(isSource);
  const packed = files.filter((file) => !withheld.includes(file));
  const isChanged = (file: PublicFile): boolean => digestOf(file) !== sources.files[files.indexOf(file)]?.digest;
  const needsInstall = hasOwnCode(plan) && Object.keys(sources.packages).length > 0;
  return {
    entries: [...packed.flatMap((file) => entryOf(file, layout)), ...manifestOf(packed, sources, needsInstall)],
    /** What the packed run records of its files, so that `check` notices when its reader edits one. */
    recorded: packed.flatMap((file) => recordOf(file, layout)),
    needsInstall,
    root,
    /** The folder of the bundle in which the run is repeated. */
    start: packed.some(({ text }) => text !== undefined) ? nameOf(start) : '.',
    variables: Object.entries(sources.variables).map(
      ([name, value]) => [name, portable(withWorkingStandIn(value), root, layout.anchor)] as const,
    ),
    changed: packed.filter(isChanged).map(({ path }) => nameOf(path)),
    /** The number of source files that are left out. */
    withheld: withheld.length,
    lacking: [...packed.flatMap(({ path, lack }) => (lack ? `${nameOf(path)}: ${lack}` : [])), ...sources.lacking],
    /** Translates a path of the plan. The name of a package or a database stays. */
    moved: (named: string): string => {
      const path = locate(named);
      if (!files.some((file) => isInside(path, file.path))) return named;
      return relativePath(nameOf(start), nameOf(path)) || '.';
    },
  };
}

function learnSecretsOfFiles(files: readonly PublicFile[], list: PasswordList, sources: StoredSources): void {
  knownSecrets().addNames([...list.names, ...files.map(({ path }) => path)]);
  knownSecrets().addPasswords([...list.passwords, ...list.unnamedSecrets]);
  learnGeneratedValues(Object.values(sources.variables));
  for (const [i, file] of files.entries()) {
    const { text = '' } = file;
    const { digest, secrets = [] } = sources.files[i] ?? {};
    knownSecrets().addPasswords(keysInCode(text));
    if (digest === digestOf(file)) knownSecrets().addPasswords(secrets.map((span) => text.slice(...span)));
  }
}

function layoutOf(files: readonly PublicFile[], cwd: string, hasPlugins: boolean): Layout {
  const holdsAll = (folder: string): boolean => files.every(({ path }) => isInside(folder, path));
  // A plug-in may name its programs from the working directory.
  const anchor = files[0] === undefined || (hasPlugins && holdsAll(cwd)) ? cwd : dirname(files[0].path);
  const root = foldersUp(anchor).find(holdsAll) ?? cwd;
  const isCwdInProject = isInside(root, cwd) && files.some(({ path }) => isInside(cwd, path));
  // Compose names the project after its folder, so that name is kept, unless it is private or taken by the run.
  const top = isInside(root, homedir()) || basename(root) === 'run' ? 'project' : basename(root);
  const anonymousHome = isInside(root, dirname(homedir())) ? join(homedir(), '../user') : homedir();
  return {
    anchor,
    root,
    start: isCwdInProject ? cwd : root,
    nameOf: (path) => join(top, relativePath(root, withPath(path, homedir(), anonymousHome))),
  };
}

function entryOf({ path, kind, text, encoding }: PublicFile, { root, start, nameOf }: Layout): Entry[] {
  if (text === undefined) return [];
  const base = kind === 'other' ? start : dirname(path);
  return [
    {
      name: nameOf(path),
      bytes: Buffer.from(portable(hideInCode(text), root, base), encoding),
      mode: statSync(path).mode,
    },
  ];
}

function recordOf(file: PublicFile, layout: Layout): StoredSources['files'] {
  return entryOf(file, layout).map(({ name, bytes }) => ({
    path: relativePath(layout.nameOf(layout.start), name),
    kind: file.kind,
    digest: digestOf({ ...file, text: bytes.toString(file.encoding) }),
  }));
}

/** Replaces the secrets in a setting, and those that are hidden already, by the stand-in that the files get. */
export function withWorkingStandIn(setting: string): string {
  return hide(setting).replaceAll(HIDDEN, STAND_IN);
}

/** Makes the absolute paths below `root` relative to `base`. */
function portable(text: string, root: string, base: string): string {
  // A path as short as /app may also be one inside a container.
  if (root.split(sep).length <= 2) return text;
  return withPath(text, root, relativePath(base, root) || '.');
}

/** Whether the run used a plug-in or a client file, as opposed to only the client of a known database. */
function hasOwnCode({ plugins, deployed, client = '' }: StoredPlan): boolean {
  return plugins !== undefined || deployed?.database === undefined || client.includes('.');
}

/** A package.json, if packages must be installed or a .js file must be read as a module. */
function manifestOf(files: readonly PublicFile[], { packages }: StoredSources, needsInstall: boolean): Entry[] {
  const isModule = files.some(({ path, text = '' }) => path.endsWith('.js') && /^(export|import) /m.test(text));
  if (!needsInstall && !isModule) return [];
  const manifest = { private: true, ...(isModule && { type: 'module' }), dependencies: packages };
  return [{ name: 'package.json', bytes: Buffer.from(`${JSON.stringify(manifest, null, 2)}\n`) }];
}

/** Replaces a path wherever it stands alone or begins a longer one. */
export function withPath(text: string, path: string, replacement: string): string {
  if (path.length < 2 || !text.includes(path)) return text;
  const pattern = path.replace(/[^\w/]/g, '\\$&');
  return text.replace(
    new RegExp(String.raw`(?<=^|[^\w./]|file://|\\n)${pattern}(?![\w-]|\.\w)`, 'g'),
    () => replacement,
  );
}
