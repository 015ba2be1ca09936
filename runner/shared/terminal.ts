import { closeSync, fstatSync, readSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { isatty } from 'node:tty';

/** Whether a descriptor is a device other than /dev/null. Asking this first saves loading node:tty. */
function mayBeTerminal(fd: number): boolean {
  const stats = fstatSync(fd);
  return stats.isCharacterDevice() && stats.rdev !== statSync('/dev/null', { throwIfNoEntry: false })?.rdev;
}

export function isTerminal(fd: number): boolean {
  return mayBeTerminal(fd) && isatty(fd);
}

/** On exit, Node restores its terminal's modes, and aborts if the terminal is gone. It skips closed descriptors. */
export function outliveTerminal(): void {
  // A terminal that is gone is still a device.
  const devices = [0, 1, 2].filter(mayBeTerminal);
  process.on('exit', () => {
    for (const fd of devices) if (!isatty(fd)) closeSync(fd);
  });
}

/** Whether nohup started this process. nohup ignores SIGHUP, but Node resets that before any script runs. */
export function isUnderNohup(environment: NodeJS.ProcessEnv): boolean {
  const input = fstatSync(0);
  if (process.platform === 'win32' || !input.isCharacterDevice()) return false;
  // Shells set $_ to the program that they started.
  if (basename(environment['_'] ?? '') === 'nohup') return true;
  // GNU nohup replaces a terminal's input with an unreadable /dev/null, which npx and scripts pass on.
  try {
    if (input.rdev === statSync('/dev/null').rdev) readSync(0, Buffer.alloc(1));
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EBADF';
  }
}
