// Nodes that tell each other their addresses, as those of many databases do.
import { fileURLToPath } from 'node:url';
import { defineSystem, neverConnected } from 'faultline';
import { announcedBy } from '../../dist/src/control/cluster.js';

const SERVER = fileURLToPath(new URL('server.mjs', import.meta.url));
const textOf = ({ host, port }) => `${host}:${port}`;

async function ask({ cluster }, key, signal, body) {
  const response = await fetch(`http://${textOf(cluster.nodes[0].endpoint('client'))}/${key}`, {
    signal,
    ...(body === undefined ? {} : { method: 'PUT', body }),
  });
  return response.json();
}

export default defineSystem({
  name: 'gossip',
  workloads: ['register'],
  ports: ['client', 'peer'],
  nodes: 3,
  durable: false,
  failover: false,
  // `tells` selects the address that a node announces. Three values are mistakes: `real` is its listening port, which
  // bypasses the links; `alias` needs a proxy that the program does not use; with `nothing`, each node stays alone.
  // With `through`, a shell passes the node's command line to that program.
  // With `pokes`, each node now and then connects for an instant to the client port of `itself` or of `n1`.
  options: { tells: 'announced', agents: 'lasting', through: '', pokes: 'nobody' },
  start: (node, { cluster, systemOptions: { tells, agents, through, pokes } }) => {
    const { port } = node.listen('peer');
    const advertised = textOf(
      tells === 'announced'
        ? announcedBy(node, 'peer', cluster.nodes)
        : tells === 'alias'
          ? { host: node.alias.host, port }
          : node.listen('peer'),
    );
    const seed = node.name === 'n1' || tells === 'nothing' ? advertised : textOf(node.peer('n1', 'peer'));
    const poked = { itself: node, n1: cluster.nodes[0] }[pokes];
    return [
      ...(through === '' ? [] : ['sh', '-c', 'grep NoNewPrivs /proc/self/status; exec "$@"', 'sh', through]),
      process.execPath,
      SERVER,
      String(node.listen('client').port),
      String(node.listen('peer').port),
      advertised,
      seed,
      agents,
      String(poked?.listen('client').port ?? 0),
      ...(tells === 'announced' && node.source !== undefined ? [node.source] : []),
    ];
  },
  client: {
    connect: (_, run) => run,
    operations: {
      read: (run, { key }, signal) => ask(run, key, signal),
      write: (run, { key, value }, signal) => ask(run, key, signal, JSON.stringify(value)),
    },
    isDefinite: neverConnected,
  },
});
