import { describe, expect, it } from 'vitest';
import { coverageOf } from './coverage.js';
import { syntheticRun } from './testing/synthetic-run.js';

const SEEN = { observed: true, evidence: '' };

function coverage(plan: object, results: object) {
  const run = syntheticRun({ seed: 1, operations: 10 });
  return coverageOf({ ...run.plan, nemeses: [], ...plan }, { ...run.results, faults: [], ...results });
}

function whyNot(what: string, plan: object, results: object = {}): string | undefined {
  return coverage(plan, results).untested.find((entry) => entry.what.includes(what))?.why;
}

describe('the coverage of a run', () => {
  it('counts only faults that took effect and could have exposed a bug', () => {
    const faults = [
      { nemesis: 'kill', effect: SEEN },
      { nemesis: 'partition', effect: SEEN },
      { nemesis: 'partition', effect: SEEN },
      { nemesis: 'partition', effect: { ...SEEN, observed: false } },
      { nemesis: 'pause', effect: SEEN, uncounted: 'it was too short' },
      { nemesis: 'clock' },
    ];
    expect(coverage({}, { faults }).tested).toEqual([
      { what: 'network partitions', times: 2 },
      { what: 'crashes', times: 1 },
    ]);
    expect(whyNot('paused', {}, { faults })).toBe('Injected 1 time, but not counted: it was too short.');
    expect(whyNot('clocks', {}, { faults })).toBe('Injected 1 time, but not counted: no effect was seen.');
  });

  it('tells a fault that was left out from one that was not reached or not chosen', () => {
    const plan = { nemeses: ['kill', 'mine'], leftOut: { power: 'mydb is not durable' }, missingExports: ['members'] };
    expect(whyNot('crashes and mine', plan)).toBe('The run did not get to this.');
    expect(whyNot('power failures', plan)).toBe('Left out because mydb is not durable.');
    expect(whyNot('membership', plan)).toBe('The client file does not export members.');
    expect(whyNot('clocks', plan)).toBe('This was not planned for the run.');
  });

  it('adds what the rounds have left out', () => {
    const untested = { sequences: ['late'], allSequences: 30, longestLag: 0, missingExports: ['compact'] };
    const results = { rounds: { untested, racesNote: 'the system names no leader. Export status.' } };
    expect(whyNot('1 of 30 fault sequences', {}, results)).toBeDefined();
    expect(whyNot('snapshot', {}, results)).toBe('No node fell behind. The client file does not export compact.');
    expect(whyNot('steered', {}, results)).toBe('Left out because the system names no leader. Export status.');
  });
});
