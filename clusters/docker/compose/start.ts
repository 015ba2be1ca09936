import { posix } from 'node:path';
import type Docker from 'dockerode';
import { FaultlineError, messageOf, NS_PER_MS, type ProvisionRequest } from '../../../src/index.js';
import { withDeadline } from '../deadline.js';
import { serviceOf, type Inspected } from '../inspect.js';
import { LABEL } from '../labels.js';
import { EXEC_TIMEOUT_MS, execIn } from '../program/exec.js';
import { readLog } from '../program/log.js';
import { redactorOf, secretsInFiles } from '../secrets.js';
import type { Copy, PlacedNode } from './copy.js';
import { containerName, projectName, type Source } from './draft.js';

/** The time for a start, in addition to what the health checks allow. */
const START_MS = 90_000;
const POLL_MS = 250;
/** The engine doubles its delay before each restart, so these take 13 seconds. */
const MAX_RESTARTS = 7;
const SHOWN_LINES = 8;
const SHOWN_COLUMNS = 300;
const OFFLINE =
  /unreachable|resol(ve|ution)|no such host|EAI_AGAIN|ENOTFOUND|ENETUNREACH|UnknownHost|bad address|download/i;

/** Creates and starts the containers of a copy. */
export class CopyStarter {
  /** The address that each node's client port is bound to. Known after `start`. */
  readonly bound = new Map<string, string>();
  readonly #source: Source;
  readonly #copy: Copy;
  readonly #request: ProvisionRequest;
  readonly #docker: Docker;
  #redactor = redactorOf([]);

  constructor(source: Source, copy: Copy, request: ProvisionRequest) {
    this.#source = source;
    this.#copy = copy;
    this.#request = request;
    this.#docker = source.engine.docker;
  }

  /**
   * Creates these services, or all. It is never interrupted, because the engine would complete the pending requests
   * after the sweep.
   */
  async create(services: readonly string[] = []): Promise<void> {
    this.#request.signal.throwIfAborted();
    await this.#compose(['create', '--no-recreate', ...services], { timeoutMs: START_MS });
    this.#request.signal.throwIfAborted();
  }

  /** Hides the project's passwords, which are known once `start` has succeeded or failed. */
  readonly redact = (text: string): string => this.#redactor(text);

  /** The container of a node's program or holder. */
  container(service: string): Docker.Container {
    return this.#docker.getContainer(containerName(this.#request.runId, service));
  }

  async inspect(service: string): Promise<Inspected> {
    return withDeadline(`inspecting ${service}`, this.container(service).inspect());
  }

  /** The containers of the project's own services. */
  async services(): Promise<Inspected[]> {
    const filters = { label: [`${LABEL.run}=${this.#request.runId}`, 'com.docker.compose.service'] };
    const all = await withDeadline('listing the copy', this.#docker.listContainers({ all: true, filters }));
    const services = all.filter(({ Labels }) => Labels[LABEL.role] !== 'holder');
    return withDeadline(
      'inspecting the copy',
      Promise.all(services.map(({ Id }) => this.#docker.getContainer(Id).inspect())),
    );
  }

  /**
   * Starts the services in the order of their dependencies, and waits until every node is healthy and listens. Throws
   * FaultlineError `copy-start`.
   */
  async start(services: readonly Inspected[]): Promise<void> {
    const { signal, clock } = this.#request;
    const timeoutMs = START_MS + (this.#source.layout.startMs ?? 0);
    await this.#compose(['start'], { signal, timeoutMs: 2 * timeoutMs })
      .finally(() => this.#findPasswords(services))
      .catch(async (error: unknown) => {
        signal.throwIfAborted();
        throw await this.#blame(messageOf(error));
      });
    const deadline = clock.now() + timeoutMs * NS_PER_MS;
    for (const node of this.#copy.nodes) {
      for (;;) {
        const info = await this.inspect(node.program);
        const problem = problemOf(info) ?? (await this.#portProblem(node));
        if (problem === undefined) break;
        // This node may be waiting for one that has failed.
        const failed = (await Promise.all(this.#copy.nodes.map(({ program }) => this.inspect(program)))).find(
          hasFailed,
        );
        if (failed !== undefined || clock.now() > deadline)
          throw await this.#failure(failed ?? info, problemOf(failed ?? info) ?? problem);
        await clock.sleep(POLL_MS, signal);
      }
    }
  }

  /** Compose 5 copies configs and secrets into a container only when it starts it. They are not among its mounts. */
  async #findPasswords(services: readonly Inspected[]): Promise<void> {
    const copiedInto = (info: Inspected): string[] => {
      const { configs = [], secrets = [] } = this.#copy.file.services[serviceOf(info)] ?? {};
      return [
        ...configs.map(({ source, target = source }) => posix.resolve('/', target)),
        ...secrets.map(({ source, target = source }) => posix.resolve('/run/secrets', target)),
      ];
    };
    this.#redactor = redactorOf(services, await secretsInFiles(this.#docker, services, copiedInto));
  }

  async #portProblem({ name, holder, port, hasClients }: PlacedNode): Promise<string | undefined> {
    if (!hasClients) return undefined;
    const argv = ['cat', '/proc/net/tcp', '/proc/net/tcp6'] as const;
    const open = listenersIn((await execIn(this.container(holder), { argv, timeoutMs: EXEC_TIMEOUT_MS })).stdout);
    const found = open.find((listener) => listener.port === port);
    if (found !== undefined) return void this.bound.set(name, found.host);
    const others = [...new Set(open.map((listener) => listener.port))].join(', ');
    const instead = others && `, only on ${others} (set \`port\` in the client file)`;
    return `accepts no connections from outside on port ${port}${instead}`;
  }

  /** Finds the service behind an error of Compose. */
  async #blame(message: string): Promise<FaultlineError> {
    const troubled = (await this.services()).filter(
      (info) => problemOf(info) !== undefined && (info.State.Running || info.State.ExitCode !== 0),
    );
    const info =
      troubled.find((each) => message.includes(`${each.Name.slice(1)} `) || message.includes(`"${serviceOf(each)}"`)) ??
      troubled.find(({ State }) => State.Error !== '') ??
      troubled[0];
    if (info !== undefined) return this.#failure(info, problemOf(info) ?? '');
    return new FaultlineError('copy-start', this.redact(message), {
      hint: 'Check that `docker compose up` starts the project.',
    });
  }

  async #failure(info: Inspected, problem: string): Promise<FaultlineError> {
    const service = serviceOf(info);
    const format = { tty: info.Config.Tty, tail: SHOWN_LINES, redact: this.redact };
    const log = await readLog(this.#docker.getContainer(info.Id), format).catch(() => '');
    const lines =
      log === '' ? [] : ['. Its last output:', ...log.split('\n').map((line) => line.slice(0, SHOWN_COLUMNS))];
    const remedies = remediesFor(log + problem, this.#source.deployment.internet !== true);
    if (info.Config.Labels[LABEL.node] === undefined)
      remedies.push(`To test without it: export const leaveOut = ['${service}'];`);
    return new FaultlineError(
      'copy-start',
      `${service} did not start in the copy: it ${this.redact(problem)}${lines.join('\n  ')}`,
      { hint: remedies.join('\n  ') },
    );
  }

  async #compose(args: readonly string[], options: { signal?: AbortSignal; timeoutMs: number }): Promise<void> {
    const { compose, project } = this.#source;
    const where = ['-f', '-', '--project-directory', project.directory, '-p', projectName(this.#request.runId)];
    await compose([...where, ...args], { ...options, input: JSON.stringify(this.#copy.file) });
  }
}

/** What may help a service that said this and did not start. */
export function remediesFor(output: string, isOffline: boolean): string[] {
  if (/read-only file system|EROFS/i.test(output))
    return [
      'A large mounted folder is read-only in the copy. Create any missing mount point in it, and mount a volume',
      'where the service writes. A second file can add that volume: --compose FILE,OVERRIDE.',
    ];
  const empty = 'Check that it can start with empty volumes.';
  const internet = 'If it needs the internet, add to a file for --client: export const internet = true;';
  if (!isOffline) return [empty];
  return OFFLINE.test(output) ? [internet] : [empty, internet];
}

function hasFailed({ State, RestartCount }: Inspected): boolean {
  return !State.Running || RestartCount > MAX_RESTARTS;
}

function problemOf({ State }: Inspected): string | undefined {
  if (State.Error !== '') return `cannot be run (${State.Error})`;
  if (!State.Running || State.Restarting)
    return State.OOMKilled ? 'ran out of memory' : `exited with code ${State.ExitCode}`;
  if (State.Health === undefined || State.Health.Status === 'healthy') return undefined;
  const said = State.Health.Log.at(-1)?.Output.trim().split('\n').at(-1) ?? '';
  return `fails its health check${said && ` (${said})`}`;
}

/** The listening sockets in /proc/net/tcp and tcp6, except those on loopback. */
export function listenersIn(table: string): { host: string; port: number }[] {
  return [...table.matchAll(/: \w*(\w{8}):(\w{4}) \S+ 0A /g)]
    .map(([, host = '', port = '']) => ({
      host: Buffer.from(host, 'hex').reverse().join('.'),
      port: Number.parseInt(port, 16),
    }))
    .filter(({ host }) => !host.startsWith('127.') && host !== '0.0.0.1');
}
