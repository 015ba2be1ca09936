import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { attachTo, docker, startProject, type RunningProject } from '../../clusters/docker/testing/running-project.js';
import { realClock, type Node } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder, file } = scratchFolder();
const SOON = { timeout: 30_000, interval: 250 };
const SLOW = 240_000;
const DAY_MS = 86_400_000;

const RUNNING_PROJECT = new URL('../../dist/clusters/docker/testing/running-project.js', import.meta.url).href;
const example = (kind: string) => join(import.meta.dirname, '../../examples/compose', kind, 'compose.yaml');
const field = (container: string, path: string) => docker('inspect', '--format', `{{${path}}}`, container);
/** The lock and the containers of a run that is named after its project. */
const leftOf = (name: string) => docker('ps', '--all', '--quiet', '--filter', `name=^faultline-.*${name}`);

async function rulesIn(container: string, list = 'nft list tables; iptables -S; tc qdisc show'): Promise<string> {
  const access = ['--user=0', '--cap-add=NET_ADMIN', `--network=container:${container}`];
  const { ETCD_IMAGE = '' } = await composeImages();
  return docker('run', '--rm', ...access, ETCD_IMAGE, 'sh', '-ec', list);
}

async function expectVerdict(project: RunningProject, options: string, verdict: 'VALID' | 'INVALID'): Promise<void> {
  const before = await project.state();
  const command = `test --attach ${project.name} --yes-harm-it --rate 50 --seed 1 ${options}`;
  const { exitCode, stdout, stderr } = await faultline(...command.split(' '), '--results', folder);
  expect(exitCode, stdout + stderr).toBe(verdict === 'VALID' ? 0 : 1);
  expect(await project.state()).toEqual(before);
  expect(await leftOf(project.name)).toBe('');
}

/** Starts a controller, and returns once it has injected the faults. */
async function controllerWith(project: string, needs: readonly string[], faults: string) {
  const script = `
    import { attachTo } from '${RUNNING_PROJECT}';
    const { net, nodes: [n1, n2, n3] } = await attachTo(...${JSON.stringify([project, folder, needs])});
    ${faults}
    console.log('injected');`;
  const controller = execa(process.execPath, [file(`${project}.mjs`, script)]);
  const kill = async (): Promise<void> => {
    controller.kill('SIGKILL');
    await controller.catch(() => undefined);
  };
  onTestFinished(kill);
  await Promise.race([once(controller.stdout, 'data'), controller]);
  return { pid: controller.pid, kill };
}

describe.skipIf(obstacle !== undefined)(`etcd with an exporter, attached${skipped}`, { timeout: SLOW }, () => {
  let project: RunningProject;
  const container = (service: string) => `${project.name}-${service}-1`;
  const exporterDevices = () => docker('exec', container('exporter'), 'cat', '/proc/net/dev');

  beforeAll(async () => {
    const exporter = {
      image: '${ETCD_IMAGE}',
      command: 'sleep infinity',
      network_mode: 'service:etcd3',
      stop_signal: 'SIGKILL',
    };
    project = await startProject('etcd', [
      example('etcd'),
      file('exporter.json', JSON.stringify({ services: { exporter } })),
    ]);
  }, SLOW);
  afterAll(() => project[Symbol.asyncDispose](), SLOW);

  test('needs consent, and says what is at risk', async () => {
    const { exitCode, stderr } = await faultline('test', '--attach', project.name, '--results', folder);
    expect(stderr).toMatch(/etcd1, etcd2,? and etcd3.*have been up for.*exporter.*--yes-harm-it/s);
    expect(exitCode).toBe(254);
  });

  test('prints the kind of every service with --verbose', async () => {
    const { stderr } = await faultline('test', '--attach', project.name, '--results', folder, '--verbose');
    expect(stderr).toContain('Services:\n  etcd1: coordinator (its command starts etcd); a node\n');
    expect(stderr).toContain('\n  exporter: idle (its command only sleeps); not a node\n');
  });

  test('is VALID, and is left as it was found', async () => {
    await expectVerdict(project, '--nemesis kill/one --fault-length 6s --time 7s', 'VALID');
  });

  test('keeps the hits on the messages to a node that is killed afterwards', { tags: 'long' }, async () => {
    await using cluster = await attachTo(project.name, folder, ['links', 'link-delay', 'kill']);
    const { net, nodes } = cluster;
    const link = { from: 'n2', to: 'n1' };
    await net.apply('test', [{ ...link, messages: { action: 'cut', share: 1, most: 1 } }]);
    await expect.poll(() => net.stats(), SOON).toContainEqual(expect.objectContaining({ ...link, resets: 1 }));
    await nodes[0]?.signal('SIGKILL');
    expect(await net.takeHits?.()).toMatchObject([{ ...link, port: 2380 }]);
    expect(await net.takeHits?.()).toEqual([]);
  });

  test("reads a node's clock from the engine, even if the controller's differs", async () => {
    const ahead = { ...realClock(), wallMs: () => Date.now() + DAY_MS };
    await using cluster = await attachTo(project.name, folder, ['clock'], ahead);
    expect(Math.abs(((await cluster.nodes[0]?.programWallMs?.()) ?? NaN) - Date.now())).toBeLessThan(DAY_MS / 2);
  });

  test('runs again within 15 s of kill -9 of the controller, without any fault', { tags: 'long' }, async () => {
    const before = await project.state();
    const address = await docker('port', container('etcd1'), '2379');
    const skewMs = async () =>
      Date.parse((await fetch(`http://${address}/version`)).headers.get('date') ?? '') - Date.now();
    const controller = await controllerWith(
      project.name,
      ['links', 'link-delay', 'clock', 'pause', 'kill'],
      `await net.apply('test', [{ from: 'n2', to: 'n1', drop: 'stall' }, { from: 'n3', to: 'n1', delayMs: 50 }]);
       await Promise.all([n1.setClock({ offsetMs: ${DAY_MS} }), n2.signal('SIGSTOP'), n3.signal('SIGKILL')]);`,
    );
    expect(await skewMs()).toBeGreaterThan(DAY_MS / 2);
    expect(await rulesIn(container('etcd1'))).toMatch(/faultline/);
    await expect(attachTo(project.name, folder, ['kill'])).rejects.toThrow('is already under test');

    await controller.kill();
    await expect.poll(() => leftOf(project.name), { ...SOON, timeout: 15_000 }).toBe('');
    expect((await project.state()).map(({ State }) => State.Status)).toEqual(Array(4).fill('running'));
    expect(Math.abs(await skewMs())).toBeLessThan(10_000);
    for (const node of ['etcd1', 'etcd2']) expect(await rulesIn(container(node))).not.toMatch(/faultline|netem/i);
    expect(await exporterDevices()).toContain('eth0');
    await expect.poll(() => project.state(), SOON).toEqual(before);
  });
});

const CALLER = readFileSync(join(import.meta.dirname, '../fixtures/udp-caller.py'), 'utf8');

describe.skipIf(obstacle !== undefined)(
  `nodes in two networks, attached${skipped}`,
  { tags: 'long', timeout: SLOW },
  () => {
    let project: RunningProject;
    const container = (service: string) => `${project.name}-${service}-1`;
    /** How many starts of `caller` the starts of `listener` have heard in all. */
    const heard = async (listener: string, caller: string) =>
      (await docker('logs', container(listener))).split('\n').filter((line) => line.startsWith(`${caller} `)).length;
    const acrossCut = () => Promise.all([heard('a', 'b'), heard('a', 'c'), heard('b', 'a'), heard('c', 'a')]);

    beforeAll(async () => {
      const service = (name: string, ...after: string[]) => ({
        image: '${ETCD_IMAGE}',
        command: ['python3', '-c', CALLER, name],
        restart: 'always',
        networks: ['one', 'two'],
        depends_on: after,
      });
      const services = { a: service('a'), b: service('b', 'a'), c: service('c', 'b') };
      project = await startProject('udp', [
        file('udp.json', JSON.stringify({ services, networks: { one: {}, two: {} } })),
      ]);
    }, SLOW);
    afterAll(() => project[Symbol.asyncDispose](), SLOW);

    test('a cut has no gap when nodes swap addresses, start together, or are restarted by the engine', async () => {
      await expect.poll(acrossCut, SOON).toEqual([1, 1, 1, 1]);
      const cluster = await attachTo(project.name, folder, ['links', 'kill']);
      onTestFinished(async () => cluster[Symbol.asyncDispose](), SLOW);
      const [a, b] = cluster.nodes as [Node, Node];
      const links = ['n2', 'n3'].flatMap((peer) => [
        { from: 'n1', to: peer },
        { from: peer, to: 'n1' },
      ]);
      await cluster.net.apply(
        'test',
        links.map((link) => ({ ...link, drop: 'stall' })),
      );

      const first = a.endpoint('client');
      await Promise.all([a.signal('SIGKILL'), b.signal('SIGKILL')]);
      await b.restart();
      expect(b.endpoint('client')).toEqual(first);
      expect(a.endpoint('client')).not.toEqual(first);
      expect(await cluster.net.probe(links)).toEqual([]);
      await a.restart();
      expect(cluster.warnings?.()).toEqual([expect.stringContaining('addresses of a, b')]);
      await expect.poll(() => heard('c', 'b'), SOON).toBe(2);
      expect(await acrossCut()).toEqual([1, 1, 1, 1]);

      await Promise.all([a.signal('SIGKILL'), b.signal('SIGKILL')]);
      await Promise.all([a.restart(), b.restart()]);
      expect(await acrossCut()).toEqual([1, 1, 1, 1]);

      // The peers take over when the engine reports the end of a node. Its next start waits for that here.
      await docker('kill', container('a'));
      for (const peer of ['b', 'c'])
        await expect.poll(() => rulesIn(container(peer), 'nft list ruleset'), SOON).toMatch(/daddr .* drop/);
      await docker('start', container('a'));
      await expect.poll(() => heard('a', 'a'), SOON).toBe(4);
      await expect.poll(() => cluster.net.probe(links), SOON).toMatchObject(links.map(() => ({ received: 0 })));
      expect(await acrossCut()).toEqual([1, 1, 1, 1]);

      // A restart policy does not wait, so on a busy machine packets can reach the node. None leave it.
      await docker('exec', '--detach', container('a'), 'sh', '-c', 'kill -USR1 1');
      await expect.poll(() => heard('a', 'a'), SOON).toBe(5);
      await expect.poll(() => cluster.net.probe(links), SOON).toMatchObject(links.map(() => ({ received: 0 })));
      expect(cluster.unexpectedExits()).toMatchObject([{ node: 'n1' }, { node: 'n1', code: 1 }]);
      expect([await heard('b', 'a'), await heard('c', 'a')]).toEqual([1, 1]);

      await cluster.net.heal();
      await expect.poll(acrossCut, SOON).toEqual([2, 2, 2, 2]);
      expect(cluster.lost?.reason).toBeUndefined();
    });

    test('clean restores them if the guard is killed too', async () => {
      const faults = `await n1.signal('SIGKILL'); await n2.signal('SIGSTOP');`;
      const controller = await controllerWith(project.name, ['kill', 'pause'], faults);
      const states = () => Promise.all(['a', 'b'].map((name) => field(container(name), '.State.Status')));
      const clean = async (...more: string[]) => (await faultline('clean', '--run', project.name, ...more)).stdout;
      expect(await clean()).not.toContain('restored');
      const guard = await execa('pgrep', ['-P', String(controller.pid), '-f', 'guard.js']);
      process.kill(Number(guard.stdout), 'SIGKILL');
      await controller.kill();

      await expect(attachTo(project.name, folder, [])).rejects.toThrow('has not been restored');
      expect(await clean('--dry-run')).toMatch(/^would restore .*$/);
      expect(await states()).toEqual(['exited', 'paused']);
      expect(await clean()).toContain(`restored the containers of "${project.name}"`);
      expect(await states()).toEqual(['running', 'running']);
      expect(await leftOf(project.name)).toBe('');
    });

    test('a run without faults takes no lock, and is void once a container is removed', async () => {
      const cluster = await attachTo(project.name, folder, []);
      onTestFinished(async () => cluster[Symbol.asyncDispose]());
      expect(await leftOf(project.name)).toBe('');
      await expect(cluster.nodes[0]?.signal('SIGKILL')).rejects.toThrow('no nemesis of this run declares a fault');
      await docker('rm', '--force', '--volumes', container('c'));
      await expect.poll(() => String(cluster.lost?.reason), SOON).toContain('the container of c was removed');
    });
  },
);

longerRuns(obstacle, () => {
  test.for([
    ['postgres', 'VALID', '--nemesis partition,kill,pause --time 60s'],
    ['redis', 'INVALID', '--workload set --plugin examples/redis/cut-master.mjs --nemesis cut-master --time 10s'],
  ] as const)('%s, attached, is %s and is left as it was found', async ([kind, verdict, options]) => {
    const project = await startProject(kind, [example(kind)]);
    onTestFinished(async () => project[Symbol.asyncDispose](), SLOW);
    await expectVerdict(project, options, verdict);
  });
});
