/** A small API with an OpenAPI document, for the tests of `init app --openapi`. */
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';

const json = (name: string) => ({
  content: { 'application/json': { schema: { $ref: `#/components/schemas/${name}` } } },
});
const fields = { title: { type: 'string' }, text: { type: 'string' } };

export const NOTES_DOCUMENT = {
  openapi: '3.0.3',
  info: { title: 'Notes', version: '1' },
  servers: [{ url: '/api' }],
  paths: {
    '/notes': { post: { requestBody: json('NewNote'), responses: { 201: json('Note') } } },
    '/notes/{id}': {
      parameters: [{ name: 'id', in: 'path', required: true, schema: { type: 'integer' } }],
      get: { responses: { 200: json('Note') } },
      patch: { requestBody: json('Change'), responses: { 200: json('Note') } },
      delete: { responses: { 204: {} } },
    },
  },
  components: {
    schemas: {
      NewNote: { type: 'object', required: ['title'], properties: fields },
      Change: { type: 'object', properties: fields },
      Note: { type: 'object', properties: { id: { type: 'integer' }, ...fields } },
    },
  },
};

export interface Received {
  readonly method: string;
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
}

/** Returns true if it has dealt with the request. */
export type Intercept = (request: Received, response: ServerResponse) => unknown;

/** Serves the notes and /openapi.json on a free port of 127.0.0.1, until the test ends. */
export async function startNotes(intercept: Intercept = () => false) {
  const requests: Received[] = [];
  const notes = new Notes();
  const server = createServer((request, response) => {
    const received = { method: request.method ?? '', path: request.url ?? '', headers: request.headers };
    requests.push(received);
    if (intercept(received, response)) return;
    void text(request).then((body) => {
      const [status, data] = notes.answer(received, JSON.parse(body || '{}') as object);
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(data));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    server.closeAllConnections();
  });
  const { port } = server.address() as AddressInfo;
  return { port, url: `http://127.0.0.1:${port}`, requests };
}

class Notes {
  readonly #notes = new Map<number, object>();
  #latest = 0;

  answer({ method, path }: Received, body: object): readonly [number, unknown?] {
    if (path === '/openapi.json') return [200, NOTES_DOCUMENT];
    if (path === '/api/notes' && method === 'POST') return [201, this.#put(++this.#latest, { text: '', ...body })];
    const id = Number(/^\/api\/notes\/(\d+)$/.exec(path)?.[1]);
    const note = this.#notes.get(id);
    if (note === undefined) return [404, { error: 'not found' }];
    if (method === 'PATCH') return [200, this.#put(id, { ...note, ...body })];
    if (method !== 'DELETE') return [200, note];
    this.#notes.delete(id);
    return [204];
  }

  #put(id: number, fields: object): object {
    const note = { ...fields, id };
    this.#notes.set(id, note);
    return note;
  }
}
