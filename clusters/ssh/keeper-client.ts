import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { z } from 'zod';
import {
  FaultlineError,
  type ClockSetting,
  type Disk,
  type DiskFault,
  type DiskFile,
  type ExecResult,
  type NodeSignal,
  type ProgramEnd,
  type ProgramSpec,
  type ProgramState,
} from '../../src/index.js';
import { AgentClient } from '../shared/helpers/helper-client.js';
import { endSchema, type NodeRequest } from './host/keeper-requests.js';

/** What signals and starts may take on a busy host. */
const SLOW_MS = 30_000;
const decompress = promisify<Buffer, Buffer>(gunzip);
const strainEnd = z.object({ observed: z.boolean(), evidence: z.string() });

/** The controller's end of the conversation with a keeper, which is also that with the agent for the host's links. */
export class KeeperClient extends AgentClient {
  async start({ argv, env, cwd, stopSignal, logFile }: ProgramSpec): Promise<void> {
    await this.#do({
      op: 'start',
      program: {
        argv: [...argv],
        logFile,
        ...(env === undefined ? {} : { env: { ...env } }),
        ...(cwd === undefined ? {} : { cwd }),
        ...(stopSignal === undefined ? {} : { stopSignal }),
      },
    });
  }

  async restart(mayEnd: boolean): Promise<void> {
    await this.#do({ op: 'restart', mayEnd });
  }

  async signal(signal: NodeSignal): Promise<void> {
    await this.#do({ op: 'signal', signal });
  }

  async state(): Promise<ProgramState> {
    return z.enum(['running', 'paused', 'stopped']).parse(await this.#do({ op: 'state' }));
  }

  async lastEnd(): Promise<ProgramEnd | undefined> {
    return endSchema.nullable().parse(await this.#do({ op: 'lastEnd' })) ?? undefined;
  }

  async expectEnd(expected: boolean): Promise<void> {
    await this.#do({ op: 'expectEnd', expected });
  }

  async exec(argv: readonly [string, ...string[]], timeoutMs: number, input?: string): Promise<ExecResult> {
    const result = await this.#do(
      { op: 'exec', argv: [...argv], timeoutMs, ...(input === undefined ? {} : { input }) },
      timeoutMs + SLOW_MS,
    );
    return z.object({ exitCode: z.number(), stdout: z.string(), stderr: z.string() }).parse(result);
  }

  override async read(path: string, at?: number, length?: number): Promise<Buffer> {
    return decompress(await super.read(path, at, length));
  }

  async setWallClock(setting: ClockSetting): Promise<void> {
    await this.#do({ op: 'setClock', setting });
  }

  async programWallMs(): Promise<number | undefined> {
    return (
      z
        .number()
        .nullable()
        .parse(await this.#do({ op: 'programWallMs' })) ?? undefined
    );
  }

  async strainSync(delayMs: number | null): Promise<() => Promise<z.infer<typeof strainEnd>>> {
    const strain = z.number().parse(await this.#do({ op: 'strainSync', delayMs }));
    return async () => strainEnd.parse(await this.#do({ op: 'endSync', strain }));
  }

  /** Opens every link and ends every program, for good. */
  async quiet(): Promise<void> {
    await this.#do({ op: 'quiet' });
  }

  /** Has the run's folder removed; the keeper ends then. */
  async leave(): Promise<void> {
    await this.#do({ op: 'leave' });
  }

  async #do(request: NodeRequest, timeoutMs = SLOW_MS): Promise<unknown> {
    return this.ask(request, timeoutMs);
  }
}

/** A node's data folder, by its keeper. */
export class KeeperDisk implements Disk {
  readonly #node: string;
  readonly #keeper: KeeperClient;

  constructor(node: string, keeper: KeeperClient) {
    this.#node = node;
    this.#keeper = keeper;
  }

  async list(): Promise<readonly DiskFile[]> {
    return this.#keeper.list();
  }

  async read(path: string, at?: number, length?: number): Promise<Buffer> {
    return this.#keeper.read(path, at, length);
  }

  async patch(path: string, at: number, bytes: Buffer): Promise<void> {
    await this.#keeper.patch(path, at, bytes);
  }

  async truncate(path: string, length: number): Promise<void> {
    await this.#keeper.truncate(path, length);
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#keeper.rename(from, to);
  }

  async replace(from: string, to: string, keep: readonly string[]): Promise<void> {
    await this.#keeper.replace(from, to, keep);
  }

  async fill(): Promise<DiskFault> {
    throw new FaultlineError('unsupported', `${this.#node}: the disk of a host that is not ours is not filled`, {
      hint: 'Use --cluster docker.',
    });
  }

  async slow(delayMs: number): Promise<DiskFault> {
    return { by: 'strace', end: await this.#keeper.strainSync(delayMs) };
  }

  async failSync(): Promise<DiskFault> {
    return { by: 'strace', end: await this.#keeper.strainSync(null) };
  }
}
