// @module-tag own-process
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkerOf, workloads } from './built-ins.js';
import { replacedParts, usePlugins } from './registered.js';

it("keeps a plug-in's checkers bank and isolation apart from those of the built-in workloads", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-plugin-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const checker = (name: string) =>
    `export const ${name} = defineChecker({ name: '${name}', description: 'mine', judges: 'safety', check() {} });`;
  const source = [
    `import { defineChecker } from '${new URL('../../src/index.ts', import.meta.url).href}';`,
    checker('bank'),
    checker('isolation'),
  ];
  writeFileSync(join(folder, 'mine.mjs'), source.join('\n'));
  await usePlugins([join(folder, 'mine.mjs')]);
  const builtIn = ['list-append', 'bank'].flatMap((name) => workloads[name]?.checkers ?? []);
  expect(builtIn.map((ref) => checkerOf(ref).description)).not.toContain('mine');
  for (const name of ['bank', 'isolation']) expect(checkerOf({ checker: name }).description).toBe('mine');
  expect(replacedParts()).toEqual([]);
});
