import { writeSync } from 'node:fs';

/** Preloaded into a measured command. On exit, writes its peak resident memory in KiB to file descriptor 3. */
process.on('exit', () => void writeSync(3, String(process.resourceUsage().maxRSS)));
