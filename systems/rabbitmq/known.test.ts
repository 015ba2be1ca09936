// @module-tag own-process
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { EXIT, within, type Node, type Run } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import type { Broker } from './connection.js';
import { knownRabbitmq } from './known.js';
import type { Limits } from './policy.js';
import { FakeBroker } from './testing/fake-broker.js';

const connect = vi.hoisted(() => vi.fn());
vi.mock('amqplib', () => ({ connect }));

let broker: FakeBroker;
beforeEach(() => {
  broker = new FakeBroker();
  connect.mockImplementation((options: Broker) => broker.connect(options));
});

const soon = (): AbortSignal => within(20_000);

/** A container without the management API. `outputs` has what its commands print, by program. */
function container(env = {}, outputs: Readonly<Record<string, string>> = {}): Node {
  return {
    name: 'n1',
    instance: { label: 'broker', env, argv: ['rabbitmq-server'], hosts: () => [] },
    // No socket can use this port, whereas amqplib would replace 0 with its default.
    endpoint: () => ({ host: '127.0.0.1', port: -1 }),
    exec: async ([program]: readonly [string]) => ({ stdout: outputs[program] ?? '' }),
  } as unknown as Node;
}

/** Sets up a run of 10 s, whose queue is expected to stay below 100 messages. */
async function start(
  policy: 'readable' | 'hidden',
  limits: Limits & { 'ha-mode'?: string } = {},
  more: Partial<Run> = {},
) {
  broker.limits = limits;
  const described = JSON.stringify({ policy: 'tidy', operator_policy: null, effective_policy_definition: limits });
  const node = container({}, policy === 'readable' ? { rabbitmqctl: `<<"${btoa(described)}">>` } : {});
  const clock = {
    now: () => broker.nowMs * 1e6,
    sleep: async (ms: number) => void (broker.nowMs += ms),
    within: (_: number, signal = soon()) => signal,
  };
  const system = knownRabbitmq.system({ summary: '', settings: {} }, () => false);
  const load = {
    concurrency: 1,
    rate: 10,
    timeMs: 10_000,
    nemeses: [],
    systemOptions: {},
    log: () => undefined,
    ...more,
  };
  const run = testRun({ id: 'a', system, cluster: { nodes: [node] }, clock, ...load });
  await system.client.setup?.(run, soon());
  const client = await system.client.open({ node, process: 0, thread: 0 }, run, soon());
  const call = (f: string, value: unknown = null) => client.invoke({ f, value }, soon());
  return {
    call,
    enqueue: async (count: number) => {
      for (let element = 0; element < count; element++) await call('enqueue', element);
    },
    drain: async () =>
      [await call('drain'), await call('drain')].flatMap((each) => (each.type === 'ok' ? each.value : 'x')),
    end: async () => system.client.teardown?.(run),
  };
}

async function expectRefusal(attempt: Promise<unknown>, message: string, hint = ''): Promise<void> {
  await expect(attempt).rejects.toThrow(message);
  await expect(attempt).rejects.toMatchObject({ exitCode: EXIT.usage, hint: expect.stringContaining(hint) as string });
}

describe('before the load', () => {
  it.each<[Partial<FakeBroker>, string, string]>([
    [{ denied: 'write' }, 'the account may not use its queue', 'amq.default'],
    [{ denied: 'read' }, 'the account may not use its queue', 'faultline-*'],
    [{ alarm: 'low on disk' }, 'blocks all publishers, because of a disk alarm', 'disk_free_limit'],
    [{ alarm: 'low on memory' }, 'because of a memory alarm', 'vm_memory_high_watermark'],
  ])('refuses a broker with %j', async (state, message, hint) => {
    Object.assign(broker, state);
    await expectRefusal(start('readable'), message, hint);
  });

  it.each<['readable' | 'hidden', Limits, string]>([
    ['readable', { 'message-ttl': 9000 }, 'the policy "tidy" sets message-ttl to 9000'],
    ['readable', { expires: 60_000 }, 'sets expires to 60000'],
    ['readable', { 'max-length': 99 }, 'sets max-length to 99'],
    ['readable', { 'max-length-bytes': 500 }, 'sets max-length-bytes to 500'],
    ['hidden', { 'message-ttl': 2000 }, 'a confirmed message was gone after 3 s'],
    ['hidden', { 'max-length': 99 }, 'kept only 99 of 100 messages'],
  ])('refuses a %s policy with %j', async (policy, limits, message) => {
    await expectRefusal(start(policy, limits, { nemeses: ['kill'] }), message, '^faultline-');
  });

  it.each([
    ['4.2.5', true],
    ['3.13.7', false],
  ])('lifts the default delivery limit of %s: %s', async (version, lifts) => {
    broker.version = version;
    await start('readable');
    expect(JSON.stringify(broker.declared).includes('x-delivery-limit')).toBe(lifts);
  });
});

describe('with -o queue=mirrored', () => {
  const systemOptions = { queue: 'mirrored' };

  it('declares a classic queue that sends no dead letters to other queues', async () => {
    await start('readable', { 'ha-mode': 'all' }, { systemOptions });
    expect(broker.declared).toMatchObject([{ arguments: { 'x-queue-type': 'classic', 'x-dead-letter-exchange': '' } }]);
  });

  it.each([
    ['readable', 'no policy mirrors', 'ha-mode'],
    ['hidden', 'cannot tell whether', 'RABBITMQ_MANAGEMENT_URL'],
  ] as const)('refuses a %s policy without mirrors', async (policy, message, hint) => {
    await expectRefusal(start(policy, {}, { systemOptions }), message, hint);
  });

  it('needs faults that outlast net_ticktime', () => {
    const system = knownRabbitmq.system({ summary: '', settings: { clustered: true, tickTime: 60 } }, () => false);
    expect([system.detectionFor?.(systemOptions), system.detectionFor?.({})]).toEqual([75_000, undefined]);
  });

  it('names the quorum queue as the cure', () => {
    const system = knownRabbitmq.system({ summary: '', settings: { survivesPower: 'no' } }, () => false);
    expect(system.advice?.('queue', system.options?.parse(systemOptions))?.['lost-acknowledged']).toContain(
      'queue=quorum',
    );
    expect(system.survivesPower?.(systemOptions)).toContain('queue=quorum');
    expect([system.advice?.('queue', {}), system.survivesPower?.({})]).toEqual([undefined, 'no']);
  });
});

describe.each(['readable', 'hidden'] as const)('with a %s policy that the run is not expected to reach', (policy) => {
  const limits = { 'message-ttl': 60_000, expires: 1_800_000, 'max-length': 100, 'delivery-limit': 1 };

  it('delivers only the messages of the load, and removes its queues', async () => {
    const { enqueue, drain, end } = await start(policy, limits);
    await enqueue(2);
    expect(await drain()).toEqual([0, 1]);
    await end();
    expect(broker.queues.size).toBe(0);
  });

  it('leaves a real loss to the checker', async () => {
    const { enqueue, drain } = await start(policy, limits);
    await enqueue(3);
    broker.queues.get('faultline-a')?.pop();
    expect(await drain()).toEqual([0, 1]);
  });

  it('ends the run if messages have expired', async () => {
    const { enqueue, drain } = await start(policy, limits);
    await enqueue(2);
    broker.nowMs += 60_000;
    await expectRefusal(drain(), 'message-ttl');
  });

  it('ends the run if the queue has overflowed', async () => {
    const { enqueue, drain } = await start(policy, limits);
    await enqueue(101);
    await expectRefusal(drain(), 'max-length');
  });

  it('ends the run if the full queue rejects a message', async () => {
    broker.rejectsWhenFull = true;
    await expectRefusal((await start(policy, limits)).enqueue(101), 'max-length');
  });

  it('ends the run if enough deliveries were interrupted to explain the loss', async () => {
    const { call, enqueue, drain } = await start(policy, limits);
    await enqueue(1);
    broker.dropsDeliveries = true;
    await call('dequeue');
    await call('dequeue');
    broker.dropsDeliveries = false;
    await expectRefusal(drain(), 'delivery-limit');
  });

  it('ends the run if a message is gone after enough nacks', async () => {
    const { call, enqueue, drain } = await start(policy, limits);
    await enqueue(1);
    for (const isLast of [false, true]) {
      await call('dequeue');
      broker.dropsDeliveries = isLast;
      await call('nack', 0);
    }
    broker.dropsDeliveries = false;
    await expectRefusal(drain(), 'delivery-limit');
  });

  it('does not let the nacks of one message explain the loss of another', async () => {
    const { call, enqueue, drain } = await start(policy, limits);
    await enqueue(2);
    for (const f of ['nack', 'nack', 'ack']) {
      await call('dequeue');
      await call(f, 0);
    }
    broker.queues.get('faultline-a')?.pop();
    expect(await drain()).toEqual([]);
  });
});

describe.each(['ack', 'nack'])('%s', (f) => {
  async function holding() {
    const client = await start('readable');
    await client.enqueue(1);
    await client.call('dequeue');
    return client.call;
  }

  it('succeeds once, and only for the message that the client holds', async () => {
    const call = await holding();
    const outcomes = [await call(f, 5), await call(f, 0), await call(f, 0)];
    expect(outcomes.map(({ type }) => type)).toEqual(['fail', 'ok', 'fail']);
  });

  it('is in doubt unless the node answers afterward', async () => {
    const call = await holding();
    broker.isSilent = true;
    expect(await call(f, 0)).toMatchObject({ type: 'info' });
  });

  it('fails on a new connection, where the tag means something else', async () => {
    const call = await holding();
    broker.denied = 'write';
    await call('enqueue', 1);
    expect(await call(f, 0)).toMatchObject({ type: 'fail', error: { code: 'not-held' } });
  });
});

describe('the login', () => {
  const definitions = JSON.stringify({
    users: [
      { name: 'admin', password_hash: 'x' },
      { name: 'shop', password: 'secret' },
    ],
    permissions: [
      { user: 'admin', vhost: '/' },
      { user: 'shop', vhost: 'orders' },
    ],
  });
  const variables = { RABBITMQ_DEFAULT_USER: 'shop', RABBITMQ_DEFAULT_PASS: 'secret' };

  it.each([
    ["another node's variables", [container(), container({ ...variables, RABBITMQ_DEFAULT_VHOST: 'orders' })]],
    ['rabbitmq.conf', [container({}, { sh: 'default_user = shop\ndefault_pass = secret\ndefault_vhost = orders' })]],
    ['the definitions', [container({}, { sh: 'management.load_definitions = /d.json', cat: definitions })]],
    ['a classic file', [container({}, { sh: '[{rabbit, [{load_definitions, "/d.json"}]}].', cat: definitions })]],
  ])('comes from %s', async (_, nodes) => {
    broker.accounts = ['shop:secret@orders'];
    expect(JSON.stringify(await knownRabbitmq.inspect(nodes, soon()))).not.toContain('secret');
  });

  it('is refused with a hint about loopback, or about the virtual host', async () => {
    const inspect = () => knownRabbitmq.inspect([container(variables)], soon());
    await expectRefusal(inspect(), 'rejects the credentials (tried: shop)', 'loopback_users');
    broker.accounts = ['shop:secret@orders'];
    await expectRefusal(inspect(), 'does not let shop use the virtual host /', 'RABBITMQ_VHOST');
  });
});

it.each([
  [{ direct: true }, true, true],
  [{ direct: true }, undefined, false],
  [{ direct: false }, true, false],
])('has a status with the settings %j and steering set to %s: %s', (settings, isSteered, hasStatus) => {
  const system = knownRabbitmq.system({ summary: '', settings }, () => false, isSteered);
  expect(['status' in system, 'oneLeaderPerTerm' in system]).toEqual([hasStatus, hasStatus]);
});
