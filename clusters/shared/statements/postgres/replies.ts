import type { Reply } from '../../../../src/internal.js';
import type { Framing } from '../frames.js';
import type { Conversation } from '../reader.js';
import type { Agenda, Task } from './agenda.js';
import type { Batch } from './batch.js';
import { Fields } from './fields.js';
import { bodyBytes, HEADER_BYTES, MAX_HEAD_BYTES, typeOf } from './header.js';
import { readColumns, readValues, type Shape } from './values.js';

const AUTHENTICATION = { ok: 0, sasl: 10 };
const INVALID_AUTHORIZATION = '28000';
const COUNTED_COMMAND = /^(?:SELECT|INSERT \d+|UPDATE|DELETE|MERGE|COPY|FETCH|MOVE) (\d+)$/;

/** Reads the messages of a database. */
export class Replies implements Framing {
  readonly headerBytes = HEADER_BYTES;
  readonly bodyBytes = bodyBytes;
  readonly #conversation: Conversation;
  readonly #agenda: Agenda;
  /** The watched batches whose replies have begun. There are several if an error has ended later ones too. */
  readonly #open = new Set<Batch>();
  #login: 'unanswered' | 'begun' | 'accepted' = 'unanswered';
  #inTransaction = false;
  /** It also ends whatever follows it before the next Sync. */
  #lastError: Reply['error'];
  /** The columns of the simple query that is being answered. */
  #columns: Shape = { types: [], formats: [] };
  #rowsOfCommand = 0;

  constructor(conversation: Conversation, agenda: Agenda) {
    this.#conversation = conversation;
    this.#agenda = agenda;
  }

  keptBytes(header: Buffer): number {
    return this.#needsBody(typeOf(header), this.#agenda.current) ? MAX_HEAD_BYTES : 0;
  }

  message(header: Buffer, head: Buffer): void {
    const type = typeOf(header);
    const task = this.#agenda.current;
    // A notice, a notification or a changed setting can come at any time.
    if (task?.batch !== undefined && !'NAS'.includes(type)) this.#open.add(task.batch);
    this.#read(type, new Fields(head), task);
    this.#workOffMarks();
    if (!this.#isReplyAwaited()) this.#conversation.pass();
  }

  #needsBody(type: string, task: Task | undefined): boolean {
    switch (type) {
      case 'D':
        return task?.batch !== undefined && task.batch.firstRow === undefined;
      case 'C':
        return task?.batch !== undefined;
      case 'T':
        return task?.batch !== undefined || (task?.prepared !== undefined && task.prepared.columnTypes === undefined);
      default:
        return 'ZERt'.includes(type);
    }
  }

  #read(type: string, fields: Fields, task: Task | undefined): void {
    switch (type) {
      case '1': // ParseComplete
      case '2': // BindComplete
      case '3': // CloseComplete
      case 'n': // NoData
        return this.#finish('setup');
      case 't': // ParameterDescription
        if (task?.prepared !== undefined) task.prepared.parameterTypes = fields.list(() => fields.int32());
        return;
      case 'T':
        return this.#rowDescription(fields, task);
      case 'D':
        return this.#dataRow(fields, task);
      case 'C':
        return this.#commandComplete(fields.string(), task?.batch);
      case 's': // PortalSuspended
        task?.batch?.countRows(this.#rowsOfCommand);
        return this.#finish('execute');
      case 'I': // EmptyQueryResponse
        return this.#finish('execute');
      case 'E':
        return this.#error(readError(fields));
      case 'Z':
        return this.#readyForQuery(fields.letter(), task);
      case 'G': // CopyInResponse, for which the client waits
        this.#agenda.beginCopy();
        return this.#conversation.pass();
      case 'W': // CopyBothResponse, which begins replication
        return this.#conversation.relay();
      case 'R':
        return this.#authentication(fields.int32());
      default:
        if (!'NASKHdcVv'.includes(type)) throw new RangeError('the database sent a message of an unknown type');
    }
  }

  #rowDescription(fields: Fields, task: Task | undefined): void {
    if (!fields.isOver) {
      this.#columns = readColumns(fields);
      if (task?.prepared !== undefined) task.prepared.columnTypes = this.#columns.types;
    }
    this.#finish('setup');
  }

  #dataRow(fields: Fields, task: Task | undefined): void {
    this.#rowsOfCommand++;
    if (task?.batch === undefined || task.batch.firstRow !== undefined) return;
    const bound = { types: task.prepared?.columnTypes ?? [], formats: task.columnFormats ?? [] };
    task.batch.firstRow = readValues(fields, task.kind === 'query' ? this.#columns : bound);
  }

  #commandComplete(tag: string, batch: Batch | undefined): void {
    if (batch !== undefined) {
      const rows = COUNTED_COMMAND.exec(tag)?.[1];
      if (rows !== undefined) batch.countRows(Number(rows));
      // No ReadyForQuery says so if the batch ends with a Flush.
      if (tag === 'BEGIN' || tag === 'START TRANSACTION') this.#inTransaction = true;
      if (tag === 'COMMIT') this.#inTransaction = false;
    }
    this.#finish('execute');
  }

  #error(error: NonNullable<Reply['error']>): void {
    if (this.#login !== 'accepted') this.#refusal(error.code);
    this.#lastError = error;
    for (const { kind, batch } of this.#agenda.fail()) {
      if (batch !== undefined) this.#open.add(batch);
      if (kind === 'flush') this.#answer();
    }
  }

  #readyForQuery(status: string, task: Task | undefined): void {
    this.#inTransaction = status !== 'I';
    this.#rowsOfCommand = 0;
    if (task?.kind === 'query' || task?.kind === 'sync') {
      this.#agenda.finishCurrent();
      this.#answer();
    }
    this.#lastError = undefined;
  }

  #authentication(request: number): void {
    this.#login = request === AUTHENTICATION.ok ? 'accepted' : 'begun';
    if (request === AUTHENTICATION.ok) this.#conversation.login('accepted');
    if (request === AUTHENTICATION.sasl) this.#conversation.login('may-bind');
  }

  #refusal(code: string): void {
    const isByRule = this.#login === 'unanswered' && code === INVALID_AUTHORIZATION;
    this.#conversation.login(isByRule ? 'refused-at-once' : 'refused');
  }

  /** The same messages also occur inside the reply to a simple query, which only ReadyForQuery ends. */
  #finish(kind: Task['kind']): void {
    this.#rowsOfCommand = 0;
    const current = this.#agenda.current?.kind;
    if (current === kind) this.#agenda.finishCurrent();
    else if (current !== 'query') throw new RangeError('the database answered a message that was not sent');
  }

  #workOffMarks(): void {
    for (;;) {
      const kind = this.#agenda.current?.kind;
      if (kind !== 'flush' && kind !== 'copy-end') return;
      this.#agenda.finishCurrent();
      if (kind === 'flush') this.#answer();
    }
  }

  #answer(): void {
    if (this.#open.size === 0) return;
    for (const batch of this.#open) batch.answer(this.#lastError, this.#inTransaction);
    this.#open.clear();
  }

  #isReplyAwaited(): boolean {
    if (this.#open.size === 0) return false;
    for (const batch of this.#open) if (batch.awaited !== undefined) return true;
    return false;
  }
}

export function readError(fields: Fields): NonNullable<Reply['error']> {
  const error = { code: '', message: '' };
  while (!fields.isOver) {
    const letter = fields.letter();
    const text = fields.string();
    if (letter === 'C') error.code = text;
    if (letter === 'M') error.message = text;
  }
  return error;
}
