import { expect, it } from 'vitest';
import { realClock, type Support } from '../../../src/internal.js';
import { AgentError, run } from '../helpers/run-tool.js';
import { linkUp } from './link-up.js';
import { namespaceMeans } from './namespace-means.js';
import { tryQueueProgram } from './queues.js';
import { namespaceObstacle, OWN_USER, titled } from './testing/obstacle.js';

const obstacle = namespaceObstacle();
const words = (support: Support): string => (support.ok ? support.by : support.why);
const NO_NFT = 'nftables is not installed';

/** A machine on which these tools fail, and all others work. */
function failing(tools: string, how = 'exit code 127: unshare: failed to execute'): typeof run {
  return async ([tool = '']) => {
    if (tools.split(' ').includes(tool)) throw new AgentError('command', `unshare --net ${tool}: ${how}`);
    return '';
  };
}

it.each([
  ['tc', 'nftables', 'nfqueue', 'nftables dup'],
  ['tc iptables', 'nftables', 'iptables is not installed', 'nftables dup'],
  ['tc python3', 'nftables', 'python3 is not installed', 'nftables dup'],
  ['tc iptables python3', 'nftables', 'iptables and python3 are not installed', 'nftables dup'],
  ['tc nft', 'ip rule', 'nfqueue', NO_NFT],
  ['tc nft iptables', 'ip rule', 'iptables is not installed', NO_NFT],
  ['tc nft python3', 'ip rule', 'python3 is not installed', NO_NFT],
  ['tc nft iptables python3', 'ip rule', 'iptables and python3 are not installed', NO_NFT],
  ['nft iptables python3', 'ip rule', 'netem', NO_NFT],
  ['nft ip', NO_NFT, NO_NFT, NO_NFT],
])('reports what works without %s', async (tools, ...expected) => {
  const { nft, packets, duplicate } = await namespaceMeans(failing(tools));
  expect([nft, packets, duplicate].map(words)).toEqual(expected);
});

it('quotes one line of a tool that is installed but fails', async () => {
  const output = 'exit code 1: /dev/stdin:1:1-5: Error: Operation not supported\ntable inet x {\n^^^^^';
  expect((await namespaceMeans(failing('nft', output))).duplicate).toEqual({
    ok: false,
    why: 'nftables fails in a namespace: Operation not supported',
    remedy: expect.stringContaining('modprobe -a nf_tables') as string,
  });
});

it('says why single messages cannot be cut without raw sockets', async () => {
  const { packets, rawSockets } = await namespaceMeans(async (argv) => {
    if (!argv.at(-1)?.startsWith('import socket;')) return '';
    throw new AgentError('command', 'python3: exit code 1: Traceback\nPermissionError: Operation not permitted');
  });
  expect([packets, rawSockets].map(words)).toEqual([
    'nfqueue',
    'python3 cannot open a raw socket: PermissionError: Operation not permitted',
  ]);
});

it('refuses a run that needs what is missing', async () => {
  const request = { between: 'namespaces', needs: ['link-loss'], clock: realClock(), peerPorts: [] } as const;
  await expect(linkUp([], request, await namespaceMeans(failing('tc python3')))).rejects.toMatchObject({
    message: 'the run needs link-loss, but python3 is not installed',
    hint: expect.stringContaining('apt install python3') as string,
  });
});

it.skipIf(obstacle !== undefined)(titled('tries the real tools without privileges', obstacle), async () => {
  const { nft, packets, duplicate, rawSockets } = await namespaceMeans(([tool = '', ...args], input) =>
    run(['unshare', ...OWN_USER, '--net', tool === 'nft' ? 'no-such-nft' : tool, ...args], input),
  );
  expect([nft, packets, duplicate, rawSockets].map(words)).toEqual(['ip rule', 'nfqueue', NO_NFT, 'raw sockets']);
  // A second user namespace has no rights over the network of the first. It can open the socket, but not bind a queue.
  const powerless = ['unshare', ...OWN_USER, '--net', 'unshare', ...OWN_USER];
  await expect(tryQueueProgram((argv, input) => run([...powerless, ...argv], input))).rejects.toThrow(
    /python3: exit code 1: cannot bind a netfilter queue: Operation not permitted$/,
  );
});
