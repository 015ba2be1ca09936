import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { FaultlineError, messageOf } from '../../../src/index.js';
import { formatName, selfName } from '../../shared/programs/ledger.js';
import { Conversation } from './conversation.js';
import { FOLDER, note } from './folder.js';
import { Keeper } from './keeper.js';
import type { KeeperConfig } from './keeper-requests.js';
import { findRoot } from './root.js';

/** What cannot be ended at once is tried again after so long, so often. */
const AGAIN_MS = 1000;
const TRIES = 5;

/**
 * The program that stays on a host for the length of a run, whatever becomes of the connection to the controller. When
 * it has heard nothing for too long it opens every link, ends every program, removes the run's folder and ends: nothing
 * of a run outlives its controller for longer. The working directory is the folder.
 */
export async function keep(config: KeeperConfig): Promise<void> {
  // Whole or not at all: who reads half a name takes us for dead.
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
  if ('why' in root) throw new FaultlineError('no-root', `faults of links need root: ${root.why}`);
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
  // The path relative to the working directory: a socket's whole path may be too long.
  server.listen(FOLDER.socket);
}

async function giveUp(keeper: Keeper, { folder, silenceMs }: KeeperConfig): Promise<void> {
  note(folder, `nothing was heard for ${silenceMs} ms`);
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
  // What is left, and this folder, is for `faultline clean`.
  process.exit(1);
}
