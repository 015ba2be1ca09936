import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { announcedBy, type Cluster, type Node } from '../../../src/internal.js';
import { canTellDiallers, inodeIn } from './connections.js';
import { Folder, logOf, nodeAt, provisionTest, startProgram } from '../testing/cluster.js';
import { dial, eventually } from '../testing/sockets.js';

/** Sends a request to a port from a separate process and prints the result. */
const ASK = `
  const [, port, localAddress] = process.argv;
  const socket = require('node:net').connect({ port: Number(port), host: '127.0.0.1', localAddress },
    () => socket.write('ping'));
  socket.on('data', (data) => { console.log(String(data)); socket.destroy(); });
  socket.on('error', (error) => console.log(error.code));
`;

describe.skipIf(!canTellDiallers)(
  `the address that a node announces to all${canTellDiallers ? '' : ' (skipped: requires Linux)'}`,
  () => {
    let folder: Folder;
    let cluster: Cluster;
    beforeAll(async () => {
      folder = await Folder.make();
      cluster = await provisionTest(folder.path, 3);
      await startProgram(nodeAt(cluster, 0), 'serve');
    });
    afterAll(async () => {
      await cluster[Symbol.asyncDispose]();
      await folder[Symbol.asyncDispose]();
    });

    const addressOf = (): { readonly host: string; readonly port: number } =>
      announcedBy(nodeAt(cluster, 0), 'peer', cluster.nodes);
    const ask = async (node: Node, ...from: readonly string[]): Promise<string> =>
      (await node.exec([process.execPath, '-e', ASK, String(addressOf().port), ...from])).stdout;

    it("routes every node, including its own, over the caller's link", async () => {
      expect(await Promise.all(cluster.nodes.map((node) => ask(node)))).toEqual(['pong', 'pong', 'pong']);
      const links = await cluster.net.stats();
      expect(
        links
          .filter(({ deliveredBytes }) => deliveredBytes > 0)
          .map(({ from, to }) => `${from}>${to}`)
          .sort(),
      ).toEqual(['n1>n2', 'n1>n3', 'n2>n1', 'n3>n1']);
    });

    it('is cut only for the node whose link is cut', async () => {
      await cluster.net.apply('test', [{ from: 'n2', to: 'n1', drop: 'reset' }]);
      expect(await Promise.all(cluster.nodes.map((node) => ask(node)))).toEqual(['pong', 'ECONNRESET', 'pong']);
      expect(await Promise.all(cluster.nodes.map((node) => ask(node, node.source ?? '')))).toEqual([
        'pong',
        'ECONNRESET',
        'pong',
      ]);
      await cluster.net.heal();
      expect(await ask(nodeAt(cluster, 1))).toBe('pong');
    });

    it("also routes processes that have left their program's group", async () => {
      const node = nodeAt(cluster, 2);
      await node.start({
        argv: ['setsid', '--fork', '--wait', process.execPath, '-e', ASK, String(addressOf().port)],
        logFile: 'node.log',
      });
      expect(await eventually('its answer', async () => (await logOf(node)).trim() || undefined)).toBe('pong');
    });

    it('refuses callers that are not nodes', async () => {
      const stranger = await dial(addressOf());
      await eventually('the refusal', () => stranger.error === 'ECONNRESET');
    });
  },
);

describe('the table of connections', () => {
  const row = (from: string, to: string, inode: number): string =>
    `   7: ${from} ${to} 01 00000000:00000000 02:000003E8 00000000     0        0 ${inode} 2 ` +
    '0000000000000000 20 4 30 10 -1\n';

  it('is parsed for IPv4 and IPv6', () => {
    const table =
      row('0100007F:2710', '0100007F:0050', 11) +
      row('0100007F:0050', '0100007F:2710', 12) +
      row('0100007F:2711', '0100007F:0050', 0);
    expect([
      inodeIn(table, 10000, 80),
      inodeIn(table, 80, 10000),
      inodeIn(table, 10001, 80),
      inodeIn(table, 10002, 80),
    ]).toEqual(['11', '12', undefined, undefined]);
    const mapped = '0000000000000000FFFF00000100007F';
    expect(inodeIn(row(`${mapped}:2710`, `${mapped}:0050`, 13), 10000, 80)).toBe('13');
  });
});
