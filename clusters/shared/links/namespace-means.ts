import { readFileSync } from 'node:fs';
import { messageOf, type Support } from '../../../src/internal.js';
import { run } from '../helpers/run-tool.js';
import { rawSocketSupport, type LinkMeans } from './means.js';
import { tryNetemCommands } from './netem.js';
import { QUEUE_RULE, tryQueueProgram, whyNoRawSockets } from './queues.js';
import { tryRouteCuts } from './route-cuts.js';
import { tableNames, trialRules } from './rules.js';

const CAP_SYS_ADMIN = 1n << 21n;

/** A failed trial of a package's tool. `complaint` is undefined if it is not installed. */
interface Lack {
  readonly name: string;
  readonly complaint: string | undefined;
}

/**
 * Finds out which link faults work between this machine's network namespaces. `apart` runs each tool in a temporary
 * one.
 */
export async function namespaceMeans(apart: typeof run = runApart): Promise<LinkMeans> {
  const rules = trialRules(tableNames('trial'));
  const [nft, dup, iptables, python, rawSockets] = await Promise.all([
    lacks('nftables', apart(['nft', '-f', '-'], rules.cut)),
    lacks('nftables', apart(['nft', '-f', '-'], rules.cut + rules.duplicate)),
    lacks('iptables', apart(['iptables', '-w', '5', '-A', 'INPUT', ...QUEUE_RULE])),
    lacks('python3', tryQueueProgram(apart)),
    whyNoRawSockets(apart).then(rawSocketSupport),
  ]);
  const nftables = supportOf('nftables', nft, 'nf_tables nft_reject_inet');
  const queues = supportOf('nfqueue', [...iptables, ...python], 'nfnetlink_queue xt_NFQUEUE xt_mac');
  const [cuts, packets] = await Promise.all([
    orElse(nftables, 'ip rule', () => tryRouteCuts(apart)),
    orElse(queues, 'netem', () => tryNetemCommands(apart)),
  ]);
  return {
    nft: cuts,
    // The agents cannot be set up without a way to cut.
    packets: cuts.ok ? packets : cuts,
    duplicate: nftables.ok ? supportOf('nftables dup', dup, 'nft_dup_ipv4 nft_numgen') : nftables,
    rawSockets,
  };
}

function runApart(argv: readonly string[], input?: string): Promise<string> {
  return run(['unshare', ...userNamespace(), '--net', ...argv], input);
}

async function lacks(name: string, trial: Promise<unknown>): Promise<readonly Lack[]> {
  try {
    await trial;
    return [];
  } catch (error) {
    const [, code, output = messageOf(error)] = /: exit code (\d+): (.*)/s.exec(messageOf(error)) ?? [];
    const complaint = /Error: (.*)/.exec(output)?.[1] ?? (output.split('\n')[0] || `exit code ${code}`);
    // unshare cannot find or execute the tool. The latter is also its answer if a folder in PATH is unreadable.
    return [{ name, complaint: code === '127' || code === '126' ? undefined : complaint }];
  }
}

function supportOf(by: string, found: readonly Lack[], modules: string): Support {
  const missing = found.filter(({ complaint }) => complaint === undefined).map(({ name }) => name);
  if (missing.length > 0) {
    const why = `${missing.join(' and ')} ${missing.length === 1 ? 'is' : 'are'} not installed`;
    return { ok: false, why, remedy: `On Debian or Ubuntu, run sudo apt install ${missing.join(' ')}.` };
  }
  const [first] = found;
  if (first === undefined) return { ok: true, by };
  // The legacy iptables needs a lock file that belongs to root.
  const remedy = first.complaint?.includes('xtables.lock')
    ? 'Make iptables-nft the default iptables, or set XTABLES_LOCKFILE to a file of your own.'
    : `If kernel modules are missing, load them with sudo modprobe -a ${modules}.`;
  return { ok: false, why: `${first.name} fails in a namespace: ${first.complaint}`, remedy };
}

/** Falls back to a second mechanism. If that fails too, the advice is still to get the first. */
async function orElse(first: Support, by: string, trial: () => Promise<void>): Promise<Support> {
  if (first.ok) return first;
  return trial().then(
    () => ({ ok: true, by }),
    () => first,
  );
}

/** The options of `unshare` that give this process the right to create other namespaces, unless it has that right. */
function userNamespace(): readonly string[] {
  const effective = /^CapEff:\s*(\w+)$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0';
  return (BigInt(`0x${effective}`) & CAP_SYS_ADMIN) === 0n ? ['--user', '--map-current-user', '--keep-caps'] : [];
}
