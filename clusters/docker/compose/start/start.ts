import { posix } from 'node:path';
import type Docker from 'dockerode';
import { FaultlineError, messageOf, NS_PER_MS, type Jobs, type ProvisionRequest } from '../../../../src/index.js';
import { lastOutput, LOOK_BACK } from '../../../../src/internal.js';
import { withDeadline } from '../../deadline.js';
import { serviceOf, type Inspected } from '../../inspect.js';
import { LABEL } from '../../labels.js';
import { readLog } from '../../program/log.js';
import { redactorOf, secretsInFiles } from '../../secrets.js';
import { Bystanders, hintWithout } from './bystander.js';
import type { Copy, PlacedNode } from '../copy/copy.js';
import { containerName, projectName } from '../copy/draft.js';
import { EarlyChecks } from './health.js';
import { jobsIn, SetupWatcher } from './jobs.js';
import { hasFailed, MAX_RESTARTS, turnsOf, type Turn } from './launch.js';
import { listenersOf } from './listeners.js';
import { mentions } from '../choose/hosts.js';
import { NO_MEMORY, problemOf, remediesFor } from './problems.js';
import { dependenciesOf, withDependencies, type Service } from '../read/project.js';
import { unneededHint, type Source } from '../choose/source.js';
import { withSubnets } from '../copy/subnets.js';

/** The time for a start, in addition to what the health checks allow. */
const START_MS = 90_000;
const POLL_MS = 250;
const REPORT_MS = 1000;
const SHOWN_LINES = 8;
const SHOWN_COLUMNS = 300;
/** Enough lines to reach past a stack trace. */
const JOB_LINES = 200;
const ERLANG_PORTS = [4369, 25_672];
const UNRESOLVED =
  /resol(ve|ution)|no such host|not known|EAI_AGAIN|ENOTFOUND|Unknown ?Host|bad address|translate host/i;

/** A node has asked for services that are not in the copy, so its image must know their names. */
export class MissingServices extends FaultlineError {
  constructor(
    asker: string,
    readonly services: readonly string[],
  ) {
    super('copy-start', `${asker} asks for ${services.join(', ')}`);
  }
}

/** A node that is not ready. */
interface Laggard {
  readonly node: PlacedNode;
  readonly info: Inspected;
  readonly problem: string;
}

/** Creates and starts the containers of a copy. */
export class CopyStarter {
  /** The address that each node's client port is bound to. Known after `start`. */
  readonly bound = new Map<string, string>();
  readonly setup: SetupWatcher;
  readonly #checks: EarlyChecks;
  readonly #source: Source;
  readonly #copy: Copy;
  readonly #request: ProvisionRequest;
  readonly #docker: Docker;
  /** The nodes and all that they depend on. No other service can end the start. */
  readonly #required: ReadonlySet<string>;
  /** The other services that could not be created or started, each with the reason. */
  readonly #broken = new Map<string, string>();
  /** How often each node was started again after it had ended without an error. */
  readonly #revivals = new Map<string, number>();
  /** A service that had failed by the end of the start. */
  #failed: string | undefined;
  #redactor = redactorOf([]);

  constructor(source: Source, copy: Copy, request: ProvisionRequest) {
    this.#source = source;
    this.#copy = copy;
    this.#request = request;
    this.#docker = source.engine.docker;
    this.#checks = new EarlyChecks(this.#docker, request.clock);
    this.setup = new SetupWatcher(source, request, async (info) => lastOutput(await this.#logOf(info), SHOWN_LINES));
    this.#required = withDependencies(
      copy.nodes.map(({ program }) => program),
      (name) => dependenciesOf(copy.file.services[name] ?? {}),
    );
  }

  /**
   * Creates these services, or all. It is never interrupted, because the engine would complete the pending requests
   * after the sweep.
   */
  async create(services: readonly string[] = []): Promise<void> {
    this.#request.signal.throwIfAborted();
    const create = (names: readonly string[]): Promise<void> =>
      withSubnets(this.#source.engine, this.#copy.file, this.#request, () =>
        this.#compose(['create', '--no-recreate', ...names], { timeoutMs: START_MS }),
      );
    await create(services).catch(async (error: unknown) => {
      const optional = Object.keys(this.#copy.file.services).filter((name) => !this.#required.has(name));
      if (services.length > 0 || optional.length === 0) throw error;
      await create([...this.#required]);
      for (const name of optional)
        await create([name]).catch((failure: unknown) => this.#broken.set(name, messageOf(failure)));
    });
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

  /** A node's container, with the result of its health check if the engine has none yet. */
  async withHealth({ holder, port }: Pick<PlacedNode, 'holder' | 'port'>, info: Inspected): Promise<Inspected> {
    const isListening = async () => (await listenersOf(this.container(holder))).some((each) => each.port === port);
    await this.#checks.run(info, isListening);
    return this.#checks.amend(info);
  }

  /** The state of the services that are not nodes. */
  readonly jobs = async (): Promise<Jobs> => this.#jobsIn(await this.services());

  /** What the reader of a verdict should know about the start. */
  readonly warnings = (): readonly string[] => [
    ...[...this.#broken].map(([name, why]) => `${name} could not be started in the copy: ${this.redact(why)}`),
    ...this.setup.warnings,
    ...(this.#failed === undefined ? [] : [`before the test, ${this.#failed}`]),
  ];

  /**
   * Starts the services in the order of their dependencies, and waits until every node is healthy and listens, and
   * nothing sets the nodes up any more. Throws FaultlineError `copy-start`.
   */
  async start(): Promise<void> {
    const { signal, clock, waiting } = this.#request;
    const timeoutMs = START_MS + (this.#source.layout.startMs ?? 0);
    const [ready, starved] = [new Set<PlacedNode>(), new Set<PlacedNode>()];
    let [deadline, reportNs] = [clock.now() + 2 * timeoutMs * NS_PER_MS, 0];
    let [failure, hasLaunched]: [string | undefined, boolean] = [undefined, false];
    const renew = (): void => void (deadline = clock.now() + timeoutMs * NS_PER_MS);
    const bystanders = Bystanders.in(this.#docker, this.#copy.nodes);
    waiting?.('the containers to start');
    for (;;) {
      signal.throwIfAborted();
      const containers = await this.#checked(await this.services());
      const turns = turnsOf(this.#copy.file.services, containers, this.#broken);
      if ((await this.#revive(containers)) || (await this.#launch(turns, containers, timeoutMs))) continue;
      const isOver = clock.now() > deadline;
      const held = await this.#heldBack(turns, containers, isOver);
      if (held === undefined && !hasLaunched) renew();
      hasLaunched = held === undefined;
      const wasConfirmed = ready.size === 0;
      const laggards = await this.#laggards(containers, ready);
      // The first node may be waiting for one that has failed.
      const laggard = laggards.find(({ info }) => hasFailed(info)) ?? laggards[0];
      const isLost = laggard !== undefined && (isOver || hasFailed(laggard.info));
      if (isLost || clock.now() >= reportNs) {
        reportNs = clock.now() + REPORT_MS * NS_PER_MS;
        await this.#refuseMissing(laggards.map(({ info }) => info));
        ({ failure } = await this.#jobsIn(containers));
        const isLeftBehind = isOver && failure === undefined && [...ready].some(({ hasClients }) => hasClients);
        for (const each of laggards) await bystanders.refuse({ ...each, isLeftBehind });
      }
      // A restart clears the engine's note of the cause.
      for (const { node, problem } of laggards) if (problem === NO_MEMORY) starved.add(node);
      if (isLost)
        throw await this.#failure(laggard.info, starved.has(laggard.node) ? NO_MEMORY : laggard.problem, failure);
      let wait = held ?? (laggard && `${laggard.node.label}, which ${this.redact(laggard.problem)}`);
      if (wait === undefined) {
        wait = await this.setup.pending(containers, turns);
        if (wait === undefined && wasConfirmed) break;
        // The setup may have stopped a node, so all are checked once more at its end.
        if (wait === undefined) ready.clear();
        renew();
      }
      if (wait === undefined) continue;
      waiting?.(failure === undefined ? wait : `${wait}\n${failure}`);
      await clock.sleep(POLL_MS, signal);
    }
    const started = (await this.services()).filter((info) => !this.#broken.has(serviceOf(info)));
    this.#failed = (await this.#jobsIn(started)).failure;
  }

  /** The containers, with the results of the health checks that need not wait for the engine. */
  async #checked(containers: readonly Inspected[]): Promise<Inspected[]> {
    const check = async (info: Inspected): Promise<Inspected> => {
      const node = this.#copy.nodes.find(({ program }) => program === serviceOf(info));
      return node === undefined ? info : this.withHealth(node, info);
    };
    return Promise.all(containers.map(check));
  }

  /** Starts the services whose turn it is. Returns whether there were any. */
  async #launch(turns: ReadonlyMap<string, Turn>, containers: readonly Inspected[], timeoutMs: number) {
    const { signal } = this.#request;
    const due = [...turns].flatMap(([name, { state }]) => (state === 'now' ? name : []));
    if (due.length === 0) return false;
    // Otherwise Compose would run the jobs that these depend on a second time.
    const loose = Object.entries(this.#copy.file.services).map(([name, service]): [string, Service] => [
      name,
      { ...service, depends_on: {}, volumes_from: [] },
    ]);
    const file = { ...this.#copy.file, services: Object.fromEntries(loose) };
    const start = (names: readonly string[]): Promise<string | undefined> =>
      this.#compose(['start', ...names], { signal, timeoutMs }, file).then(() => undefined, messageOf);
    const message = await start(due);
    await this.#findPasswords(containers);
    signal.throwIfAborted();
    // One failure makes Compose abandon the others.
    const left = turnsOf(this.#copy.file.services, await this.services(), this.#broken);
    const unstarted = due.filter((name) => left.has(name));
    if (message !== undefined && unstarted.length === 0 && due.every((name) => this.#required.has(name)))
      throw await this.#blame(message);
    for (const name of unstarted) {
      const why = (await start([name])) ?? (message === undefined ? 'Docker Compose did not start it' : undefined);
      signal.throwIfAborted();
      if (why !== undefined && this.#required.has(name)) throw await this.#blame(why, name);
      if (why !== undefined) this.#broken.set(name, why);
    }
    return true;
  }

  /** The copy restarts only after an error, but MySQL ends without one when it has cloned another member. */
  async #revive(containers: readonly Inspected[]): Promise<boolean> {
    for (const { service, program } of this.#copy.nodes) {
      const state = containers.find((info) => serviceOf(info) === program)?.State;
      const count = this.#revivals.get(program) ?? 0;
      if (state?.Status !== 'exited' || state.ExitCode !== 0 || count >= MAX_RESTARTS) continue;
      if (!/always|unless-stopped/.test(this.#source.project.file.services[service]?.restart ?? '')) continue;
      this.#revivals.set(program, count + 1);
      await withDeadline(`restarting ${program}`, this.container(program).start());
      return true;
    }
    return false;
  }

  /** Names the health check or the job that keeps a node from starting. Throws if it will not pass. */
  async #heldBack(turns: ReadonlyMap<string, Turn>, containers: readonly Inspected[], isOver: boolean) {
    const waits = [...turns].flatMap(([name, turn]) => (this.#required.has(name) && turn.state !== 'now' ? turn : []));
    const wait = waits.find(({ state }) => state === 'never') ?? waits[0];
    if (wait === undefined || (wait.state === 'later' && !isOver)) return wait?.what;
    await this.#refuseMissing(containers.filter((info) => serviceOf(info) === wait.on));
    throw await this.#blame(`the copy waited in vain for ${wait.what}`, wait.on);
  }

  /** The started nodes that are not ready. The ports of those in `ready` are not checked again. */
  async #laggards(containers: readonly Inspected[], ready: Set<PlacedNode>): Promise<Laggard[]> {
    const found = this.#copy.nodes.map(async (node) => {
      const info = containers.find((each) => serviceOf(each) === node.program);
      if (info === undefined || info.State.Status === 'created') return [];
      const problem = problemOf(info) ?? (ready.has(node) ? undefined : await this.#portProblem(node));
      if (problem === undefined) ready.add(node);
      else ready.delete(node);
      return problem === undefined ? [] : [{ node, info, problem }];
    });
    return (await Promise.all(found)).flat();
  }

  /** Throws if one of these containers has failed to look up a service that was thought unnecessary. */
  async #refuseMissing(containers: readonly Inspected[]): Promise<void> {
    const { unneeded } = this.#source;
    for (const info of unneeded.length > 0 ? containers : []) {
      const lines = (await this.#logOf(info, JOB_LINES)).split('\n').filter((line) => UNRESOLVED.test(line));
      const asked = unneeded.filter((service) => mentions(lines.join('\n'), service)).map(({ name }) => name);
      if (asked.length > 0) throw new MissingServices(serviceOf(info), asked);
    }
  }

  async #jobsIn(services: readonly Inspected[]): Promise<Jobs> {
    const others = services.filter(({ Config }) => Config.Labels[LABEL.node] === undefined);
    const isJob = (service: string): boolean => this.#source.needs.get(service)?.setup === 'job';
    const { running, ...jobs } = await jobsIn(others, isJob, (info) => this.#logOf(info, JOB_LINES));
    return { ...jobs, running: running.filter((name) => !this.setup.isDone(name)), hint: unneededHint(this.#source) };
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
    const { passwords = [] } = this.#source.project;
    this.#redactor = redactorOf(services, [
      ...passwords,
      ...(await secretsInFiles(this.#docker, services, copiedInto)),
    ]);
  }

  async #portProblem({ name, holder, port, hasClients }: PlacedNode): Promise<string | undefined> {
    if (!hasClients) return undefined;
    const open = await listenersOf(this.container(holder));
    const found = open.find((listener) => listener.port === port);
    if (found !== undefined) return void this.bound.set(name, found.host);
    const others = [...new Set(open.map((listener) => listener.port))].join(', ');
    // Patroni and RabbitMQ open other ports long before the one for clients.
    const known = this.#source.deployment.databases?.flatMap(({ otherPorts = [] }) => otherPorts) ?? [];
    const isStarting = open.some((listener) => [...known, ...ERLANG_PORTS].includes(listener.port));
    const advice = isStarting ? '' : ' (set `port` in the client file)';
    const instead = others && `, only on ${others}${advice}`;
    return `accepts no connections from outside on port ${port}${instead}`;
  }

  /** The error of a service that a node depends on. `message` is for when its container shows nothing wrong. */
  async #blame(message: string, service?: string): Promise<FaultlineError> {
    const info = (await this.services()).find(
      (each) =>
        serviceOf(each) === service &&
        problemOf(each) !== undefined &&
        (each.State.Running || each.State.ExitCode !== 0),
    );
    if (info !== undefined) {
      const isNode = info.Config.Labels[LABEL.node] !== undefined;
      return this.#failure(info, problemOf(info) ?? '', isNode ? (await this.jobs()).failure : undefined);
    }
    return new FaultlineError('copy-start', this.redact(message), {
      hint: 'Check that `docker compose up` starts the project.',
    });
  }

  async #logOf({ Id, Config }: Inspected, tail: number = LOOK_BACK.lines): Promise<string> {
    return readLog(this.#docker.getContainer(Id), { tty: Config.Tty, tail, redact: this.redact }).catch(() => '');
  }

  /** `failedJob` comes first in the message, as the likely cause. */
  async #failure(info: Inspected, problem: string, failedJob?: string): Promise<FaultlineError> {
    const service = serviceOf(info);
    const log = lastOutput(await this.#logOf(info), SHOWN_LINES);
    const lines =
      log === '' ? [] : ['. Its last output:', ...log.split('\n').map((line) => line.slice(0, SHOWN_COLUMNS))];
    const cause = failedJob === undefined ? '' : `${failedJob}\n  `;
    const remedies =
      problem === NO_MEMORY
        ? ['Raise its mem_limit, or give the engine more memory.']
        : [
            ...remediesFor(log + problem, this.#source.deployment.internet !== true),
            unneededHint(this.#source) ?? [],
          ].flat();
    const node = this.#copy.nodes.find(({ program }) => program === service);
    if (node?.guessed !== undefined) remedies.push(hintWithout(node.service, this.#copy.nodes));
    if (node !== undefined && this.#request.needs.includes('power-loss'))
      remedies.push(
        'For power failures, its volumes are on FUSE. If it cannot use that, leave power out of --nemesis.',
      );
    if (info.State.Running && info.RestartCount === 0)
      remedies.push('If it is only slow, give it a health check with a longer start_period.');
    if (info.Config.Labels[LABEL.node] === undefined)
      remedies.push(`To test without it: export const leaveOut = ['${service}'];`);
    return new FaultlineError(
      'copy-start',
      `${cause}${service} did not start in the copy: it ${this.redact(problem)}${lines.join('\n  ')}`,
      { hint: remedies.join('\n  ') },
    );
  }

  async #compose(
    args: readonly string[],
    options: { signal?: AbortSignal; timeoutMs: number },
    file = this.#copy.file,
  ): Promise<void> {
    const { compose, project } = this.#source;
    const where = ['-f', '-', '--project-directory', project.directory, '-p', projectName(this.#request.runId)];
    await compose([...where, ...args], { ...options, input: JSON.stringify(file) });
  }
}
