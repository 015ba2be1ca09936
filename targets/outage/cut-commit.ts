/** Lets all requests of a transaction pass except the last ones, so that only its commit goes unanswered. */
import { isReadStep, stepsOf } from '../../src/history/changes.js';
import type { Call } from '../../src/plugin/client.js';
import { lagLimitMs, POLL_MS, REPEAT_LAG_MS } from './hidden-errors.js';
import { Peers } from './peers.js';
import type { RelayedOutage } from './relays.js';
import {
  claimOf,
  LATE_REQUEST_MS,
  openClient,
  outcomeOf,
  warmClient,
  type Finding,
  type Repetition,
} from './repeated-calls.js';

/** No load counts this far, and it fits a column of 32 bits. */
let nextMark = 1_900_000_000;

/** A transaction that writes a number which no other has written. */
interface Marked {
  readonly call: Call;
  readonly mark: number;
  /** Reads the keys that it writes. Absent if faultline does not know how to. */
  readonly read?: Call;
}

export interface Cut {
  readonly call: Call;
  /** How many of its last requests get no answer. */
  readonly unanswered: number;
  /** Set if its writes have already stayed away once, for as long as a read may lag behind. */
  readonly isRepeated: boolean;
}

/**
 * Cuts the last requests. A driver may send more after the commit, such as a reset of its session, and
 * may ignore their errors. So a success is false only if the writes are missing.
 */
export async function cutCommit(
  { call, unanswered, isRepeated }: Cut,
  outage: RelayedOutage,
  repetition: Repetition,
): Promise<Finding> {
  const { run, signal } = repetition;
  const requests = async (): Promise<number> => (await outage.report()).requests;
  using peers = new Peers();
  await using client = await peers.watching(() => warmClient(call, outage, repetition));
  const whole = marked(call, repetition);
  const earlier = await requests();
  if ((await claimOf(whole.call, client, repetition)) !== 'result') return 'sound';
  const passing = (await requests()) - earlier - unanswered;
  if (passing < 0) return 'sound';
  await run.clock.sleep(LATE_REQUEST_MS, signal);

  const cut = marked(call, repetition);
  const before = await requests();
  await outage.begin('hanging-up', passing);
  peers.written.clear();
  const claim = await peers.watching(() => claimOf(cut.call, client, repetition));
  const after = await outage.report();
  // The number of requests may vary, so the call can be over before the outage begins.
  if (claim === undefined || after.requests <= before + passing) return 'sound';
  if (outage.isAirtight !== true && peers.hasDetour(new Set(after.ports), run)) return 'escaped';
  // An earlier request than the last may come before the commit, and a rollback is then certain.
  if (claim === 'rollback') return unanswered === 1 ? 'false rollback' : 'sound';
  const lagMs = lagLimitMs(repetition);
  if ((await showsUp(whole, lagMs, repetition)) !== true) return 'doubtful';
  const hasCommitted = await showsUp(cut, isRepeated ? REPEAT_LAG_MS : lagMs, repetition);
  if (hasCommitted === undefined) return 'doubtful';
  return hasCommitted ? 'committed' : 'false result';
}

function marked(call: Call, { operations }: Repetition): Marked {
  const writes = stepsOf(call)?.filter((step) => !isReadStep(step)) ?? [];
  const isReadable = writes.every(([f, , value]) => (f === 'append' || f === 'w') && typeof value === 'number');
  const last = writes.at(-1);
  const mark = nextMark++;
  if (last === undefined || !isReadable) return { call, mark };
  const [f, key] = last;
  const read = { ...call, value: [['r', key, null]] };
  if (operations.isWrite(read)) return { call, mark };
  return {
    call: { ...call, value: stepsOf(call)?.map((step) => (step === last ? [f, key, mark] : step)) },
    mark,
    read,
  };
}

/** Whether an ordinary client comes to see the write. Undefined if it cannot read. */
async function showsUp({ read, mark }: Marked, lagMs: number, repetition: Repetition): Promise<boolean | undefined> {
  if (read === undefined) return undefined;
  const { run, signal, open } = repetition;
  await using client = await openClient(open, repetition);
  const patience = run.clock.within(lagMs, signal);
  for (;;) {
    // The last attempt must begin after the time is up, in case the machine has stalled.
    const isLast = patience.aborted;
    const outcome = await outcomeOf(read, client, repetition);
    if (outcome?.type !== 'ok') return undefined;
    if ([outcome.value].flat(3).includes(mark)) return true;
    if (isLast) return false;
    await run.clock.sleep(POLL_MS, signal);
  }
}
