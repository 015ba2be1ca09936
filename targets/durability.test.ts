import { expect, it } from 'vitest';
import { messageOf, realClock, within, type Run } from '../src/internal.js';
import { testRun } from '../src/plugin/testing/run.js';
import { checkDurability } from './durability.js';

type Files = Map<string, { readonly text: string; readonly modifiedMs: number }>;
type Store = (files: Files, key: string) => unknown;

const cache: Store = () => undefined;
const appending =
  (path: string): Store =>
  (files, key) =>
    files.set(path, { text: `${files.get(path)?.text ?? ''}${key}`, modifiedMs: 2 });
const inPlace: Store = (files) => files.set('wal', { text: 'new', modifiedMs: 2 });

async function judge(store: Store, durable: boolean | undefined, more: Partial<Run> = {}): Promise<string> {
  const files: Files = new Map([['wal', { text: 'old', modifiedMs: 1 }]]);
  const disk = {
    list: async () => [...files].map(([path, { text, modifiedMs }]) => ({ path, bytes: text.length, modifiedMs })),
    read: async (path: string, at: number) => Buffer.from(files.get(path)?.text.slice(at) ?? ''),
  };
  const run = testRun({
    clock: { ...realClock(), within: () => AbortSignal.abort(), sleep: async () => undefined },
    cluster: { provider: 'local', nodes: [{ name: 'n1', disk }] },
    system: {},
    nemeses: ['kill'],
    needs: ['kill'],
    ...more,
  });
  const write = async (): Promise<readonly string[]> => {
    store(files, 'key7');
    return ['key7'];
  };
  return checkDurability({ run, signal: within(60_000), durable, write }).then(() => 'accepted', messageOf);
}

it.each<[string, Store, boolean | undefined, string]>([
  ['a cache', cache, undefined, 'changed no file'],
  ['a cache', cache, false, 'accepted'],
  ['a cache', cache, true, 'accepted'],
  ['a cache that logs its requests', appending('access.log'), undefined, 'changed no file'],
  ['a cache that logs its requests', appending('access.log'), false, 'accepted'],
  ['a store with a log', appending('wal'), undefined, 'accepted'],
  ['a store with a log', appending('wal'), false, 'n1 stores its writes in the file wal'],
  ['a store that writes in place', inPlace, undefined, 'accepted'],
])('judges %s (%#)', async (_, store, durable, words) => {
  expect(await judge(store, durable)).toContain(words);
});

it('asks nothing of a cache if the run stops no node', async () => {
  expect(await judge(cache, undefined, { nemeses: ['pause'], needs: ['pause'] })).toBe('accepted');
});
