/** Remembers the prepared statements of a connection, which are later executed only by their ids. */
import { MAX_REMEMBERED_BYTES } from '../clip.js';
import { Recent } from '../recent.js';

const ENTRY_BYTES = 256;
const TYPE_BYTES = 8;
/** With this id, a client of MariaDB executes its latest statement before it has got the real id. */
const LATEST = 0xff_ff_ff_ff;
/** Strings, quoted names and comments, or a placeholder. The content of a comment that begins with `!` is executed. */
const TOKENS = /'(?:[^'\\]|\\.)*'?|"(?:[^"\\]|\\.)*"?|`[^`]*`?|\/\*(?!M?!).*?(?:\*\/|$)|(?:#|--\s)[^\n]*|\?/gs;

export class Prepared {
  /** These two are set by the server's answer. */
  id: number | undefined;
  parameters: number | undefined;
  /** A client sends the types of the parameters only if they have changed. MariaDB does so with the columns. */
  parameterTypes: readonly number[] = [];
  columnTypes: readonly number[] = [];
  /** The beginnings of the parameters that were sent ahead of the next execution. */
  sentAhead: Map<number, string> | undefined;
  isClosed = false;

  constructor(readonly text: string) {}

  get parameterCount(): number {
    return this.parameters ?? (this.text.match(TOKENS) ?? []).filter((token) => token === '?').length;
  }

  takeSentAhead(): ReadonlyMap<number, string> | undefined {
    const { sentAhead } = this;
    this.sentAhead = undefined;
    return sentAhead;
  }
}

export class PreparedStatements {
  #byId = new Recent<Prepared>(MAX_REMEMBERED_BYTES);
  #latest: Prepared | undefined;

  /** The client has asked to prepare this text. */
  begin(text: string): Prepared {
    this.#latest = new Prepared(text);
    return this.#latest;
  }

  /** The server has prepared it. */
  confirm(prepared: Prepared, id: number, parameters: number, columns: number): void {
    prepared.id = id;
    prepared.parameters = parameters;
    const weight = ENTRY_BYTES + prepared.text.length + TYPE_BYTES * (parameters + columns);
    if (!prepared.isClosed) this.#byId.set(`${id}`, prepared, weight);
  }

  get(id: number): Prepared | undefined {
    return id === LATEST ? this.#latest : this.#byId.get(`${id}`);
  }

  close(id: number): void {
    const prepared = this.get(id);
    if (prepared === undefined) return;
    prepared.isClosed = true;
    if (prepared.id !== undefined) this.#byId.delete(`${prepared.id}`);
  }

  clear(): void {
    this.#byId = new Recent(MAX_REMEMBERED_BYTES);
  }
}
