import type { NodeId } from '../../paxos/core/index.js';
import { initDataFolder, openDataFolder } from '../../shared/disk/data-folder.js';
import { addressText, checkFlags, readFlags } from '../../shared/flags.js';
import { makeLog } from '../../shared/log.js';
import type { Program, ServerMachine } from '../../shared/machine.js';
import type { SynodMessage } from '../core/index.js';
import { SynodHost } from './host.js';
import { MAX_BODY_BYTES, respond } from './http.js';
import { FLAGS, initSchema, serveSchema, USAGE, type SynodServerOptions } from './synod-flags.js';
import { messageSchema } from './wire.js';

/** One synod node. `POST /decide/KEY` proposes a JSON value and returns the chosen one. */
export const synodServer: Program = { name: 'synod-server', main };

function main(argv: readonly string[], machine: ServerMachine): number | undefined {
  const init = argv[0] === 'init';
  const flags = readFlags(argv.slice(init ? 1 : 0), FLAGS);
  if (flags.help) {
    machine.write(USAGE);
    return 0;
  }
  if (!init) return serve(checkFlags(serveSchema, flags), machine);
  const { data, cluster, id } = checkFlags(initSchema, flags);
  initDataFolder(machine, data, cluster, id);
  return 0;
}

function serve(options: SynodServerOptions, machine: ServerMachine): undefined {
  const { id, cluster, data, client, peer, peers } = options;
  const log = makeLog('info', id, machine);
  // A simulation already traces process starts and exits.
  const processLog = machine.simulated ? undefined : log;
  const folder = openDataFolder(machine, data, cluster, id, options['durable-copy']);
  const { incarnation } = folder.identity;

  const host = new SynodHost({ server: options, machine, folder, log });
  const service = { host, about: { node: id, incarnation }, wallMs: () => machine.wallMs() };
  const end = (): void => {
    host.close();
    machine.exit(0);
  };

  const onMessages = (from: NodeId, messages: readonly SynodMessage[]): void => host.receive(from, messages);
  const network = { self: id, cluster, genesis: host.genesis, listen: peer, peers, schema: messageSchema, log };
  machine.connect<SynodMessage>({ ...network, onMessages }, (transport) => {
    host.join(transport);
    machine.onTerminate(end);
    if (options['exit-with-stdin']) machine.onStdinEnd(end);
    machine.serve(
      { listen: client, maxBodyBytes: MAX_BODY_BYTES, respond: (request, answer) => respond(request, service, answer) },
      () => processLog?.info('serving', { client: addressText(client), bugs: options.bug }),
    );
  });
}
