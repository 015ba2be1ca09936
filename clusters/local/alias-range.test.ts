import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatSubnet, overlap, parseSubnet, type Subnet } from '../shared/links/subnet.js';
import { RESERVED, unusedRange } from './alias-range.js';

const parsed = (...texts: readonly string[]): readonly Subnet[] => texts.flatMap((text) => parseSubnet(text) ?? []);

describe('the range of aliases', () => {
  it.each([
    ['is the first where the machine has none of them', ['10.0.0.0/8', '127.0.0.0/8'], RESERVED[0]],
    ['avoids a network that the machine is in', ['192.0.2.0/25'], RESERVED[1]],
    ['avoids a larger one', ['192.0.0.0/8', '198.51.100.7/32'], RESERVED[2]],
  ])('%s', (_, taken, range) => {
    expect(formatSubnet(unusedRange(parsed(...taken)) as Subnet)).toBe(range);
  });

  it('overlaps nothing that is taken, and is only missing if all are taken', () => {
    const subnet = fc
      .tuple(fc.constantFrom(...RESERVED), fc.integer({ min: 8, max: 32 }))
      .map(([text, prefix]) => parsed(text.replace(/\d+$/, String(prefix))))
      .filter((one) => one.length > 0);
    fc.assert(
      fc.property(fc.array(subnet, { maxLength: 8 }), (some) => {
        const taken = some.flat();
        const range = unusedRange(taken);
        if (range !== undefined) expect(taken.some((other) => overlap(other, range))).toBe(false);
        else expect(parsed(...RESERVED).every((each) => taken.some((other) => overlap(other, each)))).toBe(true);
      }),
      { seed: 1 },
    );
    expect(unusedRange(parsed('192.0.0.0/8', '198.0.0.0/8', '203.0.0.0/8'))).toBeUndefined();
  });
});
