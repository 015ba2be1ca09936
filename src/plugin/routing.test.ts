import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Endpoint, Node } from '../control/cluster.js';
import { defineClient, type ClientParts } from './define-client.js';
import { clientCode } from '../control/native-clients.js';
import { testRun } from './testing/run.js';

const never = new AbortController().signal;

async function startNode(name: string): Promise<Node> {
  const server = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  return { name, endpoint: () => endpoint } as unknown as Node;
}

function dial(node: Node | undefined): Socket {
  const socket = connect(node?.endpoint('client') as Endpoint);
  onTestFinished(() => void socket.destroy());
  return socket;
}

const ask = async (socket: Socket, text: string): Promise<unknown> => (socket.write(text), once(socket, 'data'));

/** Writes once as a client that was given n1. Returns whether it counts as routing, and the node of the outcome. */
async function observe<C>(
  open: (nodes: readonly Node[]) => C,
  write: (connection: C, key: string) => Promise<unknown>,
  more: Pick<ClientParts<C>, 'routes'> = {},
) {
  const nodes = await Promise.all(['n1', 'n2', 'n3'].map(startNode));
  const run = testRun({ cluster: { nodes }, system: { name: 'echo', ports: ['client'] } });
  const adapter = defineClient({
    ...more,
    connect: () => open(nodes),
    operations: { write: (connection, { key }) => write(connection, key) },
  });
  onTestFinished(() => adapter.teardown?.(run));
  const client = await adapter.open({ process: 0, thread: 0, node: nodes[0] as Node }, run, never);
  const { type, node } = await client.invoke({ f: 'write', key: 'k1', value: 1 }, never);
  expect(type).toBe('ok');
  return [adapter.routes?.(run), node];
}

describe('the client of an adapter', () => {
  it('does not route if it talks only to its own node', async () => {
    expect(await observe(([home]) => dial(home), ask)).toEqual([false, undefined]);
  });

  it('is answered by the node that was sent the key, whomever it asked for the way', async () => {
    const write = async (nodes: readonly Node[], key: string) => {
      await ask(dial(nodes[1]), 'who leads?');
      await ask(dial(nodes[2]), `set ${key}`);
    };
    expect(await observe((nodes) => nodes, write)).toEqual([true, 'n3']);
  });

  it('names no node if the key cannot be seen', async () => {
    const write = (socket: Socket, key: string) => ask(socket, btoa(key));
    expect(await observe((nodes) => dial(nodes[1]), write)).toEqual([true, undefined]);
  });

  it('does not name the node that redirected it, even if the driver follows in the background', async () => {
    const open = ([home, other]: readonly Node[]) => {
      const [first, second] = [dial(home), dial(other)];
      first.on('data', (request) => second.write(request));
      return { first, second };
    };
    const write = ({ first, second }: ReturnType<typeof open>, key: string) => (first.write(key), once(second, 'data'));
    expect(await observe(open, write)).toEqual([true, undefined]);
  });

  it('is assumed to pick its nodes if it is native, and none of its connections can be seen', async () => {
    clientCode.hasNativeModule = true;
    onTestFinished(() => void (clientCode.hasNativeModule = false));
    expect(
      await observe(
        () => 'native',
        async () => undefined,
      ),
    ).toEqual([true, undefined]);
    expect(await observe((nodes) => dial(nodes[0]), ask)).toEqual([false, undefined]);
  });

  it('is taken at its word', async () => {
    const native = async () => undefined;
    expect(await observe(() => 'native', native, { routes: true })).toEqual([true, undefined]);
    expect(await observe((nodes) => dial(nodes[1]), ask, { routes: false })).toEqual([false, undefined]);
  });
});
