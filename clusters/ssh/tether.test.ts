import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import type { ClientChannel } from 'ssh2';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { realClock, waitUntil } from '../../src/internal.js';
import { connectHelper } from '../shared/helpers/helper-client.js';
import { Conversation } from './host/conversation.js';
import { KEEPER_REQUESTS, type KeeperClient } from './host/keeper-requests.js';
import { Tether } from './tether.js';

const clock = realClock();

/** Both ends of a conversation, over connections that a test breaks. */
describe('a conversation with a keeper', () => {
  let folder: string;
  let server: Server;
  let conversation: Conversation;
  let tether: Tether;
  let client: KeeperClient;
  let events: Readonly<Record<string, unknown>>[];
  let gone: string[];
  let sockets: Socket[];
  let reachable: boolean;
  let answers: boolean;
  const carriedOut: string[] = [];
  let release: () => void;

  beforeEach(async () => {
    [folder, events, gone, sockets, reachable, answers] = [
      mkdtempSync(join(tmpdir(), 'fl-tether-')),
      [],
      [],
      [],
      true,
      true,
    ];
    carriedOut.length = 0;
    const held = new Promise<void>((resolve) => (release = resolve));
    conversation = new Conversation(async (request) => {
      if (request.op === 'ping') return {};
      carriedOut.push(String(request.op));
      if (request.op === 'state') await held;
      return 'running';
    });
    server = createServer((socket) =>
      answers
        ? conversation.attach(
            socket,
            () => undefined,
            () => undefined,
          )
        : void socket.on('error', () => undefined).end('Welcome\n'),
    );
    await new Promise<void>((resolve) => void server.listen(join(folder, 'socket'), resolve));
    const open = async (): Promise<ClientChannel> => {
      if (!reachable) throw new Error('no route');
      const socket = connect(join(folder, 'socket'));
      sockets.push(socket);
      return Object.assign(socket, { stderr: new PassThrough() }) as unknown as ClientChannel;
    };
    tether = new Tether({ open, patienceMs: 1000, clock, log: () => undefined });
    client = connectHelper(KEEPER_REQUESTS, {
      name: 'n1',
      input: tether.input,
      output: tether.output,
      onEvent: (event) => events.push(event),
      onGone: (error) => gone.push(error.message),
    });
    await tether.start();
  });

  afterEach(async () => {
    await client[Symbol.asyncDispose]();
    tether.close();
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
    rmSync(folder, { recursive: true, force: true });
  });

  it('executes a request once, even if the connection breaks before the reply', async () => {
    const answer = client.state();
    await waitUntil('the request', () => carriedOut.length > 0, { clock, timeoutMs: 60_000 });
    sockets[0]?.destroy();
    await waitUntil('another connection', () => sockets.length > 1, { clock, timeoutMs: 60_000 });
    release();
    expect(await answer).toBe('running');
    expect(carriedOut).toEqual(['state']);
  });

  it('executes it once, even after a thousand other replies', async () => {
    const answer = client.state();
    await Promise.all(Array.from({ length: 1000 }, () => client.ping()));
    sockets[0]?.destroy();
    await waitUntil('another connection', () => sockets.length > 1, { clock, timeoutMs: 60_000 });
    await client.ping();
    release();
    expect(await answer).toBe('running');
    expect(carriedOut).toEqual(['state']);
  });

  it('delivers each event once, including those sent while disconnected', async () => {
    conversation.tell({ event: 'first' });
    await waitUntil('the event', () => events.length > 0, { clock, timeoutMs: 60_000 });
    sockets[0]?.destroy();
    conversation.tell({ event: 'second' });
    await waitUntil('the other event', () => events.length > 1, { clock, timeoutMs: 60_000 });
    expect(events.map(({ event }) => event)).toEqual(['first', 'second']);
  });

  it('ends with an error if the host is unreachable for too long', async () => {
    reachable = false;
    sockets[0]?.destroy();
    await waitUntil('the end', () => gone.length > 0, { clock, timeoutMs: 60_000 });
    expect(gone).toEqual([expect.stringContaining('could not be reached for 1 s: no route')]);
    await expect(client.state()).rejects.toThrow('gone');
  });

  it('ends after a few attempts if connections keep closing without a reply', async () => {
    answers = false;
    sockets[0]?.destroy();
    await waitUntil('the end', () => gone.length > 0, { clock, timeoutMs: 60_000 });
    expect(gone).toEqual([expect.stringContaining('could not be reached for 1 s')]);
    expect(sockets.length).toBeLessThan(7);
  });
});
