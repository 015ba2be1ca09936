import { posix } from 'node:path';
import type Docker from 'dockerode';
import {
  FaultlineError,
  hide,
  hintForEmptyCopy,
  lastOutput,
  loggedError,
  LOOK_BACK,
  messageOf,
  PATIENCE_MS,
  quoteOfOutput,
  quoteOfServer,
  stretched,
  unstretched,
  type Jobs,
  type ProvisionRequest,
} from '../../../../src/internal.js';
import { mentionedIn } from '../../../shared/choose/hosts.js';
import { withDeadline } from '../../deadline.js';
import { serviceOf, type Inspected } from '../../inspect.js';
import { LABEL } from '../../labels.js';
import { readLog } from '../../program/log.js';
import { learnSecretsOf, secretsInFiles } from '../../secrets.js';
import { howToStart, STARTS_NO_SERVER } from '../choose/idle.js';
import { unneededHint, type Source } from '../choose/source.js';
import type { Copy, PlacedNode } from '../copy/copy.js';
import { containerName, projectName } from '../copy/draft.js';
import { withSubnets } from '../copy/subnets.js';
import { alwaysRestarts, dependenciesOf, withDependencies, type ComposeFile, type Service } from '../read/project.js';
import { Bystanders, hintWithout } from './bystander.js';
import { missingProgram, missingProgramError } from './check-program.js';
import { EarlyChecks } from './health.js';
import { runHooks } from './hooks.js';
import { jobsIn, SetupWatcher } from './jobs.js';
import { hasEndedWell, hasFailed, MAX_RESTARTS, turnsOf, type Turn } from './launch.js';
import { listenersOf } from './listeners.js';
import { Preparer } from './prepare.js';
import { closedPortProblem, NO_MEMORY, problemOf, remediesFor } from './problems.js';
import { Progress } from './progress.js';
import { StoreWatcher } from './stores.js';

/** The time for a start, in addition to what the health checks allow. */
export const START_MS = PATIENCE_MS;
const POLL_MS = 250;
const SHOWN_LINES = 8;
/** Enough lines to reach past a stack trace. */
const JOB_LINES = 200;
const WITHOUT_FUSE =
  'Its volumes are on FUSE. If it cannot use that, add --crash-points off, and leave power out of --nemesis.';
const AS_JOB = 'If it is a job, let a service depend on it with `condition: service_completed_successfully`.';
/** A line of output about a host name that does not resolve. */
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

/** For each service that has not started, whether it may. */
type Turns = ReadonlyMap<string, Turn>;

/** A node that is not ready. */
interface Laggard {
  readonly node: PlacedNode;
  readonly info: Inspected;
  readonly problem: string;
}

const byName = (a: Inspected, b: Inspected): number => a.Name.localeCompare(b.Name, 'en', { numeric: true });

/** The file for a start. With the dependencies, Compose would run the jobs among them a second time. */
function loosened(file: ComposeFile): ComposeFile {
  const loose = Object.entries(file.services).map(([name, service]): [string, Service] => [
    name,
    { ...service, depends_on: {}, volumes_from: [] },
  ]);
  return { ...file, services: Object.fromEntries(loose) };
}

/** Creates and starts the containers of a copy. */
export class CopyStarter {
  /** The address that each node's client port is bound to. Known after `start`. */
  readonly bound = new Map<string, string>();
  readonly setup: SetupWatcher;
  readonly preparer: Preparer;
  readonly #stores: StoreWatcher;
  readonly #checks: EarlyChecks;
  readonly #bystanders: Bystanders;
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
  /** The original's services whose hooks have run. */
  readonly #hooked = new Set<string>();
  /** A service that had failed by the end of the start. */
  #failed: string | undefined;

  constructor(source: Source, copy: Copy, request: ProvisionRequest) {
    this.#source = source;
    this.#copy = copy;
    this.#request = request;
    this.#docker = source.engine.docker;
    this.#checks = new EarlyChecks(this.#docker, request.clock);
    this.#bystanders = Bystanders.in(this.#docker, copy.nodes);
    this.setup = new SetupWatcher(source, request, async (info) => lastOutput(await this.#logOf(info), SHOWN_LINES));
    this.#stores = new StoreWatcher(source.preparation.stores, copy.nodes, (name) => this.container(name), request);
    this.preparer = new Preparer(source, copy, request, {
      bringUp: (services) => this.#bringUp(services),
      services: () => this.services(),
      extra: (action, name, service) => this.#extra(action, name, service),
    });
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
    const isListening = async () => (await listenersOf(this.container(holder))).some((open) => open.port === port);
    await this.#checks.run(info, isListening);
    return this.#checks.amend(info);
  }

  /** The state of the services that are not nodes. */
  readonly jobs = async (): Promise<Jobs> => this.#jobsIn(await this.services());

  /** What the reader of a verdict should know about the start. */
  readonly warnings = (): readonly string[] => [
    ...[...this.#broken].map(([name, why]) => `${name} could not be started in the copy: ${hide(why)}`),
    ...this.setup.warnings,
    ...(this.#failed === undefined ? [] : [`before the test, ${this.#failed}`]),
  ];

  /** Prepares the copy, and starts all of its services. Throws FaultlineError `prepare-failed` or `copy-start`. */
  async start(): Promise<void> {
    await this.preparer.run();
    await this.#bringUp(new Set(Object.keys(this.#copy.file.services)));
    const started = (await this.services()).filter((info) => !this.#broken.has(serviceOf(info)));
    this.#failed = (await this.#jobsIn(started)).failure;
  }

  /**
   * Starts these services in the order of their dependencies, and waits until every started node is healthy and
   * listens, and nothing sets the nodes up any more.
   */
  async #bringUp(wanted: ReadonlySet<string>): Promise<void> {
    const { signal, clock, waiting } = this.#request;
    const progress = new Progress(clock, stretched(START_MS + (this.#source.layout.startMs ?? 0)));
    waiting?.('the containers to start');
    for (;;) {
      signal.throwIfAborted();
      const containers = await this.#checked(await this.services());
      const allTurns = turnsOf(this.#copy.file.services, containers, this.#broken);
      const turns = new Map([...allTurns].filter(([name]) => wanted.has(name)));
      const hasStartedAny = (await this.#revive(containers)) || (await this.#launch(turns, containers, progress));
      if (hasStartedAny) continue;
      const checksAllNodes = progress.ready.size === 0;
      const wait = await this.#pending(containers, turns, progress);
      if (wait !== undefined) {
        waiting?.(progress.failedJob === undefined ? wait : `${wait}\n${progress.failedJob}`);
        await clock.sleep(POLL_MS, signal);
        continue;
      }
      if (checksAllNodes) break;
      // The setup may have stopped a node, so all are checked once more at its end.
      progress.ready.clear();
    }
  }

  /** The containers, with the results of the health checks that precede the engine's. Throws if one cannot pass. */
  async #checked(containers: readonly Inspected[]): Promise<Inspected[]> {
    const check = async (info: Inspected): Promise<Inspected> => {
      const node = this.#copy.nodes.find(({ program }) => program === serviceOf(info));
      if (node === undefined) return info;
      const checked = await this.withHealth(node, info);
      const program = this.#checks.missingIn(info);
      if (program !== undefined) throw missingProgramError(node.service, program);
      return checked;
    };
    return Promise.all(containers.map(check));
  }

  /** Starts the services whose turn it is. Returns whether there were any. */
  async #launch(turns: Turns, containers: readonly Inspected[], progress: Progress): Promise<boolean> {
    const { timeoutMs } = progress;
    const due = [...turns].filter(([, { state }]) => state === 'now').map(([name]) => name);
    if (due.length === 0) return false;
    // A failed hook changes whose turn it is.
    if (await this.#runDueHooks(due, containers, progress)) return true;
    const error = await this.#tryToStart(due, timeoutMs);
    await this.#findPasswords(containers);
    this.#request.signal.throwIfAborted();
    const left = turnsOf(this.#copy.file.services, await this.services(), this.#broken);
    const unstarted = due.filter((name) => left.has(name));
    const areAllRequired = due.every((name) => this.#required.has(name));
    if (error !== undefined && unstarted.length === 0 && areAllRequired) throw await this.#blame(error);
    // One failure makes Compose abandon the others, so each of those gets an attempt of its own.
    const unexplained = error === undefined ? 'Docker Compose did not start it' : undefined;
    for (const name of unstarted) {
      const why = (await this.#tryToStart([name], timeoutMs)) ?? unexplained;
      this.#request.signal.throwIfAborted();
      if (why === undefined) continue;
      if (this.#required.has(name)) throw await this.#blame(why, name);
      this.#broken.set(name, why);
    }
    return true;
  }

  /** Runs the `pre_start` hooks that these services of the copy still wait for. Returns whether there were any. */
  async #runDueHooks(due: readonly string[], containers: readonly Inspected[], progress: Progress): Promise<boolean> {
    const { project } = this.#source;
    const originalOf = (name: string): string =>
      this.#copy.nodes.find(({ program }) => program === name)?.service ?? name;
    const original = due
      .map(originalOf)
      .find((name) => project.file.services[name]?.pre_start !== undefined && !this.#hooked.has(name));
    if (original === undefined) return false;
    this.#hooked.add(original);
    const names = Object.keys(this.#copy.file.services).filter((name) => originalOf(name) === original);
    // A hook joins the network of its node's holder.
    const holders = this.#copy.nodes.filter(({ service }) => service === original).map(({ holder }) => holder);
    const own = containers.filter((info) => names.includes(serviceOf(info))).sort(byName);
    await this.#findPasswords(containers);
    const problem =
      (holders.length > 0 ? await this.#tryToStart(holders, progress.timeoutMs) : undefined) ??
      (await runHooks(original, own, { ...this.#request, docker: this.#docker, project }));
    this.#request.signal.throwIfAborted();
    progress.renew();
    if (problem === undefined) return true;
    if (names.some((name) => this.#required.has(name))) throw await this.#blame(problem);
    for (const name of names) this.#broken.set(name, problem);
    return true;
  }

  /** Returns the message of Compose if it fails. */
  async #tryToStart(services: readonly string[], timeoutMs: number): Promise<string | undefined> {
    const options = { signal: this.#request.signal, timeoutMs: unstretched(timeoutMs) };
    return this.#compose(['start', ...services], options, loosened(this.#copy.file)).then(() => undefined, messageOf);
  }

  /** Creates or starts a service that the copy does not have. Like `create`, it is never interrupted. */
  async #extra(action: 'create' | 'start', name: string, service: Service): Promise<void> {
    const file = { ...this.#copy.file, services: { ...this.#copy.file.services, [name]: service } };
    if (action === 'create') await this.#compose(['create', '--no-recreate', name], { timeoutMs: START_MS }, file);
    else await this.#compose(['start', name], { timeoutMs: START_MS }, loosened(file));
    this.#request.signal.throwIfAborted();
  }

  /** The copy restarts only after an error, but MySQL ends without one when it has cloned another member. */
  async #revive(containers: readonly Inspected[]): Promise<boolean> {
    for (const { service, program } of this.#copy.nodes) {
      const state = containers.find((info) => serviceOf(info) === program)?.State;
      const count = this.#revivals.get(program) ?? 0;
      const hasExitedWell = state?.Status === 'exited' && state.ExitCode === 0;
      if (!hasExitedWell || count >= MAX_RESTARTS) continue;
      if (!alwaysRestarts(this.#source.project.file.services[service] ?? {})) continue;
      this.#revivals.set(program, count + 1);
      await withDeadline(`restarting ${program}`, this.container(program).start());
      return true;
    }
    return false;
  }

  /** Says what the start waits for: a dependency, a node, a store or the setup. Throws if waiting is in vain. */
  async #pending(containers: readonly Inspected[], turns: Turns, progress: Progress): Promise<string | undefined> {
    const isOver = progress.isOver();
    const dependency = await this.#heldBack(turns, containers, isOver);
    progress.noteLaunch(dependency === undefined);
    const laggard = await this.#awaitedNode(containers, progress, isOver);
    if (dependency !== undefined) return dependency;
    if (laggard !== undefined) return `${laggard.node.label}, which ${hide(laggard.problem)}`;
    const setup = (await this.#stores.pending()) ?? (await this.setup.pending(containers, turns));
    // These have limits of their own, and do not use up the nodes' time.
    progress.renew();
    return setup;
  }

  /** Names the health check or the job that keeps a node from starting. Throws if it will not pass. */
  async #heldBack(turns: Turns, containers: readonly Inspected[], isOver: boolean): Promise<string | undefined> {
    const waits = [...turns].flatMap(([name, turn]) => (this.#required.has(name) && turn.state !== 'now' ? turn : []));
    const wait = waits.find(({ state }) => state === 'never') ?? waits[0];
    if (wait === undefined) return undefined;
    if (wait.state === 'later' && !isOver) return wait.what;
    await this.#refuseMissing(containers.filter((info) => serviceOf(info) === wait.on));
    throw await this.#blame(`the copy waited in vain for ${wait.what}`, wait.on);
  }

  /** Returns a node that is not ready yet, if there is one. Throws if it has failed or its time is over. */
  async #awaitedNode(containers: readonly Inspected[], progress: Progress, isOver: boolean) {
    const laggards = await this.#laggards(containers, progress.ready);
    // The first node may be waiting for one that has failed.
    const laggard = laggards.find(({ info }) => hasFailed(info)) ?? laggards[0];
    const isLost = laggard !== undefined && (isOver || hasFailed(laggard.info));
    if (isLost || progress.isDiagnosisDue()) await this.#diagnose(laggards, containers, progress, isOver);
    for (const { node, problem } of laggards) if (problem === NO_MEMORY) progress.starved.add(node);
    if (!isLost) return laggard;
    const problem = progress.starved.has(laggard.node) ? NO_MEMORY : laggard.problem;
    throw await this.#failure(laggard.info, problem, progress.failedJob);
  }

  /** The started nodes that are not ready. The ports of those in `ready` are not checked again. */
  async #laggards(containers: readonly Inspected[], ready: Set<PlacedNode>): Promise<Laggard[]> {
    const checks = this.#copy.nodes.map(async (node): Promise<Laggard[]> => {
      const info = containers.find((container) => serviceOf(container) === node.program);
      if (info === undefined || info.State.Status === 'created') return [];
      const problem = problemOf(info) ?? (ready.has(node) ? undefined : await this.#portProblem(node));
      if (problem === undefined) {
        ready.add(node);
        return [];
      }
      ready.delete(node);
      return [{ node, info, problem }];
    });
    return (await Promise.all(checks)).flat();
  }

  /** Looks for a failed job, and throws if the choice was wrong: a service is missing, or a node is no server. */
  async #diagnose(laggards: readonly Laggard[], containers: readonly Inspected[], progress: Progress, isOver: boolean) {
    progress.noteDiagnosis();
    await this.#refuseMissing(laggards.map(({ info }) => info));
    await this.#refuseIdle(laggards);
    progress.failedJob = (await this.#jobsIn(containers)).failure;
    const isAnotherServing = [...progress.ready].some(({ hasClients }) => hasClients);
    const isLate = isOver && progress.failedJob === undefined;
    if (isLate && !isAnotherServing) this.#bystanders.refuseTier(laggards);
    const isLeftBehind = isLate && isAnotherServing;
    for (const laggard of laggards) await this.#bystanders.refuse({ ...laggard, isLeftBehind });
  }

  /** Throws if a node that should listen has shown that it only sleeps. */
  async #refuseIdle(laggards: readonly Laggard[]): Promise<void> {
    const { idle } = this.#source;
    for (const { info } of laggards.filter(({ node }) => idle.includes(node.service)))
      if (await this.#bystanders.staysAsleep(info)) throw await this.#failure(info, STARTS_NO_SERVER);
  }

  /** Throws if one of these containers has failed to look up a service that was thought unnecessary. */
  async #refuseMissing(containers: readonly Inspected[]): Promise<void> {
    const { unneeded } = this.#source;
    if (unneeded.length === 0) return;
    for (const info of containers) {
      const lines = (await this.#logOf(info, JOB_LINES)).split('\n').filter((line) => UNRESOLVED.test(line));
      const asked = mentionedIn(lines.join('\n'), unneeded).map(({ name }) => name);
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
    learnSecretsOf(services, [...passwords, ...(await secretsInFiles(this.#docker, services, copiedInto))]);
  }

  async #portProblem(node: PlacedNode): Promise<string | undefined> {
    const { name, holder, port, hasClients, isAddressed, isOutside } = node;
    if (!hasClients && !isAddressed && !isOutside) return undefined;
    const open = await listenersOf(this.container(holder));
    const forClients = open.find((listener) => listener.port === port);
    if (forClients !== undefined) {
      this.bound.set(name, forClients.host);
      return undefined;
    }
    const ports = open.map((listener) => listener.port);
    return closedPortProblem(node, ports, this.#source.deployment);
  }

  /** The error of a service that a node depends on. `message` is for when its container shows nothing wrong. */
  async #blame(message: string, service?: string): Promise<FaultlineError> {
    const containers = (await this.services()).filter((container) => serviceOf(container) === service);
    const info = containers.find((container) => problemOf(container) !== undefined && !hasEndedWell(container));
    if (info !== undefined) {
      const isNode = info.Config.Labels[LABEL.node] !== undefined;
      return this.#failure(info, problemOf(info) ?? '', isNode ? (await this.jobs()).failure : undefined);
    }
    return new FaultlineError('copy-start', hide(message), {
      hint: 'Check that `docker compose up` starts the project.',
    });
  }

  async #logOf({ Id, Config }: Inspected, tail: number = LOOK_BACK.lines): Promise<string> {
    return readLog(this.#docker.getContainer(Id), { tty: Config.Tty, tail, redact: hide }).catch(() => '');
  }

  /** `failedJob` comes first in the message, as the likely cause. */
  async #failure(info: Inspected, problem: string, failedJob?: string): Promise<FaultlineError> {
    // A node's check is tried once it listens. Before that, its output says more about why it does not start.
    const isHelper = info.State.Running && info.Config.Labels[LABEL.node] === undefined;
    const program = isHelper ? missingProgram(info) : undefined;
    if (program !== undefined) return missingProgramError(serviceOf(info), program);
    const { isApplication = false, prepare } = this.#source.deployment;
    const log = await this.#logOf(info);
    const output = isApplication ? quoteOfServer(log, SHOWN_LINES) : quoteOfOutput(log, SHOWN_LINES);
    const migration = isApplication ? loggedError(log)?.migration : undefined;
    const cause = failedJob === undefined ? '' : `${failedJob}\n  `;
    const message = `${cause}${serviceOf(info)} did not start in the copy: it ${hide(problem)}${output}`;
    const remedies =
      migration === undefined
        ? [...this.#remediesForProblem(problem, output), ...this.#remediesForService(info)]
        : [hintForEmptyCopy(migration, prepare !== undefined)];
    return new FaultlineError('copy-start', message, { hint: remedies.join('\n  ') });
  }

  #remediesForProblem(problem: string, log: string): string[] {
    if (problem === STARTS_NO_SERVER) return [];
    if (problem === NO_MEMORY) return ['Raise its mem_limit, or give the engine more memory.'];
    const { deployment } = this.#source;
    const remedies = remediesFor(log + problem, deployment.internet !== true, deployment);
    const startMore = unneededHint(this.#source);
    return startMore === undefined ? remedies : [...remedies, startMore];
  }

  #remediesForService(info: Inspected): string[] {
    const service = serviceOf(info);
    const node = this.#copy.nodes.find(({ program }) => program === service);
    const { idle } = this.#source;
    if (node !== undefined && idle.includes(node.service)) return [howToStart(node.service, idle.length > 1)];
    const remedies: string[] = [];
    if (node?.guessed !== undefined) remedies.push(hintWithout(node.service, this.#copy.nodes));
    if (node !== undefined && this.#request.needs.includes('power-loss')) remedies.push(WITHOUT_FUSE);
    if (info.State.Running && info.RestartCount === 0)
      remedies.push('If it is only slow, give it a health check with a longer start_period.');
    const isOfApplication = this.#source.deployment.isApplication === true && node?.hasClients === false;
    if (isOfApplication && hasEndedWell(info)) remedies.push(AS_JOB);
    if (info.Config.Labels[LABEL.node] === undefined || isOfApplication)
      remedies.push(`To test without it: export const leaveOut = ['${node?.service ?? service}'];`);
    return remedies;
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
