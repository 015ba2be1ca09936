/** Reads the answer to a statement, which has one result or several. */
import type { StatementValue } from '../../../../src/internal.js';
import { definitions, type Answer, type Session } from './answers.js';
import { Fields } from './fields.js';
import type { Prepared } from './prepared.js';
import { HEADER, isEof, readOk, STATUS, statusOfEof } from './status.js';
import { binaryRow, textRow } from './values.js';

/** The protocol counts the columns of a prepared statement in two bytes. */
const MAX_COLUMNS = 0xff_ff;

/** What the results of a statement have held so far. */
export interface Tally {
  returned?: number;
  changed?: number;
  firstRow?: readonly StatementValue[];
}

export interface Execution {
  /** Set if the rows are binary. */
  readonly prepared?: Prepared;
  readonly wantsCursor?: boolean;
}

/** Without a tally, no row is decoded. */
export function* results(session: Session, execution: Execution, tally?: Tally): Answer {
  do session.status = yield* result(session, execution, tally);
  while (session.status & STATUS.moreResults);
}

/** Returns the status at its end. */
function* result(session: Session, execution: Execution, tally?: Tally): Answer<number> {
  let { head } = yield;
  if (head[0] === HEADER.wantsFile) {
    session.isUploading = true;
    ({ head } = yield);
  }
  if (head[0] !== HEADER.ok) return yield* resultSet(session, execution, new Fields(head), tally);
  const { changed, status } = readOk(head);
  if (tally !== undefined) tally.changed = (tally.changed ?? 0) + changed;
  return status;
}

function* resultSet({ features }: Session, execution: Execution, first: Fields, tally?: Tally): Answer<number> {
  const { prepared, wantsCursor = false } = execution;
  const columns = first.count();
  if (columns > MAX_COLUMNS) throw new RangeError('a result has too many columns');
  const isCached = features.cachesMetadata && first.integer(1) === 0;
  const types = isCached ? (prepared?.columnTypes ?? []) : yield* definitions(columns);
  if (prepared !== undefined) prepared.columnTypes = types;
  // The rows of a cursor come only when the client fetches them.
  const isCursor = (status: number): boolean => wantsCursor && (status & STATUS.cursorExists) !== 0;
  if (!features.omitsEof) {
    const status = statusOfEof((yield).head, false);
    if (isCursor(status)) return status;
  }

  const decode = (row: Buffer) => (prepared === undefined ? textRow(row, columns) : binaryRow(row, types));
  let rows = 0;
  let packet = yield;
  for (; !isEof(packet); packet = yield) {
    rows++;
    if (tally !== undefined) tally.firstRow ??= decode(packet.head);
  }
  const status = statusOfEof(packet.head, features.omitsEof);
  if (tally !== undefined && !isCursor(status)) tally.returned = (tally.returned ?? 0) + rows;
  return status;
}
