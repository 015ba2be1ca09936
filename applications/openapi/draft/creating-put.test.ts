import { describe, expect, it } from 'vitest';
import { drafted } from './testing/drafted.js';
import { FakeApi, listOf, object, type Row, STRING, Table } from './testing/fake-api.js';

const BOOK = object({ title: STRING, tags: listOf(STRING) }, 'title');

function addItems(api: FakeApi, books: Table): void {
  api.on('GET /books/{id}', ({ keys }) => books.with(keys[0], (row) => [200, row]));
  api.on('POST /books/{id}', ({ keys, body }) => books.with(keys[0], (row) => [200, Object.assign(row, body)]), {
    body: BOOK,
  });
}

describe('a request to a collection', () => {
  it('may create with a PUT', async () => {
    const { actions, summary } = await drafted((api, firstId) => {
      const books = new Table(firstId);
      api.on('PUT /books', ({ body }) => [200, books.add(body)], { body: BOOK });
      addItems(api, books);
    });
    expect(actions['books']).toContain('setTitle');
    expect(summary[0]).toContain('covers 2 of 2');
  });

  it.each(['PUT', 'POST'])('gets into no file if its %s replaces what the collection holds', async (method) => {
    const [api, books] = [new FakeApi(), new Table()];
    const replace = (fields: Row): Row => {
      books.rows.length = 0;
      return books.add(fields);
    };
    api.on(`${method} /books`, ({ body }) => [201, replace(body)], { body: BOOK });
    addItems(api, books);
    await expect(api.draft()).rejects.toThrow('its second call replaced the entity of the first');
  });
});
