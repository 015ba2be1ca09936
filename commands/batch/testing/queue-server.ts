import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readScript } from '../../../systems/postgres/server.js';
import { freePorts } from '../../../systems/shared/testing/free-ports.js';

/** A URL has to escape some of its characters. `SECRET` is the part that is the same in every spelling. */
export const SECRET = 'hunter2hunter2';
const PASSWORD = `p@ss/${SECRET}`;

/** Shell scripts that get the data folder, the port and the password. */
interface Kind {
  readonly probe: string;
  readonly install: string;
  readonly start: string;
  readonly ready: RegExp;
  /** Ends all of the server's processes at once, as a crash does. */
  readonly crash: NodeJS.Signals;
  readonly url: (login: string) => string;
}

const redisLike = (program: string): Kind => ({
  probe: `${program} --version`,
  install: 'true',
  start: `exec ${program} --dir "$1" --bind 127.0.0.1 --port "$2" --requirepass "$3" --appendonly yes --appendfsync no`,
  ready: /Ready to accept connections/,
  crash: 'SIGKILL',
  url: (login) => `redis://${login}`,
});

const PROLOGUE = readScript('prologue');

const KINDS = {
  Redis: redisLike('redis-server'),
  Valkey: redisLike('valkey-server'),
  PostgreSQL: {
    probe: PROLOGUE,
    install: `${PROLOGUE} echo "$2" >password; $as initdb -D pg -U ci -A password --pwfile password --no-locale -N`,
    start: `${PROLOGUE} exec $as postgres -D pg -F -k '' -h 127.0.0.1 -p "$1" -c dynamic_shared_memory_type=mmap`,
    ready: /ready to accept connections/,
    crash: 'SIGQUIT',
    url: (login) => `postgres://ci${login}/postgres`,
  },
} satisfies Record<string, Kind>;

export type ServerKind = keyof typeof KINDS;

/** Says why this machine cannot run the server, if it cannot. */
export function serverObstacle(kind: ServerKind): string | undefined {
  return spawnSync('sh', ['-c', KINDS[kind].probe, 'sh', tmpdir()]).status === 0 ? undefined : `needs ${kind}`;
}

/** A server for a queue. It listens on a loopback port, asks for a password, and keeps its data through a crash. */
export class QueueServer implements AsyncDisposable {
  readonly url: string;
  readonly #kind: Kind;
  readonly #folder = mkdtempSync(join(tmpdir(), 'faultline-queue-'));
  #process: ChildProcess | undefined;

  private constructor(
    kind: ServerKind,
    readonly port: number,
  ) {
    this.#kind = KINDS[kind];
    this.url = this.#kind.url(`:${encodeURIComponent(PASSWORD)}@127.0.0.1:${port}`);
  }

  /** Returns a server that has its address, but does not run yet. */
  static async create(kind: ServerKind): Promise<QueueServer> {
    const [port = 0] = await freePorts(1);
    return new QueueServer(kind, port);
  }

  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** Starts the server without any data. */
  async startEmpty(): Promise<void> {
    await this.#run(`rm -rf "$1"/*; ${this.#kind.install} && echo installed`, /^installed$/m);
    await this.start();
  }

  /** Starts the server with the data that it had. */
  async start(): Promise<void> {
    await this.#run(this.#kind.start, this.#kind.ready);
  }

  async crash(): Promise<void> {
    const server = this.#process;
    if (server?.exitCode !== null || server.signalCode !== null) return;
    server.kill(this.#kind.crash);
    await once(server, 'exit');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.crash();
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 });
  }

  #run(script: string, awaited: RegExp): Promise<void> {
    const child = spawn('sh', ['-c', script, 'sh', this.#folder, String(this.port), PASSWORD]);
    this.#process = child;
    let log = '';
    return new Promise((resolve, reject) => {
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (data: Buffer) => {
          log = (log + data.toString()).slice(-4000);
          if (awaited.test(log)) resolve();
        });
      child.on('close', () => reject(new Error(`the queue's server did not start:\n${log}`)));
    });
  }
}
