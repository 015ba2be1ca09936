// @module-tag waiting
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { APPLICATIONS, smallApplication, testApplication, type Application } from '../../bench/races.js';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { condaObstacle } from '../../clusters/docker/testing/stand-in.js';
import { EXIT } from '../../src/internal.js';
import { scratchFolder } from '../support/command.js';

const obstacle = (await composeObstacle()) ?? (await condaObstacle());
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder } = scratchFolder();

const RECONNECTING = smallApplication('reconnect-cut', 'jobs', 'redis');

/** What the finding of each server in tests/fixtures/races must say. */
const FINDINGS: Readonly<Record<string, RegExp>> = {
  'half-done-loser': /A's UPDATE of threads stayed, although its INSERT into replies failed/,
  'hang-hides-race': /two calls of vote at once left a state that no serial order gives/,
  'job-meets-request': /A read uploads without seeing a background job's UPDATE/,
  'late-verdict': /votes has left a wrong state.*no faults/,
  'rolled-back-write': /A deadlock undid A's UPDATE of shelves/,
  'same-number-twice': /\(equal\).*\(distinct\)/,
  'unknown-protocol': /stepping: none, because faultline cannot read the statements of MongoDB/,
  'wrong-difference': /at once "cook": false, "wash": true/,
};

/** Checks the exit code of a run, and returns its output on one line. */
async function outputOf(application: Application, code: number, ...flags: readonly string[]): Promise<string> {
  const { exitCode, all } = await testApplication(application, mkdtempSync(join(folder, 'run-')), flags);
  expect(exitCode, all).toBe(code);
  return all.replaceAll(/\s+/g, ' ');
}

function fixed(application: Application): Application {
  return { ...application, env: { ...application.env, BUG: '' } };
}

describe.skipIf(obstacle !== undefined)(`the servers in tests/fixtures/races${skipped}`, { timeout: 600_000 }, () => {
  const racing = APPLICATIONS.filter(({ name }) => name in FINDINGS);

  async function expectStoppedWorker(...flags: readonly string[]): Promise<void> {
    const output = await outputOf(RECONNECTING, EXIT.invalid, '--nemesis', 'partition,request/cut', ...flags);
    expect(output).toMatch(/breaks eventually.*worker/);
  }

  it('include a worker that stops for good if its new connection is closed', () =>
    expectStoppedWorker('--time', '20s', '--stepping', 'off', '--seed', '1'));

  it('show that worker in a run of the default length too', { tags: 'long' }, () => expectStoppedWorker());

  it.for(racing)('show the race of $name', { tags: 'long' }, async (application) => {
    expect(await outputOf(application, EXIT.invalid)).toMatch(FINDINGS[application.name]!);
  });

  it.for([...racing, RECONNECTING])('pass once $name is fixed', { tags: 'long' }, async (application) => {
    expect(await outputOf(fixed(application), EXIT.valid)).toContain('1 test passed');
  });
});
