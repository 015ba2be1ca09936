import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { PROMISES } from '../../checkers/consistency/index.js';
import * as library from '../../checkers/library.js';
import { models } from '../../checkers/linearizable/models/index.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const EXAMPLES = join(ROOT, 'examples/library');
const examples = readdirSync(EXAMPLES).filter((name) => name.endsWith('.mjs'));
const document = readFileSync(join(ROOT, 'docs/guide/history-files.md'), 'utf8');

/** Modules that importing the library may load, all of them ours. */
const MOST_MODULES = 10;

describe('faultline/checkers', () => {
  it.each(examples)('runs examples/library/%s', (name) => {
    const { status, stdout, stderr } = spawnSync(process.execPath, [join(EXAMPLES, name)], {
      cwd: ROOT,
      encoding: 'utf8',
      timeout: 600_000,
    });
    expect(stderr).toBe('');
    expect(status).toBe(0);
    expect(stdout).not.toBe('');
  });

  it(`loads no npm package, at most ${MOST_MODULES} modules, and shares the package's errors`, () => {
    const hooks = `let port; export async function initialize(data) { port = data.port; }
      export async function load(url, context, next) { port.postMessage(url); return next(url, context); }`;
    const hooksUrl = `data:text/javascript,${encodeURIComponent(hooks)}`;
    const script = `import { register } from 'node:module'; import * as threads from 'node:worker_threads';
      const { port1, port2 } = new threads.MessageChannel();
      register(${JSON.stringify(hooksUrl)}, { data: { port: port2 }, transferList: [port2] });
      const { FaultlineError } = await import('faultline/checkers');
      const loaded = [];
      for (let next; (next = threads.receiveMessageOnPort(port1)); ) loaded.push(next.message);
      const one = FaultlineError === (await import('faultline')).FaultlineError;
      process.stdout.write(JSON.stringify({ loaded, one }));`;
    const { loaded, one } = JSON.parse(
      execFileSync(process.execPath, ['--no-warnings', '--input-type=module', '-e', script], {
        cwd: ROOT,
        encoding: 'utf8',
      }),
    ) as { readonly loaded: readonly string[]; readonly one: boolean };
    expect(one).toBe(true);
    const files = loaded.filter((url) => url.startsWith('file:'));
    expect(files.length).toBeGreaterThan(0);
    expect(files.length).toBeLessThanOrEqual(MOST_MODULES);
    expect(
      files.filter((url) =>
        /node_modules|\bcommander\b|new ZodType|ZodObject/.test(url + readFileSync(fileURLToPath(url), 'utf8')),
      ),
    ).toEqual([]);
  });

  it('has types that take what is right and nothing else', () => {
    const compiler = join(ROOT, 'node_modules/typescript/bin/tsc');
    const settings = '--module nodenext --target es2023 --strict --exactOptionalPropertyTypes --skipLibCheck';
    const args = [compiler, '--ignoreConfig', '--noEmit', ...settings.split(' '), 'tests/fixtures/library-usage.ts'];
    const { status, stdout } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' });
    expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
  });

  it('exports every model under its name', () => {
    const names = Object.keys(models).map(
      (name) => `${name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase())}Model`,
    );
    expect(
      Object.keys(library)
        .filter((name) => name.endsWith('Model') && name !== 'defineModel')
        .sort(),
    ).toEqual(names.sort());
    expect(library.casRegisterModel).toBe(models['cas-register']);
  });
});

describe('docs/guide/history-files.md', () => {
  it.each(examples)('links to %s', (name) => {
    expect(document).toContain(`(../../examples/library/${name})`);
  });

  it('names every export but the single models, whose names follow one rule', () => {
    const isBuiltInModel = (name: string): boolean => name.endsWith('Model') && name !== 'defineModel';
    const names = Object.keys(library).filter((name) => !isBuiltInModel(name));
    expect(names.filter((name) => !document.includes(name))).toEqual([]);
  });

  it('links to a page with every promise of checkPromise', () => {
    const guarantees = readFileSync(join(ROOT, 'docs/guide/guarantees.md'), 'utf8');
    expect(document).toContain('(guarantees.md)');
    for (const level of Object.keys(PROMISES)) expect(guarantees).toContain(`\`${level}\``);
  });
});
