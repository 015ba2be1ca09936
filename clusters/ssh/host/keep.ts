import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { FaultlineError, messageOf } from '../../../src/internal.js';
import { formatName, selfName } from '../../shared/programs/ledger.js';
import { Conversation } from './conversation.js';
import { FOLDER, note } from './folder.js';
import { Keeper } from './keeper.js';
import type { KeeperConfig } from './keeper-requests.js';
import { findRoot } from './root.js';

/** The interval between cleanup attempts, and their maximum number. */
const AGAIN_MS = 1000;
const TRIES = 5;

/**
 * The keeper, which stays on a host for the whole run even if the connection breaks. After `silenceMs` without a
 * request, it heals every link, kills every program, removes the run's folder and exits. This limits how long a run
 * outlives its controller. It runs in the run's folder.
 */
export async function keep(config: KeeperConfig): Promise<void> {
  // Write atomically, because a partial name would make the keeper look dead.
  writeFileSync(`${FOLDER.keeper}.new`, formatName(selfName()));
  renameSync(`${FOLDER.keeper}.new`, FOLDER.keeper);
  const conversation: Conversation = new Conversation(async (request) => {
    const result = await keeper.perform(request);
    if (request.op === 'leave') {
      clearTimeout(silence);
      rmSync(config.folder, { recursive: true, force: true });
      setImmediate(() => void conversation.end().then(() => process.exit(0)));
    }
    return result;
  });
  const root = config.links ? await findRoot() : { prefix: [] };
  if ('why' in root) throw new FaultlineError('no-root', `link faults need root: ${root.why}`);
  const keeper = new Keeper(config, root.prefix, (event) => conversation.tell(event));
  await keeper.prepare();
  let silence: NodeJS.Timeout | undefined;
  const heard = (): void => {
    clearTimeout(silence);
    silence = setTimeout(() => void giveUp(keeper, config), config.silenceMs);
  };
  heard();
  const server = createServer((socket) => {
    heard();
    writeFileSync(FOLDER.attached, '');
    conversation.attach(socket, heard, () => rmSync(FOLDER.attached, { force: true }));
  });
  server.on('error', (error) => {
    note('.', messageOf(error));
    process.exit(1);
  });
  // Use a relative path, because the absolute one may be too long for a socket.
  server.listen(FOLDER.socket);
}

async function giveUp(keeper: Keeper, { folder, silenceMs }: KeeperConfig): Promise<void> {
  note(folder, `no request arrived for ${silenceMs} ms`);
  for (let left = TRIES; left > 0; left--) {
    try {
      await keeper.quiet();
      rmSync(folder, { recursive: true, force: true });
      process.exit(0);
    } catch (error) {
      note(folder, messageOf(error));
      await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
    }
  }
  // Leave the folder and everything else to `faultline clean`.
  process.exit(1);
}
