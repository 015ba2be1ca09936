import { describe, expect, it } from 'vitest';
import { realClock, type Clock } from '../../../src/time/clock.js';
import { SearchProgressLine } from './search-progress.js';
import { searchSummaryText } from './search-summary.js';

const STATE = { runs: 1234, failures: 0, states: 5678, virtualMs: 3_600_000, operations: 98_765 };
const OUTCOME = {
  runs: 1000,
  failures: 2,
  states: 321,
  operations: 50_000,
  faults: 4000,
  virtualMs: 6_000_000,
  seconds: 60,
  verdicts: { invalid: 1, 'safe but stuck': 1, unknown: 3, valid: 995 },
  exercised: {
    elections: { runs: 900, sum: 5000 },
    snapshotsInstalled: { runs: 4, sum: 7 },
    leaseRefused: { runs: 0, sum: 0 },
  },
  inconclusive: [{ plan: { seed: 9, command: 'faultline test --seed 9' }, headline: 'No cas.' }],
  found: [
    { seed: 17, headline: 'A promise was broken.' },
    { seed: 18, headline: 'Safe but stuck.' },
  ],
};

describe('the progress line of a search', () => {
  function line(
    terminal: boolean,
    columns = 400,
  ): { readonly made: SearchProgressLine; readonly written: string[]; readonly pass: (seconds: number) => void } {
    let now = 0;
    const clock: Clock = { ...realClock(), now: () => now };
    const written: string[] = [];
    const made = new SearchProgressLine({
      write: (text) => void written.push(text),
      terminal,
      columns,
      runs: 20_000,
      clock,
    });
    return { made, written, pass: (seconds) => void (now += seconds * 1e9) };
  }

  it('is written to a log after 10 and 30 seconds, but not at the end', () => {
    const { made, written, pass } = line(false);
    for (let i = 0; i < 34; i++) {
      pass(1);
      made.update(STATE);
    }
    made.end();
    expect(written.length).toBe(2);
    expect(written[0]).toBe('1,234 of 20,000 runs · no failure · 98,765 operations · 60 simulated minutes\n');
  });

  it('is redrawn five times a second on a terminal, fits its width, and is erased', () => {
    const { made, written, pass } = line(true, 40);
    for (let i = 0; i < 20; i++) {
      pass(0.1);
      made.update({ ...STATE, failures: 3 });
    }
    expect(written.length).toBe(10);
    for (const text of written) {
      expect(text.startsWith('\r\u001b[2K')).toBe(true);
      expect(text.slice(5).length).toBeLessThan(40);
      expect(text).not.toContain('\n');
    }
    made.end();
    expect(written.at(-1)).toBe('\r\u001b[2K');
  });

  it('says how many failed', () => {
    const { made, written, pass } = line(false);
    pass(10);
    made.update({ ...STATE, failures: 3 });
    expect(written[0]).toMatch(/ 3 failed /);
  });
});

describe('the summary of a search', () => {
  const summary = (changes: object, verbose = false, columns = 110): string =>
    searchSummaryText({ ...OUTCOME, ...changes }, { columns, color: false, verbose });

  it('counts the verdicts and names what was found', () => {
    expect(summary({}).trim().split('\n')).toEqual([
      '1,000 runs in 60.0 s: 1 invalid, 1 safe but stuck, 3 unknown, 995 valid.',
      '  seed 17: A promise was broken.',
      '  seed 18: Safe but stuck.',
    ]);
  });

  it('says with --verbose what never or rarely happened', () => {
    expect(summary({}, true)).toMatch(/100 times real time.*321.*\n.*at 0: leaseRefused.\n.*: snapshotsInstalled 4/);
  });

  it('ends with the answer and a run to inspect if nothing was found', () => {
    const text = summary({ found: [], verdicts: { unknown: 3, valid: 997 } });
    expect(text).toContain('✓ VALID    No violation in 997 simulated runs. 3 more runs tested too little');
    expect(text).toMatch(/seed 9: No cas.*faultline test --seed 9\n.*--runs 10000.\n$/s);
  });

  it('names at most three failures', () => {
    const found = Array.from({ length: 9 }, (_, seed) => ({ seed, headline: 'broken' }));
    expect(summary({ found }).match(/seed \d: broken$/gm)).toHaveLength(3);
  });

  it('fits the width', () => {
    for (const columns of [40, 60, 200])
      for (const text of summary({ found: [] }, true, columns).split('\n'))
        expect(text.length).toBeLessThanOrEqual(Math.min(columns, 110));
  });

  it.each([{}, { unknown: 5 }])('does not pass without a valid run: %j', (verdicts) => {
    expect(summary({ verdicts, found: [] })).toContain('? UNKNOWN');
  });

  it('does not advise longer runs if none was finished', () => {
    const text = summary({ runs: 0, verdicts: {}, found: [] });
    expect(text).toMatch(/UNKNOWN +No run was finished.*--budget/s);
    expect(text).not.toContain('--time');
  });
});
