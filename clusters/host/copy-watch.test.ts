import { describe, expect, it } from 'vitest';
import { CopyWatch, type WatchedCopy } from './copy-watch.js';
import type { Door } from './doors.js';
import { PRODUCTS } from './products.js';

function door(service: string, port: number): Door {
  const product = PRODUCTS.find((one) => one.port === port);
  const place = { service, node: service, port, published: [port] };
  return { ...place, placeholder: `{${service}}`, isDatabase: true, product, usualVariables: {} };
}

interface Variant extends Partial<WatchedCopy> {
  readonly isEnforced?: boolean;
}

function watchOf(used: readonly string[], { isEnforced = true, ...rest }: Variant = {}): CopyWatch {
  const links = ['db', 'cache'].map((to) => ({ from: 'n1', to, deliveredBytes: used.includes(to) ? 1 : 0 }));
  return new CopyWatch({
    net: { counters: () => links } as unknown as WatchedCopy['net'],
    fence: { guard: (step) => step(), refuseBreach: () => undefined, isEnforced },
    doors: [door('db', 5432), door('cache', 6379)],
    taken: [],
    startEnv: {},
    ...rest,
  });
}

describe('before the first write', () => {
  const UNUSED = 'without connecting to the copy of db';

  it('a cache does not stand in for the SQL database', async () => {
    await expect(watchOf(['cache']).beforeWrites(true)).rejects.toThrow(UNUSED);
    await expect(watchOf(['db']).beforeWrites(true)).resolves.toBeUndefined();
  });

  it('a migration or startEnv removes that doubt', async () => {
    const migrated = watchOf(['db']);
    migrated.notePrepared();
    await expect(migrated.beforeWrites(true)).resolves.toBeUndefined();
    await expect(watchOf([], { startEnv: { DB_PORT: '{db}' } }).beforeWrites(true)).resolves.toBeUndefined();
  });

  it('reads that were turned away raise it only without the kernel', async () => {
    await expect(watchOf([]).beforeWrites(false)).resolves.toBeUndefined();
    await expect(watchOf([], { isEnforced: false }).beforeWrites(false)).rejects.toThrow(UNUSED);
  });

  it("the user's running server raises a doubt only without the kernel", async () => {
    await expect(watchOf(['db'], { taken: [6379] }).beforeWrites()).resolves.toBeUndefined();
    await expect(watchOf(['db'], { taken: [6379], isEnforced: false }).beforeWrites()).rejects.toThrow('port 6379');
  });
});
