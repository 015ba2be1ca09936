import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, vi } from 'vitest';
import { QueueServer, SECRET, type ServerKind } from '../../commands/batch/testing/queue-server.js';
import type { ReportedBatch } from '../../runner/report/batch.js';
import { BIN } from '../command.js';
import { ROOT } from '../source-files.js';
import type { Machine } from './network.js';

const DEFAULTS = `
name: drill
defaults:
  { plugin: fragile.mjs, system: fragile, cluster: sim, nodes: 1, nemesis: pause, time: 1s, rate: 15, concurrency: 2 }
entries:`;

const ENVIRONMENT = {
  FAULTLINE_QUEUE: undefined,
  FAULTLINE_WORKER_TIMEOUT: '5s',
  // A container would lack it, and the digest of a search's options covers it.
  FAULTLINE_PULL: 'never',
  // Shrinking has a time limit, so its result may vary.
  FAULTLINE_SHRINK_LIMIT: '0',
  NO_COLOR: '1',
};

/** What checkpoint.mjs does in the middle of a chunk. Chunk n has the seeds from 256 n on, whatever its entry. */
interface Orders {
  /** This chunk and all later ones wait for other orders. */
  readonly holdFrom?: number;
  /** So does one earlier chunk in each of the commands that are named here. */
  readonly alsoHold?: Readonly<Record<string, number>>;
  /** This chunk kills its process. */
  readonly deadly?: number;
}

interface Place {
  /** A folder from `checkout`. */
  readonly cwd?: string;
  /** A command from `otherInstallation`. */
  readonly bin?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** A container of a `Network`. Only its own `kill` reaches the command there. */
  readonly machine?: Machine;
}

export interface Started {
  readonly name: string;
  /** Its output so far, with all white space as single spaces, so that line breaks do not matter. */
  readonly log: () => string;
  readonly kill: (signal: NodeJS.Signals) => void;
  /** Resolves when the process has ended, and so has every child that shares its output. */
  readonly ended: Promise<{ readonly code: number | undefined; readonly report: Partial<ReportedBatch> }>;
}

/** A checkout with a suite, a server, and the commands that a test starts in them. Each command has one thread. */
export class Drill implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'faultline-drill-'));
  readonly #started: Started[] = [];
  readonly #cwd: string;

  private constructor(
    readonly server: QueueServer,
    entries: string,
  ) {
    this.#cwd = this.checkout('checkout', entries);
    writeFileSync(join(this.folder, 'visits'), '');
    this.order({});
  }

  /** The server does not run yet. */
  static async create(entries: string, kind: ServerKind = 'Redis'): Promise<Drill> {
    return new Drill(await QueueServer.create(kind), entries);
  }

  checkout(name: string, entries: string): string {
    const cwd = join(this.folder, name);
    for (const file of ['fragile.mjs', 'checkpoint.mjs']) cpSync(join(import.meta.dirname, file), join(cwd, file));
    writeFileSync(join(cwd, 'drill.suite.yaml'), DEFAULTS + entries);
    return cwd;
  }

  /** Copies the built package, with all dependencies but those named, and returns its command. */
  otherInstallation(...missing: readonly string[]): string {
    const root = mkdtempSync(join(this.folder, 'package-'));
    for (const part of ['package.json', 'bin', 'dist/bundle'])
      cpSync(join(ROOT, part), join(root, part), { recursive: true });
    mkdirSync(join(root, 'node_modules'));
    for (const name of readdirSync(join(ROOT, 'node_modules')))
      if (!missing.includes(name)) symlinkSync(join(ROOT, 'node_modules', name), join(root, 'node_modules', name));
    return join(root, 'bin/faultline.js');
  }

  order(orders: Orders): void {
    writeFileSync(join(this.folder, 'next.json'), JSON.stringify(orders));
    renameSync(join(this.folder, 'next.json'), join(this.folder, 'orders.json'));
  }

  start(name: string, line: string, { cwd = this.#cwd, bin = BIN, env, machine }: Place = {}): Started {
    const variables = { ...ENVIRONMENT, DRILL_FOLDER: this.folder, DRILL_NAME: name, ...env };
    const [program = process.execPath, ...words] = machine?.node(cwd, Object.keys(variables)) ?? [];
    const child = execa(program, [...words, bin, ...line.trim().split(/ +/)], {
      cwd,
      env: variables,
      // A command that hangs must end before its test times out, or nothing would clean up after it.
      timeout: 300_000,
      killSignal: 'SIGKILL',
      reject: false,
      all: true,
    });
    let log = '';
    child.all.on('data', (data: Buffer) => (log += data.toString()));
    const started: Started = {
      name,
      log: () => log.replace(/\s+/g, ' '),
      kill: (signal) => void (child.pid !== undefined && child.kill(signal)),
      ended: child.then(({ exitCode, stdout }) => ({
        code: exitCode,
        // The last line of a command that was killed is not its report.
        report: JSON.parse((exitCode !== undefined && stdout.split('\n').at(-1)) || '{}') as ReportedBatch,
      })),
    };
    this.#started.push(started);
    return started;
  }

  /** Starts the suite without a queue. */
  test(name: string, flags = '', place?: Place): Started {
    return this.start(name, `test --suite drill.suite.yaml --seed 70000 --jobs 1 --json ${flags}`, place);
  }

  campaign(name: string, flags = '', place?: Place): Started {
    return this.test(name, `--queue ${this.server.url} --junit junit.xml ${flags}`, place);
  }

  /** Workers take the URL from the environment, so that both ways are used. */
  worker(name: string, place?: Place): Started {
    return this.start(name, 'worker --jobs 1', { ...place, env: { FAULTLINE_QUEUE: this.server.url, ...place?.env } });
  }

  /** Who has reached the middle of which chunk, in order. */
  visits(): readonly { readonly name: string; readonly chunk: number }[] {
    return [...readFileSync(join(this.folder, 'visits'), 'utf8').matchAll(/^(\S+) (\d+)\n/gm)].map(
      ([, name = '', chunk]) => ({ name, chunk: Number(chunk) }),
    );
  }

  visitorsOf(chunk: number): readonly string[] {
    return this.visits().flatMap((visit) => (visit.chunk === chunk ? visit.name : []));
  }

  /** Waits until the command is in the middle of the chunk `from` or a later one, and returns that chunk. */
  reaches({ name }: Started, from: number): Promise<number> {
    const visit = () => this.visits().find((one) => one.name === name && one.chunk >= from);
    return this.until(`${name} reaches chunk ${from}`, () => visit()?.chunk);
  }

  async says(command: Started, pattern: RegExp): Promise<void> {
    await this.until(`${command.name} says ${pattern}`, () => pattern.exec(command.log()) ?? undefined);
  }

  until<T>(what: string, look: () => T | undefined): Promise<T> {
    const attempt = (): T => look() ?? expect.fail(`Waited in vain until ${what}.\n${this.story()}`);
    return vi.waitFor(attempt, { timeout: 180_000, interval: 100 });
  }

  /** Everything that happened, for the message of a failed assertion. */
  story(): string {
    const visits = this.visits().map(({ name, chunk }) => `${name}:${chunk}`);
    return [`visits: ${visits.join(' ')}`, ...this.#started.map(({ name, log }) => `${name}: ${log()}`)].join('\n\n');
  }

  /** The commands whose output has the server's password, and the files that have it. */
  leaks(): readonly string[] {
    const files = readdirSync(this.#cwd, { recursive: true, withFileTypes: true }).filter((file) => file.isFile());
    return [
      ...this.#started.filter(({ log }) => log().includes(SECRET)).map(({ name }) => name),
      ...files.map((file) => join(file.parentPath, file.name)).filter((file) => readFileSync(file).includes(SECRET)),
    ];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.order({});
    for (const { kill } of this.#started) kill('SIGKILL');
    await Promise.all(this.#started.map(({ ended }) => ended));
    await this.server[Symbol.asyncDispose]();
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** What must be the same however a suite was divided: all but times and folders. */
export function sumsOf({ code, report }: Awaited<Started['ended']>) {
  const stable = (key: string, value: unknown): unknown => (key === 'cpuMs' || key === 'dir' ? undefined : value);
  const entries = (report.runs ?? []).map(({ name, verdict, search }) => ({ name, verdict, ...search }));
  return { code, entries: JSON.parse(JSON.stringify(entries, stable)) as unknown };
}
