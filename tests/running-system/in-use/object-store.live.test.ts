/** Runs commands at the S3 server of the tests. Every address that it names is on the loopback interface. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { EXIT } from '../../../src/internal.js';
import { run, scratchFolder } from '../../support/command.js';
import { KEY, S3Server, type Asked } from '../../fixtures/s3/server.js';
import { Refusal } from '../../fixtures/s3/store.js';

const { folder } = scratchFolder();
const LIKE_AMAZON = { errorHeaders: { server: 'AmazonS3' } };

beforeEach(() => {
  for (const [name, value] of Object.entries(KEY)) vi.stubEnv(name, value);
});
afterEach(() => vi.unstubAllEnvs());

const changesAt = (server: S3Server) => server.requests.filter(({ method }) => method !== 'GET');

/** `early` is what was printed before the first change. */
async function runAt(server: S3Server, command: string) {
  let [text, early] = ['', ''];
  const print = (more: string): void => {
    text += more.replaceAll(/\s+/g, ' ');
    if (changesAt(server).length === 0) early = text;
  };
  const argv = [...command.split(' '), '--at', server.address, '--client', 's3'];
  const { code } = await run(argv, '', { FAULTLINE_RESULTS: folder }, { out: print, err: print });
  return { code, text, early };
}

it.each(['doctor', 'doctor --json', 'test --time 1s'])('%s states its limits before it writes', async (command) => {
  await using server = await S3Server.start();
  const { early } = await runAt(server, command);
  expect(early).toContain(`writes to a new bucket, ${changesAt(server)[0]?.bucket}, and removes it`);
  expect(early).toMatch(/It stops at [\d,]+ requests/);
  expect(server.buckets.size).toBe(0);
});

it.each(['plan', 'test --dry-run'])('%s states the limits, and writes nothing', async (command) => {
  await using server = await S3Server.start();
  expect((await runAt(server, command)).text).toMatch(/It stops at [\d,]+ requests/);
  expect(changesAt(server)).toEqual([]);
});

it.each(['test', 'plan', 'doctor'])('%s does not turn on versioning at Amazon', async (command) => {
  await using server = await S3Server.start(LIKE_AMAZON);
  const { code, text } = await runAt(server, `${command} -o versioning=true`);
  expect(text).toContain('-o bucket=NAME for an existing bucket that has kept versions');
  expect([code, changesAt(server)]).toEqual([EXIT.usage, []]);
});

it('accepts a bucket with versions at Amazon', async () => {
  await using server = await S3Server.start(LIKE_AMAZON);
  server.addBucket('mine').isVersioned = true;
  const { code, text } = await runAt(server, 'doctor -o bucket=mine');
  expect(code, text).toBe(EXIT.valid);
});

it.each([
  ['test -o bucket=mine', 301, 'PermanentRedirect'],
  ['doctor -o bucket=mine', 307, 'TemporaryRedirect'],
  ['test -o bucket=mine', 403, 'AccessDenied'],
  ['test', 403, 'AccessDenied'],
])('%s reports no leftovers after %i %s', async (command, status, code) => {
  await using other = await S3Server.start();
  const interfere = ({ bucket }: Asked): void => {
    if (bucket !== '') throw new Refusal(status, code);
  };
  await using server = await S3Server.start({ interfere, errorHeaders: { location: `http://${other.address}/mine` } });
  const { text } = await runAt(server, command);
  expect(text).toContain(status < 400 ? `Use --at http://${other.address}` : code);
  expect(text).not.toContain('cannot remove');
  expect([changesAt(server).length, other.requests]).toEqual([1, []]);
});

it('writes nothing to a bucket from which it could not remove it', async () => {
  await using server = await S3Server.start({ retains: true });
  server.addBucket('mine');
  const { code, text } = await runAt(server, 'test -o bucket=mine');
  expect(text).toContain('locks every new object');
  expect([code, changesAt(server)]).toEqual([EXIT.usage, []]);
});
