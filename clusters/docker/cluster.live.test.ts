// @module-tag waiting
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Random, realClock, type Cluster, type Node } from '../../src/internal.js';
import { everythingLabelled } from './clean.js';
import { connectEngine, type Engine } from './engine/connect.js';
import { dockerProvider } from './index.js';
import { helperIdentity, LABEL } from './labels.js';
import { engineObstacle, provisioned } from './testing/engine.js';
import { engineProxy, splitting } from './testing/engine-proxy.js';

const obstacle = await engineObstacle();
const RUN = `cluster-test-${process.pid}`;

describe.skipIf(obstacle !== undefined)(
  `one node on an engine${obstacle === undefined ? '' : ` (skipped: ${obstacle})`}`,
  () => {
    let engine: Engine;
    let folder: string;
    let cluster: Cluster;

    beforeAll(async () => {
      engine = await connectEngine();
      folder = await mkdtemp(join(tmpdir(), 'fl-cluster-'));
      cluster = await dockerProvider.provision({
        runId: RUN,
        runDir: folder,
        nodeCount: 1,
        ports: ['client'],
        peerPorts: [],
        needs: ['out-of-memory'],
        clock: realClock(),
        random: Random.fromSeed(RUN),
        log: () => undefined,
        signal: new AbortController().signal,
      });
    }, 600_000);

    afterAll(async () => {
      await cluster[Symbol.asyncDispose]();
      await rm(folder, { recursive: true });
    });

    const ours = async (): Promise<readonly string[]> =>
      (await everythingLabelled(engine.docker))
        .filter(({ labels }) => labels[LABEL.run] === RUN)
        .map(({ what }) => what);
    const limit = async (): Promise<number | undefined> =>
      (await engine.docker.getContainer(`faultline-${RUN}-n1`).inspect()).HostConfig.Memory;

    it('gets its memory back after surviving a shortage, and is no longer expected to exit', async () => {
      const [node] = cluster.nodes;
      await node?.start({ argv: ['sleep', '600'], logFile: 'node.log' });
      const before = await limit();
      await expect(node?.exhaustMemory(AbortSignal.timeout(300))).rejects.toMatchObject({ code: 'still-alive' });
      expect([await node?.state(), await limit()]).toEqual(['running', before]);
      await engine.docker.getContainer(`faultline-${RUN}-n1`).kill({ signal: 'SIGTERM' });
      await engine.docker
        .getContainer(`faultline-${RUN}-n1`)
        .kill({ signal: 'SIGKILL' })
        .catch(() => undefined);
      await expect.poll(() => cluster.unexpectedExits()).toMatchObject([{ node: 'n1' }]);
    });

    it('asks for NET_ADMIN only for link faults, and refuses requests about links without it', async () => {
      expect((await engine.docker.getContainer(`faultline-${RUN}-n1-net`).inspect()).HostConfig.CapAdd).not.toContain(
        'NET_ADMIN',
      );
      await cluster.net.heal();
      await expect(cluster.net.stats()).rejects.toMatchObject({ code: 'agent-no-links' });
      await using linked = await provisioned({ needs: ['links'], nodeCount: 2 });
      expect(
        (await engine.docker.getContainer(`faultline-${linked.runId}-n1-net`).inspect()).HostConfig.CapAdd,
      ).toContain('NET_ADMIN');
      expect(await linked.cluster.net.apply('test', [{ from: 'n1', to: 'n2', drop: 'stall' }])).toMatchObject({
        by: 'nftables',
      });
      expect(await linked.cluster.net.stats()).toMatchObject([
        { from: 'n2', to: 'n1', cut: false },
        { from: 'n1', to: 'n2', cut: true },
      ]);
    }, 60_000);

    it("has both ends of a connection reset across the engine's bridge when a request is cut", async () => {
      await using made = await provisioned({ needs: ['links', 'link-delay'], nodeCount: 2 });
      const { net, nodes } = made.cluster;
      const [client, server] = nodes as [Node, Node];
      const { host, port } = client.peer('n2', 'peer');
      const report = `(socket) => socket.on('data', () => console.log('data')).on('error', (e) => console.log(e.code))`;
      const listen = `net.createServer(${report}).listen(${port}, () => console.log('listening'))`;
      const logFile = join(server.logDir, 'node.log');
      const logged = (): string => (existsSync(logFile) ? readFileSync(logFile, 'utf8') : '');
      await server.start({ argv: ['node', '-e', listen], logFile: 'node.log' });
      await expect.poll(logged).toContain('listening');
      await net.apply('test', [{ from: 'n1', to: 'n2', messages: { action: 'cut', share: 1, most: 1 } }]);
      const send = `(${report})(net.connect(${port}, '${host}')).write('hello')`;
      expect((await client.exec(['node', '-e', send])).stdout).toBe('ECONNRESET\n');
      await expect.poll(logged).toContain('listening\nECONNRESET\n');
      expect(await net.takeHits?.()).toMatchObject([{ from: 'n1', to: 'n2', isReply: false, port, head: 'hello' }]);
    }, 60_000);

    it('publishes the client port to this machine only, and does not publish the peer port', async () => {
      await using made = await provisioned({ basePort: 23_451 });
      const { NetworkSettings } = await engine.docker.getContainer(`faultline-${made.runId}-n1-net`).inspect();
      const address = engine.host === undefined ? '127.0.0.1' : '0.0.0.0';
      expect(NetworkSettings.Ports).toEqual({ '7001/tcp': [{ HostIp: address, HostPort: '23451' }] });
      const [node] = made.cluster.nodes;
      expect(node?.endpoint('client')).toEqual({ host: engine.host ?? '127.0.0.1', port: 23_451 });
      expect(() => node?.endpoint('peer')).toThrow('peer ports are not published');
      expect(node?.peer('n1', 'peer').port).toBe(7002);
    }, 60_000);

    it('delays fsync in all processes of its program, not only the first', async () => {
      await using made = await provisioned();
      const [node] = made.cluster.nodes;
      await node?.start({
        argv: [
          'sh',
          '-c',
          '(while :; do dd if=/dev/zero of=synced count=1 conv=fsync 2> /dev/null; echo synced; ' +
            'sleep 0.05; done) & wait',
        ],
        logFile: 'node.log',
      });
      const synced = (): number =>
        existsSync(join(node?.logDir ?? '', 'node.log'))
          ? readFileSync(join(node?.logDir ?? '', 'node.log'), 'utf8').split('synced').length
          : 0;
      await expect.poll(synced).toBeGreaterThan(1);
      const fault = await node?.disk.slow(20);
      const before = synced();
      await expect.poll(synced).toBeGreaterThan(before + 1);
      expect(await fault?.end()).toMatchObject({
        observed: true,
        evidence: expect.stringMatching(/^[1-9]\d* calls? of fsync took 20 ms longer$/) as unknown,
      });
    }, 60_000);

    it('is created through a proxy that forwards request headers and body separately', async ({ skip }) => {
      const host = process.env['DOCKER_HOST'] ?? '';
      if (host !== '' && !host.startsWith('unix://')) skip('the engine has no socket on this machine');
      await using proxy = await engineProxy(splitting);
      process.env['DOCKER_HOST'] = proxy.address;
      try {
        await using made = await provisioned({ needs: ['links'] });
        expect(await made.cluster.net.stats()).toEqual([]);
      } finally {
        if (host === '') delete process.env['DOCKER_HOST'];
        else process.env['DOCKER_HOST'] = host;
      }
    }, 60_000);

    it('fails promptly when a holder exits, and reports that on every call', async () => {
      await using made = await provisioned();
      const [node] = made.cluster.nodes;
      await node?.start({ argv: ['sleep', '600'], logFile: 'node.log' });
      expect(made.cluster.lost?.aborted).toBe(false);
      await engine.docker.getContainer(`faultline-${made.runId}-n1-net`).kill();
      const began = performance.now();
      await expect.poll(() => made.cluster.lost?.aborted).toBe(true);
      expect(performance.now() - began).toBeLessThan(3000);
      expect(made.cluster.lost?.reason).toMatchObject({
        code: 'holder-gone',
        message: expect.stringContaining('n1: its holder has exited (exit code 137)') as unknown,
      });
      await expect(node?.restart()).rejects.toBe(made.cluster.lost?.reason);
      await expect(made.cluster.net.heal()).rejects.toMatchObject({ code: 'agent-gone' });
      await made.cluster[Symbol.asyncDispose]();
      expect(
        (await everythingLabelled(engine.docker)).filter(({ labels }) => labels[LABEL.run] === made.runId),
      ).toEqual([]);
    }, 60_000);

    it('leaves nothing behind, not even untracked resources', async () => {
      const image = (await engine.docker.getContainer(`faultline-${RUN}-n1`).inspect()).Image;
      const stray = await engine.docker.createContainer({
        Image: image,
        Entrypoint: [],
        Cmd: ['sleep', '600'],
        ...helperIdentity(RUN, 'stray', 'n1'),
        HostConfig: { NetworkMode: `faultline-${RUN}` },
      });
      await stray.start();
      expect(await ours()).toHaveLength(5);
      await cluster[Symbol.asyncDispose]();
      expect(await ours()).toEqual([]);
    }, 60_000);
  },
);
