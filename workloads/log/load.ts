import { gen, LOG_PARTITIONS, type Generator, type GeneratorContext, type Op, type Run } from '../../src/internal.js';
import {
  abilitiesOf,
  after,
  consume,
  isOffset,
  moved,
  partitionOf,
  poll,
  type Abilities,
  type Reader,
} from './reader.js';
import { join, MOST_STEPS, transaction } from './transactions.js';

const SEND_SHARE = 0.5;
const GROUP_SHARE = 0.15;
/** Now and then a reader goes back, which shows whether records that were read are still there. */
const REWIND_SHARE = 0.02;
const REWIND_OFFSETS = 50;
/** If the client has transactions, they take this share of the load, and the other shares divide the rest. */
const TRANSACTION_SHARE = 0.6;
/** Now and then a member joins again, which makes its group rebalance. */
const REJOIN_SHARE = 0.01;
/** The draws below this one choose the thread and the kind of its operation. */
const FIRST_STEP_DRAW = 4;

interface State {
  readonly readers: readonly Reader[];
  /** By partition, the offset of the latest confirmed send. */
  readonly ends: Readonly<Record<string, number>>;
}

/** Every client follows one partition, by itself and as a member of the group, and sends to all that have a reader. */
export function logLoad(run: Run): Generator {
  const abilities = abilitiesOf(run);
  const start: State = { readers: Array.from({ length: run.concurrency }, () => ({ next: 0 })), ends: {} };
  return gen.withState(start, update, (state, context, serial) => next(state, context, serial, abilities));
}

function next(state: State, context: GeneratorContext, serial: number, abilities: Abilities): gen.OpSpec | 'pending' {
  const pick = <T>(list: readonly T[], draw: number): T | undefined =>
    list[Math.floor(context.draw(draw) * list.length)];
  const thread = pick(context.free, 0);
  const reader = typeof thread === 'number' ? state.readers[thread] : undefined;
  if (typeof thread !== 'number' || reader === undefined) return 'pending';
  const luck = context.draw(1);
  const followed = LOG_PARTITIONS.slice(0, state.readers.length);
  const process = context.processOf(thread);
  const value = serial * (abilities.transacts ? MOST_STEPS : 1) + 1;
  if (abilities.transacts && context.draw(3) < TRANSACTION_SHARE) {
    if (reader.joined !== process || luck < REJOIN_SHARE) return { ...join(thread), thread };
    return { ...transaction((n) => context.draw(FIRST_STEP_DRAW + n), followed, value), thread };
  }
  if (luck < SEND_SHARE) return { f: 'send', key: pick(followed, 2) as string, value, thread };
  const key = partitionOf(thread);
  if (abilities.joins && luck < SEND_SHARE + GROUP_SHARE) return { ...consume(reader, process), key, thread };
  // After a log has lost its tail, a reader may be beyond its end.
  const end = state.ends[key] ?? reader.next;
  const back = moved(end < reader.next ? end : reader.next, -REWIND_OFFSETS);
  return { ...poll(context.draw(2) < REWIND_SHARE ? { next: back } : reader, process, abilities), key, thread };
}

function update({ readers, ends }: State, event: Op): State {
  const { type, f, key, value, process } = event;
  const thread = Number(process) % readers.length;
  const reader = readers[thread];
  if (reader === undefined) return { readers, ends };
  if (f === 'send')
    return { readers, ends: type === 'ok' && isOffset(value) ? { ...ends, [String(key)]: value } : ends };
  const isPlaced = type === 'invoke' && (f === 'assign' || f === 'poll');
  return {
    ends,
    readers: readers.with(thread, isPlaced ? { ...reader, next: value as number } : after(reader, event)),
  };
}
