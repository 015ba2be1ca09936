import type Docker from 'dockerode';
import { FaultlineError, type Clock } from '../../../src/internal.js';
import { connectHelper, type HelperClient } from '../../shared/helpers/helper-client.js';
import { removeContainer, withDeadline } from '../deadline.js';
import type { AgentClient } from '../../shared/helpers/agent-requests.js';
import { helperIdentity } from '../labels.js';
import { ATTACHED, startAttached } from '../program/exec.js';
import type { ProgramContainer } from '../program/container.js';
import { tracingSettings } from '../program/tracing.js';
import { CLOCK_REQUESTS, type ClocksState } from './clock-requests.js';

/** The maximum number of attempts to freeze a program and replace its clocks. It runs for PAUSE_MS in between. */
const TRIES = 20;
const PAUSE_MS = 20;
const NOT_LOADED = 'its program has not loaded libfaketime';
const NOT_FROZEN = 'its program could not be frozen to replace its clock';

export interface ProgramClocksSpec {
  readonly docker: Docker;
  readonly runId: string;
  readonly node: string;
  /** faultline's own node image. */
  readonly image: string;
  /** The agent in the node's holder, if it has one. */
  readonly agent?: AgentClient;
  /** Without an agent, how far the engine's clock is ahead of the controller's. */
  readonly engineOffsetMs?: number | undefined;
  readonly clock: Clock;
  readonly log: (message: string) => void;
}

/**
 * The clocks of a node's program that libfaketime does not reach. A helper container that joins the program's process
 * namespace sets them. The helper starts when a clock is first prepared or skewed, and exits with the program. It stays
 * even if libfaketime reaches every process, because a shell may yet execute a program that it does not reach.
 */
export class ProgramClocks {
  readonly #spec: ProgramClocksSpec;
  #helper: { readonly container: Docker.Container; readonly agent: HelperClient<typeof CLOCK_REQUESTS> } | undefined;
  #state: ClocksState = 'starting';
  #isHolding = false;

  constructor(spec: ProgramClocksSpec) {
    this.#spec = spec;
  }

  /** Whether some clocks may still need to be replaced. */
  get isMissing(): boolean {
    return this.#state === 'starting' || this.#state === 'missing';
  }

  /** Whether the program is briefly frozen to replace its clocks. The engine reports this as paused. */
  get isHolding(): boolean {
    return this.#isHolding;
  }

  /** Sets the clocks that are already replaced, without stopping the program. */
  async set(offsetMs: number): Promise<void> {
    if (this.#state !== 'reached') await this.#noteState(this.#helper?.agent.set({ offsetMs }));
  }

  /**
   * The time that the program sees, in milliseconds since 1970, read without any program of its image. Throws
   * FaultlineError `no-clock` while it is unknown whether an offset reaches the program.
   */
  async wallMs(): Promise<number> {
    if (this.#state === 'reached') await this.#noteState(this.#helper?.agent.set({}));
    const direct = ['set', 'missing'].includes(this.#state) ? await this.#helper?.agent.read() : undefined;
    if (direct !== undefined) return direct;
    if (this.#spec.agent === undefined) return this.#spec.clock.wallMs() + (this.#spec.engineOffsetMs ?? 0);
    const { wallMs, offsetMs } = await this.#spec.agent.readClock();
    if (this.#state === 'reached') return wallMs + offsetMs;
    if (this.#state === 'starting' && offsetMs !== 0) throw new FaultlineError('no-clock', NOT_LOADED);
    return wallMs;
  }

  /** See `Node.seenClocks`. Nothing is known before the helper has started. */
  async seen(): Promise<Record<string, string>> {
    return (await this.#helper?.agent.seenClocks()) ?? {};
  }

  /**
   * Replaces the missing clocks, calling `offsetMs` at that moment. This freezes the program for tens of milliseconds.
   * With `hasJustBegun` it is frozen immediately, so that it never sees the true time. The caller must not signal the
   * program in the meantime. Throws FaultlineError `unsupported` or `no-clock`.
   */
  async replace(program: ProgramContainer, offsetMs: () => number, hasJustBegun: boolean): Promise<void> {
    const wasPaused = (await program.state()) === 'paused';
    const freeze = async (frozen: boolean): Promise<void> => {
      if (wasPaused) return;
      this.#isHolding ||= frozen;
      await program.signal(frozen ? 'SIGSTOP' : 'SIGCONT');
      this.#isHolding = frozen;
    };
    try {
      if (hasJustBegun) await freeze(true);
      await this.#start(program.id);
      for (let tries = 1; program.alive; tries++) {
        await this.#noteState(this.#helper?.agent.set({}));
        if (this.#state === 'missing') {
          await freeze(true);
          await this.#noteState(this.#helper?.agent.replace({ offsetMs: offsetMs() }));
        }
        if (!this.isMissing) return;
        if (tries === TRIES) throw new FaultlineError('no-clock', this.#state === 'starting' ? NOT_LOADED : NOT_FROZEN);
        await freeze(false);
        await this.#spec.clock.sleep(PAUSE_MS);
      }
    } finally {
      await freeze(false);
    }
  }

  /** Removes the helper and leaves the program's clocks as they are. Idempotent. */
  async close(): Promise<void> {
    const helper = this.#helper;
    this.#forget();
    if (helper === undefined) return;
    await helper.agent[Symbol.asyncDispose]();
    await removeContainer(helper.container);
  }

  async #start(program: string): Promise<void> {
    if (this.#helper !== undefined) return;
    const { docker, runId, node, image, log } = this.#spec;
    const container = await withDeadline(
      `${node}: creating the clock helper`,
      docker.createContainer({
        ...ATTACHED,
        Image: image,
        Entrypoint: [],
        Cmd: ['node', '/opt/faultline/docker-clocks.js'],
        ...helperIdentity(runId, 'clock', node),
        HostConfig: {
          ...(await tracingSettings(docker, program)),
          NetworkMode: 'none',
          CpuShares: 8192,
          // DAC_OVERRIDE gives access to the /proc files of a program that runs as another user.
          CapDrop: ['ALL'],
          CapAdd: ['SYS_PTRACE', 'DAC_OVERRIDE'],
          RestartPolicy: { Name: 'no' },
          // The helper exits with the program.
          AutoRemove: true,
          LogConfig: { Type: 'none', Config: {} },
        },
      }),
    );
    const ends = await startAttached(docker, container, `${node}: the clock helper`, (said) =>
      log(`clock of ${node}: ${said}`),
    );
    const agent = connectHelper(CLOCK_REQUESTS, {
      ...ends,
      name: node,
      home: { name: 'helper', hint: 'The clock helper exits when its program does.' },
      onEvent: (event) => log(`clock of ${node}: ${JSON.stringify(event)}`),
      onGone: () => {
        if (this.#helper?.agent === agent) this.#forget();
      },
    });
    this.#helper = { container, agent };
  }

  /** The next incarnation needs its clocks replaced again. */
  #forget(): void {
    this.#helper = undefined;
    if (this.#state === 'set') this.#state = 'missing';
    if (this.#state === 'reached') this.#state = 'starting';
  }

  /** Records the state in a response. There is no response if the helper has exited with its program. */
  async #noteState(answer: Promise<ClocksState> | undefined): Promise<void> {
    try {
      const state = await answer;
      this.#state = state ?? this.#state;
    } catch (error) {
      if (!(error instanceof FaultlineError && error.code === 'agent-gone')) throw error;
    }
  }
}
