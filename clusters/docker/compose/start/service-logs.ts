import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { hide, messageOf, type ProvisionRequest } from '../../../../src/internal.js';
import type { Inspected } from '../../inspect.js';
import { readLog } from '../../program/log.js';

/** How much is kept of the log of a service that is not a node. */
const LOG_LINES = 10_000;

/** The logs that are fetched only when a copy is removed. */
export class ServiceLogs {
  /** The folder of the run that has the copy. */
  runDir: string;
  readonly #containers: Map<string, Inspected>;

  constructor(
    private readonly docker: Docker,
    containers: readonly Inspected[],
    private readonly request: Pick<ProvisionRequest, 'runId' | 'runDir' | 'log'>,
    /** The commands of `prepare`, each with its output. */
    private readonly prepared: readonly string[],
  ) {
    this.runDir = request.runDir;
    this.#containers = new Map(containers.map((info) => [info.Id, info]));
  }

  /** Leaves out a container whose log a node follows. */
  skip({ Id }: Inspected): void {
    this.#containers.delete(Id);
  }

  async collect(): Promise<void> {
    await Promise.all([...this.#containers.values()].map((info) => this.#collect(info)));
    if (this.prepared.length > 0) await this.#write('faultline-prepare', hide(this.prepared.join('\n')));
  }

  async #write(name: string, text: string): Promise<void> {
    const folder = join(this.runDir, 'services');
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, `${name}.log`), `${text}\n`);
  }

  async #collect({ Id, Name, Config }: Inspected): Promise<void> {
    const { docker, request } = this;
    const name = Name.slice(`/faultline-${request.runId}-`.length);
    try {
      const text = await readLog(docker.getContainer(Id), { tty: Config.Tty, tail: LOG_LINES, redact: hide });
      await this.#write(name, text);
    } catch (error) {
      request.log(`the log of ${name} could not be collected: ${messageOf(error)}`);
    }
  }
}
