import { describe, expect, it } from 'vitest';
import type { Node } from '../control/cluster.js';
import { parseJson } from '../history/json.js';
import type { Client } from './client.js';
import type { Run } from './system.js';
import { defineCommandClient, ClientPrograms } from './command-client.js';
import { realClock, type Clock } from '../time/clock.js';

const logged: string[] = [];
const RUN = {
  system: { name: 'mydb', ports: ['client'] },
  systemOptions: { fast: true },
  log: (line: string) => void logged.push(line),
} as unknown as Run;
const NODE = { name: 'n1', endpoint: () => ({ host: '127.0.0.1', port: 7001 }) } as unknown as Node;
const never = new AbortController().signal;

/** A program that responds to each call with the result of `body`. */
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

describe('a client program', () => {
  it("may answer with Unicode's line separators in a value", async () => {
    await using client = await open(`${OPENS} answer({ type: 'ok', value: 'a\\u2028b\\u2029c' });`);
    expect(await client.invoke({ f: 'read', key: 'k', value: null }, never)).toEqual({
      type: 'ok',
      value: 'a\u2028b\u2029c',
    });
  });

  it('receives its node and the options, and returns outcomes', async () => {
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

  it('receives and returns numbers that a double cannot hold', async () => {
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
        message: expect.stringContaining('wrote "hello", which does not answer') as string,
      },
    ],
    ['reads nothing', "answer({ type: 'ok' });", { code: 'bad-client', exitCode: 254 }],
  ])('that %s throws, so the outcome is unknown', async (_, body, error) => {
    await using client = await open(`${OPENS} ${body}`);
    await expect(client.invoke({ f: 'read', key: 'k', value: null }, never)).rejects.toMatchObject(error);
  });

  it('is killed on timeout and does nothing more', async () => {
    await using client = await open(OPENS);
    const deadline = new AbortController();
    const call = client.invoke({ f: 'write', key: 'k', value: 1 }, deadline.signal);
    deadline.abort(new Error('too late'));
    await expect(call).rejects.toThrow('too late');
    await expect(client.invoke({ f: 'write', key: 'k', value: 2 }, never)).rejects.toThrow('too late');
  });

  it('that does not exist is named in the error', async () => {
    await expect(
      defineCommandClient({ command: ['no-such-program'] }).open({ node: NODE, process: 0, thread: 0 }, RUN, never),
    ).rejects.toThrow('the client of mydb (no-such-program) cannot be started');
  });
});

const NODES = ['n1', 'n2'].map(
  (name) => ({ name, endpoint: () => ({ host: '127.0.0.1', port: 7001 }) }) as unknown as Node,
);
const [N1, N2] = NODES as [Node, Node];
const ANSWERS_OK = "console.log(JSON.stringify({ id: call.id, type: 'ok' }))";

/** With a stopped clock, every program counts as fast. */
const STILL: Partial<Clock> = { now: () => 0 };

/** The programs of a run with three clients. Each prints its process ID, then handles calls with `body`. */
function programsOf(
  body: string,
  clock = STILL,
): { readonly programs: ClientPrograms; readonly pids: () => readonly number[] } {
  const logged: string[] = [];
  const run = {
    system: { name: 'mydb', ports: ['client'] },
    systemOptions: {},
    concurrency: 3,
    cluster: { nodes: NODES },
    clock: { ...realClock(), ...clock },
    log: (line: string) => void logged.push(line),
  } as unknown as Run;
  const program =
    `console.error('pid', process.pid); require('readline').createInterface(process.stdin).on('line', ` +
    `(line) => { const call = JSON.parse(line); ${body} })`;
  return {
    programs: new ClientPrograms([process.execPath, '-e', program], run),
    pids: () => [...logged.join('\n').matchAll(/pid (\d+)/g)].map(([, pid]) => Number(pid)),
  };
}

/** A clock that advances by one second each time it is read. */
function slowClock(): Partial<Clock> {
  let now = 0;
  return { now: () => (now += 1e9), sleep: () => Promise.resolve() };
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

it('the first clients connect before the load, and are closed if never used', async () => {
  const { programs, pids } = programsOf(ANSWERS_OK);
  await programs.begin(never);
  await expect.poll(() => pids().length).toBe(3);
  {
    await using first = await programs.open(N1, never);
    await using second = await programs.open(N1, never);
    expect(first).not.toBe(second);
    expect(pids()).toHaveLength(3);
    // n1 had two of the three.
    await using third = await programs.open(N1, never);
    expect(third).toBeDefined();
    await expect.poll(() => pids().length).toBe(4);
  }
  await expect.poll(() => pids().filter(isAlive).length).toBe(1);
  await programs.end();
  expect(pids().filter(isAlive)).toEqual([]);
});

it('a slow program gets spare processes and more time to open', async () => {
  const { programs, pids } = programsOf(ANSWERS_OK, slowClock());
  expect(programs.startMs).toBe(0);
  await programs.begin(never);
  expect(programs.startMs).toBeGreaterThanOrEqual(2000);
  await expect.poll(() => pids().length).toBe(6);
  await using ahead = await programs.open(N2, never);
  await using fromReserve = await programs.open(N2, never);
  expect(ahead).not.toBe(fromReserve);
  await expect.poll(() => pids().length).toBe(7);
  await programs.end();
  await expect.poll(() => pids().filter(isAlive).length).toBe(2);
});

it('a program that does not start is reported with its last output', async () => {
  const dies = programsOf("console.error('no such driver'); process.exitCode = 3; process.stdin.destroy()").programs;
  await expect(dies.begin(never)).rejects.toMatchObject({
    code: 'client-start',
    exitCode: 254,
    message: expect.stringMatching(
      /^the client of mydb \(.*ended: exit code 3\. Last output: no such driver$/s,
    ) as string,
  });
  const hangs = programsOf('', { within: () => AbortSignal.abort(new Error('too late')) }).programs;
  await expect(hangs.begin(never)).rejects.toMatchObject({
    code: 'client-start',
    message: expect.stringContaining('did not answer "open" within 30 s') as string,
  });
});

it('a program that cannot reach its node is retried during the load', async () => {
  const { programs, pids } = programsOf(
    "console.log(JSON.stringify({ id: call.id, type: 'fail', message: 'nobody listens' }))",
  );
  await programs.begin(never);
  await expect(programs.open(N1, never)).rejects.toThrow('nobody listens');
  expect(pids().filter(isAlive)).toEqual([]);
});
