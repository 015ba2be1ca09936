/** Starts the stores of a copy and runs the commands of `prepare`, before the application starts. */
import { PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import {
  argvOfLine,
  FaultlineError,
  formatDuration,
  hide,
  LOOK_BACK,
  messageOf,
  NS_PER_MS,
  quoteOfOutput,
  stretched,
  type ProvisionRequest,
} from '../../../../src/internal.js';
import { withDeadline } from '../../deadline.js';
import { serviceOf, type Inspected } from '../../inspect.js';
import { labelsOf } from '../../labels.js';
import { readLog } from '../../program/log.js';
import { withCommand } from '../choose/commands.js';
import type { Step } from '../choose/preparation.js';
import type { Source } from '../choose/source.js';
import { literal, type Copy } from '../copy/copy.js';
import { containerName } from '../copy/draft.js';
import { dependenciesOf, freeName, withDependencies, type Service } from '../read/project.js';
import { carryOver } from './carry-over.js';
import { remedyIfOffline } from './problems.js';

/** How long a command may print nothing, and how long it may take in all. */
export const SILENT_MS = 120_000;
export const TOTAL_MS = 900_000;
const POLL_MS = 200;
const SHOWN_LINES = 15;
/** The exit codes for a program that is missing or cannot be executed. */
const NOT_RUN = [126, 127];

/** What the commands need from the start of the copy. */
export interface Stage {
  /** Starts these services of the copy, and waits until they are ready. */
  bringUp(services: ReadonlySet<string>): Promise<void>;
  /** The containers of the project's own services. */
  services(): Promise<Inspected[]>;
  /** Has Compose create or start a service that is not part of the copy. */
  extra(action: 'create' | 'start', name: string, service: Service): Promise<void>;
}

/** A command that has been started. `exitCode` is undefined until it ends. */
type Execution = () => Promise<{ readonly output: string; readonly exitCode: number | undefined }>;

export class Preparer {
  /** Each command so far with its output. */
  readonly log: string[] = [];
  /** For each service, the container of its latest command. That has the files of the earlier ones too. */
  readonly #latest = new Map<string, Docker.Container>();

  constructor(
    private readonly source: Source,
    private readonly copy: Copy,
    private readonly request: ProvisionRequest,
    private readonly stage: Stage,
  ) {}

  /** Throws FaultlineError `prepare-failed` with the output of a command that fails or does not end. */
  async run(): Promise<void> {
    const { steps, stores } = this.source.preparation;
    // Some servers try their database only once, and then stay up without ever listening.
    if (steps.length === 0 && stores.length > 0) await this.stage.bringUp(servicesBefore([], this.source, this.copy));
    for (const [i, step] of steps.entries()) {
      await this.stage.bringUp(servicesBefore(steps.slice(i), this.source, this.copy));
      const names = namesInCopy([step.service], this.copy);
      const containers = (await this.stage.services()).filter((info) => names.includes(serviceOf(info)));
      // A second container must not share the files of a running database.
      const running = containers.find(({ State }) => State.Running);
      const execution = running === undefined ? await this.#startOneOff(step, i + 1) : await this.#exec(step, running);
      await this.#await(step, execution);
      const isLast = !steps.slice(i + 1).some(({ service }) => service === step.service);
      if (isLast) await this.#passFilesOn(step.service, containers);
    }
  }

  /** Like `docker compose run`, but in the network of the service's own container. */
  async #startOneOff(step: Step, number: number): Promise<Execution> {
    const { runId } = this.request;
    const { services } = this.copy.file;
    const [model = ''] = namesInCopy([step.service], this.copy);
    const name = freeName(`${step.service}-prepare-${number}`, services);
    const oneOff: Service = {
      ...withCommand(services[model] ?? {}, step),
      container_name: containerName(runId, name),
      labels: literal(labelsOf(runId, 'exec')),
      deploy: { ...services[model]?.deploy, replicas: 1 },
      restart: 'no',
      healthcheck: { disable: true },
      // A command that asks a question must fail instead of waiting.
      stdin_open: false,
      tty: false,
    };
    delete oneOff.post_start;
    const container = this.source.engine.docker.getContainer(containerName(runId, name));
    await this.stage.extra('create', name, oneOff);
    const earlier = this.#latest.get(step.service);
    if (earlier !== undefined) await carryOver(earlier, container);
    this.#latest.set(step.service, container);
    await this.stage.extra('start', name, oneOff).catch((error: unknown) => {
      this.request.signal.throwIfAborted();
      this.log.push(`${step.service}$ ${step.line}\n${messageOf(error)}`);
      throw failure(step, 'cannot be run', messageOf(error), hintAboutProgram(step));
    });
    return async () => {
      const { State } = await withDeadline(`inspecting ${name}`, container.inspect());
      return { output: await readLog(container, {}), exitCode: State.Running ? undefined : State.ExitCode };
    };
  }

  /** Like `docker compose exec`. */
  async #exec({ line, user = '', workingDir = '', env = {} }: Step, { Id }: Inspected): Promise<Execution> {
    const { docker } = this.source.engine;
    const creating = docker.getContainer(Id).exec({
      Cmd: argvOfLine(line),
      User: user,
      WorkingDir: workingDir,
      Env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
      AttachStdout: true,
      AttachStderr: true,
    });
    const exec = await withDeadline('creating the command', creating);
    const stream = await withDeadline('starting the command', exec.start({ hijack: true }));
    let output = '';
    const merged = new PassThrough({ encoding: 'utf8' });
    merged.on('data', (text: string) => (output = (output + text).slice(-LOOK_BACK.bytes)));
    docker.modem.demuxStream(stream, merged, merged);
    stream.on('error', () => stream.destroy());
    return async () => {
      if (!stream.readableEnded && !stream.destroyed) return { output, exitCode: undefined };
      const { ExitCode } = await withDeadline('asking for the exit code', exec.inspect());
      return { output, exitCode: ExitCode ?? undefined };
    };
  }

  async #await(step: Step, execution: Execution): Promise<void> {
    const { clock, signal, waiting } = this.request;
    const silentMs = stretched(SILENT_MS);
    const totalMs = stretched(TOTAL_MS);
    const msSince = (ns: number): number => (clock.now() - ns) / NS_PER_MS;
    const entry = this.log.push('') - 1;
    const startNs = clock.now();
    let news = { output: '', atNs: startNs };
    waiting?.(`the preparation in ${step.service}: ${hide(step.line)}`);
    for (;;) {
      const { output, exitCode } = await execution();
      if (output !== news.output) news = { output, atNs: clock.now() };
      this.log[entry] = `${step.service}$ ${step.line}\n${output}`;
      if (exitCode === 0) return;
      if (exitCode !== undefined)
        throw failure(step, `exited with code ${exitCode}`, output, this.#hintAbout(step, exitCode, output));
      if (msSince(news.atNs) > silentMs)
        throw failure(step, `did not end, and printed nothing for ${formatDuration(silentMs)}`, output, mustEnd(step));
      if (msSince(startNs) > totalMs)
        throw failure(step, `did not end within ${formatDuration(totalMs)}`, output, mustEnd(step));
      await clock.sleep(POLL_MS, signal);
    }
  }

  #hintAbout(step: Step, exitCode: number, output: string): string {
    if (NOT_RUN.includes(exitCode)) return hintAboutProgram(step);
    const offline = remedyIfOffline(output, this.source.deployment);
    return offline ?? 'The copy starts with empty volumes, and the command has no terminal to ask questions on.';
  }

  async #passFilesOn(service: string, containers: readonly Inspected[]): Promise<void> {
    const latest = this.#latest.get(service);
    if (latest === undefined) return;
    for (const { Id } of containers.filter(({ State }) => State.Status === 'created'))
      await carryOver(latest, this.source.engine.docker.getContainer(Id));
  }
}

/** The services of the copy that must be up for the first of these steps: the stores, and what its service needs. */
export function servicesBefore(
  steps: readonly Step[],
  { preparation }: Pick<Source, 'preparation'>,
  copy: Pick<Copy, 'file' | 'nodes'>,
): Set<string> {
  const { services } = copy.file;
  const withNeeds = (names: readonly string[]): string[] => [
    ...withDependencies(names, (name) => dependenciesOf(services[name] ?? {})),
  ];
  const stores = namesInCopy(
    preparation.stores.map(({ service }) => service),
    copy,
  );
  const forStores = withNeeds(stores);
  const prepared = steps.map(({ service }) => service);
  // The application starts with its workers if a tool depends on it.
  const isOfNode = copy.nodes.some(({ service }) => service === prepared[0]);
  const held = namesInCopy([...prepared, ...(isOfNode ? preparation.workers : [])], copy);
  const needed = withNeeds(namesInCopy(prepared.slice(0, 1), copy));
  const isFree = (name: string): boolean =>
    !withNeeds([name]).some((on) => held.includes(on) && !forStores.includes(on));
  return new Set([...forStores, ...needed.filter(isFree)]);
}

/** Each replica of a node is a service of its own in the copy. */
function namesInCopy(services: readonly string[], { nodes }: Pick<Copy, 'nodes'>): string[] {
  return services.flatMap((name) => {
    const replicas = nodes.filter(({ service }) => service === name).map(({ program }) => program);
    return replicas.length > 0 ? replicas : [name];
  });
}

function failure({ service, line }: Step, problem: string, output: string, hint: string): FaultlineError {
  const message = `prepare: \`${hide(line)}\` in ${service} ${problem}${quoteOfOutput(output, SHOWN_LINES)}`;
  const whole = "All of its output is in the run's folder, as services/faultline-prepare.log.";
  return new FaultlineError('prepare-failed', message, { kind: 'usage', hint: `${hint}\n  ${whole}` });
}

const hintAboutProgram = ({ service }: Step): string =>
  `The command runs inside the image of ${service}. For another one: export const prepare = { NAME: '...' };`;

const mustEnd = ({ service }: Step): string =>
  'A command of prepare must end, so it cannot start the server. If the entry point of the image does that, ' +
  `bypass it: export const prepare = 'docker compose exec ${service} ...';`;
