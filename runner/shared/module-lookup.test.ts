import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scratchFolder } from '../../tests/support/command.js';
import { importsIn } from './module-lookup.js';

const { folder, file } = scratchFolder();
mkdirSync(join(folder, 'lib'));

it.each([
  ["import './effect.mjs';", 'effect.mjs'],
  ["import type { Row } from './types.js';", 'types.ts'],
  ['export * from "./lib";', 'lib/index.ts'],
  ['await import(`./lazy.js`);', 'lazy.js'],
  ["const settings = require('./settings');", 'settings.json'],
  ["import './before.js'; const = ;", 'before.js'],
])('follows %s', (source, name) => {
  const path = file(name, '');
  expect(importsIn(source, folder)).toEqual({ files: [path], packages: [] });
});

it('lists packages, but neither missing files nor the modules of Node.js and faultline', () => {
  const specifiers = ['mysql2/promise', '@db/core', './missing.js', 'fs', 'node:path', 'faultline/checkers'];
  const source = specifiers.map((specifier) => `import '${specifier}';`).join('\n');
  expect(importsIn(source, folder)).toEqual({ files: [], packages: ['mysql2/promise', '@db/core'] });
});

it('takes neither a call nor a query for an import', () => {
  expect(importsIn("Buffer.from('pg'); query('select * from `redis`');", folder).packages).toEqual([]);
});
