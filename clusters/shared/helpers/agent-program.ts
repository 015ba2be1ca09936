import { messageOf, realClock, stretched, useTimeoutFactor } from '../../../src/internal.js';
import { fileHandlers } from '../disks/remote-files.js';
import { Volume } from '../disks/volume.js';
import { ClientQueues } from '../links/client-queues.js';
import { KernelLinks, tryPackets } from '../links/kernel-links.js';
import { whyNoRawSockets } from '../links/queues.js';
import { NodeTap } from '../tap/node-tap.js';
import { AgentError } from './run-tool.js';
import { dispatcher, lineOf, serveStandardInput, type Dispatcher, type Failure } from './requests.js';
import { AGENT_REQUESTS, configSchema } from './agent-requests.js';
import { copyFaketime, findFaketime } from '../clocks/faketime.js';

/**
 * The agent in a node's holder. Standard input is its lease. When that closes or stays silent, the agent releases the
 * statements that it holds, heals every link, reports it, and stays until its container is removed or `lingerMs` has
 * passed. It exits with code 1 if healing failed.
 */
async function main(): Promise<void> {
  const config = configSchema.parse(JSON.parse(process.argv[2] ?? '{}'));
  const write = (value: unknown): void => void process.stdout.write(lineOf(value));
  const links = new KernelLinks(config, write);
  const clients = new ClientQueues(write);
  const tap = new NodeTap(config.self, write);
  const perform = dispatcherOf(links, clients, tap, new Volume(config.root, config.mountedData));
  let over = false;
  const end = async (why: string): Promise<void> => {
    if (over) return;
    over = true;
    await tap.unwatch();
    clients.heal();
    const failure = await links.heal().then(() => undefined, String);
    if (failure !== undefined) write({ event: 'heal-failed', why: failure });
    write({ event: 'healed', why });
    setTimeout(() => process.exit(failure === undefined ? 0 : 1), config.lingerMs);
  };
  let silence = setTimeout(() => undefined, 0);
  const heard = (): void => {
    clearTimeout(silence);
    // A lease in the kernel does not grow, and the agent must not outlast it.
    const limitMs = config.kernelLeaseMs === undefined ? stretched(config.silenceMs) : config.silenceMs;
    silence = setTimeout(() => void end(`no request arrived for ${limitMs} ms`), limitMs);
  };
  heard();
  // A container's first process has no default signal handling, and its links vanish with it. On a host, faults outlast
  // the agent and must be healed first.
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const)
    process.on(signal, () => (config.lingerMs > 0 ? process.exit(0) : void end(signal)));
  const lines = serveStandardInput((request) => {
    if (over) throw new AgentError('healed', 'the agent has given up its lease');
    return perform(request);
  }, describeFailure);
  lines.on('line', heard).on('close', () => void end('standard input ended'));
  write({ event: 'ready' });
}

function dispatcherOf(links: KernelLinks, clients: ClientQueues, tap: NodeTap, volume: Volume): Dispatcher {
  return dispatcher(AGENT_REQUESTS, {
    ...links.handlers,
    ...clients.handlers,
    ...tap.handlers,
    ...fileHandlers(volume),
    prepare: () => volume.prepare(),
    setClock: ({ text }) => volume.setClock(text),
    readClock: () => ({ offsetMs: volume.clockOffsetMs(), wallMs: realClock().wallMs() }),
    wipe: () => volume.wipe(),
    fill: async () => ({ ballastBytes: await volume.fill() }),
    free: async () => ({ wasFull: await volume.free(), hasData: await volume.hasData() }),
  });
}

function describeFailure(error: unknown): Failure {
  return { code: (error as AgentError | NodeJS.ErrnoException).code ?? 'agent', message: messageOf(error) };
}

/** Prints one line for `doctor`: the mechanism for packet faults (exit code 0), or why there is none (exit code 1). */
async function tryOnly(): Promise<void> {
  const trial = await tryPackets();
  process.stdout.write(`${'by' in trial ? trial.by : trial.why}\n`);
  process.exitCode = 'by' in trial ? 0 : 1;
}

/** Prints why resets cannot be sent and exits with code 1, or prints nothing. */
async function trySockets(): Promise<void> {
  const why = await whyNoRawSockets();
  if (why === undefined) return;
  process.stdout.write(`${why}\n`);
  process.exitCode = 1;
}

/** Copies libfaketime to where the programs of other containers find it. */
function copyClock(to: string): void {
  const library = findFaketime();
  if (library === undefined) throw new Error('libfaketime is not in the image');
  copyFaketime(library, to);
}

// The trials get no request that could bring the factor.
useTimeoutFactor();
const [, , what, path = ''] = process.argv;
if (what === '--clock') copyClock(path);
else if (what === '--try-sockets') await trySockets();
else await (what === '--try' ? tryOnly() : main());
