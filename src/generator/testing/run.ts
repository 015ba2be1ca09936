import type { Op } from '../../history/op.js';
import {
  isClientThread,
  onThreads,
  simulate,
  type Generator,
  type GeneratorContext,
  type OpSpec,
  type SimulatedCall,
  type SimulatedOutcome,
  type Simulation,
  type SimulationOptions,
  type Source,
} from '../index.js';

export const MS = 1e6;
export const r: OpSpec = { f: 'r' };

export function ops(...names: readonly string[]): readonly OpSpec[] {
  return names.map((f) => ({ f }));
}

/** Restricts the source to the threads of all nemeses. */
export function nemeses(source: Source): Generator {
  return onThreads((thread) => !isClientThread(thread), source);
}

/** Writes a random number. */
export function drawn(context: GeneratorContext): OpSpec {
  return { f: 'w', value: context.draw(0) };
}

/** Runs a bounded simulation with three clients and two nemeses. */
export function run(source: Source, options: Partial<SimulationOptions> = {}): Simulation {
  return simulate(source, {
    threads: 3,
    nemeses: ['a', 'b'],
    seed: 1,
    maxOperations: 2000,
    maxMs: 100_000,
    ...options,
  });
}

export function invocations(source: Source, options?: Partial<SimulationOptions>): readonly Op[] {
  return run(source, options).ops.filter((op) => op.type === 'invoke');
}

/** Returns the names of the invoked operations. */
export function fs(source: Source, options?: Partial<SimulationOptions>): readonly string[] {
  return invocations(source, options).map((op) => op.f);
}

/** Returns the invocation times in milliseconds. */
export function times(source: Source, options?: Partial<SimulationOptions>): readonly number[] {
  return invocations(source, options).map((op) => op.time / MS);
}

/** A system with random outcomes and latencies. */
export function chance(call: SimulatedCall): SimulatedOutcome {
  const type = (['ok', 'ok', 'fail', 'info'] as const)[Math.floor(call.draw(0) * 4)] ?? 'ok';
  return { type, latencyMs: call.draw(1) * 10 };
}

/** Returns the error that an action throws. */
export function failure(action: () => unknown): unknown {
  try {
    action();
  } catch (error) {
    return error;
  }
  throw new Error('nothing was thrown');
}
