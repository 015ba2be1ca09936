import { mkdtempSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

const HIDE_FAKETIME = new URL('../fixtures/hide-faketime.mjs', import.meta.url);

/**
 * The whole environment of a command on a machine with nothing but Node.js. Its PATH is a new folder in `parent`. Use
 * it with `extendEnv: false`.
 */
export function bareEnvironment(parent: string): { readonly PATH: string; readonly NODE_OPTIONS: string } {
  const bin = mkdtempSync(join(parent, 'bin-'));
  symlinkSync(process.execPath, join(bin, 'node'));
  return { PATH: bin, NODE_OPTIONS: `--import=${HIDE_FAKETIME.href}` };
}
