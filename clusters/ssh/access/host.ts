import { Readable } from 'node:stream';
import type { Client, ClientChannel } from 'ssh2';
import { FaultlineError, messageOf, type ExecResult } from '../../../src/internal.js';
import { describeAddress, type HostAddress } from './address.js';
import { connect, type Credentials, inTime } from './connect.js';

const OPEN_MS = 15_000;
const COMMAND_MS = 60_000;

/** A machine reached over one SSH connection, which is reopened if it is lost. */
export class Host implements AsyncDisposable {
  readonly address: HostAddress;
  readonly name: string;
  readonly #credentials: Credentials;
  #client: Promise<Client> | undefined;
  #closed = false;

  constructor(address: HostAddress, credentials: Credentials) {
    this.address = address;
    this.name = describeAddress(address);
    this.#credentials = credentials;
  }

  /** Returns the connection. Throws the same errors as `connect`. */
  async client(): Promise<Client> {
    if (this.#closed) throw new FaultlineError('cluster-closed', `${this.name}: the cluster is shutting down`);
    if (this.#client !== undefined) return this.#client;
    const made = connect(this.address, this.#credentials);
    this.#client = made;
    const forget = (): void => {
      if (this.#client === made) this.#client = undefined;
    };
    made.then((client) => client.once('close', forget), forget);
    return made;
  }

  /** Opens a channel to a long-running command. Arguments pass through the shell unchanged. */
  async open(argv: readonly [string, ...string[]]): Promise<ClientChannel> {
    const client = await this.client();
    const opened = new Promise<ClientChannel>((resolve, reject) =>
      client.exec(commandLine(argv), (error, channel) => (error === undefined ? resolve(channel) : reject(error))),
    );
    return inTime(`${this.name}: opening a channel`, opened, OPEN_MS).catch((cause: unknown) => {
      throw cause instanceof FaultlineError
        ? cause
        : new FaultlineError('ssh-exec', `${this.name}: cannot run a command: ${messageOf(cause)}`, { cause });
    });
  }

  /**
   * Runs a command to completion. Throws FaultlineError `ssh-exec` if it cannot start or the connection is lost. In the
   * latter case, its outcome is unknown.
   */
  async run(
    argv: readonly [string, ...string[]],
    options: { readonly input?: string | Buffer | Readable; readonly timeoutMs?: number } = {},
  ): Promise<ExecResult> {
    const channel = await this.open(argv);
    const texts = [channel, channel.stderr].map((stream) => {
      const chunks: Buffer[] = [];
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
      return (): string => Buffer.concat(chunks).toString('utf8');
    });
    const ended = new Promise<number>((resolve, reject) => {
      let status: number | undefined;
      channel.on('exit', (code: number | null) => (status = code ?? 128));
      channel.on('error', reject);
      channel.on('close', () =>
        status === undefined
          ? reject(new FaultlineError('ssh-exec', `${this.name}: the connection was lost while ${argv[0]} ran`))
          : resolve(status),
      );
    });
    const { input = '' } = options;
    const fed = input instanceof Readable ? feed(input, channel) : void channel.end(input);
    const exitCode = await inTime(
      `${this.name}: ${argv[0]}`,
      Promise.all([ended, fed]).then(([status]) => status),
      options.timeoutMs ?? COMMAND_MS,
    ).finally(() => channel.destroy());
    return { exitCode, stdout: texts[0]?.() ?? '', stderr: texts[1]?.() ?? '' };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true;
    const client = await this.#client?.catch(() => undefined);
    if (client === undefined) return;
    const over = new Promise<void>((resolve) => client.once('close', () => resolve()));
    client.end();
    await inTime('the end of the connection', over, 2000).catch(() => client.destroy());
  }
}

/** Pipes input to a command. Also resolves if the command exits early, since its exit code is more informative. */
function feed(input: Readable, channel: ClientChannel): Promise<void> {
  return new Promise((resolve, reject) => {
    input.once('error', reject).once('end', resolve);
    channel.once('close', () => resolve());
    input.pipe(channel);
  });
}

/**
 * Quotes a command for the login shell, through which sshd runs every command. Each argument is single-quoted.
 * Characters that some shells interpret even there (`\` in fish, `!` in csh) are escaped outside the quotes, which all
 * common shells understand. Newlines do not work in csh, but our arguments have none.
 */
export function commandLine(argv: readonly [string, ...string[]]): string {
  return argv.map(quoted).join(' ');
}

function quoted(word: string): string {
  if (word.includes('\0')) throw new RangeError('command arguments must not contain NUL');
  return `'${word.replace(/['\\!]/g, "'\\$&'")}'`;
}
