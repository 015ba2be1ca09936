import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Node } from '../src/control/cluster.js';
import type { Run } from '../src/plugin/system.js';
import { testRun } from '../src/plugin/testing/run.js';
import { notePorts, untilListening } from './listening.js';

const runWith = (startMs: number): Run => testRun({ system: { startMs } });
const NEVER = new AbortController().signal;

/** A node that has stopped listening. `wasNoted` says whether it listened before the first fault. */
async function stoppedNode(hasClients: boolean, wasNoted: boolean) {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  let attempts = 0;
  const endpoint = () => {
    attempts++;
    return { host: '127.0.0.1', port };
  };
  const node = { instance: { hasClients }, endpoint } as unknown as Node;
  if (wasNoted) await notePorts({ nodes: [node] });
  await once(server.close(), 'close');
  if (!wasNoted) await notePorts({ nodes: [node] });
  return { node, attempts: () => attempts, start: () => server.listen(port, '127.0.0.1') };
}

describe('a restarted node without clients', () => {
  it('is ready once it listens again', async () => {
    const { node, attempts, start } = await stoppedNode(false, true);
    const ready = untilListening(node, runWith(60_000), NEVER);
    await expect.poll(attempts).toBeGreaterThan(2);
    start();
    await expect(ready).resolves.toBeUndefined();
  });

  it('is ready at once if it has never listened', async () => {
    const { node, attempts } = await stoppedNode(false, false);
    await untilListening(node, runWith(60_000), NEVER);
    expect(attempts()).toBe(1);
  });

  it('is not blamed if its port stays closed, unlike a node with clients', async () => {
    const backing = await stoppedNode(false, true);
    await expect(untilListening(backing.node, runWith(10), NEVER)).resolves.toBeUndefined();
    const serving = await stoppedNode(true, true);
    await expect(untilListening(serving.node, runWith(10), AbortSignal.timeout(50))).rejects.toThrow();
  });
});
