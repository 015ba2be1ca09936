import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  addressIn,
  candidates,
  formatSubnet,
  freeSubnets,
  overlap,
  parseNetstat,
  parseRoutes,
  parseSubnet,
  type Subnet,
  RESERVED,
  unusedRange,
} from './subnet.js';

const subnets = fc
  .record({ address: fc.integer({ min: 0, max: 2 ** 32 - 1 }), prefix: fc.integer({ min: 0, max: 32 }) })
  .map(({ address, prefix }): Subnet => {
    const text = [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.');
    return parseSubnet(`${text}/${prefix}`) as Subnet;
  });

/** First and last address. */
function range({ base, prefix }: Subnet): readonly [number, number] {
  const first = Buffer.from(base.octets).readUInt32BE();
  return [first, first + 2 ** (32 - prefix) - 1];
}

describe('subnets', () => {
  it('are parsed and formatted', () => {
    fc.assert(
      fc.property(subnets, (subnet) => {
        expect(parseSubnet(formatSubnet(subnet))).toEqual(subnet);
      }),
    );
    expect(parseSubnet('10.1.2.3/24')).toEqual(parseSubnet('10.1.2.0/24'));
    for (const text of ['', '10.1.2.3', '10.1.2.300/24', '10.1.2.0/33', 'fd00::/8'])
      expect(parseSubnet(text)).toBeUndefined();
  });

  it('overlap if and only if an address is in both', () => {
    fc.assert(
      fc.property(subnets, subnets, (a, b) => {
        const [[a0, a1], [b0, b1]] = [range(a), range(b)];
        expect(overlap(a, b)).toBe(a0 <= b1 && b0 <= a1);
      }),
    );
  });

  it('for runs are plentiful, private and distinct', () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 2 ** 31 }), (start) => {
        const some = [...candidates(start)].slice(0, 300);
        expect(new Set(some.map(formatSubnet)).size).toBe(300);
        for (const subnet of some) expect(formatSubnet(subnet)).toMatch(/^10\.2[0-5]\d\.\d{1,3}\.0\/24$/);
      }),
      { numRuns: 20 },
    );
    expect([...candidates(0)]).toHaveLength(new Set([...candidates(5)].map(formatSubnet)).size);
  });

  it('provide addresses', () => {
    expect(addressIn(parseSubnet('10.213.7.0/24') as Subnet, 11)).toBe('10.213.7.11');
  });

  it('are read from the local routes, except the default route', () => {
    const text = [
      'Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT',
      'eth0\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0',
      'docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0',
      'tun0\t00000080\t00000000\t0001\t0\t0\t0\t00000080\t0\t0\t0',
      '',
    ].join('\n');
    expect(parseRoutes(text).map(formatSubnet)).toEqual(['172.17.0.0/16']);
  });

  it("are read from netstat's output on macOS", () => {
    const text = [
      'Routing tables',
      '',
      'Internet:',
      'Destination        Gateway            Flags               Netif Expire',
      'default            192.168.1.1        UGScg                 en0',
      '0/1                utun4              UScg                utun4',
      '127                127.0.0.1          UCS                   lo0',
      '169.254            link#11            UCS                   en0      !',
      '192.0.2/24         link#12            UCS                   en1',
      '192.168.1.5/32     link#11            UCS                   en0      !',
      '192.168.1.1        a:b:c:d:e:f        UHLWIir               en0   1177',
      '',
    ].join('\n');
    const found = ['127.0.0.0/8', '169.254.0.0/16', '192.0.2.0/24', '192.168.1.5/32', '192.168.1.1/32'];
    expect(parseNetstat(text).map(formatSubnet)).toEqual(found);
  });
});

const parsed = (...texts: readonly string[]): readonly Subnet[] => texts.flatMap((text) => parseSubnet(text) ?? []);

describe('the network of a run', () => {
  const PRIVATE = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'];

  it.each([
    ['no VPN', [], /^10\.2/],
    ['a VPN for 10/8', ['10.0.0.0/8'], /^172\./],
    ['a VPN for two ranges', PRIVATE.slice(0, 2), /^192\.168\./],
    ['a VPN for every private range', PRIVATE, /^198\.1[89]\./],
    ['a VPN for everything', [...PRIVATE, '196.0.0.0/6'], /^10\.2/],
  ])('is found with %s', (_, routes, pattern) => {
    const [first] = freeSubnets(42, [], parsed(...routes));
    expect(formatSubnet(first as Subnet)).toMatch(pattern);
  });

  it("never hides a name server, a narrow route or one of the engine's networks", () => {
    const [taken, narrow] = [parsed('10.201.0.0/16'), parsed('10.200.3.53/32', '10.202.0.0/20')];
    const all = [...freeSubnets(7, taken, [...parsed(...PRIVATE), ...narrow])];
    expect(all.filter((subnet) => [...taken, ...narrow].some((other) => overlap(other, subnet)))).toEqual([]);
    expect(all).toHaveLength([...candidates(7)].length - 256 - 1 - 16);
  });

  it('avoids the routes of other tables', () => {
    const text = 'default dev wg0 table 51820\n10.0.0.0/8 dev vpn table 52\n10.9.9.9 dev vpn\nlocal 127.0.0.1 dev lo\n';
    expect(parseNetstat(text).map(formatSubnet)).toEqual(['10.0.0.0/8', '10.9.9.9/32']);
  });
});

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
