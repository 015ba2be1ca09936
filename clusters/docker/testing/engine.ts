import { messageOf, Random, realClock, type Cluster, type ProvisionRequest } from '../../../src/index.js';
import { connectEngine } from '../engine/connect.js';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dockerProvider } from '../index.js';

/** Why tests cannot use a Docker engine, in one line; undefined: they can. */
export async function engineObstacle(): Promise<string | undefined> {
  try {
    await connectEngine(process.env);
    return undefined;
  } catch (error) {
    return messageOf(error).split('\n')[0] ?? 'no engine';
  }
}

let runs = 0;

/** A cluster of one node for a test, with the run's folder, which goes with it. */
export interface Provisioned extends AsyncDisposable {
  readonly runId: string;
  readonly cluster: Cluster;
}

/** Provisions as a run would; `more` says what is different. */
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
