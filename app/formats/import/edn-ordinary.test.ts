import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ednOf } from '../write-edn.js';
import { OrdinaryForms } from './edn-ordinary.js';
import { plain } from './edn.js';
import { readEdn } from './testing/whole-text.js';

const forms = new OrdinaryForms();

/** Random sequences of tricky EDN fragments, most of them malformed. */
const scraps = fc.array(
  fc.constantFrom(
    '{',
    '}',
    '[',
    ']',
    '(',
    ')',
    ':a',
    ':type',
    ':a/b',
    ' ',
    ', ',
    '\n',
    '1',
    '-7',
    '007',
    '-0',
    '1.5',
    '2N',
    '1234567890123456',
    '"x"',
    '"\\n"',
    '"',
    'nil',
    'nils',
    'true',
    'false',
    '#{',
    '#_',
    ';c\n',
    '\\a',
    '^',
    '##Inf',
    ':__proto__',
    ':',
    'sym',
    '1x',
    'é',
  ),
  { maxLength: 24 },
);

describe('OrdinaryForms', () => {
  it('agrees with the general reader or defers to it', () => {
    let read = 0;
    fc.assert(
      fc.property(fc.constantFrom('{', '[', '('), scraps, (open, rest) => {
        const text = `${open}${rest.join('')}`;
        const found = forms.read(text, 0);
        if (found === undefined) return;
        read++;
        const consumed = text.slice(0, forms.end);
        expect(readEdn(consumed, 'h').map(plain)).toEqual([found]);
      }),
      { numRuns: 20_000 },
    );
    expect(read).toBeGreaterThan(500);
  });

  it('reads the fields of a map as the general reader does', () => {
    const named = fc.constantFrom(
      ':type',
      ':f',
      ':value',
      ':process',
      ':time',
      ':key',
      ':node',
      ':error',
      ':index',
      ':final',
      ':x',
      '"f"',
      'f',
      ':__proto__',
      ':a/f',
      ':fa',
    );
    const item = fc.constantFrom(':ok', '1', 'nil', '"x"', '[1 2]', '{:f 1}', '{:f 1.5}', '#{}', 'x');
    fc.assert(
      fc.property(fc.array(fc.tuple(named, item), { maxLength: 9 }), (fields) => {
        const text = `{${fields.map((field) => field.join(' ')).join(', ')}}`;
        const found = forms.event(text, 0);
        if (found === undefined) return;
        expect(forms.end).toBe(text.length);
        expect(found).toEqual(readEdn(text, 'h').map(plain)[0]);
      }),
      { numRuns: 3000 },
    );
  });

  it('reads forms at any offset and never accepts a truncated one', () => {
    fc.assert(
      fc.property(
        fc.dictionary(
          fc.constantFrom('type', 'f', 'value', 'process', 'x'),
          fc.oneof(fc.integer(), fc.constant(null), fc.boolean(), fc.constantFrom('a', 'b c', 'é'), fc.array(fc.nat())),
        ),
        fc.nat(),
        (fields, cut) => {
          const text = ednOf(fields);
          expect(forms.read(`; ${text} `, 2)).toEqual(fields);
          expect(forms.end).toBe(2 + text.length);
          expect(forms.read(text.slice(0, cut % text.length), 0)).toBeUndefined();
        },
      ),
    );
  });

  it.each([
    '{:a 1.5}',
    '{:a "\\n"}',
    '{a 1}',
    '{"a" 1}',
    '[#{1}]',
    '{:a 1 :b}',
    '[1 ; x\n]',
    '7',
    'nil',
    '{:a 12345678901234567890}',
    '{:__proto__ 1}',
    '[nils]',
  ])('leaves %s to the general reader', (text) => {
    expect(forms.read(text, 0)).toBeUndefined();
  });
});
