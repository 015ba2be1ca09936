import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Cluster, Detour, Node, ProgramSpec } from '../../../src/internal.js';
import { Folder, logOf, nodeAt, provisionTest } from '../testing/cluster.js';
import { eventually } from '../testing/sockets.js';

/** Listens at one place, and then connects once to each of the others. Only `stay` keeps such a connection open. */
const PROGRAM = `
  const { once } = require('node:events');
  const { connect, createServer } = require('node:net');
  const [own, others, stay] = JSON.parse(process.argv[1]);
  const server = createServer((socket) => socket.on('error', () => {})).listen(own, async () => {
    for (const place of others) {
      const socket = connect(place);
      await once(socket, 'connect');
      if (!stay) await once(socket.destroy(), 'close');
    }
    console.log('done', server.address().port);
  });
`;

/** Submits one `connect` to io_uring, sends a byte, and closes the connection unless it is to stay. */
const RING = `
import ctypes, mmap, signal, socket, struct, sys
call = lambda *words: ctypes.CDLL(None).syscall(*map(ctypes.c_long, words))
params = ctypes.create_string_buffer(120)
ring = call(425, 1, ctypes.addressof(params))
queue, entries = mmap.mmap(ring, 4096), mmap.mmap(ring, 64, offset=0x10000000)
if len(sys.argv) == 1: sys.exit()
peer = socket.socket()
address = ctypes.create_string_buffer(struct.pack('<H', 2) + struct.pack('>H4B8x', int(sys.argv[1]), 127, 0, 0, 1))
struct.pack_into('BBHiQQ', entries, 0, 16, 0, 0, peer.fileno(), 16, ctypes.addressof(address))
struct.pack_into('I', queue, struct.unpack_from('I', params, 44)[0], 1)
call(426, ring, 1, 1, 1, 0, 0)
peer.send(b'.')
if sys.argv[2] != 'stay': peer.close()
print('done', flush=True)
signal.pause()
`;

/** Calls `socket` as an i386 program does: push rbx; mov eax, 359; mov ebx, -1; int 0x80; pop rbx; ret. */
const I386 = `
import ctypes, mmap
code = mmap.mmap(-1, 4096, prot=7)
code.write(bytes.fromhex('53 b867010000 bbffffffff cd80 5b c3'))
ctypes.CFUNCTYPE(None)(ctypes.addressof(ctypes.c_char.from_buffer(code)))()
print('done')
`;

const runs = (script: string): boolean => spawnSync('python3', ['-c', script]).status === 0;

type Place = { readonly path: string } | { readonly host: string; readonly port: number };

describe.skipIf(process.platform !== 'linux')('the watch of connections (needs Linux)', () => {
  let folder: Folder;
  let cluster: Cluster;
  let n1: Node;
  let n2: Node;
  beforeEach(async () => {
    folder = await Folder.make();
    cluster = await provisionTest(folder.path, 2, { needs: ['links'] });
    n1 = nodeAt(cluster, 0);
    n2 = nodeAt(cluster, 1);
  });
  afterEach(async () => {
    await cluster[Symbol.asyncDispose]();
    await folder[Symbol.asyncDispose]();
  });

  const look = async (): Promise<readonly Detour[] | undefined> => cluster.detours?.();

  async function outputOf(node: Node, program: Omit<ProgramSpec, 'logFile'>): Promise<string> {
    await node.start({ ...program, logFile: 'node.log' });
    await eventually('the program', async () => (await logOf(node)).includes('done'));
    return logOf(node);
  }

  const visit = (node: Node, own: Place, others: readonly Place[] = [], stay = false): Promise<string> =>
    outputOf(node, { argv: [process.execPath, '-e', PROGRAM, JSON.stringify([own, others, stay])] });

  it("sees a single brief connection to another node's port", async () => {
    await look();
    await visit(n1, n1.listen('client'));
    await visit(n2, n2.listen('client'), [n1.listen('client')]);
    expect(await look()).toMatchObject([{ from: 'n2', to: 'n1', address: `127.0.0.1:${n1.listen('client').port}` }]);
    expect(await cluster.unwatched?.()).toBeUndefined();
  });

  it('sees one to a port that the kernel has chosen', async () => {
    await look();
    const port = Number(/done (\d+)/.exec(await visit(n1, { host: '0.0.0.0', port: 0 }))?.[1]);
    await visit(n2, n2.listen('client'), [{ host: '127.0.0.1', port }]);
    expect(await look()).toMatchObject([{ from: 'n2', to: 'n1', address: `127.0.0.1:${port}` }]);
  });

  it("sees one to another node's Unix socket, however its path is written", async () => {
    await look();
    await visit(n1, { path: 'a b' });
    const path = join(n1.dataDir, 'a b');
    await visit(n2, { path: 'a b' }, [{ path: 'a b' }, { path }]);
    expect(await look()).toMatchObject([{ from: 'n2', to: 'n1', address: `the Unix socket ${path}` }]);
  });

  it('sees one to an abstract socket', async () => {
    await look();
    await visit(n1, { path: `\0${folder.path}` });
    await visit(n2, n2.listen('client'), [{ path: `\0${folder.path}` }]);
    expect(await look()).toMatchObject([{ from: 'n2', to: 'n1', address: `the Unix socket @${folder.path}` }]);
  });

  it('accepts any number of connections to the node itself and over the links', async () => {
    await look();
    await visit(n1, n1.listen('peer'));
    const places = Array.from({ length: 50 }, () => [n2.listen('peer'), n2.peer('n1', 'peer')]).flat();
    await visit(n2, n2.listen('peer'), places);
    expect([await look(), await look()]).toEqual([[], []]);
  });

  it.each([
    ['counts a connection from before the load that is still open', true, 1],
    ['ignores a connection that has ended before the load', false, 0],
  ])('%s', async (_, stay, count) => {
    const place = { path: join(folder.path, 'socket') };
    await visit(n1, place);
    await visit(n2, n2.listen('client'), [place], stay);
    expect(await look()).toHaveLength(count);
  });

  it('trusts programs that set up io_uring, as Node.js does, but connect in the usual way', async () => {
    await visit(n1, n1.listen('peer'));
    await visit(n2, n2.listen('peer'), [n2.peer('n1', 'peer'), n2.listen('peer')], true);
    expect(await cluster.unwatched?.()).toBeUndefined();
  });

  describe.skipIf(!runs(RING))('notices io_uring (needs Python and io_uring)', () => {
    it.each([
      ['by a lasting connection', () => n1.listen('peer'), 'stay'],
      ['by traffic on the links without any call', () => n2.peer('n1', 'peer'), 'close'],
    ])('%s', async (_, place, end) => {
      await visit(n1, n1.listen('peer'));
      await outputOf(n2, { argv: ['python3', '-c', RING, String(place().port), end] });
      await eventually('the sign', async () => (await cluster.unwatched?.()) !== undefined);
      expect(await cluster.unwatched?.()).toBe('they connect through io_uring');
    });
  });

  it.skipIf(process.arch !== 'x64' || !runs(I386))('notices a 32-bit call (needs Python and i386 calls)', async () => {
    await outputOf(n1, { argv: ['python3', '-c', I386] });
    expect(await cluster.unwatched?.()).toBe('they run a 32-bit program');
  });

  it('leaves a program its variables, signals and descriptors', async () => {
    const script = 'grep -E "^Sig(Ign|Blk)" /proc/self/status; ls /proc/self/fd; env | sort; echo done';
    const env = { NODE_OPTIONS: '--no-such-option', GREETING: 'a = b' };
    await using unwatched = await provisionTest(join(folder.path, 'unwatched'), 1);
    const [watched, plain] = await Promise.all(
      [n1, nodeAt(unwatched, 0)].map(async (node) => {
        const output = await outputOf(node, { argv: ['sh', '-c', script], env, cwd: '/' });
        return output.replaceAll(/^(FAULTLINE_\w+)=.*/gm, '$1');
      }),
    );
    expect(watched).toContain('GREETING=a = b');
    expect(watched).toBe(plain);
  });

  it('reports a missing program as without the watch', async () => {
    const start = n1.start({ argv: ['no-such-program'], logFile: 'node.log' });
    await expect(start).rejects.toMatchObject({ code: 'program-start' });
  });
});
