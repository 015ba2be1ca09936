import type Docker from 'dockerode';
import type { DiskSpace } from '../../../src/internal.js';
import { execIn } from './exec.js';

const ANSWER_MS = 3000;
/** A row of `df -Pk`: the file system, then its total, used and available kibibytes, and the share in use. */
const ROW = / (?<total>\d+) +\d+ +(?<free>\d+) +\d+% /g;

/** The disks that hold these paths of a container. There are none while it does not run, or if its image lacks df. */
export async function spaceIn(container: Docker.Container, paths: readonly string[]): Promise<readonly DiskSpace[]> {
  const request = { argv: ['df', '-Pk', ...paths], timeoutMs: ANSWER_MS } as const;
  const { stdout } = await execIn(container, request).catch(() => ({ stdout: '' }));
  return [...stdout.matchAll(ROW)]
    .map(({ groups = {} }) => ({
      freeBytes: 1024 * Number(groups['free']),
      totalBytes: 1024 * Number(groups['total']),
    }))
    .filter(({ totalBytes }) => totalBytes > 0);
}
