import { readlinkSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { fileURLToPath } from 'node:url';
import { tryOr } from '../../shared/fallback.js';
import { run } from '../../shared/helpers/run-tool.js';
import { isLeftByNetem } from '../../shared/links/netem.js';
import { tableNames } from '../../shared/links/rules.js';
import { commandOf, listProcesses } from '../../shared/programs/process-table.js';
import { findRoot } from './root.js';

/** The link agent's program, next to this one in the bundle. */
export const LINK_AGENT = fileURLToPath(new URL('./link-agent.js', import.meta.url));
/** The chain for packet queues, shared by all runs. */
const QUEUE_CHAIN = 'FAULTLINE';
/** The arguments with which iptables unhooks, empties and deletes that chain. */
const CHAIN_REMOVAL = [
  ['-D', 'INPUT', '-j', QUEUE_CHAIN],
  ['-F', QUEUE_CHAIN],
  ['-X', QUEUE_CHAIN],
];
/** The family and name of our tables in the output of `nft list tables`. */
const OUR_TABLES = /^table (\S+) (faultline_\S+)$/gm;

type AsRoot = (...argv: readonly string[]) => Promise<string>;

export interface LeftRequest {
  readonly dryRun: boolean;
  /** Only the tables of this run. */
  readonly runId: string | undefined;
  /** Network devices that may have netem. */
  readonly devices: readonly string[];
  /** Whether a killed run is known to have used packet rules. Being unable to list them is then an error. */
  readonly expected?: boolean;
}

/**
 * Removes the tables that killed link agents left on this host. The queue chain and netem do not identify their run, so
 * they are removed only if no agent is active. Returns a line per item. Throws AgentError.
 */
export async function removeLeft(request: LeftRequest): Promise<readonly string[]> {
  const root = await findRoot();
  if ('why' in root) {
    if (request.expected === true) throw new Error(`could not check them: ${root.why}`);
    return [];
  }
  const asRoot: AsRoot = (...argv) => run([...root.prefix, ...argv]);
  const activeRuns = runsAtWork();
  const removed = await removeTables(asRoot, request, activeRuns);
  if (activeRuns.length === 0) {
    removed.push(...(await removeQueueChains(asRoot, request)));
    removed.push(...(await removeNetem(asRoot, request)));
  }
  return removed.map((item) => `${request.dryRun ? 'would remove' : 'removed'} ${item}`);
}

async function removeTables(
  asRoot: AsRoot,
  { dryRun, runId, expected }: LeftRequest,
  activeRuns: readonly string[],
): Promise<string[]> {
  const inUse = new Set(activeRuns.flatMap(tablesOf));
  const listed = await asRoot('nft', 'list', 'tables').catch((error: unknown) => {
    if (expected === true) throw error;
    return '';
  });
  const removed: string[] = [];
  for (const [, family = '', name = ''] of listed.matchAll(OUR_TABLES)) {
    const isSelected = runId === undefined || tablesOf(runId).includes(name);
    if (inUse.has(name) || !isSelected) continue;
    if (!dryRun) await asRoot('nft', 'delete', 'table', family, name);
    removed.push(`the packet rules ${family} ${name}`);
  }
  return removed;
}

async function removeQueueChains(asRoot: AsRoot, { dryRun }: LeftRequest): Promise<string[]> {
  const removed: string[] = [];
  for (const iptables of ['iptables', 'ip6tables']) {
    const listing = await asRoot(iptables, '-S', QUEUE_CHAIN).catch(() => undefined);
    if (listing === undefined) continue;
    if (!dryRun) {
      for (const step of CHAIN_REMOVAL) await asRoot(iptables, '-w', '5', ...step).catch(() => undefined);
    }
    removed.push(`the chain ${QUEUE_CHAIN} of ${iptables}`);
  }
  return removed;
}

async function removeNetem(asRoot: AsRoot, { dryRun, devices }: LeftRequest): Promise<string[]> {
  const removed: string[] = [];
  for (const device of new Set(devices)) {
    const qdiscs = await run(['tc', 'qdisc', 'show', 'dev', device]).catch(() => '');
    if (!isLeftByNetem(qdiscs)) continue;
    if (!dryRun) await asRoot('tc', 'qdisc', 'del', 'dev', device, 'root');
    removed.push(`netem on ${device}`);
  }
  return removed;
}

/** The network device that has an address. */
export function deviceOf(address: string): string {
  return (
    Object.entries(networkInterfaces()).find(([, addresses]) =>
      addresses?.some((assigned) => assigned.address === address),
    )?.[0] ?? 'eth0'
  );
}

/**
 * The runs of any user that have a live link agent in this network namespace. This uses command lines, which are
 * world-readable, unlike folders and environments.
 */
function runsAtWork(): readonly string[] {
  const ourNetwork = networkOf('self');
  return listProcesses().flatMap(({ pid }) => {
    const [, runId] = /link-agent\.js \{"runId":"([^"]*)"/.exec(commandOf(pid)) ?? [];
    return runId === undefined || (networkOf(pid) ?? ourNetwork) !== ourNetwork ? [] : [runId];
  });
}

/** A process's network namespace, or undefined if it cannot be read. */
function networkOf(pid: number | 'self'): string | undefined {
  return tryOr(() => readlinkSync(`/proc/${pid}/ns/net`), undefined);
}

function tablesOf(runId: string): readonly string[] {
  const { links, duplicates, mark } = tableNames(runId);
  return [links, duplicates, mark];
}
