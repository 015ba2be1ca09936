import { expect, it } from 'vitest';
import { scratchFolder } from '../../../tests/command.js';
import { pluginsDigest } from './digests.js';
import { suitePath } from './entry.js';

const { file } = scratchFolder();

it('covers the files that a plug-in imports, whatever their line ends', () => {
  const plugin = file('plugin.ts', "import { quorum } from './quorum.js';");
  const digestWith = (source: string): string => {
    file('quorum.ts', `import './plugin.js';${source}`);
    return pluginsDigest([plugin]);
  };
  expect(digestWith('export const quorum = 2;\n')).toBe(digestWith('export const quorum = 2;\r\n'));
  expect(digestWith('export const quorum = 2;\n')).not.toBe(digestWith('export const quorum = 3;\n'));
});

it('lets workers load only files of their checkout', () => {
  expect(suitePath('./docs/../package.json')).toBe('package.json');
  for (const path of [file('suite.mjs', ''), 'node_modules/zod/package.json', 'missing.yaml'])
    expect(() => suitePath(path)).toThrow('inside the working directory');
});
