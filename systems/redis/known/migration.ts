import { labelOf, messageOf, type Node } from '../../../src/internal.js';
import type { Command, Reply } from '../resp.js';
import { infoIn } from '../status.js';
import { serverOf } from './servers.js';
import { hasPrefix, showKey } from './slot-keys.js';
import type { View } from './slots.js';

/** MIGRATE blocks its server, which must not look as if it had failed. */
const MIGRATE_MS = 500;

/** Sends a command within a time limit, after those of `preface`. */
export type Send = (node: Node, command: Command, preface?: readonly Command[]) => Promise<Reply>;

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
  /** The keys whose MIGRATE has ended without a clear answer, as Latin-1. */
  readonly #inDoubt = new Set<string>();
  /** The user's keys whose DEL got no answer. It could still arrive, and delete the key after its move. */
  readonly #beingDeleted = new Set<string>();

  /** `prefix` is the start of the run's own keys. */
  constructor(private readonly prefix: string) {}

  /** Returns whether anything has changed. */
  async move(keys: readonly Buffer[], ends: Ends, send: Send, signal: AbortSignal): Promise<boolean> {
    const { source } = ends;
    const migrate = await migrateCommand(ends, signal);
    const identity = await identityOf(source, send);
    this.#firstSource ??= identity;
    let hasChanged = false;
    for (const key of keys) {
      const name = key.toString('latin1');
      if (this.#beingDeleted.has(name)) throw conflictOver(key, ends);
      try {
        if ((await send(source.node, [...migrate, key])) !== 'NOKEY') hasChanged = true;
        this.#inDoubt.delete(name);
      } catch (error) {
        if (isInconclusive(error)) this.#inDoubt.add(name);
        if (!messageOf(error).includes('BUSYKEY')) throw error;
        if (!this.#hasStaleCopy(name, identity)) throw conflictOver(key, ends);
        await this.#deleteCopy(key, ends, send);
        hasChanged = true;
      }
    }
    return hasChanged;
  }

  /** After a failover or a restart, the source may have recreated a key that had already moved. */
  #hasStaleCopy(name: string, source: string): boolean {
    return this.#inDoubt.has(name) && source === this.#firstSource;
  }

  /**
   * An interrupted MIGRATE may have left a copy at the target, while clients went on using the key at the source. The
   * option REPLACE would be unsafe: a cut can delay the command until the key has newer writes at the target.
   */
  async #deleteCopy(key: Buffer, { target }: Ends, send: Send): Promise<void> {
    const name = key.toString('latin1');
    if (!hasPrefix(key, this.prefix)) this.#beingDeleted.add(name);
    await send(target.node, ['DEL', key], [['ASKING']]);
    this.#beingDeleted.delete(name);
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

function conflictOver(key: Buffer, { source, target }: Ends): KeyConflict {
  return new KeyConflict(
    `both ${labelOf(source.node)} and ${labelOf(target.node)} have the key ${showKey(key)}. ` +
      'Like redis-cli without --cluster-replace, faultline keeps both copies and leaves the slot open',
  );
}

/** Turns the AUTH command of the target into an option of MIGRATE. */
function authOption(login: readonly string[] = []): readonly string[] {
  const [, ...credentials] = login;
  if (credentials.length === 0) return [];
  return [credentials.length === 1 ? 'AUTH' : 'AUTH2', ...credentials];
}
