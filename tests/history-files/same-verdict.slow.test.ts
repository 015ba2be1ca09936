import { describe, expect, it } from 'vitest';
import { lines, run, scratchFolder } from '../support/command.js';

const { file } = scratchFolder();
let files = 0;
const textOf = (records: readonly object[]): string => lines(...records.map((record) => JSON.stringify(record)));
const saved = (records: readonly object[]): string => file(`history-${files++}.ndjson`, textOf(records));

async function check(paths: readonly string[], flags: readonly string[] = [], input = '') {
  const model = flags.includes('--model') ? [] : ['--model', 'register'];
  const { code, out, err } = await run(['check', ...paths, ...model, ...flags], input);
  return { code, text: (out + err).replace(/\s+/g, ' ') };
}

const refusal = (message: string) => ({ code: 254, text: expect.stringContaining(message) as string });
const write = (value: unknown, more: object = {}) => ({ process: 0, f: 'write', value, ...more });
const read = (result: unknown, more: object = {}) => ({ process: 0, f: 'read', value: null, result, ...more });
/** Gives the operations times. Each starts this long after the end of the one before. */
const inTurn = (calls: readonly object[], pause = 1) =>
  calls.map((call, n) => ({ ...call, start: 10 + n * (5 + pause), end: 15 + n * (5 + pause) }));
/** Enough operations for the scanners to take over. */
const USUAL = Array.from({ length: 20 }, (_, n) => [write(n), read(n)]).flat();

describe.each(['ndjson', 'edn'])('a history that is converted to %s', (to) => {
  const tickets = file(
    `tickets-${to}.mjs`,
    "export const model = { name: 'tickets', operations: { sell: 'n -> total' }, init: () => 0, key: String, " +
      'step: (sold, { argument, known, result }) => ' +
      '(known && result !== sold + argument ? undefined : sold + argument) };',
  );
  const sell = (more: object) => ({ process: 0, f: 'sell', value: 2, ...more });
  const sales = [...Array.from({ length: 20 }, () => sell({})), sell({ result: 42 })];

  it.each<[string, readonly object[], readonly string[], number]>([
    ['a change without a result', inTurn(sales), ['--model', tickets], 0],
    ['a read without a result', inTurn([...USUAL, read(undefined)]), [], 2],
    ['a read without a result or a value', inTurn([write(1), { process: 0, f: 'read' }]), [], 2],
    ['a stale read at touching times', inTurn([write(1), write(2), read(1)], 0), [], 1],
    ['no process', inTurn([...USUAL, read(3, { process: undefined })]), ['--promise', 'sequential'], 254],
  ])('keeps its verdict with %s', async (_, records, flags, code) => {
    const path = saved(records);
    expect(await check([path], flags)).toMatchObject({ code });
    const { out } = await run(['convert', path, '--to', to]);
    expect(await check(['-'], flags, out)).toMatchObject({ code });
    expect(await run(['convert', '-', '--to', to], out)).toEqual({ code: 0, out, err: '' });
  });

  it('is refused if the order of a client would be lost', async () => {
    const other = [write(1), write(2), write(3)].map((call) => ({ ...call, key: 'y' }));
    const stale = [write(1), write(2), read(1)].map((call) => ({ ...call, key: 'x', process: 1 }));
    const path = saved([...inTurn(other, 0), ...inTurn(stale, 0)]);
    expect(await check([path])).toMatchObject({ code: 1 });
    const err = expect.stringContaining('--lossy') as string;
    expect(await run(['convert', path, '--to', to])).toEqual({ code: 254, out: '', err });
    expect(await run(['convert', path, '--to', to, '--lossy'])).toMatchObject({ code: 0 });
  });
});

describe('files without times', () => {
  const timeless = (...calls: readonly (ReturnType<typeof write> & { result?: unknown })[]): string =>
    saved(
      calls.flatMap(({ result, ...call }) => [
        { ...call, type: 'invoke' },
        { ...call, type: 'ok', value: result ?? call.value },
      ]),
    );

  it('are refused if they have different clients', async () => {
    const paths = [0, 2].map((first) => timeless(write(1, { process: first }), read(1, { process: first + 1 })));
    expect(await check(paths)).toEqual(refusal('have different clients'));
    expect(await check(paths, ['--separate'])).toMatchObject({ code: 0 });
    const sameClients = timeless(write(1), read(1, { process: 1 }));
    expect(await check([...paths, sameClients])).toMatchObject({ code: 0 });
  });

  it('are refused if one reads what only the other writes', async () => {
    const writer = timeless(write(7), read(7));
    expect(await check([timeless(write(1), read(7)), writer])).toEqual(refusal('only the other writes'));
    expect(await check([timeless(write(1), read(8)), writer])).toMatchObject({ code: 1 });
    expect(await check([timeless(read(7)), writer], ['--init', '7'])).toMatchObject({ code: 0 });
  });

  it('are refused with the same several clients only if each reads what the other writes', async () => {
    const part = (written: number, seen: number): string => timeless(write(written), read(seen, { process: 1 }));
    expect(await check([part(1, 2), part(2, 1)])).toEqual(refusal('only the other writes'));
    expect(await check([part(1, 2), part(2, 2)])).toMatchObject({ code: 1 });
  });
});

describe('a thread beside the process', () => {
  const SEQUENTIAL = ['--promise', 'sequential'];
  const ofOneProcess = [write(1, { thread: 0 }), write(2, { thread: 0 }), read(1, { thread: 1 })];
  const ofOneThread = [write(1), write(2), read(1, { process: 1 })].map((call) => ({ ...call, worker: 'w' }));

  it.each<[string, readonly object[], readonly string[], number, number]>([
    ['the threads of a process, in sessions', inTurn(ofOneProcess), SEQUENTIAL, 3, 1],
    ['the threads of a process, at touching times', inTurn(ofOneProcess, 0), [], 3, 1],
    ['the processes of a thread, in sessions', inTurn(ofOneThread), SEQUENTIAL, 1, 0],
    ['the processes of a thread, at touching times', inTurn(ofOneThread, 0), [], 1, 0],
  ])('gets a question for %s', async (_, records, flags, line, asRecorded) => {
    const map = file(`same-${files++}.mjs`, 'export default async (record) => record;');
    for (const more of [[], ['--map', map]])
      expect(await check(['-'], [...flags, ...more], textOf(records))).toEqual(refusal(`standard input:${line}: `));
    expect(await check([saved(records)], [...flags, '--as-recorded'])).toMatchObject({ code: asRecorded });
  });

  it('gets no question if the verdict is the same', async () => {
    expect(await check([saved(inTurn(ofOneProcess))])).toMatchObject({ code: 1 });
    expect(await check([saved(inTurn(ofOneProcess.with(2, read(2, { thread: 1 }))))], SEQUENTIAL)).toMatchObject({
      code: 0,
    });
    const renamed = ofOneProcess.map((call) => ({ ...call, thread: 'main' }));
    expect(await check([saved(inTurn(renamed))], SEQUENTIAL)).toMatchObject({ code: 1 });
  });
});
