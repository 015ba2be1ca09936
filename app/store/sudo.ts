import { spawnSync } from 'node:child_process';
import { realpathSync, statSync } from 'node:fs';
import { sep } from 'node:path';

const pending = new Set<string>();

/**
 * Under sudo, gives a results folder to the user when the command ends, so that commands without sudo can still write
 * to it. This applies only to a folder below a working directory that the user owns.
 */
export function returnToSudoUser(root: string): void {
  const { SUDO_UID: uid, SUDO_GID: gid = '' } = process.env;
  if (uid === undefined || uid === '0' || process.platform !== 'linux' || process.getuid?.() !== 0) return;
  const folder = realpathSync(root);
  if (pending.has(folder) || !folder.startsWith(process.cwd() + sep) || String(statSync('.').uid) !== uid) return;
  pending.add(folder);
  process.once('exit', () => spawnSync('chown', ['--recursive', '--no-dereference', `${uid}:${gid}`, folder]));
}
