import { afterEach, expect, it } from 'vitest';
import { forgetSecrets } from '../../src/secrets/known.js';
import { headerEntries, readHeaders } from './headers.js';

afterEach(forgetSecrets);

it.each([
  ['Authorization: token s3cr3t-v4lue', { MINE: 's3cr3t-v4lue' }, 'authorization: `token ${process.env.MINE}`'],
  ['Authorization: Basic dTpw', { MY_AUTH: 'Basic dTpw' }, 'authorization: process.env.MY_AUTH'],
  ['Authorization: correct horse', {}, 'authorization: process.env.API_TOKEN'],
  ['Authorization: Bearer new', { API_TOKEN: 'old' }, 'authorization: `Bearer ${process.env.API_TOKEN_2}`'],
  ['X-Api-Key:a,b', {}, "'x-api-key': process.env.API_KEY"],
  ['X-Tenant: 1', { SHLVL: '1' }, "'x-tenant': process.env.API_TENANT"],
  ['Cookie: sid=s3cr3t-v4lue', { 'a-b': 'sid=s3cr3t-v4lue' }, 'cookie: process.env.API_COOKIE'],
  ["User-Agent: it's me", {}, String.raw`'user-agent': 'it\'s me'`],
])('writes %s with the variables %j as %s', (line, environment, entry) => {
  expect(headerEntries(readHeaders([line], environment))).toEqual([entry]);
});
