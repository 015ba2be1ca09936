import * as fs from 'node:fs';
import { spawnSync } from '../../../src/internal.js';
import type { Extent } from './failing-call.js';
import { refusal, type Entry, type Tree } from './tree.js';

const TMPFS_MAGIC = 0x01021994;

/**
 * Keeps the promise of `fallocate` that writes to these bytes will find room. The space is really taken only on a
 * tmpfs, because no fault fills another disk. Throws ENOSPC, or EOPNOTSUPP if util-linux is not there to make the call.
 */
export function reserve(tree: Tree, file: Entry, { at, length }: Extent): void {
  if (fs.statfsSync(tree.pathOf(file)).type === TMPFS_MAGIC) {
    const { status, error } = spawnSync(
      'fallocate',
      ['--keep-size', `--offset=${at}`, `--length=${length}`, '/proc/self/fd/3'],
      { stdio: ['ignore', 'ignore', 'ignore', tree.open(file)] },
    );
    if (status !== 0) throw refusal(error === undefined ? 'ENOSPC' : 'EOPNOTSUPP');
  }
  file.reserved = Math.max(file.reserved ?? 0, at + length);
}
