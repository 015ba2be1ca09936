import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** The folders of the product, from the top down. */
export const PRODUCT_FOLDERS = [
  'commands',
  'applications',
  'targets',
  'runner',
  'clusters',
  'systems',
  'nemeses',
  'workloads',
  'checkers',
  'src',
];

const IGNORED = /^(dist|results)$|(^|\/)(node_modules|\.(?!ci$)[^/]*)$/;

/** The project's files, relative to its root. Installed, built and hidden folders are left out, except `.ci`. */
export function sourceFiles(folder = ''): readonly string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const name = join(folder, entry.name);
    if (entry.isDirectory()) return IGNORED.test(name) ? [] : sourceFiles(name);
    return entry.isFile() ? [name] : [];
  });
}

export type Tier = 'quick' | 'slow' | 'live';

/** The test files of a tier: `*.slow.test.ts`, `*.live.test.ts`, or all others. */
export function testFiles(tier: Tier): readonly string[] {
  const tierOf = (name: string): string => /\.(slow|live)\.test\.ts$/.exec(name)?.[1] ?? 'quick';
  return sourceFiles().filter((name) => name.endsWith('.test.ts') && tierOf(name) === tier);
}
