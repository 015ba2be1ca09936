/** The reasons why the history of a log gets no verdict. */
import { isRunnerNote, plural, showCount, stepKey } from '../../src/internal.js';
import { tooLittleEvidence, type StatedReason } from '../shared/reasons.js';
import { otherTypesOf, typeQuestion } from '../shared/type-slips.js';
import { showSpan, showValue } from '../shared/words.js';
import { NONE, type Ledger } from './ledger.js';

const ADVICE_FOR_RUN =
  'If poll failed, the history has its errors. Otherwise let it return more at once, or raise --liveness-bound.';
const ADVICE_WITHOUT_OFFSET =
  'Record the offsets of sends in info events too. Or, after the final reads, send once more to each partition and ' +
  'read on to those records.';

/**
 * Why a history without a violation does not show that the promise was kept. `unread` are the confirmed records that
 * had to be read, and that no reader read or passed.
 */
export function doubtOf(
  ledger: Ledger,
  confirmed: number,
  read: number,
  unread: readonly number[],
): StatedReason | undefined {
  if (confirmed === 0) {
    const brief = 'No record was confirmed, so nothing could be lost.';
    return tooLittleEvidence(brief, 'no send succeeded', 'Check that the client can send.');
  }
  if (read === 0)
    return tooLittleEvidence(
      'No record was read, so nothing was tested.',
      'no poll returned a record',
      pollAdvice(ledger),
    );
  const [first] = unread;
  if (first === undefined) return undefined;
  const example = `${showValue(ledger.value(first))} in partition ${stepKey(ledger.partitionAt(first).name)}`;
  const were = unread.length === 1 ? 'was' : 'were';
  const them = unread.length === 1 ? 'it' : 'them';
  return tooLittleEvidence(
    `${plural(unread.length, 'confirmed record')} ${were} never read, but no reader got far enough to show a loss.`,
    `${showCount(unread.length)} of ${plural(confirmed, 'confirmed record')} ${were} not read, ` +
      `starting with ${example} (${showSpan(ledger.table.operation(ledger.send[first] as number))}), ` +
      `and no reader passed ${them}`,
    pollAdvice(ledger),
  );
}

/** `unread` are records that no reader read or passed, although another record of their transaction was read. */
export function doubtOfAtomicity(ledger: Ledger, unread: readonly number[]): StatedReason | undefined {
  const [first] = unread;
  if (first === undefined) return undefined;
  const count = new Set(unread.map((record) => ledger.send[record])).size;
  const span = showSpan(ledger.table.operation(ledger.send[first] as number));
  const missing = `${showValue(ledger.value(first))} in partition ${stepKey(ledger.partitionAt(first).name)}`;
  const hasOffset = ledger.home[first] !== NONE;
  return tooLittleEvidence(
    `Only part of ${plural(count, 'transaction')} was read, but no reader is known to have passed the rest.`,
    `a transaction (${span}) must have committed, because one of its records was read, ` +
      `but no reader got or passed its record ${missing}`,
    hasOffset ? pollAdvice(ledger) : ADVICE_WITHOUT_OFFSET,
  );
}

function pollAdvice({ table, steps }: Ledger): string {
  const isRun = table.notes?.some((op) => isRunnerNote(op)) === true;
  if (isRun) return ADVICE_FOR_RUN;
  if (steps.unrecorded.size > 0) {
    return (
      `${plural(steps.unrecorded.size, 'poll')} succeeded without a result in this history. ` +
      'Maelstrom leaves some results out of history.edn: check its history.txt instead.'
    );
  }
  return (
    'End the history with one more confirmed send to each partition, and a reader that is assigned with ' +
    '"seek": "beginning" and polls until it has those records.'
  );
}

/** Recognizes a client that returns every record with another type than it was sent with. */
export function typeSlipIn(ledger: Ledger): StatedReason | undefined {
  const { size, firstRead, tries, steps } = ledger;
  let slip: readonly [seen: unknown, meant: unknown] | undefined;
  for (let record = 0; record < size; record++) {
    if (firstRead[record] === NONE) continue;
    const seen = ledger.value(record);
    const wasSent = (value: unknown): boolean =>
      (tries[ledger.find(ledger.partitionAt(record), steps.codeOf(value))] ?? 0) > 0;
    const meant = tries[record] === 0 ? otherTypesOf(seen).find(wasSent) : undefined;
    if (meant === undefined) return undefined;
    slip ??= [seen, meant];
  }
  if (slip === undefined) return undefined;
  const message = `a poll returned ${showValue(slip[0])}, but ${showValue(slip[1])} was sent: ${typeQuestion(...slip)}`;
  return { kind: 'wrong-type', message };
}
