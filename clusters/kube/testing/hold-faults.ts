// A controller for tests to kill. It cuts n1 off, pauses n2, sets the clock of n3 an hour ahead, and then waits.
import { Random, realClock } from '../../../src/internal.js';
import { kubeProvider } from '../index.js';

const [, , kube = '', runDir = ''] = process.argv;
const runId = `held-${process.pid}`;
const { nodes, net } = await kubeProvider.provision({
  runId,
  runDir,
  deployment: { kube, databases: [{ name: 'etcd', port: 2379 }] },
  nodeCount: 3,
  ports: ['client', 'peer'],
  peerPorts: ['peer'],
  needs: ['links', 'pause', 'clock'],
  clock: realClock(),
  random: Random.fromSeed(runId),
  log: () => undefined,
  signal: new AbortController().signal,
});
const cuts = ['n2', 'n3'].flatMap((peer) => [
  { from: 'n1', to: peer, drop: 'stall' as const },
  { from: peer, to: 'n1', drop: 'stall' as const },
]);
await net.apply('test', cuts);
await nodes[1]?.signal('SIGSTOP');
await nodes[2]?.setClock({ offsetMs: 3_600_000 });
process.stdout.write('held\n');
