import { Readable } from 'node:stream';
import type { Client, ClientChannel } from 'ssh2';
import { FaultlineError, messageOf, type ExecResult } from '../../../src/index.js';
import { describeAddress, type HostAddress } from './address.js';
import { connect, type Credentials, inTime } from './connect.js';

const OPEN_MS = 15_000;
const COMMAND_MS = 60_000;

/** A machine that is reached over ssh: one connection, made anew when it is lost. */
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

  /** The connection. Throws what `connect` throws. */
  async client(): Promise<Client> {
    if (this.#closed) throw new FaultlineError('cluster-closed', `${this.name}: the cluster is being taken down`);
    if (this.#client !== undefined) return this.#client;
    const made = connect(this.address, this.#credentials);
    this.#client = made;
    const forget = (): void => {
      if (this.#client === made) this.#client = undefined;
    };
    made.then((client) => client.once('close', forget), forget);
    return made;
  }

  /** A channel to a command that goes on. The words get past the shell as they are. */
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
   * Runs a command to its end. Throws FaultlineError `ssh-exec` also if the connection was lost before that: what
   * became of the command is not known then.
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

/**
 * Hands a command its input. Resolves also when the command ends before it has read everything: its exit code tells
 * more.
 */
function feed(input: Readable, channel: ClientChannel): Promise<void> {
  return new Promise((resolve, reject) => {
    input.once('error', reject).once('end', resolve);
    channel.once('close', () => resolve());
    input.pipe(channel);
  });
}

/**
 * A command line for the shell of whoever logs in, which sshd hands every command to. Each word stands in single
 * quotes, and what some shell finds something to do with even there (`\` in fish, `!` in csh) behind a backslash
 * outside of them, which all shells in use understand. A line end in csh is the exception: no word of ours has one.
 */
export function commandLine(argv: readonly [string, ...string[]]): string {
  return argv.map(quoted).join(' ');
}

function quoted(word: string): string {
  if (word.includes('\0')) throw new RangeError('no word of a command can hold a NUL');
  return `'${word.replace(/['\\!]/g, "'\\$&'")}'`;
}
