import { expect, it } from 'vitest';
import { requireLoopback } from './consent.js';

it.each(['localhost:3000', 'https://localhost', 'http://127.8.0.1:80/api', '[::1]:3000'])('accepts %s', (address) => {
  expect(() => requireLoopback([address])).not.toThrow();
});

it.each(['localhost.example:80', 'http://127.0.0.1.example', '127.0.0.999:80', 'http://shop.example/localhost'])(
  'asks for consent to %s',
  (address) => {
    expect(() => requireLoopback(['localhost:3000', address])).toThrow(`at ${address}, which is not a loopback`);
  },
);
