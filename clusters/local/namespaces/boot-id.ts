/**
 * Some programs tell a power failure from a kill by the kernel's boot ID, so a node needs a new one after each cut.
 *
 * An ordinary file cannot stand in for it, because LMDB for Node.js checks that the ID comes from procfs. The NIS
 * domain name does, and each node has its own. So that is mounted over the boot ID, in the node's namespaces only.
 */
import { randomUUID } from 'node:crypto';
import { messageOf, type ProvisionRequest, type WriteCache } from '../../../src/index.js';
import { line, runScript } from './shell.js';

const BOOT_ID = '/proc/sys/kernel/random/boot_id';
const DOMAIN_NAME = '/proc/sys/kernel/domainname';

/** Gives a node a boot ID that changes at every cut of its cache. If the kernel refuses, the node keeps the host's. */
export async function withBootIds(
  cache: WriteCache,
  { name, pid }: { readonly name: string; readonly pid: number },
  { log, clock }: Pick<ProvisionRequest, 'log' | 'clock'>,
): Promise<WriteCache> {
  const onNode = (...argv: readonly string[]): string =>
    line('nsenter', `--target=${pid}`, '--mount', '--uts', ...argv);
  const renew = (): string => onNode('domainname', randomUUID());
  const what = `give ${name} a new boot ID`;
  try {
    await runScript(what, [renew(), onNode('mount', '-n', '--bind', DOMAIN_NAME, BOOT_ID)]);
  } catch (error) {
    log(messageOf(error));
    return cache;
  }
  return {
    ...cache,
    cut: async (request) => {
      const { delays = { beforeMs: 0, afterMs: 0 }, ...loss } = await cache.cut(request);
      const cutNs = clock.now();
      await runScript(what, [renew()]);
      // The ages in the loss are dated by these delays.
      return { ...loss, delays: { ...delays, afterMs: delays.afterMs + (clock.now() - cutNs) / 1e6 } };
    },
  };
}
