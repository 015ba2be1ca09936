import { lookup } from 'node:dns/promises';
import {
  defineCluster,
  FaultlineError,
  REMOTE_NODES,
  whyUnreachable,
  type Endpoint,
  type Instance,
  type Node,
} from '../../src/internal.js';

const NO_POWER = {
  ok: false,
  why: 'with --at, faultline cannot reach the disks of the nodes',
  remedy: 'Use --compose to test a copy that it controls.',
} as const;

/** Nodes that are only addresses. faultline can connect to them, but not control them. */
export const atProvider = defineCluster({
  name: 'at',
  description: 'A running system at the addresses of --at, without faults.',
  powerLayer: true,
  ownership: () => REMOTE_NODES,
  examine: async () => ({ provider: 'at', facts: [], capabilities: new Map([['power-loss', NO_POWER]]) }),
  layout: async ({ at = [] }) => ({ name: 'at', instances: at.map(instanceAt), lines: [] }),
  provision: async ({ deployment, runDir }) => ({
    nodes: await Promise.all((deployment?.at ?? []).map((address, index) => nodeAt(address, index, runDir))),
    capabilities: new Map(),
  }),
});

function instanceAt(address: string): Instance {
  return { service: address, label: address, hasClients: true };
}

/** Parses `[https://]host:port[/base/path]`. */
export function endpointOf(address: string): Endpoint {
  const [, scheme, host = '', port, basePath] = /^(https:\/\/)?([^/]+):(\d+)(\/.*)?$/.exec(address) ?? [];
  return {
    host: host.replace(/[[\]]/g, ''),
    port: Number(port),
    ...(scheme !== undefined && { usesTls: true }),
    ...(basePath !== undefined && { basePath }),
  };
}

async function nodeAt(address: string, index: number, runDir: string): Promise<Node> {
  const endpoint = endpointOf(address);
  // The second attempt allows for a slow name server or a lost packet.
  const why = (await whyUnreachable(endpoint)) === undefined ? undefined : await whyUnreachable(endpoint);
  if (why !== undefined)
    throw new FaultlineError('unreachable', `--at: cannot connect to ${address}: ${why}`, {
      kind: 'usage',
      hint: 'Check the address, and that the server is running and accepts connections from this machine.',
    });
  const hosts = [endpoint.host, ...(await lookup(endpoint.host, { all: true })).map((found) => found.address)];
  const no = (): never => {
    throw new FaultlineError('no-control', `with --at, faultline can only connect to ${address}`, {
      kind: 'usage',
      hint: 'Use --compose to test a copy that it controls.',
    });
  };
  return {
    name: `n${index + 1}`,
    index,
    instance: { ...instanceAt(address), env: process.env, argv: [], hosts: () => hosts, isHealthy: async () => true },
    dataDir: runDir,
    logDir: runDir,
    endpoint: () => endpoint,
    listen: () => endpoint,
    state: async () => 'running',
    expectEnd: () => undefined,
    lastEnd: async () => undefined,
    peer: no,
    javascript: no,
    exec: no,
    upload: no,
    download: no,
    wipe: no,
    start: no,
    restart: no,
    signal: no,
    setClock: no,
    exhaustMemory: no,
    disk: { list: no, read: no, patch: no, truncate: no, rename: no, replace: no, fill: no, slow: no, failSync: no },
  };
}
