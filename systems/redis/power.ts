/** The settings of a server that decide what a power failure can lose. Those that could not be read are missing. */
export type Persistence = ReadonlyMap<string, string>;

export const PERSISTENCE_SETTINGS = ['appendfsync', 'no-appendfsync-on-rewrite', 'aof-load-truncated'];

/** No setting prevents this loss, and WAIT only makes it less likely. */
export const FAILOVER_LOSS = 'Redis replicates asynchronously, so a failover may lose even the writes that it synced';

/** Even with every write on disk, a member may come back with an empty or torn list of the cluster. */
export const CLUSTER_POWER_RISK =
  'Redis Cluster does not sync every change of nodes.conf, so a member may forget its cluster or fail to start; ' +
  'keep a copy of that file';

/** What to do if a server does not start because of zeros. `aof-load-truncated` covers only a file that ends early. */
export const ZERO_TAIL_ADVICE = {
  'zero-tail':
    'Redis does not load an append-only file that ends in zeros. With Redis 8.4 or later, set ' +
    'aof-load-corrupt-tail-max-size, for example to 1000000. Otherwise, repair the file with redis-check-aof --fix.',
};

/** Explains what an `appendfsync` other than `always` may lose. */
export function fsyncLoss(appendfsync: string): string {
  const writes = appendfsync === 'everysec' ? 'the last second of writes' : 'the writes of the last 30 seconds';
  return `with appendfsync ${appendfsync}, Redis may lose ${writes}`;
}

/** Returns why a server may not come back with all its writes after a power failure, and the cure. */
export function powerRisk(settings: Persistence): string | undefined {
  const appendfsync = settings.get('appendfsync');
  if (settings.get('appendonly') === 'no')
    return 'with appendonly no, Redis keeps only its last snapshot; set appendonly yes and appendfsync always';
  if (appendfsync === undefined)
    return 'CONFIG GET is not allowed, so it is unknown whether Redis syncs every write; it needs appendfsync always';
  if (appendfsync !== 'always') return `${fsyncLoss(appendfsync)}; set appendfsync always`;
  if (settings.get('no-appendfsync-on-rewrite') === 'yes')
    return 'with no-appendfsync-on-rewrite yes, Redis does not sync while it saves in the background; set it to no';
  if (settings.get('aof-load-truncated') === 'no')
    return 'with aof-load-truncated no, Redis does not start after a torn write; set it to yes';
  return undefined;
}

/** Names the setting by which a server with an append-only file acknowledges writes before it syncs them. */
export function unsyncedBy(settings: Persistence): string | undefined {
  if (settings.get('appendfsync') !== 'always') return `appendfsync ${settings.get('appendfsync') ?? 'is unknown'}`;
  return settings.get('no-appendfsync-on-rewrite') === 'yes' ? 'no-appendfsync-on-rewrite yes' : undefined;
}
