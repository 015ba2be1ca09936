/** Names the violation of a register after a call that ran twice, unless a stale or a dirty read fits as well. */
import { answeredBy, canonical, expectedValue, plural, writtenValue, type Operation } from '../../src/internal.js';
import { brief } from '../shared/brief.js';
import { eventsOf, showCall, showOperation, showValue } from '../shared/words.js';
import type { Accesses } from './accesses.js';
import type { Explanation } from './explain-unique.js';
import { operationOf, type ObjectHistory } from './object-history.js';
import { endOfCall, maySeeSecondRun, secondRuns, type Comeback, type Refusal, type SecondRun } from './second-runs.js';

/** A violation that no repeat explains comes before these, because it is the system's whatever the client did. */
const RANK = { shown: 0.1, doubtful: 0.2 };

/**
 * Returns a finding of its own kind if repeats explain all that is wrong with a key, and one of them is shown. If they
 * only fit, `plain` keeps its kind and mentions them. No order gets past the position `first`.
 */
export function withRepeats(
  plain: Explanation,
  history: ObjectHistory,
  accesses: Accesses,
  first: number,
): Explanation {
  accesses.load(history);
  if (!maySeeSecondRun(history, accesses, first)) return plain;
  const [possible] = secondRuns(history, accesses, 'any time');
  if (possible === undefined) return plain;
  const runs = secondRuns(history, accesses, 'during the call');
  for (const run of runs) {
    const shown = run.sort === 'refusal' ? refusedCas(run, runs) : repeatedWrite(run, runs, history);
    if (shown !== undefined) return shown;
  }
  return doubtful(plain, runs[0] ?? possible);
}

function doubtful({ anomaly, operations }: Explanation, { write }: SecondRun): Explanation {
  const message = `${anomaly.message} It is also possible that ${showOperation(write)} ran twice.`;
  const repeat = { write: write.invoke.index, isDoubtful: true };
  return { anomaly: { ...anomaly, message, repeat, rank: RANK.doubtful }, operations };
}

function refusedCas({ write, seen }: Refusal, runs: readonly SecondRun[]): Explanation {
  const value = writtenValue(write.invoke);
  const message =
    `${showOperation(write)} reported a mismatch, but ${showOperation(seen)} saw its value. ` +
    `A cas that runs twice does that: the first run succeeds, and the second finds another value. ${fitWords(runs)}`;
  const headline = brief(seen, '{node} {did}, although the cas that wrote {0} had reported a mismatch.', value);
  return finding({ kind: 'refused-cas-applied', message, ...headline }, write, [seen]);
}

/** Undefined if a node that lags, or one that shows a write before its commit, would explain the same operations. */
function repeatedWrite(run: Comeback, runs: readonly SecondRun[], history: ObjectHistory): Explanation | undefined {
  const { write, seenAgain } = run;
  const value = writtenValue(write.invoke);
  const newer = newerThan(run, history);
  // A read may have seen the value before its only commit, but a cas that succeeds has committed on top of it.
  const replacing = newer.find((operation) => replaces(operation, value));
  if (replacing === undefined || endOfCall(replacing) > endOfCall(write)) return undefined;
  const proof = seenAgain.reduce<Proof | undefined>((found, again) => found ?? beyondLag(again, newer), undefined);
  if (proof === undefined) return undefined;
  const { again, witness, why } = proof;
  const message =
    `${showOperation(write)} took effect twice. While it was under way, ${showOperation(replacing)} found ` +
    `${showValue(value)} and replaced it. Then ${showOperation(again)} saw it again. ${why} ${fitWords(runs)}`;
  const template = 'The write of {0} {to key} took effect twice: its value was seen, overwritten, and seen again.';
  const named = { kind: 'repeated-write', message, ...brief(again, template, value) };
  return finding(named, write, [replacing, witness, again]);
}

/** An operation that saw the value again, and the one that shows that this was the current state. */
interface Proof {
  readonly again: Operation;
  readonly witness: Operation;
  readonly why: string;
}

/** A node that lags never goes back to an older value, and a cas does not succeed on one. */
function beyondLag(again: Operation, newer: readonly Operation[]): Proof | undefined {
  const before = newer.filter((operation) => endOfCall(operation) < again.invoke.index);
  if (before.length === 0) return undefined;
  if (again.invoke.f === 'cas') return { again, witness: again, why: 'That cas succeeded, so the value was back.' };
  const node = answeredBy(again);
  if (node === undefined) return undefined;
  const witness = before.find((operation) => operation.invoke.f === 'read' && answeredBy(operation) === node);
  if (witness === undefined) return undefined;
  const answer = `${showCall(witness)} (#${witness.invoke.index})`;
  return { again, witness, why: `${node} did not just lag, because it had answered ${answer} in between.` };
}

/** The successful operations that wrote or read a value that is certainly newer than the write's, by their ends. */
function newerThan({ write, seen }: Comeback, history: ObjectHistory): readonly Operation[] {
  const value = writtenValue(write.invoke);
  const all = Array.from({ length: history.size }, (_, op) => operationOf(history, op));
  const writesLater = ({ invoke }: Operation): boolean => invoke.f !== 'read' && invoke.index > endOfCall(seen);
  const values = new Set(all.filter((one) => replaces(one, value) || writesLater(one)).map(valueAfter));
  const newer = all.filter((one) => one.completion?.type === 'ok' && values.has(valueAfter(one)));
  return newer.sort((a, b) => endOfCall(a) - endOfCall(b));
}

function replaces({ invoke }: Operation, value: unknown): boolean {
  return invoke.f === 'cas' && canonical(expectedValue(invoke)) === canonical(value);
}

function valueAfter({ invoke, completion }: Operation): string {
  return canonical((invoke.f === 'read' ? completion?.value : writtenValue(invoke)) ?? null);
}

function fitWords(runs: readonly SecondRun[]): string {
  const others = new Set(runs.map(({ write }) => write.invoke.index)).size - 1;
  const calls = others === 0 ? 'this call' : `this call and ${plural(others, 'other')}`;
  return `All other answers for this key are right if ${calls} ran more than once.`;
}

function finding(
  named: Omit<Explanation['anomaly'], 'ops'>,
  write: Operation,
  others: readonly Operation[],
): Explanation {
  const byEvent = new Map([write, ...others].map((operation) => [operation.invoke.index, operation]));
  const operations = [...byEvent.values()].sort((a, b) => a.invoke.index - b.invoke.index);
  const repeat = { write: write.invoke.index };
  return { anomaly: { ...named, ops: eventsOf(operations), repeat, rank: RANK.shown }, operations };
}
