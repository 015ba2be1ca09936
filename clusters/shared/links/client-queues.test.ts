// @module-tag own-process
import { EventEmitter } from 'node:events';
import { PassThrough } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { ClientQueues } from './client-queues.js';

const { spawn } = vi.hoisted(() => ({ spawn: vi.fn<() => unknown>() }));
vi.mock('../../../src/internal.js', async (original) => ({ ...(await original<object>()), spawn }));
vi.mock('../helpers/run-tool.js', async (original) => ({ ...(await original<object>()), run: async () => '' }));

/** Stands for a queue program on a busy machine, which gets no further until it is asked something. */
class SlowProgram extends EventEmitter {
  readonly stdin = new PassThrough().on('data', (request) => this.#answer(String(request)));
  readonly stdout = new PassThrough();
  readonly stderr = new PassThrough();
  isDying = false;
  #unsaid = '';

  /** The client has its reset from now on. */
  cut(): void {
    this.#unsaid += 'hit 900 1 0 0 7001 \n';
  }

  #answer(request: string): void {
    const reply = request.startsWith('set') ? 'ready' : 'stats';
    this.stdout.write(this.#unsaid + (this.isDying ? '' : `${reply}\n`));
    this.#unsaid = '';
    if (this.isDying) this.stdout.end().on('end', () => this.emit('close', null, 'SIGKILL'));
  }
}

async function cutting() {
  const program = new SlowProgram();
  spawn.mockReturnValue(program);
  const { handlers } = new ClientQueues(() => undefined);
  await handlers.applyClientLinks({ peers: [], requests: { action: 'cut', share: 1, most: 10 } });
  return { program, takeHits: async () => (await handlers.takeClientHits({})).hits };
}

it('gives each hit that a client may have noticed, however late the program reports it', async () => {
  const { program, takeHits } = await cutting();
  program.cut();
  expect(await takeHits()).toMatchObject([{ port: 7001, isReply: false }]);
  expect(await takeHits()).toEqual([]);
});

it('gives the last hits of a program that dies', async () => {
  const { program, takeHits } = await cutting();
  program.cut();
  program.isDying = true;
  expect(await takeHits()).toHaveLength(1);
  expect(await takeHits()).toEqual([]);
});

it('has no hits before the first fault', async () => {
  const { handlers } = new ClientQueues(() => undefined);
  expect((await handlers.takeClientHits({})).hits).toEqual([]);
});
