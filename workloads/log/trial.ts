/** Finds the mistakes in the client of a log that would otherwise be blamed on the broker. */
import { JOIN, type Trial, type TrialCall, type TrialStep } from '../../src/internal.js';
import { A, B, C } from '../shared/trial.js';
import { examineTransactions } from './transaction-trial.js';

type Entry = readonly [offset: number | bigint, value: number];

const GROUP = 'trial';
const BURST = 8;
const USE_PARTITION = 'Each partition is a log of its own. assign must also drop what it has buffered.';
const INCLUSIVE = 'poll must begin with the record at its offset, or else the next one, and return the oldest first.';
const FROM_START = 'A new group must start at the beginning, and consume may commit only the records that it returns.';

const readBack = { f: 'poll', value: 0, expected: [[A], [A, A]], when: 'after send', hint: INCLUSIVE };

export const LOG_TRIAL: readonly TrialStep[] = [
  { f: 'send', value: A },
  readBack,
  { f: 'subscribe', value: GROUP, needs: ['subscribe'] },
  { f: 'consume', value: GROUP, needs: ['consume'] },
  { f: 'assign', value: 0, needs: ['assign'] },
  readBack,
  { f: 'tombstone', value: B, needs: ['tombstone'] },
  { f: 'trim', value: 0, needs: ['trim'] },
  { f: 'oldest', value: null, needs: ['oldest'] },
];

export async function examineLog(trial: Trial): Promise<void> {
  if (trial.has('subscribe') !== trial.has('consume'))
    throw trial.mistake('a consumer group needs both subscribe and consume', 'Add the other one, or remove both.');
  const key = trial.newKey();
  const other = trial.newKey();
  const [first, second, third] = await trial.withClient(async (call) => {
    await expectEnd(trial, call, key, 0);
    const sent: (Entry[0] | null)[] = [];
    for (const value of [A, B, C]) sent.push((await call('send', key, value)) as Entry[0] | null);
    const entries = await read(trial, call, key, 0, [A, B, C]);
    for (const [n, [offset, value]] of entries.entries())
      if (sent[n] !== null && sent[n] !== offset)
        throw trial.setback(
          `send returned the offset ${sent[n]} for ${value}, but poll has that record at ${offset}`,
          'Both must return the same offset. A length or a count is none.',
        );
    return entries as [Entry, Entry, Entry];
  });
  await trial.withClient(async (call) => {
    await read(trial, call, key, second[0], [B, C]);
    await expectEnd(trial, call, key, after(third));
    await read(trial, call, key, first[0], [A]);
    await expectEnd(trial, call, other, 0);
  });
  await refuseTimestamps(trial, other, first);
  if (trial.has('consume')) await examineGroup(trial, key);
  if (trial.has(JOIN) && trial.has('txn')) await examineTransactions(trial);
}

/** Reads from an offset until these values have come, in this order. A record may be in the log twice. */
async function read(trial: Trial, call: TrialCall, key: string, from: Entry[0], values: readonly number[]) {
  const entries: Entry[] = [];
  let next = from;
  if (trial.has('assign')) await call('assign', key, from);
  const isComplete = await trial.until(async () => {
    const asked = next;
    for (const entry of (await call('poll', key, asked)) as readonly Entry[]) {
      const [offset, value] = entry;
      const report = `poll from offset ${asked} returned ${value} at offset ${offset}`;
      if (offset < asked) throw trial.setback(`${report}, which is before that`, cursorHint(trial));
      if (offset < next) throw trial.setback(`${report}, after a record at ${BigInt(next) - 1n}`, INCLUSIVE);
      next = after(entry);
      const expected = values[entries.length];
      if (expected === undefined || value === entries.at(-1)?.[1]) continue;
      if (value !== expected) throw trial.setback(`${report}, and skipped the record ${expected}`, INCLUSIVE);
      entries.push(entry);
    }
    return entries.length === values.length;
  });
  if (isComplete) return entries;
  const hint = `${INCLUSIVE} Offset 0 means the beginning. ${from === 0 ? '' : cursorHint(trial)}`;
  throw trial.setback(`poll from offset ${next} never returned the record ${values[entries.length]}`, hint.trim());
}

async function expectEnd(trial: Trial, call: TrialCall, key: string, offset: Entry[0]): Promise<void> {
  if (trial.has('assign')) await call('assign', key, offset);
  const [entry] = (await call('poll', key, offset)) as readonly Entry[];
  if (entry === undefined || (offset !== 0 && entry[0] >= offset && entry[1] === C)) return;
  const where = offset === 0 ? 'an empty partition' : `offset ${offset}, the end of the log,`;
  const hint = offset === 0 ? USE_PARTITION : cursorHint(trial);
  throw trial.setback(`poll from ${where} returned ${entry[1]} at offset ${entry[0]}`, hint);
}

/** `parseInt` of an ID such as "1712-0" works until two records arrive in one millisecond. */
async function refuseTimestamps(trial: Trial, key: string, [offset]: Entry): Promise<void> {
  if (offset < 1e12 || offset > 1e13) return;
  const burst = async (call: TrialCall, client: number): Promise<unknown[]> => {
    const offsets = [];
    for (let n = 0; n < BURST; n++) offsets.push(await call('send', key, client * BURST + n));
    return offsets.filter((sent) => sent !== null);
  };
  const bursts = Array.from({ length: BURST }, (_, client) => trial.withClient((call) => burst(call, client)));
  const offsets = (await Promise.all(bursts)).flat();
  if (new Set(offsets).size === offsets.length) return;
  throw trial.mistake(
    'send returned the same offset for two records, and it looks like a time in milliseconds',
    'Include the rest of the ID, as in BigInt(ms) * 10n ** 9n + BigInt(sequence).',
  );
}

/** A second member takes over from the first. It may read records again, but none may fall between the two. */
async function examineGroup(trial: Trial, key: string): Promise<void> {
  const missing = new Set([A, B, C]);
  const member = (isDone: (batch: readonly Entry[]) => boolean): Promise<boolean> =>
    trial.withClient(async (call) => {
      await call('subscribe', key, GROUP);
      return trial.until(async () => {
        const batch = (await call('consume', key, GROUP)) as readonly Entry[];
        for (const [, value] of batch) missing.delete(value);
        return isDone(batch);
      });
    });
  const hasFirstRead = await member((batch) => batch.length > 0);
  const hasSecondFinished = hasFirstRead && (await member((batch) => batch.length + missing.size === 0));
  if (hasSecondFinished) return;
  throw missing.size > 0
    ? trial.setback(`consume never returned the record ${[...missing][0]}`, FROM_START)
    : trial.setback('consume returns the same records again and again', 'It must commit them, and then return [].');
}

function cursorHint(trial: Trial): string {
  return trial.has('assign')
    ? 'assign must move the reader to exactly that offset, and drop what it has buffered.'
    : 'Use the offset. If the driver keeps its own position, add assign(db, partition, offset), which moves it.';
}

function after([offset]: Entry): Entry[0] {
  return typeof offset === 'bigint' ? offset + 1n : offset + 1;
}
