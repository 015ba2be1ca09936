import { describe, expect, it } from 'vitest';
import { failureText } from '../../../runner/shared/failure.js';
import { parseAddress } from './address.js';
import { loadPeers } from './packages.js';

describe('the URL of a queue', () => {
  it.each(['plain', 'p@ss', 'pa/ss', '123/ss', 'pa#ss', '100%', 'a:b?c'])(
    'takes the password %s as it is',
    (password) => {
      const url = `redis://:${encodeURIComponent(password)}@db:6379/2`;
      const address = { kind: 'redis', label: 'redis://db:6379/2', url, password };
      expect(parseAddress(`redis://:${password}@db:6379/2`)).toEqual(address);
      expect(parseAddress(` ${url}\n`)).toEqual(address);
    },
  );

  it('takes a password from the parameters, and keeps the others', () => {
    expect(parseAddress('postgresql://ci@db/tests?password=p@ss&sslmode=verify-full')).toEqual({
      kind: 'postgres',
      label: 'postgresql://db/tests',
      url: 'postgresql://ci:p%40ss@db/tests?sslmode=verify-full',
      password: 'p@ss',
    });
  });

  it.each(['hunter2@db', 'http://:hunter2@db', 'redis://:hunter2', 'redis://ci:hunter2', 'redis://:hunter2@db:x'])(
    'refuses %s without quoting it',
    (text) => {
      const message = (() => {
        try {
          return parseAddress(text).label;
        } catch (error) {
          return failureText(error);
        }
      })();
      expect(message).toMatch(/^the URL of the queue/);
      expect(message).not.toContain('hunter2');
    },
  );

  it('says what to install if its packages are missing', () => {
    expect(() => loadPeers(['bullmq', 'ioredis'], [])).toThrow(
      expect.objectContaining({ message: '--queue needs bullmq and ioredis', hint: 'Run: npm install bullmq ioredis' }),
    );
  });
});
