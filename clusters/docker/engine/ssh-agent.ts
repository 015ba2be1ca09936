import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { Agent } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Duplex, type DuplexOptions } from 'node:stream';
import { FaultlineError, ownCall, spawn, stretched } from '../../../src/internal.js';
import { Lanes } from '../../shared/async.js';
import { tryOr } from '../../shared/fallback.js';
import type { EngineAddress } from './address.js';

const CONNECT_MS = 5000;
/** Idle connections close after this time. */
const IDLE_MS = 15_000;
/** By default, sshd begins to drop connections when ten are logging in at once. */
const LOGINS_AT_ONCE = 4;
const KEPT_CHARACTERS = 2000;
/** macOS has 104 bytes for a socket's path. ssh appends 17 characters while it sets up, and a NUL follows. */
const LONGEST_CONTROL_PATH = 104 - 17 - 1;

/**
 * An HTTP agent that connects through `ssh <host> docker system dial-stdio`, like the docker command, so ssh's keys,
 * known hosts and configuration apply. Consecutive requests reuse a session, and sessions share a connection up to the
 * server's limit. ssh never prompts (BatchMode), so a key with a passphrase needs an SSH agent. A connection that ends
 * early fails with ssh's error output.
 */
export function sshAgent(address: Extract<EngineAddress, { kind: 'ssh' }>): Agent {
  const agent = new Agent({ keepAlive: true, maxFreeSockets: 8 });
  const target = address.user === undefined ? address.host : `${address.user}@${address.host}`;
  const args = [
    '-o',
    'BatchMode=yes',
    '-o',
    `ConnectTimeout=${stretched(CONNECT_MS) / 1000}`,
    ...sharing(),
    '-T',
    ...(address.port === undefined ? [] : ['-p', String(address.port)]),
    '--',
    target,
    'docker',
    ...(address.socket === undefined ? [] : [`--host=unix://${address.socket}`]),
    'system',
    'dial-stdio',
  ];
  const lanes = new Lanes(LOGINS_AT_ONCE);
  const createConnection = (_options: unknown, use: (error: unknown, connection?: Duplex) => void): void => {
    const logIn = async (): Promise<void> => {
      const connection = connectionOf(args);
      use(null, connection);
      await loginOf(connection);
    };
    lanes.run(() => logIn().catch(use));
  };
  return Object.assign(agent, { createConnection });
}

/** Resolves when the engine's first answer shows that ssh has logged in. Some answers take long, so it gives up. */
function loginOf(connection: Duplex): Promise<void> {
  return new Promise((resolve) => {
    connection.once('answered', resolve).once('close', resolve);
    setTimeout(resolve, stretched(CONNECT_MS)).unref();
  });
}

/** Options for multiplexing all sessions over one connection, or none if there is no place for the control socket. */
function sharing(): readonly string[] {
  // The OpenSSH of Windows cannot share a connection.
  if (process.platform === 'win32') return [];
  const socket = controlPath([tmpdir(), '/tmp']);
  if (socket === undefined) return [];
  process.once('exit', () => rmSync(dirname(socket), { recursive: true, force: true }));
  return [
    '-o',
    'ControlMaster=auto',
    '-o',
    `ControlPath=${socket}`,
    '-o',
    `ControlPersist=${stretched(IDLE_MS) / 1000}`,
  ];
}

/**
 * Creates a private folder below the first parent that ssh can use, and returns the path for a socket in it. ssh
 * interprets spaces, quotes, `%` and `$` in the path.
 */
export function controlPath(parents: readonly string[]): string | undefined {
  const fits = (parent: string): boolean =>
    /^\/[\w/.+@-]*$/.test(parent) && join(parent, 'fl-ssh-XXXXXX', 'socket').length <= LONGEST_CONTROL_PATH;
  for (const parent of parents.filter(fits)) {
    const folder = tryOr(() => mkdtempSync(join(parent, 'fl-ssh-')), undefined);
    if (folder !== undefined) return join(folder, 'socket');
  }
  return undefined;
}

/** A stream with the socket methods that an HTTP agent needs. It keeps the process alive only while in use. */
class SshStream extends Duplex {
  readonly #handles: readonly { ref(): void; unref(): void }[];
  #idle: NodeJS.Timeout | undefined;

  constructor(child: ChildProcessWithoutNullStreams, options: DuplexOptions) {
    super(options);
    this.#handles = [child, child.stdin, child.stdout, child.stderr] as unknown as readonly {
      ref(): void;
      unref(): void;
    }[];
  }

  ref(): this {
    clearTimeout(this.#idle);
    for (const handle of this.#handles) handle.ref();
    return this;
  }

  unref(): this {
    for (const handle of this.#handles) handle.unref();
    this.#idle = setTimeout(() => this.destroy(), stretched(IDLE_MS)).unref();
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  setTimeout(): this {
    return this;
  }
}

function connectionOf(args: readonly string[]): Duplex {
  // Detached, so that ssh survives Ctrl-C: cleanup still needs the engine. It exits when its standard input closes.
  const child = spawn('ssh', args, { stdio: ['pipe', 'pipe', 'pipe'], detached: true });
  let said = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    said = (said + text).slice(-KEPT_CHARACTERS);
  });
  const stream = new SshStream(child, {
    read: () => child.stdout.resume(),
    write: (chunk, _encoding, callback) => child.stdin.write(chunk, callback),
    final: (callback) => child.stdin.end(callback),
    destroy: (error, callback) => {
      child.kill();
      callback(error);
    },
  });
  child.stdin.on('error', (error) => stream.destroy(error));
  child.stdout.once('data', () => stream.emit('answered'));
  child.stdout.on('data', (chunk: Buffer) => {
    if (!stream.push(chunk)) child.stdout.pause();
  });
  child.on('error', (error) => stream.destroy(error));
  child.on('close', (code) => {
    if (code === 0) stream.push(null);
    else
      stream.destroy(
        new FaultlineError(
          'ssh-failed',
          `ssh exited with ${code ?? 'a signal'}: ${said.trim() === '' ? 'no output' : said.trim()}`,
        ),
      );
  });
  return stream;
}

/** Resolves an alias from the ssh configuration to the host on which ports are published. Falls back to `name`. */
export async function sshHostname(name: string): Promise<string> {
  const { execa } = await import('execa');
  const { stdout, failed } = await ownCall(() =>
    execa('ssh', ['-G', '--', name], {
      reject: false,
      timeout: stretched(CONNECT_MS),
      stdin: 'ignore',
    }),
  );
  const found = failed ? undefined : /^hostname (\S+)$/m.exec(stdout)?.[1];
  return found ?? name;
}
