import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { usageError } from '../../../src/options/option-spec.js';
import { packageManagerOf } from '../../../runner/shared/package-manager.js';

/** The optional peers, each with the lowest major version that works. */
const PEERS = { bullmq: 6, ioredis: 5 };
type Peer = keyof typeof PEERS;

/**
 * Loads optional peers from the user's project, or else from beside faultline, which may be installed elsewhere. Throws
 * a usage error that says what to install.
 */
export function loadPeers(names: readonly Peer[], places = [resolve('package.json'), import.meta.url]): unknown[] {
  const peers = names.map((name) => {
    const copies = places.map(createRequire).flatMap((load) => {
      try {
        return [{ load, version: (load(`${name}/package.json`) as { readonly version: string }).version }];
      } catch {
        return [];
      }
    });
    return { name, found: copies[0]?.version, copy: copies.find(({ version }) => parseInt(version) >= PEERS[name]) };
  });
  const lacking = peers.filter(({ copy }) => copy === undefined);
  if (lacking.length === 0) return peers.map(({ name, copy }): unknown => copy?.load(name));
  const needs = lacking.map(({ name, found }) => (found ? `${name} ${PEERS[name]} or newer (not ${found})` : name));
  throw usageError(
    `--queue needs ${needs.join(' and ')}`,
    `Run: ${packageManagerOf().add} ${lacking.map(({ name, found }) => (found ? `${name}@latest` : name)).join(' ')}`,
  );
}
