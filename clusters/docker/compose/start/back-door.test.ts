import { expect, it } from 'vitest';
import { spareAddress } from './back-door.js';

it('takes the highest address that no container has', () => {
  expect(spareAddress('172.20.0.0/16', ['172.20.0.1'])).toBe('172.20.255.254/16');
  expect(spareAddress('192.168.7.0/24', ['192.168.7.254'])).toBe('192.168.7.253/24');
  expect(spareAddress('10.0.0.0/30', ['10.0.0.2'])).toBeUndefined();
});
