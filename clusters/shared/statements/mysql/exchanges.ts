/** Pairs the commands of a connection with their answers, from the login on. */
import type { Reply } from '../../../../src/internal.js';
import { MAX_UNANSWERED } from '../clip.js';
import { Queue } from '../queue.js';
import type { Awaited, Conversation } from '../reader.js';
import { newSession, type Answer, type Session } from './answers.js';
import { readCommand, type StatementCommand } from './commands.js';
import type { Agreement } from './handshake.js';
import type { Packet } from './packets.js';
import { PreparedStatements } from './prepared.js';
import { results, type Tally } from './results.js';
import { HEADER, isProgress, readError, STATUS, statusAfter, type ServerError } from './status.js';

/** The server counts changed rows for every statement, even for BEGIN. */
const CHANGES_ROWS = /\b(insert|update|delete|replace|load)\b/i;

/** A statement whose reply the gate expects. */
interface Watched {
  readonly awaited: Awaited;
  readonly changesRows: boolean;
  readonly tally: Tally;
}

interface Exchange {
  readonly kind: 'firstLogin' | 'login' | 'statement' | 'other';
  readonly answer: Answer;
  readonly watched?: Watched | undefined;
}

export class Exchanges {
  readonly #conversation: Conversation;
  readonly #session: Session;
  /** The server answers in order, so its packets belong to the first of these. */
  readonly #open = new Queue<Exchange>();
  /** Set until the client's first command, which shows that it has accepted the certificate. */
  #mayCheckLate: boolean;

  constructor(conversation: Conversation, features: Agreement) {
    this.#mayCheckLate = features.mayCheckLate;
    this.#conversation = conversation;
    this.#session = { features, prepared: new PreparedStatements(), status: STATUS.autocommit, isUploading: false };
    this.#expect({ kind: 'firstLogin', answer: newSession(this.#session) });
  }

  fromClient({ head, sequence }: Packet): void {
    if (this.#session.isUploading) {
      // An empty packet ends the file.
      this.#session.isUploading = head.length > 0;
      return this.#conversation.pass();
    }
    if (sequence === 0) return this.#command(head);
    const kind = this.#open.first?.kind;
    if (kind !== 'firstLogin' && kind !== 'login') throw new RangeError('a packet is out of order');
    if (this.#mayCheckLate) this.#conversation.login('may-check');
    this.#conversation.pass();
  }

  fromServer(packet: Packet): void {
    const exchange = this.#open.first;
    // A server may say why it closes an idle connection.
    if (exchange === undefined && packet.head[0] === HEADER.error) return this.#conversation.pass();
    if (exchange === undefined) throw new RangeError('the server has answered no command');
    if (isProgress(packet)) return this.#conversation.pass();
    if (packet.head[0] === HEADER.error) return this.#end(exchange, readError(packet.head));
    if (exchange.answer.next(packet).done) return this.#end(exchange);
    // A driver may act on the first rows or the first result, so all of a watched reply waits for its end.
    if (exchange.watched === undefined || this.#session.isUploading) this.#conversation.pass();
  }

  #command(payload: Buffer): void {
    if (this.#mayCheckLate) this.#conversation.login('accepted');
    this.#mayCheckLate = false;
    const command = readCommand(payload, this.#session);
    if (command.kind === 'statement') return this.#statement(command);
    if (command.kind === 'replication') return this.#conversation.relay();
    if (command.kind !== 'unanswered') this.#expect(command);
    this.#conversation.pass();
  }

  #statement(command: StatementCommand): void {
    const watched = this.#report(command);
    const answer = results(this.#session, command.execution, watched?.tally);
    this.#expect({ kind: 'statement', answer, watched });
  }

  #report(command: StatementCommand): Watched | undefined {
    if (!this.#conversation.isWatched) {
      this.#conversation.pass();
      return undefined;
    }
    const text = command.text();
    const awaited = this.#conversation.sent(text, command.values());
    return awaited && { awaited, changesRows: CHANGES_ROWS.test(text), tally: {} };
  }

  #expect(exchange: Exchange): void {
    if (this.#open.length >= MAX_UNANSWERED) throw new RangeError('too many commands have no answer');
    // This runs the answer up to where it waits for its first packet.
    exchange.answer.next();
    this.#open.push(exchange);
  }

  #end({ kind, watched }: Exchange, error?: ServerError): void {
    const session = this.#session;
    this.#open.shift();
    if (kind === 'firstLogin') this.#endLogin(error);
    if (kind === 'statement' && error !== undefined) session.status = statusAfter(error, session.status);
    if (watched === undefined) return this.#conversation.pass();
    watched.awaited.answered(replyOf(watched, session.status, error));
  }

  #endLogin(error: ServerError | undefined): void {
    if (error !== undefined) return this.#conversation.login('refused');
    this.#conversation.login(this.#mayCheckLate ? 'may-check' : 'accepted');
  }
}

function replyOf({ changesRows, tally }: Watched, status: number, error: ServerError | undefined): Reply {
  const inTransaction = (status & STATUS.inTransaction) !== 0;
  if (error !== undefined) return { error: { code: error.code, message: error.message }, inTransaction };
  const hasChanged = tally.changed !== 0 || changesRows;
  const rows = tally.returned ?? (hasChanged ? tally.changed : undefined);
  return { ...(rows !== undefined && { rows }), ...(tally.firstRow && { values: tally.firstRow }), inTransaction };
}
