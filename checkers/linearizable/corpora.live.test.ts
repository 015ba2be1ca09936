// @module-tag long
import { describe, expect, it } from 'vitest';
import { readJepsenEdn, readJepsenLog } from '../../runner/formats/import/testing/whole-text.js';
import { History, type Op } from '../../src/internal.js';
import { corporaPresent, manifest, overCorpora, recorded, type ManifestEntry } from '../testing/corpora.js';
import { CONTEXT } from '../testing/script.js';
import { checkOperations } from './check.js';
import { counter } from './lists-and-counters.js';
import { modelOf } from './models/index.js';

const LIMITS = { timeLimitMs: 20_000, memoryLimitBytes: 2 ** 30 };
const ALGORITHMS = ['auto', 'search'] as const;

interface OracleRecord {
  readonly id: string;
  readonly init: unknown;
  readonly valid: boolean;
  readonly history: readonly Pick<Op, 'process' | 'type' | 'f' | 'value'>[];
}

describe.skipIf(!corporaPresent)(overCorpora('recorded histories with known verdicts'), () => {
  it.each(ALGORITHMS)('oracle: every record (%s)', (algorithm) => {
    const records = recorded('oracle/register.ndjson')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as OracleRecord);
    const wrong = records.filter(({ history, init, valid }) => {
      const operations = History.from(history.map((op, index) => ({ ...op, index, time: index }))).clientOperations();
      return checkOperations(operations, 'cas-register', { ...LIMITS, initial: init, algorithm }).valid !== valid;
    });
    expect(records.length).toBe(2500);
    expect(wrong.map(({ id }) => id)).toEqual([]);
  });

  it.each(ALGORITHMS)('etcd: every log (%s)', (algorithm) => {
    const rows = manifest('porcupine/jepsen/');
    const verdicts = rows.map(({ file }) =>
      verdictOf(History.from(readJepsenLog(recorded(file), { source: file })), 'cas-register', algorithm),
    );
    expect(rows.length).toBeGreaterThan(40);
    expect(verdicts).toEqual(rows.map(({ expected }) => expected === 'valid'));
  });

  it.each(ALGORITHMS)('knossos: every file (%s)', (algorithm) => {
    const rows = manifest('knossos/cas-register/').filter(
      ({ expected }) => expected === 'valid' || expected === 'invalid',
    );
    const verdicts = rows.map(({ file }) => [
      file,
      verdictOf(History.from(readJepsenEdn(recorded(file), { source: file })), 'cas-register', algorithm),
    ]);
    expect(rows.length).toBeGreaterThan(50);
    expect(verdicts).toEqual(rows.map(({ file, expected }) => [file, expected === 'valid']));
  });

  it.each(['ok', 'bad'])('porcupine kv: c10-%s', (kind) => {
    const history = History.from(readJepsenEdn(recorded(`porcupine/kv/c10-${kind}.txt`), { source: kind }));
    expect(verdictOf(history, 'append-string', 'auto')).toBe(kind === 'ok');
  });

  it('list transactions: decides strict serializability of every record, even where Elle does not', () => {
    const records = recorded('oracle/list-append.ndjson')
      .trim()
      .split('\n')
      .map(
        (line) =>
          JSON.parse(line) as { readonly id: string; readonly strict: boolean; readonly history: readonly Op[] },
      );
    const wrong = records.filter(
      ({ history, strict }) => verdictOf(History.from(history), 'list-append', 'auto') !== strict,
    );
    expect(records.length).toBe(1000);
    expect(wrong.map(({ id }) => id)).toEqual([]);
  });

  it('list transactions: agrees with Elle on simulated databases with up to 10,000 transactions', () => {
    const rows = manifest('history-sim/') as readonly (ManifestEntry & {
      readonly elle_run: { readonly 'strict-serializable': boolean };
    })[];
    const verdicts = rows.map(({ file }) => {
      const lines = recorded(file)
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as Op);
      return [
        file,
        verdictOf(History.from(lines.map((op, index) => ({ ...op, index, time: index }))), 'list-append', 'auto'),
      ];
    });
    expect(rows.length).toBe(28);
    expect(verdicts).toEqual(rows.map(({ file, elle_run }) => [file, elle_run['strict-serializable']]));
  });
});

describe.skipIf(!corporaPresent)(overCorpora("Jepsen's own cases for its counter"), () => {
  it('get the same verdict or a stricter one', async () => {
    interface Case {
      readonly checker: string;
      readonly expected: { readonly 'valid?': boolean };
      readonly history: readonly Op[];
    }
    const cases = recorded('jepsen-checker-tests/cases.ndjson')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Case)
      .filter((row) => row.checker === 'counter');
    expect(cases.length).toBeGreaterThan(2);
    for (const { expected, history } of cases) {
      const { valid } = await counter.check(
        History.from(history.map((op, index) => ({ ...op, index, time: index }))),
        CONTEXT,
      );
      if (!expected['valid?']) expect(valid).toBe(false);
      else expect(valid).toBe(true);
    }
  });
});

describe.skipIf(!corporaPresent)(overCorpora('recorded histories'), () => {
  it("agree with the definite verdicts of Jepsen's queue, set and unique-ID checkers", () => {
    interface Case {
      readonly id: string;
      readonly checker: string;
      readonly expected: { readonly 'valid?': unknown };
      readonly history: readonly Op[];
    }
    const by: Readonly<Record<string, string>> = {
      queue: 'unordered-queue',
      'total-queue': 'unordered-queue',
      set: 'set',
      'set-full': 'set',
      'unique-ids': 'unique-ids',
    };
    const rows = recorded('jepsen-checker-tests/cases.ndjson')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Case);
    const cases = rows.filter(({ checker, expected }) => by[checker] !== undefined && expected['valid?'] !== 'unknown');
    const verdicts = cases.map(({ id, checker, history }) => {
      const operations = History.from(
        history.map((op, index) => ({ ...op, index, time: index, value: unwrapped(op.value) })),
      ).clientOperations();
      return [id, checkOperations(operations, modelOf(by[checker] ?? ''), LIMITS).valid];
    });
    expect(cases.length).toBeGreaterThan(6);
    expect(verdicts).toEqual(cases.map(({ id, expected }) => [id, expected['valid?']]));
  });

  it("accept Knossos's multi-register history", () => {
    const history = History.from(
      readJepsenEdn(recorded('knossos-old/data/multi-register.edn'), { source: 'multi-register.edn' }),
    );
    expect(
      checkOperations(history.clientOperations(), modelOf('multi-register'), { ...LIMITS, initial: 0 }),
    ).toMatchObject({ valid: true, anomalies: [] });
  });

  it.each(['ok', 'bad'])("give Porcupine's key-value log c10-%s the verdict in its name", (kind) => {
    const history = History.from(readJepsenEdn(recorded(`porcupine/kv/c10-${kind}.txt`), { source: kind }));
    expect(checkOperations(history.clientOperations(), modelOf('kv'), LIMITS).valid).toBe(kind === 'ok');
  });
});

/** The corpus writes a set as { "$set": [...] }. */
function unwrapped(value: unknown): unknown {
  return value !== null && typeof value === 'object' && '$set' in value ? value.$set : value;
}

function verdictOf(history: History, model: string, algorithm: 'auto' | 'search'): unknown {
  return checkOperations(history.clientOperations(), model, { ...LIMITS, initial: null, algorithm }).valid;
}
