import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Docker from 'dockerode';
import { expect, it, onTestFinished } from 'vitest';
import { realClock, type Clock, type TeardownStage } from '../../../src/internal.js';
import { attach } from '../program/exec.js';
import { followLog } from '../program/log.js';
import { agentFor } from './agent.js';
import { holdLifeline } from './lifeline.js';

type Answer = (response: ServerResponse, attempt: number) => void;

/** An engine on which only the path that ends with `word` has an answer of its own. */
async function fakeEngine(word = 'nothing', answer: Answer = () => undefined) {
  const folder = mkdtempSync(join(tmpdir(), 'fl-lifeline-'));
  const path = join(folder, 'socket');
  const state = { attempts: 0, isSilent: false, canaries: 0 };
  const attached: IncomingMessage['socket'][] = [];
  const server = createServer(({ url = '' }, response) => {
    if (state.isSilent) return;
    if (url.startsWith(`/v1.41/containers/c1/${word}`)) return answer(response, ++state.attempts);
    if (!url.includes('/events')) return void response.end('OK');
    state.canaries++;
    response.flushHeaders();
  }).on('upgrade', ({ socket }: IncomingMessage) => {
    attached.push(socket);
    socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
  });
  const cut = (): void => {
    server.closeAllConnections();
    for (const socket of attached) socket.destroy();
  };
  onTestFinished(() => {
    server.close();
    cut();
    rmSync(folder, { recursive: true });
  });
  await once(server.listen(path), 'listening');
  const agent = agentFor({ kind: 'socket', path, source: 'the test' });
  const docker = new Docker({
    socketPath: path,
    host: undefined,
    protocol: 'http',
    version: 'v1.41',
    agent,
  } as Docker.DockerOptions);
  return { docker, container: docker.getContainer('c1'), folder, server, state, cut };
}

/** Holds a lifeline whose pauses are twenty times as short. */
function hold(docker: Docker) {
  const real = realClock();
  const clock: Clock = { ...real, sleep: (ms, signal) => real.sleep(ms / 20, signal) };
  const steps = new Map<TeardownStage, () => PromiseLike<void> | void>();
  const losses: Error[] = [];
  const defer = (stage: TeardownStage, step: () => PromiseLike<void> | void): void => void steps.set(stage, step);
  holdLifeline({ docker, describe: 'here' }, clock, { defer, onLost: (error) => losses.push(error) });
  onTestFinished(async () => steps.get('disconnect')?.());
  return { losses, confirm: async () => steps.get('stop')?.() };
}

const breakOff = (response: ServerResponse, start = ' '): void => void response.write(start, () => response.destroy());

it('fails a request whose response breaks off', async () => {
  const { container } = await fakeEngine('wait', (response) => breakOff(response));
  await expect(container.wait()).rejects.toMatchObject({ code: 'ECONNRESET' });
});

it('resumes a wait', async () => {
  const { docker, container } = await fakeEngine('wait', (response, attempt) =>
    attempt < 3 ? breakOff(response) : response.end('{"StatusCode":7}'),
  );
  const { confirm } = hold(docker);
  expect(await container.wait()).toEqual({ StatusCode: 7 });
  await expect(confirm()).resolves.toBeUndefined();
});

it('resumes a log without losing or repeating a byte', async () => {
  const { container, folder, state } = await fakeEngine('logs', (response, attempt) =>
    attempt === 1 ? breakOff(response, 'one\ntw') : response.end('one\ntwo\nthree'),
  );
  const over = expect.poll(() => state.attempts, { timeout: 10_000 }).toBeGreaterThan(1);
  await followLog(container, join(folder, 'log'), { tty: true, redact: String, since: '0', over: over.then(String) });
  expect(readFileSync(join(folder, 'log'), 'utf8')).toBe('one\ntwo\nthree');
});

it('voids the run instead of repeating a request that may have taken effect', async () => {
  const { docker, container, state } = await fakeEngine('start', (response) => response.destroy());
  const { confirm, losses } = hold(docker);
  await expect(container.start()).rejects.toThrow('A connection to the Docker engine was closed');
  expect([state.attempts, losses.length]).toEqual([1, 1]);
  await expect(confirm()).rejects.toMatchObject({ code: 'cluster-gone', exitCode: 255 });
});

it('voids the run if an attached stream is closed together with other connections', async () => {
  const { docker, container, state, cut } = await fakeEngine();
  const { confirm } = hold(docker);
  const stream = (await attach(container, true)).resume();
  await expect.poll(() => state.canaries).toBe(1);
  await confirm();
  cut();
  await once(stream, 'close');
  await expect.poll(() => confirm().catch(String)).toContain('the stream of a helper or a command');
});

it.each(['is silent', 'refuses connections'])('ends every request and the run if the engine %s', async (how) => {
  const { docker, container, server, state, cut } = await fakeEngine('wait', (response) => response.flushHeaders());
  const { confirm, losses } = hold(docker);
  const waiting = container.wait() as Promise<unknown>;
  await expect.poll(() => state.attempts).toBe(1);
  state.isSilent = true;
  if (how !== 'is silent') {
    server.close();
    cut();
  }
  const gone = /^The Docker engine has not answered since second \d+/;
  await expect(waiting).rejects.toThrow(gone);
  await expect(confirm()).rejects.toThrow(gone);
  expect(losses[0]?.message).toMatch(gone);
});
