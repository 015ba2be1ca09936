import { MAX_REMEMBERED_BYTES } from '../clip.js';
import type { Framing } from '../frames.js';
import type { Conversation } from '../reader.js';
import { Recent } from '../recent.js';
import type { Agenda, Portal, Prepared, Task } from './agenda.js';
import { Batch } from './batch.js';
import { Fields } from './fields.js';
import { bodyBytes, HEADER_BYTES, MAX_HEAD_BYTES, typeOf } from './header.js';
import { readValues } from './values.js';

const ENTRY_BYTES = 512;

/** Reads the messages of a client after its first one. */
export class Requests implements Framing {
  readonly headerBytes = HEADER_BYTES;
  readonly bodyBytes = bodyBytes;
  readonly #conversation: Conversation;
  readonly #agenda: Agenda;
  readonly #prepared = new Recent<Prepared>(MAX_REMEMBERED_BYTES);
  readonly #portals = new Recent<Portal>(MAX_REMEMBERED_BYTES);
  #isInBatch = false;
  /** Undefined if no gate was watching when the batch began. */
  #batch: Batch | undefined;

  constructor(conversation: Conversation, agenda: Agenda) {
    this.#conversation = conversation;
    this.#agenda = agenda;
  }

  keptBytes(header: Buffer): number {
    if (!this.#isInBatch) this.#batch = this.#conversation.isWatched ? new Batch() : undefined;
    const needed = this.#batch === undefined ? 'PBDC' : 'PBDCEQ';
    return needed.includes(typeOf(header)) ? MAX_HEAD_BYTES : 0;
  }

  message(header: Buffer, head: Buffer): void {
    const fields = new Fields(head);
    switch (typeOf(header)) {
      case 'P':
        return this.#parse(fields);
      case 'B':
        return this.#bind(fields);
      case 'D':
        return this.#describe(fields);
      case 'E':
        return this.#execute(fields);
      case 'C':
        return this.#close(fields);
      case 'Q':
        this.#batch?.execute(fields.string(), []);
        return this.#endBatch('query');
      case 'F': // FunctionCall
        return this.#endBatch('query');
      case 'S':
        return this.#endBatch('sync');
      case 'H':
        return this.#endBatch('flush');
      case 'c': // CopyDone
      case 'f': // CopyFail
        this.#agenda.add({ kind: 'copy-end', batch: undefined });
        return this.#passOutsideBatch();
      case 'd': // CopyData
      case 'p': // a password, or a step of another login
      case 'X': // Terminate
        return this.#passOutsideBatch();
      default:
        throw new RangeError('the client sent a message of an unknown type');
    }
  }

  #parse(fields: Fields): void {
    const name = fields.string();
    const text = fields.string();
    const parameterTypes = fields.list(() => fields.int32());
    this.#prepared.set(name, { text, parameterTypes }, ENTRY_BYTES + name.length + text.length);
    this.#add({ kind: 'setup', batch: this.#batch });
  }

  #bind(fields: Fields): void {
    const name = fields.string();
    const prepared = this.#preparedCalled(fields.string());
    const portal =
      this.#batch === undefined ? { prepared, values: [], columnFormats: [] } : readPortal(prepared, fields);
    const weight = ENTRY_BYTES * (1 + portal.values.length) + name.length + prepared.text.length;
    this.#portals.set(name, portal, weight);
    this.#add({ kind: 'setup', batch: this.#batch });
  }

  #describe(fields: Fields): void {
    const isPortal = fields.letter() === 'P';
    const name = fields.string();
    const prepared = isPortal ? this.#portals.get(name)?.prepared : this.#prepared.get(name);
    this.#add({ kind: 'setup', batch: this.#batch, prepared });
  }

  #execute(fields: Fields): void {
    const batch = this.#batch;
    if (batch === undefined) return this.#add({ kind: 'execute', batch });
    const name = fields.string();
    const portal = this.#portals.get(name);
    // Otherwise SQL has declared it as a cursor.
    batch.execute(portal?.prepared.text ?? `FETCH ${name}`, portal?.values ?? []);
    this.#add({ kind: 'execute', batch, prepared: portal?.prepared, columnFormats: portal?.columnFormats ?? [] });
  }

  #close(fields: Fields): void {
    const names = fields.letter() === 'P' ? this.#portals : this.#prepared;
    names.delete(fields.string());
    this.#add({ kind: 'setup', batch: this.#batch });
  }

  /** A name is unknown if SQL has prepared the statement. */
  #preparedCalled(name: string): Prepared {
    return this.#prepared.get(name) ?? { text: `EXECUTE ${name}`, parameterTypes: [] };
  }

  #add(task: Task): void {
    this.#isInBatch = true;
    this.#agenda.add(task);
  }

  #endBatch(kind: 'query' | 'sync' | 'flush'): void {
    this.#isInBatch = false;
    this.#agenda.add({ kind, batch: this.#batch });
    const isReplyDue = this.#agenda.current !== undefined;
    if (this.#batch !== undefined && isReplyDue) this.#batch.send(this.#conversation);
    else this.#conversation.pass();
  }

  #passOutsideBatch(): void {
    if (!this.#isInBatch) this.#conversation.pass();
  }
}

function readPortal(prepared: Prepared, fields: Fields): Portal {
  const formats = fields.list(() => fields.uint16());
  const values = readValues(fields, { types: prepared.parameterTypes, formats });
  return { prepared, values, columnFormats: fields.list(() => fields.uint16()) };
}
