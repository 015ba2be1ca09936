import { readFileSync } from 'node:fs';
import { messageOf, type Support } from '../../../src/index.js';
import { run } from '../helpers/run-tool.js';
import type { LinkMeans } from './means.js';
import { QUEUE_RULE, tryQueueProgram } from './queues.js';
import { tableNames, trialRules } from './rules.js';

const CAP_SYS_ADMIN = 1n << 21n;

/** Finds out which link faults work between this machine's network namespaces, by trying them in temporary ones. */
export async function namespaceMeans(): Promise<LinkMeans> {
  const prefix = ['unshare', ...userNamespace(), '--net'];
  const apart: typeof run = (argv, input) => run([...prefix, ...argv], input);
  const tried = (by: string, trial: Promise<unknown>): Promise<Support> =>
    trial.then(
      () => ({ ok: true, by }),
      (error: unknown) => ({ ok: false, why: messageOf(error) }),
    );
  const rules = trialRules(tableNames('trial'));
  const [nft, duplicate, packets] = await Promise.all([
    tried('nftables', apart(['nft', '-f', '-'], rules.cut)),
    tried('nftables dup', apart(['nft', '-f', '-'], rules.cut + rules.duplicate)),
    tried('nfqueue', Promise.all([apart(['iptables', '-A', 'INPUT', ...QUEUE_RULE]), tryQueueProgram(apart)])),
  ]);
  return { nft, duplicate, packets };
}

/** The options of `unshare` that give this process the right to create other namespaces, unless it has that right. */
export function userNamespace(): readonly string[] {
  const effective = /^CapEff:\s*(\w+)$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0';
  return (BigInt(`0x${effective}`) & CAP_SYS_ADMIN) === 0n ? ['--user', '--map-current-user', '--keep-caps'] : [];
}
