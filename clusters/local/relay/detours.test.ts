import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Cluster, Detour, Endpoint, Node } from '../../../src/internal.js';
import { connectionsIn, wordsOf, canTellDiallers } from './connections.js';
import { Folder, nodeAt, provisionTest } from '../testing/cluster.js';
import { dial, eventually } from '../testing/sockets.js';

/** Listens on the ports before `/` and keeps connections open to the ports after it. */
const PROGRAM = `
  const words = process.argv.slice(1);
  const slash = words.indexOf('/');
  const [ports, peers] = [words.slice(0, slash), words.slice(slash + 1)].map((some) => some.map(Number));
  const { connect, createServer } = require('node:net');
  for (const port of ports) createServer((socket) => socket.on('error', () => {})).listen(port, '127.0.0.1');
  const keep = (port) => connect(port, '127.0.0.1').on('error', () => {}).on('close', () => setTimeout(keep, 20, port));
  peers.forEach(keep);
`;

describe.skipIf(!canTellDiallers)(
  `connections that bypass the links${canTellDiallers ? '' : ' (skipped: requires Linux)'}`,
  () => {
    let folder: Folder;
    let cluster: Cluster;
    beforeEach(async () => {
      folder = await Folder.make();
      cluster = await provisionTest(folder.path, 3);
    });
    afterEach(async () => {
      await cluster[Symbol.asyncDispose]();
      await folder[Symbol.asyncDispose]();
    });

    const [n1, n2, n3] = [0, 1, 2].map((i) => () => nodeAt(cluster, i)) as [() => Node, () => Node, () => Node];
    const look = async (): Promise<readonly Detour[]> => (await cluster.detours?.()) ?? [];

    async function start(node: Node, peers: readonly Endpoint[] = [], extra: readonly number[] = []): Promise<void> {
      const ports = [node.listen('client').port, node.listen('peer').port, ...extra];
      await node.start({
        argv: [process.execPath, '-e', PROGRAM, ...ports.map(String), '/', ...peers.map(({ port }) => String(port))],
        logFile: 'node.log',
      });
      for (const port of ports)
        await eventually(`port ${port}`, async () => {
          const { socket, error } = await dial({ host: '127.0.0.1', port });
          socket.destroy();
          return error === undefined;
        });
    }

    it.each([
      ['include UDP if several nodes listen for it', (node: Node) => node.listen('peer').port, [{ isUdp: true }]],
      ['do not include sockets that only send UDP', () => 0, []],
    ])('%s', async (_, portOf, expected) => {
      const program = `require('node:dgram').createSocket('udp4').bind(Number(process.argv[1]), '127.0.0.1', () =>
        require('node:net').createServer().listen(Number(process.argv[2]), '127.0.0.1'))`;
      for (const node of [n1(), n2()]) {
        const client = node.listen('client');
        const argv = [process.execPath, '-e', program, String(portOf(node)), String(client.port)] as const;
        expect(await look()).toEqual([]);
        await node.start({ argv, logFile: 'node.log' });
        await eventually('its sockets', async () => {
          const { socket, error } = await dial(client);
          socket.destroy();
          return error === undefined;
        });
      }
      expect(await look()).toMatchObject(expected);
    });

    it('are named, with the address to use instead', async () => {
      await start(n1());
      await start(n2(), [n1().listen('peer')]);
      const [detour] = await eventually('the detour', async () => ((await look()).length > 0 ? look() : undefined));
      expect(detour).toEqual({
        from: 'n2',
        to: 'n1',
        address: `127.0.0.1:${n1().listen('peer').port}`,
        remedy: expect.stringMatching(
          /^Connect to node\.peer\('n1', 'peer'\) instead;.* announcedBy\(node, 'peer', run\.cluster\.nodes\)\. Or /,
        ) as string,
      });
      await n2().signal('SIGKILL');
      expect(await look()).toHaveLength(1);
    });

    it('are seen when only one end is in the table, as with many short ones', async () => {
      const { port } = n1().listen('peer');
      // Once the backlog is full, only the connecting end appears in the table.
      const busy =
        `require('node:net').createServer().listen(${port}, '127.0.0.1', 1, () => { Atomics.wait(new Int32Array(new ` +
        'SharedArrayBuffer(4)), 0, 0) })';
      await n1().start({ argv: [process.execPath, '-e', busy], logFile: 'node.log' });
      const queue = await Promise.all(
        [1, 2].map(async () =>
          eventually('a place in the queue', async () => {
            const { socket, error } = await dial({ host: '127.0.0.1', port });
            return error === undefined ? socket : undefined;
          }),
        ),
      );
      await start(n2(), [n1().listen('peer')]);
      const [detour] = await eventually('the detour', async () => ((await look()).length > 0 ? look() : undefined));
      expect(detour).toMatchObject({ from: 'n2', to: 'n1', address: `127.0.0.1:${port}` });
      for (const socket of queue) socket.destroy();
    });

    it('exclude connections over links, to the same node, from clients and from commands', async () => {
      await start(n1());
      await start(n2(), [n2().peer('n1', 'peer'), n2().listen('peer'), n2().listen('client')]);
      await start(n3(), [n1().announced?.('peer') ?? n1().listen('peer')]);
      const client = await dial(n1().listen('peer'));
      const command = n3().exec([
        process.execPath,
        '-e',
        `require('node:net').connect(${n1().listen('peer').port}, '127.0.0.1', () => setTimeout(process.exit, 500))`,
      ]);
      await eventually('connections over the links', async () =>
        (await cluster.net.probe()).every(({ received }) => received > 0),
      );
      const looks = [await look(), await look()];
      await command;
      client.socket.destroy();
      expect([...looks, await look()]).toEqual([[], [], []]);
    });

    it('are found at a client port, and at a port that the adapter did not declare', async () => {
      // This port is free because n3 is not running.
      const hidden = n3().listen('client');
      await start(n1(), [], [hidden.port]);
      await start(n2(), [n1().listen('client'), hidden]);
      const found = await eventually('both', async () => ((await look()).length === 2 ? look() : undefined));
      const addresses = [n1().listen('client'), hidden].map(({ port }) => `127.0.0.1:${port}`);
      expect(found.map(({ address }) => address).sort()).toEqual(addresses.sort());
      expect(found.map(({ remedy }) => remedy)).toEqual(
        expect.arrayContaining([
          expect.stringMatching(/^Set peerPorts: \['peer', 'client'\]/),
          expect.stringMatching(/^Have n1 listen on node\.listen/),
        ]),
      );
    });
  },
);

describe('the table of connections', () => {
  it('is parsed for IPv4 and IPv6', () => {
    const row = (local: string, remote: string, state: string): string =>
      `   7: ${local} ${remote} ${state} 00000000:00000000 02:000003E8 00000000     0        0 42 2 0000 20 4 30 10 -1`;
    const mapped = '0000000000000000FFFF00000100007F';
    const table = [
      '  sl  local_address ...',
      row('0100007F:2710', '050200C0:0050', '02'),
      row(`${mapped}:2711`, `${mapped}:0050`, '01'),
      row(`${'0'.repeat(32)}:0050`, `${'0'.repeat(32)}:0000`, '0A'),
      '',
    ].join('\n');
    expect(
      connectionsIn(table).map(({ local, remote, listens, inode }) => [
        wordsOf(local),
        wordsOf(remote),
        listens,
        inode,
      ]),
    ).toEqual([
      ['127.0.0.1:10000', '192.0.2.5:80', false, '42'],
      ['127.0.0.1:10001', '127.0.0.1:80', false, '42'],
      ['[0:0:0:0:0:0:0:0]:80', '[0:0:0:0:0:0:0:0]:0', true, '42'],
    ]);
  });
});
