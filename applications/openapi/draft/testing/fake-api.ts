/** A small API in memory, with its OpenAPI document, for the tests of the draft. */
import type { AppResponse } from '../../../../src/plugin/app-tests.js';
import { readDocument } from '../../document/read.js';
import type { Send, Transport } from '../../transport.js';
import { type Draft, type DraftOptions, draftTests } from '../draft.js';
import { Hazards } from '../plan/hazards.js';
import { importText, strictApi } from '../written-file.js';

export type Row = Record<string, unknown>;
export type Reply = readonly [status: number, body?: unknown, headers?: Record<string, string>];

interface Incoming {
  /** The parameters of the path, in their order. */
  readonly keys: readonly string[];
  readonly query: URLSearchParams;
  readonly body: Row;
  /** The one that the request names. */
  readonly contentType: string | undefined;
}

interface Described {
  readonly body?: Row;
  readonly mediaType?: string;
  readonly query?: readonly string[];
  /** More fields of the operation in the document. */
  readonly more?: Row;
}

type Handler = (request: Incoming) => Reply;

export const STRING = { type: 'string' };
export const INTEGER = { type: 'integer' };
export const BOOLEAN = { type: 'boolean' };
export const NOT_FOUND: Reply = [404, { message: 'not found' }];

export function object(properties: Row, ...required: readonly string[]): Row {
  return { type: 'object', properties, required };
}

export function listOf(items: Row): Row {
  return { type: 'array', items };
}

export class FakeApi {
  readonly requests: { method: string; path: string; body: unknown; status: number }[] = [];
  readonly #paths: Record<string, Row> = {};
  readonly #routes: { method: string; segments: readonly string[]; handler: Handler }[] = [];

  /** `route` is like `POST /notes/{id}/close`. Of two, the first handler and the last description count. */
  on(
    route: string,
    handler: Handler,
    { body, mediaType = 'application/json', query = [], more }: Described = {},
  ): void {
    const [, method = '', path = ''] = /^(\w+) (.*)$/s.exec(route) ?? [];
    const parameters = query.map((name) => ({ name, in: 'query', schema: STRING }));
    const requestBody = body && { content: { [mediaType]: { schema: body } } };
    (this.#paths[path] ??= {})[method.toLowerCase()] = { parameters, requestBody, responses: {}, ...more };
    this.#routes.push({ method, segments: path.split('/'), handler });
  }

  readonly send: Send = (method, path, sent, options) => {
    const body: unknown = sent instanceof URLSearchParams ? Object.fromEntries(sent) : viaJson(sent);
    const [status, answer, headers = {}] = this.#reply(method, path, body as Row, options?.headers?.['content-type']);
    this.requests.push({ method, path, body, status });
    return Promise.resolve({ status, headers, body: viaJson(answer) } as AppResponse);
  };

  /** It knows no login, so everyone gets the same answers. */
  readonly transport: Transport = {
    send: this.send,
    look: (path) => this.send('GET', path),
    logIn: () => Promise.resolve(false),
  };

  get document(): Row {
    return { openapi: '3.0.3', info: { title: 'Fake' }, paths: this.#paths };
  }

  draft(options: Partial<DraftOptions> = {}): Promise<Draft> {
    const document = readDocument(JSON.stringify(this.document));
    const defaults = { command: 'faultline test', preamble: '', hide: String, progress: () => undefined };
    return draftTests(document, this.transport, { ...defaults, hazards: new Hazards(), ...options });
  }

  #reply(method: string, target: string, body: Row, contentType: string | undefined): Reply {
    const [path = '', search] = target.split('?');
    const given = path.split('/').map(decodeURIComponent);
    const isKey = (segment = ''): boolean => segment.startsWith('{');
    const route = this.#routes.find(
      (each) =>
        each.method === method &&
        each.segments.length === given.length &&
        each.segments.every((segment, i) => isKey(segment) || segment === given[i]),
    );
    const keys = given.filter((_, i) => isKey(route?.segments[i]));
    return route?.handler({ keys, query: new URLSearchParams(search), body, contentType }) ?? NOT_FOUND;
  }
}

function viaJson(data: unknown): unknown {
  return JSON.parse(JSON.stringify(data ?? null));
}

export class Table {
  readonly rows: Row[] = [];

  constructor(private nextId = 1) {}

  add(fields: Row): Row {
    const row = { ...fields, id: this.nextId++ };
    this.rows.push(row);
    return row;
  }

  /** Answers with 404 unless a row has the key. */
  with(key: unknown, reply: (row: Row) => Reply, field = 'id'): Reply {
    const row = this.rows.find((each) => String(each[field]) === String(key));
    return row === undefined ? NOT_FOUND : reply(row);
  }

  remove(row: Row): Reply {
    this.rows.splice(this.rows.indexOf(row), 1);
    return [204];
  }
}

/** Adds the five usual operations of a collection. */
export function addCollection(api: FakeApi, path: string, body: Row, table = new Table()): Table {
  api.on(`GET ${path}`, () => [200, table.rows]);
  api.on(`POST ${path}`, (request) => [201, table.add(request.body)], { body });
  api.on(`GET ${path}/{id}`, ({ keys }) => table.with(keys[0], (row) => [200, row]));
  const update: Handler = (request) => table.with(request.keys[0], (row) => [200, Object.assign(row, request.body)]);
  api.on(`PATCH ${path}/{id}`, update, { body: { ...body, required: [] } });
  api.on(`DELETE ${path}/{id}`, ({ keys }) => table.with(keys[0], (row) => table.remove(row)));
  return table;
}

/** Plays each action of a drafted file on a fresh setup, and returns the names of the actions of each test. */
export async function play(text: string, server: FakeApi, n = 1): Promise<Record<string, readonly string[]>> {
  const { login, tests } = await importText(text);
  const api = strictApi(server);
  await login?.(api);
  let rounds = 0;
  for (const { setup, actions, read } of Object.values(tests)) {
    for (const action of Object.values(actions)) {
      const round = `test-0a1b2c-${String(++rounds).padStart(6, '0')}`;
      const id = ((await setup?.(api, round)) as { id: unknown } | undefined)?.id ?? round;
      await action(api, id, n);
      await read(api, id);
    }
  }
  return Object.fromEntries(Object.entries(tests).map(([name, { actions }]) => [name, Object.keys(actions)]));
}
