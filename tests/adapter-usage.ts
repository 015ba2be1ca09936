/** A TypeScript adapter that is compiled against the published types. */
import {
  defineClient,
  defineModel,
  defineNemesis,
  defineSystem,
  defineWorkload,
  failed,
  gen,
  neverConnected,
  type Call,
  type Endpoint,
} from 'faultline';
import { z } from 'zod';

async function ask(
  { host, port }: Endpoint,
  method: string,
  key: string,
  body: unknown,
  signal: AbortSignal,
): Promise<unknown> {
  const response = await fetch(`http://${host}:${port}/${key}`, { method, signal, body: JSON.stringify(body) });
  if (response.status === 409) throw failed('cas-mismatch');
  return response.json();
}

export const kv = defineSystem({
  name: 'kv',
  workloads: ['register'],
  options: { fsync: true, mode: 'fast', shards: 3 },
  start: (node, { systemOptions: { fsync, shards } }) => [
    'kv',
    node.dataDir,
    fsync ? '--fsync' : '--no-fsync',
    shards.toFixed(),
  ],
  client: {
    connect: ({ node }, { systemOptions }) => ({
      server: node.endpoint('client'),
      mode: systemOptions.mode.toUpperCase(),
    }),
    operations: {
      read: ({ server }, { key }, signal) => ask(server, 'GET', key, undefined, signal),
      write: ({ server }, { key, value }, signal) => ask(server, 'PUT', key, { value }, signal),
      cas: ({ server }, { key, value: [from, to] }, signal) => ask(server, 'POST', key, { from, to }, signal),
      add: ({ server }, { key, value }, signal) => ask(server, 'POST', key, value + 1, signal),
      enqueue: ({ server }, { value }: Call<{ readonly job: string }>, signal) =>
        ask(server, 'POST', value.job, null, signal),
    },
    readOnly: ['read'],
    isDefinite: neverConnected,
  },
});

export const withSchema = defineSystem({
  name: 'with-schema',
  workloads: ['seats'],
  ports: { client: 5432 },
  options: z.strictObject({ reads: z.enum(['quorum', 'local']).default('quorum') }),
  start: async (node, { systemOptions }) => {
    const reads: 'quorum' | 'local' = systemOptions.reads;
    await node.start({ argv: ['db', reads], logFile: 'db.log' });
  },
  client: defineClient({
    connect: ({ node }) => node.name,
    operations: { book: (name, { value }) => `${name} ${String(value)}` },
  }),
});

defineSystem({
  name: 'typo',
  workloads: [],
  options: { speed: 1 },
  // @ts-expect-error: it has no such option
  start: (_node, { systemOptions }) => [String(systemOptions.sped)],
  client: defineClient({ connect: () => 1, operations: { read: () => 1 } }),
});
// @ts-expect-error: it has no such operation
defineClient({ connect: () => 1, operations: { read: () => 1 }, readOnly: ['reed'] });

const theatre = defineModel({
  name: 'theatre',
  operations: { book: 'a seat -> whether it was free' },
  init: (): readonly string[] => [],
  apply: (booked, { argument }) => ({
    state: [...booked, String(argument)],
    result: !booked.includes(String(argument)),
  }),
});

export const seats = defineWorkload({
  name: 'seats',
  description: 'Books seats.',
  operations: theatre.operations,
  generator: () => gen.repeat({ f: 'book', value: 'A1' }),
  final: () => gen.eachThread({ f: 'book', value: 'A2' }),
  checkers: [{ checker: 'linearizable', options: { model: theatre } }],
});

const seen = { observed: true, evidence: 'seen' };

export const skew = defineNemesis({
  name: 'skew',
  description: 'Sets a clock.',
  needs: ['clock'],
  kinds: { ahead: 'Forward.', behind: { description: 'Back.', when: ({ cluster }) => cluster.nodes.length > 1 } },
  parameters: { schema: z.object({ ms: z.number() }), draw: (_kind, random) => ({ ms: random.int(1000) }) },
  start: async ({ kind, ms, nodes: [node] }) => {
    await node.setClock({ offsetMs: { ahead: ms, behind: -ms }[kind] });
    return { ms, stop: () => node.setClock({ offsetMs: 0 }).then(() => ({ effect: seen, healed: seen })) };
  },
});

export const idle = defineNemesis({
  name: 'idle',
  description: 'Does nothing.',
  needs: [],
  kinds: { none: 'Nothing.' },
  create: (run) => ({
    generator: (random) => gen.sleep(random.int(run.timeMs)),
    invoke: async ({ f }) => ({ kind: 'none', f }),
    heal: async () => [],
  }),
});
