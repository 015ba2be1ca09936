import { describe, expect, it } from 'vitest';
import { NS_PER_S, realClock } from '../../../src/time/clock.js';
import { drafted } from './testing/drafted.js';
import {
  addCollection,
  BOOLEAN,
  FakeApi,
  INTEGER,
  listOf,
  NOT_FOUND,
  object,
  play,
  type Reply,
  type Row,
  STRING,
  Table,
} from './testing/fake-api.js';

describe('a drafted file', () => {
  it('is written as a person would write it', async () => {
    const { text, summary } = await drafted((api) => {
      addCollection(api, '/notes', object({ title: STRING, state: { enum: ['open', 'done'] } }, 'title'));
      api.on('POST /logout', () => [201, {}]);
      api.on('POST /photos', () => [422, { message: 'image is missing' }]);
      api.on('GET /photos/{id}', () => NOT_FOUND);
    });
    expect(text).toMatchInlineSnapshot(`
      "// Tests for faultline, drafted from an OpenAPI document. Run them with:
      //   faultline test
      // These tests need no rules: two actions at once must leave a state that one of their serial orders leaves. Every
      // request has worked on the server. Edit them as you like.

      // On a server with data, these tests may delete it, send mail or take payments.
      // So outside a private copy, each run needs --yes-harm-it.
      export const onlyInCopy = true;

      /** @type {import('faultline').AppTests} */
      export const tests = {
        notes: {
          async setup(api, id) {
            const note = await api.post('/notes', { title: id });
            const notePath = \`/notes/\${note.id}\`;
            return { id: { id, notePath } };
          },
          actions: {
            setTitle: (api, { id, notePath }, n) => api.patch(notePath, { title: \`\${id}-\${n}\` }),
            setState: (api, { notePath }, n) => api.patch(notePath, { state: ['open', 'done'][n % 2] }),
            delete: (api, { notePath }) => api.delete(notePath),
          },
          read: (api, { notePath }) => api.get(notePath),
        },

        newNote: {
          actions: {
            create: (api, id) => api.post('/notes', { title: id }),
          },
          read: async (api, id) => rowsWith(id, await api.get('/notes')),
        },
      };

      /** The rows of a list that belong to the round with this id. */
      function rowsWith(id, rows) {
        return rows.filter((row) => JSON.stringify(row).includes(id));
      }

      // Left out: 2 of 5 writing operations.
      //
      // Not about one entity that each round can have for itself (1)
      //   POST /logout
      //
      // Refused by the server (1)
      //   POST /photos → 422 image is missing
      "
    `);
    expect(summary).toMatchInlineSnapshot(`
      [
        "The draft has 2 tests with 4 actions, and covers 3 of 5 writing operations. Left out:",
        "    1  not about one entity that each round can have for itself",
        "    1  refused by the server",
      ]
    `);
  });

  it('creates shared parents in login, after the login of the user', async () => {
    const api = new FakeApi();
    addCollection(api, '/boards', object({ name: STRING }));
    const cards = new Table();
    api.on('POST /boards/{board}/cards', ({ body }) => [201, cards.add(body)], { body: object({ name: STRING }) });
    api.on('GET /cards/{id}', ({ keys }) => cards.with(keys[0], (card) => [200, card]));
    api.on('DELETE /cards/{id}', ({ keys }) => cards.with(keys[0], (card) => cards.remove(card)));
    const { text } = await api.draft({ signIn: 'signIn', preamble: 'const signIn = async () => ({});' });
    expect(text).toContain("await api.post('/boards', { name: id }, { headers: session });");
    expect(await play(text, api)).toMatchObject({ cards: ['delete'] });
  });
});

describe('the draft copes with', () => {
  it('trailing slashes, pages, references, and required fields that only a refusal names', async () => {
    const { actions, text } = await drafted((api, firstId) => {
      const [projects, tasks] = [new Table(firstId), new Table(firstId)];
      const task = object({ summary: STRING, effort: INTEGER, project: INTEGER, done: BOOLEAN });
      const create = ({ body }: { body: Row }): Reply => {
        if (body['effort'] === undefined) return [400, { effort: ['This field is required.'] }];
        if (!projects.rows.some(({ id }) => id === body['project'])) return [400, { project: ['Invalid pk.'] }];
        return [201, tasks.add(body)];
      };
      api.on('POST /tasks/', create, { body: task });
      api.on('GET /tasks/', () => [200, { next: null, results: tasks.rows.slice(0, 20) }], { query: ['page'] });
      api.on('GET /tasks/{pk}/', ({ keys }) => tasks.with(keys[0], (row) => [200, row]));
      api.on('PATCH /tasks/{pk}/', ({ keys, body }) => tasks.with(keys[0], (row) => [200, Object.assign(row, body)]), {
        body: task,
      });
      api.on('POST /projects/', ({ body }) => [201, projects.add(body)], { body: object({ name: STRING }) });
      api.on('GET /projects/{pk}/', ({ keys }) => projects.with(keys[0], (row) => [200, row]));
      const found = (name: string | null): Row[] =>
        projects.rows.filter((row) => String(row['name']).includes(name ?? ''));
      api.on('GET /projects/', ({ query }) => [200, { results: found(query.get('search')).slice(0, 20) }], {
        query: ['page', 'search'],
      });
    });
    expect(actions).toEqual({ newProject: ['create'], tasks: ['setProject', 'setSummary', 'setDone', 'setEffort'] });
    expect(text).toContain('(await api.get(`/projects/?search=${id}`)).results');
  });

  it('a Location header, and a PUT that needs the whole object and its version', async () => {
    const { actions, text } = await drafted((api, firstId) => {
      const shelves = addCollection(api, '/shelves', object({ name: STRING }), new Table(firstId));
      const books = new Table(firstId);
      const fields = { id: INTEGER, title: STRING, pages: INTEGER, version: INTEGER, shelf: object({ id: INTEGER }) };
      const book = object(fields, 'title', 'pages', 'shelf');
      const isValid = ({ title, pages, shelf }: Row): boolean =>
        title !== undefined && pages !== undefined && shelves.rows.some(({ id }) => id === (shelf as Row)['id']);
      const location = (body: Row): string =>
        `http://localhost/books/${String(books.add({ ...body, version: 0 })['id'])}`;
      api.on('POST /books', ({ body }) => (isValid(body) ? [201, null, { location: location(body) }] : [400]), {
        body: book,
      });
      api.on('GET /books/{bookId}', ({ keys }) => books.with(keys[0], (row) => [200, row]));
      const replace = (row: Row, body: Row): Reply => {
        if (!isValid(body) || body['id'] !== row['id']) return [400];
        if (body['version'] !== row['version']) return [409];
        Object.assign(row, body, { version: Number(row['version']) + 1 });
        return [204];
      };
      api.on('PUT /books/{bookId}', ({ keys, body }) => books.with(keys[0], (row) => replace(row, body)), {
        body: book,
      });
    });
    expect(actions['books']).toEqual(['setTitle', 'setPages', 'setShelf']);
    expect(text).toContain('lastSegment(book.headers.location)');
    expect(text).toContain('version: bookFields.version');
  });

  it('envelopes around bodies and answers, and a path that takes another field than id', async () => {
    const { actions, text } = await drafted((api, firstId) => {
      const posts = new Table(firstId);
      const body = object({ data: object({ headline: STRING, likes: INTEGER }) });
      const withPost = (key: unknown, change: unknown): Reply =>
        posts.with(key, (row) => [200, { data: Object.assign(row, change), meta: {} }], 'documentId');
      const create = (data: unknown): Row => posts.add({ ...(data as Row), documentId: `d/${firstId++}` });
      api.on('POST /posts', (request) => [200, { data: create(request.body['data']), meta: {} }], { body });
      api.on('GET /posts/{id}', ({ keys }) => withPost(keys[0], {}));
      api.on('PUT /posts/{id}', (request) => withPost(request.keys[0], request.body['data']), { body });
    });
    expect(actions).toEqual({ posts: ['setHeadline', 'setLikes'] });
    expect(text).toContain('`/posts/${encodeURIComponent(post.data.documentId)}`');
  });

  it.each<[string, (row: Row) => unknown]>([
    ['only the id', (row) => row['id']],
    ['nothing', () => null],
  ])('a producer that answers with %s', async (_, answer) => {
    const { actions } = await drafted((api, firstId) => {
      const tags = new Table(firstId);
      api.on('POST /tags', ({ body }) => [200, answer(tags.add(body))], { body: object({ name: STRING }) });
      addCollection(api, '/tags', object({ name: STRING }), tags);
    });
    expect(actions).toEqual({ tags: ['setName', 'delete'], newTag: ['create'] });
  });

  it('a resource that only a list shows', async () => {
    const { actions } = await drafted((api, firstId) => {
      const todos = new Table(firstId);
      const body = object({ title: STRING, done: BOOLEAN }, 'title');
      api.on('POST /todos', (request) => [201, todos.add(request.body)], { body });
      api.on('GET /todos', () => [200, { todos: todos.rows }]);
      api.on(
        'PUT /todos/{todo_id}',
        (request) => todos.with(request.keys[0], (row) => [200, Object.assign(row, request.body)]),
        { body },
      );
      api.on('DELETE /todos/{todo_id}', ({ keys }) => todos.with(keys[0], (row) => todos.remove(row)));
    });
    expect(actions).toEqual({ todos: ['setTitle', 'setDone', 'delete'], newTodo: ['create'] });
  });

  it('a PUT that creates, and a form', async () => {
    const { actions } = await drafted((api) => {
      const stock = new Map<unknown, number>();
      const put = (key: unknown, amount: unknown): Reply => [200, { stock: stock.set(key, Number(amount)).get(key) }];
      api.on('PUT /products/{sku}', ({ keys, body }) => put(keys[0], body['stock']), {
        body: object({ stock: INTEGER }, 'stock'),
      });
      api.on('GET /products/{sku}', ({ keys }) =>
        stock.has(keys[0]) ? [200, { stock: stock.get(keys[0]) }] : NOT_FOUND,
      );
      api.on(
        'POST /products/{sku}/buy',
        ({ keys, body }) => put(keys[0], Number(stock.get(keys[0])) - Number(body['count'])),
        {
          body: object({ count: INTEGER }, 'count'),
          mediaType: 'application/x-www-form-urlencoded',
        },
      );
    });
    expect(actions).toEqual({ products: ['setStock', 'buy'], newProduct: ['create'] });
  });

  it('a declared link', async () => {
    const { actions } = await drafted((api, firstId) => {
      const parcels = new Table(firstId);
      const links = { get: { operationId: 'getParcel', parameters: { ref: '$response.body#/receipt/ticket' } } };
      const more = { responses: { 201: { description: '', links } } };
      const create = (body: Row): Reply => [201, { receipt: { ticket: parcels.add(body)['id'] } }];
      api.on('POST /parcels', ({ body }) => create(body), { body: object({ name: STRING }), more });
      api.on('GET /parcels/{ref}', ({ keys }) => parcels.with(keys[0], (row) => [200, row]), {
        more: { operationId: 'getParcel' },
      });
      api.on('DELETE /parcels/{ref}', ({ keys }) => parcels.with(keys[0], (row) => parcels.remove(row)));
    });
    expect(actions).toEqual({ parcels: ['delete'] });
  });

  it('patterns, lengths, ranges and formats', async () => {
    const rules: readonly (readonly [string, Row, RegExp])[] = [
      ['code', { type: 'string', pattern: '^[A-Z]{3}-\\d{4}$' }, /^[A-Z]{3}-\d{4}$/],
      ['name', { type: 'string', maxLength: 10 }, /^.{1,10}$/],
      ['motto', { type: 'string', minLength: 40 }, /^.{40,}$/],
      ['stars', { type: 'integer', minimum: 3, maximum: 5 }, /^[345]$/],
      ['starts', { type: 'string', format: 'date' }, /^\d{4}-\d\d-\d\d$/],
      ['serial', { type: 'string', format: 'uuid' }, /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-8[\da-f]{3}-[\da-f]{12}$/],
      ['contact', { type: 'string', format: 'email' }, /@example\.invalid$/],
      ['slow', { type: 'string', pattern: '^([a-z0-9-]+)+!$|^a+$' }, /./],
    ];
    const { actions } = await drafted((api, firstId) => {
      const body = object(
        Object.fromEntries(rules.map(([name, schema]) => [name, schema])),
        ...rules.map(([name]) => name),
      );
      const hotels = new Table(firstId);
      const isValid = (row: Row): boolean =>
        rules.every(([name, , rule]) => rule.test(String(row[name]))) &&
        !hotels.rows.some(({ code }) => code === row['code']);
      api.on('POST /hotels', (request) => (isValid(request.body) ? [201, hotels.add(request.body)] : [400]), { body });
      addCollection(api, '/hotels', body, hotels);
    });
    expect(actions['hotels']).toEqual(expect.arrayContaining(['setCode', 'setStars', 'delete']));
  });

  it('sub-actions, toggles and sub-collections, and fields that change with every read', async () => {
    const { actions, text } = await drafted((api, firstId) => {
      const [tickets, labels] = [new Table(firstId), new Table(firstId)];
      let views = 0;
      api.on('GET /me', () => [200, { id: firstId, username: `user ${firstId}` }]);
      api.on('GET /tickets/{id}', ({ keys }) =>
        tickets.with(keys[0], (row) => [200, { ...row, labels: null, views: views++ }]),
      );
      addCollection(api, '/tickets', object({ title: STRING, assignees: listOf(STRING) }, 'title'), tickets);
      addCollection(api, '/labels', object({ name: STRING }), labels);
      const turn = (route: string, field: string, to: boolean): void =>
        api.on(route, ({ keys }) =>
          tickets.with(keys[0], (row) =>
            (row[field] ?? false) === to ? [409] : [200, Object.assign(row, { [field]: to })],
          ),
        );
      turn('POST /tickets/{id}/close', 'closed', true);
      turn('POST /tickets/{id}/reopen', 'closed', false);
      turn('PUT /tickets/{id}/star', 'starred', true);
      turn('DELETE /tickets/{id}/star', 'starred', false);
      api.on('POST /tickets/{id}/touch', () => [204]);
      const labelsOf = (row: Row): unknown[] => (row['labels'] ??= []) as unknown[];
      const change = (keys: readonly string[], edit: (ids: unknown[]) => unknown): Reply =>
        labels.with(keys[1], () => tickets.with(keys[0], (row) => [200, edit(labelsOf(row))]));
      api.on('GET /tickets/{id}/labels', ({ keys }) => tickets.with(keys[0], (row) => [200, labelsOf(row)]));
      api.on('PUT /tickets/{id}/labels/{label}', ({ keys }) => change(keys, (ids) => ids.push(keys[1])));
      api.on('DELETE /tickets/{id}/labels/{label}', ({ keys }) =>
        change(keys, (ids) => ids.splice(ids.indexOf(keys[1]), 1)),
      );
    });
    expect(actions).toMatchObject({
      tickets: ['setAssignees', 'setTitle', 'close', 'star', 'delete'],
      ticketsAfterClose: ['reopen'],
      ticketsAfterStar: ['removeStar'],
      labelsOfTicket: ['addLabel', 'removeLabel'],
    });
    expect(text).toContain('{ assignees: [me.username] }');
    expect(text).toMatch(/what the draft reads.*\n.*POST \/tickets\/\{id\}\/touch/);
  });

  it('a current user whom only the owner of an entity shows', async () => {
    const { sent } = await drafted((api, firstId) => {
      const docs = new Table(firstId);
      const body = object({ title: STRING, reviewer_id: INTEGER });
      api.on('POST /docs', (request) => [201, docs.add({ ...request.body, owner: { id: firstId + 7 } })], { body });
      addCollection(api, '/docs', body, docs);
    });
    expect(sent.map(({ body }) => body)).toContainEqual({ reviewer_id: 507 });
  });

  it('a PATCH whose document calls fields required, beside a PUT', async () => {
    const { actions, sent } = await drafted((api, firstId) => {
      const body = object({ name: STRING, currency: { type: 'string', pattern: '^(CHF|SEK)$' } }, 'name', 'currency');
      const shops = addCollection(api, '/shops', body, new Table(firstId));
      for (const method of ['PATCH', 'PUT'])
        api.on(
          `${method} /shops/{id}`,
          (request) => shops.with(request.keys[0], (row) => [200, Object.assign(row, request.body)]),
          { body },
        );
    });
    expect(actions['shops']).toEqual(['replace', 'setName', 'setCurrency', 'delete']);
    expect(sent.filter(({ method }) => method === 'PATCH').at(-1)?.body).toEqual({ currency: 'CHF' });
  });

  it('a POST whose effect only the entities that it names show, or a list that they filter', async () => {
    const { actions, text } = await drafted((api, firstId) => {
      const accounts = addCollection(api, '/accounts', object({ name: STRING, balance: INTEGER }), new Table(firstId));
      const add = (id: unknown, amount: number): Reply =>
        accounts.with(id, (row) => [200, (row['balance'] = Number(row['balance']) + amount)]);
      const transfer = (body: Row): Reply => {
        add(body['from_account'], -Number(body['amount']));
        return add(body['to_account'], Number(body['amount']));
      };
      const fields = { from_account: INTEGER, to_account: INTEGER, amount: INTEGER };
      api.on('POST /transfers', ({ body }) => transfer(body), { body: object(fields, ...Object.keys(fields)) });
      const audits = new Table(firstId);
      api.on('POST /audits', ({ body }) => [201, audits.add(body)], {
        body: object({ account_id: INTEGER }, 'account_id'),
      });
      const auditsOf = (id: string | null): Row[] => audits.rows.filter((row) => String(row['account_id']) === id);
      api.on('GET /audits', ({ query }) => [200, auditsOf(query.get('account_id'))], { query: ['account_id', 'page'] });
    });
    expect(actions).toMatchObject({ newTransfer: ['create'], newAudit: ['create'] });
    expect(text).toContain('{ from_account: account.id, to_account: otherAccount.id, amount: 5 }');
    expect(text).toContain('/audits?account_id=');
  });

  it('a creation that changes what it refers to', async () => {
    const { actions, text } = await drafted((api, firstId) => {
      const products = addCollection(
        api,
        '/products',
        object({ name: STRING, stock: INTEGER }, 'name', 'stock'),
        new Table(firstId),
      );
      const orders = new Table(firstId);
      const order = (product: Row, body: Row): Reply => {
        product['stock'] = Number(product['stock']) - 1;
        return [201, orders.add(body)];
      };
      api.on('POST /orders', ({ body }) => products.with(body['productId'], (product) => order(product, body)), {
        body: object({ productId: INTEGER }, 'productId'),
      });
      api.on('GET /orders/{id}', ({ keys }) => orders.with(keys[0], (row) => [200, row]));
    });
    expect(actions['newOrder']).toEqual(['create']);
    expect(text).toMatch(/newOrder[^]*read: .* api\.get\(productPath\)/);
  });
});

describe('a draft that cannot be finished', () => {
  it('names the missing credentials', async () => {
    const api = new FakeApi();
    api.on('POST /notes', () => [401, { detail: 'Not authenticated' }]);
    addCollection(api, '/notes', object({ title: STRING }));
    await expect(api.draft()).rejects.toMatchObject({
      message: expect.stringContaining('POST /notes → 401 Not authenticated') as string,
      hint: expect.stringContaining('--header') as string,
      exitCode: 254,
    });
  });

  it('stops at its bound, says so, and still counts every operation', async () => {
    const api = new FakeApi();
    for (let i = 0; i < 40; i++) addCollection(api, `/kind${i}s`, object({ name: STRING }));
    const { summary, text } = await api.draft({ bounds: { requests: 60, ms: 60_000 } });
    expect(api.requests.length).toBeLessThan(4 * 60);
    expect(summary.at(-1)).toContain('cut short');
    const covered = Number(/covers (\d+) of 120/.exec(summary.join())?.[1]);
    const counts = summary.flatMap((line) => /^ +\d+/.exec(line) ?? []).map(Number);
    expect(counts.reduce((sum, count) => sum + count, covered)).toBe(120);
    expect(Object.keys(await play(text, api)).length).toBeGreaterThan(0);
  });

  it('does not take exponential time for a chain of references', async () => {
    const api = new FakeApi();
    for (let i = 0; i < 30; i++) {
      const previous = i === 0 ? {} : { [`kind${i - 1}_id`]: INTEGER };
      addCollection(api, `/kind${i}s`, object({ name: STRING, ...previous }, ...Object.keys(previous)));
    }
    const { summary } = await api.draft({ bounds: { requests: 1500, ms: 60_000 } });
    expect(summary[0]).toMatch(/covers \d+ of 90/);
  });

  it('drops an action that breaks the read after another one', async () => {
    const api = new FakeApi();
    const notes = new Table();
    const show = (row: Row): Reply => (row['hold'] === true && row['hide'] === true ? [500] : [200, row]);
    api.on('GET /notes/{id}', ({ keys }) => notes.with(keys[0], show));
    addCollection(api, '/notes', object({ title: STRING }), notes);
    for (const verb of ['hold', 'hide'])
      api.on(`POST /notes/{id}/${verb}`, ({ keys }) => notes.with(keys[0], (row) => [200, (row[verb] = true)]));
    expect(await play((await api.draft()).text, api)).toMatchObject({ notes: ['setTitle', 'hold', 'delete'] });
  });

  it('drops the actions by which rounds would disturb each other', async () => {
    const api = new FakeApi();
    const notes = addCollection(api, '/notes', object({ title: STRING, done: BOOLEAN }));
    const feature = (row: Row): Reply => [200, notes.rows.map((other) => (other['featured'] = other === row))];
    const pin = (row: Row): Reply =>
      notes.rows.filter(({ pinned }) => pinned).length < 5 ? [200, (row['pinned'] = true)] : [409];
    api.on('POST /notes/{id}/crown', ({ keys }) => notes.with(keys[0], feature));
    api.on('POST /notes/{id}/hold', ({ keys }) => notes.with(keys[0], pin));
    api.on('DELETE /notes/{id}/hold', ({ keys }) => notes.with(keys[0], (row) => [200, delete row['pinned']]));
    const { text } = await api.draft();
    expect(await play(text, api)).toEqual({ notes: ['setTitle', 'setDone', 'delete'], newNote: ['create'] });
    expect(text).toContain('crown: it changes other entities too');
  });

  it.each([
    ['quick', 0, 4],
    ['slow', NS_PER_S, 2],
  ])('gives a %s update its share of actions', async (_, patchNs, count) => {
    const api = new FakeApi();
    addCollection(api, '/pages', object({ title: STRING, summary: STRING, footer: STRING, done: BOOLEAN }));
    const now = (): number => api.requests.filter(({ method }) => method === 'PATCH').length * patchNs;
    const { text } = await api.draft({ clock: { ...realClock(), now } });
    expect(text.match(/api\.patch/g)).toHaveLength(count);
  });

  it('drops an action that works only once', async () => {
    const api = new FakeApi();
    const notes = addCollection(api, '/notes', object({ title: STRING }));
    let pins = 0;
    api.on('POST /notes/{id}/hold', ({ keys }) =>
      notes.with(keys[0], (row) =>
        pins++ > 0 ? [409, 'one pin at most'] : [200, Object.assign(row, { pinned: true })],
      ),
    );
    const { text } = await api.draft();
    expect(text).not.toContain('hold:');
    expect(text).toMatch(/Successful once.*\n.*hold → 409 one pin at most/);
  });
});
