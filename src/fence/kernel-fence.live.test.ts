import { spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type AddressInfo, type ListenOptions } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { KernelFence, supervisorOf, type Attempt, type Permit, type Settings } from './kernel-fence.js';

const obstacle = KernelFence.obstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;

function scratch(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'fence é ')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

async function fenced(line: string, permit: Permit, cwd = scratch(), settings: Settings = {}) {
  const attempts: Attempt[] = [];
  using fence = new KernelFence((attempt) => {
    attempts.push(attempt);
    return permit(attempt);
  });
  const [file, ...args] = [...supervisorOf(fence, { watchesFiles: true, ...settings }), 'sh', '-c', line];
  return { attempts, ...(await execa(file, args, { cwd, reject: false, all: true })) };
}

async function listen(options: ListenOptions) {
  const seen = { connections: 0, port: 0 };
  const server = createServer((socket) => {
    seen.connections++;
    socket.on('error', () => undefined).end('hello');
  });
  await once(server.listen(options), 'listening');
  onTestFinished(() => void server.close());
  seen.port = (server.address() as AddressInfo).port;
  return seen;
}

const python = (code: string): string => `python3 -B -c 'from socket import *; ${code}'`;

/** `received` sends a datagram of its own, which arrives after all earlier ones. */
async function receiver() {
  const socket = createSocket('udp4').bind(0, '127.0.0.1');
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');
  const { port } = socket.address();
  const texts: string[] = [];
  socket.on('message', (bytes) => texts.push(String(bytes)));
  const received = async (): Promise<readonly string[]> => {
    socket.send('last', port, '127.0.0.1');
    await expect.poll(() => texts.at(-1)).toBe('last');
    return texts.slice(0, -1);
  };
  return { port, received };
}

const DATAGRAMS: Record<string, (port: number) => string> = {
  sendto: (port) => python(`assert socket(type=SOCK_DGRAM).sendto(b"x", ("127.0.0.1", ${port})) == 1`),
  sendmsg: (port) => python(`assert socket(type=SOCK_DGRAM).sendmsg([b"", b"x"], [], 0, ("127.0.0.1", ${port})) == 1`),
  'a duplicated socket': (port) =>
    python(`socket(type=SOCK_DGRAM).dup().sendmsg([b"x"], [], 0, ("127.0.0.1", ${port}))`),
  'a program with many open files': (port) =>
    python(
      `files = [socket() for _ in range(850)]; socket(type=SOCK_DGRAM).sendmsg([b"x"], [], 0, ("127.0.0.1", ${port}))`,
    ),
  'a connected socket': (port) => `bash -c 'printf x > /dev/udp/127.0.0.1/${port}'`,
  'Node.js': (port) =>
    `${process.execPath} -e 'const s = dgram.createSocket("udp4");
      for (const last of [0, 1]) s.send("x", ${port}, (error) => { assert(!error); if (last) s.close(); })'`,
};

describe.skipIf(obstacle !== undefined)(`the kernel's fence${skipped}`, { tags: 'essential' }, () => {
  it.each([true, false])('lets a connection through only with permission: %s', async (isAllowed) => {
    const server = await listen({ host: '127.0.0.1', port: 0 });
    const line = python(`print(create_connection(("127.0.0.1", ${server.port})).recv(5))`);
    const { all, attempts } = await fenced(line, async ({ kind }) => kind !== 'tcp' || isAllowed);
    expect(attempts).toContainEqual(expect.objectContaining({ kind: 'tcp', host: '127.0.0.1', port: server.port }));
    expect(all).toContain(isAllowed ? 'hello' : 'Connection refused');
    expect(server.connections).toBe(isAllowed ? 1 : 0);
  });

  it('holds a descendant that has left its session and its environment', async () => {
    const folder = scratch();
    const server = await listen({ path: join(folder, 's') });
    symlinkSync('s', join(folder, 'link'));
    const client = `${process.execPath} -e 'require("net").connect("link").on("error", (e) => console.log(e.code))'`;
    const { stdout, attempts } = await fenced(`(setsid env -i ${client} &) | cat`, () => false, folder);
    expect(attempts).toContainEqual({ kind: 'socket', path: join(folder, 's') });
    expect({ stdout, ...server }).toMatchObject({ stdout: 'ECONNREFUSED', connections: 0 });
  });

  describe.each(Object.entries(DATAGRAMS))('a datagram from %s', (_, lineFor) => {
    it.each([true, false])('arrives only with permission, and causes no error: %s', async (isAllowed) => {
      const { port, received } = await receiver();
      const { exitCode, all, attempts } = await fenced(lineFor(port), ({ kind }) => kind !== 'udp' || isAllowed);
      expect(exitCode, all).toBe(0);
      const asked = { kind: 'udp', host: '127.0.0.1', port, ...(!isAllowed && { sends: true }) };
      expect(attempts).toContainEqual(expect.objectContaining(asked));
      expect(new Set(await received())).toEqual(new Set(isAllowed ? ['x'] : []));
    });
  });

  it('lets a program learn its own address from a UDP socket that may not send', async () => {
    const line = python('s = socket(type=SOCK_DGRAM); s.connect(("127.0.0.1", 9)); print(s.getsockname()[0])');
    const { stdout, attempts } = await fenced(line, () => false);
    expect(stdout).toBe('127.0.0.1');
    expect(attempts).toEqual([expect.objectContaining({ kind: 'udp', sends: false })]);
  });

  it.runIf(process.arch === 'x64')('kills a program at its first 32-bit call', async ({ skip }) => {
    const cwd = scratch();
    writeFileSync(join(cwd, 'old.c'), 'void _start(void) { __asm__("int $0x80" : : "a"(1), "b"(0)); }');
    const build = spawnSync('sh', ['-c', 'cc -m32 -nostdlib -static -o old old.c && ./old'], { cwd });
    skip(build.status !== 0, 'missing: 32-bit programs');
    const { signal, attempts } = await fenced('exec ./old', () => false, cwd);
    expect({ signal, attempts }).toEqual({ signal: 'SIGKILL', attempts: [{ kind: '32-bit', program: 'old' }] });
  });

  it.each([
    'echo x > data/kept',
    'echo x >> link',
    'rm -rf data',
    'cd data && mv kept other',
    'echo x > new && mv new data/kept',
    'truncate -s 0 data/kept',
    'exec 3< data/kept; echo x > /proc/self/fd/3',
  ])('keeps a file from: %s', async (line) => {
    const folder = scratch();
    const path = join(folder, 'data/kept');
    mkdirSync(join(folder, 'data'));
    writeFileSync(path, 'mine');
    symlinkSync(path, join(folder, 'link'));
    const { all } = await fenced(line, (attempt) => attempt.kind === 'file' && attempt.path !== path, folder);
    expect(all).toContain('Permission denied');
    expect(readFileSync(path, 'utf8')).toBe('mine');
  });

  it.each(['rm -rf link empty', 'ln -sfn other link; rmdir empty'])(
    'keeps links and empty folders from: %s',
    async (line) => {
      const folder = scratch();
      const paths = ['link', 'empty'].map((name) => join(folder, name));
      mkdirSync(join(folder, 'empty'));
      symlinkSync('empty', join(folder, 'link'));
      await fenced(line, (attempt) => attempt.kind === 'file' && !paths.includes(attempt.path), folder);
      expect(realpathSync(join(folder, 'link'))).toBe(join(folder, 'empty'));
    },
  );

  it.each([
    'chmod 600 kept',
    'chmod -R go-r .',
    'chown 12345 link',
    'chgrp -h 12345 kept',
    python('import os; os.fchmod(os.open("kept", os.O_RDONLY), 0o600)'),
    python('import os; os.fchown(os.open("kept", os.O_RDONLY), 12345, -1)'),
    python('import os; os.setxattr("kept", "user.note", b"x")'),
  ])('keeps the permissions and the owner of a file from: %s', async (line) => {
    const folder = scratch();
    const path = join(folder, 'kept');
    writeFileSync(path, 'mine', { mode: 0o644 });
    symlinkSync(path, join(folder, 'link'));
    const { mode, uid, gid } = statSync(path);
    const { attempts, all } = await fenced(line, () => false, folder);
    expect(attempts).toContainEqual({ kind: 'file', path });
    expect(all).toContain('Permission denied');
    expect(statSync(path)).toMatchObject({ mode, uid, gid });
  });

  it.each(['rm -f s', 'mv s other', 'touch new && mv new s', 'chmod 0 s'])('keeps a socket from: %s', async (line) => {
    const folder = scratch();
    const path = join(folder, 's');
    await listen({ path });
    const { mode } = statSync(path);
    const { attempts } = await fenced(line, (attempt) => attempt.kind === 'file' && attempt.path !== path, folder);
    expect(attempts).toContainEqual({ kind: 'file', path });
    expect(statSync(path).mode).toBe(mode);
  });

  it('does not ask about a mode or an owner that a file has already', async () => {
    const folder = scratch();
    writeFileSync(join(folder, 'script'), '', { mode: 0o700 });
    const result = await fenced('chmod u+x script && chown "$(id -u)" script', () => false, folder);
    expect(result).toMatchObject({ exitCode: 0, attempts: [] });
  });

  it('leaves a program free with the files that it has made', async () => {
    const folder = scratch();
    const ownSinceMs = statSync(folder).birthtimeMs + 1;
    const line = [
      // The clock of a file system moves in steps.
      python(`import time; time.sleep(0.05); socket(AF_UNIX).bind("s")`),
      'mkdir a && mkfifo a/pipe && echo 1 > a/file && echo 2 > a/file && ln -s file a/link && mv s a',
      'chmod -R go= a && tar cf a.tar a && cp -a a b && rm -r a && tar xpf a.tar && mv a b && rm -r b',
    ].join(' && ');
    const { all, exitCode, attempts } = await fenced(line, () => false, folder, { ownSinceMs });
    expect({ exitCode, attempts }, all).toEqual({ exitCode: 0, attempts: [] });
  });

  it('asks neither about new files, nor twice about what is allowed', async () => {
    const folder = scratch();
    const { attempts } = await fenced('echo 1 > a; echo 2 > b; echo 3 >> b; echo 4 >> b', () => true, folder);
    expect(attempts).toEqual([{ kind: 'file', path: join(folder, 'b') }]);
  });

  it('asks about a folder that is moved', async () => {
    const folder = scratch();
    const { attempts } = await fenced('mkdir a && mv a b', () => true, folder);
    expect(attempts).toEqual([{ kind: 'file', path: join(folder, 'a') }]);
  });

  it('does not let a signal interrupt a call that waits for its answer', async () => {
    const folder = scratch();
    const script = 'import os, signal; signal.signal(10, lambda *_: 0); print(os.getpid(), file=open("pid", "w"))';
    const signalFirst = async (): Promise<boolean> => {
      await execa('kill', ['-USR1', readFileSync(join(folder, 'pid'), 'utf8').trim()]);
      return true;
    };
    const permit: Permit = (attempt) => attempt.kind !== 'file' || !attempt.path.endsWith('/pid') || signalFirst();
    const { exitCode, all } = await fenced(`python3 -B -c '${script}; os.unlink("pid")'`, permit, folder);
    expect(exitCode, all).toBe(0);
  });

  it('refuses if the question cannot be answered', async () => {
    const { all } = await fenced('echo 1 > a; echo 2 > a', () => Promise.reject(new Error('broken')));
    expect(all).toContain('Permission denied');
  });

  it('ends as the program does', async () => {
    expect(await fenced('exit 3', () => true)).toMatchObject({ exitCode: 3 });
    expect(await fenced('kill -SEGV $$', () => true)).toMatchObject({ signal: 'SIGSEGV' });
  });

  it('passes a signal on to a program that it stands in for', async () => {
    using fence = new KernelFence(() => true);
    const [file, ...args] = supervisorOf(fence, { standsIn: true });
    const script = 'trap "exit 7" TERM; echo up; while :; do sleep 0.05; done';
    const running = execa(file, [...args, 'sh', '-c', script], { reject: false });
    await once(running.stdout, 'data');
    process.kill(running.pid as number, 'SIGTERM');
    expect(await running).toMatchObject({ exitCode: 7 });
  });

  it("leaves the program's environment and signals as they are", async () => {
    using fence = new KernelFence(() => true);
    const argv = ['/bin/sh', '-c', 'env; grep SigIgn /proc/self/status'] as const;
    const outputOf = async ([file, ...args]: readonly [string, ...string[]]) =>
      (await execa(file, args, { env: { A: 'é=1' }, extendEnv: false })).stdout;
    expect(await outputOf([...supervisorOf(fence), ...argv])).toBe(await outputOf(argv));
  });
});

describe('the supervisor', () => {
  for (const [checker, ...options] of [
    ['flake8', '--isolated', '--jobs=1', '--max-line-length=120'],
    ['mypy', '--strict', '--cache-dir=/dev/null'],
  ] as const) {
    const isMissing = spawnSync(checker, ['--version']).status !== 0;
    it.skipIf(isMissing)(`passes ${checker}${isMissing ? ` (skipped: missing: ${checker})` : ''}`, async () => {
      const cwd = join(import.meta.dirname, 'fence-supervisor');
      const { exitCode, all } = await execa(checker, [...options, '.'], { cwd, reject: false, all: true });
      expect(exitCode, all).toBe(0);
    });
  }
});
