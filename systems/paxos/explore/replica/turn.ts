import {
  createReplica,
  step,
  type CoreConfig,
  type Effect,
  type Event,
  type ReplicaState,
  type WalRecord,
} from '../../core/index.js';

/** A node's output between two waits for the disk. */
export interface Stage {
  /** The messages and replies sent before the records are durable. */
  readonly said: readonly Extract<Effect, { kind: 'send' | 'reply' }>[];
  /** Empty in the last stage. */
  readonly records: readonly WalRecord[];
}

/** An input to a node. `stand` starts an election, and is converted to an event on delivery. */
export type Input =
  | Exclude<Event, { kind: 'tick' | 'flush' | 'persisted' | 'snapshot-saved' }>
  | { readonly kind: 'stand' };

/**
 * Processes an input to completion, flushing and persisting until nothing is left to write. No other event reaches a
 * node during a write, although it can crash.
 */
export function takeTurn(state: ReplicaState, input: Input): readonly Stage[] {
  const stages: Stage[] = [];
  let effects = [...step(state, eventOf(state, input)), ...step(state, { kind: 'flush', now: 0 })];
  for (;;) {
    const writes = effects.filter((effect) => effect.kind === 'persist');
    stages.push({
      said: effects.filter((effect) => effect.kind === 'send' || effect.kind === 'reply'),
      records: writes.flatMap(({ records }) => records),
    });
    const last = writes.at(-1);
    if (last === undefined) return stages;
    effects = [
      ...step(state, { kind: 'persisted', now: 0, upTo: last.lsn }),
      ...step(state, { kind: 'flush', now: 0 }),
    ];
  }
}

/** Rebuilds a replica by recovering from the records and replaying the inputs. */
export function rebuild(config: CoreConfig, records: readonly WalRecord[], inputs: readonly Input[]): ReplicaState {
  const state = createReplica(config, { records }, 0);
  for (const input of inputs) takeTurn(state, input);
  return state;
}

/**
 * Triggers an election with a hand-over message, which skips the timeout and the pre-vote. The normal path reaches the
 * same state, since a pre-vote changes nothing durable.
 */
function eventOf(state: ReplicaState, input: Input): Event {
  if (input.kind !== 'stand') return input;
  const { promised, config } = state;
  return {
    kind: 'message',
    now: 0,
    from: (config.self % config.nodes.length) + 1,
    message: { type: 'hand-over', ballot: promised, to: config.self, sentAt: 0 },
  };
}
