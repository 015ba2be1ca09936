import {
  FaultlineError,
  lastOutput,
  NS_PER_MS,
  stretched,
  traceMessage,
  type Jobs,
  type ProvisionRequest,
} from '../../../../src/internal.js';
import { addSetting } from '../../../shared/choose/refusal.js';
import { inspect, serviceOf, type Inspected } from '../../inspect.js';
import { LABEL } from '../../labels.js';
import type { Source } from '../choose/source.js';
import { alwaysRestarts } from '../read/project.js';
import { isIdle, mainProcessOf } from './activity.js';
import { hasEndedWell, type Turn } from './launch.js';
import { listenersOf } from './listeners.js';
import { SetupWatch, type Sighting, type Worker } from './setup.js';

const SHOWN_COLUMNS = 200;
const BUILD = /\b(npm|yarn|pnpm|bun) (run )?(build|dev|watch)[\w:-]*$/;
const NODE_VERSION = /^Node\.js v\d/;
/** How long a job may wait for its own dependencies once the nodes are up. */
const HELD_MS = 120_000;
const LATE_POLL_MS = 500;
/** A sleep that is longer than any wait in a loop. */
const FOREVER_MS = 3_600_000;

/** How long to wait for each service that has not ended in an earlier copy. This spares later runs the full wait. */
const learned = new Map<string, number>();

/** Watches whatever may still be setting up the nodes of a copy, once these are ready. */
export class SetupWatcher {
  readonly warnings: string[] = [];
  /** By container. */
  readonly #watches = new Map<string, SetupWatch>();
  readonly #done = new Set<string>();
  /** The containers that were not awaited to their end. */
  readonly #endless = new Map<string, Worker>();
  #sinceMs: number | undefined;

  constructor(
    private readonly source: Source,
    private readonly request: Pick<ProvisionRequest, 'clock' | 'log'>,
    private readonly logOf: (info: Inspected) => Promise<string>,
  ) {}

  /** Whether a service has been seen to have done its work, although it still runs. */
  isDone(service: string): boolean {
    return this.#done.has(service);
  }

  /** Says what is still at work, if anything. `turns` are those of the services that have not started. */
  async pending(containers: readonly Inspected[], turns: ReadonlyMap<string, Turn>): Promise<string | undefined> {
    const nowMs = this.request.clock.now() / NS_PER_MS;
    this.#sinceMs ??= nowMs;
    const working = await Promise.all(containers.filter(({ State }) => State.Running).map((info) => this.#see(info)));
    const wait = working.find((work) => work !== undefined);
    if (wait !== undefined) return wait;
    const held = [...turns].flatMap(([name, turn]) => (turn.state === 'now' ? [] : { name, ...turn }));
    const next = held.find(({ state }) => state === 'later');
    const isPatient = nowMs - this.#sinceMs < stretched(HELD_MS);
    if (next !== undefined && isPatient) return `${next.what}, so that ${next.name} can start`;
    for (const { name, what } of held) this.#warn(`${name} was not started: it waited in vain for ${what}`);
    this.#sinceMs = undefined;
    return undefined;
  }

  /** A job that finishes during the test may have reset the data, so the run then proves nothing. */
  async watchLateJobs(onLost: (error: FaultlineError) => void, signal: AbortSignal): Promise<void> {
    while (this.#endless.size > 0 && !signal.aborted) {
      for (const [id, worker] of this.#endless) {
        const service = await this.#finishedService(id, worker);
        if (service === undefined || signal.aborted) continue;
        this.#endless.delete(id);
        const message = `${service} finished only during the test, and may have changed the database`;
        const hint =
          `To wait for it, ${addSetting(`alsoStart = ['${service}']`, this.source.deployment)}\n  ` +
          'If the nodes do not need it, list it in leaveOut instead.';
        onLost(new FaultlineError('late-job', message, { kind: 'usage', hint }));
      }
      await this.request.clock.sleep(LATE_POLL_MS, signal).catch(() => undefined);
    }
  }

  /**
   * Returns the service of a container if that has ended, or has gone to sleep for good. A job that fails may have done
   * half of its work, unless it has always failed. Any other service may just have lost its connection.
   */
  async #finishedService(id: string, worker: Worker): Promise<string | undefined> {
    const { docker } = this.source.engine;
    const info = await inspect(docker, id).catch(() => undefined);
    if (info === undefined) return undefined;
    const mayHaveWorked = hasEndedWell(info) || (worker === 'job' && info.RestartCount === 0);
    if (!info.State.Running) return mayHaveWorked ? serviceOf(info) : undefined;
    const main = await mainProcessOf(docker.getContainer(id), info.State.Pid);
    return main !== undefined && isIdle(main, FOREVER_MS) ? serviceOf(info) : undefined;
  }

  /** Looks at a running container, and says what to wait for if it is still at work. */
  async #see(info: Inspected): Promise<string | undefined> {
    const watch = this.#watchOf(info);
    if (watch?.state !== 'working') return undefined;
    const service = serviceOf(info);
    const sighting = await this.#sightingOf(info, watch.worker);
    const state = watch.see(sighting, this.request.clock.now() / NS_PER_MS);
    if (state === 'working') return WAITS[watch.worker](service);
    if (state === 'done') this.#done.add(service);
    else this.#giveUpOn(info, watch);
    return undefined;
  }

  /** A plain server has no watch. */
  #watchOf(info: Inspected): SetupWatch | undefined {
    const { needs, deployment } = this.source;
    const service = serviceOf(info);
    const isNode = info.Config.Labels[LABEL.node] !== undefined;
    const worker = isNode ? 'node' : (needs.get(service)?.setup ?? 'server');
    if (worker === 'server') return undefined;
    const isNamed = !isNode && deployment.alsoStart?.includes(service) === true;
    const limitMs = learned.get(this.#keyOf(service)) ?? (isNamed ? Infinity : undefined);
    const watch =
      this.#watches.get(info.Id) ?? new SetupWatch(this.#buildsForGood(service) ? 'watcher' : worker, limitMs);
    this.#watches.set(info.Id, watch);
    return watch;
  }

  /** A build that the engine would always restart is meant to stay up, with its `--watch` hidden in a script. */
  #buildsForGood(service: string): boolean {
    const { project, needs } = this.source;
    const definition = project.file.services[service] ?? {};
    const command = [...(definition.entrypoint ?? []), ...(definition.command ?? [])].join(' ');
    return needs.get(service)?.setup !== 'server' && alwaysRestarts(definition) && BUILD.test(command);
  }

  /** A node logs and listens anyway, so only its processes show whether its entry point is done. */
  async #sightingOf(info: Inspected, worker: Worker): Promise<Sighting> {
    const { State, HostConfig, RestartCount } = info;
    const container = this.source.engine.docker.getContainer(info.Id);
    const isJob = worker !== 'node';
    const hasOwnPorts = isJob && HostConfig.NetworkMode?.startsWith('container:') !== true;
    const [main, log, ports] = await Promise.all([
      mainProcessOf(container, State.Pid),
      isJob ? this.logOf(info) : '',
      hasOwnPorts ? listenersOf(container).catch(() => []) : [],
    ]);
    const isServing = isJob && (ports.length > 0 || State.Health?.Status === 'healthy');
    return { main, lines: log.split('\n'), restarts: RestartCount, isRestarting: State.Restarting, isServing };
  }

  #giveUpOn(info: Inspected, watch: SetupWatch): void {
    const service = serviceOf(info);
    learned.set(this.#keyOf(service), watch.learned);
    if (watch.worker !== 'node') this.#endless.set(info.Id, watch.worker);
    if (watch.worker === 'job') this.#warn(`the job ${service} had not finished when the test began`);
    else this.request.log(`${service} does not seem to be setting anything up any more`);
  }

  #keyOf(service: string): string {
    const { directory, name } = this.source.project;
    return `${directory} ${name} ${service}`;
  }

  #warn(message: string): void {
    if (!this.warnings.includes(message)) this.warnings.push(message);
  }
}

const WAITS: Readonly<Record<Worker, (service: string) => string>> = {
  job: (service) => `the job ${service} to finish`,
  maybe: (service) => `${service} to finish or fall quiet, in case it sets the nodes up`,
  watcher: (service) => `${service} to finish its first build`,
  node: (service) => `the entry point of ${service} to finish its setup`,
};

/** Describes the containers that are not nodes. `isJob` is a guess, so any service that has failed is reported. */
export async function jobsIn(
  others: readonly Inspected[],
  isJob: (service: string) => boolean,
  logOf: (info: Inspected) => Promise<string>,
): Promise<Jobs> {
  const jobs = others.filter((info) => isJob(serviceOf(info)));
  const running = jobs.filter(({ State }) => State.Running).map(serviceOf);
  const failed =
    jobs.find((info) => hasExitedBadly(info) || (info.State.Running && info.RestartCount > 0)) ??
    others.find(hasExitedBadly);
  if (failed === undefined) return { running };
  const how = hasExitedBadly(failed) ? `exited with code ${failed.State.ExitCode}` : 'failed and was restarted';
  const line = lastLineOf(await logOf(failed));
  const who = `the ${jobs.includes(failed) ? 'job' : 'service'} ${serviceOf(failed)}`;
  return { running, failure: `${who} ${how}${line && `: ${line}`}` };
}

function hasExitedBadly({ State }: Inspected): boolean {
  return (!State.Running || State.Restarting) && State.ExitCode !== 0;
}

/** The last line that says something. A stack trace and the version of Node.js may follow it. */
export function lastLineOf(log: string): string {
  const lines = log.split(/[\r\n]+/).filter((line) => /\w/.test(line) && !NODE_VERSION.test(line));
  return (traceMessage(lastOutput(log)) ?? lines.findLast((line) => /^\S/.test(line)) ?? lines.at(-1) ?? '')
    .trim()
    .slice(0, SHOWN_COLUMNS);
}
