// @module-tag own-process
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { usePlugins } from '../../runner/registry/registered.js';
import { partsOf, planRun } from '../support/implied-target.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-option-values-'));
const plan = (option: Record<string, unknown>) => planRun({ system: 'mydb', nemesis: ['none'], option }, 1, 0);

beforeAll(async () => {
  const adapter = join(folder, 'adapter.mjs');
  writeFileSync(
    adapter,
    `import { defineSystem } from '${new URL('../../src/index.ts', import.meta.url).href}';
    export default defineSystem({
      name: 'mydb',
      workloads: ['register'],
      options: { reads: ['quorum', 'sync', 'local'] },
      start() {},
      client: { open() {} },
    });`,
  );
  await usePlugins([adapter]);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it('passes the chosen value to the adapter, or the first one by default', () => {
  expect(partsOf(plan({ reads: 'sync' })).systemOptions).toEqual({ reads: 'sync' });
  expect(partsOf(plan({})).systemOptions).toEqual({ reads: 'quorum' });
});

it('refuses a misspelled value and suggests the nearest one', () => {
  expect(() => plan({ reads: 'snyc' })).toThrow('-o reads: "snyc" is not an allowed value. Did you mean sync?');
});
