import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { TestProject } from 'vitest/node';

/** The programs besides Node.js that a quick or slow test may start. Even a minimal Linux system has them. */
const BASICS = ['sh', 'cat', 'env', 'rm', 'sleep', 'true', 'yes', 'head', 'setsid'];

/** Hides all other programs from a project's tests, so that one that needs more also fails on its author's machine. */
export function setup(project: TestProject): (() => void) | undefined {
  if (process.platform !== 'linux') return undefined;
  const bare = mkdtempSync(join(tmpdir(), 'faultline-quick-tests-'));
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  symlinkSync(process.execPath, join(bare, 'node'));
  for (const name of BASICS) {
    const program = folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
    if (program !== undefined) symlinkSync(program, join(bare, name));
  }
  project.config.env = { ...project.config.env, PATH: bare };
  return () => rmSync(bare, { recursive: true });
}
