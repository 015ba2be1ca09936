import { once } from 'node:events';
import { join } from 'node:path';
import { spawn } from '../../../src/internal.js';
import { Turns } from '../async.js';
import { perlCommand } from './perl.js';

/** The file that has the dirty page. Its name is removed at once. */
export const BAIT = '.faultline-sync';

/** Maps a page of the file, reads each byte of its input into that page, and confirms it. */
const SCRIPT = `my ($path) = @ARGV; $| = 1;
open(my $file, '+>', $path) or die; unlink $path; truncate($file, 4096) or die;
my $page = syscall($MMAP, 0, 4096, 3, 1, fileno($file), 0); die if $page == -1;
print '.' while syscall($READ, 0, $page, 1) == 1;`;

/**
 * Notices `sync` and `syncfs`, which the kernel does not pass on to FUSE. They do write back dirty pages, so a helper
 * keeps one page dirty. Returns a function that dirties it again, or undefined if the helper does not run.
 */
export async function watchSyncs(mountPoint: string): Promise<(() => Promise<void>) | undefined> {
  const [command, ...args] = perlCommand(SCRIPT, join(mountPoint, BAIT));
  const helper = spawn(command, args, { stdio: ['pipe', 'pipe', 'ignore'] });
  helper.stdin.on('error', () => undefined);
  const ended = new Promise<never>((_, reject) => {
    const fail = (): void => reject(new Error('the helper that notices sync has ended'));
    helper.once('error', fail).once('exit', fail);
  });
  const turns = new Turns();
  const dirty = (): Promise<void> =>
    turns.take(async () => {
      helper.stdin.write('.');
      await once(helper.stdout, 'data');
    });
  const works = await Promise.race([dirty(), ended]).then(
    () => true,
    () => false,
  );
  // Nothing handles this rejection, so it ends the layer.
  if (works) void ended.finally(() => undefined);
  return works ? dirty : undefined;
}
