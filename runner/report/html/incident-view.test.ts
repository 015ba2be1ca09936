import { describe, expect, it } from 'vitest';
import { happeningsOf } from '../browser/viewer/happenings.js';
import { runOf } from '../browser/viewer/load.js';
import { dataOf } from '../testing/page-data.js';
import { renderHtml, type RecordedRun } from '../testing/render-html.js';
import { syntheticRun } from '../testing/synthetic-run.js';
import { twoLeaders } from '../testing/two-leaders.js';

const RUN = twoLeaders();
const viewOf = (run: RecordedRun) => runOf(dataOf(renderHtml(run)));
const wordsOf = (run: RecordedRun): readonly string[] =>
  happeningsOf(viewOf(run)).map(({ source, words }) => `${source} ${words}`);

describe('the view of an incident', () => {
  const { opening, incident, tracks, log } = viewOf(RUN);

  it('goes from the first fault to the wrong answer', () => {
    expect(opening?.from).toBeCloseTo(9.6e6, -4);
    expect(opening?.to).toBeCloseTo(20.405e6, -4);
    expect(incident).toMatchObject({ time: 20.005e6, source: 'n1', answer: 1, words: 'the wrong answer' });
  });

  it("has each node's own roles in place of a row for the leader", () => {
    const rolesOf = (node: string) => tracks.find(({ label, group }) => label === node && group === 'role')?.spans;
    expect(rolesOf('n1')?.[0]).toEqual([0.2e6, 21.8e6, 'primary, term 1', 'leads']);
    expect(rolesOf('n2')?.[1]).toEqual([15.1e6, 40e6, 'primary, term 2', 'leads']);
    expect(rolesOf('n3')?.map(([from, to]) => [from / 1e6, to / 1e6])).toEqual([
      [0.2, 12],
      [18, 40],
    ]);
    expect(tracks.map(({ group }) => group)).not.toContain('leader');
  });

  it('marks the lines that a node wrote as its role changed, and opens at those of the new leader', () => {
    const marked = [...log.atTurns].map((line) => log.text[line]);
    expect(marked).toEqual(['tick 149', 'promoted to primary', 'tick 151', 'tick 218', 'tick 219', 'tick 220']);
    expect(incident?.focus).toBe(14.9e6);
  });

  it('opens at the election in a run without roles, and does not say that the old leader stepped down', () => {
    const ops = RUN.ops.map((op) => (op.f === 'roles' ? { ...op, f: 'other' } : op));
    expect(viewOf({ ...RUN, ops }).incident?.focus).toBe(14.8e6);
    expect(wordsOf({ ...RUN, ops }).filter((words) => words.startsWith('leader'))).toEqual([
      'leader leads: n1 (term 1)',
      'leader leads: n2 (term 2)',
    ]);
  });

  it('opens at the telling line of a crash rather than at the end of its dump', () => {
    const anomalies = [{ kind: 'crash', message: 'n1 crashed.', quote: 'tick 289', ops: [] }];
    const details = { node: 'n1', time: 30e9 };
    const checkers = [{ name: 'crashes', judges: 'safety', valid: false, summary: '', anomalies, details } as const];
    const crash = viewOf({ ...RUN, results: { ...RUN.results, checkers } });
    expect(crash.incident).toMatchObject({ time: 30e6, words: 'the failure', focus: 28.9e6 });
  });

  it('is absent from a valid run', () => {
    expect(viewOf(syntheticRun({ seed: 1, operations: 20 }))).toMatchObject({
      opening: undefined,
      incident: undefined,
    });
  });
});
