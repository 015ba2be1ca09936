import { labelOf, messageOf, type Node } from '../../../src/index.js';
import type { Reply } from '../resp.js';
import { infoIn } from '../status.js';
import { serverOf } from './servers.js';
import type { View } from './slots.js';

/** MIGRATE blocks its server, which must not look as if it had failed. */
const MIGRATE_MS = 500;

/** Sends a command within a time limit, after those of `preface`. */
export type Send = (node: Node, command: readonly string[], preface?: readonly (readonly string[])[]) => Promise<Reply>;

/** The primaries between which a slot moves. */
export interface Ends {
  readonly source: View;
  readonly target: View;
}

/** Both ends have a key, and either may have writes that the other lacks. redis-cli stops here too. */
export class KeyConflict extends Error {}

/** Moves the keys of one slot, over as many attempts as faults make necessary. */
export class Migration {
  /** The process and epoch of the source that got the first MIGRATE. */
  #firstSource: string | undefined;
  /** The keys whose MIGRATE has ended without a clear answer. */
  readonly #inDoubt = new Set<string>();

  /** `prefix` is the start of the run's own keys. */
  constructor(private readonly prefix: string) {}

  /**
   * An interrupted MIGRATE may have left a copy at the target, while clients went on using the key at the source. The
   * option REPLACE would be unsafe: a cut can delay the command until the key has newer writes at the target.
   */
  async move(keys: readonly string[], ends: Ends, send: Send, signal: AbortSignal): Promise<void> {
    const { source, target } = ends;
    const migrate = await migrateCommand(ends, signal);
    const identity = await identityOf(source, send);
    this.#firstSource ??= identity;
    for (const key of keys) {
      try {
        await send(source.node, [...migrate, key]);
        this.#inDoubt.delete(key);
      } catch (error) {
        if (isInconclusive(error)) this.#inDoubt.add(key);
        if (!messageOf(error).includes('BUSYKEY')) throw error;
        if (!this.#hasStaleCopy(key, identity)) throw conflictOver(key, ends);
        await send(target.node, ['DEL', key], [['ASKING']]);
      }
    }
  }

  /** After a failover or a restart, the source may have recreated a key that had already moved. */
  #hasStaleCopy(key: string, source: string): boolean {
    return key.startsWith(this.prefix) && this.#inDoubt.has(key) && source === this.#firstSource;
  }
}

/** MIGRATE, up to its keys. */
export async function migrateCommand({ source, target }: Ends, signal: AbortSignal): Promise<readonly string[]> {
  const { ip = '', port = '' } = source.members.find(({ id }) => id === target.self.id) ?? {};
  const { login } = await serverOf(target.node, signal);
  return ['MIGRATE', ip, port, '', '0', String(MIGRATE_MS), ...authOption(login), 'KEYS'];
}

/** Changes with every restart and every election. */
async function identityOf({ node, self }: View, send: Send): Promise<string> {
  const reply = await send(node, ['INFO']);
  return [self.id, self.epoch, infoIn(typeof reply === 'string' ? reply : '').get('run_id')].join();
}

/** Whether the target may have stored the key. */
function isInconclusive(error: unknown): boolean {
  return !/rejects MIGRATE: (?!IOERR)/.test(messageOf(error));
}

function conflictOver(key: string, { source, target }: Ends): KeyConflict {
  return new KeyConflict(
    `both ${labelOf(source.node)} and ${labelOf(target.node)} have the key ${key}. ` +
      'Like redis-cli without --cluster-replace, faultline keeps both copies and leaves the slot open',
  );
}

/** Turns the AUTH command of the target into an option of MIGRATE. */
function authOption(login: readonly string[] = []): readonly string[] {
  const [, ...credentials] = login;
  if (credentials.length === 0) return [];
  return [credentials.length === 1 ? 'AUTH' : 'AUTH2', ...credentials];
}
