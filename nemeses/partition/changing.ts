import {
  aimAtLeader,
  messageOf,
  type AppliedFaults,
  type Fault,
  type FaultEnd,
  type FaultValue,
  type LinkFault,
  type LinkName,
  type Run,
} from '../../src/internal.js';
import { changes, seenPassing, snapshot, sumOf, type Snapshot } from '../shared/link-evidence.js';
import type { Course, CutStart } from './courses.js';
import type { ChangingKind } from './kinds.js';
import { sidesOf } from './shapes.js';

/** The owner of every cut that this nemesis makes. */
export const OWNER = 'nemesis/partition';

/** A partition that keeps changing while it is active. */
export class ChangingPartition implements Fault {
  readonly #cut = new Map<string, LinkName>();
  #value: FaultValue;
  #before: Snapshot = new Map();
  readonly #over = new AbortController();
  #following: Promise<number | string> | undefined;
  inForce = false;

  constructor(
    private readonly run: Run,
    private readonly start: CutStart,
    private readonly kind: ChangingKind,
  ) {
    this.#value = { kind: start.kind, drop: start.drop };
  }

  async begin(signal: AbortSignal): Promise<FaultValue> {
    const { run, start, kind } = this;
    const { order, ...leader } =
      kind.atLeader === true ? await aimAtLeader(run, start.order, signal) : { order: start.order };
    const { drop, downMs, upMs, stepMs } = start;
    const { first, steps } = kind.course(start, order, drop, run);
    this.#value = {
      kind: start.kind,
      targets: kind.targets(sidesOf(order, run), []),
      drop,
      ...(downMs === undefined ? {} : { downMs }),
      ...(upMs === undefined ? {} : { upMs }),
      ...(stepMs === undefined ? {} : { stepMs }),
      ...leader,
    };
    this.#before = await snapshot(this.run);
    this.inForce = true;
    this.#value = { ...this.#value, ...(await this.#apply(first)) };
    this.#following = this.#follow(steps);
    return this.#value;
  }

  async end(signal: AbortSignal): Promise<FaultEnd> {
    this.#over.abort(new Error('no more steps'));
    const made = await this.#following;
    const links = [...this.#cut.values()];
    const during = changes(links, this.#before, await snapshot(this.run));
    await this.run.cluster.net.clear(OWNER);
    this.inForce = false;
    const held = sumOf(during, 'stalledChunks') + sumOf(during, 'resets');
    const effect =
      typeof made === 'string'
        ? { observed: false, evidence: made }
        : {
            observed: held > 0,
            evidence:
              `changed ${made ?? 0} times; ${held} chunks of traffic were blocked, ` +
              `${sumOf(during, 'deliveredChunks')} were delivered between cuts`,
          };
    return { ...this.#value, effect, healed: await seenPassing(this.run, links, signal) };
  }

  /** Repeats the steps until the fault ends. Returns the number of steps taken, or an error message. */
  async #follow(steps: Course['steps']): Promise<number | string> {
    const { signal } = this.#over;
    let made = 0;
    try {
      while (!signal.aborted) {
        for (const { afterMs, cut } of steps) {
          await this.run.clock.sleep(afterMs, signal);
          const faults = await cut(signal);
          if (faults !== undefined) await this.#apply(faults);
          made += 1;
        }
      }
    } catch (error) {
      if (!signal.aborted) return `the partition stopped changing: ${messageOf(error)}`;
    }
    return made;
  }

  async #apply(faults: readonly LinkFault[]): Promise<AppliedFaults> {
    for (const { from, to } of faults) this.#cut.set(`${from}>${to}`, { from, to });
    return this.run.cluster.net.apply(OWNER, faults);
  }
}
