import { existsSync, readFileSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { foldersUp } from './paths.js';

const COMMENT_LINE = /^\s*(\/\/|\/?\*(?!.*\*\/.)).*/gm;
const IMPORT = /(?:\bfrom|\bimport\s*\(?|\brequire\s*\()\s*["']([^"'\n]+)["']/g;
const PYTHON_IMPORT = /^\s*(?:from|import) (\w+)/gm;
/** A relative path in a string, such as that of a server or a certificate. */
const FILE_NAME = /["'`]((?:\.\.?\/)*\w[\w./-]*\.\w+)["'`]/g;
const VARIABLE = /(?:\bprocess\.env(?:\.|\[["'])|\b(?:environ\[|environ\.get\(|getenv\()["'])(\w+)/g;
const DESTRUCTURED = /\{([^{}]*)\} = process\.env\b/g;

/** The local files, packages and variables that these modules or packages use, as far as their text shows. */
export function importsOf(entries: readonly string[]) {
  const files = new Set<string>();
  const packages: Record<string, string> = {};
  const used: string[] = [];
  const addFirst = (...paths: string[]): void => {
    const path = paths.find((each) => existsSync(each) && statSync(each).isFile());
    if (path !== undefined) files.add(path);
  };
  const addImport = (name: string, folder: string): void => {
    const path = resolve(folder, name);
    if (/^[./]/.test(name)) addFirst(path, path.replace(/js$/, 'ts'), `${path}.ts`, `${path}.js`, `${path}/index.js`);
    else Object.assign(packages, packageVersion(name, folder));
  };
  for (const entry of entries) addImport(existsSync(entry) ? resolve(entry) : entry, process.cwd());
  // The loop also visits the files that it adds.
  for (const file of files) {
    if (!/\.([mc]?[jt]s|py)$/.test(file)) continue;
    const source = readFileSync(file, 'utf8').replace(COMMENT_LINE, '');
    const folder = dirname(file);
    const all = (pattern: RegExp): string[] => [...source.matchAll(pattern)].map(([, name = '']) => name);
    for (const name of all(IMPORT)) addImport(name, folder);
    for (const name of all(FILE_NAME)) addFirst(resolve(folder, name), resolve(name));
    if (file.endsWith('.py')) for (const name of all(PYTHON_IMPORT)) addFirst(join(folder, `${name}.py`));
    used.push(...all(VARIABLE), ...all(DESTRUCTURED).flatMap((names) => names.match(/(?<=(^|,)\s*)\w+/g) ?? []));
  }
  return { files: [...files], packages, used };
}

/** The package of an import with its version. As in a run, one that is not installed is taken from faultline. */
export function packageVersion(specifier: string, folder?: string): Record<string, string> {
  const name = /^(@[^/]+\/)?[^/]+/.exec(specifier)?.[0] ?? '';
  if (isBuiltin(specifier) || name === 'faultline') return {};
  const manifest = [folder ?? [], dirname(fileURLToPath(import.meta.url))]
    .flat()
    .flatMap(foldersUp)
    .map((each) => join(each, 'node_modules', name, 'package.json'))
    .find((path) => existsSync(path));
  if (manifest === undefined) return {};
  return { [name]: (JSON.parse(readFileSync(manifest, 'utf8')) as { version?: string }).version ?? '*' };
}
