/** Runs of the built command on another engine, and what their results show. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { BIN } from '../support/command.js';
import { ROOT } from '../support/source-files.js';

type Variables = Readonly<Record<string, string>>;

/** Runs a command in the project's folder, expects its exit code, and returns all that it printed. */
export async function outputOf(command: string, env: Variables, expectedCode = 0): Promise<string> {
  const options = { cwd: ROOT, env, reject: false, all: true } as const;
  const { exitCode, all } = await execa(process.execPath, [BIN, ...command.split(' ')], options);
  expect(exitCode, all).toBe(expectedCode);
  return all;
}

export function latestResults(folder: string): StoredResults {
  return JSON.parse(readFileSync(join(folder, 'latest/results.json'), 'utf8')) as StoredResults;
}

/** Returns the families of faults of which at least one was seen to take effect and to heal. */
export function familiesShown({ faults }: StoredResults): string[] {
  const shown = faults.filter(({ effect, healed }) => effect?.observed === true && healed?.observed === true);
  return [...new Set(shown.map(({ nemesis }) => nemesis))].sort();
}
