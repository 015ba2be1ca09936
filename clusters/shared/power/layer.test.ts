import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import type { Disk, FaultlineError, WriteCache } from '../../../src/internal.js';
import { connectLayer, withCache } from './layer.js';

/** Connects to a stand-in for the layer's program, which gives this reply to every request. */
function connect(reply: object = { ok: true }) {
  const [input, output] = [new PassThrough(), new PassThrough()];
  const say = (message: object): void => void output.write(`${JSON.stringify(message)}\n`);
  createInterface({ input })
    .on('error', () => undefined)
    .on('line', (line) => {
      const { id, op } = JSON.parse(line || '{}') as { id?: number; op?: string };
      if (op !== undefined && op !== 'ping' && output.writable) say({ id, ...reply });
    });
  const losses: FaultlineError[] = [];
  const layer = connectLayer({ name: 'n2', input, output, onLost: (error) => losses.push(error) });
  return { input, output, say, losses, layer };
}

const failure = (why: string) => ({
  code: 'power-layer',
  message: expect.stringContaining(`n2: the file system for power failures has failed: ${why}`) as unknown,
  hint: expect.stringContaining('says nothing about the system under test') as unknown,
});

type Ends = ReturnType<typeof connect>;
const ENDINGS: readonly (readonly [string, (ends: Ends) => unknown, string])[] = [
  ['says that it has failed', ({ say }) => say({ event: 'failed', why: 'no such device' }), 'no such device'],
  ['closes its output', ({ output }) => output.end(), 'its process has ended'],
  ['breaks its input', ({ input }) => input.destroy(new Error('EPIPE')), 'its process has ended'],
];

describe('the connection to the layer', () => {
  it.each(ENDINGS)('is refused if the program %s before it is ready', async (_, end, why) => {
    const ends = connect();
    ends.output.write('a warning of Node.js\n');
    end(ends);
    await expect(ends.layer).rejects.toMatchObject(failure(why));
    expect([ends.losses, ends.input.writable]).toEqual([[], false]);
  });

  it.each(ENDINGS)('is lost if the program %s later', async (_, end, why) => {
    const ends = connect();
    ends.say({ event: 'ready' });
    await using _layer = await ends.layer;
    end(ends);
    await expect.poll(() => ends.losses).toMatchObject([failure(why)]);
  });

  it('is not lost if the program ends after its disposal', async () => {
    const { say, layer, input, output, losses } = connect();
    say({ event: 'ready' });
    await (await layer)[Symbol.asyncDispose]();
    say({ event: 'failed', why: 'its folder was unmounted' });
    await new Promise((resolve) => output.end().once('close', resolve));
    expect([losses, input.writable]).toEqual([[], false]);
  });

  it.each([
    ['fails', { ok: false, error: { code: 'layer', message: 'no room' } }, [failure('n2: no room')]],
    ['has a senseless answer', { ok: true, result: { files: 3 } }, [failure('')]],
    ['is refused', { ok: false, error: { code: 'still-open', message: 'in use', ours: true } }, []],
  ])('counts as lost only if the files are in doubt, after a cut that %s', async (_, reply, expected) => {
    const { say, layer, losses } = connect(reply);
    say({ event: 'ready' });
    await using cache = await layer;
    await expect(cache.cut({})).rejects.toThrow();
    expect(losses).toMatchObject(expected);
  });
});

it('flushes after each change by the controller, even after one that fails halfway', async () => {
  const calls: string[] = [];
  const fake = new Proxy(
    {},
    {
      get: (_, name: string) => async () => {
        calls.push(name);
        if (name === 'replace') throw new Error('halfway');
      },
    },
  );
  const disk = withCache(fake as Disk, fake as WriteCache);
  await disk.read('a', 0, 1);
  await disk.patch('a', 0, Buffer.alloc(1));
  await disk.truncate('a', 0);
  await disk.rename('a', 'b');
  await expect(disk.replace('a', 'b', [])).rejects.toThrow('halfway');
  expect(calls.join(' ')).toBe('read patch flush truncate flush rename flush replace flush');
});
