import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ReportedBatch, ReportedRun } from '../batch.js';
import { batchSummaryText } from '../console/batch-summary.js';
import { PLAIN_NAMES } from '../console/plain-faults.js';
import { githubAnnotator, githubLog, gitlabLog } from './log.js';
import { junitXml } from './junit.js';
import { stepSummary } from './step-summary.js';
import { BATCH, RUN, STALE } from './testing/batch.js';

const githubAnnotation = (run: ReportedRun): string => githubAnnotator().run(run, {});

describe('JUnit XML', () => {
  it('counts invalid as a failure, a crash as an error, and unknown or unstarted runs as skipped', () => {
    const xml = junitXml(BATCH);
    expect(xml).toContain(
      '<testsuite name="nightly" tests="6" failures="2" errors="1" skipped="2" time="90.000" ' +
        'timestamp="1970-01-01T00:00:00">',
    );
    for (const [element, count] of [
      ['testcase', 6],
      ['failure', 2],
      ['error', 1],
      ['skipped', 2],
    ] as const)
      expect(xml.match(new RegExp(`<${element}[ >]`, 'g')), element).toHaveLength(count);
    expect(xml).toContain(
      'A stale read.\nreport: results/nightly/x/report.html\nrepeat: faultline test --seed 7</failure>',
    );
    expect(xml).toContain('Expected invalid, but was valid');
    expect(xml).toContain('<property name="flaky" value="2 valid, 1 invalid of 3 runs; latest: valid"/>');
  });
});

describe('GitHub', () => {
  it('shows a log once if the shards differ only in its times, and advice as prose', () => {
    const runs = ['02:23:01.5', '02:24:40.1'].map((time) => ({
      ...{ ...STALE, name: time, advice: 'Check it.\n  Or wait.' },
      headline: `db exited:\n  ${time} FATAL`,
    }));
    const summary = stepSummary({ ...BATCH, runs });
    expect(summary.match(/FATAL/g)).toHaveLength(1);
    expect(summary).toContain('Check it. Or wait.');
  });

  it('gets a single-line annotation for each run that did not pass', () => {
    expect(githubAnnotation(RUN)).toBe('');
    expect(githubAnnotation({ ...STALE, name: 'a: b, 100%' })).toBe(
      '::error title=a%3A b%2C 100%25%3A invalid::A stale read.%0Areport: results/nightly/x/report.html' +
        '%0Arepeat: faultline test --seed 7\n',
    );
    fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        const line = githubAnnotation({ ...STALE, name: text, headline: text, outcome: 'unknown' });
        expect(line).toMatch(/^::warning title=[^:,\n\r]*::[^\n\r]*\n$/);
      }),
    );
  });

  it('ignores workflow commands in the output of a run', () => {
    const log = githubLog('secret');
    expect(log.begin('run 1', 0)).toBe('::group::run 1\n::stop-commands::secret\n');
    expect(log.end(0)).toBe('::secret::\n::endgroup::\n');
  });

  it('shows verdicts, findings with commands, flaky entries and runs left out', () => {
    const text = stepSummary({ ...BATCH, runs: [RUN, { ...STALE, name: 'a | <b>', headline: 'x `y` [z](q)' }] });
    expect(text).toContain('## nightly: 2 runs: 1 failed, 1 passed; 1 left out');
    expect(text).toContain('| ❌ | a \\| \\<b\\> | invalid | 7 | 1.50 s |');
    expect(text).toContain('### ❌ a \\| \\<b\\>\n\n**invalid**: x \\`y\\` \\[z\\](q)\n');
    expect(text).toContain('```sh\nfaultline test --seed 7\n```');
    expect(text.indexOf('### ❌')).toBeLessThan(text.indexOf('| entry |'));
    expect(text).toContain('- **registers**: invalid in 1 of 3 runs');
    expect(text).toContain('Left out because the budget was used up: late.');
  });
});

describe('a red night', () => {
  const crash = (log: string): ReportedBatch => ({
    ...BATCH,
    root: 'results',
    artifact: 'night-1',
    runs: [
      {
        ...STALE,
        verdict: 'crashed',
        outcome: 'crashed',
        headline: `n1 ended:\n${log}`,
        advice: 'Its log is in /runner/results/nightly/x/nodes/n1/log.',
        since: 'valid until a, invalid since b',
        logsOnly: true,
      },
    ],
  });
  const annotations = (batch: ReportedBatch): string => {
    const annotate = githubAnnotator();
    return batch.runs.map((run) => annotate.run(run, batch)).join('') + annotate.end(batch);
  };
  const closing = (batch: ReportedBatch): string => batchSummaryText(batch, { columns: 80, color: false });
  const annotated = (batch: ReportedBatch): string => decodeURIComponent(annotations(batch));

  describe.each(Object.entries({ stepSummary, junitXml, annotated, closing }))('in %s', (_, render) => {
    it('quotes both ends of a long log and points to the full log', () => {
      const text = render(crash(`    \u001b[31mfirst\r\n${'    middle\n'.repeat(5000)}    last`));
      expect(text).toMatch(/\n *first\n *middle\n.*middle\n *last\n/s);
      expect(text).toMatch(/Its log is in (results\/)?nightly\/x\/nodes\/n1\/log/);
      expect(text).toMatch(/valid until a, invalid since b.*night-1.*faultline test/s);
      expect(text).not.toMatch(/\\u00|report\.html/);
    });

    it('does not look green if it is incomplete', () => {
      const text = render({ ...BATCH, runs: [RUN], problems: [{ name: 'shard 2/2', message: 'It was killed.' }] });
      expect(text).toMatch(/incomplete|errors="1"/);
      expect(text).toMatch(/shard 2\/2.*It was killed/);
    });
  });

  it('keeps a quoted log from becoming commands or markup', () => {
    const batch = crash('    ::error::no\n    a ##[error]no\n    ```\n    ::1 refused');
    expect(closing(batch)).not.toMatch(/^\s*::error|##\[/m);
    expect(closing(batch)).toContain('::1 refused');
    expect(stepSummary(batch)).toContain('````text\n::error::no\na ##[error]no\n```\n::1 refused\n````');
    expect(annotated(batch)).toContain('logs: nightly/x in the artifact night-1');
  });

  it.each([
    [10, 'stale%3A invalid'],
    [11, '2 more errors'],
  ])('fits %i errors and warnings into ten of each, and still names what was left out', (length, last) => {
    const runs = Array.from({ length }, () => [STALE, { ...STALE, outcome: 'unknown' as const }]).flat();
    const text = annotations({ ...BATCH, runs });
    expect(text.match(/(?<=^::error title=)[^:]*/gm)?.slice(9)).toEqual([last]);
    expect(text.match(/^::warning/gm)).toHaveLength(10);
    expect(text).toContain('::warning title=1 run left out::Left out because the budget was used up: late.\n');
  });

  it('leaves a URL of a file in the run whole', () => {
    const url = `file://${process.cwd()}/results/nightly/x/server.mjs`;
    expect(stepSummary(crash(`    at ${url}`))).toContain(url);
  });

  it('keeps the summary below 1 MiB', () => {
    const run = { ...STALE, name: '語'.repeat(200), headline: '語'.repeat(600) };
    const text = stepSummary({ ...BATCH, runs: Array.from({ length: 2000 }, () => run) });
    expect(Buffer.byteLength(text)).toBeLessThan(2 ** 20);
    expect(text).toMatch(/And [\d,]+ more: see/);
  });
});

describe('GitLab', () => {
  it('folds the output of a run into a section', () => {
    const log = gitlabLog(() => 1_700_000_000);
    expect(log.begin('run 1', 0)).toBe(
      '\u001b[0Ksection_start:1700000000:faultline_run_0[collapsed=true]\r\u001b[0Krun 1\n',
    );
    expect(log.end(0)).toBe('\u001b[0Ksection_end:1700000000:faultline_run_0\r\u001b[0K\n');
  });
});

describe('the end of a batch on the console', () => {
  const lines = batchSummaryText(BATCH, { columns: 60, color: false }).trimEnd().split('\n');

  it('is a table of all runs with whole folders, however narrow the terminal', () => {
    expect(lines.slice(1, 4)).toEqual([
      'entry         verdict                 seed    took  folder',
      'registers #2  ✓ valid in 2 of 3 runs     7  1.50 s  results/nightly/x',
      'stale         ✗ invalid                  7  1.50 s  results/nightly/x',
    ]);
  });

  it('describes one bug once, by its clearest run, and ends with the faults that no run played', () => {
    const stale = (faults: number): ReportedRun => ({
      ...STALE,
      dir: `results/nightly/${faults}`,
      findings: [{ name: 'stale read', kind: 'stale-read', brief: 'A stale read.', faults }],
      played: ['kill'],
    });
    const played = [...PLAIN_NAMES.keys()].filter((name) => !['kill', 'clock', 'disk'].includes(name));
    const planted = { ...STALE, expected: 'invalid', outcome: 'passed', played: ['clock'] } as const;
    const runs = [stale(3), stale(1), { ...RUN, entry: 'stale', played }, planted];
    const batch = { ...BATCH, runs, page: 'results/index.html' };
    const text = batchSummaryText(batch, { columns: 100, color: false });
    expect(text.match(/A stale read/g)).toHaveLength(1);
    expect(text).toMatch(/seen +in 2 of 3 runs of "stale"\n +report +results\/nightly\/1\/report.html\n +repeat /);
    expect(text).toMatch(/\nreport +results\/index.html\n.*\nnot tested +wrong clocks, disk faults\n$/s);
    expect(stepSummary({ ...batch, artifact: 'all' })).toMatch(
      /`index.html` in the artifact `all`.*Not tested: wrong/s,
    );
  });

  it('shows each finding with its command, then the command for the whole batch', () => {
    expect(lines.slice(lines.indexOf('stale'), lines.indexOf('stale') + 4)).toEqual([
      'stale',
      '  A stale read.',
      '  report   results/nightly/x/report.html',
      '  repeat   faultline test --seed 7',
    ]);
    expect(lines.slice(-5)).toEqual([
      'verdict     5 runs: 2 failed, 1 crashed, 1 unknown, 1 passed; 1 left out',
      'took        90.0 s',
      'folder      results/nightly',
      'seed        7',
      'run again   faultline test --suite s.yaml --seed 7',
    ]);
  });
});
