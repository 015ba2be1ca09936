import { messageOf, NS_PER_MS, stretched, type Node, type Run } from '../../src/internal.js';
import { readClock, ROUNDING_MS, type Baseline } from './observe.js';

/** A baseline is the best of at most this many readings, taken within BASELINE_MS. */
const BASELINE_READINGS = 5;
const BASELINE_MS = 600;

/** The baselines that were measured in advance. Each serves one fault, because the clocks of hosts drift apart. */
const prepared = new WeakMap<Node, Baseline | undefined>();

/** Does everything that precedes a change of these clocks, so that the change itself takes a single request. */
export async function prepareClocks(nodes: readonly Node[], run: Run, signal: AbortSignal): Promise<void> {
  // Simulated faults are never late.
  if (run.cluster.exchange !== undefined) return;
  const logFailure = (error: unknown): void => run.log(`a clock could not be prepared: ${messageOf(error)}`);
  await Promise.all(nodes.map(async (node) => node.prepareClock?.().catch(logFailure)));
  // The readings come last, because the work above would slow them down and so widen their margins of error.
  await Promise.all(nodes.map(async (node) => prepared.set(node, await measure(run, node, signal))));
}

/** A node's clock before a fault. A clock that cannot be read is assumed to be correct. */
export async function baselineOf(run: Run, node: Node, signal: AbortSignal): Promise<Baseline> {
  const known = prepared.get(node);
  prepared.delete(node);
  return known ?? (await measure(run, node, signal)) ?? { offsetMs: 0, errorMs: ROUNDING_MS };
}

/**
 * Takes several readings and returns the one with the shortest round trip, if any. Its error is bounded by that round
 * trip, unlike a mean or median on a busy machine.
 */
async function measure(run: Run, node: Node, signal: AbortSignal): Promise<Baseline | undefined> {
  const deadlineNs = run.clock.now() + stretched(BASELINE_MS) * NS_PER_MS;
  let best: Baseline | undefined;
  for (let i = 0; i < BASELINE_READINGS && run.clock.now() < deadlineNs; i++) {
    const reading = await readClock(run, node, signal);
    if (reading === undefined) break;
    if (reading.errorMs < (best?.errorMs ?? Infinity)) best = reading;
  }
  if (best === undefined || best.isOwn === true || node.seenClocks === undefined) return best;
  return { ...best, seen: await node.seenClocks().catch(() => undefined) };
}
