/** Runs in a container's process namespace, and prints its files as JSON. If that is shared, it needs the ID. */
import { filesOf, processOf } from './files.js';

try {
  const containerId = process.argv[2];
  process.stdout.write(JSON.stringify(filesOf(containerId === undefined ? '1' : processOf(containerId))));
} catch (error) {
  process.stderr.write((error as Error).message);
  process.exitCode = 1;
}
