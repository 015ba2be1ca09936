import { closeSync, fstatSync, readSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { isatty } from 'node:tty';

/** Node restores the modes of its terminal when it exits, and aborts if that is gone. It skips closed descriptors. */
export function outliveTerminal(): void {
  // A terminal that is gone is still a device.
  const devices = [0, 1, 2].filter((fd) => fstatSync(fd).isCharacterDevice());
  process.on('exit', () => {
    for (const fd of devices) if (!isatty(fd)) closeSync(fd);
  });
}

/** Whether nohup started this process. It has SIGHUP ignored, but Node undoes that before any script can look. */
export function isUnderNohup(environment: NodeJS.ProcessEnv): boolean {
  const input = fstatSync(0);
  if (process.platform === 'win32' || !input.isCharacterDevice()) return false;
  // Shells pass on the program that they started.
  if (basename(environment['_'] ?? '') === 'nohup') return true;
  // GNU's replaces a terminal with a /dev/null that cannot be read, which shows through npx and scripts too.
  try {
    if (input.rdev === statSync('/dev/null').rdev) readSync(0, Buffer.alloc(1));
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EBADF';
  }
}
