import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isAlive, parseName } from '../../shared/programs/ledger.js';
import { keeperConfigSchema, type KeeperConfig } from './keeper-requests.js';

/** What lies in a run's folder on a host, besides the node's own: see KeeperConfig. */
export const FOLDER = {
  /** The compiled programs. */
  programs: 'programs',
  config: 'config.json',
  /** Names the keeper's process. */
  keeper: 'keeper',
  /** Where the keeper listens. */
  socket: 'socket',
  /** Is there while a controller is connected. */
  attached: 'attached',
  log: 'keeper.log',
} as const;

/** What the controller wrote for the keeper; undefined if the folder has nothing of the kind. */
export function readConfig(folder: string): KeeperConfig | undefined {
  try {
    return keeperConfigSchema.parse(JSON.parse(readFileSync(join(folder, FOLDER.config), 'utf8')));
  } catch {
    return undefined;
  }
}

/**
 * Adds a line to the keeper's log in a folder. Never throws: what is left on a full disk, or of a folder that somebody
 * has removed, has to be undone all the same.
 */
export function note(folder: string, line: string): void {
  try {
    appendFileSync(join(folder, FOLDER.log), `${line}\n`);
  } catch {
    // There is no other place to say it.
  }
}

/** Whether a folder's keeper lives, has ended, or was never started. */
export function keeperState(folder: string): 'alive' | 'ended' | 'none' {
  const path = join(folder, FOLDER.keeper);
  if (!existsSync(path)) return 'none';
  const name = parseName(readFileSync(path, 'utf8').trim());
  return name !== undefined && isAlive(name) ? 'alive' : 'ended';
}
