import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { remoteFiles } from '../disks/remote-files.js';
import { AGENT_REQUESTS, type AgentClient } from './agent-requests.js';
import { connectHelper } from './helper-client.js';
import { dispatcher, lineOf } from './requests.js';

describe('the helper client', () => {
  let [input, output, events]: [PassThrough, PassThrough, unknown[]] = [new PassThrough(), new PassThrough(), []];
  let client: AgentClient;
  let gone: string[] = [];

  beforeEach(() => {
    [input, output, events] = [new PassThrough(), new PassThrough(), []];
    gone = [];
    client = connectHelper(AGENT_REQUESTS, {
      name: 'n1',
      input,
      output,
      onEvent: (event) => events.push(event),
      onGone: ({ message }) => gone.push(message),
    });
  });
  afterEach(() => client[Symbol.asyncDispose]());

  const request = (): Promise<Record<string, unknown>> =>
    new Promise((resolve) =>
      input.once('data', (chunk: Buffer) => resolve(JSON.parse(chunk.toString()) as Record<string, unknown>)),
    );
  const say = (value: unknown): void => void output.write(lineOf(value));

  test("sends a valid request and returns the reply's result", async () => {
    const heard = request();
    const reply = remoteFiles(client).read('log/1');
    const message = await heard;
    expect(message.op).toBe('read');
    expect(AGENT_REQUESTS.read.question.parse(message)).toEqual({ path: 'log/1' });
    say({ id: message['id'], ok: true, result: Buffer.from('x').toString('base64') });
    expect((await reply).toString()).toBe('x');
  });

  test.each([
    ['bad-path', 'bad-path'],
    ['ENOSPC', 'disk'],
    ['command', 'agent-command'],
  ])("the agent's error %s is %s", async (theirs, ours) => {
    const heard = request();
    const reply = client.truncate({ path: 'x', length: 1 });
    say({ id: (await heard)['id'], ok: false, error: { code: theirs, message: 'no' } });
    await expect(reply).rejects.toMatchObject({ code: ours });
  });

  test('an answer of the wrong shape is rejected', async () => {
    const heard = request();
    const reply = client.fill();
    say({ id: (await heard).id, ok: true, result: { ballastBytes: 'many' } });
    await expect(reply).rejects.toThrow('ballastBytes');
  });

  test('a request without a reply times out', async () => {
    await expect(client.heal({}, 1)).rejects.toMatchObject({ code: 'agent-timeout' });
  });

  test("an event with Unicode's separators stays one line", async () => {
    const event = { event: 'tap', text: 'a\u2028b\u2029c' };
    expect(lineOf(event)).toMatch(/^.*\n$/);
    say(event);
    await expect.poll(() => events).toEqual([event]);
  });

  test('an event that is cut off is reported without its content', async () => {
    output.end('{"event":"tap","values":["letmein');
    await expect.poll(() => events).toEqual([{ event: 'unreadable', line: '{"event":"tap"' }]);
  });

  test('events and unreadable lines are reported', async () => {
    say({ event: 'ready' });
    output.write('nonsense\n');
    await expect.poll(() => events.length).toBe(2);
    expect(events).toEqual([{ event: 'ready' }, { event: 'unreadable', line: 'nonsense' }]);
  });

  test('pending and later requests fail when the connection closes', async () => {
    const reply = client.heal();
    output.end();
    await expect(reply).rejects.toMatchObject({ code: 'agent-gone' });
    await expect(client.stats()).rejects.toMatchObject({ code: 'agent-gone' });
    expect(gone).toEqual(['n1: the agent in its holder is gone: its connection was closed']);
  });

  test('an agent that has given up its lease counts as gone', async () => {
    const reply = client.heal();
    say({ event: 'healed', why: 'no request arrived for 20000 ms' });
    await expect(reply).rejects.toMatchObject({ code: 'agent-gone' });
    expect(gone).toEqual([
      'n1: the agent in its holder is gone: it has given up its lease: no request arrived for 20000 ms',
    ]);
  });

  test('an agent that exits with the run is not reported as lost', async () => {
    await client[Symbol.asyncDispose]();
    output.end();
    await expect(client.stats()).rejects.toMatchObject({ code: 'agent-gone' });
    expect(gone).toEqual([]);
  });
});

test('a dispatcher passes only valid requests to its handlers', async () => {
  const perform = dispatcher({ truncate: AGENT_REQUESTS.truncate }, { truncate: (question) => question });
  expect(await perform({ id: 1, op: 'truncate', path: 'x', length: 0 })).toEqual({ path: 'x', length: 0 });
  expect(await perform({ op: 'ping' })).toEqual({});
  await expect(perform({ op: 'truncate', path: 'x', length: -1 })).rejects.toThrow('length');
  for (const op of ['fill', 'toString', undefined]) await expect(perform({ op })).rejects.toThrow('unknown request');
});
