import { Random, realClock } from '../../../src/internal.js';
import { localProvider } from '../index.js';
import { childPid, strayPids } from './cluster.js';

/**
 * A standalone controller for testing how controllers exit. It starts two nodes, pauses the second and prints
 * `started`. Then, depending on its arguments, it waits to be killed, exits or throws.
 */
const [runDir = '', runId = '', program = '', end = 'wait', mode = 'family'] = process.argv.slice(2);

const cluster = await localProvider.provision({
  runId,
  nodeCount: 2,
  ports: ['peer'],
  peerPorts: ['peer'],
  runDir,
  clock: realClock(),
  random: Random.fromSeed(runId),
  // The `clock` mode tests the cleanup of libfaketime's shared memory.
  needs: mode === 'clock' ? ['clock'] : [],
  log: () => undefined,
  signal: new AbortController().signal,
});
for (const node of cluster.nodes) {
  await node.start({ argv: [process.execPath, program, mode, String(node.listen('peer').port)], logFile: 'node.log' });
  await (mode === 'strays' ? strayPids(node) : childPid(node));
}
await cluster.nodes[1]?.signal('SIGSTOP');
process.stdout.write('started\n');
if (end === 'exit') process.exit(3);
if (end === 'throw') throw new Error('as told');
