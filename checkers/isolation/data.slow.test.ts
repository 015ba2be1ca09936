import { describe, expect, it } from 'vitest';
import { openHistory } from '../../runner/formats/import/open-history.js';
import { History, tableOf, transactionsOf, type Op } from '../../src/internal.js';
import { budgetOf } from '../shared/budget.js';
import { corporaPresent, DATA, manifest, overCorpora, recorded, type ManifestEntry } from '../testing/corpora.js';
import { decideIsolation } from './decide.js';
import type { IsolationLevel } from './levels.js';
import { isLevel, spelledPromise } from './names.js';
import { checked, LIMITS } from './testing/checked.js';
import { recordsOf } from './testing/oracle-files.js';
import { sampleFrom, type Event, type Sample } from './testing/steps.js';

const STRICT = 'strict-serializable';

async function eventsIn(file: string): Promise<readonly Op[]> {
  const events: Op[] = [];
  for await (const batch of (await openHistory(DATA + file, { name: file })).batches) events.push(...batch);
  return events;
}

const listsIn = async (file: string): Promise<Sample> => ({ events: await eventsIn(file), hasLists: true });

/** Elle's names of levels, each with the same verdict. Levels that the checker does not have are dropped. */
const levelsNamed = (names: readonly string[], verdict: boolean) =>
  Object.fromEntries(
    names
      .filter((name) => !/update-atomic|forward-consistent-view|monotonic-snapshot-read/.test(name))
      .map(spelledPromise)
      .filter(isLevel)
      .map((level) => [level, verdict]),
  );

describe.skipIf(!corporaPresent)(overCorpora('recorded transactions'), () => {
  it("from Elle's tests break the levels that Elle rules out, and keep those that it accepts", () => {
    interface Case {
      readonly id: string;
      readonly kind: string;
      readonly opts: { readonly 'consistency-models'?: readonly string[] | null };
      readonly expected: { readonly valid: boolean | 'unknown'; readonly not: readonly string[] };
      readonly history: readonly Event[];
    }
    // These four rest on assumptions in their options, such as an order of the transactions.
    const cases = recordsOf<Case>('elle-tests/cases.ndjson').filter(({ id }) => !/-0(49|53|55|67)$/.test(id));
    expect(cases).toHaveLength(31);
    for (const { id, kind, opts, expected, history } of cases) {
      const sample = { events: history, hasLists: kind === 'list-append' };
      const asked = expected.valid === 'unknown' ? [] : (opts['consistency-models'] ?? []);
      if (id.endsWith('-065')) {
        // Elle accepts a read of y = 1, which no transaction wrote.
        expect(checked(sample, 'serializable').groups[0]?.kind).toBe('never-written');
      } else
        checked(sample, STRICT, {
          ...levelsNamed(asked, expected.valid === true),
          ...levelsNamed(expected.not, false),
        });
    }
  });

  it.each(['elle/paper-example.edn', 'elle-cli/elle/paper-example.edn', 'elle-cli/elle/paper-example.json'])(
    '%s has a cycle with one rw',
    async (file) => {
      const { groups } = checked(await listsIn(file), 'snapshot-isolation', { 'read-committed': true });
      expect(groups.map(({ examples }) => examples[0]?.code)).toEqual(['G-single']);
    },
  );

  it('from history.sim get the verdicts of Elle, except where Elle does not look', async () => {
    const rows = manifest('history-sim/') as readonly (ManifestEntry & {
      elle_run: Record<string, unknown>;
      anomalies?: readonly string[];
    })[];
    expect(rows).toHaveLength(28);
    for (const { file, elle_run: elle, anomalies } of rows) {
      const sample = await listsIn(file);
      const named = (verdict: boolean) => Object.keys(elle).filter((name) => elle[name] === verdict);
      const expected = { ...levelsNamed(named(true), true), ...levelsNamed(named(false), false) };
      // Elle misses a fractured read.
      if (file.includes('brat-c3-n8-s1')) Object.assign(expected, { 'read-atomic': false, causal: false });
      // Elle takes the longest of several lists that fit no common order, whereas the definition leaves that open.
      if (anomalies?.includes('incompatible-order')) Object.assign(expected, { 'read-uncommitted': 'unknown' });
      if (file.includes('-ssi-')) expected[STRICT] = true;
      if (file.includes('-si-')) expected['strong-snapshot-isolation'] = true;
      expect(() => checked(sample, STRICT, expected), file).not.toThrow();
    }
  });

  it('from AWDIT have their verdicts at read committed, read atomic and causal', () => {
    const rows = manifest('awdit/');
    expect(rows).toHaveLength(10);
    for (const { file, expected } of rows) {
      const sessions = recorded(file)
        .trim()
        .split(/\s*=====\s*/);
      const events = sessions.flatMap((session, process) =>
        sampleFrom(
          session
            .split(/\s*-----\s*/)
            .filter(Boolean)
            .map((txn) => txn.replaceAll('\n', ', ')),
          false,
          'session',
        ).events.map((event) => ({ ...event, process })),
      );
      const claims = (expected ?? '').split(', ').map((claim) => claim.split(' '));
      for (const [level, verdict] of claims as [IsolationLevel, string][])
        expect(checked({ events, hasLists: false }, level).levels[level], file).toBe(verdict === 'valid');
    }
  });

  it('from Galera with its defaults keep read committed and lose 18 updates', async () => {
    const sample = await listsIn('real/galera-default.ndjson');
    const { groups } = checked(sample, 'snapshot-isolation', { 'read-committed': true, 'snapshot-isolation': false });
    expect(groups.find(({ kind }) => kind === 'lost-update')).toMatchObject({ count: 18, isComplete: true });
  });

  it('from Galera with innodb_snapshot_isolation keep it for sessions, but have stale reads', async () => {
    const expected = { 'strong-session-snapshot-isolation': true, serializable: false };
    const { groups } = checked(await listsIn('real/galera-snapshot-on.ndjson'), 'strong-snapshot-isolation', expected);
    expect(groups.map(({ kind }) => kind)).toContain('stale-read');
  });

  it('show a lost update in three transactions', async () => {
    const { groups } = checked(await listsIn('real/small-lost-update.ndjson'), 'snapshot-isolation');
    expect(groups).toMatchObject([{ kind: 'lost-update', count: 1 }]);
  });

  it('from Knossos repeat their values, which leaves them to the search for a linearization', async () => {
    const operations = History.from(await eventsIn('knossos-old/data/multi-register.edn')).clientOperations();
    const transactions = transactionsOf(tableOf(operations), { hasLists: false, initial: 0 });
    expect(decideIsolation(transactions, STRICT, budgetOf(LIMITS))).toHaveProperty('repeated');
  });
});
