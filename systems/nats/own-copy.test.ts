import { afterEach, beforeEach, expect, it } from 'vitest';
import { realClock } from '../../src/internal.js';
import { NatsConnection } from './connection.js';
import { OwnCopy } from './own-copy.js';
import { delivering, isPull } from './testing/fake-consumer.js';
import { FakeNats } from './testing/fake-server.js';

const { signal } = new AbortController();
let server: FakeNats;
let copy: OwnCopy;
let now: number;

beforeEach(async () => {
  server = new FakeNats();
  await server.listen();
  now = 0;
  const clock = { ...realClock(), now: () => now };
  const target = { stream: 's', endpoint: () => ({ host: '127.0.0.1', port: server.port }) };
  copy = new OwnCopy(new NatsConnection(target, 'c', clock), clock);
});
afterEach(() => server[Symbol.asyncDispose]());

/** The client's server is n1. Readers are placed on the `holders` in turn, and each has two messages. */
function script(...holders: string[]): void {
  const [leader, ...others] = holders;
  const pulled = new Set<string>();
  let readers = 0;
  server.behaviour = (asked) => {
    const { subject } = asked;
    if (subject.includes('STREAM.INFO'))
      return JSON.stringify({ cluster: { leader, replicas: others.map((name) => ({ name })) } });
    if (subject.includes('CONSUMER.CREATE')) {
      const holder = holders[readers++ % holders.length];
      return JSON.stringify({ name: `${holder}-${readers}`, cluster: { leader: holder } });
    }
    if (!isPull(asked)) return '{}';
    const isFirst = !pulled.has(subject);
    pulled.add(subject);
    return delivering(asked, isFirst ? [1, 2].map((serial) => [serial + 3, serial]) : []);
  };
}

const pulledReaders = () => new Set(server.asked.filter(isPull).map(({ subject }) => subject.split('.').at(-1)));

it("reads only through a reader on the client's own server, and reads again after a while", async () => {
  script('n2', 'n3', 'n1');
  expect(await copy.valuesOf('k', signal)).toEqual([40, 50]);
  expect(await copy.valuesOf('other', signal)).toEqual([]);
  expect([...pulledReaders()]).toEqual(['n1-3']);

  now += 2e9;
  await copy.valuesOf('k', signal);
  expect([...pulledReaders()]).toEqual(['n1-3', 'n1-6']);
});

it('says so if the server has no replica', async () => {
  script('n2', 'n3');
  await expect(copy.valuesOf('k', signal)).rejects.toMatchObject({ error: { code: 'no-replica' } });
});
