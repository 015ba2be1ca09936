/** Finds the ends of the answers to commands that execute nothing. */
import { Fields } from './fields.js';
import type { Features } from './handshake.js';
import type { Packet } from './packets.js';
import type { Prepared, PreparedStatements } from './prepared.js';
import { HEADER, isEof, readOk } from './status.js';
import { typeOfColumn } from './values.js';

/** What the commands and answers of one connection share. */
export interface Session {
  readonly features: Features;
  readonly prepared: PreparedStatements;
  /** The server's latest flags of `STATUS`. */
  status: number;
  /** Set while the client sends a file for LOAD DATA LOCAL. */
  isUploading: boolean;
}

/** Gets the server's packets at each `yield`, and returns after the last. An error ends it without being passed in. */
export type Answer<Result = void> = Generator<void, Result, Packet>;

export function* onePacket(): Answer {
  yield;
}

/** The rows of a cursor, or the columns of a table. */
export function* untilEof(): Answer {
  while (!isEof(yield));
}

/** Both a login and a reset begin a new session. Any number of challenges may come before the OK of a login. */
export function* newSession(session: Session): Answer {
  let { head } = yield;
  while (head[0] !== HEADER.ok) ({ head } = yield);
  session.status = readOk(head).status;
  session.prepared.clear();
}

export function* preparation(session: Session, prepared: Prepared): Answer {
  const { head } = yield;
  if (head[0] !== HEADER.ok) throw new RangeError('the server has neither prepared nor refused a statement');
  const fields = new Fields(head, 1);
  const id = fields.integer(4);
  const columns = fields.integer(2);
  const parameters = fields.integer(2);
  session.prepared.confirm(prepared, id, parameters, columns);
  const hasEof = !session.features.omitsEof;
  yield* definitions(parameters);
  if (parameters > 0 && hasEof) yield;
  prepared.columnTypes = yield* definitions(columns);
  if (columns > 0 && hasEof) yield;
}

/** Reads the definitions of columns or parameters, and returns their types. */
export function* definitions(count: number): Answer<readonly number[]> {
  const types: number[] = [];
  while (types.length < count) types.push(typeOfColumn((yield).head));
  return types;
}
