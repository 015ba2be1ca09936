import type { Capability } from '../../../src/control/capability.js';
import type { Moment } from '../../../src/control/cluster.js';
import type { Random } from '../../../src/random/random.js';
import type { FaultEnd, FaultValue, NemesisCall, RunningNemesis } from '../../../src/plugin/nemesis.js';
import type { Run } from '../../../src/plugin/system.js';

/** Maximum time that the start or end of a fault waits for its trigger, in milliseconds. */
const PATIENCE_MS = 600;
/**
 * The probability of waiting for a disk event instead of a message, by capability. A power loss drops unsynced data,
 * and a kill drops unwritten data.
 */
const ON_DISK: readonly (readonly [Capability, number])[] = [
  ['power-loss', 0.7],
  ['kill', 0.4],
];

/** The fraction of faults that wait for a moment (0 to 1), and the fraction of those that wait for a disk event. */
export interface Aiming {
  readonly share: number;
  readonly onDisk: number;
}

/** Returns the aiming for a nemesis with these capabilities. */
export function aiming(share: number, needs: readonly Capability[]): Aiming {
  return { share, onDisk: ON_DISK.find(([capability]) => needs.includes(capability))?.[1] ?? 0 };
}

/** The moment that the start or end of a fault waited for. If none came, only `waitedMs` is set. */
export interface MomentNote extends Partial<Moment> {
  readonly waitedMs: number;
  /** The sender or receiver that the fault targets first. */
  readonly first?: string;
}

/**
 * Times some faults to start or end when a certain kind of message is sent or received, if the cluster supports that,
 * and aims some at its sender or receiver. Protocol bugs tend to hide between two messages, and storage bugs between
 * two disk calls. The trigger is recorded in the value as `moment`.
 */
export async function atMoment(
  run: Run,
  nemesis: RunningNemesis,
  call: NemesisCall,
  { share, onDisk }: Aiming,
  random: Random,
  signal: AbortSignal,
): Promise<FaultValue | FaultEnd> {
  if (run.cluster.moment === undefined || random.float() >= share) return nemesis.invoke(call, signal);
  const before = run.clock.now();
  const moment = await run.cluster.moment({ random: random.fork('which'), patienceMs: PATIENCE_MS, onDisk }, signal);
  const waitedMs = (run.clock.now() - before) / 1e6;
  const first =
    moment === undefined || (moment.from !== moment.to && random.float() < 0.4)
      ? undefined
      : random.pick([moment.from, moment.to]);
  const value = await nemesis.invoke(
    first === undefined ? call : { ...call, value: withFirst(call.value, first) },
    signal,
  );
  return { ...value, moment: { ...moment, waitedMs, ...(first === undefined || call.f === 'stop' ? {} : { first }) } };
}

/** Moves a node to the front of a start value's `order`, if it has one. */
export function withFirst(value: unknown, first: string): unknown {
  const order = (value as { readonly order?: readonly string[] } | null)?.order;
  return order?.includes(first) === true
    ? { ...(value as object), order: [first, ...order.filter((name) => name !== first)] }
    : value;
}

/** Returns the moment that the start or end of a fault waited for, if any. */
export function momentOf(value: unknown): MomentNote | undefined {
  return (value as { readonly moment?: MomentNote } | null)?.moment;
}
