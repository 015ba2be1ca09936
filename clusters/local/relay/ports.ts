import { createServer, type Server } from 'node:net';
import { FaultlineError, type Random } from '../../../src/internal.js';
import { readOrEmpty } from '../../shared/fallback.js';
import { LOOPBACK } from './net.js';

const LOWEST_PORT = 10_000;
const HIGHEST_PORT = 65_535;
/** The number of ports reserved per controller, which is more than its concurrent runs need. */
const BLOCK_PORTS = 400;

/** What each port is for, e.g. `client port of n1`. */
export interface PortWish {
  readonly use: string;
}

/**
 * Returns a free loopback port for each wish, either consecutive from `basePort` or random. Throws FaultlineError
 * `port-in-use` or `no-free-port`.
 */
export async function allocatePorts(
  wishes: readonly PortWish[],
  basePort: number | undefined,
  random: Random,
): Promise<readonly number[]> {
  return basePort === undefined ? drawPorts(wishes.length, random) : fixedPorts(wishes, basePort);
}

async function fixedPorts(wishes: readonly PortWish[], basePort: number): Promise<readonly number[]> {
  const last = basePort + wishes.length - 1;
  if (last > HIGHEST_PORT) {
    throw new FaultlineError(
      'bad-option',
      `${wishes.length} ports starting at ${basePort} would go beyond ${HIGHEST_PORT}`,
      {
        kind: 'usage',
        hint: `Use a --base-port of ${HIGHEST_PORT + 1 - wishes.length} or lower.`,
      },
    );
  }
  const ports = wishes.map((_, i) => basePort + i);
  for (const [i, port] of ports.entries()) {
    const reason = await whyNotFree(port);
    if (reason === undefined) continue;
    throw new FaultlineError(
      'port-in-use',
      `port ${port} on ${LOOPBACK} (${wishes[i]?.use ?? ''}) cannot be used: ${reason}`,
      {
        kind: 'usage',
        hint:
          `The run needs ports ${basePort} to ${last}. Stop the program on port ${port} ` +
          `(find it with ss -ltnp 'sport = :${port}', or run faultline clean if a killed run left it). ` +
          'You can also use another --base-port, or omit it to pick free ports.',
      },
    );
  }
  return ports;
}

/**
 * Picks free ports outside the ephemeral range. An ephemeral port could be taken while its node is down, or a client
 * could connect to itself on it (TCP simultaneous open).
 *
 * The ports also come from this controller's own block. Any other free port might belong to a stopped node of another
 * run, whose clients would then reach ours.
 */
async function drawPorts(count: number, random: Random): Promise<readonly number[]> {
  block ??= takeBlock(random);
  const reserved = await block;
  const ports = new Set<number>();
  for (let attempt = 0; ports.size < count; attempt++) {
    if (attempt >= reserved.size)
      throw new FaultlineError('no-free-port', `found only ${ports.size} of ${count} free ports on ${LOOPBACK}`, {
        hint: 'Set --base-port to the start of a free range of ports.',
      });
    const port = reserved.first + (reserved.next++ % reserved.size);
    if ((await whyNotFree(port)) === undefined) ports.add(port);
  }
  return [...ports];
}

/** A range of ports that a controller reserves by listening on the port just below it. */
export interface PortBlock {
  readonly first: number;
  readonly size: number;
  /** Advances round-robin, so that concurrent runs get different ports. */
  next: number;
  readonly guard: Server;
}

/** This process's block, once reserved. */
let block: Promise<PortBlock> | undefined;

/** Reserves a block that no other controller holds. Throws FaultlineError `no-free-port`. */
export async function takeBlock(random: Random): Promise<PortBlock> {
  const range = listeningRange();
  const count = Math.floor((range.last - range.first + 1) / BLOCK_PORTS);
  for (const i of random.shuffle(Array.from({ length: count }, (_, index) => index))) {
    const at = range.first + i * BLOCK_PORTS;
    const guard = await listenAt(at);
    if (typeof guard === 'string') continue;
    // The guard must not keep the process alive.
    guard.unref();
    return { first: at + 1, size: BLOCK_PORTS - 1, next: random.int(BLOCK_PORTS - 1), guard };
  }
  throw new FaultlineError('no-free-port', `all ${count} blocks of ports on ${LOOPBACK} are taken by other runs`, {
    hint: 'Set --base-port to the start of a free range of ports.',
  });
}

function listeningRange(): { readonly first: number; readonly last: number } {
  const [low, high] = outgoingRange();
  const below = { first: LOWEST_PORT, last: low - 1 };
  const above = { first: high + 1, last: HIGHEST_PORT };
  return below.last - below.first >= above.last - above.first ? below : above;
}

/** The ephemeral port range: the kernel's setting on Linux, and the IANA range (RFC 6335) elsewhere. */
export function outgoingRange(): readonly [number, number] {
  const [low, high] = readOrEmpty('/proc/sys/net/ipv4/ip_local_port_range').trim().split(/\s+/).map(Number);
  return low !== undefined && high !== undefined && high - low < 50_000 ? [low, high] : [49_152, HIGHEST_PORT];
}

/** Why a port cannot be bound, or undefined if it can. */
async function whyNotFree(port: number): Promise<string | undefined> {
  const server = await listenAt(port);
  if (typeof server === 'string') return server;
  await new Promise((resolve) => server.close(resolve));
  return undefined;
}

/** Listens on a port, or returns the reason for failing. */
async function listenAt(port: number): Promise<Server | string> {
  const server = createServer((socket) => socket.destroy());
  return new Promise((resolve) => {
    server.once('error', (error: NodeJS.ErrnoException) =>
      resolve(error.code === 'EADDRINUSE' ? 'it is already in use' : error.message),
    );
    server.listen({ host: LOOPBACK, port, exclusive: true }, () => resolve(server));
  });
}
