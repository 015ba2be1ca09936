import { databaseHints } from '../../../runner/registry/built-ins.js';
import { execa } from 'execa';
import { Random, realClock, type Capability, type Cluster } from '../../../src/internal.js';
import { attachProvider } from '../attach/index.js';
import type { Inspected } from '../inspect.js';
import { findCompose } from '../compose/read/resolve.js';
import { composeImages } from './compose-images.js';

/** Times, IDs, the log of health checks, and addresses that no test file fixes. */
const MAY_DIFFER = /^(StartedAt|FinishedAt|Pid|ExecIDs|Sandbox(ID|Key)|EndpointID|Log|IPAddress|MacAddress)$/;

export async function docker(...args: string[]): Promise<string> {
  return (await execa('docker', args)).stdout;
}

/** A compose project that a test has started, as its owner would. Disposal removes it with its volumes. */
export interface RunningProject extends AsyncDisposable {
  readonly name: string;
  /** The output of `docker inspect`, without what an attached run may change. */
  state(): Promise<readonly Inspected[]>;
}

export async function startProject(kind: string, files: readonly string[], images = {}): Promise<RunningProject> {
  const name = `attach-${kind}-${process.pid}`;
  const compose = await findCompose({ ...process.env, ...(await composeImages()), ...images });
  const run = (...args: string[]) => compose(['-p', name, ...files.flatMap((file) => ['-f', file]), ...args]);
  const remove = async (): Promise<void> => void (await run('down', '--volumes', '--timeout', '0'));
  await run('up', '--wait', '--pull', 'never').catch(async (error: unknown) => {
    await remove();
    throw error;
  });
  const ids = (await run('ps', '--all', '--quiet')).trim().split('\n');
  const state = async () => JSON.parse(await docker('inspect', ...ids), comparable) as Inspected[];
  return { name, state, [Symbol.asyncDispose]: remove };
}

function comparable(key: string, value: unknown): unknown {
  if (MAY_DIFFER.test(key)) return undefined;
  // The host ports that the file fixes are also in PortBindings.
  if (key === 'Ports') return JSON.stringify(value).replace(/"HostPort":"\d+"/g, '');
  // The engine lists mounts in random order.
  return key === 'Mounts' && Array.isArray(value) ? value.map((mount) => JSON.stringify(mount)).sort() : value;
}

/** Attaches to a project of three nodes as a run would. The run is named after the project. */
export function attachTo(
  attach: string,
  runDir: string,
  needs: readonly Capability[],
  clock = realClock(),
): Promise<Cluster> {
  return attachProvider.provision({
    runId: attach,
    runDir,
    needs,
    deployment: { attach, databases: databaseHints() },
    nodeCount: 3,
    ports: ['client'],
    peerPorts: [],
    clock,
    random: Random.fromSeed(attach),
    log: () => undefined,
    signal: new AbortController().signal,
  });
}
