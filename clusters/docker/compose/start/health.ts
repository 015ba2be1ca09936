import type Docker from 'dockerode';
import { NS_PER_MS, type Clock } from '../../../../src/internal.js';
import { lastCheckOf, type Inspected } from '../../inspect.js';
import { execIn, type ExecRequest } from '../../program/exec.js';
import { missingProgram } from './check-program.js';

/** The pause between two looks at a node doubles each time. It begins short, because many nodes are ready soon. */
const FIRST_PAUSE_MS = 125;
/** It grows no further while the node does not listen. */
const PORT_PAUSE_MS = 1000;
/** A check that takes longer is left to the engine. */
const CHECK_MS = 5000;

/**
 * Runs a node's health check after a start or a pause, ahead of the engine, which by default waits 30 s. A check runs
 * only once the node's port is open: many also pass on the temporary server with which an image initializes its data.
 */
export class EarlyChecks {
  /** The states in which a container has passed. */
  readonly #passed = new Set<string>();
  /** The programs that a check could not find although its node was listening, by container. */
  readonly #missing = new Map<string, string>();
  /** By state. */
  readonly #turns = new Map<string, { readonly dueNs: number; readonly pauseMs: number }>();

  constructor(
    private readonly docker: Docker,
    private readonly clock: Pick<Clock, 'now'>,
  ) {}

  /** Shows a container as healthy if it has passed its check, and the engine has not run that since. */
  amend(info: Inspected): Inspected {
    const { Health } = info.State;
    if (Health === undefined || !awaitsCheck(info) || !this.#passed.has(stateOf(info))) return info;
    return { ...info, State: { ...info.State, Health: { ...Health, Status: 'healthy' } } };
  }

  /** The program that a node's check lacks. One that the node installs before it listens does not count. */
  missingIn({ Id }: Inspected): string | undefined {
    return this.#missing.get(Id);
  }

  /** Runs the check if the engine has no result yet or has missed its program, and it is time for another try. */
  async run(info: Inspected, isListening: () => Promise<boolean>): Promise<void> {
    const argv = commandOf(info);
    const { dueNs = 0, pauseMs = FIRST_PAUSE_MS } = this.#turns.get(stateOf(info)) ?? {};
    const isDoubtful = info.State.Running && missingProgram(info) !== undefined;
    const isDue = (awaitsCheck(info) || isDoubtful) && !this.#passed.has(stateOf(info));
    if (!isDue || argv === undefined || this.clock.now() < dueNs) return;
    if (!(await isListening())) return this.#pause(info, pauseMs < PORT_PAUSE_MS ? 2 * pauseMs : pauseMs);
    const container = this.docker.getContainer(info.Id);
    const startNs = this.clock.now();
    const result = await execIn(container, { argv, timeoutMs: CHECK_MS }).catch(() => undefined);
    if (result?.exitCode === 0) return void this.#passed.add(stateOf(info));
    // Some checks are expensive, and must leave the node time to start.
    const tookMs = (this.clock.now() - startNs) / NS_PER_MS;
    this.#pause(info, 2 * Math.max(pauseMs, tookMs));
    const program = result && missingProgram(info, result.stdout + result.stderr);
    if (program !== undefined) this.#missing.set(info.Id, program);
  }

  #pause(info: Inspected, pauseMs: number): void {
    this.#turns.set(stateOf(info), { dueNs: this.clock.now() + pauseMs * NS_PER_MS, pauseMs });
  }
}

function awaitsCheck({ State }: Inspected): boolean {
  const { Running, Restarting, Paused, Health } = State;
  if (!Running || Restarting || Paused) return false;
  // A pause makes a container unhealthy without a failed check.
  return Health?.Status === 'starting' || (Health?.Status === 'unhealthy' && Health.FailingStreak === 0);
}

/** Changes when the container restarts, or the engine checks it. */
function stateOf(info: Inspected): string {
  return [info.Id, info.State.StartedAt, lastCheckOf(info)?.End].join(' ');
}

function commandOf({ Config }: Inspected): ExecRequest['argv'] | undefined {
  const [form, first, ...rest] = Config.Healthcheck?.Test ?? [];
  if (first === undefined) return undefined;
  if (form === 'CMD') return [first, ...rest];
  const { Shell = ['/bin/sh', '-c'] } = Config as { readonly Shell?: ExecRequest['argv'] };
  return [...Shell, first, ...rest];
}
