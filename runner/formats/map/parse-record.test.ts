import fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseRecord } from './parse-record.js';

it('finds the shortest repeated field, however briefly the other values are written', () => {
  const scalar = fc.constantFrom('1e3', '1e15', '15e2', '1234e5', '-7', '1e-9', '0.5', '999', 'true', '""', '[]', '{}');
  const property = fc.property(fc.array(scalar), (values) => {
    const others = values.map((value, n) => `"f${n}":${value},`).join('');
    const text = `{${others}"list":[${values.join()}],"":1}`;
    expect(parseRecord(text, 'h', 1)).toEqual(JSON.parse(text));
    expect(() => parseRecord(text.replace('{', '{"":0,'), 'h', 1)).toThrow('two values');
  });
  fc.assert(property, { numRuns: 300, seed: 1 });
});
