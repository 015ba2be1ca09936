import type Docker from 'dockerode';
import { messageOf, type ChildWatchRequest, type Clock } from '../../../src/internal.js';
import { PYTHON_OPTIONS } from '../../shared/links/queue-program.js';
import { ChildWatch } from '../../shared/programs/child-watch.js';
import { removeContainer, withDeadline } from '../deadline.js';
import { helperIdentity } from '../labels.js';
import type { ProgramContainer } from './container.js';
import { ATTACHED, startAttached } from './exec.js';
import { tracingSettings } from './tracing.js';

/** These run a single program, and exit with its status. */
const INITS: readonly string[] = ['docker-init', 'tini', 'tini-static', 'dumb-init'];
/** The flag of ps for a process that has not executed a program since its fork. */
const FORKED = 1;
/** A program that is killed again within this time is not worth a helper. */
const RESTART_MS = 500;

export interface WatcherSpec {
  readonly docker: Docker;
  readonly runId: string;
  readonly node: string;
  /** faultline's own node image. */
  readonly image: string;
  readonly clock: Clock;
  readonly log: (message: string) => void;
  /** See `Incarnation`. */
  readonly answersForMemory: () => boolean;
}

/**
 * Watches the processes of a container from a helper that joins their namespace. The kernel ends the helper with the
 * program, so each incarnation gets a new one. A container without a wrapper gets none.
 */
export class ContainerWatcher {
  readonly #spec: WatcherSpec;
  #watch: ChildWatch | undefined;
  #helper: Docker.Container | undefined;
  /** Helpers start and are removed one at a time. */
  #work = Promise.resolve();
  #cancelStart: (() => void) | undefined;

  constructor(spec: WatcherSpec) {
    this.#spec = spec;
  }

  /** See `Node.watchChildren`. */
  async begin(program: ProgramContainer, request: ChildWatchRequest): Promise<void> {
    await this.#queue(async () => {
      if (!(await this.#hasWrapper(program, request))) return;
      this.#watch = new ChildWatch(request, this.#spec.clock);
      await this.#start(program);
    });
  }

  /** Watches a new incarnation, without delaying its start. */
  resume(program: ProgramContainer): void {
    if (this.#watch === undefined) return;
    this.#cancelStart?.();
    this.#cancelStart = this.#spec.clock.after(RESTART_MS, () => void this.#queue(() => this.#start(program)));
  }

  /** Idempotent. */
  async close(): Promise<void> {
    this.#cancelStart?.();
    await this.#queue(async () => {
      this.#watch = undefined;
      await this.#removeHelper();
    });
  }

  /** A helper cannot start if the program has just been killed, and that must not end the run. */
  #queue(step: () => Promise<void>): Promise<void> {
    const { node, log } = this.#spec;
    const logFailure = (error: unknown): void => log(`${node}: its processes are not watched: ${messageOf(error)}`);
    this.#work = this.#work.then(step).catch(logFailure);
    return this.#work;
  }

  async #hasWrapper(program: ProgramContainer, { includesForks }: ChildWatchRequest): Promise<boolean> {
    const listing = this.#spec.docker.getContainer(program.id).top({ ps_args: '-o pid,ppid,f,comm' });
    const answer: unknown = await withDeadline('listing the processes', listing).catch(() => undefined);
    // The ps of some engines lacks these columns.
    if (answer === undefined) return program.alive;
    const { Processes: rows } = answer as { readonly Processes: readonly (readonly string[])[] };
    const parents = new Set(rows.filter(([, , , name = '']) => !INITS.includes(name)).map(([pid]) => pid));
    return rows.some(([, parent, flags]) => parents.has(parent) && (includesForks || (Number(flags) & FORKED) === 0));
  }

  async #start(program: ProgramContainer): Promise<void> {
    const { docker, runId, node, image, log, answersForMemory } = this.#spec;
    const watch = this.#watch;
    if (watch === undefined || !program.alive) return;
    const incarnation = { ...program.incarnation(), answersForMemory };
    await this.#removeHelper();
    this.#helper = await withDeadline(
      `${node}: creating the watcher`,
      docker.createContainer({
        ...ATTACHED,
        Image: image,
        Entrypoint: [],
        Cmd: ['python3', ...PYTHON_OPTIONS, '/opt/faultline/process-watcher', '1'],
        ...helperIdentity(runId, 'watcher', node),
        HostConfig: {
          ...(await tracingSettings(docker, program.id)),
          NetworkMode: 'none',
          // It only reads /proc, but the program may run as another user.
          CapDrop: ['ALL'],
          CapAdd: ['SYS_PTRACE', 'DAC_OVERRIDE'],
          RestartPolicy: { Name: 'no' },
          AutoRemove: true,
          LogConfig: { Type: 'none', Config: {} },
        },
      }),
    );
    const onError = (said: string): void => log(`watcher of ${node}: ${said}`);
    const { output } = await startAttached(docker, this.#helper, `${node}: the watcher`, onError);
    await watch.follow(output, incarnation);
  }

  async #removeHelper(): Promise<void> {
    const helper = this.#helper;
    this.#helper = undefined;
    if (helper !== undefined) await removeContainer(helper);
  }
}
