import { expect, it } from 'vitest';
import type { RunFinding } from '../store/run-findings.js';
import { distinctFindings, knownOptions } from './distinct-findings.js';

function run(dir: string, faults: number, ...findings: (Partial<RunFinding> & { name: string })[]) {
  return { dir, findings: findings.map((finding) => ({ kind: 'any', brief: '', faults, ...finding })) };
}

it('counts every run with a finding, and picks one that has it as its headline, alone and after few faults', () => {
  const list = distinctFindings([
    run('behind', 1, { name: 'stale read' }, { name: 'panic' }),
    run('with others', 2, { name: 'panic' }, { name: 'stuck' }),
    run('long', 9, { name: 'panic' }),
    run('short', 3, { name: 'panic' }),
  ]);
  expect(list.map(({ name, runs, dir }) => [name, runs, dir])).toEqual([
    ['panic', 4, 'short'],
    ['stale read', 1, 'behind'],
    ['stuck', 1, 'with others'],
  ]);
});

it('lists a symptom under its leading finding, until it leads in some run', () => {
  const both = run('a', 1, { name: 'lost write' }, { name: "it's stale", beside: 'lost write' });
  expect(distinctFindings([both]).map(knownOptions)).toEqual([`--known 'lost write' --known 'it'\\''s stale'`]);
  expect(distinctFindings([both, run('b', 1, { name: "it's stale" })])).toMatchObject([
    { name: "it's stale", runs: 2, dir: 'b' },
    { name: 'lost write', runs: 1, symptoms: [] },
  ]);
});

it('lists a finding as new for the runs that do not know it', () => {
  const known = run('a', 1, { name: 'stuck', knownAs: ['stuck'] });
  expect(distinctFindings([known, known, run('b', 1, { name: 'stuck' })])).toMatchObject([
    { isKnown: false, runs: 1 },
    { isKnown: true, runs: 2 },
  ]);
});
