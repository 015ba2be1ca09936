import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { scratchFolder } from '../support/command.js';
import { ROOT, textOf } from '../support/doc-commands.js';

const { folder } = scratchFolder();
const FILE = 'tests/other-nodes/kube.live.test.ts';

/** Summarizes a run of CI in which one test has passed, and one with these tags was skipped. */
function summarize(machine: string, tags: readonly string[], excused = '', { log = '', code = 0 } = {}) {
  const outcomes = mkdtempSync(join(folder, 'outcomes-'));
  const assertionResults = [
    { fullName: 'a test', status: 'passed', tags: ['essential'] },
    { fullName: 'etcd (skipped: no engine)', status: 'skipped', tags },
  ];
  const testResults = [{ name: join(ROOT, FILE), status: 'passed', startTime: 0, endTime: 1, assertionResults }];
  writeFileSync(join(outcomes, 'live.json'), JSON.stringify({ testResults }));
  writeFileSync(join(outcomes, 'live.step'), `0\n1 1 0\n${code}\n`);
  writeFileSync(join(outcomes, 'live.log'), log);
  return execa({ cwd: ROOT, env: { CI_MAY_SKIP: excused }, reject: false })`node .ci/summary.js ${outcomes} ${machine}`;
}

describe('the summary of CI', () => {
  it.each([[['essential']], [['essential', 'long']]])('fails if a prepared machine skips %j', async (tags) => {
    const { exitCode, stdout } = await summarize('prepared', tags);
    expect(stdout).toContain(`FAILED ${FILE} > etcd (skipped: no engine)\nThis test is essential`);
    expect(stdout).toContain('1 passed, 1 failed');
    expect(exitCode).toBe(1);
  });

  it.each([
    ['the test is not essential', 'prepared', [], ''],
    ['the machine was not prepared', 'unprepared', ['essential'], ''],
    ['its file is excused', 'prepared', ['essential'], `tests/other.test.ts ${FILE}`],
  ])('only lists a skip if %s', async (_, machine, tags, excused) => {
    const { exitCode, stdout } = await summarize(machine, tags, excused);
    expect(stdout).toContain(`Left out:\n  1 of the tests in ${FILE}, such as "etcd (skipped: no`);
    expect(stdout).toMatch(/\n1 passed, 0 failed, 1 skipped$/);
    expect(exitCode).toBe(0);
  });

  it('says how a test process died, however much output follows', async () => {
    const death = 'A test process died with SIGTRAP: # Check failed: size > 0.';
    const log = `${death}\n${'passed\n'.repeat(1000)}`;
    const { exitCode, stdout } = await summarize('prepared', [], '', { log, code: 1 });
    expect(stdout).toContain(`FAILED the step live\n${death}\n`);
    expect(exitCode).toBe(1);
  });
});

// CI does not load a file that is long as a whole, so its summary would not miss the tests.
it('CI loads every file that CONTRIBUTING.md lists as essential', () => {
  const files = textOf('CONTRIBUTING.md').match(/(?<=\| `)tests\/\S+\.live\.test\.ts(?=` \|$)/gm) ?? [];
  expect(files).toContain(FILE);
  expect(files.filter((file) => !textOf(file).includes("tags: 'essential'"))).toEqual([]);
  expect(files.filter((file) => /@module-tag\slong/.test(textOf(file)))).toEqual([]);
});
