import { describe, expect, it } from 'vitest';
import { lines } from '../support/command.js';
import { excerpt, labelsOf, masked } from '../support/doc-output.js';

const WARNING = '  warning  n2 crashed during the run.';
const ANSWER = ['✓ VALID    No violation.', '           recovered in 29.0 ms', '', '  next     Add --runs 10.'];
const OUTPUT = lines('seed 1: register', '', '  rounds   4 of 4', WARNING, '', ...ANSWER, '  report   report.html');

describe('excerpt', () => {
  it('reaches from the first label that a page shows to the last', () => {
    expect(excerpt(OUTPUT, lines('✓ VALID    Old words.', '  next     Old advice.'), true)).toBe(lines(...ANSWER));
  });

  it('lacks a line that is no longer printed', () => {
    expect(labelsOf(excerpt(lines(...ANSWER), lines(WARNING, ...ANSWER), false))).toEqual(['✓', 'next']);
  });

  it('has a line that the page lacks, unless that line is optional and the run is not repeatable', () => {
    const shown = lines('  rounds   1 of 1', '  report   report.html');
    expect(labelsOf(excerpt(OUTPUT, shown, true))).toEqual(['rounds', 'warning', '✓', 'next', 'report']);
    expect(labelsOf(excerpt(OUTPUT, shown, false))).toEqual(['rounds', '✓', 'next', 'report']);
  });

  it('has the labels of a valid run if a run tested too little, but not if it failed', () => {
    const labels = (verdict: string) =>
      labelsOf(excerpt(lines(verdict, '  cause    Why.', '  next     What.'), lines(...ANSWER), false));
    expect([labels('? UNKNOWN  Too short.'), labels('✗ INVALID  Stuck.')]).toEqual([['✓', 'next'], ['next']]);
  });
});

describe('masked', () => {
  it('hides time stamps and wall time', () => {
    expect(masked(lines('a  7  1.54 s  results/20261225T051304.003Z-7', 'took  1.55 s'))).toBe(
      masked(lines('a  7   845 ms  results/20270101T000000.999Z-7', 'took  2 min')),
    );
  });

  it.each([
    ['recovered in 29.0 ms', 'recovered in 31.0 ms'],
    ['results/20261225T051304.003Z-7', 'results/20261225T051304.003Z-8'],
  ])('keeps the difference between %j and %j', (a, b) => {
    expect(masked(a)).not.toBe(masked(b));
  });
});
