import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { lines, run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

async function onGithub(...flags: string[]) {
  const [summary, junit] = [file('summary.md', ''), file('junit.xml', 'yesterday')];
  const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summary, GITHUB_WORKSPACE: folder };
  const { code, err } = await run(['test', '--junit', junit, ...flags], '', environment);
  expect(code).toBe(254);
  expect(readFileSync(junit, 'utf8')).toContain('tests="1" failures="0" errors="1"');
  return { annotations: err.match(/^::.*/gm) ?? [], files: [summary, junit].map((path) => readFileSync(path, 'utf8')) };
}

describe('a failure before the first run', () => {
  it.each([
    ['two mistakes', ['    tiem: 3s', '    nodes: many'], [4, 5]],
    ['an unknown name', ['    workload: nothing'], [4]],
    ['broken YAML', ['    name: b'], [4]],
  ])('annotates the lines of a suite with %s', async (_, rest, numbers) => {
    const suite = file('s.yaml', lines('name: s', 'entries:', '  - name: a', ...rest));
    const { annotations, files } = await onGithub('--suite', suite);
    expect(annotations.map((line) => line.split(',title')[0])).toEqual(
      numbers.map((line) => `::error file=s.yaml,line=${line}`),
    );
    for (const text of files) expect(text).toContain('s.yaml:4');
  });

  it.each(['--suite', '--plugin', '--config', '--unheard-of'])('reports a wrong %s everywhere', async (flag) => {
    const { annotations, files } = await onGithub(flag, 'unheard-of');
    expect(annotations).toHaveLength(1);
    for (const text of [...annotations, ...files]) expect(text).toContain('unheard-of');
  });
});
