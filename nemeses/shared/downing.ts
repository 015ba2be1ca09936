import { z } from 'zod';
import {
  callOff,
  crashPointSchema,
  defineNemesis,
  FaultlineError,
  messageOf,
  Obstacle,
  releaseNode,
  SPARED,
  startWaitMs,
  waitUntil,
  whySilent,
  type FaultKind,
  type FaultStart,
  type FaultValue,
  type Nemesis,
  type Node,
  type Run,
  type TargetRule,
} from '../../src/internal.js';
import { ALIVE, NodeFault, targetKinds, type Findings } from './node-fault.js';

/** What a round of crash points adds to the start of a fault. */
export const AT_POINT = z.object({
  /** Where the program is being held. */
  point: crashPointSchema.optional(),
  /** Set if the round watches the restart itself, because it may stop the program again before that answers. */
  isWatched: z.boolean().optional(),
});

/** A way to bring nodes down. */
interface WayDown extends Pick<Nemesis, 'name' | 'description' | 'needs' | 'stateLabel'> {
  /** The verb for the descriptions of its kinds, such as `Kills`. */
  readonly verb: string;
  /** The field of the recorded value that lists the nodes it brought down. Reports read these four. */
  readonly past: 'killed' | 'ended' | 'unpowered' | 'starved';
  /** Stops the program, waits until it has exited, and returns the evidence, such as `gone`. */
  down(node: Node, run: Run, signal: AbortSignal, kind: string): Promise<string>;
  /** Its kinds besides the usual ones. */
  readonly moreKinds?: Readonly<Record<string, FaultKind>>;
}

/** Creates a nemesis that stops nodes in the given way and restarts them with their data. */
export function downingNemesis({ moreKinds, ...way }: WayDown): Nemesis {
  const kinds = { ...targetKinds(way.verb), ...moreKinds };
  class Plain extends Downing<DowningStart> {
    protected readonly way = way;
    protected down(node: Node, signal: AbortSignal): Promise<string> {
      return way.down(node, this.run, signal, this.start.kind);
    }
  }
  return defineNemesis({
    ...way,
    kinds,
    parameters: { schema: AT_POINT, draw: () => ({}) },
    prepare: (start, run) => new Plain(run, { ...start, rule: { ...kinds[start.kind], ...ALIVE } }),
  });
}

export interface DowningStart extends FaultStart, z.infer<typeof AT_POINT> {
  readonly rule: TargetRule;
}

/** Stops and restarts nodes. It restarts only those that it stopped, so that it never hides a crash. */
export abstract class Downing<Start extends DowningStart> extends NodeFault<Start> {
  protected readonly nothingHeld = 'no node was stopped by this fault';
  protected abstract readonly way: Pick<WayDown, 'name' | 'past'>;
  #hasMetVolatile = false;

  protected abstract down(node: Node, signal: AbortSignal): Promise<string>;

  async begin(signal: AbortSignal): Promise<FaultValue> {
    await this.hit(this.start.rule, signal, (node) => this.#bringDown(node, signal));
    const isPointless = this.#hasMetVolatile && !this.observed;
    const { point } = this.start;
    return {
      ...this.value,
      [this.way.past]: this.heldNames(),
      ...(point && { point }),
      ...(isPointless && { isPointless }),
    };
  }

  async #bringDown(node: Node, signal: AbortSignal): Promise<void> {
    const before = await node.state();
    if (!this.reserve(node, before, this.way.name)) return;
    this.held.set(node, undefined);
    const words = await this.down(node, signal).catch((error: unknown) => this.#spare(node, error));
    if (words === undefined) return;
    const gone = (await node.state()) === 'stopped';
    this.observed ||= gone;
    this.findings.set(node.name, gone ? `${words}${before === 'paused' ? ' (was paused)' : ''}` : 'still running');
  }

  /** Notes that a node has declined the fault. Rethrows any other error, and keeps an obstacle for the verdict. */
  #spare(node: Node, error: unknown): undefined {
    if (error instanceof Obstacle) this.value = { ...this.value, obstacle: `${node.name}: ${error.message}` };
    if (!(error instanceof FaultlineError && error.code === SPARED)) throw error;
    // Such a node declines only if its data would not survive. Others have reasons that may pass.
    this.#hasMetVolatile ||= node.spare !== undefined;
    this.held.delete(node);
    releaseNode(node, this);
    this.findings.set(node.name, `spared, because ${error.message}`);
  }

  /** Restarts a node and returns whether it responds. If it cannot be started, the fault stays active for a retry. */
  protected async undo(node: Node, findings: Findings, signal: AbortSignal): Promise<boolean> {
    const crashes = crashesOf(this.run, node).length;
    try {
      await node.restart();
      this.held.delete(node);
      if (this.start.isWatched === true) {
        findings.set(node.name, 'started again');
        return true;
      }
      await this.#ready(node, crashes, signal);
      findings.set(node.name, 'running and answering again');
      return true;
    } catch (error) {
      if (!this.held.has(node) && (await node.state().catch(() => undefined)) === 'paused') {
        findings.set(node.name, 'started, then paused by another fault');
        return true;
      }
      findings.set(
        node.name,
        `${this.held.has(node) ? 'could not be started' : 'started, but does not answer'}: ${messageOf(error)}`,
      );
      return false;
    } finally {
      if (!this.held.has(node)) releaseNode(node, this);
    }
  }

  async #ready(node: Node, crashes: number, signal: AbortSignal): Promise<void> {
    const over = new AbortController();
    const timeoutMs = startWaitMs(this.run.system, node);
    const bounded = this.run.clock.within(timeoutMs, signal, over.signal);
    const wait = { clock: this.run.clock, timeoutMs, signal: bounded };
    const crash = waitUntil(`${node.name} answers`, () => crashesOf(this.run, node)[crashes], wait);
    const crashed = crash.then(({ tail }) => {
      throw new FaultlineError('node-died', `it crashed immediately: ${tail}`);
    });
    try {
      await Promise.race([this.run.system.ready(node, this.run, bounded), crashed]);
    } catch (error) {
      const why = whySilent(error, bounded, signal, this.run.system, timeoutMs);
      throw new FaultlineError('silent', why, { cause: error });
    } finally {
      callOff(over);
      await crashed.catch(() => undefined);
    }
  }
}

function crashesOf(run: Run, node: Node): readonly { readonly tail: string }[] {
  return run.cluster.unexpectedExits().filter((exit) => exit.node === node.name);
}
