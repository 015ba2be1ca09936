import { join } from 'node:path';
import { expect, it } from 'vitest';
import { toolPath } from './namespaces/shell.js';
import { Folder, logOf, nodeAt, provisionTest } from './testing/cluster.js';
import { eventually } from './testing/sockets.js';

/** Listens at the first path, and connects to the second. */
const PROGRAM = `
  const { connect, createServer } = require('node:net');
  createServer().listen(process.argv[1], () => connect(process.argv[2], () => console.log('connected')));
`;

it.skipIf(toolPath('ss') === 'ss')("a Unix socket is a detour, unless it is the node's own (needs ss)", async () => {
  await using folder = await Folder.make();
  await using cluster = await provisionTest(folder.path, 2);
  const path = join(folder.path, 'a b');
  const start = async (index: number, own: string): Promise<void> => {
    const node = nodeAt(cluster, index);
    await node.start({ argv: [process.execPath, '-e', PROGRAM, own, path], logFile: 'node.log' });
    await eventually('the connection', async () => (await logOf(node)).includes('connected'));
  };

  await start(0, path);
  expect(await cluster.detours?.()).toEqual([]);

  await start(1, `${path}2`);
  const detour = await eventually('the detour', async () => (await cluster.detours?.())?.[0]);
  expect(detour).toMatchObject({ from: 'n2', to: 'n1', address: `the Unix socket ${path}` });
});
