import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  addCollection,
  BOOLEAN,
  FakeApi,
  IN_COPY,
  INTEGER,
  listOf,
  object,
  play,
  type Reply,
  type Row,
  STRING,
  Table,
} from './testing/fake-api.js';

const NAMED = object({ name: STRING });

function writesOf(api: FakeApi): readonly string[] {
  return api.requests.filter(({ method }) => method !== 'GET').map(({ method, path }) => `${method} ${path}`);
}

describe('the draft', () => {
  it('leaves existing data as it is', async () => {
    const api = new FakeApi();
    const existing: object[] = [];
    const filled = (): Table => {
      const table = new Table();
      for (let i = 1; i <= 30; i++) existing.push(table.add({ name: `old${i}`, number: 31 - i }));
      return table;
    };
    const [users, folders, colors, seats, tickets, members, pets] = Array.from({ length: 7 }, filled) as [
      Table,
      Table,
      Table,
      Table,
      Table,
      Table,
      Table,
    ];
    const touch = (table: Table, key: unknown, field?: string): Reply =>
      table.with(key, (row) => [200, Object.assign(row, { touched: true })], field);
    const touchAll = (): Reply => [200, folders.rows.map((row) => Object.assign(row, { touched: true }))];

    // The account, singletons and bulk operations.
    api.on('GET /me', () => [200, users.rows[0]]);
    api.on('GET /users/{id}', ({ keys }) => users.with(keys[0], (row) => [200, row]));
    for (const route of ['PATCH /me', 'DELETE /me', 'PUT /me/flags/{name}', 'PATCH /users/{id}', 'DELETE /users/{id}'])
      api.on(route, () => touch(users, 1), { body: NAMED });
    api.on('GET /me/flags/{name}', () => [404]);
    for (const route of ['DELETE /folders', 'PATCH /folders', 'PUT /folders', 'POST /folders/purge', 'PUT /theme'])
      api.on(route, touchAll, { body: NAMED });
    api.on('GET /cart', () => [200, {}]);
    api.on('POST /cart/items', () => touch(users, 1), { body: object({ folder_id: INTEGER }, 'folder_id') });
    api.on('POST /cleanups', touchAll, { body: object({ folder_id: INTEGER }) });
    // Examples and small numbers in references.
    const folder = object({
      name: { type: 'string', example: 'old1' },
      parent_id: { type: 'integer', example: 2 },
      merge_ids: { ...listOf(INTEGER), example: [3] },
      seat: { type: 'integer', example: 4 },
      absorb: listOf(INTEGER),
      beside: { type: 'integer', description: 'The ID of a folder.' },
    });
    api.on('PATCH /folders/{id}', ({ keys, body }) => {
      for (const id of [body['parent_id'], body['merge_ids'], body['absorb'], body['beside']].flat())
        touch(folders, id);
      touch(seats, body['seat']);
      return folders.with(keys[0], (row) => [200, Object.assign(row, body)]);
    });
    addCollection(api, '/folders', folder, folders);
    for (const method of ['PUT', 'PATCH', 'DELETE'])
      api.on(`${method} /folders/{id}/users/{username}`, ({ keys }) => touch(users, keys[1], 'name'), { body: NAMED });
    api.on('DELETE /folders/{id}/members/{username}', () => touch(members, 1));
    api.on('DELETE /folders/{id}/entries/{entry}', ({ keys }) => touch(seats, keys[1]));
    // Producers that return an existing entity: always the same, or the next of a pool.
    api.on('POST /colors', () => [200, colors.rows[0]]);
    addCollection(api, '/colors', NAMED, colors);
    let taken = 0;
    api.on('POST /seats', () => [200, seats.rows[taken++]]);
    addCollection(api, '/seats', object({ window: BOOLEAN }), seats);
    // The answer has a number that is the id of another entity.
    api.on('POST /tickets', ({ body }) => [201, tickets.add({ ...body, number: ++taken })]);
    api.on('GET /tickets/{ticket}', ({ keys }) => tickets.with(keys[0], (row) => [200, row]));
    api.on('POST /tickets/{ticket}/close', ({ keys }) => touch(tickets, keys[0]));
    // A number of unknown meaning, and a switch that displaces others.
    api.on('POST /folders/{id}/merge', ({ body }) => touch(folders, body['source']), {
      body: object({ source: INTEGER }, 'source'),
    });
    api.on('POST /folders/{id}/pin', touchAll);
    // Creations that replace everything, or the row that has the same key.
    api.on('GET /words', () => [200, []]);
    api.on('POST /words', touchAll, { body: object({ words: listOf(STRING) }, 'words') });
    api.on('GET /greetings', () => [200, [{ tongue: 'en' }, { tongue: 'de' }]]);
    api.on('POST /greetings', touchAll, { body: object({ tongue: { enum: ['en', 'de'] }, text: STRING }, 'tongue') });
    api.on('POST /regions', ({ body }) => (String(body['code']).length > 2 ? [400] : touchAll()));
    addCollection(api, '/regions', object({ code: { type: 'string', maxLength: 2 } }, 'code'));
    // The answer is the entity that was rated, and its id is that of an old rating.
    const films = addCollection(api, '/films', NAMED);
    api.on('POST /ratings', ({ body }) => films.with(body['filmId'], (film) => [201, film]));
    addCollection(api, '/ratings', object({ filmId: INTEGER, stars: INTEGER }, 'filmId'), members);
    // One operation takes the number, and another the id.
    const orders = new Table(100);
    api.on('POST /orders', ({ body }) => [201, orders.add({ ...body, number: orders.rows.length + 1 })], {
      body: NAMED,
    });
    api.on('GET /orders/{number}', ({ keys }) => orders.with(keys[0], (row) => [200, row], 'number'));
    api.on('DELETE /orders/{id}', ({ keys }) => touch(tickets, keys[0]));
    // The client chooses the id, and an existing one is overwritten.
    const upsert = (id: unknown): Reply => (touch(pets, id)[0] === 200 ? [200, {}] : [201, pets.add({})]);
    api.on('POST /pets', ({ body }) => upsert(body['id']));
    addCollection(api, '/pets', object({ id: { type: 'integer', example: 10 } }, 'id'), pets);

    const before = structuredClone(existing);
    const actions = await play((await api.draft()).text, api);
    expect(existing).toEqual(before);
    expect([users, folders, colors, seats, tickets, members, pets].flatMap(({ rows }) => rows.slice(0, 30))).toEqual(
      before,
    );
    expect(actions).toMatchObject({ folders: ['setName', 'setBeside', 'delete'], tickets: ['close'] });
    expect(writesOf(api).filter((write) => /^(PUT|PATCH|DELETE) \/(colors|seats|me|users|theme)/.test(write))).toEqual(
      [],
    );
  });

  it('lets the file of a copy run anywhere if it names only its own entities', async () => {
    const api = new FakeApi();
    addCollection(api, '/projects', NAMED);
    addCollection(api, '/tasks', object({ name: STRING, project_id: INTEGER, effort: INTEGER }, 'project_id'));
    const { text } = await api.draft(IN_COPY);
    expect(text).toContain('project_id: project.id');
    expect(text).not.toContain('onlyInCopy');
  });

  it('keeps the file in the copy if its path might take the id as well as the number', async () => {
    const api = new FakeApi();
    const tickets = new Table();
    api.on('POST /tickets', ({ body }) => [201, tickets.add({ ...body, number: tickets.rows.length + 1 })]);
    api.on('DELETE /tickets/{id}', () => [405]);
    addCollection(api, '/tickets', NAMED, tickets);
    expect((await api.draft(IN_COPY)).text).toContain('export const onlyInCopy = true;');
  });

  it.each([
    ['a read has missed its id', false],
    ['its list has gained it', true],
  ])('uses an entity without a name if %s', async (_, hasList) => {
    const api = new FakeApi();
    const carts = new Table();
    const add = (): Row => {
      const cart = carts.add({});
      return hasList ? Object.assign(cart, { id: `cart-${carts.rows.length}` }) : cart;
    };
    api.on('POST /carts', () => [201, add()]);
    if (hasList) api.on('GET /carts', () => [200, carts.rows]);
    api.on('GET /carts/{id}', ({ keys }) => carts.with(keys[0], (row) => [200, row]));
    api.on('POST /carts/{id}/close', ({ keys }) => carts.with(keys[0], (row) => [200, (row['closed'] = true)]));
    expect(await play((await api.draft()).text, api)).toEqual({ carts: ['close'] });
  });

  it('names a withheld field even if later refusals are about another one', async () => {
    const api = new FakeApi();
    api.on('POST /loans', ({ body }) => ('remark' in body ? [400, { remark: 'too long' }] : [500]));
    addCollection(api, '/loans', object({ isbn: { ...STRING, example: '978' }, remark: STRING }, 'isbn'));
    await expect(api.draft()).rejects.toMatchObject({
      message: expect.stringContaining('POST /loans (isbn) → 500') as string,
      hint: expect.stringContaining('--any-value') as string,
    });
  });

  it('sends no risky operation, and judges by whole words', async () => {
    const api = new FakeApi();
    const risky = [
      '/webhooks',
      '/api-keys',
      '/admin/things',
      '/userInvitations',
      '/payments',
      '/jobs',
      '/settings',
      '/profiles',
    ];
    for (const path of [...risky, '/monkeys', '/runways']) addCollection(api, path, NAMED);
    addCollection(api, '/feeds', object({ name: STRING, sourceUrl: STRING }, 'sourceUrl'));
    api.on('POST /monkeys/{id}/send', () => [204]);
    const { summary } = await api.draft();
    expect(new Set(writesOf(api).map((write) => write.split('/')[1]))).toEqual(new Set(['monkeys', 'runways']));
    expect(writesOf(api).join()).not.toContain('send');
    expect(summary[0]).toContain('covers 6 of 34');
  });

  it('sets no field that takes an address, a credential or a privilege', async () => {
    const api = new FakeApi();
    const risky = {
      avatar_url: STRING,
      origin: { type: 'string', format: 'uri' },
      target: { type: 'string', example: 'https://example.com/in' },
      email: STRING,
      apiKey: STRING,
      is_admin: BOOLEAN,
      is_default: BOOLEAN,
      options: object({ callback: STRING }),
    };
    addCollection(
      api,
      '/people',
      object({ ...risky, name: STRING, hostess: STRING, rank: { enum: ['admin', 'guest'] } }),
    );
    await api.draft(IN_COPY);
    const bodies = api.requests.map(({ body }) => body ?? {});
    expect(new Set(bodies.flatMap(Object.keys))).toEqual(new Set(['name', 'hostess', 'rank']));
    expect(JSON.stringify(bodies)).not.toContain('admin');
  });

  it('writes no secret of a response into the file', async () => {
    const api = new FakeApi();
    const secrets = ['k3J9dLq02ZpWm7Xv', 'correct horse', 'swordfish'];
    const notes = new Table();
    api.on('POST /notes', ({ body }) => [201, notes.add({ ...body, token: secrets[0] })]);
    addCollection(api, '/notes', NAMED, notes);
    api.on('POST /notes/{id}/share', () => [400, { message: `no: ${secrets[0]} ${secrets[2]}`, password: secrets[1] }]);
    const { text } = await api.draft({ hide: (said) => said.replaceAll('swordfish', '***') });
    expect(text).toContain('share → 400 no: … ***');
    for (const secret of secrets) expect(text).not.toContain(secret);
  });

  it('keeps any text of the document and the server as text', async () => {
    const pieces = [
      "'",
      '"',
      '`',
      '\\',
      '${',
      '}',
      '*/',
      '//',
      '\n',
      '\r',
      '\u2028',
      '\u001b[2J',
      '\u202e',
      '\ud800',
      ' ',
    ];
    const words = ['__proto__', 'constructor', 'class', 'await', 'api', 'id', 'n', 'me', 'read', '1', 'é', 'a'];
    const payload = fc.constant("'+`${globalThis.isInjected=1}`+'");
    const hostile = fc.array(fc.oneof(fc.constantFrom(...pieces, ...words), payload), { minLength: 1, maxLength: 4 });
    const texts = fc.oneof(
      fc.constantFrom(...words),
      hostile.map((parts) => parts.join('')),
    );
    const cases = fc.record({ word: texts, field: texts, option: texts, message: texts, key: texts, envelope: texts });
    const property = fc.asyncProperty(cases, async ({ word, field, option, message, key, envelope }) => {
      const api = new FakeApi();
      const path = `/${word.replace(/[\\/{}\p{C}\p{Zl}]/gu, '')}s`;
      const table = new Table();
      const body = object({ title: STRING, [field]: { enum: [option, 'plain'] } }, 'title', field);
      const slug = (): string => `${key.replaceAll('\ud800', '')}-${table.rows.length}`;
      api.on(`POST ${path}`, (request) => [201, table.add({ ...request.body, slug: slug() })], { body });
      api.on(`GET ${path}`, () => [200, { [envelope]: table.rows }]);
      api.on(`GET ${path}/{slug}`, ({ keys }) => table.with(keys[0], (row) => [200, row], 'slug'));
      api.on(`POST ${path}/{slug}${path}`, ({ keys }) =>
        table.with(keys[0], (row) => [200, (row['on'] = true)], 'slug'),
      );
      api.on(`DELETE ${path}/{slug}`, () => [400, { [message]: message }]);
      const printed: string[] = [];
      const { text, summary } = await api.draft({ ...IN_COPY, progress: (line) => printed.push(line) });

      expect([...printed, ...summary, ...text.split('\n')].join('')).not.toMatch(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u);
      api.requests.length = 0;
      expect(Object.keys(await play(text, api)).length).toBeGreaterThan(0);
      expect(globalThis).not.toHaveProperty('isInjected');
      const created = api.requests.find(({ method }) => method === 'POST');
      expect(decodeURIComponent(created?.path ?? '')).toBe(path);
      expect([option, 'plain']).toContain(Object.getOwnPropertyDescriptor(created?.body, field)?.value);
    });
    await fc.assert(property, { numRuns: 60 });
  });
});
