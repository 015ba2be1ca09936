import { hasIdentity, initDataFolder, nodeIn, openDataFolder } from '../../shared/disk/data-folder.js';
import { addressText } from '../../shared/flags.js';
import { makeLog } from '../../shared/log.js';
import type { Program, ServerMachine } from '../../shared/machine.js';
import type { Message, NodeId } from '../core/index.js';
import { Host } from './host.js';
import { MAX_BODY_BYTES, respond } from './http.js';
import { parseInit, parseOptions, USAGE, type ServerOptions } from './paxos-flags.js';
import { messageSchema } from './wire.js';

/** How long a graceful shutdown waits for a successor. */
const HAND_OVER_MS = 1000;

/** One node of the register service. */
export const paxosServer: Program = { name: 'paxos-server', main };

function main(argv: readonly string[], machine: ServerMachine): number | undefined {
  if (argv[0] === 'init') {
    const { data, cluster, id } = parseInit(argv.slice(1));
    initDataFolder(machine, data, cluster, id);
    return 0;
  }
  const options = parseOptions(argv, (data) => nodeIn(machine.files, data));
  if (options !== 'help') return serve(options, machine);
  machine.write(USAGE);
  return 0;
}

function serve(options: ServerOptions, machine: ServerMachine): undefined {
  const { id, cluster, data, client, peer, peers, bugs } = options;
  const log = makeLog(options.logLevel, id, machine);
  // A simulation already traces process starts and exits.
  const processLog = machine.simulated ? undefined : log;
  if (bugs.includes('wiped-disk-rejoins') && !hasIdentity(machine.files, data))
    initDataFolder(machine, data, cluster, id);
  const folder = openDataFolder(machine, data, cluster, id, options.durableCopy);
  const { incarnation } = folder.identity;
  const { nodes, q1, q2, reads } = options.core;
  processLog?.info('starting', { cluster, incarnation, nodes, q1, q2, reads, ...(bugs.length > 0 ? { bugs } : {}) });

  const host = new Host({ server: options, machine, folder, log });
  const service = { host, about: { id, cluster, incarnation }, wallMs: () => machine.wallMs() };
  const end = (why: string): void => {
    processLog?.info('ending', { why });
    host.close();
    machine.exit(0);
  };

  const onMessages = (from: NodeId, messages: readonly Message[]): void => host.receive(from, messages);
  const network = { self: id, cluster, genesis: host.genesis, listen: peer, peers, schema: messageSchema, log };
  machine.connect<Message>({ onMessages, ...network }, (transport) => {
    host.join(transport);
    // Transfer leadership first, so that the others do not have to wait for an election timeout.
    machine.onTerminate((signal) => void host.handOver(HAND_OVER_MS).then(() => end(signal)));
    if (options.exitWithStdin) machine.onStdinEnd(end);
    machine.serve(
      { listen: client, maxBodyBytes: MAX_BODY_BYTES, respond: (request, answer) => respond(request, service, answer) },
      () => processLog?.info('serving', { client: addressText(client), peer: addressText(peer) }),
    );
  });
}
