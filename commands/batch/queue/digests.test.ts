import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { scratchFolder } from '../../../tests/support/command.js';
import { pluginsDigest } from './digests.js';
import { suitePath } from './entry.js';

const { folder, file } = scratchFolder();

function write(name: string, text: string): void {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  file(name, text);
}

write('package.json', '{ "imports": { "#quorum": "./mapped.js" } }');
write('core/package.json', '{ "exports": { "import": "./lib/index.js" } }');
write('core/lib/index.js', "export * from './quorum.js';");
mkdirSync(join(folder, 'node_modules/@db'), { recursive: true });
symlinkSync('../../core', join(folder, 'node_modules/@db/core'));

it('covers the files that a plug-in imports, whatever their line ends', () => {
  const plugin = file('plugin.ts', "import { quorum } from './quorum.js';");
  const digestWith = (source: string): string => {
    file('quorum.ts', `import './plugin.js';${source}`);
    return pluginsDigest([plugin]);
  };
  expect(digestWith('export const quorum = 2;\n')).toBe(digestWith('export const quorum = 2;\r\n'));
  expect(digestWith('export const quorum = 2;\n')).not.toBe(digestWith('export const quorum = 3;\n'));
});

it.each([
  ['a package of its workspace', "import { quorum } from '@db/core';", 'core/lib/quorum.js'],
  ['a module that its package.json maps', "import '#quorum';", 'mapped.js'],
  ['the version of an installed package', "const raft = require('raft/log');", 'node_modules/raft/package.json'],
  ['code that it names by a URL', "load(new URL('db.wasm', import.meta.url));", 'db.wasm'],
])('covers %s', (_, source, changing) => {
  const plugin = file('plugin.mjs', source);
  const digestWith = (version: number): string => {
    write(changing, `{ "version": "${version}" }`);
    return pluginsDigest([plugin]);
  };
  expect(digestWith(1)).toBe(digestWith(1));
  expect(digestWith(1)).not.toBe(digestWith(2));
});

it('lets workers load only files of their checkout', () => {
  expect(suitePath('./docs/../package.json')).toBe('package.json');
  for (const path of [file('suite.mjs', ''), 'node_modules/zod/package.json', 'missing.yaml'])
    expect(() => suitePath(path)).toThrow('inside the working directory');
});
