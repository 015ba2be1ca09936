import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { titled } from '../../clusters/shared/links/testing/obstacle.js';
import { fuseObstacle } from '../../clusters/shared/power/testing/mounted.js';
import { RunFolder } from '../../runner/store/run-folder.js';
import { indexRows } from '../../runner/store/run-index.js';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const STORE = ['--plugin', join(import.meta.dirname, '../fixtures/checkpoints/adapter.mjs')];
const TWO_BUGS = [...STORE, '-o', 'rewrites=true'];
const obstacle = fuseObstacle();
const { folder } = scratchFolder();

async function test(name: string, ...words: string[]) {
  const root = join(folder, name);
  const { exitCode, stdout, stderr } = await faultline('test', '--lives', '12', ...words, '--results', root);
  const lead = RunFolder.open(realpathSync(join(root, 'latest')));
  return { exitCode, output: (stdout + stderr).replaceAll(/\s+/g, ' '), root, lead, results: lead.results() };
}

describe.skipIf(obstacle).concurrent(titled('the lives of a run', obstacle), { timeout: 500_000 }, () => {
  it('list both bugs of a store, of which one keeps it from starting', async () => {
    const junit = join(folder, 'two.xml');
    const { exitCode, output, root, lead, results } = await test('two', ...TWO_BUGS, '--junit', junit);
    expect(exitCode, output).toBe(EXIT.invalid);
    const findings = results.lives?.findings ?? [];
    expect(findings.map(({ name }) => name).toSorted(), output).toEqual(['lost write', 'the manifest is empty']);
    expect(output).toMatch(/2 distinct findings in \d+ lives/);
    expect(output.indexOf('✗ INVALID')).toBeLessThan(output.indexOf('Life 2 starts'));

    const other = join(lead.dir, '..', findings[1]?.folder ?? '');
    expect(RunFolder.open(other).results().headline).toBe(findings[1]?.headline);
    expect(existsSync(join(other, 'report.html'))).toBe(true);
    expect(readFileSync(lead.path('report.html'), 'utf8')).toContain(`../${findings[1]?.folder}/report.html`);
    expect(indexRows(root)).toHaveLength(2);
    expect(readFileSync(junit, 'utf8').match(/<failure /g)).toHaveLength(2);

    const checked = await faultline('check', lead.dir);
    expect(checked.exitCode).toBe(EXIT.invalid);
    expect(checked.stderr).toContain(findings[1]?.folder);
  });

  it('are one with --fail-fast', async () => {
    const { exitCode, output, results } = await test('fast', ...TWO_BUGS, '--fail-fast');
    expect(exitCode, output).toBe(EXIT.invalid);
    expect(results.lives).toBeUndefined();
  });

  it('do not fail for a known finding', { tags: 'long' }, async () => {
    const { exitCode, output, results } = await test('known', ...STORE, '--known', 'the manifest is empty');
    expect(exitCode, output).toBe(EXIT.valid);
    expect(results.besidesKnown).toBe('valid');
  });

  it('include a young one if there is no finding', async () => {
    const { exitCode, output, root, lead, results } = await test('young', ...STORE, '-o', 'careful=true');
    expect(exitCode, output).toBe(EXIT.valid);
    expect(results.lives, output).toMatchObject({ count: 2, young: 1, findings: [] });
    expect(readdirSync(lead.path('lives'))).toEqual(['2']);
    expect(RunFolder.open(lead.path('lives/2')).results().faults[0]?.nemesis).toMatch(/kill|terminate/);
    expect(indexRows(root)).toHaveLength(1);
  });
});
