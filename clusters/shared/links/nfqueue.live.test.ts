import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { titled } from './testing/obstacle.js';

interface Outcome {
  readonly name: string;
  /** Empty if the test has passed. */
  readonly failure: string;
}

const IN_FOLDER = { cwd: join(import.meta.dirname, 'nfqueue'), encoding: 'utf8', timeout: 120_000 } as const;

const noPython = spawnSync('python3', ['-c', 'import json, unittest']).status === 0 ? undefined : 'missing: python3';
const noLinter = spawnSync('flake8', ['--version']).status === 0 ? undefined : 'missing: flake8';

function runPythonTests(): readonly Outcome[] {
  return JSON.parse(execFileSync('python3', ['-B', '-S', '-m', 'tests.report'], IN_FOLDER)) as Outcome[];
}

describe('the queue program', () => {
  const outcomes = noPython === undefined ? runPythonTests() : [];

  it.skipIf(noPython)(titled('has tests in Python', noPython), () => {
    expect(outcomes).not.toEqual([]);
  });

  for (const { name, failure } of outcomes) it(name, () => expect(failure).toBe(''));

  it.skipIf(noLinter)(titled('passes the linter', noLinter), () => {
    const { stdout, status } = spawnSync('flake8', ['--isolated', '--jobs=1', '--max-line-length=120', '.'], IN_FOLDER);
    expect({ stdout, status }).toEqual({ stdout: '', status: 0 });
  });
});
