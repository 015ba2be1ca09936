import { describe, expect, it } from 'vitest';
import { defineAdmin, Random, type AdminCall, type Node } from '../../src/internal.js';
import { learnSecretsOfNodes } from '../../runner/shared/node-secrets.js';
import { fileCalls } from './admin.js';
import { readExports } from './exports.js';
import type { FileNode } from './nodes.js';

const admin = defineAdmin<FileNode>({ split: () => 'split' });
const operations = { read: async () => null, write: async () => undefined };

describe('the export admin', () => {
  it('may be the only one, for a known database', () => {
    expect(readExports('client.mjs', { admin })).toMatchObject({ admin, workloads: {} });
  });

  it('may be a member of the default export', () => {
    expect(readExports('client.mjs', { default: { ...operations, admin } }).admin).toBe(admin);
  });

  it.each([['root'], [{ split: () => 'split' }], [() => 'a connection']])('is refused if it is %s', (value) => {
    expect(() => readExports('client.mjs', { ...operations, admin: value })).toThrow('not the result of defineAdmin');
  });

  it('is asked for if defineAdmin has another name', () => {
    expect(() => readExports('client.mjs', { ...operations, chores: admin })).toThrow(/exported as chores/);
  });
});

describe('a call', () => {
  const node = {
    name: 'n1',
    tier: { name: 'router' },
    endpoint: (port: string) => ({ host: port, port: 9 }),
    instance: { service: 'db', argv: [], env: { DB_PASSWORD: 'hunter2secret' } },
  } as unknown as Node;
  const make = (call: AdminCall<FileNode>) =>
    fileCalls(defineAdmin({ call }), 'sql')['call']?.([node], Random.fromSeed(1), AbortSignal.any([]), { shards: 2 });

  it('gets the nodes as the other functions do', async () => {
    expect(await make(([first]) => `${first?.service} ${first?.tier} ${first?.host}`)).toBe('db router sql');
  });

  it('finds the options of the system in each node', async () => {
    expect(await make(([first]) => JSON.stringify(first?.options))).toBe('{"shards":2}');
  });

  it('has no password in its description or its error', async () => {
    learnSecretsOfNodes([node]);
    expect(await make(() => 'used hunter2secret')).toBe('used ***');
    await expect(make(() => Promise.reject(new Error('bad hunter2secret')))).rejects.toThrow(/^bad \*\*\*$/);
  });
});
