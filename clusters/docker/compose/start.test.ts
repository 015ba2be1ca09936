import { expect, it } from 'vitest';
import { listenersIn } from './start.js';

it('finds the ports that accept connections from outside', () => {
  const any = '0'.repeat(32);
  const table = `
    0: 020012AC:1538 00000000:0000 0A 0
    1: 0B00007F:A001 00000000:0000 0A 0
    2: 020012AC:A002 030012AC:1538 01 0
    0: ${any}:094B ${any}:0000 0A 0
    1: 00000000000000000000000001000000:0050 ${any}:0000 0A 0`;
  expect(listenersIn(table)).toEqual([
    { host: '172.18.0.2', port: 5432 },
    { host: '0.0.0.0', port: 2379 },
  ]);
});
