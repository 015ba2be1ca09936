/**
 * Puts the proxy for statements between the relays and the databases of a copy. The application still talks to the
 * relays, so its ports and the faults of its links stay as they are.
 */
import type { ClusterContext, Endpoint, Protocol, StatementTap } from '../../../src/internal.js';
import { LOOPBACK } from '../../local/relay/net.js';
import { unreadable } from '../../shared/statements/dialects.js';
import { StatementProxy } from '../../shared/statements/proxy.js';
import type { Door } from '../doors.js';
import { mentionsIn, type PlacedSetting } from './mentions.js';
import { checksCertificate } from './tls.js';

const NO_DATABASE = 'the copy has no PostgreSQL, MySQL or Redis';

export interface TappedCopy {
  /** Where the relay of each door should lead. */
  readonly endpoints: ReadonlyMap<Door, Endpoint>;
  readonly statements: StatementTap;
}

export async function tapDoors(
  targets: ReadonlyMap<Door, Endpoint>,
  settings: readonly PlacedSetting[],
  context: ClusterContext,
): Promise<TappedCopy> {
  const proxy = new StatementProxy();
  context.defer('collect', () => proxy[Symbol.asyncDispose]());
  const endpoints = new Map(targets);
  for (const [door, target] of targets) {
    const protocol = door.product?.protocol;
    if (protocol === undefined) continue;
    const listen = { host: LOOPBACK, port: 0 };
    const endsTls = !isStrict(protocol, settings);
    endpoints.set(door, await proxy.open({ database: door.service, protocol, listen, target, endsTls }));
  }
  const hasDatabase = [...targets.keys()].some(({ product }) => product?.protocol !== undefined);
  const documentStores = [...targets.keys()].filter(({ product }) => product?.keeps === 'documents');
  const known = documentStores.map(({ service }) => unreadable('MongoDB', service));
  if (!hasDatabase && known.length === 0) known.push(NO_DATABASE);
  const obstacles = async (): Promise<readonly string[]> => [...new Set(known), ...(await proxy.obstacles())];
  return { endpoints, statements: { obstacles, watch: (gate) => proxy.watch(gate) } };
}

/** Whether a setting that may be for this protocol would notice a proxy inside its TLS. */
function isStrict(protocol: Protocol, settings: readonly PlacedSetting[]): boolean {
  const mentions = mentionsIn(settings).filter((mention) => (mention.protocol ?? protocol) === protocol);
  return mentions.some(({ context }) => checksCertificate(context));
}
