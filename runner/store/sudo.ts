import { realpathSync, statSync } from 'node:fs';
import { sep } from 'node:path';
import { spawnSync } from '../../src/fence/own-work.js';

const pending = new Set<string>();

/**
 * Under sudo, gives the user what the command wrote to a results folder, so that commands without sudo can still use
 * the folder. This applies only below a working directory that the user owns.
 */
export function returnToSudoUser(root: string): void {
  const { SUDO_UID: uid, SUDO_GID: gid = '' } = process.env;
  if (uid === undefined || uid === '0' || process.platform !== 'linux' || process.getuid?.() !== 0) return;
  const folder = realpathSync(root);
  if (pending.has(folder) || !folder.startsWith(process.cwd() + sep) || String(statSync('.').uid) !== uid) return;
  pending.add(folder);
  const written = ['-uid', '0', '-newerct', `@${performance.timeOrigin / 1000}`];
  process.once('exit', () =>
    spawnSync('find', [folder, ...written, '-exec', 'chown', '-h', `${uid}:${gid}`, '{}', '+']),
  );
}
