import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { Writer } from '@platformatic/kafka';
import { describe, expect, it } from 'vitest';
import type { Node } from '../../src/internal.js';
import type { Broker } from './brokers.js';
import { KafkaClient } from './client.js';

const METADATA = 3;
const ERRORS = { none: 0, notLeader: 6, timedOut: 7, notEnoughReplicas: 19, notEnoughAfterAppend: 20 };
const SEND = { f: 'send', key: 'p0', value: 7 };

interface Script {
  leaderId: number;
  /** The error code for a record, or what else becomes of it. */
  produce: number | 'hang up';
}

/** A broker that answers only Metadata and Produce. It advertises a name that does not resolve. */
async function fakeBroker(id: number, script: Script) {
  const sockets: Socket[] = [];
  const seen = { records: 0 };
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => undefined);
    socket.on('data', (request: Buffer) => {
      const answer = Writer.create().appendInt32(request.readInt32BE(8));
      if (request.readInt16BE(4) === METADATA) return socket.write(withMetadata(answer, script).prependLength().buffer);
      seen.records++;
      if (script.produce === 'hang up') return socket.destroy();
      return socket.write(withOffset(answer, script.produce).prependLength().buffer);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const node = { name: `n${id}`, endpoint: () => ({ host: '127.0.0.1', port }) } as unknown as Node;
  const stop = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { id, node, seen, stop, [Symbol.dispose]: stop };
}

function withMetadata(writer: Writer, { leaderId }: Script): Writer {
  const ids = (inner: Writer) => inner.appendArray([1, 2], (one, id) => one.appendInt32(id), true, false);
  writer.appendTaggedFields().appendInt32(0);
  writer.appendArray([1, 2], (w, id) => w.appendInt32(id).appendString('b.invalid').appendInt32(1).appendString(null));
  writer.appendString('cluster').appendInt32(1);
  writer.appendArray(['topic'], (topic, name) => {
    topic.appendInt16(0).appendString(name).appendBoolean(false);
    topic.appendArray([0], (w, index) =>
      ids(ids(ids(w.appendInt16(0).appendInt32(index).appendInt32(leaderId).appendInt32(0)))),
    );
    topic.appendInt32(0);
  });
  return writer.appendInt32(0).appendTaggedFields();
}

function withOffset(writer: Writer, error: number): Writer {
  writer.appendInt32(1).appendString('topic', false);
  writer.appendInt32(1).appendInt32(0).appendInt16(error);
  return writer.appendInt64(41n).appendInt64(-1n).appendInt64(0n).appendInt32(0);
}

async function twoBrokers(script: Script) {
  const [home, other] = [await fakeBroker(1, script), await fakeBroker(2, script)];
  const brokers = [home, other] as unknown as Broker[];
  const client = new KafkaClient(home.node, { topic: 'topic', brokers, waitsForAll: true });
  return {
    home,
    other,
    send: () => client.invoke(SEND, AbortSignal.timeout(60_000)),
    async [Symbol.asyncDispose]() {
      await client[Symbol.asyncDispose]();
      home.stop();
      other.stop();
    },
  };
}

describe('the client of Kafka', () => {
  it("sends a record to the leader's node, whatever address that advertises", async () => {
    await using cluster = await twoBrokers({ leaderId: 2, produce: ERRORS.none });
    expect(await cluster.send()).toEqual({ type: 'ok', value: 41, node: 'n2' });
    expect([cluster.home.seen.records, cluster.other.seen.records]).toEqual([0, 1]);
  });

  it.each([
    [ERRORS.notEnoughReplicas, 'fail', 'not-enough-replicas'],
    [ERRORS.notEnoughAfterAppend, 'info', 'not-enough-replicas-after-append'],
    [ERRORS.notLeader, 'info', 'not-leader-or-follower'],
    [ERRORS.timedOut, 'info', 'request-timed-out'],
    ['hang up' as const, 'info', expect.any(String) as unknown],
  ])('records the answer %s as %s, and does not retry', async (produce, type, code) => {
    await using cluster = await twoBrokers({ leaderId: 2, produce });
    expect(await cluster.send()).toMatchObject({ type, error: { code }, node: 'n2' });
    expect(cluster.other.seen.records).toBe(1);
  });

  it('knows that nothing was sent if there is no leader, or if it cannot be reached', async () => {
    const script = { leaderId: -1, produce: ERRORS.none };
    await using cluster = await twoBrokers(script);
    expect(await cluster.send()).toMatchObject({ type: 'fail', error: { code: 'no-leader' } });

    script.leaderId = 2;
    cluster.other.stop();
    expect(await cluster.send()).toMatchObject({ type: 'fail', error: { code: 'econnrefused' } });
  });

  it('stays with a leader until a call fails', async () => {
    const script = { leaderId: 2, produce: ERRORS.none };
    await using cluster = await twoBrokers(script);
    await cluster.send();
    script.leaderId = 1;
    expect(await cluster.send()).toMatchObject({ node: 'n2' });

    script.produce = ERRORS.notLeader;
    await cluster.send();
    expect(await cluster.send()).toMatchObject({ node: 'n1' });
  });
});
