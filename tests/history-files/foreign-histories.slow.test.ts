/** Generated histories in the notations of the public corpora, which are not part of the repository. */
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import type { HistoryFormat } from '../../runner/formats/formats.js';
import { openHistory } from '../../runner/formats/import/open-history.js';
import { longRun, registerService, stringService, type Service } from '../../checkers/testing/long-run.js';
import type { Op } from '../../src/internal.js';
import { run, scratchFolder } from '../support/command.js';

type Step = readonly [f: string, key: string | number, value: unknown];
type Store = Readonly<Record<string, unknown>>;

/** Transactions of two steps on two keys. `apply` returns a key's value after a step that is not a read. */
function transactions(
  [read, write]: readonly [string, string],
  keys: readonly Step[1][],
  apply: (before: unknown, value: unknown) => unknown,
): Service<Store> {
  return {
    init: {},
    ask: (serial, _state, random) => ({
      f: 'txn',
      value: keys.map((key) => (random.int(2) === 0 ? [read, key, null] : [write, key, serial])),
    }),
    answer: (before, _f, steps) => {
      const state = { ...before };
      const result = (steps as readonly Step[]).map(([f, key, value]) => {
        if (f === write) state[key] = apply(state[key], value);
        return [f, key, f === read ? (state[key] ?? null) : value];
      });
      return { result, state };
    },
  };
}

const generated = <S>(service: Service<S>): readonly Op[] => [
  ...longRun(service, { clients: 4, seed: 1, crashes: 0.02, calls: 150 }),
];

/** For each model, a correct history and a read that cannot follow it. */
const MODELS = {
  'cas-register': { ops: generated(registerService(5)), wrongRead: { f: 'read', value: 9 } },
  kv: {
    ops: generated(stringService('unique')).map((op) => ({ ...op, key: '7' })),
    wrongRead: { f: 'get', key: '7', value: 'x' },
  },
  'multi-register': {
    ops: generated(transactions(['read', 'write'], ['x', 'y'], (_, value) => value)),
    wrongRead: { f: 'txn', value: [['read', 'x', 999]] },
  },
  'list-append': {
    ops: generated(transactions(['r', 'append'], [1, 2], (list, value) => [list ?? [], value].flat())),
    wrongRead: { f: 'txn', value: [['r', 1, [999]]] },
  },
} as const;

/** A value in EDN. The strings in a vector are keywords. */
function edn(value: unknown): string {
  if (!Array.isArray(value)) return value === null ? 'nil' : JSON.stringify(value);
  return `[${value.map((item) => (typeof item === 'string' ? `:${item}` : edn(item))).join(' ')}]`;
}

function ednMap({ process, type, f, key, value }: Op, separator = ', ', ...more: readonly string[]): string {
  const keyed = key === undefined ? [] : [`:key ${edn(key)}`];
  const fields = [`:process ${process}`, `:type :${type}`, `:f :${f}`, ...keyed, `:value ${edn(value)}`, ...more];
  return `{${fields.join(separator)}}`;
}

const columns = ({ process, type, f, value }: Op, gap: string, last = edn(value)): string =>
  [process, `:${type}`, `:${f}`, last].join(gap);

/** Old logs have the reason for a timeout in place of the value. */
const logLine = (op: Op, gap: string): string =>
  `INFO  jepsen.util - ${columns(op, gap, op.type === 'info' ? ':timed-out' : undefined)}`;

const timeOf = ({ time }: Op): string => `:time ${7_000_000_000 + time}`;

const NEMESIS = '{:process :nemesis, :type :info, :f :start, :value "Cut off {:n1 #{:n2}}"}';

type Notation = readonly [
  name: string,
  format: HistoryFormat,
  model: keyof typeof MODELS,
  line: (op: Op) => string,
  frame?: readonly [before: string, between: string, after: string],
];

const NOTATIONS: readonly Notation[] = [
  ['an old Jepsen log with tabs', 'jepsen-log', 'cas-register', (op) => logLine(op, '\t')],
  ['an old Jepsen log with spaces', 'jepsen-log', 'cas-register', (op) => logLine(op, '   ')],
  ["Knossos's columns", 'jepsen-txt', 'cas-register', (op) => columns(op, '\t')],
  ["Knossos's vector", 'edn', 'cas-register', (op) => ednMap(op), [`[${NEMESIS}\n `, '\n ', ']\n']],
  ["Knossos's list", 'edn', 'cas-register', (op) => ednMap(op, ', ', timeOf(op)), ['(', '\n ', ')']],
  ["Knossos's maps of several lines", 'edn', 'multi-register', (op) => ednMap(op, ',\n ', timeOf(op))],
  ["Porcupine's key-value log", 'edn', 'kv', (op) => ednMap(op)],
  ['JSON lines without times', 'ndjson', 'list-append', (op) => JSON.stringify({ ...op, time: undefined })],
  [
    "Elle's array without names",
    'json',
    'list-append',
    (op) => JSON.stringify({ ...op, time: undefined, f: undefined }),
    ['[', ',\n', ']'],
  ],
];

const { file } = scratchFolder();

describe.for(NOTATIONS)('%s', ([, format, model, line, frame]) => {
  const [before, between, after] = frame ?? ['', '\n', '\n'];
  const { ops, wrongRead } = MODELS[model];
  const textOf = (events: readonly Op[]): string => before + events.map(line).join(between) + after;

  it('is detected, and read as a stream', async () => {
    const chunks = (textOf(ops).match(/.{1,97}/gs) ?? []).map((chunk) => Buffer.from(chunk));
    const opened = await openHistory(Readable.from(chunks), { name: 'history' });
    const events: Op[] = [];
    for await (const batch of opened.batches) events.push(...batch);
    const essence = ({ process, type, f, key, value }: Op) => ({ process, type, f, key, value });
    expect(opened.format).toBe(format);
    expect(events.filter(({ process }) => process !== 'nemesis').map(essence)).toEqual(ops.map(essence));
  });

  const wrong = (['invoke', 'ok'] as const).map((type, i): Op => {
    const index = ops.length + i;
    return { ...wrongRead, type, process: 999, index, time: index };
  });
  it.each([
    ['valid', ops, 0],
    ['invalid', [...ops, ...wrong], 1],
  ])('is %s as it is and when converted', async (verdict, events, code) => {
    const path = file(verdict, textOf(events));
    expect(await run(['check', path, '--model', model])).toMatchObject({ code });
    for (const to of ['ndjson', 'edn']) {
      const { out } = await run(['convert', path, '--to', to]);
      const keyed = to === 'edn' && model === 'kv' ? ['--keyed'] : [];
      expect(await run(['check', '-', '--model', model, ...keyed], out), to).toMatchObject({ code });
    }
  });
});
