import { labelOf, type Node } from '../../src/internal.js';

export const UNSYNCED_CLASSIC = 'a classic queue may confirm a message before it is synced; use -o queue=quorum';
/** Erlang repairs a DETS file, such as Mnesia's schema, by renaming an unsynced copy over it. */
export const UNSYNCED_METADATA =
  'RabbitMQ syncs the messages of a quorum queue but not all its metadata, so a node may fail to start again; ' +
  'replace it and let the other members restore its queues';

const ADVANCED_CONFIGS = ['/etc/rabbitmq/advanced.config', '/opt/bitnami/rabbitmq/etc/rabbitmq/advanced.config'];
/** The settings of the Raft library with which a quorum queue confirms messages that it has not synced. */
const UNSAFE = /\bwal_sync_method[\s,]+none\b|\bwal_write_strategy[\s,]+sync_after_notify\b/;

/** Returns why the quorum queues of a node may lose confirmed messages in a power failure, and the cure. */
export async function powerRisk(node: Node): Promise<string | undefined> {
  const { env = {} } = node.instance ?? {};
  const paths = [env['RABBITMQ_ADVANCED_CONFIG_FILE'] ?? ADVANCED_CONFIGS].flat();
  const files = await Promise.all(paths.map(async (path) => node.instance?.readFile?.(path).catch(() => '')));
  // Variables can pass the settings as arguments of Erlang.
  const found = UNSAFE.exec([files.join('\n').replaceAll(/%.*/g, ''), ...Object.values(env)].join('\n'));
  if (found === null) return undefined;
  return `with ${found[0].replace(/[\s,]+/, ' ')}, ${labelOf(node)} confirms messages before it syncs them; remove it`;
}
