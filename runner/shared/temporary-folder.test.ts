import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { temporaryFolder } from './temporary-folder.js';

it.skipIf(process.platform === 'win32')('is removed when its process is killed', async () => {
  using scripts = temporaryFolder('faultline-test-');
  const outfile = join(scripts.path, 'folder.mjs');
  const entryPoints = [new URL('temporary-folder.ts', import.meta.url).pathname];
  await build({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' });
  const main = join(scripts.path, 'main.mjs');
  const script = `console.log((await import('./folder.mjs')).temporaryFolder('faultline-test-').path);`;
  writeFileSync(main, `${script} setInterval(() => {}, 1000);`);
  const child = execa(process.execPath, [main], { reject: false });
  const path = String(await once(child.stdout, 'data')).trim();
  writeFileSync(join(path, 'db.log'), '');
  child.kill('SIGKILL');
  await expect.poll(() => existsSync(path), { timeout: 60_000 }).toBe(false);
});
