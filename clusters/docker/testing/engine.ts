import { messageOf, Random, realClock, type Cluster, type ProvisionRequest } from '../../../src/internal.js';
import { connectEngine } from '../engine/connect.js';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dockerProvider } from '../index.js';

/** A one-line reason why tests cannot use a Docker engine, or undefined if they can. */
export async function engineObstacle(): Promise<string | undefined> {
  try {
    await connectEngine(process.env);
    return undefined;
  } catch (error) {
    return messageOf(error).split('\n')[0] ?? 'no engine';
  }
}

let runs = 0;

/** A one-node test cluster. Disposing of it also removes the run's folder. */
export interface Provisioned extends AsyncDisposable {
  readonly runId: string;
  readonly cluster: Cluster;
}

/** Provisions a cluster as a run would, with overrides from `more`. */
export async function provisioned(more: Partial<ProvisionRequest> = {}): Promise<Provisioned> {
  const runId = more.runId ?? `test-${process.pid}-${++runs}`;
  const runDir = await mkdtemp(join(tmpdir(), 'fl-cluster-'));
  const removeFolder = (): Promise<void> => rm(runDir, { recursive: true, force: true });
  try {
    const cluster = await dockerProvider.provision({
      runId,
      runDir,
      nodeCount: 1,
      ports: ['client', 'peer'],
      peerPorts: ['peer'],
      needs: [],
      clock: realClock(),
      random: Random.fromSeed(runId),
      log: () => undefined,
      signal: new AbortController().signal,
      ...more,
    });
    return {
      runId,
      cluster,
      [Symbol.asyncDispose]: () => Promise.resolve(cluster[Symbol.asyncDispose]()).finally(removeFolder),
    };
  } catch (error) {
    await removeFolder();
    throw error;
  }
}
