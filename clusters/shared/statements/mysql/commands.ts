/** Says what each command of a client executes, and what answer it gets. */
import { clipText } from '../clip.js';
import { newSession, onePacket, preparation, untilEof, type Answer, type Session } from './answers.js';
import { Fields } from './fields.js';
import { NO_VALUES, readBulk, readExecution, readLongData, skipAttributes, type Values } from './parameters.js';
import type { Prepared } from './prepared.js';
import { results, type Execution } from './results.js';

export const COMMAND = {
  quit: 0x01,
  useDatabase: 0x02,
  query: 0x03,
  listFields: 0x04,
  refresh: 0x07,
  shutdown: 0x08,
  statistics: 0x09,
  listProcesses: 0x0a,
  kill: 0x0c,
  debug: 0x0d,
  ping: 0x0e,
  changeUser: 0x11,
  dumpLog: 0x12,
  registerReplica: 0x15,
  prepare: 0x16,
  execute: 0x17,
  longData: 0x18,
  close: 0x19,
  resetStatement: 0x1a,
  setOption: 0x1b,
  fetch: 0x1c,
  dumpLogByGtid: 0x1e,
  resetConnection: 0x1f,
  executeBulk: 0xfa,
} as const;

/** The flags of an execution that ask for a cursor. */
const CURSOR = 0b111;

export interface StatementCommand {
  readonly kind: 'statement';
  /** Both can be called only while the payload is valid. */
  readonly text: () => string;
  readonly values: Values;
  readonly execution: Execution;
}

export type Command =
  | StatementCommand
  | { readonly kind: 'login' | 'other'; readonly answer: Answer }
  | { readonly kind: 'unanswered' }
  /** The server streams its log for the rest of the connection. */
  | { readonly kind: 'replication' };

const UNANSWERED: Command = { kind: 'unanswered' };
const other = (answer: Answer): Command => ({ kind: 'other', answer });

export function readCommand(payload: Buffer, session: Session): Command {
  const fields = new Fields(payload);
  const code = fields.integer(1);
  switch (code) {
    case COMMAND.query:
      if (session.features.hasAttributes) skipAttributes(fields);
      return { kind: 'statement', text: () => clipText(fields.rest()), values: NO_VALUES, execution: {} };
    case COMMAND.prepare:
      return other(preparation(session, session.prepared.begin(clipText(fields.rest()))));
    case COMMAND.execute:
    case COMMAND.executeBulk:
      return execute(fields, session, code === COMMAND.executeBulk);
    case COMMAND.longData: {
      const prepared = session.prepared.get(fields.integer(4));
      if (prepared !== undefined) readLongData(fields, prepared);
      return UNANSWERED;
    }
    case COMMAND.resetStatement:
      session.prepared.get(fields.integer(4))?.takeSentAhead();
      return other(onePacket());
    case COMMAND.close:
      session.prepared.close(fields.integer(4));
      return UNANSWERED;
    case COMMAND.quit:
      return UNANSWERED;
    case COMMAND.changeUser:
      return { kind: 'login', answer: newSession(session) };
    case COMMAND.resetConnection:
      return other(newSession(session));
    case COMMAND.fetch:
    case COMMAND.listFields:
      return other(untilEof());
    case COMMAND.listProcesses:
      return other(results(session, {}));
    case COMMAND.useDatabase:
    case COMMAND.refresh:
    case COMMAND.shutdown:
    case COMMAND.statistics:
    case COMMAND.kill:
    case COMMAND.debug:
    case COMMAND.ping:
    case COMMAND.setOption:
    case COMMAND.registerReplica:
      return other(onePacket());
    case COMMAND.dumpLog:
    case COMMAND.dumpLogByGtid:
      return { kind: 'replication' };
    default:
      throw new RangeError(`the command ${code} is unknown`);
  }
}

function execute(fields: Fields, session: Session, isBulk: boolean): Command {
  const prepared = session.prepared.get(fields.integer(4));
  // It has been forgotten, or never existed.
  if (prepared === undefined) return other(results(session, {}));
  if (isBulk) return execution(prepared, readBulk(fields, prepared), false);
  const wantsCursor = (fields.integer(1) & CURSOR) !== 0;
  return execution(prepared, readExecution(fields, prepared, session.features.hasAttributes), wantsCursor);
}

function execution(prepared: Prepared, values: Values, wantsCursor: boolean): Command {
  return { kind: 'statement', text: () => prepared.text, values, execution: { prepared, wantsCursor } };
}
