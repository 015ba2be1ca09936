import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { faultline, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

/** With the bug, two requests that overlap both count from the same number. */
async function startCounter(hasBug: boolean): Promise<string> {
  const counts = new Map<string | undefined, number>();
  const server = createServer(({ method, url }, response) => {
    const before = counts.get(url) ?? 0;
    if (method === 'GET') return void response.end(JSON.stringify({ count: before }));
    setTimeout(() => {
      counts.set(url, 1 + (hasBug ? before : (counts.get(url) ?? 0)));
      response.end('{"done":true}');
    }, 20);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  afterAll(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const [correct, buggy] = await Promise.all([startCounter(false), startCounter(true)]);

file(
  'checks.mjs',
  `import assert from 'node:assert/strict';
  export function atLeast(actual, least) {
    assert.equal(Math.min(actual, least), least, 'a count was lost');
  }`,
);

/** The loader renames the parameter `counter`, because a constant has that name too. */
const APP = file(
  'counter.ts',
  `import { atLeast } from './checks.mjs';
  const counter = {
    actions: { add: async (api, id) => void (await api.post('/' + id)) },
    read: (api, id) => api.get('/' + id),
  };
  const done = (calls) => calls.filter((call) => call.ok).length;
  export const tests = {
    asserts: { ...counter, always: ({ count }, calls) => atLeast(count, done(calls)) },
    returns: { ...counter, always: (counter: { count: number }, calls) => counter.count >= done(calls) },
  };`,
);

async function printed(...argv: readonly string[]) {
  const { exitCode, stdout, stderr } = await faultline(...argv);
  return { exitCode, text: `${stderr} ${stdout}`.replace(/\s+/g, ' ') };
}

const tested = (at: string, time: string) =>
  printed('test', '--at', at, '--app', APP, '--time', time, '--results', join(folder, 'results'));

it('passes a rule whose assertions hold', async () => {
  expect(await tested(correct, '2s')).toMatchObject({ exitCode: 0 });
});

it('shows a failed assertion and the source of a rule, also when the run is checked again', async () => {
  // The load ends by itself once both tests have failed.
  const run = await tested(buggy, '100s');
  const folderOfRun = / report (\S+)\/report\.html/.exec(run.text)?.[1] ?? '';
  for (const { exitCode, text } of [run, await printed('check', folderOfRun)]) {
    expect(exitCode).toBe(1);
    expect(text).toMatch(/breaks always at checks\.mjs:3: a count was lost \(expected: \d+, actual: \d+\)/);
    expect(text).toContain('breaks always: (counter: { count: number }, calls) => counter.count >= done(calls)');
    expect(text).toMatch(/add POST \/\S+ → 200 \{"done":true\} \[n = \d+/);
  }
});
