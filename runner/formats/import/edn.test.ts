import { describe, expect, it, vi } from 'vitest';
import { jsonOf } from '../../../src/history/json.js';
import { Random } from '../../../src/random/random.js';
import { FaultlineError } from '../../../src/errors.js';
import { EdnReader, plain } from './edn.js';
import { EdnEvents } from './jepsen-edn.js';
import { readEdn, readJepsenEdn } from './testing/whole-text.js';

const json = (text: string): string => jsonOf(readEdn(text, 'x.edn').map(plain)).slice(1, -1);
const writing = (value: string, more = ''): string =>
  `{:process 4, :type :invoke, :f :write, :value ${value}${more}}\n`;

const FORMS = [
  ['[0x2A 0X2a -0x10 +0xffN]', '[42,42,-16,255]'],
  ['[052 -052 052N 00 0 052.5 052M]', '[42,-42,42,0,0,52.5,52]'],
  ['[2r101010 -8R52 36rZZ 36r1N]', '[42,-42,1295,59]'],
  ['0xffffffffffffffff', '18446744073709551615'],
  ['[1/4 -6/3 18014398509481986/2]', '[0.25,-2,9007199254740993]'],
  ['[##Inf ##-Inf ##NaN]', '["##Inf","##-Inf","##NaN"]'],
  ['#object[java.time.Duration 0x5e1d03d7 "PT2S"]', '["java.time.Duration","PT2S"]'],
  ['[#<Socket a->b, port=80> 1]', '["Socket a->b, port=80",1]'],
  [
    '#error {:cause "no"\n :trace [[a.B$c__1 <init> nil -2]]}',
    '{"cause":"no","trace":[["a.B$c__1","<init>",null,-2]]}',
  ],
  ['#uuid "0A0B0C0D-0000-4000-8000-00000000000E"', '"0a0b0c0d-0000-4000-8000-00000000000e"'],
  ['#:db{:id 1, :_/a 2, :x/b 3, c 4, "d" 5}', '{"db/id":1,"a":2,"x/b":3,"db/c":4,"d":5}'],
  ['[#"\\d+\\"\\." 1]', '["\\\\d+\\\\\\"\\\\.",1]'],
  ["[#'my.ns/f 1]", '["#\'my.ns/f",1]'],
  ['[\\o101 \\u0042 \\} \\" \\, "\\101\\0"]', '["A","B","}","\\"",",","A\\u0000"]'],
  ['[#_#_1 2 ^:m #^{:a 1} [3]]', '[[3]]'],
  ['#{10 :b 9 "a" nil}', '[9,10,"a","b",null]'],
  ['[#{#{4 3} #{2 1}} [2 1] (2 1)]', '[[[1,2],[3,4]],[2,1],[2,1]]'],
  ['#{{:b 1, :a 2} {:a 1, :b 2}}', '[{"a":1,"b":2},{"b":1,"a":2}]'],
  ['{#{2 1} 1, {:b 1, :a 2} 2}', '{"[1,2]":1,"{\\"a\\":2,\\"b\\":1}":2}'],
  ['{"a" 1, :a 2}', '{"\\"a\\"":1,"a":2}'],
  ['{7 1, "7" 2}', '{"7":1,"\\"7\\"":2}'],
  ['{:a 1, :a 1}', '{"a":1}'],
  ['"..."', '"..."'],
] as const;

describe('what Clojure prints', () => {
  it.each(FORMS)('%s is read, also in an event that arrives in two pieces', (form, expected) => {
    expect(json(form)).toBe(expected);
    const text = writing(form);
    for (let cut = 0; cut < text.length; cut++) {
      const events = new EdnEvents({ source: 'x.edn' });
      const ops = [...events.feed(text.slice(0, cut), false), ...events.feed(text.slice(cut), true)];
      expect(ops.map(({ value }) => jsonOf(value))).toEqual([expected]);
    }
  });

  it.each([
    ['09', '"09" is not a number'],
    ['2r102', 'is not a number'],
    ['37r1', 'is not a number'],
    ['1/0', 'is not a number'],
    ['\\constructor', 'unknown character'],
    ['{:a 1, :a 2}', 'two values for the key a'],
    ['1, :value 2', 'two values for the key value'],
    ['[1 2 ...]', 'a print limit'],
    ['#{1 ...}', 'a print limit'],
    ['{1 2, ...}', 'a print limit'],
    ['[[:r 1 #] #]', 'a print limit'],
    ['1, ...', 'a print limit'],
    [`${'{'.repeat(60)}:a 1${'} 1'.repeat(59)}}`, 'too large'],
    ['#_'.repeat(50_000), 'nested deeper'],
    ['#a '.repeat(50_000), 'nested deeper'],
  ])('refuses value %#', (value, message) => {
    expect(() => readJepsenEdn(writing(value), { source: 'x.edn' })).toThrow(message);
  });

  it('accepts print limits where no verdict depends on them', () => {
    const nemesis = '{:process :nemesis, :type :info, :f :start, :value {"n1" #, ...}}';
    expect(readJepsenEdn(writing('1', ', :exception {:trace [a ...]}') + nemesis, { source: 'x.edn' })).toHaveLength(2);
  });

  it('reads or refuses forms that are spliced at random', () => {
    const random = Random.fromSeed('edn');
    const piece = (): string => random.pick(FORMS)[0].slice(random.int(6), 3 + random.int(30));
    for (let round = 0; round < 3000; round++) {
      try {
        readJepsenEdn(writing(piece() + piece()), { source: 'x.edn' });
      } catch (error) {
        expect(error).toBeInstanceOf(FaultlineError);
      }
    }
  });
});

describe('sets', () => {
  const data = (text: string): unknown => plain(new EdnReader(text, { source: 'text' }).next());

  it('are equal in any order, whatever they hold', () => {
    const elements = [
      '"b"',
      ':a',
      'nil',
      'true',
      '7',
      '[1 2]',
      '[1]',
      '[:x]',
      '{:a [1] :b 2}',
      '{:b 1 :a [1]}',
      '#{2 0}',
    ];
    const reversed = elements.toReversed().join(' ').replace('{:a [1] :b 2}', '{:b 2 :a [1]}');
    expect(data(`#{${reversed}}`)).toEqual(data(`#{${elements.join(' ')}}`));
  });

  it('do not read a large element again at each level', () => {
    const stringify = vi.spyOn(JSON, 'stringify');
    data(`${'#{[] '.repeat(50)}"large"${'}'.repeat(50)}`);
    const reads = stringify.mock.calls.filter(([value]) => value === 'large').length;
    stringify.mockRestore();
    expect(reads).toBe(0);
  });
});

it.each([
  [`0x${'f'.repeat(2000)}`, 'a number that is not decimal may have at most 2,000 characters'],
  [`-2r${'1'.repeat(2000)}`, 'a number that is not decimal may have at most 2,000 characters'],
  [`1/${'3'.repeat(2000)}`, 'a ratio may have at most 2,000 characters'],
  [`1${'0'.repeat(400)}/3`, 'must be below 1e308'],
  [`1.5e${'1'.repeat(1001)}`, 'an exponent may have at most 1,000 digits'],
  [`0x${'g'.repeat(2000)}`, 'is not a number'],
])('names the limit that a long number exceeds (%#)', (number, message) => {
  expect(() => readEdn(number, 'h')).toThrow(message);
});
