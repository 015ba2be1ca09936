/** Holds the build against what was released. The files in released/ stand for users' files: do not adapt them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { startStore } from '../../targets/client-file/testing/store.js';
import * as builtIns from '../../runner/registry/built-ins.js';
import { fileModels } from '../../runner/registry/models.js';
import { faultline, run, scratchFolder } from '../support/command.js';

const RELEASED = join(import.meta.dirname, '../fixtures/released');
const { folder } = scratchFolder();

const wordLists = z
  .record(z.string(), z.string())
  .transform((lists) => Object.entries(lists).map(([name, words]) => [name, words.match(/\S+/g) ?? []] as const));
const names = z
  .strictObject({ exports: wordLists, plugins: wordLists, options: wordLists })
  .parse(parse(readFileSync(join(RELEASED, 'names.yaml'), 'utf8')));

const missing = (released: readonly string[], present: readonly string[]): readonly string[] =>
  released.filter((name) => !present.includes(name));

describe('the released names', () => {
  it.each(names.exports)('are still exported by %s', async (entry, released) => {
    const program = `console.log(Object.keys(await import('${entry}')).join(' '))`;
    const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', program], { cwd: RELEASED });
    expect(missing(released, stdout.split(' '))).toEqual([]);
  });

  it.each(names.plugins)('are still among the built-in %s', (kind, released) => {
    expect(missing(released, Object.keys(Reflect.get({ ...builtIns, models: fileModels }, kind) as object))).toEqual(
      [],
    );
  });

  it.each(names.options)('are still options of the command %s', async (command, released) => {
    const { code, out } = await run([...command.split(' '), '--help']);
    expect(code).toBe(0);
    expect(out).toContain(`Usage: faultline ${command} `);
    const listed = [...out.matchAll(/^ +(?:-\w, )?--([\w-]+)/gm)].map(([, name = '']) => name);
    expect(missing(released, listed)).toEqual([]);
  });
});

it.concurrent.for([
  ['named.mjs', 'register', ['read', 'write']],
  ['grouped.cjs', 'register', ['cas', 'read', 'write']],
  ['grouped.cjs', 'append', ['append', 'read']],
] as const)('the released client file %s still runs the workload %s', async ([name, workload, operations], test) => {
  const { host, port } = await startStore(undefined, test);
  const results = join(folder, `${name}-${workload}`);
  const target = ['--at', `${host}:${port}`, '--client', join(RELEASED, name)];
  // The load outlasts a stall of the machine, which would leave operations untried.
  const load = ['--workload', workload, '--time', '6s', '--seed', '1', '--results', results];
  const { exitCode, stdout, stderr } = await faultline('test', ...target, ...load);
  expect(exitCode, stdout + stderr).toBe(0);
  const history = readFileSync(join(results, 'latest/history.ndjson'), 'utf8');
  const called = [...history.matchAll(/"process":\d+,"type":"invoke","f":"(\w+)"/g)].map(([, f]) => f);
  expect([...new Set(called)].sort()).toEqual(operations);
});
