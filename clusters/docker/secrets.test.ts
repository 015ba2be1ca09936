import type Docker from 'dockerode';
import { beforeEach, expect, it } from 'vitest';
import { hide } from '../../src/secrets/hide.js';
import { forgetSecrets } from '../../src/secrets/known.js';
import { learnSecretsOf } from './secrets.js';

beforeEach(forgetSecrets);

function redactor(Config: object) {
  learnSecretsOf([{ Config } as Docker.ContainerInspectInfo]);
  return hide;
}

it.each([
  [{ Env: ['POSTGRES_PASSWORD=a=b$(c'] }, 'a=b$(c'],
  [{ Env: ['URL=amqp://app:s3cret@queue/'] }, 's3cret'],
  [{ Env: ['REDIS_ARGS=--requirepass s3cret --port 1'] }, 's3cret'],
  [{ Cmd: ['redis-server', '--masterauth', 'two words'] }, 'two words'],
  [{ Cmd: ['sh', '-c', 'echo sentinel auth-pass main s3cret > conf'] }, 's3cret'],
  [{ Healthcheck: { Test: ['CMD', 'mysqladmin', 'ping', '-ps3cret'] } }, 's3cret'],
])('hides the password of %j', (config, secret) => {
  expect(redactor(config)(`main got ${secret}.`)).toBe('main got ***.');
});

it.each(['GENERATED ROOT PASSWORD: ***', "CREATE ROLE r PASSWORD '***';", 'postgres://app:***@db/app'])(
  'hides an unknown password in %s',
  (line) => {
    expect(redactor({})(line.replace('***', 's3cret'))).toBe(line);
  },
);

it('leaves other text alone', () => {
  const line = 'yes, chroot: password authentication failed (using password: YES)';
  expect(
    redactor({
      Env: ['ALLOW_EMPTY_PASSWORD=yes', 'PASSWORD=root', 'TOKEN=', 'SECRET'],
      Cmd: ['echo $PASSWORD failed'],
    })(line),
  ).toBe(line);
});
