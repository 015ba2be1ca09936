/** Tries one use of a driver through the proxy: unwatched, with a held reply, and with a lost one. */
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { StatementProxy } from '../../../clusters/shared/statements/proxy.js';
import type { Endpoint, Protocol, Reply, Statement } from '../../../src/internal.js';
import { HOST } from '../../running-system/in-use/programs.js';

export interface Use {
  /** Connects, works, and disconnects. */
  run(address: Endpoint): Promise<unknown>;
  readonly result: unknown;
  /** A statement that begins with this text and has these values is held or cut. */
  readonly text: string;
  readonly values: Statement['values'];
  readonly reply: Reply;
}

export interface Database {
  readonly protocol: Protocol;
  target(): Endpoint;
  /** A round trip of another client. */
  ping(address: Endpoint): Promise<unknown>;
}

/** The proxy ends with the test. */
export async function proxyTo(protocol: Protocol, target: Endpoint, endsTls = true) {
  const proxy = new StatementProxy();
  onTestFinished(() => proxy[Symbol.asyncDispose]());
  const address = await proxy.open({ database: 'db', protocol, listen: { host: HOST, port: 0 }, target, endsTls });
  return { proxy, address };
}

/** Returns a list to which all later statements are added. */
export async function record(proxy: StatementProxy): Promise<readonly Statement[]> {
  const seen: Statement[] = [];
  await proxy.watch({ sent: async (statement) => void seen.push(statement), answered: async () => 'pass' });
  return seen;
}

export function testUses(database: Database, uses: Readonly<Record<string, Use>>): void {
  it.for(Object.entries(uses))(
    '%s works without a gate, waits for a held reply, and misses a cut one',
    async ([, use]) => {
      const { proxy, address } = await proxyTo(database.protocol, database.target());
      expect(await use.run(address)).toEqual(use.result);

      const held = await intercept(proxy, use, 'hold');
      const running = use.run(address);
      expect(await Promise.race([held.reply, running])).toEqual(use.reply);
      await database.ping(address);
      expect(await Promise.race([running, turn('waiting')])).toBe('waiting');
      await held.watching[Symbol.asyncDispose]();
      expect(await running).toEqual(use.result);

      const cut = await intercept(proxy, use, 'cut');
      await expect(use.run(address)).rejects.toThrow(/ECONNRESET|connection|closed/i);
      expect(await cut.reply).toEqual(use.reply);
      expect(await proxy.obstacles()).toEqual([]);
    },
  );
}

async function intercept(proxy: StatementProxy, use: Use, action: 'hold' | 'cut') {
  let report: (reply: Reply) => void = () => {};
  const reply = new Promise<Reply>((resolve) => (report = resolve));
  const watching = await proxy.watch({
    sent: async () => {},
    answered: async ({ text, values }, answer) => {
      if (!text.startsWith(use.text) || JSON.stringify(values) !== JSON.stringify(use.values)) return 'pass';
      report(answer);
      return action === 'cut' ? 'cut' : new Promise(() => {});
    },
  });
  return { reply, watching };
}
