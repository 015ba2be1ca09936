import { readFileSync, readlinkSync } from 'node:fs';
import { cpus, machine, networkInterfaces, release, totalmem, type } from 'node:os';
import { z } from 'zod';
import { messageOf, type Support } from '../../../src/internal.js';
import { run } from '../../shared/helpers/run-tool.js';
import { rawSocketSupport } from '../../shared/links/means.js';
import { removeRules, tableNames, trialRules } from '../../shared/links/rules.js';
import { clockSupport } from '../../shared/clocks/node-clock.js';
import { tracerSupport } from '../../shared/disks/tracer.js';
import { LINK_AGENT } from './links-left.js';
import type { HostFacts } from './keeper-requests.js';
import { findRoot, type Root } from './root.js';
import { createServer } from 'node:net';

const HIGHEST = 32_000;

const portsRequestSchema = z.object({
  first: z.int().min(1024).max(65_000),
  count: z.int().min(1).max(50),
  fixed: z.boolean(),
});

const ROOT_REMEDY =
  'Log in as root, or let the user run node, nft, iptables, ip6tables and tc with passwordless sudo (NOPASSWD).';

/**
 * `ports` describes the ports that a node needs, or is null to skip the search. `packets` enables the probe for packet
 * faults, which the link agent also runs at startup. `numbers` are the system's fixed ports.
 */
export const examineRequestSchema = z.object({
  ports: portsRequestSchema.nullable(),
  numbers: z.array(z.int()),
  packets: z.boolean(),
});
export type ExamineRequest = z.infer<typeof examineRequestSchema>;

/** Probes this host's capabilities with temporary rules for a reserved address (TEST-NET-1, RFC 5737). */
export async function examine({ ports, numbers, packets }: ExamineRequest): Promise<HostFacts> {
  const root = await findRoot();
  const { nft, duplicate } = await tryRules(root);
  const free = await Promise.all(numbers.map(isFree));
  return {
    system:
      `${type()} ${release()}, ${machine()}, Node ${process.versions.node}, ` + `${'by' in root ? root.by : 'no root'}`,
    memoryBytes: totalmem(),
    processors: cpus().length,
    nft,
    duplicate,
    packets: await packetSupport(root, packets),
    rawSockets: 'why' in root ? nft : await trySockets(root.prefix),
    clock: clockSupport(),
    tracer: tracerSupport(),
    firstPort: ports === null ? null : await firstFree(ports),
    takenPorts: numbers.filter((_, i) => !free[i]),
    networkId: networkId(),
  };
}

async function packetSupport(root: Awaited<ReturnType<typeof findRoot>>, isRequested: boolean) {
  if ('why' in root) return { why: root.why };
  return isRequested ? tryPackets(root.prefix) : { why: 'not checked' };
}

function networkId(): string | null {
  try {
    const kernel = `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8')}${readlinkSync('/proc/self/ns/net')}`;
    // Clones of a running virtual machine differ only in their addresses.
    const addresses = Object.values(networkInterfaces()).flatMap((each = []) => each.map(({ address }) => address));
    return [kernel, ...addresses].join(' ');
  } catch {
    return null;
  }
}

async function tryRules(root: Root): Promise<{ readonly nft: Support; readonly duplicate: Support }> {
  if ('why' in root) {
    const none: Support = { ok: false, why: root.why, remedy: ROOT_REMEDY };
    return { nft: none, duplicate: none };
  }
  const names = tableNames(`probe_${process.pid}`);
  const rules = trialRules(names);
  const nft = (text: string): Promise<string> => run([...root.prefix, 'nft', '-f', '-'], text);
  const tried = async (by: string, remedy: string, text: string): Promise<Support> =>
    nft(text).then(
      () => ({ ok: true, by }),
      (error: unknown) => ({ ok: false, why: messageOf(error).replace(/\s+/g, ' '), remedy }),
    );
  try {
    const links = await tried(
      'nftables',
      'Install nftables (apt-get install nftables); the kernel needs nf_tables.',
      rules.cut,
    );
    if (!links.ok) return { nft: links, duplicate: links };
    return {
      nft: links,
      duplicate: await tried('nftables dup', 'The kernel needs nft_dup_ipv4.', rules.duplicate),
    };
  } finally {
    await nft(removeRules(names)).catch(() => undefined);
  }
}

/** Runs the link agent's own probe. */
async function tryPackets(prefix: readonly string[]): Promise<HostFacts['packets']> {
  try {
    const by = (await run([...prefix, process.execPath, LINK_AGENT, '--try'])).trim();
    return by === 'netem' || by === 'nfqueue' ? { by } : { why: by };
  } catch (error) {
    return { why: complaintIn(error) };
  }
}

function trySockets(prefix: readonly string[]): Promise<Support> {
  return run([...prefix, process.execPath, LINK_AGENT, '--try-sockets']).then(
    () => rawSocketSupport(undefined),
    (error: unknown) => rawSocketSupport(complaintIn(error)),
  );
}

function complaintIn(error: unknown): string {
  return messageOf(error)
    .replace(/^.*?exit code 1: /s, '')
    .replace(/\s+/g, ' ');
}

/** The start of the first free range of ports, or null. With `fixed`, only the requested range is tried. */
async function firstFree({ first, count, fixed }: z.infer<typeof portsRequestSchema>): Promise<number | null> {
  for (let from = first; from + count <= (fixed ? first + count : HIGHEST); from += count) {
    const free = await Promise.all(Array.from({ length: count }, (_, i) => isFree(from + i)));
    if (free.every(Boolean)) return from;
  }
  return null;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host: '0.0.0.0', exclusive: true }, () => server.close(() => resolve(true)));
  });
}
