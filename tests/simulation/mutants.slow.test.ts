import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { systems } from '../../runner/registry/built-ins.js';
import { run } from '../support/command.js';

it('bench/planted-bugs.md lists every bug and every control in its tables', () => {
  const listed = readFileSync(new URL('../../bench/planted-bugs.md', import.meta.url), 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('|'))
    .flatMap((line) => line.match(/(?<=`)[a-z0-9-]+(?=`)/g) ?? []);
  const all = Object.values(systems).filter(({ simulate }) => simulate !== undefined);
  const expected = [
    ...all.flatMap(({ bugs = [] }) => bugs.map(({ name }) => name)),
    ...all.flatMap(({ controls = [] }) => controls.map(({ name }) => name)),
  ];
  expect([...listed].sort()).toEqual([...expected].sort());
});

it('mutants --except leaves bugs out, but not all of them', async () => {
  const except = (names: string) =>
    run(`mutants --only local-read,no-dedupe --seeds 1 --runs 1 --control 0 --jobs 1 --except ${names}`.split(' '));
  const { out } = await except('no-dedupe');
  expect(out).toContain('local-read');
  expect(out).not.toContain('no-dedupe');
  expect((await except('no-dedupe,local-read')).err).toContain('leaves no bug');
  expect((await except('no-dedup')).err).toContain('Did you mean no-dedupe?');
});
