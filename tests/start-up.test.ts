import { existsSync, readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { COMMANDS } from '../app/cli/commands.js';
import { bugCatalogues } from '../app/registry/bug-catalogues.js';
import { systems } from '../app/registry/built-ins.js';
import { BIN, lines, run, scratchFolder } from './command.js';

const { folder, file } = scratchFolder();
const ndjson = file(
  'history.ndjson',
  lines('{"process":0,"type":"invoke","f":"read"}', '{"process":0,"type":"ok","f":"read","value":null}'),
);
const edn = file('history.edn', lines('[0 :invoke :read nil]', '[0 :ok :read nil]'));
file(
  'hooks.mjs',
  `import { writeSync } from 'node:fs';
  export function load(url, context, next) { writeSync(2, url + '\\n'); return next(url, context); }`,
);
const tracer = file('tracer.mjs', "(await import('node:module')).register('./hooks.mjs', import.meta.url);");

/** The files that the built command loads, and the modules and packages that were bundled into them. */
async function loadedBy(argv: readonly string[]) {
  const { stderr } = await execa(process.execPath, ['--import', pathToFileURL(tracer).href, BIN, ...argv], {
    cwd: folder,
  });
  const files = stderr.split('\n').filter((url) => url.startsWith('file:'));
  const modules = files.flatMap((url) => {
    const map = new URL(`${url}.map`);
    const isBundled = url.includes('/dist/bundle/') && existsSync(map);
    return isBundled ? (JSON.parse(readFileSync(map, 'utf8')) as { sources: string[] }).sources : [url];
  });
  const packages = new Set(modules.flatMap((path) => /node_modules\/([^/]+)/.exec(path)?.[1] ?? []));
  return { files, modules, packages: [...packages].sort() };
}

describe('the start of a command', () => {
  it.each([
    ['--help', ['--help'], ['commander']],
    ['bugs', ['bugs'], ['commander']],
    ['list', ['list'], ['commander', 'zod']],
    ['check of NDJSON', ['check', ndjson, '--model', 'register'], ['commander']],
    ['check of EDN', ['check', edn, '--model', 'register'], ['commander']],
  ])('%s loads few files, and no cluster, nemesis or report', async (_, argv, expected) => {
    const { files, modules, packages } = await loadedBy(argv);
    expect(packages).toEqual(expected);
    expect(modules.filter((path) => /\.\.\/(clusters|nemeses|workloads|app\/report)\//.test(path))).toEqual([]);
    expect(files.length).toBeLessThanOrEqual(20);
  });

  it.each(COMMANDS)('the table has the arguments that $name really takes', async ({ name, usage }) => {
    const { out } = await run(['help', name]);
    const withoutOptions = (text = '') => text.replace(/ ?\[(options|command)\]/g, '').trim();
    expect(withoutOptions(out.split('\n')[0])).toBe(withoutOptions(`Usage: faultline ${name} ${usage}`));
  });

  it('bugs lists the catalogue of every system without loading it', () => {
    const withBugs = Object.values(systems).filter(({ bugs = [] }) => bugs.length > 0);
    expect([...bugCatalogues.values()]).toEqual(withBugs.map(({ name, bugs, controls }) => ({ name, bugs, controls })));
  });
});
