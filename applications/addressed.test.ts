import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AppApi } from '../src/plugin/app-tests.js';
import { scratchFolder } from '../tests/support/command.js';
import { addressedIn } from './addressed.js';
import type { Test } from './file.js';

const { folder } = scratchFolder();

function addressed(text: string, read?: Test['read']): string[] | undefined {
  const path = join(folder, 'test.mjs');
  writeFileSync(path, text);
  return addressedIn({ path, tests: [{ name: 'votes', calls: 2, actions: {}, ...(read && { read }) }] });
}

it('finds the services in the file, and in functions from other modules', () => {
  const text = 'api.at("shop.test").get(path); api.as("ann").at( `admin` ); api.at("admin");';
  expect(addressed(text, (api) => (api as AppApi).at('tally').get('/'))).toEqual(['shop.test', 'admin', 'tally']);
});

it('ignores comments, computed names and lists', () => {
  expect(addressed("  // api.at('old')\napi.at(`shard-${n}`); api.at(name); orders.at(-1);")).toBeUndefined();
});
