import { describe, expect, it } from 'vitest';
import { readDocument } from '../document/read.js';
import { draftTests } from './draft.js';
import { Hazards } from './plan/hazards.js';
import { type Route, routesOf } from './routes.js';
import { FakeApi, NOT_FOUND, object, play, type Reply, type Row, STRING } from './testing/fake-api.js';

function routeOf(path: string, pattern?: string): Route {
  const parameters = [{ name: 'name', in: 'path', type: 'string', pattern }];
  const document = { swagger: '2.0', paths: { [path]: { patch: { parameters } } } };
  return routesOf(readDocument(JSON.stringify(document)))[0] as Route;
}

describe('a parameter that holds a whole name', () => {
  it.each([
    ['/v1/{name}', 'books/[^/]+', '/v1/books/{}'],
    ['/v1/{name}:lend', '^shelves/[^/]+/books/[^/]+$', '/v1/shelves/{}/books/{}:lend'],
    ['/v1/{parent=shelves/*}/books', undefined, '/v1/shelves/{}/books'],
    ['/v1/{name}', '[^/]+', '/v1/{}'],
    ['/v1/{name}', '../books/[^/]+', '/v1/{}'],
    ['/v1/{name}', 'books/.+', '/v1/{}'],
  ])('makes %s with the pattern %s into %s', (path, pattern, shape) => {
    expect(routeOf(path, pattern).shape).toBe(shape);
  });

  it('is filled from the name of a new entity, and not from its id', async () => {
    const api = new FakeApi();
    const rows = new Map<string, Row>([['shelves/1', { title: 'old' }]]);
    const create = (collection: string, fields: Row): Reply => {
      const row = { ...fields, id: rows.size, name: `${collection}/${rows.size + 1}` };
      rows.set(row.name, row);
      return [200, row];
    };
    const update = (name: string, fields: Row = {}): Reply => {
      const row = rows.get(name);
      return row === undefined ? NOT_FOUND : [200, Object.assign(row, fields)];
    };
    const described = { body: object({ title: STRING }, 'title') };
    api.on('POST /shelves', ({ body }) => create('shelves', body), described);
    api.on('POST /shelves/{s}/books', ({ keys, body }) => create(`shelves/${keys[0]}/books`, body), described);
    for (const path of ['/shelves/{s}', '/shelves/{s}/books/{b}']) {
      api.on(`GET ${path}`, ({ keys }) => update(`shelves/${keys.join('/books/')}`));
      api.on(`PATCH ${path}`, ({ keys, body }) => update(`shelves/${keys.join('/books/')}`, body), described);
    }
    const written = JSON.stringify(api.document)
      .replace('/shelves/{s}/books/{b}', '/{name=shelves/*/books/*}')
      .replaceAll('/shelves/{s}', '/{name=shelves/*}');
    const options = { command: '', preamble: '', hide: String, progress: () => undefined, hazards: new Hazards() };
    const { text } = await draftTests(readDocument(written), api.transport, options);
    expect(await play(text, api)).toEqual({ shelves: ['setTitle'], books: ['setTitle'] });
    expect(rows.get('shelves/1')).toEqual({ title: 'old' });
  });
});
