import { describe, expect, it } from 'vitest';
import { lines, run, scratchFolder } from '../../tests/support/command.js';
import { checkLinearizable, defineModel, type HistoryOperation } from '../library.js';

const { file } = scratchFolder();

const OPERATIONS = { put: 'a text -> the number of puts', get: 'null -> the text' };
type State = { readonly text: unknown; readonly puts: number };
type Call = { readonly f: string; readonly argument: unknown; readonly known?: boolean; readonly result?: unknown };
const init = (): State => ({ text: null, puts: 0 });
const apply = ({ text, puts }: State, { f, argument }: Call) =>
  f === 'get'
    ? { state: { text, puts }, result: text }
    : { state: { text: argument, puts: puts + 1 }, result: puts + 1 };
const step = ({ text, puts }: State, { f, argument, known, result }: Call) => {
  if (known && result !== (f === 'get' ? text : puts + 1)) return undefined;
  return f === 'get' ? { text, puts } : { text: argument, puts: puts + 1 };
};

const inTurn = (calls: readonly object[]) =>
  calls.map((call, n) => ({ process: 0, ...call, start: 2 * n + 1, end: 2 * n + 2 }) as HistoryOperation);
/** Enough records for the scanner to take over. */
const USUAL = Array.from({ length: 5 }, () => [
  { f: 'put', value: 'a' },
  { f: 'get', result: 'a' },
]).flat();

async function check(calls: readonly object[], ...flags: string[]) {
  const history = file('history.ndjson', lines(...inTurn(calls).map((call) => JSON.stringify(call))));
  const { code, out } = await run(['check', history, ...flags]);
  return { code, out: out.replace(/\s+/g, ' ') };
}

describe.each([{ apply }, { step }])('a record without a result, for a model with %o', (part) => {
  const [[name, body]] = Object.entries(part) as [[string, () => unknown]];
  const parts = `operations: ${JSON.stringify(OPERATIONS)}, init: ${String(init)}, ${name}: ${String(body)}`;
  const module = file(
    `${name}.mjs`,
    `import { defineModel } from 'faultline';\nexport default defineModel({ name: 'text', ${parts} });`,
  );
  const model = defineModel<State>({ name: 'text', operations: OPERATIONS, init, ...part });

  it.each<[string, object[], boolean | 'unknown']>([
    ['may have returned anything', [{ f: 'put', value: 'b', result: 6 }], true],
    [
      'has taken effect',
      [
        { f: 'put', value: 'b' },
        { f: 'get', result: 'a' },
      ],
      false,
    ],
    ['raises a question if it is a read', [{ f: 'get' }], 'unknown'],
    ['raises none if the violation is elsewhere', [{ f: 'get' }, { f: 'get', result: 'c' }], false],
  ])('%s', async (_, last, valid) => {
    const calls = [...USUAL, ...last];
    expect((await check(calls, '--model', module)).code).toBe([true, false, 'unknown'].indexOf(valid));
    expect(checkLinearizable(inTurn(calls), model, { allowUnknown: true }).valid).toBe(valid);
  });
});

it('takes the value of a record for its answer if the model makes no use of it', async () => {
  const module = file(
    'tickets.mjs',
    lines(
      "import { defineModel } from 'faultline';",
      'const apply = (last) => ({ state: last + 1, result: last + 1 });',
      "export default defineModel({ name: 'ids', operations: { take: 'null -> an ID' }, init: () => 0, apply });",
    ),
  );
  const taking = (...values: number[]) => values.map((value) => ({ f: 'take', value }));
  expect((await check(taking(1, 2), '--model', module)).code).toBe(0);
  expect((await check(taking(1, 1), '--model', module)).code).toBe(2);
});

describe('with a built-in model', () => {
  it('asks whether a read without a result has found nothing', async () => {
    const calls = [...USUAL, { f: 'get' }];
    expect(await check(calls, '--model', 'kv')).toEqual({
      code: 2,
      out: expect.stringMatching(/has no result.*--as-recorded/) as string,
    });
    expect((await check(calls, '--model', 'kv', '--as-recorded')).code).toBe(1);
    expect((await check([{ f: 'get' }, ...USUAL], '--model', 'kv')).code).toBe(0);
  });

  it('takes a value of null for the answer, unless other reads have a result', async () => {
    const lost = { f: 'get', value: null };
    expect((await check([{ f: 'put', value: 'a' }, lost], '--model', 'kv')).code).toBe(1);
    expect((await check([...USUAL, lost], '--model', 'kv')).code).toBe(2);
  });

  it('does not take the argument of an add for the new total', async () => {
    const calls = [
      { f: 'add', value: 2, result: 2 },
      { f: 'add', value: 3, result: 5 },
      { f: 'add', value: 1 },
    ];
    expect((await check([...calls, { f: 'read', result: 6 }], '--model', 'counter')).code).toBe(2);
  });

  it.each([
    [{ f: 'get', type: 'fail', result: 'key not found' }, [], 1],
    [{ f: 'put', value: 'b', type: 'fail', result: 'timed out' }, [{ f: 'get', result: 'b' }], 2],
    [{ f: 'put', value: 'b', type: 'fail', result: 'refused' }, [{ f: 'get', result: 'b' }], 1],
  ])('takes the result of %j for its reason', async (failure, later, code) => {
    expect((await check([...USUAL, failure, ...later], '--model', 'kv')).code).toBe(code);
  });
});
