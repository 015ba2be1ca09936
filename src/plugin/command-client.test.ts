import { describe, expect, it } from 'vitest';
import type { Node } from '../control/cluster.js';
import { parseJson } from '../history/json.js';
import type { Client } from './client.js';
import type { Run } from './run-context.js';
import { defineCommandClient } from './command-client.js';

const logged: string[] = [];
const RUN = {
  system: { name: 'mydb', ports: ['client'] },
  systemOptions: { fast: true },
  log: (line: string) => void logged.push(line),
} as unknown as Run;
const NODE = { name: 'n1', endpoint: () => ({ host: '127.0.0.1', port: 7001 }) } as unknown as Node;
const never = new AbortController().signal;

/** Answers what the body makes of each call. */
function program(body: string): readonly [string, ...string[]] {
  return [
    process.execPath,
    '-e',
    `require('readline').createInterface(process.stdin).on('line', (line) => { const call = JSON.parse(line); ` +
      'const answer = (rest) => console.log(JSON.stringify({ id: call.id, ...rest })); ' +
      `if (call.f === 'open') globalThis.opened = call; ${body} })`,
  ];
}

async function open(body: string): Promise<Client> {
  return defineCommandClient({ command: program(body) }).open({ node: NODE, process: 0, thread: 0 }, RUN, never);
}

const OPENS = "if (call.f === 'open') return answer({ type: 'ok' });";

describe('a client that is a program', () => {
  it('is told its node and the options, and gives outcomes', async () => {
    await using client = await open(
      `${OPENS} if (call.f === 'read') return answer({ type: 'ok', value: globalThis.opened }); answer(call.f === ` +
        `'write' ? { type: 'ok' } : { type: 'fail', error: 'cas-mismatch', message: 'it holds 3' });`,
    );
    expect(await client.invoke({ f: 'read', key: 'k', value: null }, never)).toEqual({
      type: 'ok',
      value: {
        id: 0,
        f: 'open',
        node: 'n1',
        endpoints: { client: { host: '127.0.0.1', port: 7001 } },
        options: { fast: true },
      },
    });
    expect(await client.invoke({ f: 'write', key: 'k', value: 5 }, never)).toEqual({ type: 'ok', value: 5 });
    expect(await client.invoke({ f: 'cas', key: 'k', value: [1, 2] }, never)).toEqual({
      type: 'fail',
      error: { code: 'cas-mismatch', message: 'it holds 3' },
    });
  });

  it('is asked with, and answers, numbers that a double cannot hold', async () => {
    await using client = await open(`${OPENS} console.log(line.replace('"f"', '"type":"ok","f"'));`);
    const outcome = await client.invoke({ f: 'write', key: 'k', value: [9007199254740993n, 2] }, never);
    expect(outcome).toEqual({ type: 'ok', value: parseJson('[9007199254740993,2]') });
  });

  it('that cannot connect is not opened', async () => {
    await expect(open("answer({ type: 'fail', error: 'refused', message: 'nobody listens' });")).rejects.toThrow(
      'nobody listens',
    );
  });

  it.each([
    [
      'dies',
      'process.exit(3);',
      { code: 'client-died', exitCode: 255, message: expect.stringMatching(/ended: exit code 3$/) as string },
    ],
    [
      'says something else',
      "console.log('hello');",
      {
        code: 'bad-client',
        exitCode: 254,
        message: expect.stringContaining('wrote "hello", which is no answer') as string,
      },
    ],
    ['reads nothing', "answer({ type: 'ok' });", { code: 'bad-client', exitCode: 254 }],
  ])('that %s throws: its call is in doubt', async (_, body, error) => {
    await using client = await open(`${OPENS} ${body}`);
    await expect(client.invoke({ f: 'read', key: 'k', value: null }, never)).rejects.toMatchObject(error);
  });

  it('is ended at the deadline, and does nothing more', async () => {
    await using client = await open(OPENS);
    const deadline = new AbortController();
    const call = client.invoke({ f: 'write', key: 'k', value: 1 }, deadline.signal);
    deadline.abort(new Error('too late'));
    await expect(call).rejects.toThrow('too late');
    await expect(client.invoke({ f: 'write', key: 'k', value: 2 }, never)).rejects.toThrow('too late');
  });

  it('that is not there is named', async () => {
    await expect(
      defineCommandClient({ command: ['no-such-program'] }).open({ node: NODE, process: 0, thread: 0 }, RUN, never),
    ).rejects.toThrow('the client of mydb (no-such-program) cannot be started');
  });
});
