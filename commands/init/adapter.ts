import { existsSync, readFileSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { usageError } from '../../src/options/option-spec.js';
import { packageFolder } from '../../runner/shared/package-folder.js';
import { hangCommand } from '../../runner/shared/text.js';
import { relativePath } from '../../runner/shared/paths.js';

/**
 * Returns the files of a new adapter project by relative path, and the next step for the user. Throws a usage error if
 * the name is invalid or the folder exists.
 */
export function adapterProject(
  name: string | undefined,
  width: number,
): {
  readonly files: Readonly<Record<string, string>>;
  readonly next: string;
} {
  if (name === undefined)
    throw usageError('init adapter needs the name of the system', 'For example: faultline init adapter mydb');
  if (!/^[a-z][a-z0-9-]{0,39}$/.test(name))
    throw usageError(
      `init adapter: "${name}" is not a valid system name`,
      'Use at most 40 lowercase letters, digits and dashes, starting with a letter.',
    );
  if (existsSync(name))
    throw usageError(`${name} already exists and was not changed`, 'Choose another name, or move it out of the way.');
  const example = (path: string): string => readFileSync(join(packageFolder(), 'examples/adapter', path), 'utf8');
  const template = (path: string): string => example(`project/${path}`).replaceAll('NAME', name);
  const adapter = example('kv-client.mjs')
    .replace('examples/adapter/kv-client.mjs', 'adapter.mjs')
    .replace('kv-server.mjs', 'server.mjs')
    .replace("name = 'kv'", `name = '${name}'`);
  const manifest = { ...(JSON.parse(template('package.json')) as object), ...dependencies(name) };
  const files = {
    'adapter.mjs': adapter,
    'server.mjs': example('kv-server.mjs'),
    'adapter.test.mjs': template('adapter.test.mjs'),
    'package.json': `${JSON.stringify(manifest, null, 2)}\n`,
    'README.md': template('README.md'),
  };
  return {
    files: Object.fromEntries(Object.entries(files).map(([path, text]) => [join(name, path), text])),
    next: [
      `The adapter connects to the example ${name}/server.mjs; replace that with your database. Check the ` +
        'adapter with:',
      ...hangCommand('    ', `faultline doctor --client ${name}/adapter.mjs`, width),
    ].join('\n'),
  };
}

/**
 * Links to faultline if it runs from a clone; an installed copy is found without a link. A version number would fetch
 * an unrelated package from the registry.
 */
function dependencies(folder: string): object {
  const installed = packageFolder();
  return installed.includes(`${sep}node_modules${sep}`)
    ? {}
    : { devDependencies: { faultline: `file:${relativePath(resolve(folder), installed)}` } };
}
