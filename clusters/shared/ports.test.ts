import { expect, it } from 'vitest';
import { numberPorts } from './ports.js';

it('numbers ports around the fixed ones', () => {
  const ports = numberPorts({ ports: ['a', 'b', 'c', 'd'], portNumbers: { b: 7001, c: 80 } });
  expect(Object.fromEntries(ports)).toEqual({ a: 7002, b: 7001, c: 80, d: 7003 });
});
