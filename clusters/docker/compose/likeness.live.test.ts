// @module-tag long
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { sparedFaults, sparedKinds } from '../../../targets/spared.js';
import { nemeses } from '../../../runner/registry/built-ins.js';
import { clusterNeeds } from '../../../runner/run/record/provision.js';
import { Random, realClock, type Node } from '../../../src/internal.js';
import { connectEngine } from '../engine/connect.js';
import { ensureImage } from '../image/ensure.js';
import { LABEL } from '../labels.js';
import { EXEC_TIMEOUT_MS, execIn } from '../program/exec.js';
import { composeObstacle } from '../testing/compose-images.js';
import { containerName } from './copy/draft.js';
import { composeProvider } from './index.js';

const obstacle = await composeObstacle();
const PATIENT = { timeout: 30_000, interval: 200 };
/** Allocates all the time, so that a lack of memory ends it. */
const SERVER = ['node', '-e', 'net.createServer().listen(80); setInterval(() => Buffer.alloc(1e6, 1), 50)'];

interface Project {
  readonly services: Record<string, object>;
  readonly nodeCount: number;
  /** Private files next to the compose file. */
  readonly files?: Record<string, Buffer>;
}

/** Starts a copy whose nodes are the service `db`, prepared as for a run with this `--nemesis`. */
async function start({ services, nodeCount, files = {} }: Project, nemesis?: string[]) {
  const [engine, signal, log] = [await connectEngine(), new AbortController().signal, () => undefined];
  const { tag: image } = await ensureImage({ engine, mode: 'auto', signal, log });
  const runDir = mkdtempSync(join(tmpdir(), 'fl-like-'));
  onTestFinished(() => rmSync(runDir, { recursive: true }));
  for (const [name, bytes] of Object.entries(files)) writeFileSync(join(runDir, name), bytes, { mode: 0o600 });
  const complete = Object.entries(services).map(([name, each]) => [name, { image, command: SERVER, ...each }] as const);
  writeFileSync(join(runDir, 'compose.yaml'), JSON.stringify({ services: Object.fromEntries(complete) }));
  const deployment = { compose: [runDir], nodes: ['db'], port: 80 };
  const deployed = { name: 'like', deployment, instances: [], spared: sparedFaults('compose', nemesis) };
  const faults = Object.values(nemeses).filter(({ name }) => ['kill', 'memory', 'disk'].includes(name));
  const runId = basename(runDir).toLowerCase();
  const cluster = await composeProvider.provision({
    ...{ runId, runDir, nodeCount, deployment, signal, log, ports: ['client'], peerPorts: [] },
    ...{
      needs: clusterNeeds({}, { nemeses: faults, spared: sparedKinds(deployed, {}) }),
      clock: realClock(),
      random: Random.fromSeed(runId),
    },
  });
  const sh = async (service: string, script: string): Promise<string> => {
    const container = engine.docker.getContainer(containerName(runId, service));
    const { stdout, stderr } = await execIn(container, { argv: ['sh', '-c', script], timeoutMs: EXEC_TIMEOUT_MS });
    return (stdout + stderr).trim();
  };
  const filters = { label: [`${LABEL.run}=${runId}`] };
  const volumeTypes = async () =>
    (await engine.docker.listVolumes({ filters })).Volumes.map(({ Options }) => Options?.['type'] ?? 'disk');
  return { cluster, runDir, sh, volumeTypes };
}

describe.skipIf(obstacle !== undefined)(`a copy${obstacle === undefined ? '' : ` (${obstacle})`}`, () => {
  it('has room for its files beside its memory limit if the run names the full disk', async () => {
    const db = { mem_limit: '128m', memswap_limit: '128m', volumes: ['/srv', '/srv/data'] };
    const { cluster, sh } = await start({ services: { db }, nodeCount: 1 }, ['memory', 'disk/full-disk']);
    await using _ = cluster;
    const [node] = cluster.nodes as [Node];
    expect(await sh('db', 'head -c 160M /dev/zero > /srv/data/log && stat -f -c %T /srv/data')).toBe('tmpfs');
    const full = await node.disk.fill();
    expect(await sh('db', 'head -c 1M /dev/zero >> /srv/data/log')).toContain('No space left');
    expect(await full.end()).toMatchObject({ observed: true });

    await node.exhaustMemory?.(AbortSignal.timeout(PATIENT.timeout));
    expect(await node.state()).toBe('stopped');
    await node.restart();
    expect(await sh('db', 'head -c 160M /dev/zero > /srv/data/log && echo written')).toBe('written');
    expect(cluster.unexpectedExits()).toEqual([]);
  });

  it('has its own private files and no tmpfs, and forgets the names of a dead node', async () => {
    const files = { cookie: Buffer.from([0, 255]), empty: Buffer.alloc(0) };
    const volumes = ['/data', './cookie:/data/.cookie', './empty:/tmp/empty'];
    const db = { scale: 2, read_only: true, tmpfs: ['/tmp'], volumes, depends_on: ['app'], dns_search: 'shop.test' };
    const { cluster, runDir, sh, volumeTypes } = await start({ services: { db, app: {} }, nodeCount: 2, files });
    await using _ = cluster;
    const [first, second] = cluster.nodes as [Node, Node];
    const cookie = join(runDir, 'cookie');
    const { uid, gid } = statSync(cookie);
    expect(new Set(await volumeTypes())).toEqual(new Set(['disk']));
    expect(await sh('db-1', 'stat -c "%u:%g %a %s" /data/.cookie /tmp/empty')).toBe(
      `${uid}:${gid} 600 2\n${uid}:${gid} 600 0`,
    );
    expect(await sh('db-1', 'chown 4321 /data/.cookie && echo new > /data/.cookie')).toBe('');
    expect(await sh('db-2', 'stat -c %u /data/.cookie; cat /data/.cookie')).toBe('4321\nnew');
    expect([statSync(cookie).uid, readFileSync(cookie)]).toEqual([uid, files.cookie]);

    const lookUp = async (from: string, name: string): Promise<string[]> => {
      const script = `dns.lookup("${name}", { all: true }, (error, all) =>
        console.log(error?.code ?? all.map(({ address }) => address).join()))`;
      return (await sh(from, `node -e '${script}'`)).split(',').sort();
    };
    const [one, two] = [await lookUp('app-1', 'db-1'), await lookUp('app-1', 'db-2')];
    const both = [...one, ...two].sort();
    expect(await lookUp('app-1', 'db')).toEqual(both);

    await first.signal('SIGKILL');
    await second.signal('SIGSTOP');
    expect([await lookUp('app-1', 'db-1'), await lookUp('app-1', 'db')]).toEqual([['ENOTFOUND'], two]);
    await second.signal('SIGCONT');
    expect(await lookUp('db-2', 'db-1')).toEqual(['ENOTFOUND']);
    await first.restart();
    expect([await lookUp('db-2', 'db-1'), await lookUp('app-1', 'db')]).toEqual([one, both]);
  });
});
