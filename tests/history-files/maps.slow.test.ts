import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { faultline, lines, run, scratchFolder } from '../support/command.js';
import { callsOf, FLAT_MAP, flatText, HARNESS_FORMS, ndjson } from '../support/harness-forms.js';

const { file, folder } = scratchFolder();
let files = 0;
const saved = (text: string, extension = 'txt'): string => file(`file-${files++}.${extension}`, text);
const moduleOf = (map: string): string => saved(`export default ${map};`, 'mjs');
const check = (text: string, ...options: string[]) =>
  run(['check', saved(text), '--model', 'kv', ...options], '', { COLUMNS: '1000' });
const words = (text: string): string => text.replace(/\s+/g, ' ');

function draftIn(refusal: string): string {
  const [, rest = ''] = refusal.split('--map map.mjs:\n');
  return lines(...rest.split('\n').filter((line) => line.startsWith('    ')));
}

describe.each(Object.entries(HARNESS_FORMS))('a history with %s', (_, { text, map, lastPlace, isGuessed }) => {
  const correct = text(callsOf(false));
  const stale = text(callsOf(true));

  it('gets its verdict through a map, with the place of the stale read', async () => {
    expect(await check(correct, '--map', moduleOf(map))).toMatchObject({ code: 0 });
    const { code, out } = await check(stale, '--map', moduleOf(map));
    expect(code).toBe(1);
    expect(words(out)).toContain(`${lastPlace} (#`);
  });

  it('keeps its verdict when it is converted from gzip on standard input', async () => {
    const { out } = await run(['convert', '-', '--map', moduleOf(map)], gzipSync(stale));
    expect(await check(out)).toMatchObject({ code: 1 });
  });

  it('is refused without a map, with a draft that gives no verdict until it is reviewed', async () => {
    const { code, err } = await check(correct);
    expect(code).toBe(254);
    expect(err).toContain('The first record is:');
    const unedited = await check(correct, '--map', saved(draftIn(err), 'mjs'));
    expect(isGuessed ? [2] : [2, 254]).toContain(unedited.code);
    expect(unedited.err).not.toMatch(/cannot be loaded|failed on/);
    const reviewed = saved(draftIn(err).replace(/.*draft = true.*/, ''), 'mjs');
    const codes = [(await check(correct, '--map', reviewed)).code, (await check(stale, '--map', reviewed)).code];
    expect(codes).toEqual(isGuessed ? [0, 1] : [unedited.code, unedited.code]);
  });
});

describe('the module', () => {
  it.each([
    ['cjs', `module.exports = ${FLAT_MAP};`],
    ['js', `exports.map = ${FLAT_MAP};`],
    ['js', `export const map = async ${FLAT_MAP};`],
    ['ts', `import { HistoryMap } from 'faultline'; const map: HistoryMap<any> = ${FLAT_MAP}; export default map;`],
  ])('may be a .%s file: %s', async (extension, code) => {
    const result = await faultline('check', saved(flatText(true)), '--model', 'kv', '--map', saved(code, extension));
    expect([result.exitCode, result.stderr]).toEqual([1, '']);
  });

  it('starts afresh for each file', async () => {
    const code = `let seen = 0; export default (r) => seen++ < 4 && (${FLAT_MAP})(r);`;
    const histories = [saved(flatText(false)), saved(flatText(true))];
    expect((await faultline('check', ...histories, '--model', 'kv', '--map', saved(code, 'mjs'))).exitCode).toBe(1);
  });

  it.each([
    ['(r) => r.got ? r.no.such : null', /txt:2: .* failed on this record: Cannot read.*"got":"a"/],
    ['() => 7', /txt:1: .*returned 7 in place of/],
    ['() => Promise.resolve()', /not declared async/],
    ['(r) => r.t0 + 1n', /BigInt\(duration\)/],
    [
      "(r) => ({ f: 'put', start: r.begin, end: r.t1 })",
      /txt:1: start: expected a number.*returned: {"f":"put","end":15}/,
    ],
    [`(r) => ({ ...(${FLAT_MAP})(r), result: r.got && new Set() })`, /txt:2: .*in the field result, a Set/],
    [`(r) => ({ ...(${FLAT_MAP})(r), f: r.got ? 'fetch' : 'put' })`, /events 2 and 3 \(line 2\): not an operation/],
    [`(r) => ({ ...(${FLAT_MAP})(r), result: r.gott })`, /txt:2: the answer of each get seems to be in the field got/],
    [`(r) => ({ ...(${FLAT_MAP})(r), value: r.agr })`, /txt:1: the argument of each put seems to be in the field arg/],
    ["(r) => ({ f: 'put', start: '1000000', end: '1000000' + r.t0 })", /two strings were joined/],
    ['{}', /exports no function/],
  ])('gets an error that names its mistake: %s', async (map, message) => {
    const { code, err } = await check(flatText(false), '--map', moduleOf(map));
    expect(code).toBe(254);
    expect(words(err)).toMatch(message);
  });

  it('is stopped by the time limit', async () => {
    const endless = moduleOf('() => { for (;;); }');
    expect(await check(flatText(false), '--map', endless, '--time-limit', '100ms')).toMatchObject({ code: 2 });
  });

  it('counts skipped records, and names the lines of findings in JSON and on the page', async () => {
    const map = moduleOf(`(r) => r.verb && (${FLAT_MAP})(r)`);
    const page = join(folder, 'why.html');
    const { out, err } = await check(`{"note":1}\n\n${flatText(true)}`, '--map', map, '--json', '--explain', page);
    expect(err).toContain('skipped 1 of 5 records');
    expect(JSON.parse(out)).toMatchObject({
      leftOut: { records: 1 },
      anomalies: [{ records: expect.arrayContaining([{ event: 7, line: 6 }]) as unknown }],
    });
    expect(readFileSync(page, 'utf8')).toContain('line 6 (#6 #7)');
  });

  it('gets no pass by skipping everything, or every write', async () => {
    const none = moduleOf('() => {}');
    const out = join(folder, 'out.ndjson');
    expect(await check(flatText(true), '--map', none)).toMatchObject({ code: 2 });
    expect(await run(['convert', '-', '--map', none, '--out', out], flatText(true))).toMatchObject({ code: 254 });
    expect(existsSync(out)).toBe(false);
    const reads = moduleOf("(r) => r.got && { f: 'get', result: null, start: r.t0, end: r.t1 }");
    expect(await check(flatText(true), '--map', reads)).toMatchObject({ code: 2 });
  });

  it('works with --keyed, and keeps the lines when events are sorted', async () => {
    const map = moduleOf(`function* (r) {
      yield { type: 'invoke', process: r.t0, f: r.verb, value: [r.key, r.arg], time: r.t0 };
      yield { type: 'ok', process: r.t0, value: [r.key, r.got], time: r.t1 };
    }`);
    const reversed = lines(...flatText(true).trim().split('\n').reverse());
    const { out } = await check(reversed, '--map', map, '--keyed', '--order', 'time');
    expect(words(out)).toMatch(/See key x.* line 1 \(#6 #7\)/);
  });

  it('keeps the text of a record out of the code of a draft', async () => {
    const odd = '"]; throw 1; //\u2028throw 2\nthrow 3';
    const text = ndjson([{ verb: odd, [`${odd} key`]: 1, [odd]: 2, t0: 1, t1: 2 }]);
    const draft = saved(draftIn((await check(text)).err), 'mjs');
    const { out } = await run(['convert', '-', '--map', draft], text);
    expect(JSON.parse(out.split('\n')[0] ?? '')).toMatchObject({ f: odd, key: 1 });
  });

  it('checks a put with a version against the model of the example', async () => {
    const example = join(import.meta.dirname, '../../examples/maps/versioned-put');
    const options = ['--map', `${example}.mjs`, '--model', `${example}.mjs`];
    const oneWins = readFileSync(`${example}.ndjson`, 'utf8').replace(/("two".*)OK/, '$1ErrVersion');
    expect((await faultline('check', `${example}.ndjson`, ...options)).exitCode).toBe(1);
    expect((await faultline('check', saved(oneWins), ...options)).exitCode).toBe(0);
  });
});

describe('a draft for calls and responses in separate records', () => {
  const textWith = (call: string, response: string, stored: string): string =>
    lines(
      ...[
        { threadId: 7, action: call, data: { action: 'put', name: 'x', value: 'a' } },
        { threadId: 7, action: response, data: { success: true, stored: 'a' } },
        { threadId: 8, action: call, data: { action: 'get', name: 'x', value: '' } },
        { threadId: 8, action: response, data: { success: true, stored } },
      ].map((record, n) => JSON.stringify({ ...record, time: `2031-05-01 10:00:0${n}` })),
    );

  it.each([
    ['InvokeCall', 'ResponseCall'],
    ['OP_START', 'OP_END'],
  ])('returns events for %s and %s', async (call, response) => {
    const correct = textWith(call, response, 'a');
    const map = saved(draftIn((await check(correct)).err).replace(/.*draft = true.*/, ''), 'mjs');
    expect(await check(correct, '--map', map)).toMatchObject({ code: 0 });
    expect(await check(textWith(call, response, ''), '--map', map)).toMatchObject({ code: 1 });
  });

  it('is an empty frame if it cannot tell which records are calls', async () => {
    const draft = draftIn((await check(textWith('Ping', 'Pong', 'a'))).err);
    expect(draft).toContain('threadId, action, data.action, data.name, data.value, time, data.success, data.stored');
    expect(draft).not.toContain('record.');
  });
});

describe('the statuses in a draft', () => {
  const HEADER = 'client,method,key,value,start,end,status,error';
  const reads = Array.from({ length: 1500 }, (_, n) => `2,GET,x,a,${20 + 2 * n},${21 + 2 * n},200,`);
  const endingWith = (last: string): string => lines(HEADER, '1,PUT,x,a,10,15,204,', ...reads, last);
  const reviewed = async (text: string): Promise<string> =>
    draftIn((await check(text)).err).replace(/.*draft = true.*/, '');

  it.each([
    ['404', '', 2],
    ['404', 'Request failed', 2],
    ['404 Not Found', '', 2],
    ['404', 'no such key', 1],
    ['NOT_FOUND', '', 1],
    ['error', 'key not found', 2],
    ['503', '', 0],
  ])('include a late %s with the error "%s"', async (status, error, code) => {
    const text = endingWith(`2,GET,x,,9000,9001,${status},${error}`);
    const draft = await reviewed(text);
    expect(draft).toContain(`"${status}": `);
    expect(await check(text, '--map', saved(draft, 'mjs'))).toMatchObject({ code });
  });

  it('let no 404 pass in a later file, and count what is unknown', async () => {
    const map = saved(await reviewed(endingWith('')), 'mjs');
    expect(await check(endingWith('2,GET,x,,9000,9001,404,'), '--map', map)).toMatchObject({ code: 2 });
    const timedOut = endingWith('1,PUT,x,b,9000,9001,504,');
    expect((await check(timedOut, '--map', map)).out).toMatch(/VALID[^]*1 unknown outcome/);
    expect(JSON.parse((await check(timedOut, '--map', map, '--json')).out)).toMatchObject({ unknownOutcomes: 1 });
  });

  it('apply to separate requests and responses', async () => {
    const call = (id: number, op: string, value: string, status: number): object[] => [
      { id, phase: 'request', op, key: 'x', value },
      { id, phase: 'response', op, key: 'x', value, status },
    ];
    const verdictOf = async (...calls: object[][]): Promise<number> => {
      const text = lines(...calls.flat().map((record) => JSON.stringify(record)));
      return (await check(text, '--map', saved(await reviewed(text), 'mjs'))).code;
    };
    expect(await verdictOf(call(1, 'get', '', 404), call(2, 'put', 'a', 204), call(3, 'get', 'a', 200))).toBe(0);
    expect(await verdictOf(call(1, 'put', 'a', 204), call(2, 'get', 'a', 200), call(3, 'get', '', 404))).toBe(2);
  });
});
