// @module-tag long
import { expect, it, vi } from 'vitest';
import { within, type Node } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { longerRuns } from '../../tests/support/long-runs.js';
import { knownRabbitmq } from './known.js';
import { Listeners } from './listeners.js';
import { HOST, isInstalled, startBroker } from './testing/broker.js';

const VHOSTS = ['plain', 'expiring'];
const DEFINITIONS = {
  vhosts: VHOSTS.map((name) => ({ name })),
  users: [{ name: 'guest', password: 'guest', tags: '' }],
  permissions: VHOSTS.map((vhost) => ({ user: 'guest', vhost, configure: '.*', write: '.*', read: '.*' })),
  policies: [{ vhost: 'expiring', name: 'fresh', pattern: '.*', priority: 0, definition: { 'message-ttl': 100 } }],
};

it("reads or probes a real broker's policy, and names its disk alarm", { timeout: 360_000 }, async ({ skip }) => {
  skip(!isInstalled, 'the package rabbitmq-server is not installed');
  const { port, exec } = await startBroker(DEFINITIONS);
  const system = knownRabbitmq.system({ summary: '', settings: {} }, () => false);
  const nodeIn = (vhost: string, hasTools: boolean): Node => {
    const instance = { label: 'broker', env: { RABBITMQ_VHOST: vhost }, argv: hasTools ? ['x'] : [], hosts: () => [] };
    return { instance, exec, endpoint: () => ({ host: HOST, port }) } as unknown as Node;
  };
  const setUp = async (id: string, node: Node): Promise<void> => {
    const load = { rate: 10, timeMs: 10_000, nemeses: [], systemOptions: {}, log: () => undefined };
    const run = testRun({ id, cluster: { nodes: [node] }, ...load });
    await system.client.setup?.(run, within(120_000));
  };
  const isUp = async () => system.complete?.([nodeIn('plain', false)], within(20_000));
  await vi.waitFor(isUp, { timeout: 240_000, interval: 500 });

  await Promise.all([
    expect(setUp('a', nodeIn('expiring', true))).rejects.toThrow('the policy "fresh" sets message-ttl to 100'),
    expect(setUp('b', nodeIn('expiring', false))).rejects.toThrow('a confirmed message was gone'),
    setUp('c', nodeIn('plain', false)),
  ]);
  await exec(['rabbitmqctl', 'set_disk_free_limit', '1000000GB']);
  const isBlocked = () => expect(setUp('d', nodeIn('plain', false))).rejects.toThrow('because of a disk alarm');
  await vi.waitFor(isBlocked, { timeout: 60_000 });
});

longerRuns(isInstalled ? undefined : 'the package rabbitmq-server is not installed', () => {
  it("reads the Raft state of a real broker's queue, and leaves no listener behind", async () => {
    const { port, exec } = await startBroker({ ...DEFINITIONS, policies: [] });
    const outputs: string[] = [];
    const node = {
      name: 'n1',
      instance: { label: 'broker', env: { RABBITMQ_VHOST: 'plain' }, argv: ['x'], hosts: () => [HOST] },
      exec: (argv: readonly [string]) => exec(argv).then((result) => (outputs.push(result.stdout), result)),
      endpoint: () => ({ host: HOST, port }),
    } as unknown as Node;
    const system = knownRabbitmq.system({ summary: '', settings: { direct: true } }, () => false, true);
    await vi.waitFor(async () => system.complete?.([node], within(20_000)), { timeout: 240_000, interval: 500 });
    const load = { rate: 10, timeMs: 10_000, nemeses: [], systemOptions: {}, log: () => undefined };
    const run = testRun({ id: 'a', cluster: { nodes: [node] }, ...load });
    await system.client.setup?.(run, within(120_000));
    const leading = { role: 'leader', leader: 'n1', term: '1', gauges: { commit: expect.any(Number) as number } };
    await vi.waitFor(async () => expect(await system.status?.(node, run, within(20_000))).toEqual(leading), 20_000);

    const listeners = new Listeners(run, 1000);
    await listeners.open(within(60_000));
    const sockets = '[inet:port(P) || P <- erlang:ports(), erlang:port_info(P, name) =:= {name, "tcp_inet"}].';
    const listening = `{ok,${/(\d+)\}/.exec(outputs.at(-1) ?? '')?.[1]}}`;
    await vi.waitFor(async () => {
      const { stdout } = await exec(['rabbitmqctl', 'eval', sockets]);
      expect(stdout).toContain(`{ok,${port}}`);
      expect(stdout).not.toContain(listening);
    }, 60_000);
    // The same happens after a restart.
    await expect(listeners.status(node, within(20_000))).rejects.toThrow('ECONNREFUSED');
    await vi.waitFor(async () => expect(await listeners.status(node, within(20_000))).toEqual(leading), 60_000);
  });
});
