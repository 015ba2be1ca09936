// @module-tag waiting
import { once } from 'node:events';
import { createServer } from 'node:http';
import { afterAll, describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { EXIT } from '../../src/internal.js';
import { freePorts } from '../../systems/shared/testing/free-ports.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const CLIENT = file(
  'client.mjs',
  `const ask = async ({ host, port }, ...path) => (await fetch(\`http://\${host}:\${port}/\${path.join('/')}\`)).json();
  export const read = (node, key) => ask(node, 'read', key);
  export const write = async (node, key, value) => void (await ask(node, 'write', key, value));`,
);
const stops: (() => void)[] = [];
afterAll(() => stops.forEach((stop) => stop()));

interface Fate {
  /** The number of requests after which it goes away. The trial makes fewer than 20. */
  readonly after?: number;
  readonly awayMs?: number;
  /** Whether it invents values shortly before. */
  readonly lies?: boolean;
}

/** Starts a node of a store, and returns its address. */
async function startNode(data: Map<string, string>, { after = Infinity, awayMs, lies }: Fate): Promise<string> {
  // The kernel could give a port of its own range to another test while the node is away.
  const [port] = await freePorts(1);
  let requests = 0;
  const server = createServer((request, response) => {
    const [, verb, key = '', value = ''] = request.url?.split('/') ?? [];
    if (++requests === after) {
      stop();
      if (awayMs !== undefined) setTimeout(() => server.listen(port, '127.0.0.1'), awayMs);
      return;
    }
    if (verb === 'write') data.set(key, value);
    response.end(lies === true && requests > after - 30 ? '-12345' : (data.get(key) ?? 'null'));
  }).listen(port, '127.0.0.1');
  const stop = (): void => server.close().closeAllConnections();
  stops.push(stop);
  await once(server, 'listening');
  return `127.0.0.1:${port}`;
}

let seed = 0;

async function test(time: string, ...fates: readonly Fate[]) {
  const data = new Map<string, string>();
  const at = await Promise.all(fates.map((fate) => startNode(data, fate)));
  const flags = ['--client', CLIENT, '--time', time, '--seed', String(++seed), '--results', folder, '--json'];
  const { exitCode: code, stdout: out, stderr: err } = await faultline('test', '--at', at.join(), ...flags);
  const stored = JSON.parse(out || '{}') as { dir: string; results: StoredResults };
  return { code, err, ...stored, gone: `${at[0]} has refused connections since second` };
}

describe.concurrent('a server that goes away under --at', { timeout: 60_000 }, () => {
  it('ends a long run, which is still unknown when it is checked again', async () => {
    const { code, results, dir, gone } = await test('10m', { after: 80 });
    expect([code, results.headline]).toEqual([EXIT.unknown, expect.stringContaining(gone)]);
    expect(`${results.cause} ${results.advice} ${results.troubles.join()}`).not.toMatch(/fault|\blog|adapter|heal/);
    expect(await faultline('check', dir)).toMatchObject({
      exitCode: code,
      stdout: expect.stringContaining(gone) as unknown,
    });
  });

  it('does not hide an earlier violation', async () => {
    const { code, results, gone } = await test('10m', { after: 80, lies: true });
    expect([code, results.kind, results.advice]).toEqual([EXIT.invalid, 'safety', expect.stringContaining(gone)]);
  });

  it('ends a start', async () => {
    const { code, err, gone } = await test('10m', { after: 2 });
    expect([code, err]).toEqual([EXIT.usage, expect.stringContaining(gone)]);
  });

  it('is only a warning if it comes back', async () => {
    const { code, results } = await test('3s', { after: 40, awayMs: 3000 });
    expect([code, results.troubles]).toEqual([EXIT.valid, [expect.stringMatching(/was away from second \d+ to \d+/)]]);
  });

  it('lets the others finish the load, but prevents a pass', async () => {
    const { code, results, gone } = await test('2s', { after: 40 }, {});
    expect([code, results.headline]).toEqual([EXIT.unknown, expect.stringContaining(gone)]);
    expect(results.durationMs).toBeLessThan(15_000);
  });
});
