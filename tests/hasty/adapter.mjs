// A store that loses acknowledged writes only if it is killed while it is busy. With hasty=false, it is correct.
import { defineSystem, failed } from 'faultline';
import { HttpClient } from '../../dist/src/control/http-client.js';

const SERVER = new URL('server.mjs', import.meta.url);

async function ask({ http, node }, path, signal) {
  const exchange = await http.exchange('GET', node.endpoint('client'), path, undefined, { timeoutMs: 60_000, signal });
  if (exchange.kind === 'answer') return exchange.body;
  throw exchange.kind === 'not-sent' ? failed('unreachable', exchange.message) : new Error(exchange.message);
}

export default defineSystem({
  name: 'hasty',
  workloads: ['set'],
  // A single node gets no rounds of kills, so there is a second one, which no client uses.
  nodes: 2,
  failover: false,
  options: { hasty: true },
  start: (node, { systemOptions: { hasty } }) => [
    ...node.javascript(SERVER),
    JSON.stringify({ hasty, file: `${node.dataDir}/log`, client: node.listen('client') }),
  ],
  client: {
    connect: (_client, { cluster }) => ({ http: new HttpClient(), node: cluster.nodes[0] }),
    close: ({ http }) => http[Symbol.dispose](),
    operations: {
      read: (connection, { key }, signal) => ask(connection, `/${key}`, signal),
      add: (connection, { key, value }, signal) => ask(connection, `/${key}/${value}`, signal),
    },
  },
});
